import { dirFlag } from "@bft/replica";
import type { NodeCluster } from "@bft/replica/nodes";
import { refuseIfStopped } from "../cluster/cluster.js";
import { faultWarnings } from "../cluster/model/fault-count.js";
import { twinnedIn } from "../cluster/model/nodes.js";
import type { Output } from "../command-line/output.js";
import { honestLines } from "../faults/behaviours.js";
import { behaveAsNodes } from "../faults/faults.js";
import { replicasIn } from "../faults/roles.js";
import { lookAt } from "../status/status.js";
import { span } from "../terminal/line.js";
import { fit, replicasNamed } from "../terminal/text.js";
import { NODE_LIES, twinsSentences } from "./faults.js";

export function listNodeLies(output: Output): void {
  const behaviours = NODE_LIES.map((lie) => ({ group: "twins", holds: "", ...lie }));
  output.answer(
    { behaviours },
    behaviours.map(({ name, summary }) => [span(fit(name, 12), "strong"), span(summary)]),
  );
}

/** `bft byzantine` for nodes. A `behaviour` of null ends the twins. Returns the exit code. */
export async function makeNodesLie(cluster: NodeCluster, who: string, behaviour: string | null, output: Output): Promise<number> {
  refuseIfStopped(cluster);
  const replicas = await replicasIn(who, cluster);
  if (behaviour !== null) output.progress(`making ${replicasNamed(replicas)} sign twice`);
  const outcome = await behaveAsNodes(cluster, replicas, behaviour);
  const model = await lookAt(cluster);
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
