import { type Digest, type ReplicaId, replicaPrincipal, type SeqNum } from "../../../base/ids.ts";
import { spendOnBytes } from "../../recovery/budget.ts";
import { MEMORY_BOUNDS } from "../../replication/memory-bounds.ts";
import { DAG_POSITION } from "../../replication/replicated-state.ts";
import type { Message } from "../interface.ts";
import type { RuntimeReason } from "../replica/drop-reasons.ts";
import { type Recovered, stepRecord } from "../replica/log.ts";
import { codec, type ProtocolMessage, type RuntimeRecord } from "../replica/messages.ts";
import type { Reader } from "../replica/reader.ts";
import type { RuntimeState } from "../replica/state.ts";
import type { SignedVote } from "../replica/values.ts";
import { type AnyBlock, batchIn } from "./block.ts";
import { FETCH_TIMER, LINKS_OFFERED_MAX, type LinkMessage } from "./messages.ts";
import { isNeedless, positionIn } from "./position.ts";
import { readBlock } from "./reading.ts";
import { DagReport, type LeaderOf } from "./report.ts";
import { isValidRoute, type Route, routeOnward } from "./route.ts";
import { BlockStore, recordOf } from "./store.ts";
import { Surplus } from "./surplus.ts";
import { Waiting } from "./waiting.ts";

/** The timer runs for this share of the time that a leader gets. */
const TIMER_SHARE = 1 / 32;
/** Signing an answer costs as much as sending so many bytes. */
const SIGNING_BYTES = 4 << 10;

/** What this file needs from the protocol's code. */
export interface LinkRules {
  readonly reader: Reader;
  accepts(message: Message, from: number): boolean;
  readonly leaderOf: LeaderOf;
}

type Signature = Omit<SignedVote, "message">;

/**
 * Gets the blocks of one epoch to the protocol, each after all that it links to (docs/protocols/idioms.md).
 *
 *   arrives -> `receive` -> Waiting -> `admit` -> BlockStore -> the rules -> `keep` -> log and trace
 *                              |
 *                              +-> `fetch-blocks` to the sender -> `fetched-block` -> `receive`
 */
export class Links {
  readonly store: BlockStore;
  readonly report: DagReport;
  readonly waiting: Waiting;
  readonly #r: RuntimeState;
  readonly #rules: LinkRules;
  readonly #surplus: Surplus;
  /**
   * The blocks of the previous epoch, until a stable checkpoint has passed its end. They are the only proof of its last
   * commits. Older epochs need none: a quorum has worked in the previous one, so there are enough witnesses.
   */
  #ended: BlockStore | null;
  /** The seats whose blocks had to be fetched in this status interval. It is not worth waiting for their next ones. */
  readonly #withholding = new Set<number>();
  #isTimerRunning = false;
  /** How many offers each replica has got. If the blocks do not fit into one, their parts take turns. */
  readonly #pages = new Map<ReplicaId, number>();

  /** @param previous the blocks of the epoch that has just ended, or null after a restart */
  constructor(r: RuntimeState, saved: Recovered["blocks"], previous: BlockStore | null, rules: LinkRules) {
    const storeOf = (epoch: number) => new BlockStore(r, epoch, saved.get(epoch) ?? []);
    const ending = r.decisions.get(r.state.epoch.start);
    this.#ended = ending === undefined ? null : (previous ?? storeOf(ending.epoch));
    this.#r = r;
    this.#rules = rules;
    this.store = storeOf(r.state.epoch.number);
    this.waiting = new Waiting(this.store.dag, r.config);
    this.#surplus = new Surplus(r, this.store.dag);
    this.report = new DagReport(r, this.store.dag, rules.leaderOf);
  }

  /** For a block whose author's signature is valid. @throws whatever `accepts` throws */
  receive(
    own: ProtocolMessage,
    { from, payload, signature }: Signature,
    sender: ReplicaId,
    route: Route = [],
  ): RuntimeReason | null {
    const { dag } = this.store;
    const block = readBlock(this.#r, this.#rules.reader, own, from);
    if (block === null) return "malformed";
    if (!this.#rules.accepts(block.message, from)) return "refused";
    if (!dag.lacks(block)) return dag.blocks.has(block.id) ? "duplicate" : "below-window";
    if (!isValidRoute(this.#r, block.id, from, route)) return "malformed";
    const arrived = { block, vote: { from, message: block.message, payload, signature }, sender, route };
    if (!this.store.hasRoomFor(arrived)) return "rival-block";
    if (!this.#surplus.allows(arrived)) return "surplus-block";
    const isFetched = sender !== from;
    if (isFetched) this.#withholding.add(block.from);
    const missing = block.links.filter((link) => dag.lacks(link));
    this.waiting.add(arrived, missing);
    if (missing.length === 0) return null;
    const urgent = missing.filter((link) => isFetched || this.#withholding.has(link.from));
    this.#ask(sender, this.waiting.askFirst(sender, urgent));
    this.#startTimer();
    return null;
  }

  /** @throws whatever `accepts` throws */
  onMessage(message: Exclude<LinkMessage, { kind: "executed-block" }>, sender: ReplicaId): RuntimeReason | null {
    if (message.kind === "fetched-block")
      return this.#onFetched(
        { from: message.author, payload: message.payload, signature: message.signature },
        sender,
        message.route,
      );
    if (message.kind === "fetch-blocks") this.#answer(message.ids, sender);
    else {
      this.waiting.noteOffer(sender, message.links);
      this.#ask(sender, this.waiting.askFirst(sender, message.links));
      if (message.links.some((link) => this.store.dag.lacks(link))) this.#startTimer();
    }
    return null;
  }

  #onFetched(signed: Signature, sender: ReplicaId, route: Route): RuntimeReason | null {
    const { config, ports, linkedKinds } = this.#r;
    const decoded = codec.decode(signed.payload);
    const own = decoded.ok && decoded.message.kind === "own" ? decoded.message : null;
    if (own === null || !linkedKinds.has(own.name) || signed.from >= config.replicas) return "malformed";
    if (own.epoch !== this.store.epoch) return own.epoch < this.store.epoch ? "earlier-epoch" : "later-epoch";
    const isSigned = ports.verify(replicaPrincipal(signed.from as ReplicaId), signed.payload, signed.signature);
    return isSigned ? this.receive(own, signed, sender, route) : "malformed";
  }

  #answer(ids: readonly string[], asker: ReplicaId): void {
    const r = this.#r;
    for (const { vote, block, route } of [...new Set(ids)].flatMap((id) => this.store.find(id) ?? this.#ended?.find(id) ?? [])) {
      const { from: author, payload, signature } = vote;
      if (!spendOnBytes(r, asker, payload.length + SIGNING_BYTES)) return;
      // After a power failure, this replica must not sign the same route for a rival.
      if (r.isUnsynced) r.save(stepRecord(r, { memory: [], told: [], decisions: [] }), { sync: true });
      r.isUnsynced = false;
      r.send(
        asker,
        r.sign({ kind: "fetched-block", author, payload, signature, route: routeOnward(r, block.id, author, route) }),
      );
    }
  }

  /**
   * Moves the blocks that lack nothing into the DAG. The rules must see them next.
   * @param round the protocol's own round
   */
  admit(round: number): readonly SignedVote[] {
    const { store } = this;
    store.follow();
    const admitted: SignedVote[] = [];
    for (const arrived of this.waiting.complete(Math.max(round, store.dag.committed) + MEMORY_BOUNDS.blocks.also.roundsAhead)) {
      if (!store.dag.lacks(arrived.block) || !store.hasRoomFor(arrived) || !this.#surplus.allows(arrived)) continue;
      this.#surplus.count(arrived);
      store.add(arrived);
      admitted.push(arrived.vote);
    }
    return admitted;
  }

  /**
   * Call this after the rules have run, and before their step is saved. That step has this replica's own blocks, and is
   * synced if anything depends on the others.
   * @returns its own blocks, which traces must show only after that
   */
  keep(): readonly AnyBlock[] {
    const r = this.#r;
    const fresh = this.store.keep();
    for (const arrived of fresh) {
      if (arrived.sender === r.self) continue;
      this.report.onAdded(arrived.block);
      r.save(recordOf(arrived), { sync: false });
      r.isUnsynced = true;
      const batch = batchIn(arrived.block);
      if (batch !== null) r.written.add(batch.digest);
    }
    return fresh.filter(({ sender }) => sender === r.self).map(({ block }) => block);
  }

  /** Call this before the position of a decision enters the replicated state. */
  onPosition(text: string): void {
    const before = positionIn(this.#r.state.tree.get(DAG_POSITION), this.store.epoch).leader.round;
    const { leader } = positionIn(text, this.store.epoch);
    if (leader.round > before) this.report.onCommitted(before, leader);
  }

  /**
   * Tells a replica that is stuck which blocks this one has, parents first. Following links is not enough: a commit can
   * rest on a liar's block to which nothing links.
   */
  offer(to: ReplicaId, executed: SeqNum): void {
    const r = this.#r;
    const store = executed < r.state.epoch.start ? this.#ended : this.store;
    if (store === null || executed < r.stable.seq) return;
    const { dag, epoch, stablePosition } = store;
    const decision = r.decisions.get(Math.min(executed, r.lastExecuted) as SeqNum);
    const position = decision === undefined ? stablePosition : positionIn(decision.position, epoch);
    const useful = [...dag.blocks.values()].filter((block) => !isNeedless(position, block));
    if (useful.length === 0) return;
    const page = this.#pages.get(to) ?? 0;
    this.#pages.set(to, page + 1);
    const first = (page % Math.ceil(useful.length / LINKS_OFFERED_MAX)) * LINKS_OFFERED_MAX;
    const links = useful
      .slice(first, first + LINKS_OFFERED_MAX)
      .map(({ round, from, id }) => ({ round, from, id: id as Digest }));
    r.send(to, r.sign({ kind: "have-blocks", links }));
  }

  /** Call this when a checkpoint has become stable. */
  discard(): void {
    if (this.#r.stable.seq >= this.#r.state.epoch.start) this.#ended = null;
    this.#ended?.discard();
    this.store.discard();
  }

  /** What must stay in the log after a stable checkpoint. */
  records(): readonly RuntimeRecord[] {
    return [...(this.#ended?.records() ?? []), ...this.store.records()];
  }

  onInterval(): void {
    this.#withholding.clear();
    this.#surplus.onInterval();
    this.waiting.onInterval();
    if (!this.#isTimerRunning) this.onTimer(FETCH_TIMER);
  }

  /** Returns false if the timer is another one. */
  onTimer(timer: string): boolean {
    if (timer !== FETCH_TIMER) return false;
    this.#isTimerRunning = false;
    for (const [sender, ids] of this.waiting.overdue()) this.#ask(sender, ids);
    if (this.waiting.hasMissed) this.#startTimer();
    return true;
  }

  #startTimer(): void {
    if (this.#isTimerRunning) return;
    this.#isTimerRunning = true;
    this.#r.emit({
      kind: "start-timer",
      timer: FETCH_TIMER,
      delayMs: Math.ceil(TIMER_SHARE * this.#r.config.viewChangeTimeoutMs),
    });
  }

  #ask(sender: ReplicaId, ids: readonly string[]): void {
    if (ids.length > 0) this.#r.send(sender, this.#r.sign({ kind: "fetch-blocks", ids: ids as readonly Digest[] }));
  }
}
