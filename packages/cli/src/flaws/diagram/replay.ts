import { getOrCreate, isObject, type Protocol, range, votesNeeded, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { keyOf, MessageReader, RunRecording, type Saying } from "@bft/counterexamples";
import type { Violation } from "@bft/observe";
import { type Flight, lyingReplicas, type Plan, simulate } from "@bft/sim";
import type { RequestNames } from "./request-names.js";

/** Each lesson is about the first sequence number. */
const SEQ = 1;
/** The moment of something that doesn't happen in a run. */
export const NEVER = Number.POSITIVE_INFINITY;

/** A message of the protocol, and what has become of it. Moments are ticks, which count the steps of all replicas. */
export interface SentMessage extends Saying {
  readonly from: number;
  readonly to: ReadonlySet<number>;
  readonly tick: number;
  /** The tick at which each replica has taken it. Its sender has it at once. */
  readonly taken: ReadonlyMap<number, number>;
  /** The replicas for which the network has lost a copy. */
  readonly lostFor: ReadonlySet<number>;
  /** The replicas that have dropped it as invalid. */
  readonly refusedBy: ReadonlySet<number>;
  readonly isAfterTimeout: boolean;
}

/** A correct replica executes a batch. `view` is that of the deciding message, or else the replica's own. */
export type ReplayedExecution = Readonly<{ replica: number; digest: string; tick: number; view: number }>;

/** Runs a plan, and answers the questions that the diagram of a lesson asks about the run. */
export class Replay {
  readonly plan: Plan;
  readonly protocol: Protocol;
  readonly violation: Violation | null;
  readonly replicas: readonly number[];
  readonly liars: readonly number[];
  readonly correct: readonly number[];
  readonly messages: readonly SentMessage[];
  readonly executions: readonly ReplayedExecution[];
  readonly names: RequestNames;
  readonly #recording = new RunRecording();
  readonly #reader: MessageReader;

  /** @param names two runs that are compared must share them */
  constructor(plan: Plan, names: RequestNames) {
    this.plan = plan;
    this.names = names;
    this.protocol = protocolNamed(plan.protocol);
    this.replicas = range(plan.replicas);
    this.liars = lyingReplicas(plan);
    this.correct = without(this.replicas, ...this.liars);
    this.#reader = new MessageReader(this.protocol, plan.replicas);

    const recording = this.#recording;
    const losses = new Map<string, Set<number>>();
    function onFlight(flight: Flight): void {
      recording.onFlight(flight);
      const isLost = typeof flight.fate === "string" && flight.to.role === "replica";
      if (isLost) getOrCreate(losses, keyOf(flight.signed), () => new Set()).add(flight.to.id);
    }
    const { onWorld, onStep, observe } = recording;
    this.violation = simulate(plan, observe, [], { onWorld, onStep, onFlight }).violation;
    this.messages = recording.letters.flatMap((letter) => this.#read(letter, losses.get(keyOf(letter.signed))));
    this.executions = this.#executions();
    names.learn(this.#reader.batches);
  }

  #read({ from, to, tick, signed, taken, dropped, reaction }: Letter, lostFor = new Set<number>()): readonly SentMessage[] {
    // The machine of a liar also talks to itself.
    const isUnsent = this.liars.includes(from) && without([...to], from).length === 0;
    const saying = signed.kind === "own" && !isUnsent ? this.#reader.read(signed, SEQ) : null;
    if (saying === null) return [];
    const isInvalid = (id: number) => this.protocol.explanations.reasons[dropped.get(id) ?? ""]?.kind === "fault";
    const refusedBy = new Set(this.replicas.filter(isInvalid));
    const isAfterTimeout = typeof reaction?.cause === "string";
    return [{ ...saying, from, to, tick, taken: new Map([...taken, [from, tick]]), lostFor, refusedBy, isAfterTimeout }];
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

  /** No lesson restarts a replica. */
  isDown(replica: number, tick: number): boolean {
    return this.events.some((each) => each.kind === "crashed" && each.replica === replica && each.tick <= tick);
  }

  hasExecutedBefore(replica: number, view: number): boolean {
    return this.executions.some((each) => each.replica === replica && each.view < view);
  }

  /** The digest of the batch in a field of the replica's memory, after the step `tick`. */
  remembered(replica: number, field: string, tick: number): string | null {
    const latest = this.#recording.reactions.findLast((each) => each.replica === replica && each.tick <= tick);
    return digestIn(latest?.remembered?.[field]);
  }

  viewIn(fields: Saying["details"]): number | null {
    return this.#reader.viewIn(fields);
  }

  get quorum(): number {
    return this.protocol.quorums(this.plan.replicas, this.plan.faults).quorum;
  }

  /** The kind of the votes in a certificate, and their number. For the name of a message, that is a quorum. */
  certificate(name: string): Readonly<{ kind: string; needed: number }> {
    const rule = this.protocol.plain?.certificates[name];
    if (rule === undefined) return { kind: name, needed: this.quorum };
    const { replicas, faults } = this.plan;
    return { kind: rule.of, needed: votesNeeded(rule, { replicas, faults, quorum: this.quorum }) };
  }
}

type Letter = RunRecording["letters"][number];

/** Finds the digest in a digest, a batch, a certificate, or a record or list that has one of these. */
export function digestIn(value: unknown): string | null {
  if (typeof value === "string") return value;
  if (Array.isArray(value)) return digestIn(value[0]);
  return isObject(value) ? digestIn(value["digest"] ?? value["batch"] ?? value["prepared"]) : null;
}
