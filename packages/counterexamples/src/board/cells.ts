import { distinct } from "@bft/core";
import type { RecordedExecution } from "../recording/notes.ts";
import type { Chips } from "./chips.ts";
import { outcomeOf } from "./fates.ts";
import { isDown } from "./incidents.ts";
import type { CellTally, PictureCell } from "./picture.ts";
import { type BoardMessage, type BoardRun, heardAt } from "./run.ts";
import { type CellArrival, type CellCount, CellSlots } from "./tally.ts";
import { isAddressedTo } from "./thresholds.ts";

/** The messages of one row, and those of all rows of the same kind and view. */
export type RowContents = Readonly<{ message: string; inRow: readonly BoardMessage[]; ofKind: readonly BoardMessage[] }>;

/** Makes the cells of one replica in one view, from the top down. */
export class BoardColumn {
  readonly #run: BoardRun;
  readonly #chips: Chips;
  readonly #view: number;
  readonly #replica: number;
  readonly #above: (PictureCell & Readonly<{ message: string }>)[] = [];
  /** Those that the replica has made or accepted. */
  readonly #proposals: BoardMessage[] = [];

  constructor(run: BoardRun, chips: Chips, view: number, replica: number) {
    this.#run = run;
    this.#chips = chips;
    this.#view = view;
    this.#replica = replica;
  }

  add(contents: RowContents): PictureCell {
    const { message, inRow } = contents;
    const arrivals = inRow
      .filter((shown) => this.#isMeantForIt(shown))
      .map((shown) => ({ shown, outcome: outcomeOf(this.#run, shown, this.#replica) }));
    const isOver = this.#hasDecidedBefore(arrivals);
    const time = this.#timeOf(contents, arrivals);
    const isAbsent = isDown(this.#run, this.#replica, time.tick + 1) && !arrivals.some(({ outcome }) => outcome.isInTime);
    const count = isOver || isAbsent || !this.#collects(message, arrivals) ? null : this.#count(message, arrivals);
    const accepted = arrivals.filter(({ shown, outcome }) => shown.saying.phase === 0 && outcome.isInTime);
    this.#proposals.push(...accepted.map(({ shown }) => shown));
    const tally = count?.tally ?? null;
    const cell: PictureCell = {
      chips: arrivals.map((each) => this.#chips.chipOf(each, this.#replica, count)).sort((a, b) => a.from - b.from),
      executed: [],
      tally,
      isOver,
      remark: tally && this.#whyNotEnough(message, tally, arrivals),
      ...time,
    };
    this.#above.push({ ...cell, message });
    return cell;
  }

  /** @param executions those of all replicas in this view */
  addExecutions(executions: readonly RecordedExecution[]): PictureCell {
    const own = executions.filter(({ replica }) => replica === this.#replica);
    return {
      chips: [],
      executed: distinct(own.map(({ digest }) => this.#run.batches.indexOf(digest))),
      tally: null,
      isOver: false,
      remark: null,
      tick: Math.max(own.at(-1)?.tick ?? Math.max(...executions.map(({ tick }) => tick)), this.#lastTick()),
      moment: this.#above.at(-1)?.moment ?? { replica: this.#replica, view: this.#view, message: null, heard: 0 },
    };
  }

  /** What a liar hears doesn't matter, because it knows all messages. */
  #isMeantForIt({ letter }: BoardMessage): boolean {
    const replica = this.#replica;
    const isAddressed = letter.from === replica || letter.to.has(replica) || letter.taken.has(replica);
    return isAddressed && !this.#run.liars.includes(replica);
  }

  /** Whether the replica has executed the board's number before all these proposals or votes, and takes no part. */
  #hasDecidedBefore(arrivals: readonly CellArrival[]): boolean {
    const run = this.#run;
    const execution = run.executions.findLast(({ replica }) => replica === this.#replica);
    if (execution === undefined) return false;
    if (arrivals.length === 0) return run.viewOf(execution) < this.#view;
    return arrivals.every(({ shown }) => {
      const isLater = (heardAt(shown, this.#replica) ?? shown.letter.tick) > execution.tick;
      return isLater && shown.letter.from !== this.#replica && shown.saying.seq === run.seq;
    });
  }

  /** In many protocols, only one replica gets the votes. The others have no slots for them. */
  #collects(kind: string, arrivals: readonly CellArrival[]): boolean {
    const run = this.#run;
    if (run.liars.includes(this.#replica)) return false;
    const isCorrect = ({ letter }: BoardMessage) => run.correct.includes(letter.from);
    if (arrivals.some(({ shown }) => isCorrect(shown) && isAddressedTo(shown, this.#replica))) return true;
    const sent = run.shown.filter((each) => each.saying.kind === kind && isCorrect(each));
    return sent.length === 0 ? arrivals.length > 0 : sent.every(({ letter }) => letter.isBroadcast);
  }

  #count(kind: string, arrivals: readonly CellArrival[]): CellCount {
    return new CellSlots(this.#run, kind, this.#replica, this.#proposals).count(arrivals);
  }

  /** Full slots promise the next step. If the replica doesn't take it, this says what stands in its way. */
  #whyNotEnough(kind: string, tally: CellTally, arrivals: readonly CellArrival[]): string | null {
    const { protocol, executions, batches } = this.#run;
    const phases: readonly string[] = protocol.plain?.module.phases ?? [];
    if (!isFull(tally) || tally.batch === null || !phases.includes(kind)) return null;
    const isSame = (digest: string | null) => digest !== null && batches.isAt(digest, tally.batch);
    const hasExecuted = executions.some(
      (each) => each.replica === this.#replica && isSame(each.digest) && this.#run.viewOf(each) <= this.#view,
    );
    const hasVoted = arrivals.some(({ shown, outcome }) => outcome.fate === "own" && isSame(shown.saying.digest));
    if (hasExecuted) return null;
    if (hasVoted) return this.#whyStopped(phases[phases.indexOf(kind) + 1]);
    if (!this.#proposals.some(({ saying }) => isSame(saying.digest))) return `but it has accepted no such ${phases[0]}`;
    const lacking = this.#above.find((each) => phases.includes(each.message) && each.tally !== null && !isFull(each.tally));
    return lacking === undefined ? null : `but it has too few votes in the ${lacking.message} phase`;
  }

  /** Null unless the replica casts no vote in the next phase, and has asked for the next view. */
  #whyStopped(next: string | undefined): string | null {
    const run = this.#run;
    if (next === undefined || run.sentBy(this.#replica, this.#view).some(({ saying }) => saying.kind === next)) return null;
    const request = run.sentBy(this.#replica, this.#view + 1).find(({ saying }) => saying.phase === null);
    return request === undefined ? null : `but it sends a ${request.saying.kind}, and no ${next}`;
  }

  #lastTick(): number {
    return this.#above.at(-1)?.tick ?? 0;
  }

  /** A cell shows its replica once that has the messages of this row, and those of the rows above. */
  #timeOf({ message, inRow, ofKind }: RowContents, arrivals: readonly CellArrival[]): Pick<PictureCell, "tick" | "moment"> {
    const { recording, beginnings } = this.#run;
    const delivered = arrivals.filter(({ outcome: { fate } }) => fate !== "lost" && fate !== "resent");
    const ticks = delivered.flatMap(({ shown }) => heardAt(shown, this.#replica) ?? []);
    const first = inRow[0]?.letter.tick;
    // All replicas have started before anything happens.
    const started = recording.statesOf(this.#replica)[0]?.tick ?? 0;
    const tick = Math.max(started, first ?? beginnings.get(this.#view)?.tick ?? 0, ...ticks);
    const above = this.#above.at(-1);
    if (above !== undefined && (above.tick > tick || first === undefined))
      return { tick: Math.max(above.tick, tick), moment: above.moment };
    const inOtherRows = ofKind.filter((each) => !inRow.includes(each) && (heardAt(each, this.#replica) ?? Number.NaN) <= tick);
    const heard = ticks.length + inOtherRows.length;
    return { tick, moment: { view: this.#view, replica: this.#replica, message: first === undefined ? null : message, heard } };
  }
}

function isFull({ has, goals }: CellTally): boolean {
  return goals.some(({ needs }) => has >= needs);
}
