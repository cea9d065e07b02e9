import { getOrCreate, type Signed, without } from "@bft/core";
import type { Place } from "../plan/holds.ts";
import type { Action, Gated } from "../plan/plan.ts";
import { idIn } from "../program/lines.ts";
import type { Fate } from "./network.ts";

/** One message on one link, with all its repetitions. It is the `nth` different one about its topic on that link. */
export interface Crossing {
  readonly from: number;
  readonly to: number;
  readonly topic: Place;
  readonly nth: number;
  readonly signed: Signed;
}

interface Gate {
  readonly fate: Fate;
  /** Null until the message is sent. */
  arrive: (() => void) | null;
}

const LOST = "the script loses it";

export function isGated(action: Action): action is Action & Gated {
  return action.kind === "arrive" || action.kind === "miss";
}

/**
 * Stops the messages that a script's `arrive` and `miss` lines name, from the beginning of the run.
 * The lines name messages by what they are about, so they still fit after the program's bytes have changed.
 */
export class Gates {
  /** A search sets this, to see each message as it is sent. True stops the message. */
  stops: ((crossing: Crossing) => boolean) | null = null;
  readonly #closed = new Map<string, Gate>();
  /** The ids of the messages about each topic on each link. */
  readonly #sent = new Map<string, string[]>();
  readonly #stopped = new Set<string>();

  constructor(actions: readonly Action[]) {
    for (const action of actions.filter(isGated))
      for (const name of namesIn(action))
        this.#closed.set(name, { fate: action.kind === "miss" ? LOST : action.at, arrive: null });
  }

  get areInUse(): boolean {
    return this.stops !== null || this.#closed.size > 0;
  }

  /** Null if the message passes. */
  fateOf(from: number, to: number, topic: Place, signed: Signed, arrive: () => void): Fate | null {
    const link = linkName(from, to, topic);
    const ids = getOrCreate(this.#sent, link, () => []);
    const id = idIn(signed);
    const isNew = !ids.includes(id);
    const nth = isNew ? ids.push(id) : ids.indexOf(id) + 1;
    const name = `${link} ${nth}`;
    if (isNew && this.stops?.({ from, to, topic, nth, signed })) this.#closed.set(name, { fate: LOST, arrive });
    const gate = this.#closed.get(name);
    if (gate === undefined) return null;
    this.#stopped.add(name);
    gate.arrive = arrive;
    return gate.fate;
  }

  /** Whether each message of this line was sent while the line held. */
  hasStopped(action: Gated): boolean {
    const names = action.from.flatMap((sender) => namesIn({ ...action, from: [sender], to: without(action.to, sender) }));
    return names.every((name) => this.#stopped.has(name));
  }

  open(action: Gated): void {
    for (const name of namesIn(action)) {
      const gate = this.#closed.get(name);
      this.#closed.delete(name);
      gate?.arrive?.();
    }
  }

  /** What has been stopped stays lost, but arrives if it is sent again. */
  heal(): void {
    this.stops = null;
    this.#closed.clear();
  }
}

function linkName(from: number, to: number, { type, height, round }: Place): string {
  return `${from} ${to} ${height} ${round} ${type}`;
}

function namesIn({ from, to, message: type, height, round, nth = 1 }: Gated): readonly string[] {
  return from.flatMap((sender) => to.map((receiver) => `${linkName(sender, receiver, { type, height, round })} ${nth}`));
}
