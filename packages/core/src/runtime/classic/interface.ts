/** An input or an output of a single-shot protocol: one of its `values`. */
export type Value = number | string;

/** What a signature covers besides its value, such as the origin of a broadcast. */
export type SignatureScope = readonly (Value | boolean | null)[];

/** A replica's signature on a value. Nobody can forge one, and it counts only in its own instance. */
export interface Signature {
  readonly from: number;
  readonly value: Value;
  readonly scope?: SignatureScope;
}

/** The types of a message's fields. Each has finitely many values, so that the search can try all of them. */
export interface ClassicFields {
  readonly value: Value;
  readonly "value | null": Value | null;
  readonly boolean: boolean;
  /** The id of a replica. */
  readonly replica: number;
  /** A list of different replicas, such as the path of a message. */
  readonly replicas: readonly number[];
  /** Signatures of different replicas on the message's field `value`, sorted by `from`. */
  readonly signatures: readonly Signature[];
  /** The same with a scope: other fields of the message, and fixed words, as in `"signatures for 'echo' origin"`. */
  readonly [scoped: `signatures for ${string}`]: readonly Signature[];
}

/** The fields of each kind of message, such as `{ echo: { value: "value" } }`. */
export type ClassicTable = Readonly<Record<string, Readonly<Record<string, keyof ClassicFields>>>>;

/** The fields of one kind of message, with their types. */
export type ClassicContent<Messages extends ClassicTable, Kind extends keyof Messages> = {
  readonly [Field in keyof Messages[Kind]]: ClassicFields[Messages[Kind][Field]];
};

/** The size of a cluster: n, and f. */
export interface ClassicSize {
  readonly replicas: number;
  readonly faults: number;
}

/** The replica that runs one instance of a single-shot protocol. */
export interface ClassicReplica<Messages extends ClassicTable = ClassicTable> extends ClassicSize {
  /** This replica's number, from 0. The sender of a broadcast is replica 0. */
  readonly id: number;
  /** In a broadcast, only the sender has an input. The others find the first of the `values` here. */
  readonly input: Value;
  /** What the protocol's `rounds` has returned, or 0 without rounds. */
  readonly rounds: number;
  /** Returns the only object that lasts from step to step. Call it once, in `start`, with data that JSON can hold. */
  remember<Memory extends object>(initial: Memory): Memory;
  /** Sends a message to all replicas, including this one, or only to `to`. Telling it again has no effect. */
  tell<Kind extends keyof Messages>(message: { readonly kind: Kind } & ClassicContent<Messages, Kind>, to?: number): void;
  /**
   * The messages with these fields, by sender: those of this round, or without rounds, all so far.
   * If several of one sender match, you get only the first in alphabetical order. `heardAll` returns all.
   */
  heard<Kind extends keyof Messages>(
    fields: { readonly kind: Kind } & Partial<ClassicContent<Messages, Kind>>,
  ): ReadonlyMap<number, { readonly kind: Kind } & ClassicContent<Messages, Kind>>;
  /** Like `heard`, but lists each message, as pairs of a sender and a message. It makes the search much larger. */
  heardAll<Kind extends keyof Messages>(
    fields: { readonly kind: Kind } & Partial<ClassicContent<Messages, Kind>>,
  ): readonly (readonly [from: number, message: { readonly kind: Kind } & ClassicContent<Messages, Kind>])[];
  /** For a field of the type `"signatures for 'echo' origin"`, call `sign(value, "echo", origin)`. */
  sign(value: Value, ...scope: SignatureScope): Signature;
  sign(value: Value): Signature;
  /** One of the `values`, at random. Each replica has its own coin. Only for protocols with rounds. */
  coin(): Value;
  /** Decides or delivers. Null stands for "no value" (⊥). A second, different output breaks agreement. */
  output(value: Value | null): void;
  /** Ends this replica's part in the instance. What it has told still arrives. */
  stop(): void;
}

/** The rules of a single-shot protocol with `rounds`. The first round is 1. */
export interface RoundRules {
  /** Begins a round. Only this rule can `tell`. */
  send(round: number): void;
  /** Ends a round. Only this rule can ask what the replica has `heard`. */
  receive(round: number): void;
}

/** The rules of a single-shot protocol without `rounds`. */
export interface UponRules {
  /** Runs at the start and after each message, until it changes nothing. "Upon p, do q" becomes `if (p) q()`. */
  advance(): void;
}

/** What a single-shot protocol solves. That decides who has an input, and which properties `bft` checks. */
export type Problem = "agreement" | "broadcast" | "reliable broadcast" | "consistent broadcast";

/** A protocol that solves a problem once, without a log: the default export of its module. */
export interface Classic<Messages extends ClassicTable = ClassicTable> {
  readonly title?: string;
  readonly problem: Problem;
  /** The possible inputs: whole numbers or words, such as `[0, 1]`. */
  readonly values: readonly Value[];
  /** How many replicas it takes to tolerate this many liars. The default is 3f+1. You can run it with fewer. */
  readonly replicas?: (faults: number) => number;
  /**
   * The number of rounds. They are synchronous: each message of a correct replica arrives within its round.
   * Without `rounds`, messages take any time, and arrive in any order.
   */
  readonly rounds?: (size: ClassicSize) => number;
  /**
   * Makes the rounds asynchronous: a replica ends a round once it has heard this many replicas, including itself.
   * The `rounds` are then one phase, which repeats from round 1 until the replica stops.
   */
  readonly waitsFor?: (size: ClassicSize) => number;
  /** The kind of message that `waitsFor` counts in a round. A sender without such a message is not heard there. */
  readonly waitsForKind?: (round: number) => string;
  readonly messages: Messages;
  /** Runs anew before each step, so keep all that changes in `replica.remember`. */
  start(replica: ClassicReplica<Messages>): RoundRules | UponRules;
}
