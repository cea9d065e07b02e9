import { groupBy } from "@bft/core";
import type { LinkFault } from "@bft/net";
import { dirFlag, type ReplicaLink } from "@bft/replica";
import { faultWords } from "../cluster/model/links.js";
import type { Observation } from "../cluster/model/model.js";
import { sum } from "../command-line/median.js";
import type { Output } from "../command-line/output.js";
import { type Line, span } from "../terminal/line.js";
import { compact, idsOf, replicasNamed, replicasThat, truthy } from "../terminal/text.js";
import type { LinkChangeResult, Links, PartitionPlan } from "./link-faults.js";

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

/** Returns lines such as `replica 0 to replicas 1, 2 and 3: cut (120 messages lost)`. */
export function faultyLinkLines({ id, status, answers }: Observation): Line[] {
  const faulty = (status?.links ?? []).flatMap((link) => (link.fault === null ? [] : { ...link, words: faultWords(link.fault) }));
  return [...groupBy(faulty, ({ words }) => words)].map(([words, links]) => {
    const done = happened(links);
    return [
      span(`replica ${id} to ${replicasNamed(links)}: `, "dim"),
      span(words, answers ? "warn" : "dim"),
      span(done === "" ? "" : ` (${done})`, "dim"),
    ];
  });
}

function happened(links: readonly ReplicaLink[]): string {
  const total = (kind: keyof ReplicaLink["faultCounts"]) => sum(links, ({ faultCounts }) => faultCounts[kind]);
  const lost = total("cut") + total("dropped") + total("overflowed");
  const others = (["delayed", "duplicated", "reordered"] as const).map(
    (kind) => total(kind) > 0 && `${compact(total(kind))} ${kind}`,
  );
  return truthy([lost > 0 && `${compact(lost)} ${lost === 1 ? "message" : "messages"} lost`, ...others]).join(", ");
}
