import { distinct, groupBy, listed, truthy } from "@bft/core";
import { type EventOf, named, short } from "./checker.ts";

/** Where a replica stands. */
interface Position {
  /** The height that it has to decide next, or null if it hasn't said so. */
  readonly height: number | null;
  readonly round: number | null;
  readonly lock: EventOf<"locked"> | null;
  /** Its votes in `round`. */
  readonly votes: readonly EventOf<"voted">[];
}

const UNKNOWN: Position = { height: null, round: null, lock: null, votes: [] };

/**
 * Explains why a cluster makes no progress: who is in which round, and locked on what.
 * It works for every protocol whose replicas report their decisions, rounds, locks or votes.
 */
export class Stall {
  readonly #positions = new Map<number, Position>();
  /** Since the faults ended: the highest decision, and the rounds that were entered after it. */
  #decision: EventOf<"decided"> | null = null;
  #rounds: EventOf<"round-entered">[] = [];
  #highest = -1;
  /** The heights at which replicas have entered rounds. */
  readonly #roundHeights = new Set<number>();
  /** A chained engine reports all rounds, locks and votes at one height, and they outlast its decisions. */
  #isChained = false;

  /** Pass these to `checkerOf`. */
  readonly observers = {
    decided: (event: EventOf<"decided">): void => {
      this.#reach(event.replica, event.height + 1);
      if (event.height <= this.#highest) return;
      [this.#highest, this.#decision, this.#rounds] = [event.height, event, []];
    },
    "round-entered": (event: EventOf<"round-entered">): void => {
      const { replica, round } = event;
      this.#detectChain(event);
      const height = this.#heightOf(event);
      this.#positions.set(replica, { ...this.#reach(replica, height), height, round, votes: [] });
      this.#rounds.push(event);
    },
    locked: (event: EventOf<"locked">): void => {
      const position = this.#reach(event.replica, event.height);
      if (position.height === this.#heightOf(event))
        this.#positions.set(event.replica, { ...position, lock: event.value === null ? null : event });
    },
    voted: (event: EventOf<"voted">): void => {
      const position = this.#reach(event.replica, event.height);
      const isCurrent = position.height === this.#heightOf(event) && position.round === event.round;
      if (isCurrent) this.#positions.set(event.replica, { ...position, votes: [...position.votes, event] });
    },
  };

  /** The faults have ended, so only what follows shows whether the cluster can go on. */
  heal(): void {
    [this.#decision, this.#rounds] = [null, []];
  }

  /** After a crash, a replica has to report its round and its lock again. */
  crash(replica: number): void {
    const known = this.#positions.get(replica);
    if (known !== undefined) this.#positions.set(replica, { ...UNKNOWN, height: known.height });
  }

  /** Full sentences about these replicas at the time `now`, or null if they have reported nothing. */
  explain(replicas: readonly number[], now: number): string | null {
    if (!replicas.some((id) => this.#positions.has(id))) return null;
    const alike = groupBy(replicas, (id) => positionText(this.#positions.get(id) ?? UNKNOWN));
    const positions = [...alike].map(([text, ids]) => `${named("replica", ids)}: ${text}`);
    return `${this.#course(now)} In the end, ${positions.join("; ")}.`;
  }

  #course(now: number): string {
    const decision = this.#decision;
    if (decision !== null && decision.at > now / 2)
      return `The replicas still decide, last height ${decision.height} at ${Math.round(decision.at)} ms.`;
    const since = decision === null ? "the faults ended" : `height ${decision.height}, at ${Math.round(decision.at)} ms`;
    const last = this.#rounds.at(-1);
    const count = distinct(this.#rounds.map(({ height, round }) => `${height} ${round}`)).length;
    const knowsRounds = [...this.#positions.values()].some(({ round }) => round !== null);
    if (last === undefined) return `Nothing new was decided since ${since}${knowsRounds ? ", and no round began" : ""}.`;
    const rounds = count === 1 ? "One round began" : `${count} rounds began, the last one`;
    return `Nothing new was decided since ${since}. ${rounds} at ${Math.round(last.at)} ms.`;
  }

  #detectChain({ replica, height, round }: EventOf<"round-entered">): void {
    const isDecided = height < (this.#positions.get(replica)?.height ?? height);
    this.#roundHeights.add(height);
    if (this.#roundHeights.size > 1) this.#isChained = false;
    else if (isDecided && round > 0) this.#isChained = true;
  }

  /** In a chain, every event counts for the height that its replica has to decide next. */
  #heightOf({ replica, height }: EventOf<"round-entered" | "locked" | "voted">): number {
    return this.#isChained ? (this.#positions.get(replica)?.height ?? height) : height;
  }

  /** Except in a chain, a replica's round, lock and votes belong to one height. */
  #reach(replica: number, height: number): Position {
    const known = this.#positions.get(replica);
    const kept = this.#isChained ? (known ?? UNKNOWN) : UNKNOWN;
    const position = known !== undefined && (known.height ?? -1) >= height ? known : { ...kept, height };
    this.#positions.set(replica, position);
    return position;
  }
}

function positionText({ height, round, lock, votes }: Position): string {
  const sent = [...groupBy(votes, ({ value }) => value)].map(
    ([value, each]) => `${listed(distinct(each.map(({ phase }) => phase)))} for ${short(value)}`,
  );
  return truthy([
    height === null ? "no report" : `at height ${height}${round === null ? "" : ` in round ${round}`}`,
    lock !== null && `locked on ${short(lock.value ?? "")} since round ${lock.round}`,
    sent.length > 0 && `sent ${sent.join(", ")}`,
  ]).join(", ");
}
