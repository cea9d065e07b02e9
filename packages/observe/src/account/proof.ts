import { ascending, distinct, groupBy, listed, type ProofPart, replicaList, stakeOf } from "@bft/core";
import { type Account, type Act, correctExecutions, type Phase, sendersIn } from "./account.js";
import { votesName } from "./words.js";

// If a protocol has several ways to decide, a quorum in each phase says little. The executions name their certificates.

/** The round in which correct replicas have proved the decision, or else the last one. Undefined if there is none. */
export function shownRound(account: Account): Act | undefined {
  const rounds = account.acts.filter(({ kind }) => kind === "round");
  return decidingRound(account) ?? rounds.at(-1);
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
