/**
 * Finds a fork, and keeps it.
 *
 * A status has only a replica's latest slots and its latest checkpoint, so a fork soon leaves the statuses. A replica
 * can even replace its state by that of the others. But the answers that it gave meanwhile stay wrong. So the model
 * keeps the fork that it has seen, and look/fork-memory.ts saves it for later commands.
 */

import { ascending, distinct, epochOf, groupBy, stakeOf } from "@bft/core";
import { trustsLeader } from "@bft/core/protocols";
import { type Account, correctExecutions } from "@bft/observe/account";
import type { Fork } from "@bft/replica";
import { idsOf } from "../base/text.js";
import { heldBy } from "../folder/stakes.js";
import { type ClusterModel, isHonest, isLying, type Machine, machinesOf, type Reporter } from "./model.js";

/** What one replica says about one sequence number: the digest of the batch, or of the state after it. */
type Testimony = Readonly<{ id: number; seq: number; digest: string }>;

/** The fork that screens report. */
export function forkOf(model: ClusterModel): Fork | null {
  return model.fork ?? forkInStatuses(model);
}

/** Keeps the fork that the latest statuses show, unless a lying host could have made it up. */
export function withSeenFork(model: ClusterModel): ClusterModel {
  const fork = forkInStatuses(model);
  return fork !== null && isCertain(fork, model) ? withFork(model, fork) : model;
}

/** A lying host can forge its trace, so on several hosts, only `bft check` judges traces. */
export function withForksIn(model: ClusterModel, accounts: readonly Account[], atMs: number): ClusterModel {
  if (model.facts.isSpread) return model;
  return accounts.flatMap((account) => forkInAccount(account, atMs) ?? []).reduce(withFork, model);
}

function withFork(model: ClusterModel, fork: Fork): ClusterModel {
  return saysMore(fork, model.fork) ? { ...model, fork } : model;
}

/** A fork of correct replicas says more than one of a former liar, batches more than states, and the earliest most. */
export function saysMore(fork: Fork, known: Fork | null): boolean {
  if (known === null) return true;
  // After a restart, a replica no longer tells that it has lied.
  const isSamePair = fork.replicas.join() === known.replicas.join();
  if (fork.areCorrect !== known.areCorrect && !isSamePair) return fork.areCorrect;
  return fork.differs === known.differs ? fork.seq < known.seq : fork.differs === "batch";
}

/** Traces show a fork even if one side was killed before it reported. */
export function forkInAccount(account: Account, seenAtMs: number): Fork | null {
  const { seq } = account;
  const executed = correctExecutions(account).map(({ replica, digest }) => ({ id: replica, seq, digest }));
  const conflict = conflictIn(executed.sort((a, b) => a.id - b.id));
  return conflict && { ...conflict, differs: "batch", areCorrect: true, seenAtMs };
}

/** For `bft status --log`, whose batches reach further back than a status. */
export function withForkInLogs(model: ClusterModel, executed: readonly Testimony[]): ClusterModel {
  const correct = idsOf(model.replicas.filter(isHonest).filter(({ hasLied }) => !hasLied));
  const conflict = model.facts.isSpread ? null : conflictIn(executed.filter(({ id }) => correct.includes(id)));
  return conflict === null ? model : withFork(model, { ...conflict, differs: "batch", areCorrect: true, seenAtMs: model.nowMs });
}

function forkInStatuses({ replicas, nowMs }: ClusterModel): Fork | null {
  const honest = replicas.filter(isHonest).filter(({ status }) => !status.asks);
  const correct = honest.filter(({ hasLied }) => !hasLied);
  const ofCorrect = conflictAmong(correct);
  // A former liar is named only if the others agree.
  const conflict = ofCorrect ?? (correct.length < honest.length ? conflictAmong(honest) : null);
  return conflict && { ...conflict, areCorrect: ofCorrect !== null, seenAtMs: nowMs };
}

function conflictAmong(replicas: readonly Reporter[]): Pick<Fork, "seq" | "replicas" | "differs"> | null {
  const all = machinesOf(replicas);
  const ofBatches = conflictIn(executedBatches(all));
  if (ofBatches !== null) return { ...ofBatches, differs: "batch" };
  // While the members change, the last state of one epoch and the first of the next can have the same number.
  for (const machines of groupBy(all, ({ view }) => epochOf(view)).values()) {
    const ofStates = stateConflict(machines);
    if (ofStates !== null) return { ...ofStates, differs: "state" };
  }
  return null;
}

/** On several hosts, up to f of them can report anything. They must not be able to mark the cluster for good. */
function isCertain({ seq, differs }: Fork, { facts, replicas }: ClusterModel): boolean {
  if (!facts.isSpread || trustsLeader(facts.protocol)) return true;
  const liars = replicas.filter(isLying);
  if (heldBy(facts, liars) > facts.faults) return true;
  const machines = machinesOf(replicas.filter(isHonest));
  const all = differs === "batch" ? executedBatches(machines) : checkpointsOf(machines);
  const witnesses = all.filter((each) => each.seq === seq);
  const against = ({ digest }: Testimony) => distinct(idsOf(witnesses.filter((other) => other.digest !== digest)));
  return witnesses.every((witness) => stakeOf(facts, against(witness)) > facts.faults);
}

export function executedBatches(machines: readonly Machine[]): readonly Testimony[] {
  return machines.flatMap(({ id, slots }) =>
    slots.flatMap(({ seq, digest, executed }) => (executed && digest !== null ? { id, seq, digest } : [])),
  );
}

function checkpointsOf(machines: readonly Machine[]): readonly Testimony[] {
  return machines.map(({ id, checkpoint }) => ({ id, seq: checkpoint.seq, digest: checkpoint.stateDigest }));
}

export function stateConflict(machines: readonly Machine[]) {
  return conflictIn(checkpointsOf(machines).filter(({ seq }) => seq > 0));
}

function conflictIn(testimonies: readonly Testimony[]): Pick<Fork, "seq" | "replicas"> | null {
  const firsts = new Map<number, Testimony>();
  for (const testimony of testimonies) {
    const { id, seq, digest } = testimony;
    const first = firsts.get(seq);
    if (first === undefined) firsts.set(seq, testimony);
    else if (first.digest !== digest) return { seq, replicas: ascending([first.id, id]) };
  }
  return null;
}
