import { listed } from "@bft/core";
import type { InstanceRun } from "@bft/observe";

/** Such as `agreement violated: replica 0 outputs 1, but replica 1 outputs 0`. */
export function verdictText({ verdict: { kind, sentence, breaches } }: Pick<InstanceRun, "verdict">): string {
  switch (kind) {
    case "holds":
      return sentence;
    case "violated": {
      const promises = breaches.map(({ promise }) => promise);
      return promises.includes("broke") ? sentence : `${listed(promises)} violated: ${sentence}`;
    }
    case "assumption-broken":
      return `assumption broken: ${sentence}`;
    case "open":
      return `no verdict: ${sentence}`;
  }
}
