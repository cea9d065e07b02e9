import { CliError, misuse } from "@bft/cluster/base/errors";
import { idsOf, replicasNamed, replicasThat } from "@bft/cluster/base/text";
import { type AnyCluster, groupOf, isNodes, type Members, parseReplicaId, refuseIfStopped } from "@bft/cluster/folder/cluster";
import { faultWords } from "@bft/cluster/model/links";
import { ascending, groupBy } from "@bft/core";
import { ClusterError, dirFlag } from "@bft/modules";
import type { LinkFault, LinkImpairment } from "@bft/net";
import { askNodes } from "@bft/nodes";
import { AdminClient, accessTo, type LinkChange, NotOperatorError, replicaProcess, UnreachableError } from "@bft/replica";
import { allGroups } from "@bft/sim/faults";
import type { Output } from "../command-line/output.js";
import { type Line, span } from "../terminal/line.js";
import { whyNoNodeLink } from "./twins.js";
import { warnOfExcess } from "./warning.js";

type Links = readonly Readonly<Record<"from" | "to", number>>[];

/** The groups of a partition, and the links to cut between them. */
interface PartitionPlan {
  readonly groups: readonly (readonly number[])[];
  /** The replicas that the user has not named. */
  readonly notNamed: readonly number[];
  readonly oneWay: boolean;
  readonly cuts: Links;
}

export function planPartition(texts: readonly string[], oneWay: boolean, config: Members): PartitionPlan {
  const named = texts.map((text) => groupOf(text, config));
  const all = named.flat();
  const twice = all.find((id, index) => all.indexOf(id) !== index);
  if (twice !== undefined) throw misuse(`replica ${twice} is named twice; a replica can be in only one group`);
  if (oneWay && named.length > 2)
    throw misuse("--one-way takes only two groups: the senders, and the replicas that do not hear them");
  const groups = allGroups(named, config.replicas.length, oneWay);
  if (groups.length < 2)
    throw misuse(
      "all replicas are in one group, so there is nothing to cut; name two groups, or remove a partition with: bft heal",
    );
  const notNamed = idsOf(config.replicas).filter((id) => !all.includes(id));
  const cuts = (oneWay ? groups.slice(0, 1) : groups).flatMap((senders) =>
    groups.filter((group) => group !== senders).flatMap((receivers) => linksBetween(senders, receivers, true)),
  );
  return { groups, notNamed, oneWay, cuts };
}

export function directionsOf(from: string, to: string, oneWay: boolean, config: Members): Links {
  const [a, b] = [parseReplicaId(from, config), parseReplicaId(to, config)];
  if (a === b) throw new CliError("no-link", `replica ${a} has no link to itself; name two replicas`, 2);
  return linksBetween([a], [b], oneWay);
}

export function linksBetween(from: readonly number[], to: readonly number[], oneWay: boolean): Links {
  const links = from.flatMap((a) => to.filter((b) => b !== a).map((b) => ({ from: a, to: b })));
  return oneWay ? links : [...links, ...linksBetween(to, from, true)];
}

/** Cuts exactly the links in the plan, and restores all others. */
export async function partition(cluster: AnyCluster, { cuts }: PartitionPlan): Promise<LinkChangeResult> {
  refuseIfStopped(cluster);
  return changeLinks(cluster, cuts, (towards) => ({ kind: "cut", towards }), idsOf(cluster.config.replicas));
}

/** Replaces earlier impairments of these links. A link that was cut stays cut, unless `impairment` is null. */
export async function impair(cluster: AnyCluster, links: Links, impairment: LinkImpairment | null): Promise<LinkChangeResult> {
  const why = isNodes(cluster) ? whyNoNodeLink(impairment) : null;
  if (why !== null) throw misuse(why);
  if (impairment !== null) {
    refuseIfStopped(cluster);
    return changeLinks(cluster, links, (towards) => ({ kind: "impair", towards, impairment }));
  }
  const result = await changeLinks(cluster, links, (towards) => ({ kind: "clear", towards }));
  // A replica that is down need not be told, because its link faults ended with its process.
  return { ...result, done: result.notTold.every(({ state }) => state === "down") };
}

export function heal(cluster: AnyCluster): Promise<LinkChangeResult> {
  const ids = idsOf(cluster.config.replicas);
  return impair(cluster, linksBetween(ids, ids, true), null);
}

/** Which replicas have changed their links, and why the others have not. */
export interface LinkChangeResult {
  readonly told: readonly number[];
  readonly notTold: readonly { readonly replica: number; readonly state: keyof typeof UNREACHABLE }[];
  /** A change to both directions of a link counts as done if at least one direction has changed. */
  readonly done: boolean;
}

/** Each replica applies the faults of its own outgoing links. For nodes, their relays do that. */
async function changeLinks(
  cluster: AnyCluster,
  links: Links,
  change: (towards: number[]) => LinkChange,
  senders: readonly number[] = ascending(new Set(links.map(({ from }) => from))),
): Promise<LinkChangeResult> {
  const changeOf = (sender: number) => change(links.filter(({ from }) => from === sender).map(({ to }) => to));
  if (isNodes(cluster)) {
    await askNodes(
      cluster.dir,
      "links",
      senders.map((from) => ({ from, change: changeOf(from) })),
    );
    return { told: senders, notTold: [], done: true };
  }
  const { dir, config } = cluster;
  const foreign = senders.find((id) => accessTo(dir, config, id) === "none");
  if (foreign !== undefined) throw new NotOperatorError(foreign);
  const outcomes = await Promise.all(
    senders.map(async (replica) => ({ replica, state: await applyChange(dir, replica, changeOf(replica)) })),
  );
  const told = idsOf(outcomes.filter(({ state }) => state === null));
  const isBack = (link: Links[number]) => links.some(({ from, to }) => from === link.to && to === link.from);
  return {
    told,
    notTold: outcomes.flatMap(({ replica, state }) => (state === null ? [] : [{ replica, state }])),
    done: links.every((link) => told.includes(link.from) || (isBack(link) && told.includes(link.to))),
  };
}

/** `unknown`: the replica runs on another host and does not answer. */
const UNREACHABLE = { down: "down", paused: "paused", silent: "too busy to answer", unknown: "out of reach" } as const;

async function applyChange(dir: string, id: number, change: LinkChange): Promise<keyof typeof UNREACHABLE | null> {
  if (replicaProcess(dir, id)?.state === "paused") return "paused";
  try {
    await AdminClient.use(dir, id, (admin) => admin.ask("link", { change }));
    return null;
  } catch (error) {
    if (error instanceof UnreachableError) return "unknown";
    if (error instanceof ClusterError && error.code === "not-running") return "down";
    if (error instanceof ClusterError && error.code === "no-answer") return "silent";
    throw error;
  }
}

export function partitionLines({ groups, notNamed, oneWay }: PartitionPlan, flag: string): readonly Line[] {
  const [first = [], second = []] = groups;
  const what = oneWay
    ? `cut one way: messages from ${replicasNamed(first)} do not reach ${replicasNamed(second)}`
    : `cut: ${groups.map(replicasNamed).join(" | ")}`;
  return [
    [span(what, "warn")],
    ...(notNamed.length === 0 ? [] : [[span(notNamedText(groups, notNamed), "dim")]]),
    [span(`the links of clients do not change; undo it with: bft heal${flag}`)],
  ];
}

function notNamedText(groups: PartitionPlan["groups"], notNamed: readonly number[]): string {
  const isGroup = groups.flat().some((id) => notNamed.includes(id));
  if (isGroup) return replicasThat(notNamed, "was not named, so it is alone", "were not named, so they form another group");
  return replicasThat(notNamed, "was not named, so its links do not change", "were not named, so their links do not change");
}

export function linkLines(links: Links, fault: LinkFault | null, flag: string): readonly Line[] {
  const [{ from, to } = { from: 0, to: 0 }] = links;
  const which = links.length === 1 ? `from replica ${from} to replica ${to}` : `between replicas ${from} and ${to}`;
  if (fault === null) return [[span(`${which}: `), span("link faults removed", "good")]];
  const undo = `undo it with: bft link ${from} ${to} --off${links.length === 1 ? " --one-way" : ""}${flag}`;
  return [[span(`${which}: `), span(faultWords(fault), "warn")], [span(undo)]];
}

/** Returns the exit code. */
export async function concluded(
  output: Output,
  result: LinkChangeResult,
  cluster: AnyCluster,
  isRepair: boolean,
): Promise<number> {
  output.warn(...unreachedNotes(result, dirFlag(cluster.dir), isRepair));
  if (result.told.length > 0) await warnOfExcess(cluster, output);
  return result.done ? 0 : 1;
}

export function healLines({ told, notTold }: LinkChangeResult): readonly Line[] {
  if (told.length > 0) return [[span(`${replicasNamed(told)}: link faults removed`, "good")]];
  return notTold.every(({ state }) => state === "down") ? [[span("no replica is running, so there are no link faults")]] : [];
}

export function unreachedNotes({ notTold, done }: LinkChangeResult, flag: string, isRepair: boolean): readonly string[] {
  const missed = notTold.filter(({ state }) => !isRepair || state !== "down");
  const byState = missed.toSorted((a, b) => a.state.localeCompare(b.state));
  const notes = [...groupBy(byState, ({ state }) => state)].map(([state, group]) => {
    const what = `${replicasThat(group, "is", "are")} ${UNREACHABLE[state]}`;
    if (state === "down") return `${what}, and will start without link faults`;
    const [it, keeps, its] = group.length === 1 ? ["it", "keeps", "its"] : ["they", "keep", "their"];
    if (!isRepair) return `${what}, so ${its} link faults do not change`;
    return `${what}, so ${it} ${state === "unknown" ? "might keep" : keeps} ${its} link faults`;
  });
  if (done) return notes;
  return [...notes, `${isRepair ? "" : "the change is incomplete; "}${remedy(missed, flag)}`];
}

function remedy(missed: LinkChangeResult["notTold"], flag: string): string {
  const [first] = missed;
  if (first === undefined || first.state === "silent" || first.state === "unknown") return "run the command again";
  const ids = idsOf(missed.filter(({ state }) => state === first.state));
  const next = first.state === "paused" ? "resume" : "restart";
  return `${next} ${ids.length === 1 ? "it" : "them"} with: bft ${next} ${ids.join(",")}${flag}, then run the command again`;
}
