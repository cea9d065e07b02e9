import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { type Fault, kindsOf, type LinkImpairment } from "@bft/basics/faults";
import { idsOf, replicasNamed, replicasThat } from "@bft/basics/format";
import type { ClusterModel } from "@bft/cluster/model/model";
import type { RunningCluster } from "@bft/cluster/running/interface";
import type { LinkChangeResult, Links, PartitionPlan } from "@bft/cluster/running/links";
import { distinct, doubtAboutKinds, groupBy, truthy, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type LinkFault, sameFault } from "@bft/net";
import { faultWords } from "@bft/observe/fault-words";
import type { Output } from "../command-line/output.ts";
import { type Line, span } from "../terminal/line.ts";
import { warnOfExcess } from "./warning.ts";

const UNREACHABLE = { down: "down", paused: "paused", silent: "too busy to answer", unknown: "out of reach" } as const;

export function partitionLines({ groups, notNamed, oneWay }: PartitionPlan, flag: string): readonly Line[] {
  const [first = [], second = []] = groups;
  const what = oneWay
    ? `cut one way: messages from ${replicasNamed(first)} do not reach ${replicasNamed(second)}`
    : `cut: ${groups.map(replicasNamed).join(" | ")}`;
  return [
    [span(what, "warn")],
    ...(notNamed.length === 0 ? [] : [[span(notNamedText(groups, notNamed), "dim")]]),
    [span(`the links of clients do not change; undo it with: ${bft`heal`}${flag}`)],
  ];
}

function notNamedText(groups: PartitionPlan["groups"], notNamed: readonly number[]): string {
  const isGroup = groups.flat().some((id) => notNamed.includes(id));
  if (isGroup) return replicasThat(notNamed, "was not named, so it is alone", "were not named, so they form another group");
  return replicasThat(notNamed, "was not named, so its links do not change", "were not named, so their links do not change");
}

/** The replicas at the two ends of some links. */
type Ends = Readonly<{ from: readonly number[]; to: readonly number[]; oneWay: boolean }>;

function endsText({ from, to, oneWay }: Ends): string {
  if (String(from) === String(to)) return `between ${replicasNamed(from)}`;
  const senders = to.length === 1 ? without(from, ...to) : from;
  const receivers = from.length === 1 ? without(to, ...from) : to;
  if (oneWay) return `from ${replicasNamed(senders)} to ${replicasNamed(receivers)}`;
  if (senders.length === 1 && receivers.length === 1) return `between replicas ${senders} and ${receivers}`;
  return `from ${replicasNamed(senders)} to ${replicasNamed(receivers)}, and back`;
}

export function linkLines(ends: Ends, fault: LinkFault | null, flag: string): readonly Line[] {
  const { from, to, oneWay } = ends;
  const which = endsText(ends);
  if (fault === null) return [[span(`${which}: `), span("link faults removed", "good")]];
  const undo = `undo it with: ${bft`link`} ${from} ${to} --off${oneWay ? " --one-way" : ""}${flag}`;
  return [[span(`${which}: `), span(faultWords(fault), "warn")], [span(undo)]];
}

/** A warning if the faults name kinds of message that the protocol might never send. Otherwise null. */
export function kindsWarning(protocol: string, faults: readonly Fault<unknown>[]): string | null {
  const kinds = distinct(faults.flatMap((fault) => (fault.kind === "link" ? (kindsOf(fault.impairment ?? {}) ?? []) : [])));
  return kinds.length === 0 ? null : doubtAboutKinds(protocolNamed(protocol), kinds);
}

/** Says which faults of `links` the new `impairment` has replaced. `before` shows the cluster before the change. */
export function replacementNotes(before: ClusterModel, links: Links, impairment: LinkImpairment): readonly string[] {
  const replaced = links.flatMap((link) => {
    const earlier = faultOn(before, link);
    // A cut stays, so only the other faults of a cut link count.
    const lost = earlier && { ...earlier, cut: false };
    return lost === null || sameFault(lost, null) || keeps({ ...impairment, cut: false }, lost) ? [] : lost;
  });
  const notes = [...groupBy(replaced, faultWords)].map(([words, alike]) => {
    const which = alike.length === links.length ? "the earlier fault" : "an earlier fault on some of these links";
    return `this replaces ${which}: ${words}`;
  });
  const kinds = kindsOf(impairment);
  const both = distinct([...replaced.flatMap((fault) => kindsOf(fault) ?? []), ...(kinds ?? [])]);
  const losesKinds = kinds !== null && both.length > kinds.length;
  return truthy([...notes, losesKinds && `a link has one fault; to affect the earlier kinds too, use --kind ${both.join()}`]);
}

/** True if `fault` is the `earlier` one, perhaps for more kinds of message. */
function keeps(fault: LinkFault, earlier: LinkFault): boolean {
  const kinds = kindsOf(fault);
  const coversKinds = kinds === null || (kindsOf(earlier)?.every((kind) => kinds.includes(kind)) ?? false);
  return coversKinds && sameFault({ ...fault, kind: "" }, { ...earlier, kind: "" });
}

function faultOn({ replicas, nodes }: ClusterModel, { from, to }: Links[number]): LinkFault | null {
  if (nodes === undefined) return replicas[from]?.status?.links.find(({ replica }) => replica === to)?.fault ?? null;
  const found = nodes.links.find((link) => link.from === from && link.to === to);
  if (found === undefined) return null;
  const { from: _from, to: _to, ...fault } = found;
  return fault;
}

/** Returns the exit code. */
export async function concluded(
  output: Output,
  result: LinkChangeResult,
  cluster: RunningCluster,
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
