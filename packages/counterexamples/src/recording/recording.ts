import { getOrCreate, messageIdOf, range, type Signed, type TraceEvent } from "@bft/core";
import type { Action, Flight, RunningTimer, Step, Watcher, World } from "@bft/sim";
import type { ExchangeListener } from "@bft/sim/program";
import { AfterFaults } from "./after-faults.ts";
import type {
  BatchMiss,
  Letter,
  Noted,
  RecordedExchange,
  RecordedExecution,
  RecordedMoment,
  RecordedReaction,
  Restart,
  ToldMove,
} from "./notes.ts";
import { ProgramReports } from "./program-reports.ts";

/** These messages only help replicas that are behind, and they make up most of a long run. */
const HOUSEKEEPING: ReadonlySet<string> = new Set(["status", "checkpoint"]);

const NOTED: ReadonlySet<TraceEvent["kind"]> = new Set([
  ...(["started", "crashed", "power-lost", "disk-lost", "broke", "state-installed"] as const),
  ...(["healed", "fault", "invoked", "answered", "replied", "cluster-entered"] as const),
  ...(["block-added", "leader-decided"] as const),
]);

/** Everything about one run that a report can need. Give it to `simulate`, and pass each event to `observe`. */
export class RunRecording implements Watcher {
  readonly letters: Letter[] = [];
  /** Only those that have sent something, or changed the replica's memory. */
  readonly reactions: RecordedReaction[] = [];
  readonly executions: RecordedExecution[] = [];
  readonly events: Noted[] = [];
  /** The latest step of each replica. */
  readonly lastSteps = new Map<number, RecordedReaction>();
  /** The ticks of the steps in which each replica has started. */
  readonly starts = new Map<number, number[]>();
  /** Whether the rules of a user's file have read `replica.quorum`. Null for any other protocol. */
  readsQuorum: boolean | null = null;
  readonly reports = new ProgramReports();
  /** Empty without `withExchanges`. */
  readonly exchanges: RecordedExchange[] = [];
  #onExchange: ExchangeListener | null = null;
  #needsLogs = false;
  #afterFaults: AfterFaults | null = null;
  readonly #byId = new Map<string, Letter>();
  readonly #honest = new Set<string>();
  readonly #broadcast = new WeakSet<Signed>();
  /** The trace reports an execution only once it is on disk. This finds its step. */
  readonly #executing = new WeakMap<object, Pick<RecordedExecution, "reaction" | "proof">>();
  readonly #misses = new Map<string, BatchMiss>();
  /** The latest start of each timer of each process. */
  readonly #timers = new Map<string, Readonly<{ at: number; ms: number }>>();
  #world: World | null = null;
  #latest: RecordedReaction | null = null;
  /** The time of each step. */
  readonly #times: number[] = [];

  /** Also records what programs read and answer. A listener gets their logs too, which makes the run slower. */
  withExchanges(listener?: ExchangeListener): this {
    this.#needsLogs = listener !== undefined;
    this.#onExchange = (exchange) => {
      // A step is counted when it has ended.
      this.exchanges.push({ ...exchange, at: this.#now.at, tick: this.#tick + 1 });
      listener?.(exchange);
    };
    return this;
  }

  lastTickAt(time: number): number {
    return this.#times.findLastIndex((at) => at <= time) + 1;
  }

  get #tick(): number {
    return this.#times.length;
  }

  get #now(): RecordedMoment {
    return { tick: this.#tick, at: this.#world?.scheduler.now ?? 0 };
  }

  /** Whether a line of the script has named no message, lie or timer of this run. */
  hasMissed(action: Action): boolean {
    return this.#world?.scripted.missed.has(action) === true;
  }

  get moves(): readonly ToldMove[] {
    return this.#afterFaults?.moves ?? [];
  }

  get misses(): readonly BatchMiss[] {
    return [...this.#misses.values()];
  }

  get restarts(): readonly Restart[] {
    return this.#afterFaults?.restarts ?? [];
  }

  get programRun(): World["programRun"] {
    return this.#world?.programRun;
  }

  /** The timers of a replica that run at the end. */
  timersOf(replica: number): readonly RunningTimer[] {
    return this.#world?.replicas[replica]?.timers.all() ?? [];
  }

  readonly onWorld = (world: World): void => {
    this.#world = world;
    if (this.#onExchange !== null) world.programRun?.overhear(this.#onExchange, this.#needsLogs);
    this.#afterFaults = world.plan.heal.withinMs === undefined ? new AfterFaults(world) : null;
  };

  readonly onStep = ({ process, replica, machine, input, honest: effects }: Step): void => {
    this.#times.push(this.#now.at);
    if (input.kind === "start" && process === replica) getOrCreate(this.starts, replica, () => []).push(this.#tick);
    const letter = input.kind === "message" ? this.#letterOf(input.signed, null) : null;
    if (letter !== null && input.kind === "message") {
      const drop = effects.find((each) => each.kind === "dropped" && each.message === input.signed.kind);
      if (letter.reaction === null) letter.to.add(replica);
      if (drop?.kind === "dropped") letter.dropped.set(replica, drop.reason);
      // A replica that already has enough such votes doesn't read further ones. They have reached it all the same.
      const isTaken = drop?.kind !== "dropped" || this.#world?.protocol.core.explanations.reasons[drop.reason]?.kind === "repeat";
      if (isTaken) this.#noteTaken(letter, replica);
    }
    const own = effects.flatMap((each) => (each.kind === "told-itself" ? [each.own] : []));
    const honest = effects.flatMap((each) => {
      if (each.kind === "told-itself") return [each.own];
      return each.kind === "send" || each.kind === "broadcast" ? [each.signed] : [];
    });
    const news = honest.filter((signed) => !HOUSEKEEPING.has(signed.kind) && !this.#honest.has(keyOf(signed)));
    for (const signed of news) this.#honest.add(keyOf(signed));
    const hasLocked = this.reports.note(process, input.kind === "start", effects);
    const isKept = hasLocked || news.length > 0 || input.kind === "start" || effects.some(({ kind }) => kind === "persist");
    const cause = input.kind === "timer-fired" ? input.timer : letter;
    this.#afterFaults?.onStep(this.#now, replica, cause, effects);
    const remembered = isKept ? (machine.remembered?.() ?? this.reports.memoryOf(process)) : undefined;
    const place = isKept && this.programRun === undefined ? placeOf(machine) : undefined;
    const started = typeof cause === "string" ? this.#timers.get(`${process} ${cause}`) : undefined;
    const timer = started && { ms: started.ms, ranMs: this.#now.at - started.at };
    const reaction = { ...this.#now, replica, isCopy: process !== replica, cause, timer, honest: news, remembered, place };
    this.#noteAsked(replica, machine);
    this.#latest = reaction;
    this.lastSteps.set(replica, reaction);
    this.reports.noteDecisions(reaction, effects);
    this.reports.noteDoubleVotes(reaction, effects);
    const { programRun } = this;
    const toItself = programRun ? range(effects.length + 1).flatMap((done) => programRun.ownMessagesAfter(done)) : [];
    for (const signed of toItself) this.reports.noteVote(signed, this.#tick);
    if (isKept) this.reactions.push(reaction);
    for (const effect of effects) {
      if (effect.kind === "executed") this.#executing.set(effect.requests, { reaction, proof: machine.proofOf?.(effect.seq) });
      if (effect.kind === "broadcast") this.#broadcast.add(effect.signed);
      if (effect.kind === "start-timer") this.#timers.set(`${process} ${effect.timer}`, { at: this.#now.at, ms: effect.delayMs });
    }
    for (const signed of own) this.#letterOf(signed, reaction)?.to.add(replica);
  };

  #noteAsked(replica: number, machine: Step["machine"]): void {
    const asked = machine.askedByRules?.();
    if (asked === undefined) return;
    this.readsQuorum ||= asked.quorum;
    for (const digest of asked.batches) {
      const key = `${replica} ${digest}`;
      this.#misses.set(key, { replica, digest, first: this.#misses.get(key)?.first ?? this.#tick, last: this.#tick });
    }
  }

  #noteTaken({ taken, takings }: Letter, replica: number): void {
    if (!taken.has(replica)) taken.set(replica, this.#tick);
    const ticks = getOrCreate(takings, replica, () => []);
    const started = this.starts.get(replica)?.at(-1) ?? 0;
    if (ticks.every((tick) => tick < started)) ticks.push(this.#tick);
  }

  readonly onFlight = ({ from, to, signed, fate }: Flight): void => {
    if (from.role !== "replica" || to.role !== "replica") return;
    const letter = this.#letterOf(signed, this.#latest?.replica === from.id ? this.#latest : null);
    if (letter?.from === from.id) {
      letter.to.add(to.id);
      letter.lastSent = this.#tick;
      if (!letter.isBroadcast && this.#broadcast.has(signed)) letter.widenedAt ??= this.#tick;
    }
    if (typeof fate === "string") letter?.lost.set(to.id, fate);
    if (typeof fate === "number" && letter?.due.has(to.id) === false) letter.due.set(to.id, fate);
  };

  readonly observe = (event: TraceEvent): void => {
    if (event.kind === "executed") {
      const { reaction = null, proof } = this.#executing.get(event.requests) ?? {};
      this.executions.push({ ...event, tick: reaction?.tick ?? this.#tick, reaction, proof });
    }
    if (NOTED.has(event.kind)) this.events.push({ ...event, tick: this.#tick });
    if (event.kind === "fell-back") this.#renumber(event);
  };

  /** A read that falls back to ordering gets its answer under a new timestamp. */
  #renumber({ client, from, timestamp }: Extract<TraceEvent, { kind: "fell-back" }>): void {
    const index = this.events.findLastIndex(
      (each) => each.kind === "invoked" && each.client === client && each.timestamp === from,
    );
    const invoked = this.events[index];
    if (invoked?.kind === "invoked") this.events[index] = { ...invoked, timestamp };
  }

  #letterOf(signed: Signed, reaction: RecordedReaction | null): Letter | null {
    if (signed.signer.role !== "replica" || HOUSEKEEPING.has(signed.kind)) return null;
    const key = keyOf(signed);
    return getOrCreate(this.#byId, key, () => {
      const isHonest = this.#honest.has(key);
      const program = this.programRun && this.reports.about(this.programRun, signed, messageIdOf(signed));
      if (program !== undefined) this.reports.noteVote(signed, this.#tick);
      const isBroadcast = this.#broadcast.has(signed);
      const known = { from: signed.signer.id, signed, reaction, isHonest, isBroadcast, lastSent: this.#tick, program };
      const fates = { due: new Map(), taken: new Map(), takings: new Map(), lost: new Map(), dropped: new Map() };
      const letter = { ...this.#now, ...known, to: new Set<number>(), ...fates };
      this.letters.push(letter);
      return letter;
    });
  }
}

function placeOf(machine: Step["machine"]): RecordedReaction["place"] {
  const { lastExecuted, view, primary } = machine.inspect();
  return { seq: lastExecuted + 1, view, leader: primary };
}

export function keyOf(signed: Signed): string {
  return `${signed.signer.id} ${messageIdOf(signed)}`;
}
