import { type Effect, getOrCreate, type Input, messageIdOf, range, without } from "@bft/core";
import type { Place } from "../plan/holds.ts";
import { lyingReplicas, type Plan } from "../plan/plan.ts";
import type { ProgramMessage } from "./lines.ts";

type Effects = readonly Effect<ProgramMessage>[];
type Behaviour = (input: Input<ProgramMessage>, honest: Effects) => Effects;

/** The name of the lie that a replica runs twice. */
export const TWIN = "twin";
/** The name of the liar that tells all lies that the program offers. These count under their own names. */
export const VERSATILE = "versatile";
/** The name of the liar that tells them where the script says so. */
export const ON_CUE = "on-cue";

/** The messages that liars have sent about one round, with the processes that sent each of them. */
type Statements = Map<string, { readonly authors: Set<object>; isRead: boolean }>;

/**
 * Counts the lies of one run that have taken effect.
 * That is so if a correct replica or a client got something that the honest program would not have sent, or missed
 * something that it would have sent. Whether the program believed the lie can't be seen from outside.
 */
export class LieEffects {
  readonly #plan: Plan;
  readonly #correct: readonly number[];
  readonly #counts = new Map<string, number>();
  /** The lie behind each false message, by the message's id. */
  readonly #falsehoods = new Map<string, string>();
  readonly #names = new Map<string, string>();
  readonly #statements = new Map<string, Statements>();

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#correct = without(range(plan.replicas), ...lyingReplicas(plan));
    if (plan.twins.length > 0) this.#counts.set(TWIN, 0);
  }

  /** How often each lie took effect. A lie that was tried in vain has 0. */
  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts);
  }

  /** Says which lie a message is, if its liar tells several. */
  name(id: string, lie: string): void {
    this.#names.set(id, lie);
  }

  /** A message that is sent twice is no false one, so `watch` can't see this lie. */
  repeat(lie: string): void {
    this.#count(lie, 1);
  }

  lieIn(id: string): string | undefined {
    return this.#falsehoods.get(id);
  }

  /** Compares all that `behaviour` does with what the honest program would do. */
  watch(name: string, behaviour: Behaviour): Behaviour {
    const truths = new Set<string>();
    this.#count(name, 0);
    return (input, honest) => {
      const told = behaviour(input, honest);
      const [due, sent] = [this.#deliveries(honest), this.#deliveries(told)];
      for (const { id } of due.values()) truths.add(id);
      const added = [...sent].filter(([delivery]) => !due.has(delivery)).map(([, each]) => each);
      const falsehoods = added.filter(({ id, isOwn }) => isOwn && !truths.has(id));
      // A false message counts once a correct replica reads it. The truth that it replaces doesn't count again.
      for (const { id } of falsehoods) this.#falsehoods.set(id, this.#names.get(id) ?? name);
      const missing = [...due].filter(([delivery, { to }]) => !sent.has(delivery) && !added.some((each) => each.to === to));
      this.#count(name, missing.length + added.length - falsehoods.length);
      return told;
    };
  }

  /** `author` stands for one process: a copy of a twin, or a replica between two crashes. */
  say(replica: number, author: object, id: string, place: Place): void {
    if (this.#correct.includes(replica)) return;
    const statements = getOrCreate(this.#statements, keyOf(replica, place), (): Statements => new Map());
    getOrCreate(statements, id, () => ({ authors: new Set(), isRead: false })).authors.add(author);
  }

  read(reader: number, from: number, id: string, place: Place): void {
    if (!this.#correct.includes(reader) || this.#correct.includes(from)) return;
    const lie = this.#falsehoods.get(id);
    if (lie !== undefined) return this.#count(lie, 1);
    const statements = this.#statements.get(keyOf(from, place));
    const statement = statements?.get(id);
    if (statements === undefined || statement === undefined || statement.isRead) return;
    statement.isRead = true;
    // Two honest processes with one key lie only where they say different things about the same round.
    const isOfAnother = (authors: ReadonlySet<object>) => ![...authors].some((each) => statement.authors.has(each));
    const name = this.#plan.twins.includes(from) ? TWIN : "amnesia";
    if ([...statements.values()].some(({ authors, isRead }) => isRead && isOfAnother(authors))) this.#count(name, 1);
  }

  #count(name: string, times: number): void {
    if (name !== VERSATILE && name !== ON_CUE) this.#counts.set(name, (this.#counts.get(name) ?? 0) + times);
  }

  /** What clients and correct replicas get, by receiver and message. */
  #deliveries(effects: Effects) {
    const all = effects.flatMap((effect) => {
      if (!("signed" in effect)) return [];
      const isOwn = effect.signed.kind === "message" && !this.#correct.includes(effect.signed.message.from);
      return this.#receivers(effect).map((to) => ({ to, id: messageIdOf(effect.signed), isOwn }));
    });
    return new Map(all.map((each) => [`${each.to} ${each.id}`, each]));
  }

  #receivers(effect: Effect<ProgramMessage>): readonly (number | string)[] {
    if (effect.kind === "reply") return [`client ${effect.to}`];
    return effect.kind === "send" ? this.#correct.filter((id) => id === effect.to) : this.#correct;
  }
}

function keyOf(replica: number, { height, round, type }: Place): string {
  return `${replica} ${height} ${round} ${type}`;
}
