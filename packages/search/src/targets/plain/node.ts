import { type Filter, type ReplicaState, type Tally, without } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import { countWork, throwIfCut } from "@bft/sim";
import {
  areEqual,
  type Certificate,
  type Envelope,
  type Fields,
  type Message,
  type Post,
  partsIn,
  type Replica,
} from "./envelopes.ts";
import type { Misreading } from "./node-memory.ts";
import { NodeMessages } from "./node-messages.ts";
import { copyOf, INITIAL_STATE, type NodeState, type Round, type Timer } from "./node-state.ts";
import { isAffected, type Question } from "./questions.ts";
import { SearchNode } from "./search-node.ts";
import type { Setting } from "./setting.ts";

/** What a twin wrongly believes in each event, until it says something (false-memory.ts). */
export interface FalseMemory {
  readonly misread: Misreading;
  /** What it takes for a certificate that it asks for. */
  certificate(tally: Tally, truth: Certificate | null): Certificate | null;
}

/** A copy of a node after some inputs, and what it has said. The next trial on that node changes the copy. */
export type Trial = Readonly<{ node: PlainNode; said: readonly Post[] }>;

/** A real window is longer, but three requests never need more. */
const WINDOW = 6;
const NONE: readonly never[] = [];
/** With false memory, the rules might never come to rest. So it lasts only so many runs of `advance`. */
const FALSE_ROUNDS = 3;
/** A lie can keep the rules busy, and a real replica allows far more runs of `advance` than the search can afford. */
const ROUNDS_MAX = 48;

const messageIn = ({ envelope }: Post) => envelope.message;

/** A replica of a protocol without links. Its messages, memory and requests are never changed in place. */
export class PlainNode extends SearchNode<Envelope> implements Replica {
  readonly high = WINDOW;
  readonly state: NodeState;
  /** The value that `state.first` gets if it is still open. */
  preferredRequest = 0;
  falseMemory: FalseMemory | null = null;
  /** If true, `advance` runs after each message, as in a real replica (questions.ts). */
  isExact = false;
  /** The messages that prove this node's decisions. */
  readonly proofs: Message[] = [];
  readonly #setting: Setting;
  readonly #messages: NodeMessages;
  /** What the last run of `advance` has asked. Null if it must run in any case. */
  #questions: Question[] | null = null;
  /** The same list while `advance` runs. */
  #asking: Question[] | null = null;
  /** The message of this event, until `advance` is due for the first time. */
  #news: Envelope | null = null;
  #advance: "needed" | "skipped" | "audited" = "needed";
  #rounds = 0;
  #copy: PlainNode | null = null;
  #changes = 0;
  /** The length of the timer that has fired since the latest event. */
  #firedMs: number | undefined;
  #outbox: Post[] = [];

  constructor(setting: Setting, id: number, state: Readonly<NodeState>) {
    super(setting, id, state.memory);
    this.#setting = setting;
    this.state = copyOf(state);
    this.#messages = new NodeMessages(setting, this.state);
    this.followState();
    this.startRules(setting.module, this);
  }

  /** Takes another state. That is far quicker than a new node, but the variables of the rules stay as they are. */
  load(state: Readonly<NodeState>): void {
    Object.assign(this.state, state);
    this.remembered.load(state.memory);
    this.followState();
    this.#questions = null;
    this.#asking = null;
    this.#firedMs = undefined;
    this.#outbox = [];
    this.inbox = [];
    this.proofs.length = 0;
  }

  /** The result changes if the node runs again. */
  snapshot(): Readonly<NodeState> {
    this.state.memory = this.remembered.saved;
    return this.state;
  }

  /** A snapshot that stays as it is. */
  savedState(): Readonly<NodeState> {
    return copyOf(this.snapshot());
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
  tryOut(lies: readonly Envelope[], now: number): Trial | null {
    if (lies.some((lie) => this.drops(lie))) return null;
    if (this.#copy === null || this.#setting.hasHiddenState) this.#copy = new PlainNode(this.#setting, this.id, this.snapshot());
    else this.#copy.load(this.snapshot());
    const node = this.#copy;
    node.preferredRequest = this.preferredRequest;
    try {
      return { node, said: lies.flatMap((lie) => node.react(lie, now)) };
    } catch {
      throwIfCut();
      return null;
    }
  }

  /** A new node that has only what this one has on its disk. This one stays as it is. */
  restarted(): PlainNode {
    const { memory, told, executed, first } = this.snapshot();
    const next = new PlainNode(this.#setting, this.id, { ...INITIAL_STATE, memory, told, executed, first });
    for (const { envelope, to } of told) if (to === null || to === this.id) next.hear(envelope);
    next.preferredRequest = this.preferredRequest;
    next.isExact = this.isExact;
    return next;
  }

  /** Whether this node is at rest only because of a variable outside of `remember()`, such as "I have timed out". */
  reliesOnVariables(): boolean {
    const before = this.savedState();
    const copy = new PlainNode(this.#setting, this.id, before);
    try {
      copy.react(null, this.eventTime);
    } catch {
      throwIfCut();
      return true;
    }
    const { told, memory, timers } = copy.snapshot();
    return told !== before.told || timers.length > before.timers.length || !areEqual([...memory], [...before.memory]);
  }

  hasHeard(envelope: Envelope): boolean {
    const { from, view, message } = envelope;
    const isSame = (each: Envelope) => each.from === from && each.view === view && areEqual(each.message, message);
    return this.state.heard[message.kind]?.some(isSame) === true;
  }

  /** Whether the node has said, remembered or executed anything since, or has started or stopped a timer. */
  hasChangedSince(before: Readonly<NodeState>): boolean {
    const { told, memory, timers, executed, view } = this.snapshot();
    const hasActed = told !== before.told || executed !== before.executed;
    return hasActed || memory !== before.memory || timers !== before.timers || view !== before.view;
  }

  protected hear(envelope: Envelope): Envelope {
    if (!this.kinds.passing.includes(envelope.message.kind)) this.#messages.add(envelope);
    return envelope;
  }

  accepts({ message, from }: Envelope): boolean {
    try {
      return this.rulesAccept(message, from);
    } catch {
      return false;
    }
  }

  /** Whether the runtime drops this message before the rules see it, or this node has already passed it on. */
  drops(envelope: Envelope): boolean {
    const { message } = envelope;
    const isSame = ({ envelope: told }: Post) => told.message.kind === message.kind && told.gist === envelope.gist;
    if (this.kinds.passing.includes(message.kind) && this.state.told.some(isSame)) return true;
    return this.whyNeedless(message, this.executed, this.high) !== null;
  }

  override fire(name: string): boolean {
    this.#firedMs = this.state.timers.find((timer) => timer.name === name && !timer.fired)?.ms;
    return super.fire(name);
  }

  /** Runs the rules for one event. Returns what they have sent. @throws whatever they throw */
  react(news: Envelope | null, now: number): readonly Post[] {
    countWork("step of a node");
    const { state } = this;
    this.eventTime = now;
    const { timers, told, executed } = state;
    this.#changes = 0;
    this.#rounds = 0;
    this.#news = news;
    const [firedMs, memory] = [this.#firedMs, this.remembered.saved];
    this.#firedMs = undefined;
    this.runRules(news);
    this.inbox.length = 0;
    if (firedMs !== undefined && this.falseMemory === null && (memory !== this.remembered.saved || executed !== state.executed))
      this.#setting.shortestWorkMs = Math.min(this.#setting.shortestWorkMs, firedMs);
    if (this.#advance === "skipped") return NONE;
    this.timers.set();
    if (this.kinds.resent.length > 0 && (told !== state.told || executed !== state.executed))
      state.told = without(state.told, ...this.expiredAmong(state.told, messageIn));
    if (news === null) this.#questions = null;
    else if (this.#advance === "audited" && (this.#hasChanged || timers !== state.timers))
      this.#setting.skips.forbid(news.message.kind);
    if (this.leader !== state.leader && this.#onlyLeaderKeepsRequests) state.arrived = 0;
    state.view = this.view;
    state.leader = this.leader;
    return this.#outbox.length === 0 ? NONE : this.#outbox.splice(0);
  }

  protected override beginRound(): void {
    super.beginRound();
    if (this.#rounds === 0 && this.#news !== null) this.#misread();
  }

  #misread(): void {
    if (this.falseMemory === null) return;
    this.countChanges();
    if (this.#falseBelief !== null) this.remembered.falsify(this.falseMemory.misread);
  }

  protected override runAdvance(): void {
    if (this.#rounds++ === 0) this.#advance = this.#needOfAdvance();
    if (this.#advance === "skipped") return;
    if (this.#rounds > ROUNDS_MAX && !this.isExact) throw new RangeError("advance() does not come to rest");
    this.#misread();
    this.#questions = [];
    this.#asking = this.#questions;
    super.runAdvance();
    this.#asking = null;
  }

  #needOfAdvance(): "needed" | "skipped" | "audited" {
    const news = this.#news;
    if (news === null || this.#questions === null) return "needed";
    for (const question of this.#questions) if (isAffected(question, news, this.#hasEnough)) return "needed";
    if (this.#hasChanged || this.falseMemory !== null) return "needed";
    return !this.isExact && this.#setting.skips.allows(news.message.kind) ? "skipped" : "audited";
  }

  readonly #hasEnough = (tally: Tally, vote: Message) => this.#messages.votesFor(tally, vote) !== null;

  get #hasChanged(): boolean {
    return this.countChanges() > 0 || this.view !== this.state.view || this.leader !== this.state.leader;
  }

  get #falseBelief(): FalseMemory | null {
    return this.#outbox.length === 0 && this.#rounds <= FALSE_ROUNDS ? this.falseMemory : null;
  }

  protected countChanges(): number {
    if (this.remembered.save()) this.#changes += 1;
    return this.#changes;
  }

  get #onlyLeaderKeepsRequests(): boolean {
    const { tolerates, clientsAsk } = this.#setting.module;
    return tolerates !== "lies" && clientsAsk !== "all";
  }

  /** Whether a further request would stay at this replica. */
  get lacksRequests(): boolean {
    return this.state.arrived < this.#setting.requests.length && (this.leader === this.id || !this.#onlyLeaderKeepsRequests);
  }

  /** The timer that fires next. */
  get nextTimer(): Timer | null {
    let next: Timer | null = null;
    for (const timer of this.state.timers) if (!timer.fired && (next === null || timer.due < next.due)) next = timer;
    return next;
  }

  held(digest: string): Batch | null {
    const { fetched, executed, told, heard } = this.state;
    const batch = this.#setting.batches.find((each) => each.digest === digest);
    if (batch === undefined) return null;
    const carries = ({ parts }: Envelope) => parts.includes(batch);
    const isInMessage = Object.values(heard).some((all) => all.some(carries)) || told.some(({ envelope }) => carries(envelope));
    return isInMessage || partsIn([fetched, executed, this.remembered.all]).includes(batch) ? batch : null;
  }

  // The rest is what a protocol's code calls (`Replica` in core/src/runtime/one-file/interface.ts).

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

  tell(message: Message, to: number | null = null): void {
    const { told } = this.state;
    const last = this.replacedAmong(told, messageIn, message, to);
    if (last !== undefined && areEqual(last.envelope.message, message)) return;
    const post = { envelope: this.#setting.envelope(this.id, { ...message }, this.view), to, author: this.id };
    this.state.told = [...told.filter((each) => each !== last), post];
    this.#outbox.push(post);
    if (to === null || to === this.id) this.inbox.push(post.envelope);
    this.#changes += 1;
  }

  heard(fields: Fields): ReadonlyMap<number, Message> {
    const names = Object.keys(fields);
    const answer = this.#messages.find(fields, names);
    this.#asking?.push({ is: "heard", fields, names, answer });
    return answer;
  }

  protected hasFormed(tally: Tally, fields: Fields): boolean {
    return this.#messages.formed(tally, fields) !== null;
  }

  protected form(tally: Tally, fields: Fields, isUsable?: Filter): Certificate | null {
    const truth = this.#messages.form(tally, fields, isUsable);
    if (truth === null) this.#asking?.push({ is: "certificate", fields, tally });
    return this.#falseBelief?.certificate(tally, truth) ?? truth;
  }

  override waited(name: string, ms: number, round?: Round): boolean {
    if (this.#asking === null) this.#questions = null;
    return super.waited(name, ms, round);
  }

  fetch(digest: string): Batch | null {
    const known = digest === this.nothing.digest ? this.nothing : this.state.fetched.find((each) => each.digest === digest);
    if (known !== undefined) return known;
    const batch = this.held(digest);
    if (batch !== null) this.state.fetched = [...this.state.fetched, batch];
    if (batch === null) this.#asking?.push({ is: "batch" });
    if (batch === null && !this.state.wanted.includes(digest)) this.state.wanted = [...this.state.wanted, digest];
    return batch;
  }
}
