import { ascending, capital, distinct, groupBy, listed, type ProofPart, replicaList, stakeOf } from "@bft/core";
import {
  type Account,
  type Act,
  correctExecutions,
  correctIn,
  type Delivery,
  type Execution,
  type Phase,
  sendersIn,
  tallyOf,
  toldIn,
} from "./account.ts";
import { votesName } from "./words.ts";

// If a protocol has several ways to decide, a quorum in each phase says little. The executions name their certificates.

/**
 * The round that has decided the number, or else the last one. Undefined if there is none.
 * Other rounds can follow the decision: a new leader repeats it, or a former leader proposes when its pause ends.
 */
export function shownRound(account: Account): Act | undefined {
  return decidingRound(account) ?? roundWithQuorums(account) ?? roundsOf(account).at(-1);
}

function roundsOf({ acts }: Account): readonly Act[] {
  return acts.filter(({ kind }) => kind === "round");
}

/** Whether the replica has a quorum of the round's last votes for this batch. */
function hasLastQuorum({ rules }: Account, round: Act, replica: number, digest: string): boolean {
  const { hasQuorum, says } = tallyOf(rules, round, round.phases.at(-1) as Phase, replica);
  return hasQuorum && says === digest;
}

/** The last round in which most correct replicas got a quorum for the executed batch. Undefined after a fork. */
function roundWithQuorums(account: Account): Act | undefined {
  const rounds = roundsOf(account);
  const [digest, other] = distinct(correctExecutions(account).map((execution) => execution.digest));
  if (rounds.length < 2 || digest === undefined || other !== undefined) return undefined;
  const counts = rounds.map((round) => correctIn(account).filter((id) => hasLastQuorum(account, round, id, digest)).length);
  const most = Math.max(...counts);
  return most === 0 ? undefined : rounds[counts.lastIndexOf(most)];
}

/** True if a correct replica that was up has executed what others decided, without the proposal or enough votes. */
export function hasLearned(account: Account, { replica, digest, chain, proof }: Execution): boolean {
  if (account.liars.has(replica) || account.down.includes(replica)) return false;
  const rounds = roundsOf(account);
  const hasQuorumIn = (round: Act, id: number) => hasLastQuorum(account, round, id, digest);
  if (rounds.some((round) => hasQuorumIn(round, replica))) return false;
  const shown = shownRound(account);
  if (shown === undefined || !correctIn(account).some((id) => hasQuorumIn(shown, id))) return false;
  // Some protocols use both proposals or votes of a liar, although the account counts only the first.
  const hasSecond = (messages: readonly Delivery[]) =>
    messages.some(({ to, says, fate }) => to === replica && says === digest && fate === "refused");
  const wasTold = rounds.some((round) => toldIn(round, replica) === digest) || hasSecond(shown.phases[0]?.messages ?? []);
  if (!wasTold) return true;
  const lastVotes = shown.phases.at(-1)?.messages ?? [];
  if (hasSecond(lastVotes)) return false;
  // In many protocols, only a leader counts the votes.
  const countsVotes = lastVotes.some(({ to }) => to === replica);
  return countsVotes && chain === undefined && proof === undefined;
}

export function learnedText(account: Account): string | false {
  const ids = account.executions.flatMap((execution) => (hasLearned(account, execution) ? execution.replica : []));
  return ids.length > 0 && `${capital(replicaList(ascending(distinct(ids))))} got the decision from the others.`;
}

/** The latest change that has led to this round. One that only liars wanted, or whose view came later, has not. */
export function changeBefore({ acts, liars }: Account, round: Act): Act | undefined {
  return acts.slice(0, acts.indexOf(round)).findLast(({ kind, view, phases: [asking] }) => {
    if (kind !== "change") return false;
    if (view !== null) return view <= (round.view ?? 0);
    return asking !== undefined && sendersIn(asking).some((id) => !liars.has(id));
  });
}

/** The next leader can begin a further round before it executes. Undefined unless all proofs are of one view. */
export function decidingRound(account: Account): Act | undefined {
  const proven = correctExecutions(account).flatMap(({ proof }) => proof?.view ?? []);
  const [view, other] = distinct(proven);
  return other === undefined ? account.acts.find((act) => act.kind === "round" && act.view === view) : undefined;
}

/** Whether the replica has executed in this round, with a proof that has no votes of this phase. */
export function isNeedless({ executions }: Account, act: Act, phase: Phase, replica: number): boolean {
  const proof = executions.find((each) => each.replica === replica)?.proof;
  return phase === act.phases[2] && proof?.view === act.view && proof.parts.every(({ of }) => of !== phase.name);
}

/** Such as `5 votes`. */
export function proofSize({ rules }: Account, { of, voters }: ProofPart): string {
  return rules.stakes ? `${votesName(of)} with stake ${stakeOf(rules, voters)}` : `${voters.length} ${votesName(of)}`;
}

/** Such as `"fastCommit" (5 votes)`. */
export function proofName(account: Account, parts: readonly ProofPart[]): string {
  return listed(parts.map((part) => `"${part.certificate}" (${proofSize(account, part)})`));
}

/** Such as `decided by "fastCommit" (5 votes)`. Null unless correct replicas have such proofs. */
export function decidedByText(account: Account): string | null {
  const executions = correctExecutions(account);
  const named = executions.flatMap(({ replica, proof }) => (proof ? { replica, name: proofName(account, proof.parts) } : []));
  const groups = [...groupBy(named, ({ name }) => name)];
  const parts = groups.map(([name, some]) => {
    const where = replicaList(ascending(some.map(({ replica }) => replica)));
    return some.length === executions.length ? name : `${name} at ${where}`;
  });
  return parts.length === 0 ? null : `decided by ${parts.join(", and by ")}`;
}
