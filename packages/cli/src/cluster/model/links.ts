import type { LinkFault } from "@bft/net";
import { replicasNamed, timeSpan } from "../../terminal/text.js";
import { isHonest, type Observation, type Reporter } from "./model.js";

/** Returns text such as `cut` or `50 ms to 60 ms late, 10% dropped`. */
export function faultWords({ cut, delayMs, jitterMs, drop, duplicate, reorder }: LinkFault): string {
  if (cut) return "cut";
  const latest = timeSpan(delayMs + jitterMs);
  const late = jitterMs === 0 ? `${latest} late` : `${timeSpan(delayMs)} to ${latest} late`;
  const others = Object.entries({ dropped: drop, duplicated: duplicate, reordered: reorder }).flatMap(([what, share]) =>
    share > 0 ? [`${Number((share * 100).toPrecision(3))}% ${what}`] : [],
  );
  return [...(delayMs + jitterMs > 0 ? [late] : []), ...others].join(", ") || "no faults";
}

export function linkOf(from: Observation, to: Pick<Observation, "id">) {
  return from.status?.links.find(({ replica }) => replica === to.id);
}

export function isCut(from: Observation, to: Observation): boolean {
  const fault = linkOf(from, to)?.fault ?? null;
  return fault !== null && (fault.cut || fault.drop === 1);
}

/** True if the link is cut in at least one direction. */
export function areCut(a: Observation, b: Observation): boolean {
  return isCut(a, b) || isCut(b, a);
}

export function isIsolated(id: number, replicas: readonly Observation[]): boolean {
  const replica = replicas[id];
  return replica !== undefined && replicas.every((other) => other === replica || areCut(replica, other));
}

/** Why nothing is known about a replica on another machine, if this folder belongs to a host and not to the operator. */
export const ONLY_OPERATOR = "only the operator can ask it";

/** Returns the honest replicas that report a connection to replica `id`. */
function connectedTo(id: number, replicas: readonly Observation[]): readonly Reporter[] {
  return replicas.filter(isHonest).filter((from) => linkOf(from, { id })?.connected);
}

/** True if neither this program nor any honest replica that answers has a connection to replica `id`. */
export function isUnreached({ id, process }: Observation, replicas: readonly Observation[]): boolean {
  return process === "elsewhere" && connectedTo(id, replicas).length === 0;
}

/** Describes a replica that is `elsewhere`: why this program cannot ask it, and whether the other replicas reach it. */
export function unknownText({ id, whyUnknown }: Observation, replicas: readonly Observation[]): string {
  const asked = replicas.filter(isHonest).map((replica) => replica.id);
  const connected = connectedTo(id, replicas).map((replica) => replica.id);
  const [some, have] = connected.length > 0 ? [connected, "a"] : [asked, "no"];
  const either = connected.length > 0 ? "" : " either";
  const others =
    asked.length === 0 ? "" : `; ${replicasNamed(some)} ${some.length === 1 ? "has" : "have"} ${have} connection to it${either}`;
  return `${whyUnknown}${others}`;
}
