import { replicasThat } from "@bft/basics/format";
import { truthy } from "@bft/core";
import type { NodeView } from "@bft/nodes";

/** By replica, its vote in the first phase of a round: a hash, "nil", or null if no node has one. */
export type Ballot = readonly (string | null)[];

/** A single look can fall between two votes. */
const BALLOTS_MIN = 2;

const isForBlock = (vote: string | null | undefined) => typeof vote === "string" && vote !== "nil";

/** Joins what the nodes in the latest round have received. Later phases lack votes if the first has no quorum. */
export function ballotOf(nodes: readonly Pick<NodeView, "isTwin" | "position">[]): Ballot {
  const positions = truthy(nodes.map(({ isTwin, position }) => !isTwin && position));
  const [latest] = positions.toSorted((a, b) => b.height - a.height || b.round - a.round);
  const inRound = positions.filter(({ height, round }) => height === latest?.height && round === latest.round);
  const lists = inRound.map(({ votes = {} }) => Object.values(votes)[0] ?? []);
  return (lists[0] ?? []).map((_, id) => truthy(lists.map((list) => list[id]))[0] ?? null);
}

/** Says which of the `running` replicas have not voted while others did, or null. */
export function nonVotersIn(ballots: readonly Ballot[], running: readonly number[]): string | null {
  const withVotes = ballots.filter((ballot) => ballot.some((vote) => vote !== null));
  const withBlock = ballots.filter((ballot) => ballot.some(isForBlock));
  const inAll = (some: readonly Ballot[], holds: (ballot: Ballot) => boolean) => some.length >= BALLOTS_MIN && some.every(holds);
  const absent = running.filter((id) => inAll(withVotes, (ballot) => ballot[id] === null));
  const refusing = running.filter((id) => !absent.includes(id) && inAll(withBlock, (ballot) => !isForBlock(ballot[id])));
  const clauses = truthy([
    absent.length > 0 && `${replicasThat(absent, "runs", "run")} without voting`,
    refusing.length > 0 && `${replicasThat(refusing, "runs, but votes", "run, but vote")} for no block, while others do`,
  ]);
  return clauses.join("; ") || null;
}
