/**
 * Finds a fork, and keeps it.
 *
 * A status has only a replica's latest slots and its latest checkpoint, so a fork soon leaves the statuses. A replica
 * can even replace its state by that of the others. But the answers that it gave meanwhile stay wrong. So the model
 * keeps the fork that it has seen, and look/cluster-watch.ts saves it for later commands.
 *
 * A liar's own log can differ from what it has told the others, and stays so when the lie ends. So a difference counts
 * against the protocol only if both replicas executed that number before they were first set to lie.
 */

import { idsOf } from "@bft/basics/format";
import { ascending, distinct, epochOf, groupBy, stakeOf } from "@bft/core";
import { trustsLeader } from "@bft/core/protocols";
import { type Account, correctExecutions } from "@bft/observe/account";
import type { Fork, Liar } from "@bft/replica";
import { heldBy } from "../folder/stakes.ts";
import { wallNowOf, wallTimeOf } from "./clock.ts";
import { type ClusterModel, isHonest, isLying, type Machine, machinesOf, type Reporter } from "./model.ts";

/** What one replica says about one sequence number: the digest of the batch, or of the state after it. */
export type Testimony = Readonly<{ id: number; seq: number; digest: string }>;

type Conflict = Pick<Fork, "seq" | "replicas" | "differs">;
type Counts = (testimony: Testimony) => boolean;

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
  return accounts
    .flatMap((account) => forkInAccount(account, liarsIn(model), wallTimeOf(model, atMs)) ?? [])
    .reduce(withFork, model);
}

function withFork(model: ClusterModel, fork: Fork): ClusterModel {
  return saysMore(fork, model.fork) ? { ...model, fork } : model;
}

/** A fork of correct replicas says more than one of a former liar, batches more than states, and the earliest most. */
export function saysMore(fork: Fork, known: Fork | null): boolean {
  if (known === null) return true;
  // Whoever has seen `known` might have had a record of a lie that is lost by now.
  const isKnownToHaveLiar = !known.areCorrect && fork.replicas.join() === known.replicas.join();
  if (fork.areCorrect !== known.areCorrect && !isKnownToHaveLiar) return fork.areCorrect;
  return fork.differs === known.differs ? fork.seq < known.seq : fork.differs === "batch";
}

/** Traces show a fork even if one side was killed before it reported. An account knows only its own number's liars. */
function forkInAccount(account: Account, liars: readonly Liar[], seenAtMs: number): Fork | null {
  const { seq } = account;
  const executed = correctExecutions(account).map(({ replica, digest }) => ({ id: replica, seq, digest }));
  executed.sort((a, b) => a.id - b.id);
  return bestFork((counts) => batchConflict(executed.filter(counts)), liars, seenAtMs);
}

/** For `bft status --log`, whose batches reach further back than a status. */
export function withForkInLogs(model: ClusterModel, executed: readonly Testimony[]): ClusterModel {
  if (model.facts.isSpread) return model;
  const honest = idsOf(model.replicas.filter(isHonest));
  const ofHonest = executed.filter(({ id }) => honest.includes(id));
  const fork = bestFork((counts) => batchConflict(ofHonest.filter(counts)), liarsIn(model), wallNowOf(model));
  return fork === null ? model : withFork(model, fork);
}

function forkInStatuses(model: ClusterModel): Fork | null {
  const honest = model.replicas.filter(isHonest).filter(({ status }) => !status.asks);
  return bestFork((counts) => conflictAmong(honest, counts), liarsIn(model), wallNowOf(model));
}

/** Names a former liar only if the others agree. `find` looks for a conflict among the testimonies that count. */
function bestFork(find: (counts: Counts) => Conflict | null, liars: readonly Liar[], seenAtMs: number): Fork | null {
  const ofCorrect = find(({ id, seq }) => wasCorrectAt(seq, id, liars));
  const conflict = ofCorrect ?? (liars.length > 0 ? find(() => true) : null);
  return conflict && { ...conflict, areCorrect: ofCorrect !== null, seenAtMs };
}

export function wasCorrectAt(seq: number, replica: number, liars: readonly Liar[]): boolean {
  return !liars.some(({ id, afterSeq }) => id === replica && seq > afterSeq);
}

function liarsIn({ replicas }: ClusterModel): readonly Liar[] {
  return replicas.flatMap(({ id, hasLied, liedAfterSeq }) => (hasLied ? { id, afterSeq: liedAfterSeq ?? 0 } : []));
}

function conflictAmong(replicas: readonly Reporter[], counts: Counts): Conflict | null {
  const all = machinesOf(replicas);
  const ofBatches = batchConflict(executedBatches(all).filter(counts));
  if (ofBatches !== null) return ofBatches;
  // While the members change, the last state of one epoch and the first of the next can have the same number.
  for (const machines of groupBy(all, ({ view }) => epochOf(view)).values()) {
    const ofStates = stateConflict(machines, counts);
    if (ofStates !== null) return { ...ofStates, differs: "state" };
  }
  return null;
}

function batchConflict(executed: readonly Testimony[]): Conflict | null {
  const conflict = conflictIn(executed);
  return conflict && { ...conflict, differs: "batch" };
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

export function stateConflict(machines: readonly Machine[], counts: Counts = () => true) {
  return conflictIn(checkpointsOf(machines).filter((each) => each.seq > 0 && counts(each)));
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
