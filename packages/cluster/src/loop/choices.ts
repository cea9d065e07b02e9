import { ONLY_NEEDS_NODES } from "@bft/basics/faults";
import { fittingIn, range, truthy } from "@bft/core";
import type { RunningCluster } from "../running/interface.ts";
import { type Choices, exampleOf, LASTING } from "./draw.ts";
import type { FaultName } from "./rates.ts";
import { isCondition, type Move } from "./steps.ts";

const NEED_PEERS: readonly FaultName[] = ["kill-all", "partition", "slow-link", "lossy-link", "outage"];

/** Why this cluster can never have the fault, or null. */
export function whyNever(name: FaultName, choices: Choices, cluster: Pick<RunningCluster, "whyNot" | "facts">): string | null {
  const { system, lies, upgrade } = choices;
  if (system.replicas === 1 && [...NEED_PEERS, ...LASTING].includes(name)) return "there is only one replica";
  if (LASTING.includes(name) && fittingIn(system, range(system.replicas), system.faults).length === 0)
    return "no replica may be faulty";
  if (name === "app-lie" && !cluster.facts.hasNodes) return "it needs nodes of CometBFT (--node)";
  if (name === "lie" && lies.length === 0) return "the system tolerates only crashes";

  function whyNot(step: Move[number]): string | null {
    if (step.kind === "wait" || step.kind === "load" || step.kind === "check") return null;
    if (isCondition(step)) return null;
    if (step.kind === "any-lie") return cluster.whyNot({ kind: "byzantine", replicas: [step.replica], behaviour: "tx-omit" });
    if (step.kind !== "aim") return cluster.whyNot(step);
    return cluster.whyNot({ kind: "kill", replicas: [step.replica], at: { kind: step.at, text: "any", skip: 0 } });
  }
  if (name === "upgrade" && (upgrade.program ?? upgrade.app) === undefined)
    return "it needs nodes, and --next-app or --next-program";
  const [why = null] = truthy(exampleOf(name, choices).map(whyNot));
  // That refusal names a flag of `bft kill`, which means something else in `bft test`.
  return why === ONLY_NEEDS_NODES ? "it needs nodes whose application is a program of its own (--node)" : why;
}
