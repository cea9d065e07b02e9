import { distinct, groupBy, truthy } from "@bft/core";
import type { LinkFault } from "@bft/net";
import { replicasNamed, replicasThat } from "../base/text.js";
import { absences, whyNotVoting } from "./absence.js";
import { faultWords } from "./links.js";
import type { ClusterModel } from "./model.js";
import { twinnedIn } from "./nodes.js";

/** One direction of a link that has a fault. */
type FaultyLink = LinkFault & Readonly<Record<"from" | "to", number>>;

/** Names every fault that is in effect, even a tolerated one. A paused replica can't report its others. */
export function faultList({ replicas, nodes }: ClusterModel): readonly string[] {
  if (nodes !== undefined) {
    const stopped = replicas.filter(({ process }) => process === "down" || process === "paused");
    const twinned = twinnedIn(nodes);
    const twins = twinned.length > 0 && replicasThat(twinned, "has a twin", "have twins");
    return truthy([...absences(stopped, whyNotVoting), twins, ...linkTexts(nodes.links)]);
  }
  const links = replicas.flatMap(({ id, status }) =>
    (status?.links ?? []).flatMap(({ replica, fault }) => (fault === null ? [] : { ...fault, from: id, to: replica })),
  );
  return [...absences(replicas, whyNotVoting), ...linkTexts(links)];
}

export function faultsText(faults: readonly string[]): string | null {
  return faults.length === 0 ? null : `faults: ${faults.join("; ")}`;
}

function endsText(from: string, to: string): string {
  return from === to ? `between ${from}` : `from ${from} to ${to}`;
}

function linkTexts(links: readonly FaultyLink[]): readonly string[] {
  return [...groupBy(links, faultWords)].flatMap(([words, alike]) => {
    const text = (from: readonly number[], to: readonly number[]) =>
      `links ${endsText(replicasNamed(from), replicasNamed(to))}${words === "cut" ? " are" : ":"} ${words}`;
    const receiversOf = (sender: number) => alike.filter(({ from }) => from === sender).map(({ to }) => to);
    const senders = distinct(alike.map(({ from }) => from));
    const receivers = distinct(alike.map(({ to }) => to));
    const hasAll = (sender: number) => receivers.every((to) => to === sender || receiversOf(sender).includes(to));
    if (senders.every(hasAll)) return text(senders, receivers);
    const groups = groupBy(senders, (sender) => replicasNamed(receiversOf(sender)));
    return [...groups.values()].map((group) => text(group, receiversOf(group[0])));
  });
}
