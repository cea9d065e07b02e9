import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { fit, replicasNamed } from "@bft/basics/format";
import { faultWarnings } from "@bft/cluster/model/fault-count";
import { lyingIn, twinnedIn } from "@bft/cluster/model/nodes";
import type { FaultOf, RunningCluster } from "@bft/cluster/running/interface";
import { isAppLie, NODE_LIES } from "@bft/cluster/running/nodes/limits";
import { groupBy } from "@bft/core";
import type { LieOutcome, TwinsOutcome } from "@bft/nodes";
import { type Output, outputWidth } from "../command-line/output.ts";
import { type Line, paragraph, span } from "../terminal/line.ts";
import { lieSentences } from "./app-lies.ts";
import { honestLines } from "./behaviours.ts";
import { replicasIn } from "./roles.ts";
import { twinsSentences } from "./twins.ts";

export function listNodeLies(cluster: RunningCluster, output: Output): void {
  const width = Math.max(...NODE_LIES.map(({ name }) => name.length));
  const columns = outputWidth(100);
  const whyNot = (name: string) => cluster.whyNot({ kind: "byzantine", replicas: [0], behaviour: name });
  const lines = [...groupBy(NODE_LIES, ({ group }) => group)].flatMap(([group, lies]): Line[] => {
    const why = whyNot(lies[0].name);
    const rows = lies.flatMap(({ name, summary }) =>
      paragraph(summary, columns, "plain", span(`  ${fit(name, width)}  `, "lying")),
    );
    return [[span(group, "strong")], ...(why === null ? rows : paragraph(`none here: ${why}`, columns, "dim", span("  ")))];
  });
  const behaviours = NODE_LIES.filter(({ name }) => whyNot(name) === null);
  const own = behaviours.some(({ name }) => isAppLie(name))
    ? [[span(`to write your own: ${bft`new lie mine --node`}`, "dim")]]
    : [];
  output.answer({ behaviours }, [...lines, ...own]);
}

/** `bft byzantine` for nodes. A `behaviour` of null ends all lies. Returns the exit code. */
export async function makeNodesLie(
  cluster: RunningCluster,
  who: string,
  lie: Pick<FaultOf<"byzantine">, "behaviour" | "seed">,
  output: Output,
): Promise<number> {
  const { behaviour } = lie;
  cluster.refuseIfStopped();
  const replicas = await replicasIn(who, cluster);
  if (behaviour !== null)
    output.progress(
      isAppLie(behaviour) ? `waiting for ${replicasNamed(replicas)} to lie` : `making ${replicasNamed(replicas)} sign twice`,
    );
  const outcome = await cluster.cause({ kind: "byzantine", replicas, ...lie });
  const model = await cluster.look();
  const [liars, twinned] = model.nodes === undefined ? [[], []] : [lyingIn(model.nodes), twinnedIn(model.nodes)];
  output.object({ replica: replicas[0], replicas, behaviour, liars, ...outcome });
  const off = (ids: readonly number[]) => `${bft`byzantine ${ids.join()} --off`}${dirFlag(cluster.dir)}`;
  if (outcome === null) output.lines(honestLines(replicas));
  else if ("lies" in outcome) output.lines(outcome.lies.flatMap((each) => appLieLines(each, liars, off)));
  else output.lines(twinsLines(replicas, behaviour, outcome, twinned, off));
  output.warn(...faultWarnings(model));
  const hasMissed = outcome !== null && ("lies" in outcome ? outcome.lies : [outcome]).some(({ whyNot }) => whyNot !== null);
  return hasMissed ? 1 : 0;
}

type OffCommand = (replicas: readonly number[]) => string;

function appLieLines(outcome: LieOutcome, liars: readonly number[], off: OffCommand): readonly Line[] {
  const { replica, wasRestarted } = outcome;
  const restarted = `replica ${replica} was restarted, with a relay between CometBFT and its application`;
  return [
    ...(wasRestarted ? [[span(restarted, "dim")]] : []),
    ...lieSentences(outcome).map((each) => [each]),
    ...(liars.includes(replica) ? [[span(`replica ${replica} lies whenever it can; end that with: ${off([replica])}`)]] : []),
  ];
}

function twinsLines(
  replicas: readonly number[],
  behaviour: string | null,
  outcome: TwinsOutcome,
  twinned: readonly number[],
  off: OffCommand,
): readonly Line[] {
  const noFork = `the running replicas cannot form two quorums that share only ${replicasNamed(replicas)}, so they cannot fork`;
  const keep = twinned.length === 1 ? "the twin keeps running; end it" : "the twins keep running; end them";
  const twins = ["to sign twice, a replica gets a twin: a second process with the same key", `${keep} with: ${off(twinned)}`];
  return [
    ...(behaviour === "collude" && !outcome.aimsAtFork ? [[span(noFork)]] : []),
    ...twinsSentences(replicas, outcome).map((each) => [each]),
    ...(twinned.length > 0 ? twins.map((text) => [span(text)]) : []),
  ];
}
