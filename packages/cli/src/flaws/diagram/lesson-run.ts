import { isObject, type Protocol, range } from "@bft/core";
import { type Letter, MessageReader, RunIndex, RunRecording, type Saying } from "@bft/counterexamples";
import type { Violation } from "@bft/observe";
import { type Plan, simulate } from "@bft/sim";
import type { RequestNames } from "./request-names.ts";

/** Each lesson is about the first sequence number. */
const SEQ = 1;
/** The moment of something that doesn't happen in a run. */
export const NEVER = Number.POSITIVE_INFINITY;

/** A message of the protocol, and what has become of it. Moments are ticks, which count the steps of all replicas. */
export type SentMessage = Letter & Saying;

/** A correct replica executes a batch. `view` is that of the deciding message, or else the replica's own. */
export type ReplayedExecution = Readonly<{ replica: number; digest: string; tick: number; view: number }>;

/** Runs a plan, and selects from the run's index what concerns the first sequence number. */
export class LessonRun {
  readonly plan: Plan;
  readonly protocol: Protocol;
  readonly violation: Violation | null;
  readonly replicas: readonly number[];
  readonly liars: readonly number[];
  readonly correct: readonly number[];
  readonly messages: readonly SentMessage[];
  readonly executions: readonly ReplayedExecution[];
  readonly index: RunIndex;
  readonly names: RequestNames;
  readonly #recording = new RunRecording();
  readonly #reader: MessageReader;

  /** @param names two runs that are compared must share them */
  constructor(plan: Plan, names: RequestNames) {
    this.plan = plan;
    this.names = names;
    this.violation = simulate(plan, this.#recording.observe, [], this.#recording).violation;
    this.index = new RunIndex(plan, this.#recording);
    this.protocol = this.index.protocol;
    this.replicas = range(plan.replicas);
    this.liars = this.index.liars;
    this.correct = this.index.correct;
    this.#reader = new MessageReader(this.protocol, plan.replicas);
    this.messages = this.index.sent.flatMap((letter) => {
      const saying = letter.signed.kind === "own" ? this.#reader.read(letter.signed, SEQ) : null;
      return saying === null ? [] : { ...letter, ...saying };
    });
    this.executions = this.#executions();
    names.learn(this.#reader.batches);
  }

  #executions(): readonly ReplayedExecution[] {
    const first = this.#recording.executions.filter(({ seq, replica }) => seq === SEQ && this.correct.includes(replica));
    return first.map(({ replica, digest, tick }) => {
      const cause = this.messages.find(({ from, taken }) => from !== replica && taken.get(replica) === tick);
      const before = this.#recording.reactions.findLast((each) => each.replica === replica && each.tick < tick);
      return { replica, digest, tick, view: cause?.view ?? before?.place?.view ?? 0 };
    });
  }

  get events(): RunRecording["events"] {
    return this.#recording.events;
  }

  /** The messages of one view that can concern the first sequence number. */
  sentIn(view: number): readonly SentMessage[] {
    return this.messages.filter((each) => each.view === view && (each.seq ?? SEQ) === SEQ);
  }

  proposalsIn(view: number): readonly SentMessage[] {
    return this.sentIn(view).filter(({ phase }) => phase === 0);
  }

  /** Null if no replica reaches the view before it executes. */
  leaderOf(view: number): number | null {
    return this.#recording.reactions.find(({ place }) => place?.view === view && place.seq === SEQ)?.place?.leader ?? null;
  }

  /** The tick at which a replica first speaks of a view after `view`, counted from the tick `since`. */
  leaves(replica: number, view: number, since = 0): number {
    return this.messages.find((each) => each.from === replica && (each.view ?? 0) > view && each.tick > since)?.tick ?? NEVER;
  }

  arrival(message: SentMessage, replica: number): number {
    return this.index.arrival(message, replica) ?? NEVER;
  }

  hasExecutedBefore(replica: number, view: number): boolean {
    return this.executions.some((each) => each.replica === replica && each.view < view);
  }

  /** The digest of the batch in a field of the replica's memory, after the step `tick`. */
  remembered(replica: number, field: string, tick: number): string | null {
    return digestIn(this.index.memoryAt(replica, tick)?.[field]);
  }

  viewIn(fields: Saying["details"]): number | null {
    return this.#reader.viewIn(fields);
  }

  get quorum(): number {
    return this.protocol.quorums(this.plan.replicas, this.plan.faults).quorum;
  }
}

/** Finds the digest in a digest, a batch, a certificate, or a record or list that has one of these. */
export function digestIn(value: unknown): string | null {
  if (typeof value === "string") return value;
  if (Array.isArray(value)) return digestIn(value[0]);
  return isObject(value) ? digestIn(value["digest"] ?? value["batch"] ?? value["prepared"]) : null;
}
