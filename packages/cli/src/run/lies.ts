import { randomInt } from "node:crypto";
import { Random } from "@bft/basics/random";
import type { Signed } from "@bft/core";
import { behaviourOf, lieOf, readLiesWith } from "@bft/lies";
import { defaultExportOf } from "@bft/modules";
import { ClusterPaths, type ReplicaProcessOptions, readCode } from "@bft/replica/process";

/** A liar keeps at least this many of the latest small messages, to repeat them after the members have changed. */
const HEARD_MAX = 64;
const HEARD_BYTES_MAX = 16_384;

export function liesIn(dir: string): ReplicaProcessOptions["behaviour"] {
  const heard: { readonly after: number; readonly signed: Signed }[] = [];
  // `bft byzantine` copies the user's own lies into the cluster's folder.
  readLiesWith((name) => lieOf(defaultExportOf(readCode(dir, new ClusterPaths(dir).lie(name)).toString(), name), name));
  return (name, { protocol, ...context }) => {
    const after = context.config.start?.seq ?? 0;
    const earlier = heard.filter((each) => each.after < after).map(({ signed }) => signed);
    const { create, summary } = behaviourOf(protocol, name);
    const lie = create({
      ...context,
      earlier,
      isWatched: true,
      random: new Random(randomInt(2 ** 32)),
    });
    const listening: typeof lie = (input, honest) => {
      if (input.kind === "message" && input.signed.payload.length <= HEARD_BYTES_MAX) {
        heard.push({ after, signed: input.signed });
        if (heard.length > 2 * HEARD_MAX) heard.splice(0, HEARD_MAX);
      }
      return lie(input, honest);
    };
    return Object.assign(listening, { summary });
  };
}
