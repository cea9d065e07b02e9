import { getOrCreate } from "@bft/core";
import type { Strategy } from "../../../driver/strategy.ts";
import type { Envelope } from "../envelopes.ts";
import type { Goal } from "./goal.ts";
import type { Stance, Stances } from "./stance.ts";

/** A message arrives at once, or once the liars have had their say, or only if no timeout helps any more. */
export type Urgency = "at once" | "before timeouts" | "last resort";

/**
 * Where a message comes from. A `copy` is a correct replica's message with a liar's signature.
 * A `second copy` would replace what that liar has said.
 */
export type Origin = "correct" | "old" | "twin" | "copy" | "second copy";

/** A message on its way. Within its urgency, a lower `rank` comes first. For `proof`, see `Stances`. */
export type Delivery = Readonly<{ envelope: Envelope; to: number; rank: number; proof: number }>;

const URGENCIES: readonly Urgency[] = ["at once", "before timeouts", "last resort"];

/** Holds back what speaks for the decision. All messages with the same origin, kind and stance get one treatment. */
export class Censor {
  /** For each replica: no message with a stronger proof of the decision reaches it. */
  readonly proofsMax = new Map<number, number>();
  readonly #strategy: Strategy;
  readonly #stances: Stances;
  readonly #hidesOnlyBatch: boolean;
  readonly #phases: readonly string[];
  readonly #rules = new Map<string, Readonly<{ urgency: Urgency; rank: number }>>();
  readonly #waiting: Record<Urgency, Delivery[]> = { "at once": [], "before timeouts": [], "last resort": [] };
  /** For the content of each message, the receivers that get it, as bits. */
  readonly #addressed = new Map<string, number>();

  constructor(strategy: Strategy, { stances, hidesOnlyBatch }: Goal, phases: readonly string[]) {
    this.#strategy = strategy;
    this.#stances = stances;
    this.#phases = phases;
    this.#hidesOnlyBatch = hidesOnlyBatch;
  }

  add(envelope: Envelope, receivers: readonly number[], origin: Origin): void {
    const { kind } = envelope.message;
    if (this.#hidesOnlyBatch && envelope.parts.includes(this.#stances.batch)) return;
    const stance = this.#hidesOnlyBatch ? "neutral" : this.#stances.of(envelope);
    const name = `${origin} ${kind} ${stance}`;
    const { urgency, rank } = getOrCreate(this.#rules, name, () => this.#draw(name, origin, kind, stance));
    const proof = stance === "for" ? this.#stances.proofIn(envelope.message) : -1;
    let addressed = this.#addressed.get(envelope.content) ?? 0;
    for (const to of receivers) {
      if (((addressed >> to) & 1) === 0)
        this.#waiting[this.allows(to, proof) ? urgency : "last resort"].push({ envelope, to, rank, proof });
      addressed |= 1 << to;
    }
    this.#addressed.set(envelope.content, addressed);
  }

  allows(to: number, proof: number): boolean {
    return proof <= (this.proofsMax.get(to) ?? Number.POSITIVE_INFINITY);
  }

  /** Lets all replicas know what one of them does. */
  levelUp(): void {
    const highest = Math.max(...this.proofsMax.values());
    for (const id of this.proofsMax.keys()) this.proofsMax.set(id, highest);
  }

  #draw(name: string, origin: Origin, kind: string, stance: Stance) {
    const random = this.#strategy.choice(name);
    const { anyUrgency, earlyReport } = this.#strategy.tuning.overturn;
    const isPhase = this.#phases.includes(kind);
    const usual = (): Urgency => {
      if (origin === "old" || origin === "second copy") return "last resort";
      if (stance === "neutral") return origin === "copy" && !isPhase ? "before timeouts" : "at once";
      return !isPhase && random.chance(earlyReport) ? "before timeouts" : "last resort";
    };
    if (stance === "against") return { urgency: "at once" as const, rank: 0 };
    const urgency = random.chance(anyUrgency) ? random.pick(URGENCIES) : usual();
    const drawbacks =
      [stance === "for", stance === "for" && isPhase, origin === "old" || origin === "second copy"].filter(Boolean).length +
      Number(origin === "second copy");
    return { urgency, rank: drawbacks + random.next() };
  }

  /** The next message that needn't wait. */
  next(): Delivery | undefined {
    return this.#waiting["at once"].shift();
  }

  /** Gives up the message to one of these receivers that promises the most, and shows the least. */
  concede(urgency: Urgency, receivers: readonly number[]): Delivery | undefined {
    const waiting = this.#waiting[urgency];
    let best: Delivery | undefined;
    for (const each of waiting)
      if (receivers.includes(each.to) && this.allows(each.to, each.proof) && (best === undefined || compare(each, best) < 0))
        best = each;
    if (best !== undefined) waiting.splice(waiting.indexOf(best), 1);
    return best;
  }

  /** Gives up the first of the held messages that `isWanted`. */
  concedeIf(isWanted: (delivery: Delivery) => boolean): Delivery | undefined {
    for (const waiting of [this.#waiting["before timeouts"], this.#waiting["last resort"]]) {
      const index = waiting.findIndex(isWanted);
      if (index >= 0) return waiting.splice(index, 1)[0];
    }
    return undefined;
  }

  /** A replica believes a sender's latest message. So waiting ones of that kind and view would undo the lie. */
  withdrawRivalsOf({ from, message, view, content }: Envelope): void {
    const isKept = ({ envelope }: Delivery) =>
      envelope.from !== from || envelope.message.kind !== message.kind || envelope.view !== view || envelope.content === content;
    const waiting = this.#waiting["before timeouts"];
    this.#waiting["before timeouts"] = waiting.filter(isKept);
    this.#waiting["last resort"].push(...waiting.filter((each) => !isKept(each)));
  }
}

function compare(a: Delivery, b: Delivery): number {
  return b.envelope.view - a.envelope.view || a.rank - b.rank || a.proof - b.proof;
}
