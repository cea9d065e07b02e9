import { dirFlag } from "@bft/basics/errors";
import { fit, replicasNamed } from "@bft/basics/format";
import { faultWarnings } from "@bft/cluster/model/fault-count";
import { twinnedIn } from "@bft/cluster/model/nodes";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { NODE_LIES } from "@bft/cluster/running/nodes/limits";
import type { Output } from "../command-line/output.js";
import { span } from "../terminal/line.js";
import { honestLines } from "./behaviours.js";
import { replicasIn } from "./roles.js";
import { twinsSentences } from "./twins.js";

export function listNodeLies(output: Output): void {
  const behaviours = NODE_LIES.map((lie) => ({ group: "twins", holds: "", ...lie }));
  output.answer(
    { behaviours },
    behaviours.map(({ name, summary }) => [span(fit(name, 12), "strong"), span(summary)]),
  );
}

/** `bft byzantine` for nodes. A `behaviour` of null ends the twins. Returns the exit code. */
export async function makeNodesLie(
  cluster: RunningCluster,
  who: string,
  behaviour: string | null,
  output: Output,
): Promise<number> {
  cluster.refuseIfStopped();
  const replicas = await replicasIn(who, cluster);
  if (behaviour !== null) output.progress(`making ${replicasNamed(replicas)} sign twice`);
  const outcome = await cluster.cause({ kind: "byzantine", replicas, behaviour });
  const model = await cluster.look();
  const liars = model.nodes === undefined ? [] : twinnedIn(model.nodes);
  output.object({ replica: replicas[0], replicas, behaviour, liars, ...outcome });
  if (behaviour === "collude" && outcome?.aimsAtFork === false)
    output.lines([
      `the running replicas cannot form two quorums that share only ${replicasNamed(replicas)}, so they cannot fork`,
    ]);
  output.lines(outcome === null ? honestLines(replicas) : twinsSentences(replicas, outcome).map((each) => [each]));
  if (outcome !== null && liars.length > 0) {
    output.lines(["to sign twice, a replica gets a twin: a second process with the same key"]);
    const keep = liars.length === 1 ? "the twin keeps running; end it" : "the twins keep running; end them";
    output.lines([`${keep} with: bft byzantine ${liars.join()} --off${dirFlag(cluster.dir)}`]);
  }
  output.warn(...faultWarnings(model));
  return outcome?.whyNot ? 1 : 0;
}
