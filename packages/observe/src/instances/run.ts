import { ascending, groupBy, range, without } from "@bft/core";
import {
  type Classic,
  type ClassicRun,
  type ClassicSize,
  type Loop,
  MAX_ROUNDS,
  type Passage,
  type Timing,
  type Told,
  timingOf,
} from "@bft/core/classics";
import type { InstanceRecord } from "./record.ts";

/** An instance as its traces show it. `liars` are the replicas that were set to lie. */
export interface ObservedRun extends ClassicRun {
  readonly instance: number;
  /** The replicas that took no part, or crashed before their part was done. They are faulty, too. */
  readonly down: readonly number[];
  /** The latest round that a correct replica has begun. */
  readonly round: number;
}

export function correctIn({ replicas, liars, down }: Pick<ObservedRun, "replicas" | "liars" | "down">): readonly number[] {
  return without(range(replicas), ...liars, ...down);
}

/** @param crashed the replicas that have crashed since the instance began */
export function runOf(
  classic: Classic,
  { replicas, faults }: ClassicSize,
  record: InstanceRecord,
  crashed: readonly number[],
): ObservedRun {
  const { participants, coins, outputs } = record;
  const timing = timingOf(classic);
  const liars = range(replicas).filter((id) => participants.get(id)?.isLiar);
  const absent = range(replicas).filter((id) => !participants.has(id) && (record.absent.includes(id) || crashed.includes(id)));
  const down = ascending([...absent, ...interrupted(record, timing, without(range(replicas), ...liars, ...absent))]);
  const correct = correctIn({ replicas, liars, down });
  const round = Math.max(0, ...correct.map((id) => participants.get(id)?.round ?? 0));
  const unheard = record.unheard().filter(({ from }) => correct.includes(from));
  const told = [...record.heard.values(), ...unheard];
  if (timing !== "no rounds") told.sort((a, b) => a.round - b.round || a.from - b.from || a.to - b.to);
  const isAsynchronous = timing === "asynchronous rounds";
  const findLoop = classic.waitsFor?.({ replicas, faults }) === 1 ? earliestLoopIn : loopIn;
  return {
    instance: record.number,
    problem: classic.problem,
    timing,
    replicas,
    faults,
    liars,
    down,
    round,
    inputs: range(replicas).map((id) => participants.get(id)?.input ?? null),
    told,
    missed: passagesOf([...told.filter((each) => record.isMissed(each)), ...unheard.filter(({ to }) => down.includes(to))]),
    coins: coins.filter(({ replica }) => !liars.includes(replica)),
    outputs: outputs.filter(({ replica }) => !liars.includes(replica)),
    // Replicas that give up at the last round might have decided later.
    isOver: isAtRest(record, timing, correct) && !(isAsynchronous && round === MAX_ROUNDS),
    loop: isAsynchronous && record.withoutOutput(correct).length > 0 ? findLoop(record, correct, round) : null,
  };
}

export function passagesOf(told: readonly Told[]): readonly Passage[] {
  const groups = groupBy(told, ({ round, from, to }) => `${round} ${from} ${to}`);
  return Array.from(groups.values(), ([{ round, from, to }]) => ({ round, from, to }));
}

/** Whether none of these replicas will take another step, unless a liar speaks. */
export function isAtRest(record: InstanceRecord, timing: Timing, correct: readonly number[]): boolean {
  if (timing === "synchronous rounds") return correct.every((id) => record.participants.get(id)?.hasEnded);
  return record.awaited(correct).length === 0 && !correct.some((id) => record.isTraceBehind(id));
}

/**
 * The replicas that have left with work undone. A later crash, or `bft down`, must not change a verdict.
 * If both ends of a message have left, the one that left first is to blame.
 */
function interrupted(record: InstanceRecord, timing: Timing, honest: readonly number[]): readonly number[] {
  const gone = [...record.participants].filter(([id, { leftAt }]) => honest.includes(id) && leftAt !== null);
  if (timing === "synchronous rounds") return gone.flatMap(([id, { hasEnded }]) => (hasEnded ? [] : id));
  const down: number[] = [];
  for (const [id] of gone.sort(([, a], [, b]) => Number(a.leftAt) - Number(b.leftAt))) {
    const rest = without(honest, ...down);
    if (record.withoutOutput(rest).length === 0) break;
    if (record.isTraceBehind(id) || record.awaited(rest).some(({ from, to }) => from === id || to === id)) down.push(id);
  }
  return down;
}

/** The rounds before `latest` after which all correct replicas are as before, although none has tossed a coin. */
function loopIn(record: InstanceRecord, correct: readonly number[], latest: number): Loop | null {
  const awaited = record.awaited(correct);
  const fingerprintsAt = (round: number) => situationAt(record, correct, round);
  // A replica that is only slow would catch up, and might end the loop.
  if (awaited.some(({ round }) => round < latest) || correct.some((id) => record.isTraceBehind(id))) return null;
  const lastToss = Math.max(0, ...record.coins.flatMap(({ replica, round }) => (correct.includes(replica) ? round : [])));
  for (let first = latest - 1; first > lastToss; first--)
    if (fingerprintsAt(first) === fingerprintsAt(latest)) return { first, last: latest - 1 };
  return null;
}

/** A replica that waits only for itself runs ahead at once, so no script can end the run at its loop. */
function earliestLoopIn(record: InstanceRecord, correct: readonly number[], latest: number): Loop | null {
  if (correct.some((id) => record.isTraceBehind(id))) return null;
  const reachedByAll = Math.min(latest, ...record.awaited(correct).map(({ round }) => round));
  const tosses = new Set(record.coins.flatMap(({ replica, round }) => (correct.includes(replica) ? round : [])));
  const firstRounds = new Map<string, number>();
  for (let round = 1; round <= reachedByAll; round++) {
    if (tosses.has(round - 1)) firstRounds.clear();
    const situation = situationAt(record, correct, round);
    const first = firstRounds.get(situation);
    if (first !== undefined) return { first, last: round - 1 };
    firstRounds.set(situation, round);
  }
  return null;
}

function situationAt({ participants }: InstanceRecord, correct: readonly number[], round: number): string {
  return correct.map((id) => participants.get(id)?.fingerprints.get(round)).join();
}
