import { getOrCreate } from "@bft/core";
import {
  advance,
  begin,
  type ClassicState,
  type Coin,
  endRound,
  fingerprintOf,
  type Heard,
  type Inbox,
  inboxOf,
  newlyTold,
  type Seat,
  type Value,
  withStart,
} from "@bft/core/classics";
import type { LostState } from "./lost-state.ts";
import { Survivor } from "./survivor.ts";
import { BLANK, type Interpreter, LIMITS, replicaAfter, TooLarge } from "./task.ts";

/** A state, with a number for the variables that the replica would have without any loss. */
type Audited = ClassicState & { readonly variables: number };

/** One step. The first one has no state before it. */
type Act = (seat: Seat, before: ClassicState, inbox: Inbox, coin: Coin) => ClassicState;

/** A step with all that it has heard and tossed. */
type Recorded = Readonly<{ act: Act; heard: readonly Heard[]; coins: readonly Value[] }>;

/**
 * Takes each step twice: as usual, and in a replica that has kept its variables. These become part of the state, so a
 * complete search with this interpreter finds each run in which the loss matters. Nobody can copy a closure, so the
 * second replica repeats the earlier steps that have led to such variables.
 */
export class Audit implements Interpreter {
  readonly #lost: LostState;
  readonly #numbers = new Map<string, number>();
  readonly #histories: (readonly Recorded[])[] = [];
  #characters = 0;

  constructor(lost: LostState) {
    this.#lost = lost;
  }

  begin(seat: Seat, coin: Coin): ClassicState {
    return this.#both((own, _, _inbox, toss) => begin(own, toss), seat, BLANK, inboxOf([]), coin);
  }

  endRound(seat: Seat, state: ClassicState, inbox: Inbox, coin: Coin): ClassicState {
    return this.#both(endRound, seat, state, inbox, coin);
  }

  /** `advance` doesn't run again for a change outside the memory, although the author would expect that. */
  advance(seat: Seat, state: ClassicState, inbox: Inbox): ClassicState {
    const twice: Act = (own, before, heard) => advance(own, advance(own, before, heard), heard);
    return this.#both(twice, seat, state, inbox, () => 0);
  }

  /** @throws ClassicMisuse if the two replicas act differently, or TooLarge */
  #both(act: Act, seat: Seat, before: ClassicState | Audited, inbox: Inbox, coin: Coin): ClassicState | Audited {
    if (before.isStopped) return before;
    const heard: Heard[] = [];
    const coins: Value[] = [];
    const noting: Inbox = (pattern, needsAll) => {
      const answer = inbox(pattern, needsAll);
      heard.push(...answer);
      return answer;
    };
    const usual = act(seat, before, noting, repeating(coins, coin));

    const history = "variables" in before ? (this.#histories[before.variables] ?? []) : [];
    const survivor = new Survivor(seat.classic);
    const keeping = { ...seat, classic: withStart(seat.classic, survivor.start) };
    let earlier = BLANK;
    for (const each of history) earlier = each.act(keeping, earlier, inboxOf(each.heard), repeating([...each.coins], coin));
    const kept = replicaAfter(seat, () => act(keeping, earlier, noting, repeating(coins, coin)));
    if (kept.error !== null || conductIn(seat, kept.state) !== conductIn(seat, usual)) throw this.#lost.misuse();
    if (usual.isStopped) return usual;

    const key = `${seat.id} ${seat.input} ${fingerprintOf(seat, kept.state)} ${survivor.fingerprint}`;
    return { ...usual, variables: getOrCreate(this.#numbers, key, () => this.#keep(key, [...history, { act, heard, coins }])) };
  }

  #keep(key: string, history: readonly Recorded[]): number {
    this.#characters += key.length;
    if (this.#characters > LIMITS.characters) throw new TooLarge("the variables have too many states");
    return this.#histories.push(history) - 1;
  }
}

/** A coin that first shows the `sides`, and adds its further tosses to them. */
function repeating(sides: Value[], coin: Coin): Coin {
  let tosses = 0;
  return () => {
    if (tosses === sides.length) sides.push(coin());
    return sides[tosses++] as Value;
  };
}

/** What others can notice of a state. */
function conductIn(seat: Seat, state: ClassicState): string {
  const told = newlyTold(seat, null, state).map(({ to, message }) => JSON.stringify([to, message]));
  return JSON.stringify([told.sort(), state.outputs, state.isStopped]);
}
