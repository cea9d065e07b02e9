import type { Random } from "@bft/basics/random";
import { getOrCreate } from "@bft/core";
import type { Strategy } from "../../driver/strategy.js";
import type { Source } from "../../tuning/adversary.js";
import type { Cluster } from "./cluster.js";
import { areEqual, type Envelope, type Post, votesIn } from "./envelopes.js";
import { Forger } from "./forgery/forger.js";
import { isPublic } from "./overheard.js";
import { corruptTwin } from "./twins.js";

/** A lie arrives at once, or just before or after the receiver's next timer fires. */
export type Timing = "now" | "before" | "after";

/** How the liars treat one kind of message for one receiver. Receivers with the same `forgery` get the same lie. */
type LieRule = Readonly<{ source: Source; echoed: number; timing: Timing; forgery: number | null }>;

interface LiarOptions {
  readonly strategy: Strategy;
  /** If the cluster is split, the side of each node. Each side then hears its own twin. */
  readonly sides: readonly number[] | null;
  /** The probability that the liars' votes of one kind wait for a timer. */
  readonly lateness: number;
}

/** What the liars do in one view. They draw one rule for each kind of message and receiver, when they first need it. */
export class Liars {
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #strategy: Strategy;
  readonly #send: (lie: Envelope, to: number, timing: Timing) => void;
  /** The probability that the liars falsify a kind of message. */
  readonly #forging: number;
  /** If not null, each receiver gets all kinds of messages from the same source. */
  readonly #sourceFor: readonly Source[] | null;
  /** Whether the liars second each vote of a correct replica, even for a forged proposal. */
  readonly #isEager: boolean;
  readonly #isTalkative: boolean;
  readonly #lateness: number;
  readonly #rules = new Map<string, readonly LieRule[]>();
  readonly #unheardBy = new Map<string, readonly number[]>();
  readonly #forgeries = [new Map<Envelope, Envelope | null>(), new Map<Envelope, Envelope | null>()];
  /** For each receiver, the messages that the liars have already used. */
  readonly #said: Envelope[][];
  #forger: Forger | null = null;

  constructor(
    cluster: Cluster,
    { strategy, sides, lateness }: LiarOptions,
    send: (lie: Envelope, to: number, timing: Timing) => void,
  ) {
    const { liars, forgeries } = strategy.tuning;
    const style = strategy.choice("style of lies");
    this.#cluster = cluster;
    this.#random = strategy.choice("forgeries");
    this.#strategy = strategy;
    this.#send = send;
    this.#said = cluster.nodes.map(() => []);
    this.#forging = style.pick(forgeries.rates);
    this.#lateness = lateness;
    this.#isEager = strategy.choice("eagerness").chance(liars.eager);
    this.#isTalkative = strategy.choice("talkative").chance(forgeries.talkative);
    const sourceForAll = style.chance(liars.oneTwin) ? style.pick(["first", "second"] as const) : null;
    const sourceFor = style.chance(liars.oneSourceEach)
      ? this.#forEachReplica(() => sourceForAll ?? style.pick(liars.sources))
      : null;
    this.#sourceFor = sides?.map((side) => (side === 0 ? "first" : "second")) ?? sourceFor;
    for (const twin of cluster.nodes)
      if (twin !== null && !cluster.isCorrect(twin.index)) corruptTwin(cluster, twin, strategy, () => this.#forge);
  }

  get #forge(): Forger {
    this.#forger ??= new Forger(this.#cluster, this.#random, this.#strategy.tuning);
    return this.#forger;
  }

  /** Whether a twin gets this message, which is addressed to it. */
  hears(twin: number, { message, from }: Envelope): boolean {
    const { correct, setting } = this.#cluster.roles;
    const name = `twin ${Number(twin >= setting.plan.replicas)} hears ${setting.ownerOf(message.kind)}`;
    const unheard = getOrCreate(this.#unheardBy, name, () => {
      const random = this.#strategy.choice(name);
      return random.chance(this.#strategy.tuning.liars.hearsAll) ? [] : random.sample(correct, random.pick([1, correct.length]));
    });
    return !unheard.includes(from);
  }

  /** Call this for each message of a correct replica or a twin. */
  overhear(post: Post): void {
    const cluster = this.#cluster;
    const { liars, correct, setting } = cluster.roles;
    const { envelope, to, author } = post;
    const isTwins = !cluster.isCorrect(author);
    if (liars.length === 0 || (!isTwins && !isPublic(post) && votesIn(envelope).length > 0)) return;
    const kind = setting.ownerOf(envelope.message.kind);
    const rules = getOrCreate(this.#rules, kind, () => this.#drawRules(kind));
    let copies: readonly Envelope[] | null = isTwins ? [envelope] : null;
    for (const receiver of correct) {
      const rule = rules[receiver] as LieRule;
      if ((to !== null && to !== receiver && rule.source !== "any") || !this.#uses(rule, author, receiver)) continue;
      copies ??= liars.map((liar) => setting.envelope(liar, envelope.message, envelope.view));
      for (const copy of copies) {
        const said = this.#said[receiver] as Envelope[];
        const isSame = ({ from, message }: Envelope) => from === copy.from && areEqual(message, copy.message);
        if (!cluster.isAccepted(copy) || said.some(isSame)) continue;
        said.push(copy);
        const lie = rule.forgery === null || setting.isRelay(kind) ? copy : this.#forgery(copy, rule.forgery);
        for (const part of lie === copy ? [lie] : setting.withSignedPart(lie)) this.#send(part, receiver, rule.timing);
      }
    }
  }

  #uses({ source, echoed }: LieRule, author: number, receiver: number): boolean {
    if (source === "any") return true;
    if (this.#cluster.isCorrect(author))
      return source === "mirror" ? author === receiver : source === "echo" && author === echoed;
    const twin = author < this.#cluster.roles.setting.plan.replicas ? "first" : "second";
    return source === twin;
  }

  /** Receivers with the same `variant` get the same lie. */
  #forgery(truth: Envelope, variant: number): Envelope {
    const known = this.#forgeries[variant] as Map<Envelope, Envelope | null>;
    return getOrCreate(known, truth, () => this.#forge.instead(truth)) ?? truth;
  }

  #drawRules(kind: string): readonly LieRule[] {
    const random = this.#strategy.choice(`lies about ${kind}`);
    const { plan, module } = this.#cluster.roles.setting;
    const { liars, forgeries } = this.#strategy.tuning;
    const isVote = (module.phases?.indexOf(kind) ?? 0) > 0;
    const isProposal = kind === module.phases?.[0];
    const isForged = random.chance(this.#forging * (isVote ? 1 : forgeries.ofOthers) + (isProposal ? forgeries.ofProposals : 0));
    const lateness = this.#lateness * (isVote ? 1 : liars.latenessOfOthers);
    const late = () => (random.chance(liars.beforeTimer) ? "before" : "after");
    const draw = (): LieRule => ({
      source: random.pick(liars.sources),
      echoed: this.#cluster.afterLeader(random.below(plan.replicas)),
      timing: random.chance(lateness) ? late() : "now",
      forgery: isForged && random.chance(forgeries.deceive) ? random.below(2) : null,
    });
    const forAll = random.chance(liars.sameForAll) ? draw() : null;
    return this.#forEachReplica((id) => {
      const rule = forAll ?? draw();
      if (isVote && this.#isEager) return { ...rule, source: "any", forgery: null };
      return this.#sourceFor === null ? rule : { ...rule, source: this.#sourceFor[id] as Source };
    });
  }

  /** Draws for the leader first, so that a strategy means the same in each view. The result is ordered by ids. */
  #forEachReplica<T>(draw: (id: number) => T): readonly T[] {
    const drawn: T[] = [];
    for (const id of this.#cluster.fromLeader) drawn[id] = draw(id);
    return drawn;
  }

  /** What a replica gets that must not see this vote. In some protocols, it can't time out without enough votes. */
  abstention(vote: Envelope): Envelope | null {
    return this.#forge.abstention(vote);
  }

  /** Sometimes sends messages that no rule has asked for. */
  sendUnasked(view: number): void {
    const rate = this.#forging * this.#strategy.tuning.forgeries.unasked;
    while (this.#cluster.roles.liars.length > 0 && this.#random.chance(rate)) this.#sendOne(view);
  }

  /** Call this after each event of a view before GST. */
  afterEvent(view: number): void {
    if (!this.#isTalkative || this.#cluster.roles.liars.length === 0) return;
    if (this.#random.chance(this.#strategy.tuning.forgeries.afterEvent)) this.#sendOne(view);
  }

  #sendOne(view: number): void {
    const random = this.#random;
    const { toAll } = this.#strategy.tuning.forgeries;
    const { liars, correct } = this.#cluster.roles;
    const lie = this.#forge.proofOrUnasked(random.pick(liars), view);
    if (lie === null) return;
    const receivers = random.chance(toAll) ? correct : random.sample(correct, 1 + random.below(correct.length));
    for (const copy of this.#forge.fromAll(lie)) for (const receiver of receivers) this.#send(copy, receiver, "now");
  }
}
