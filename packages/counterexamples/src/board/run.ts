import { groupBy, messageIdOf, type Protocol, without } from "@bft/core";
import type { Violation } from "@bft/observe";
import { type Plan, simulate } from "@bft/sim";
import { NAME, type Threshold } from "../recording/declaration.ts";
import type { Letter, RecordedExecution } from "../recording/notes.ts";
import { operationsOf, type Saying } from "../recording/reading.ts";
import { RunIndex } from "../recording/run-index.ts";
import { TraceSlice } from "../recording/trace-slice.ts";
import { ReportNames } from "../report/names.ts";
import { type Lasso, lassoOf } from "../report/stalls/lasso.ts";
import { Batches } from "./batches.ts";
import { type BoardJudgement, Cutoff, reachFor } from "./cutoff.ts";
import type { Guide } from "./picture.ts";
import { BoardRecording } from "./record.ts";
import { Slots } from "./slots.ts";
import { claimedVoterOf, thresholdsOf } from "./thresholds.ts";

/** A message on the board. `row` is its view, else that of its certificate, else its sender's or first receiver's. */
export type BoardMessage = Readonly<{ letter: Letter; saying: Saying; row: number }>;

/** The tick at which the replica has sent the message, or first taken it. */
export function heardAt({ letter }: BoardMessage, replica: number): number | undefined {
  return letter.from === replica ? letter.tick : letter.taken.get(replica);
}

/** `judgement` is that of the same plan. Unless the run `isWhole`, it ends once the picture is complete. */
export type RunOptions = Readonly<{ seq?: number | undefined; judgement?: BoardJudgement | undefined; isWhole?: boolean }>;

/** When a view began for the first correct replica, and who led it. */
export type ViewBeginning = Readonly<{ tick: number; leader: number | null }>;

/** One simulated run, and the part of it that concerns one sequence number. */
export class BoardRun {
  readonly plan: Plan;
  readonly protocol: Protocol;
  readonly recording: BoardRecording;
  readonly index: RunIndex;
  /** True if the run has ended before its verdict. */
  readonly isCut: boolean;
  /** Undefined if the run is cut, and the verdict is not known from elsewhere. */
  readonly judgement: BoardJudgement | undefined;
  readonly violation: Violation | null;
  /** What a report would be about. Null without a violation. */
  readonly slice: TraceSlice | null;
  readonly lasso: Lasso | null;
  readonly slots: Slots;
  readonly batches: Batches;
  readonly liars: readonly number[];
  readonly correct: readonly number[];
  readonly seq: number;
  /** The last tick that the board shows. A loop ends after one turn. */
  readonly end: number;
  /** The last tick before the faults end. */
  readonly healed: number;
  readonly executions: readonly RecordedExecution[];
  readonly shown: readonly BoardMessage[];
  /** True if correct replicas have sent messages about other numbers. */
  readonly hasOtherNumbers: boolean;
  readonly guide: Guide;
  readonly thresholds: readonly Threshold[];
  readonly beginnings: ReadonlyMap<number, ViewBeginning>;
  readonly #byView: ReadonlyMap<number, readonly BoardMessage[]>;

  /** By default, `seq` is the number of the violation. @throws RangeError as `simulate` does */
  constructor(plan: Plan, { seq, judgement, isWhole = false }: RunOptions, guide: Guide) {
    const reach = isWhole ? null : reachFor(plan, judgement);
    const cutoff = reach && new Cutoff(plan, reach);
    const recording = new BoardRecording(cutoff);
    const { run } = recording;
    this.recording = recording;
    this.plan = plan;
    const { violation, unconfirmed } = simulate(plan, recording.observe, [], recording);
    this.index = new RunIndex(plan, run);
    this.protocol = this.index.protocol;
    this.liars = this.index.liars;
    this.correct = this.index.correct;
    this.isCut = cutoff !== null && cutoff.reason !== null;
    this.violation = this.isCut ? (judgement?.violation ?? null) : violation;
    const lasso = this.violation && lassoOf(plan, run, this.violation);
    const whole = this.violation && new TraceSlice(plan, run, this.violation, lasso?.endsAt);
    this.slice = whole;
    this.judgement = this.isCut ? judgement : { violation, seq: whole?.seq ?? 1, ...(unconfirmed && { unconfirmed }) };
    this.seq = seq ?? this.judgement?.seq ?? this.#firstOpenSeq();
    // After a move, the violation can be about another number than the board.
    const slice = this.judgement?.seq === this.seq ? whole : null;
    this.lasso = slice && lasso;
    this.end = Math.min(recording.end, run.lastTickAt(this.lasso?.endsAt ?? Number.POSITIVE_INFINITY));
    this.healed = plan.heal.core.length === 0 ? Number.POSITIVE_INFINITY : recording.healed;
    this.slots = new Slots(plan);
    const names = slice && new ReportNames(slice);
    const letters = names?.hasLetters ? names.letters : new Map<string, string>();
    this.batches = new Batches(plan, recording.sent.values(), this.slots.reader, this.seq, letters);
    this.executions = run.executions.filter((each) => each.seq === this.seq && this.correct.includes(each.replica));
    for (const { digest, requests } of this.executions)
      if (!this.slots.reader.batches.has(digest)) this.slots.reader.batches.set(digest, operationsOf(requests));
    const all = this.index.sent.flatMap((letter) => this.#read(letter));
    const told = new Set(slice?.messages.map(({ signed }) => signed));
    const rows = new Set(all.filter(({ letter }) => told.has(letter.signed)).map(({ row }) => row));
    // A replica that is behind takes part in a view change, too.
    const isTold = ({ letter, saying, row }: BoardMessage) =>
      told.has(letter.signed) || (saying.phase === null && saying.view !== null && saying.seq === null && rows.has(row));
    this.shown = all.filter((each) => isTold(each) || this.#concerns(each));
    this.hasOtherNumbers = this.shown.length < all.length;
    this.#byView = groupBy(this.shown, ({ row }) => row);
    this.guide = guide;
    this.thresholds = thresholdsOf(this.index.thresholds, guide);
    this.beginnings = this.#findBeginnings();
  }

  #findBeginnings(): ReadonlyMap<number, ViewBeginning> {
    const { correct, recording, seq, end, shown } = this;
    const ready = correct.flatMap((id) => recording.statesOf(id)).filter((each) => each.executed === seq - 1 && each.tick <= end);
    const begun = new Set(ready.map(({ view }) => view));
    // In a chain or a pipeline, a replica votes for a number before it has executed the previous one.
    const early = shown.flatMap(({ letter: { from, tick }, row }) => {
      const state = correct.includes(from) ? recording.stateAt(from, tick) : undefined;
      return state?.view === row && state.executed < seq && !begun.has(row) ? state : [];
    });
    const states = [...ready, ...early].sort((a, b) => a.tick - b.tick);
    return new Map(
      [...groupBy(states, ({ view }) => view)].map(([view, all]) => [
        view,
        { tick: all[0].tick, leader: all.find(({ leader }) => leader !== null)?.leader ?? null },
      ]),
    );
  }

  get leaderWord(): string {
    return this.guide.leaderWord ?? this.protocol.words.primary;
  }

  inRow(view: number, kind: string): readonly BoardMessage[] {
    return this.#byView.get(view)?.filter(({ saying }) => saying.kind === kind) ?? [];
  }

  sentBy(replica: number, view: number): readonly BoardMessage[] {
    return this.#byView.get(view)?.filter(({ letter }) => letter.from === replica) ?? [];
  }

  #firstOpenSeq(): number {
    return 1 + Math.max(0, ...this.correct.map((id) => this.recording.statesOf(id).at(-1)?.executed ?? 0));
  }

  #read(letter: Letter): readonly BoardMessage[] {
    const { from, to, tick, signed } = letter;
    const saying = tick > this.end ? null : this.slots.sayingOf(signed);
    if (saying === null) return [];
    const [witness = from] = this.liars.includes(from) ? without([...to], from) : [from];
    return [{ letter, saying, row: this.slots.viewOf(signed) ?? this.#viewAt(witness, tick - 1, saying.seq) }];
  }

  /** Views can begin anew with each number. So for a replica that is past `seq`, this is its last view there. */
  #viewAt(replica: number, tick: number, seq: number | null): number {
    const state = this.recording.stateAt(replica, tick);
    if (state === undefined || seq === null || state.executed < seq) return state?.view ?? 0;
    return (this.recording.statesOf(replica).findLast((each) => each.tick <= tick && each.executed < seq) ?? state).view;
  }

  /** In a chain, a later block decides an earlier one. */
  #concerns({ letter: { from, tick }, saying: { seq }, row }: BoardMessage): boolean {
    const done = this.executions.filter((each) => each.tick < tick);
    const isPast = done.every((each) => (this.recording.stateAt(each.replica, each.tick - 1)?.view ?? 0) < row);
    if (isPast && this.correct.every((id) => done.some(({ replica }) => replica === id))) return false;
    if (seq === this.seq) return true;
    if (seq !== null && (seq < this.seq || this.protocol.plain?.module.window === true)) return false;
    const executed = this.correct.map((id) => this.recording.stateAt(id, tick)?.executed ?? 0);
    const isOver = seq !== null && this.correct.includes(from) && executed[this.correct.indexOf(from)] === seq - 1;
    return !isOver && Math.max(...executed) >= this.seq - 1 && Math.min(...executed) < this.seq;
  }

  /** The replica for which a lie to `to` was meant to vote, in a protocol that goes by signatures instead of names. */
  unsignedNameIn({ letter, saying }: BoardMessage, to: number): number | null {
    if (!this.liars.includes(letter.from) || NAME in saying.details) return null;
    const told = [...(this.recording.world?.scripted.told ?? [])];
    // Without their names, several lies can be one message.
    const lies = told.filter(([{ receiver }, signed]) => receiver === to && messageIdOf(signed) === messageIdOf(letter.signed));
    return lies.flatMap(([action]) => claimedVoterOf(action) ?? [])[0] ?? null;
  }

  /** The message that has made a replica execute. */
  causeOf({ replica, tick }: RecordedExecution): BoardMessage | undefined {
    return this.shown.find(({ letter }) => letter.taken.get(replica) === tick);
  }

  /** The view of its cause, or else the view that the replica was in. */
  viewOf(execution: RecordedExecution): number {
    return this.causeOf(execution)?.row ?? this.recording.stateAt(execution.replica, execution.tick - 1)?.view ?? 0;
  }

  /** Whether a replica has taken this proposal in time, but has neither voted for its batch nor executed it. */
  isUnvoted({ letter, saying, row }: BoardMessage, replica: number): boolean {
    const taken = letter.taken.get(replica);
    const hasVotes = (this.protocol.plain?.module.phases?.length ?? 0) > 1;
    if (!hasVotes || saying.phase !== 0 || saying.digest === null || taken === undefined || taken > this.end) return false;
    if ((this.recording.stateAt(replica, taken - 1)?.executed ?? 0) >= this.seq) return false;
    // A vote that names a block instead of a batch might be for this one.
    const mightBeVote = ({ from, signed }: Letter) => {
      const vote = from === replica ? this.slots.sayingOf(signed) : null;
      const isInView = vote !== null && vote.phase !== null && (vote.view ?? row) === row;
      return isInView && (vote.digest ?? saying.digest) === saying.digest;
    };
    const hasExecuted = this.executions.some(
      (each) => each.replica === replica && this.viewOf(each) === row && each.digest === saying.digest,
    );
    return !hasExecuted && !this.recording.run.letters.some(mightBeVote);
  }

  /** For example `prepare for Alice`. */
  says(saying: Saying): string {
    return this.batches.says(saying, this.protocol.words.view);
  }
}
