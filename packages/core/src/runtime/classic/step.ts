import { isObject } from "../../base/collections.ts";
import { roundsOf } from "./check.ts";
import type {
  Classic,
  ClassicReplica,
  ClassicSize,
  RoundRules,
  Signature,
  SignatureScope,
  UponRules,
  Value,
} from "./interface.ts";
import { copyOf, signaturesKept } from "./memory.ts";
import { type Heard, type Inbox, isReplica, matches, messageKey, readMessage, readPattern } from "./messages.ts";
import { ClassicMisuse, isPlain, shown } from "./misuse.ts";
import type { ClassicMessage } from "./run.ts";
import {
  distinctSignatures,
  hasScopes,
  hasSignatures,
  includesSignature,
  scopeText,
  signaturesIn,
  statementOf,
} from "./signatures.ts";

/** The most that a replica can tell one other replica in one round, or without rounds, in one instance. */
export const MAX_TOLD = 1_024;

/** One replica's place in one instance. */
export interface Seat extends ClassicSize {
  readonly classic: Classic;
  readonly id: number;
  readonly input: Value | null;
}

/** A message for one replica, or with null, for all. */
export interface Telling {
  readonly to: number | null;
  readonly message: ClassicMessage;
}

/** All that a replica is between two steps. Nobody changes a state. */
export interface ClassicState {
  /** The round that it has begun, counted through all phases. 0 without rounds. */
  readonly round: number;
  readonly memory: object | null;
  /** The signatures in its memory that it has really heard. */
  readonly signatures: readonly Signature[];
  /** More than one breaks agreement. */
  readonly outputs: readonly (Value | null)[];
  /** What it has told in this round, or without rounds, so far. */
  readonly told: readonly Telling[];
  readonly isStopped: boolean;
}

/** Returns one of the protocol's `values`. */
export type Coin = () => Value;

type Rule = keyof RoundRules | keyof UponRules;

/** One step of one replica: it starts the rules anew from a state, and checks each of their calls. */
export class Step {
  readonly rounds: number;
  isStopped = false;
  readonly #seat: Seat;
  readonly #before: ClassicState;
  readonly #inbox: Inbox;
  readonly #rules: Partial<RoundRules & UponRules>;
  readonly #signs: boolean;
  readonly #signatures: Signature[];
  readonly #outputs: (Value | null)[];
  readonly #told: Telling[];
  #memory: object | null = null;
  #running: Rule | "start" = "start";

  constructor(seat: Seat, before: ClassicState, inbox: Inbox, coin: Coin | null) {
    const { classic, id, replicas, faults, input } = seat;
    this.rounds = roundsOf(classic, seat);
    this.#seat = seat;
    this.#before = before;
    this.#inbox = inbox;
    this.#signs = hasSignatures(classic);
    this.#signatures = [...before.signatures];
    this.#outputs = [...before.outputs];
    this.#told = this.rounds === 0 ? [...before.told] : [];
    this.#rules = classic.start({
      id,
      replicas,
      faults,
      rounds: this.rounds,
      input: input ?? (classic.values[0] as Value),
      remember: (initial) => this.#remember(initial),
      tell: (message, to) => this.#tell(message, to),
      heard: ((fields) => this.#heard(fields)) as ClassicReplica["heard"],
      heardAll: ((fields) => this.#heardAll(fields)) as ClassicReplica["heardAll"],
      sign: (value: Value, ...scope: SignatureScope) => this.#sign(value, scope),
      coin: () => this.#toss(coin),
      output: (value) => this.#output(value),
      stop: () => this.#stop(),
    });
    const has = (rule: Rule) => typeof this.#rules?.[rule] === "function";
    if (this.rounds > 0 && (!has("send") || !has("receive") || has("advance")))
      throw new ClassicMisuse("with rounds, start must return the rules send(round) and receive(round), and no advance()");
    if (this.rounds === 0 && (!has("advance") || has("send") || has("receive")))
      throw new ClassicMisuse("without rounds, start must return only the rule advance(); for send and receive, declare rounds");
  }

  run(rule: Rule, round: number): void {
    this.#running = rule;
    const result: unknown = this.#rules[rule]?.(round);
    if (isObject(result) && typeof result.then === "function") throw new ClassicMisuse(`${rule} must not be async`);
  }

  /** A replica that has stopped forgets its memory, so that fewer states differ. */
  stateIn(round: number): ClassicState {
    const memory = this.isStopped ? null : copyOf(this.#memory);
    const signatures = distinctSignatures(signaturesKept(memory, this.#signatures));
    return { round, memory, signatures, outputs: this.#outputs, told: this.#told, isStopped: this.isStopped };
  }

  #remember<Memory extends object>(initial: Memory): Memory {
    if (this.#running !== "start" || this.#memory !== null)
      throw new ClassicMisuse("call replica.remember only once, in start, with all fields");
    if (!isObject(initial) || !isPlain(initial))
      throw new ClassicMisuse(`replica.remember takes an object, such as { value: replica.input }, not ${shown(initial)}`);
    this.#memory = copyOf(this.#before.memory ?? initial);
    return this.#memory as Memory;
  }

  #tell(given: unknown, receiver: unknown): void {
    const { classic, replicas, id } = this.#seat;
    this.#refuseInStart("tell");
    if (this.#running === "receive") throw new ClassicMisuse("only send can tell; in receive, remember what to tell next");
    if (receiver !== undefined && !isReplica(receiver, replicas))
      throw new ClassicMisuse(`replica.tell: the receiver must be a replica from 0 to ${replicas - 1}, not ${shown(receiver)}`);
    const message = readMessage(classic, replicas, given);
    if (typeof message === "string") throw new ClassicMisuse(`replica.tell: ${message}`);
    const signatures = this.#signs ? signaturesIn(message) : [];
    const forged = signatures.find((each) => each.from !== id && !includesSignature(this.#signatures, each));
    if (forged !== undefined) {
      const what = `replica ${id} has no signature of replica ${forged.from} on ${shown(forged.value)}${scopeText(forged)}`;
      throw new ClassicMisuse(`replica.tell: ${what}; remember the signatures that you hear, and pass those on`);
    }
    const to = receiver ?? null;
    const earlier = this.#told.filter((each) => isFor(each, to));
    if (earlier.some((each) => matches(each.message, message))) return;
    if (earlier.length >= MAX_TOLD)
      throw new ClassicMisuse(`replica.tell: one replica can get at most ${MAX_TOLD} messages a round; use fewer replicas`);
    this.#told.push({ to, message });
  }

  /** The answer depends on the set of messages, and never on their order. */
  #heard(fields: unknown): ReadonlyMap<number, ClassicMessage> {
    const firsts: ClassicMessage[] = [];
    for (const { from, message } of this.#matching(fields, "heard")) {
      const first = firsts[from];
      if (first === undefined || messageKey(message) < messageKey(first)) firsts[from] = message;
    }
    const heard = new Map<number, ClassicMessage>();
    firsts.forEach((message, from) => {
      heard.set(from, this.#handedOver(message));
    });
    return heard;
  }

  /** Sorted by sender, and then alphabetically. */
  #heardAll(fields: unknown): readonly (readonly [number, ClassicMessage])[] {
    const byKey = new Map(this.#matching(fields, "heardAll").map((each) => [`${each.from} ${messageKey(each.message)}`, each]));
    const sorted = [...byKey].sort(([keyOfA, a], [keyOfB, b]) => a.from - b.from || (keyOfA < keyOfB ? -1 : 1));
    return sorted.map(([, { from, message }]) => [from, this.#handedOver(message)]);
  }

  #matching(fields: unknown, call: "heard" | "heardAll"): readonly Heard[] {
    const { classic, replicas, id } = this.#seat;
    this.#refuseInStart(call);
    if (this.#running === "send") throw new ClassicMisuse("only receive can ask what was heard; remember there what send needs");
    const pattern = readPattern(classic, replicas, fields);
    if (typeof pattern === "string") throw new ClassicMisuse(`replica.${call}: ${pattern}`);
    const all = [...this.#inbox(pattern, call === "heardAll")];
    for (const own of this.#before.told)
      if (isFor(own, id) && matches(own.message, pattern)) all.push({ from: id, message: own.message });
    return all;
  }

  /** The rules can change what they get. */
  #handedOver(message: ClassicMessage): ClassicMessage {
    if (this.#signs) this.#signatures.push(...signaturesIn(message));
    return copyOf(message);
  }

  /** `tell` checks the scope. A table without scopes ignores it, so that `values.map(replica.sign)` works. */
  #sign(given: unknown, scope: SignatureScope): Signature {
    const { classic, id } = this.#seat;
    const value = this.#oneOf(classic.values, given, "sign");
    return { from: id, ...statementOf(value, scope.length > 0 && hasScopes(classic) ? scope : []) };
  }

  #toss(coin: Coin | null): Value {
    this.#refuseInStart("coin");
    if (coin === null) throw new ClassicMisuse("replica.coin needs rounds; for rounds without a clock, declare waitsFor too");
    return coin();
  }

  #output(given: unknown): void {
    this.#refuseInStart("output");
    const value = this.#oneOf([...this.#seat.classic.values, null], given, "output");
    if (!this.#outputs.includes(value)) this.#outputs.push(value);
  }

  #stop(): void {
    this.#refuseInStart("stop");
    this.isStopped = true;
  }

  #oneOf<Choice>(choices: readonly Choice[], given: unknown, call: string): Choice {
    const choice = choices.find((each) => each === given);
    if (choice !== undefined) return choice;
    throw new ClassicMisuse(`replica.${call} takes one of ${choices.map(shown).join(", ")}, not ${shown(given)}`);
  }

  #refuseInStart(call: string): void {
    if (this.#running === "start")
      throw new ClassicMisuse(`start runs before each step, so it must not call replica.${call}; move that into a rule`);
  }
}

export function isFor({ to }: Telling, receiver: number | null): boolean {
  return to === null || to === receiver;
}
