import { affectsKind } from "@bft/basics/faults";
import { groupBy } from "@bft/core";
import { faultWords } from "@bft/observe/fault-words";
import type { ReplicaLink } from "@bft/replica";
import { isHonest, type Observation, type Reporter } from "./model.ts";

export function linksByFault(links: readonly ReplicaLink[] = []) {
  const faulty = links.flatMap((link) => (link.fault === null ? [] : { ...link, words: faultWords(link.fault) }));
  return [...groupBy(faulty, ({ words }) => words)];
}

export function linkOf(from: Observation, to: Pick<Observation, "id">) {
  return from.status?.links.find(({ replica }) => replica === to.id);
}

export function isCut(from: Observation, to: Pick<Observation, "id">): boolean {
  const fault = linkOf(from, to)?.fault ?? null;
  return fault !== null && (fault.cut || (fault.drop === 1 && fault.kind === undefined));
}

/** Whether the link drops every message of this kind. */
export function dropsKind(from: Observation, to: Pick<Observation, "id">, kind: string): boolean {
  const fault = linkOf(from, to)?.fault ?? null;
  return fault !== null && (fault.cut || (fault.drop === 1 && affectsKind(fault, kind)));
}

export function areCut(a: Observation, b: Observation): boolean {
  return isCut(a, b) || isCut(b, a);
}

/** A replica dials the others as soon as it starts. Even on a busy host, they are connected after this time. */
const CONNECTS_WITHIN_MS = 10_000;

/** Whether the link is down only because one of its ends has just started, so that nobody was listening before. */
export function isConnecting(from: Observation, to: Observation): boolean {
  const link = linkOf(from, to);
  if (link?.connected !== false || link.fault !== null || to.process !== "running") return false;
  const isNew = ({ status }: Observation) => status !== null && status.uptimeMs < CONNECTS_WITHIN_MS;
  return (link.problem === null || link.problem === "ECONNREFUSED") && (isNew(from) || isNew(to));
}

export function isConnectingTo(others: readonly Observation[], replica: Observation): boolean {
  return others.some((other) => isConnecting(other, replica) || isConnecting(replica, other));
}

/** Whether nothing passes between the replica and some of `others`. A link that is only slow or lossy doesn't count. */
export function isCutFrom(others: readonly Observation[], replica: Observation): boolean {
  const isBroken = (from: Observation, to: Observation) =>
    isCut(from, to) || (linkOf(from, to)?.connected === false && !isConnecting(from, to));
  return others.some((other) => isBroken(other, replica) || isBroken(replica, other));
}

export function isIsolated(id: number, replicas: readonly Observation[]): boolean {
  const replica = replicas[id];
  return replica !== undefined && replicas.every((other) => other === replica || areCut(replica, other));
}

/** A replica's machine lacks the operator's key, so it shows this for the other replicas. */
export const ONLY_OPERATOR = "only the operator can ask it";

export function connectedTo(id: number, replicas: readonly Observation[]): readonly Reporter[] {
  return replicas.filter(isHonest).filter((from) => linkOf(from, { id })?.connected);
}

/** True if neither this program nor any honest replica has a connection to the replica. */
export function isUnreached({ id, process }: Observation, replicas: readonly Observation[]): boolean {
  return process === "elsewhere" && connectedTo(id, replicas).length === 0;
}
