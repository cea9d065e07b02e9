import {
  areAlike,
  type Effect,
  enoughOf,
  type Filter,
  Interpreter,
  leaderAt,
  type ReplicaState,
  serves,
  stakeOf,
  type Tally,
  Timers,
  totalStake,
} from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import {
  areEqual,
  Certificate,
  type Envelope,
  type Fields,
  type Message,
  type Post,
  partsIn,
  type Replica,
} from "./envelopes.js";
import { INITIAL_STATE, inOrder, type NodeState, type Round, type Timer } from "./node-state.js";
import type { Setting } from "./setting.js";

type Remembered = Record<string, unknown>;

/** A real window is longer, but three requests never need more. */
const WINDOW = 6;
const NONE: readonly never[] = [];
const NOBODY: ReadonlyMap<number, Message> = new Map();

/**
 * Runs a protocol's rules with the runtime's `Interpreter`, but keeps messages, memory and requests as plain objects
 * that are never changed in place. They have no bytes, signatures or disk.
 */
export class PlainNode
  extends Interpreter<Envelope>
  implements Omit<Replica, "patience" | "hasLostDisk" | "send" | "broadcast" | "save">
{
  readonly id: number;
  /** The node's place among all nodes. Twins share an id. */
  readonly index: number;
  readonly replicas: number;
  readonly faults: number;
  readonly quorum: number;
  readonly timeout: number;
  readonly origin = 0;
  readonly low = 0;
  readonly high = WINDOW;
  readonly stable = null;
  readonly timers = new Timers({ emit: (effect) => this.#onTimer(effect) });
  readonly state: NodeState;
  /** The value that `state.first` gets if it is still open. */
  preferredRequest = 0;
  /** A twin can take another certificate for each one of this name that it forms. */
  substitute: Readonly<{ name: string; instead: Certificate }> | null = null;
  /** The messages that prove this node's decisions. */
  readonly proofs: Message[] = [];
  readonly #setting: Setting;
  readonly #memory: { readonly key: string; readonly now: Remembered; saved: Fields }[] = [];
  readonly #heard: Record<string, readonly Envelope[]>;
  /** `state.latest` as a list, once the rules have asked for it. */
  #arrivals: Envelope[] | null = null;
  #calls = 0;
  #changes = 0;
  #outbox: Post[] = [];
  #now = 0;

  constructor(setting: Setting, id: number, index: number, state: Readonly<NodeState>) {
    super(setting.kinds);
    this.id = id;
    this.index = index;
    this.replicas = setting.plan.replicas;
    this.faults = setting.plan.faults;
    this.quorum = setting.quorum;
    this.timeout = setting.plan.settings.viewChangeTimeoutMs;
    this.view = state.view;
    this.leader = state.leader;
    this.#heard = { ...state.heard };
    this.state = { ...state, heard: this.#heard };
    this.#setting = setting;
    for (const { name, round, fired } of state.timers) this.timers.running.set(name, { round, isHurried: false, fired });
    this.startRules(setting.module, this as unknown as Replica);
  }

  get totalStake(): number {
    return totalStake(this.#setting.plan);
  }

  leaderAt(turn: number): number {
    return leaderAt(this.#setting.plan, turn);
  }

  stakeOf(ids: Iterable<number>): number {
    return stakeOf(this.#setting.plan, ids);
  }

  /** The result changes if the node runs again. */
  snapshot(): Readonly<NodeState> {
    const memory = new Map(this.state.memory);
    for (const { key, saved } of this.#memory) memory.set(key, saved);
    this.state.memory = memory;
    return this.state;
  }

  forInvariants(): ReplicaState {
    const memory = {};
    const slots = new Map<number, Fields>();
    for (const [key, fields] of this.snapshot().memory) {
      const [, seq] = key.split(" ").map(Number);
      if (seq === undefined) Object.assign(memory, fields);
      else slots.set(seq, { ...slots.get(seq), ...fields });
    }
    return { id: this.id, view: this.view, executed: this.executed, memory, slots };
  }

  /** What these lies would make of this node, which stays as it is. Null if a real replica would ignore them. */
  tryOut(lies: readonly Envelope[], now: number): { readonly node: PlainNode; readonly said: readonly Post[] } | null {
    if (lies.some((lie) => this.drops(lie))) return null;
    const node = new PlainNode(this.#setting, this.id, this.index, this.snapshot());
    node.preferredRequest = this.preferredRequest;
    try {
      return { node, said: lies.flatMap((lie) => node.react(lie, now)) };
    } catch {
      return null;
    }
  }

  /** A new node that has only what this one has on its disk. This one also keeps the variables of its rules. */
  restarted(): PlainNode {
    const { memory, told, executed, first } = this.snapshot();
    for (const kind in this.#heard) this.#heard[kind] = NONE;
    Object.assign(this.state, INITIAL_STATE, { memory, told, executed, first, heard: this.#heard });
    this.view = INITIAL_STATE.view;
    this.leader = INITIAL_STATE.leader;
    this.#arrivals = null;
    this.timers.running.clear();
    for (const { envelope, to } of told) if (to === null || to === this.id) this.hear(envelope);
    const next = new PlainNode(this.#setting, this.id, this.index, this.state);
    next.preferredRequest = this.preferredRequest;
    return next;
  }

  protected hear(envelope: Envelope): Envelope {
    const { kind } = envelope.message;
    this.#heard[kind] = [...(this.#heard[kind] ?? NONE), envelope];
    if (this.kinds.ofSlots.includes(kind)) return envelope;
    this.state.latest = { envelope, before: this.state.latest };
    this.#arrivals?.push(envelope);
    return envelope;
  }

  accepts({ message, from }: Envelope): boolean {
    try {
      return this.rulesAccept(message, from);
    } catch {
      return false;
    }
  }

  /** Whether the runtime drops this message before the rules see it. */
  drops({ message }: Envelope): boolean {
    return this.whyNeedless(message, this.executed, this.high) !== null;
  }

  /** Runs the rules for one event. Returns what they have sent. @throws whatever they throw */
  react(news: Envelope | null, now: number): readonly Post[] {
    const { state } = this;
    this.#now = now;
    this.runRules(news);
    this.inbox.length = 0;
    this.timers.set();
    if (this.leader !== state.leader && this.#onlyLeaderKeepsRequests) state.arrived = 0;
    state.view = this.view;
    state.leader = this.leader;
    return this.#outbox.length === 0 ? NONE : this.#outbox.splice(0);
  }

  /** Remembered objects are plain, so this looks for their changes. */
  protected countChanges(): number {
    for (const each of this.#memory) {
      const { now, saved } = each;
      for (const field in now) {
        if (now[field] === saved[field]) continue;
        each.saved = { ...now };
        this.#changes += 1;
        break;
      }
    }
    return this.#changes;
  }

  /** Nobody reads the error. If it is no lie's fault, the simulator repeats it with a real replica. */
  protected changedNames(): readonly string[] {
    return NONE;
  }

  #onTimer(effect: Effect): void {
    if (effect.kind !== "start-timer" && effect.kind !== "cancel-timer") return;
    const name = effect.timer;
    const timers = this.state.timers.filter((timer) => timer.name !== name);
    const round = this.timers.running.get(name)?.round;
    if (effect.kind === "start-timer")
      timers.push({ name, round, ms: effect.delayMs, due: this.#now + effect.delayMs, fired: false });
    this.state.timers = timers;
  }

  get #onlyLeaderKeepsRequests(): boolean {
    const { tolerates, clientsAsk } = this.#setting.module;
    return tolerates !== "lies" && clientsAsk !== "all";
  }

  /** Whether a further request would stay at this replica. */
  get lacksRequests(): boolean {
    return this.state.arrived < this.#setting.requests.length && (this.leader === this.id || !this.#onlyLeaderKeepsRequests);
  }

  /** Returns false if no such timer runs. */
  fire(name: string): boolean {
    const { timers } = this.state;
    if (!timers.some((timer) => timer.name === name && !timer.fired)) return false;
    this.state.timers = timers.map((timer) => (timer.name === name ? { ...timer, fired: true } : timer));
    this.timers.fire(name);
    return true;
  }

  /** The timer that fires next. */
  get nextTimer(): Timer | null {
    let next: Timer | null = null;
    for (const timer of this.state.timers) if (!timer.fired && (next === null || timer.due < next.due)) next = timer;
    return next;
  }

  held(digest: string): Batch | null {
    const { fetched, executed, told, memory } = this.state;
    const messages = [...Object.values(this.#heard).flat(), ...told.map(({ envelope }) => envelope)].map(
      ({ message }) => message,
    );
    const places = [fetched, executed, this.#memory.map(({ now }) => now), [...memory.values()], messages];
    return (partsIn(places).find((part) => !(part instanceof Certificate) && part.digest === digest) as Batch) ?? null;
  }

  // The rest is what a protocol's code calls (`Replica` in core/src/runtime/one-file/interface.ts).

  get executed(): number {
    return this.state.executed.length;
  }

  get nothing(): Batch {
    return this.#setting.batches.at(-1) as Batch;
  }

  /** The batch of the request that arrives in this place. */
  #batchAt(place: number): Batch {
    const { batches, requests } = this.#setting;
    return batches[(this.state.first ?? this.preferredRequest) === 0 ? place : requests.length - 1 - place] as Batch;
  }

  #isWaiting(place: number): boolean {
    return !this.state.executed.includes(this.#batchAt(place));
  }

  /** The place of the oldest request that waits, or -1. */
  get #oldestPlace(): number {
    for (let place = 0; place < this.state.arrived; place++) if (this.#isWaiting(place)) return place;
    return -1;
  }

  get waiting(): number {
    let count = 0;
    for (let place = 0; place < this.state.arrived; place++) if (this.#isWaiting(place)) count += 1;
    return count;
  }

  get isBusy(): boolean {
    return this.#oldestPlace >= 0;
  }

  /** Too few requests wait in these runs. */
  readonly backlog = null;

  get oldest(): string | null {
    return this.isBusy ? String(this.#oldestPlace) : null;
  }

  take({ except = NONE, orEmpty = false }: Parameters<Replica["take"]>[0] = {}): Batch | null {
    const { module, plan } = this.#setting;
    if (module.window === true && except.length >= plan.settings.pipelineDepth) return null;
    if (this.state.arrived > 0) this.state.first ??= this.preferredRequest;
    for (let place = 0; place < this.state.arrived; place++)
      if (this.#isWaiting(place) && !except.includes(this.#batchAt(place))) return this.#batchAt(place);
    return orEmpty ? this.nothing : null;
  }

  execute(batch: Parameters<Replica["execute"]>[0], because?: Message): void {
    this.state.first ??= this.preferredRequest;
    this.state.executed = [...this.state.executed, (batch as Batch | null) ?? this.nothing];
    if (because !== undefined) this.proofs.push(because);
    this.#changes += 1;
  }

  remember<T extends object>(initial: T): T {
    return this.#remember(`${this.#calls++}`, initial);
  }

  rememberEach<T extends object>(initial: T): (seq: number) => T {
    const call = this.#calls++;
    const slots: T[] = [];
    return (seq) => {
      slots[seq] ??= this.#remember(`${call} ${seq}`, initial);
      return slots[seq];
    };
  }

  #remember<T extends object>(key: string, initial: T): T {
    const saved = this.state.memory.get(key) ?? ({ ...initial } as Fields);
    const now = { ...saved };
    this.#memory.push({ key, now, saved });
    return now as T;
  }

  tell(message: Message, to: number | null = null): void {
    const { ofSlots, seqField } = this.kinds;
    const { told } = this.state;
    const { kind } = message;
    if (to !== null && !(to >= 0 && to < this.replicas)) throw new RangeError(`tell() cannot reach replica ${to}`);
    const isSlot = ofSlots.includes(kind);
    const last = told.find(
      ({ envelope: { message: earlier }, to: receiver }) =>
        receiver === to && earlier.kind === kind && (!isSlot || earlier[seqField] === message[seqField]),
    );
    if (last !== undefined && areEqual(last.envelope.message, message)) return;
    const post = { envelope: this.#setting.envelope(this.id, { ...message }, this.view), to, author: this.index };
    this.state.told = [...told.filter((each) => each !== last), post];
    this.#outbox.push(post);
    if (to === null || to === this.id) this.inbox.push(post.envelope);
    this.#changes += 1;
  }

  heard(fields: Fields): ReadonlyMap<number, Message> {
    const { kind } = fields;
    const envelopes = kind === undefined ? this.#latest : this.#heard[kind as string];
    const matching = envelopes === undefined ? NONE : this.#matching(envelopes, Object.keys(fields), fields);
    if (matching.length === 0) return NOBODY;
    const found = new Map<number, Message>();
    for (const { from, message } of matching) found.set(from, message);
    return found;
  }

  get #latest(): readonly Envelope[] {
    this.#arrivals ??= inOrder(this.state.latest);
    return this.#arrivals;
  }

  /**
   * The rules spend most of their time here. An envelope's view and number are quicker to read than a field by its
   * name.
   */
  #matching(envelopes: readonly Envelope[], names: readonly string[], fields: Fields): readonly Envelope[] {
    if (envelopes.length === 0) return envelopes;
    const { viewField, seqField } = this.#setting;
    let view: unknown;
    let seq: unknown;
    const others: string[] = [];
    for (const name of names) {
      const value = fields[name];
      if (name === viewField && typeof value === "number") view = value;
      else if (name === seqField && typeof value === "number") seq = value;
      else if (name !== "kind") others.push(name);
    }
    const found: Envelope[] = [];
    for (const envelope of envelopes) {
      if ((view !== undefined && envelope.namedView !== view) || (seq !== undefined && envelope.seq !== seq)) continue;
      if (others.length === 0 || areAlike(others, envelope.message, fields)) found.push(envelope);
    }
    return found;
  }

  #formed(tally: Tally, fields: Fields, isUsable?: Filter): Certificate | null {
    for (const certificate of this.state.formed)
      if (Certificate.tallyOf(certificate) === tally && serves(certificate, tally, fields, isUsable)) return certificate;
    return null;
  }

  protected hasFormed(tally: Tally, fields: Fields): boolean {
    return this.#formed(tally, fields) !== null;
  }

  protected form(tally: Tally, fields: Fields, isUsable?: Filter): Certificate | null {
    let certificate = this.#formed(tally, fields, isUsable);
    if (certificate === null) {
      const votes = enoughOf(this.#matching(this.#heard[tally.of] ?? NONE, tally.same, fields), tally, isUsable);
      if (votes === null) return null;
      certificate = new Certificate(tally, fields, votes);
      this.state.formed = [...this.state.formed, certificate];
    }
    return this.substitute?.name === tally.name ? this.substitute.instead : certificate;
  }

  waited(name: string, ms: number, round?: Round): boolean {
    return this.timers.waited(name, ms, round, false);
  }

  hash(value: unknown): string {
    return this.#setting.hash(value);
  }

  fetch(digest: string): Batch | null {
    const known = digest === this.nothing.digest ? this.nothing : this.state.fetched.find((each) => each.digest === digest);
    if (known !== undefined) return known;
    const batch = this.held(digest);
    if (batch !== null) this.state.fetched = [...this.state.fetched, batch];
    if (batch === null && !this.state.wanted.includes(digest)) this.state.wanted = [...this.state.wanted, digest];
    return batch;
  }
}
