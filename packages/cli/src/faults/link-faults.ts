import { ascending, distinct, groupBy } from "@bft/core";
import { LINK_DELAY_MS_MAX, type LinkFault, type LinkImpairment } from "@bft/net";
import {
  AdminClient,
  accessTo,
  type ClusterConfig,
  ClusterError,
  dirFlag,
  type LinkChange,
  NotOperatorError,
  replicaProcess,
  UnreachableError,
} from "@bft/replica";
import { allGroups } from "@bft/sim/faults";
import { type Cluster, parseReplicaId, refuseIfStopped } from "../cluster/cluster.js";
import { faultWords } from "../cluster/model/links.js";
import { CliError, misuse } from "../command-line/errors.js";
import type { Output } from "../command-line/output.js";
import { type Line, span } from "../terminal/line.js";
import { idsOf, replicasNamed, replicasThat } from "../terminal/text.js";

type Links = readonly Readonly<Record<"from" | "to", number>>[];

type PartitionPlan = ReturnType<typeof planPartition>;

export function planPartition(texts: readonly string[], oneWay: boolean, config: ClusterConfig) {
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

/** Reads a list such as `0,1`. */
export function groupOf(text: string, config: ClusterConfig): number[] {
  const ids = text.split(",").map((id) => id.trim());
  if (ids.includes("")) throw misuse(`"${text}" is not a group of replicas; separate their ids with commas, such as 0,1`);
  return ascending(ids.map((id) => parseReplicaId(id, config)));
}

/** Reads arguments such as `0,1` or `0 1`. */
export function idsIn(words: string | readonly string[], config: ClusterConfig): readonly number[] {
  return distinct(groupOf([words].flat().join(), config));
}

export function directionsOf(from: string, to: string, oneWay: boolean, config: ClusterConfig): Links {
  const [a, b] = [parseReplicaId(from, config), parseReplicaId(to, config)];
  if (a === b) throw new CliError("no-link", `replica ${a} has no link to itself; name two replicas`, 2);
  return linksBetween([a], [b], oneWay);
}

export function linksBetween(from: readonly number[], to: readonly number[], oneWay: boolean): Links {
  const links = from.flatMap((a) => to.filter((b) => b !== a).map((b) => ({ from: a, to: b })));
  return oneWay ? links : [...links, ...linksBetween(to, from, true)];
}

export function impairmentOf(asked: Partial<Record<keyof LinkImpairment, number | undefined>>): LinkImpairment {
  if (Object.values(asked).every((value) => value === undefined))
    throw misuse("name a fault, such as --delay 50ms or --drop 0.1, or use --off to remove all faults");
  const { delayMs = 0, jitterMs = 0, drop = 0, duplicate = 0, reorder = 0 } = asked;
  for (const [flag, ms] of Object.entries({ delay: delayMs, jitter: jitterMs }))
    if (ms > LINK_DELAY_MS_MAX) throw misuse(`--${flag} can be at most ${LINK_DELAY_MS_MAX / 1000}s`);
  return { delayMs, jitterMs, drop, duplicate, reorder };
}

/** Cuts exactly the links in the plan, and restores all others. */
export async function partition(cluster: Cluster, { cuts }: PartitionPlan): Promise<LinkChangeResult> {
  refuseIfStopped(cluster);
  return changeLinks(cluster, cuts, (towards) => ({ kind: "cut", towards }), idsOf(cluster.config.replicas));
}

/** Replaces earlier impairments of these links. A link that was cut stays cut, unless `impairment` is null. */
export async function impair(cluster: Cluster, links: Links, impairment: LinkImpairment | null): Promise<LinkChangeResult> {
  if (impairment !== null) {
    refuseIfStopped(cluster);
    return changeLinks(cluster, links, (towards) => ({ kind: "impair", towards, impairment }));
  }
  const result = await changeLinks(cluster, links, (towards) => ({ kind: "clear", towards }));
  // A replica's faults end with its process.
  return { ...result, done: result.notTold.every(({ state }) => state === "down") };
}

export function heal(cluster: Cluster): Promise<LinkChangeResult> {
  const ids = idsOf(cluster.config.replicas);
  return impair(cluster, linksBetween(ids, ids, true), null);
}

export type LinkChangeResult = Awaited<ReturnType<typeof changeLinks>>;

/** Each replica applies the faults of its own outgoing links. */
async function changeLinks(
  cluster: Cluster,
  links: Links,
  change: (towards: number[]) => LinkChange,
  senders: readonly number[] = ascending(new Set(links.map(({ from }) => from))),
) {
  const { dir, config } = cluster;
  const foreign = senders.find((id) => accessTo(dir, config, id) === "none");
  if (foreign !== undefined) throw new NotOperatorError(foreign);
  const outcomes = await Promise.all(
    senders.map(async (replica) => {
      const towards = links.filter(({ from }) => from === replica).map(({ to }) => to);
      return { replica, state: await applyChange(dir, replica, change(towards)) };
    }),
  );
  const told = idsOf(outcomes.filter(({ state }) => state === null));
  const isBack = (link: Links[number]) => links.some(({ from, to }) => from === link.to && to === link.from);
  return {
    told,
    notTold: outcomes.flatMap(({ replica, state }) => (state === null ? [] : [{ replica, state }])),
    /** A fault in both directions counts as done if it takes effect in one. */
    done: links.every((link) => told.includes(link.from) || (isBack(link) && told.includes(link.to))),
  };
}

/** `unknown`: the replica runs on another machine and does not answer. */
type UnreachableState = "down" | "paused" | "silent" | "unknown";

async function applyChange(dir: string, id: number, change: LinkChange): Promise<UnreachableState | null> {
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
  const isGroup = groups.flat().some((id) => id === notNamed[0]);
  const one = isGroup ? "it is alone" : "its links do not change";
  const several = isGroup ? "they form another group" : "their links do not change";
  const what = notNamed.length === 1 ? `was not named, so ${one}` : `were not named, so ${several}`;
  return `${replicasNamed(notNamed)} ${what}`;
}

export function linkLines(links: Links, fault: LinkFault | null, flag: string): readonly Line[] {
  const [{ from, to } = { from: 0, to: 0 }] = links;
  const which = links.length === 1 ? `from replica ${from} to replica ${to}` : `between replicas ${from} and ${to}`;
  const what = fault === null ? "link faults removed" : faultWords(fault);
  const undo = links.length === 1 ? `bft link ${from} ${to} --off --one-way` : `bft link ${from} ${to} --off`;
  const lines: Line[] = [[span(`${which}: `), span(what, fault === null ? "good" : "warn")]];
  return fault === null ? lines : [...lines, [span(`undo it with: ${undo}${flag}`)]];
}

/** Says which replicas a change has missed, and returns the exit code. */
export function concluded(output: Output, result: LinkChangeResult, dir: string, isRepair: boolean): number {
  output.warn(...unreachedNotes(result, dirFlag(dir), isRepair));
  return result.done ? 0 : 1;
}

export function healLines({ told, notTold }: LinkChangeResult): readonly Line[] {
  if (told.length > 0) return [[span(`${replicasNamed(told)}: link faults removed`, "good")]];
  return notTold.every(({ state }) => state === "down") ? [[span("no replica is running, so there are no link faults")]] : [];
}

const UNREACHABLE = { down: "down", paused: "paused", silent: "too busy to answer", unknown: "out of reach" } as const;

/** @param isRepair whether the change removes faults */
export function unreachedNotes({ notTold, done }: LinkChangeResult, flag: string, isRepair: boolean): readonly string[] {
  // A replica that is down has no link faults to remove.
  const missed = notTold.filter(({ state }) => !isRepair || state !== "down");
  const byState = missed.toSorted((a, b) => a.state.localeCompare(b.state));
  const notes = [...groupBy(byState, ({ state }) => state)].map(([state, group]) => {
    const [its, keeps] = group.length === 1 ? ["its", "it keeps its"] : ["their", "they keep their"];
    const might = state === "unknown" ? keeps.replace(/keeps?/, "might keep") : keeps;
    const kept = isRepair ? `so ${might} link faults` : `so ${its} link faults do not change`;
    const consequence = state === "down" ? "and will start without link faults" : kept;
    return `${replicasThat(group, "is", "are")} ${UNREACHABLE[state]}, ${consequence}`;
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
