import { distinct, getOrCreate, LatestMap, viewName } from "@bft/core";
import { type Checker, checkerOf, type Finding, finding, short, slotMap } from "./checker.ts";
import type { Knowledge } from "./knowledge.ts";

/** Each term or ballot has at most one leader (Raft, §5.2, Election Safety). */
export function oneLeader({ viewWord }: Knowledge): Checker {
  const leaders = new LatestMap<number, { readonly replica: number; readonly leader: number }>(10_000);
  return checkerOf("one-leader", {
    "view-entered"({ replica, view, primary }) {
      const first = getOrCreate(leaders, view, () => ({ replica, leader: primary }));
      if (first.leader === primary) return null;
      const what = `followed leader ${primary} in ${viewWord} ${viewName(view)}, but replica ${first.replica} had followed leader ${first.leader}`;
      return { ...finding(replica, what), replicas: distinct([first.replica, replica]) };
    },
  });
}

/** A replica votes for one candidate per term (Raft, §5.2), and keeps its promises (Paxos Made Simple, §2.2, P1a). */
export function promises(knowledge: Knowledge): Checker {
  const { viewWord } = knowledge;
  /** Each replica's latest promise. `candidate` is null if the replica has only accepted a value in `view`. */
  const promised = new Map<number, { readonly view: number; readonly candidate: number | null }>();

  function judge(replica: number, did: string, view: number, candidate: number | null): Finding | null {
    const before = promised.get(replica);
    if (before !== undefined && view < before.view)
      return finding(
        replica,
        `${did} in ${viewWord} ${viewName(view)} after it had promised ${viewWord} ${viewName(before.view)}`,
      );
    const other = before?.view === view ? before.candidate : null;
    if (other !== null && candidate !== null && other !== candidate)
      return finding(replica, `voted for both replica ${other} and replica ${candidate} in ${viewWord} ${viewName(view)}`);
    if (candidate !== null || before?.view !== view) promised.set(replica, { view, candidate });
    return null;
  }

  return checkerOf("promises", {
    "disk-lost": ({ replica }) => void promised.delete(replica),
    "cluster-entered"({ replica, isNew }) {
      if (isNew) promised.delete(replica);
    },
    sent({ replica, statement }) {
      if (knowledge.lies(replica)) return null;
      if (statement.kind === "accepted") return judge(replica, `accepted sequence number ${statement.seq}`, statement.view, null);
      if (statement.kind !== "promise" && statement.kind !== "candidate") return null;
      const candidate = statement.kind === "promise" ? statement.candidate : replica;
      return judge(replica, `voted for replica ${candidate}`, statement.view, candidate);
    },
  });
}

/**
 * In each view, a leader proposes only one value per sequence number (Paxos Made Simple, §2.2; Raft, §5.3, Leader
 * Append-Only).
 */
export function oneValue(knowledge: Knowledge): Checker {
  return checkerOf("one-value", {
    sent({ replica, statement }) {
      if (statement.kind !== "accept" || knowledge.lies(replica)) return null;
      return statement.values.map(({ seq, digest }) => {
        const proposals = knowledge.votes.ballots("pre-prepare", statement.view, seq);
        const other = proposals.find((each) => each.digest !== digest && each.signers.includes(replica));
        if (other === undefined) return null;
        const did = `proposed ${short(digest)} at sequence number ${seq} in ${knowledge.viewWord} ${viewName(statement.view)}, but it had proposed ${short(other.digest)} before`;
        return finding(replica, did, seq);
      });
    },
  });
}

/** A replica accepts only what its leader proposed (Paxos Made Simple, §2.2; Raft, §5.3, Log Matching). */
export function logMatching(knowledge: Knowledge): Checker {
  return checkerOf("log-matching", {
    sent({ replica, statement }) {
      if (statement.kind !== "accepted" || knowledge.tooManyLiars) return null;
      const { view, seq, digest } = statement;
      const proposed = knowledge.votes.ballots("pre-prepare", view, seq);
      const [first] = proposed;
      // A Raft leader doesn't always send the entries that it inherited, so the trace might not contain the proposal.
      if (first === undefined || proposed.some((proposal) => proposal.digest === digest)) return null;
      const did = `accepted ${short(digest)} at sequence number ${seq} in ${knowledge.viewWord} ${viewName(view)}, but leader ${first.signers[0]} had proposed ${short(first.digest)}`;
      return finding(replica, did, seq);
    },
  });
}

/**
 * A later leader must propose what was chosen before (Paxos Made Simple, §2.2, P2b; Raft, §5.4, Leader Completeness).
 */
export function leaderCompleteness(knowledge: Knowledge): Checker {
  const { viewWord } = knowledge;
  return checkerOf("leader-completeness", {
    sent({ replica, statement }) {
      // A correct leader relies on what a majority tells it, so liars can make it propose the wrong value.
      if (statement.kind !== "accept" || knowledge.tooManyLiars || !knowledge.knowsWhatCameBefore) return null;
      return statement.values.map(({ seq, digest }) => {
        const chosen = knowledge.acceptances.chosenBefore(seq, statement.view, knowledge.clusterAt(seq));
        if (chosen === null || chosen.digest === digest) return null;
        const did = `proposed ${short(digest)} at sequence number ${seq} in ${viewWord} ${viewName(statement.view)}, but ${short(chosen.digest)} had been chosen in ${viewWord} ${viewName(chosen.view)}`;
        return { ...finding(replica, did, seq), rivals: [chosen.digest, digest] as const };
      });
    },
  });
}

/** No replica executes a value before a majority has accepted it (Paxos Made Simple, §2.2; Raft, §5.3). */
export function majority(knowledge: Knowledge): Checker {
  const executed = slotMap<true>();
  const leaders = new Map<number, number>();
  const leaderOf = (view: number) => knowledge.leaderOf(view) ?? leaders.get(view) ?? null;
  return checkerOf("majority", {
    "view-entered": ({ view, primary }) => void leaders.set(view, primary),
    executed({ replica, seq, digest }) {
      if (executed.get(seq) !== undefined) return null;
      executed.set(seq, true);
      const { quorum } = knowledge.clusterAt(seq);
      if (!knowledge.knowsWhatCameBefore || knowledge.tooManyLiars || quorum === 1) return null;
      if (knowledge.acceptances.hasQuorum(seq, quorum, leaderOf)) return null;
      const did = `executed ${short(digest)} at sequence number ${seq}, but fewer than ${quorum} replicas had accepted it`;
      return finding(replica, did, seq);
    },
  });
}
