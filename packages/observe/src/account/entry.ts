import { ascending, getOrCreate, stakeOf, without } from "@bft/core";
import type { Act, Delivery, Execution, Fate, Phase, Reply } from "./account.ts";
import { neededIn, type Rules } from "./rules.ts";

/** A liar can invent any number of views and digests. */
const ACTS_MAX = 12;
const VERSIONS_MAX = 3;
const DIGESTS_PER_SENDER_MAX = 64;

type Writable<T> = { -readonly [Field in keyof T]: T[Field] };

/** A `Phase` whose messages are still arriving. */
export class Exchange {
  readonly name: string;
  readonly isVote: boolean;
  readonly #rules: Rules;
  /** By receiver. */
  readonly #messages = new Map<number, Writable<Delivery>[]>();
  /** A replica has no use for more matching messages than this. */
  readonly #enough: number;

  constructor(name: string, isVote: boolean, rules: Rules) {
    const isFirstVote = name === rules.words.phases[1]?.name;
    this.#enough = Math.max(neededIn(rules, { name }), isFirstVote ? (rules.fastPath ?? 0) : 0);
    this.name = name;
    this.isVote = isVote;
    this.#rules = rules;
  }

  send(from: number, to: number, says: string | null, fate: Fate = "sent"): void {
    const all = getOrCreate(this.#messages, to, () => []);
    const earlier = all.filter((each) => each.from === from);
    if (earlier.length < VERSIONS_MAX && !earlier.some((each) => each.says === says))
      all.push({ from, to, says, fate, because: null });
  }

  find(from: number, to: number, says?: string | null): Writable<Delivery> | undefined {
    return this.#messages.get(to)?.find((each) => each.from === from && (says === undefined || each.says === says));
  }

  /** A replica counts one message of each sender, and none once it has enough. */
  arrive(message: Writable<Delivery>): void {
    if (this.#countedBy(message.to).some(({ from }) => from === message.from))
      Object.assign(message, { fate: "refused", because: "it contradicts an earlier one" });
    else Object.assign(message, { fate: this.isVote && this.#hasEnough(message.to) ? "late" : "counted", because: null });
  }

  /** A replica's own vote needs no network. */
  keep(replica: number, says: string | null): void {
    if (this.find(replica, replica) !== undefined) return;
    this.send(replica, replica, says);
    this.arrive(this.find(replica, replica) as Delivery);
  }

  /** A replica that restarts with too few votes loses those of the others. They count again if they are resent. */
  forget(replica: number, leader: number | null): void {
    if (!this.isVote || this.#hasEnough(replica)) return;
    // A proposal that counts as a vote is on the replica's disk.
    const hasProposal = this.#rules.proposalIsVote && this.name === this.#rules.words.phases[1]?.name;
    const kept = hasProposal ? [replica, leader] : [replica];
    for (const message of this.#countedBy(replica)) if (!kept.includes(message.from)) message.fate = "lost";
  }

  #countedBy(replica: number): readonly Writable<Delivery>[] {
    return this.#messages.get(replica)?.filter(({ fate }) => fate === "counted") ?? [];
  }

  #hasEnough(replica: number): boolean {
    const counted = this.#countedBy(replica);
    const votersFor = (says: string | null) => counted.flatMap((each) => (each.says === says ? each.from : []));
    return counted.some(({ says }) => stakeOf(this.#rules, votersFor(says)) >= this.#enough);
  }

  read(): Phase {
    const messages = [...this.#messages.values()].flat().map((message) => ({ ...message }));
    return { name: this.name, isVote: this.isVote, messages };
  }
}

/** An `Act` that can still grow. */
export interface Attempt extends Writable<Omit<Act, "phases">> {
  readonly entry: Entry;
  readonly phases: readonly Exchange[];
}

/** The ledger's notes about one sequence number. */
export class Entry {
  readonly seq: number;
  readonly attempts: Attempt[] = [];
  /** For each digest: whether anybody has proposed it. */
  readonly digests = new Map<string, boolean>();
  readonly executions: Execution[] = [];
  /** By request. */
  readonly replies = new Map<string, Reply[]>();
  readonly liars: Map<number, string>;
  down: readonly number[];
  /**
   * The replicas that came back only after the decision, or went down after it without executing the number.
   * What they send and receive while they catch up had no part in it.
   */
  readonly absent = new Set<number>();
  /** The absent replicas that were still up at the decision. */
  readonly downLater: number[] = [];
  /** How many of the digests each replica was the first to send. */
  readonly #introduced = new Map<number, number>();
  readonly #rules: Rules;

  constructor(seq: number, rules: Rules, liars: ReadonlyMap<number, string>, down: readonly number[]) {
    this.seq = seq;
    this.#rules = rules;
    this.liars = new Map(liars);
    this.down = down;
  }

  get isDecided(): boolean {
    return this.executions.some(({ replica }) => !this.liars.has(replica));
  }

  /** True if no correct replica that took part still has to execute the number. */
  get isOver(): boolean {
    const isDone = (id: number) => this.hasExecuted(id) || this.liars.has(id) || this.down.includes(id) || this.absent.has(id);
    for (let id = 0; id < this.#rules.replicas; id++) if (!isDone(id)) return false;
    return this.isDecided;
  }

  hasExecuted(replica: number): boolean {
    return this.executions.some((each) => each.replica === replica);
  }

  /** Returns null if a later view only repeats a number that is over. */
  round(view: number, at: number): Attempt | null {
    const known = this.attempts.find((each) => each.kind === "round" && each.view === view);
    if (known !== undefined) return known;
    if (this.isOver) return null;
    const phases = this.#rules.words.phases.map(({ name }, index) => [name, index > 0] as const);
    return this.begin("round", view, at, phases);
  }

  begin(kind: Act["kind"], view: number | null, at: number, names: readonly (readonly [name: string, isVote: boolean])[]) {
    const phases = names.map(([name, isVote]) => new Exchange(name, isVote, this.#rules));
    const attempt: Attempt = { entry: this, kind, view, at, phases, leader: null, collector: null, entered: [], down: this.down };
    // The first acts show why the number was delayed, and the last ones how it ended.
    if (this.attempts.push(attempt) > ACTS_MAX) {
      const failed = this.attempts.slice(0, -2).findIndex(({ leader }, index) => index >= 2 && leader === null);
      this.attempts.splice(Math.max(2, failed), 1);
    }
    return attempt;
  }

  /** Each sender has a limit of its own, so a liar's digests can't crowd out those of the others. */
  mention(from: number, digest: string, isProposal: boolean): void {
    const isProposed = this.digests.get(digest);
    if (isProposed === undefined) {
      const introduced = this.#introduced.get(from) ?? 0;
      if (introduced >= DIGESTS_PER_SENDER_MAX) return;
      this.#introduced.set(from, introduced + 1);
    }
    this.digests.set(digest, isProposal || isProposed === true);
  }

  /** A liar can tell a new story about an old number, for example to a replica that is catching up. */
  reopen(liar: number, behaviour: string, to: readonly number[]): void {
    this.liars.set(liar, behaviour);
    for (const replica of to) this.absent.delete(replica);
  }

  /** Notes a start or a crash. Returns whether the account has changed. */
  runs(replica: number, isUp: boolean): boolean {
    if (isUp !== this.down.includes(replica) || this.absent.has(replica)) return false;
    if (isUp && this.isDecided) this.absent.add(replica);
    if (isUp ? this.isDecided : this.hasExecuted(replica) || this.isOver) return false;
    if (this.isDecided) {
      this.absent.add(replica);
      this.downLater.push(replica);
      return true;
    }
    this.down = isUp ? without(this.down, replica) : ascending([...this.down, replica]);
    const latest = this.attempts.at(-1);
    if (latest !== undefined) latest.down = this.down;
    if (isUp && latest !== undefined) for (const phase of latest.phases) phase.forget(replica, latest.leader);
    return true;
  }

  /** A liar stays one for this number, unless it has stopped before any request came for the number. */
  behaves(replica: number, behaviour: string | null, isWanted: boolean): boolean {
    const isUnused = this.attempts.every(({ kind }) => kind === "change" && !isWanted);
    if (behaviour === null) return isUnused && this.liars.delete(replica);
    if (this.isOver || this.hasExecuted(replica) || this.absent.has(replica)) return false;
    this.liars.set(replica, behaviour);
    return true;
  }
}
