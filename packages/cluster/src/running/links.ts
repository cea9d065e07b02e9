import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { allGroups, type Fault } from "@bft/basics/faults";
import { idsOf } from "@bft/basics/format";
import { ascending } from "@bft/core";
import type { LinkChange } from "@bft/replica";
import { groupOf, type Members } from "../folder/cluster.ts";

/** Links between replicas, each in one direction. */
export type Links = readonly Readonly<Record<"from" | "to", number>>[];

/** The groups of a partition, and the links to cut between them. */
export interface PartitionPlan {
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
      `all replicas are in one group, so there is nothing to cut; name two groups, or remove a partition with: ${bft`heal`}`,
    );
  const notNamed = idsOf(config.replicas).filter((id) => !all.includes(id));
  const cuts = (oneWay ? groups.slice(0, 1) : groups).flatMap((senders) =>
    groups.filter((group) => group !== senders).flatMap((receivers) => linksBetween(senders, receivers, true)),
  );
  return { groups, notNamed, oneWay, cuts };
}

export function directionsOf(from: string, to: string, oneWay: boolean, config: Members): Links {
  const links = linksBetween(groupOf(from, config), groupOf(to, config), oneWay);
  if (links.length === 0) throw new CliError("no-link", `replica ${from} has no link to itself; name two replicas`, 2);
  return links;
}

/** Lists each link once, even if the two groups overlap. */
function linksBetween(from: readonly number[], to: readonly number[], oneWay: boolean): Links {
  const links = from.flatMap((a) => to.filter((b) => b !== a).map((b) => ({ from: a, to: b })));
  if (oneWay) return links;
  const isListed = (link: Links[number]) => from.includes(link.from) && to.includes(link.to);
  return [...links, ...linksBetween(to, from, true).filter((link) => !isListed(link))];
}

/** Which replicas have changed their links, and why the others have not. */
export interface LinkChangeResult {
  readonly told: readonly number[];
  readonly notTold: readonly { readonly replica: number; readonly state: Unreachable }[];
  /** A change to both directions of a link counts as done if at least one direction has changed. */
  readonly done: boolean;
}

/** Why a replica was not told. A `silent` one is too busy, and an `unknown` one runs on another host. */
export type Unreachable = "down" | "paused" | "silent" | "unknown";

/** A fault of links, or its repair, as a change to the outgoing links of each sender. */
export interface LinkPlan {
  readonly links: Links;
  readonly changes: readonly { readonly from: number; readonly change: LinkChange }[];
  readonly isRepair: boolean;
}

/** A fault of links, or its repair. */
export type NetworkFault = Extract<Fault, { kind: "partition" | "link" | "heal" }>;

/**
 * A partition cuts exactly its own links, and restores those of an earlier one.
 * An impairment replaces the earlier one of its links, and a link that was cut stays cut.
 */
export function planLinks(fault: NetworkFault, config: Members): LinkPlan {
  const all = idsOf(config.replicas);
  if (fault.kind === "heal") return planLinks({ kind: "link", from: all, to: all, oneWay: true, impairment: null }, config);
  const { oneWay = false } = fault;
  if (fault.kind === "partition") {
    const { cuts } = planPartition(fault.groups.map(String), oneWay, config);
    const changes = all.map((from) => ({ from, change: { kind: "cut" as const, towards: receiversOf(from, cuts) } }));
    return { links: cuts, changes, isRepair: false };
  }
  const { impairment } = fault;
  const links = linksBetween(groupOf(fault.from.join(), config), groupOf(fault.to.join(), config), oneWay);
  const what = impairment === null ? { kind: "clear" as const } : { kind: "impair" as const, impairment };
  const senders = ascending(new Set(links.map(({ from }) => from)));
  const changes = senders.map((from) => ({ from, change: { ...what, towards: receiversOf(from, links) } }));
  return { links, changes, isRepair: impairment === null };
}

function receiversOf(sender: number, links: Links): number[] {
  return links.filter(({ from }) => from === sender).map(({ to }) => to);
}
