import { replicasNamed, replicasThat } from "@bft/basics/format";
import { ascending, distinct, groupBy, truthy } from "@bft/core";
import type { LinkFault } from "@bft/net";
import { faultWords } from "@bft/observe/fault-words";
import { absences, whyNotVoting } from "./absence.ts";
import type { ClusterModel } from "./model.ts";
import { falsifyingIn, twinnedIn } from "./nodes.ts";

/** One direction of a link. */
export type DirectedLink = Readonly<Record<"from" | "to", number>>;
type FaultyLink = LinkFault & DirectedLink;

/** Names every fault that is in effect, even a tolerated one. A paused replica can't report its others. */
export function faultList({ replicas, nodes }: ClusterModel): readonly string[] {
  if (nodes !== undefined) {
    const stopped = replicas.filter(({ process }) => process === "down" || process === "paused");
    const twinned = twinnedIn(nodes);
    const twins = twinned.length > 0 && replicasThat(twinned, "has a twin", "have twins");
    const falsifying = falsifyingIn(nodes);
    const lies = falsifying.length > 0 && replicasThat(falsifying, "lies to the application", "lie to the application");
    return truthy([...absences(stopped, whyNotVoting), twins, lies, ...linkTexts(nodes.links, replicas.length)]);
  }
  return [...absences(replicas, whyNotVoting), ...linkTexts(faultyLinksOf(replicas), replicas.length)];
}

/** Like `faultList`, but only for links. It omits those that are cut both ways, which screens tell as a partition. */
export function linkFaultList({ replicas }: ClusterModel): readonly string[] {
  const links = faultyLinksOf(replicas);
  const isCutBack = ({ from, to }: FaultyLink) => links.some((back) => back.cut && back.from === to && back.to === from);
  const isAbsent = (id: number) => replicas[id]?.process === "down";
  const shown = links.filter((link) => !link.cut || !(isCutBack(link) || isAbsent(link.to)));
  return linkTexts(shown, replicas.length);
}

function faultyLinksOf(replicas: ClusterModel["replicas"]): readonly FaultyLink[] {
  return replicas.flatMap(({ id, status }) =>
    (status?.links ?? []).flatMap(({ replica, fault }) => (fault === null ? [] : { ...fault, from: id, to: replica })),
  );
}

export function faultsText(faults: readonly string[]): string | null {
  return faults.length === 0 ? null : `faults: ${faults.join("; ")}`;
}

function linkTexts(links: readonly FaultyLink[], replicas: number): readonly string[] {
  return [...groupBy(links, faultWords)].flatMap(([words, alike]) =>
    endsTexts(alike, replicas).map((ends) => `links ${ends}${words === "cut" ? " are" : ":"} ${words}`),
  );
}

/** Names exactly these links, with texts such as `between replicas 0 to 2` or `from all replicas to replica 3`. */
export function endsTexts(links: readonly DirectedLink[], replicas: number): readonly string[] {
  const senders = ascending(distinct(links.map(({ from }) => from)));
  const receiversOf = (sender: number) => ascending(distinct(links.flatMap(({ from, to }) => (from === sender ? to : []))));
  const withItself = (sender: number) => ascending([...receiversOf(sender), sender]);
  // No replica has a link to itself. So a sender can count as its own receiver if that puts it into a larger group.
  const isShared = (sender: number) =>
    senders.some(
      (other) => other !== sender && [receiversOf(other), withItself(other)].some((ids) => `${ids}` === `${withItself(sender)}`),
    );
  const targetsOf = (sender: number) => (isShared(sender) ? withItself(sender) : receiversOf(sender));
  const name = (ids: readonly number[]) => (ids.length === replicas ? "all replicas" : replicasNamed(ids));
  return Array.from(groupBy(senders, (sender) => `${targetsOf(sender)}`).values(), (group) => {
    const [from, to] = [name(group), name(targetsOf(group[0]))];
    return from === to ? `between ${from}` : `from ${from} to ${to}`;
  });
}
