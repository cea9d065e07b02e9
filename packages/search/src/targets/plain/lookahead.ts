import { getOrCreate, sum } from "@bft/core";
import type { Random } from "@bft/lies";
import type { Strategy } from "../../driver/strategy.js";
import type { Tuning } from "../../tuning/table.js";
import { ballotOf, countOf } from "./ballots.js";
import type { Cluster } from "./cluster.js";
import { areEqual, type Ballot, type Envelope, votesIn } from "./envelopes.js";
import { Forger } from "./forger.js";
import type { PlainNode } from "./node.js";

/** A liar's message, and the correct replica that gets it. */
export type Lie = Readonly<{ envelope: Envelope; to: number }>;

/**
 * Liars that look one step ahead. They wait until the correct replicas have nothing left to do, try many forgeries on
 * copies of them, and send the one that does the most harm.
 */
export class Lookahead {
  /** Whether a replica has got a forgery that it takes for the truth. */
  hasCollision = false;
  readonly #cluster: Cluster;
  readonly #present: readonly number[];
  readonly #random: Random;
  readonly #tuning: Tuning["lookahead"];
  readonly #forger: Forger;
  /** What the liars would have said, by kind. */
  readonly #held = new Map<string, Lie[]>();
  /** Each kind is forged once in a view. Later messages of that kind would take the forgery back. */
  readonly #isForged = new Map<string, boolean>();
  #hasTriedUnasked = false;

  /** @param present the correct replicas that take part in the view */
  constructor(cluster: Cluster, strategy: Strategy, present: readonly number[]) {
    this.#cluster = cluster;
    this.#present = present;
    this.#random = strategy.choice("lookahead");
    this.#tuning = strategy.tuning.lookahead;
    this.#forger = new Forger(cluster, this.#random, strategy.tuning);
  }

  hold(lie: Lie): void {
    getOrCreate(this.#held, lie.envelope.message.kind, () => []).push(lie);
  }

  /** Call this whenever no message is on its way. Returns what the liars say next, if anything. */
  next(view: number): readonly Lie[] {
    for (const [kind, truths] of this.#held) {
      this.#held.delete(kind);
      if (this.#isForged.get(kind) === true) continue;
      const lies = this.#isForged.has(kind) ? [] : this.#chosen(this.#forgeriesOf(truths), truths);
      this.#isForged.set(kind, lies.length > 0);
      return [...lies, ...truths.filter((truth) => lies.every(({ to }) => to !== truth.to))];
    }
    if (this.#hasTriedUnasked) return [];
    this.#hasTriedUnasked = true;
    return this.#chosen(this.#unasked(view), []);
  }

  /** A forgery can be changed again, because some lies need several false fields. */
  #forgeriesOf(truths: readonly Lie[]): readonly Envelope[] {
    const { ofLeader, ofOthers } = this.#tuning.forgeries;
    const { phases } = this.#cluster.roles.setting;
    const all = [...new Set(truths.map(({ envelope }) => envelope))];
    const leads = all.some(({ from, message }) => message.kind === phases[0] || from === this.#leader);
    for (let count = leads ? ofLeader : ofOthers; count > 0; count--) {
      const lie = this.#forger.instead(this.#random.pick(all));
      if (lie !== null && !all.some(({ message }) => areEqual(message, lie.message))) all.push(lie);
    }
    return all;
  }

  #unasked(view: number): readonly Envelope[] {
    const { liars } = this.#cluster.roles;
    const liar = liars.includes(this.#leader) ? this.#leader : this.#random.pick(liars);
    const lies = Array.from({ length: this.#tuning.forgeries.unasked }, () => this.#forger.proofOrUnasked(liar, view));
    return lies.filter((lie) => lie !== null);
  }

  get #leader(): number {
    const nodes = this.#present.map((id) => this.#cluster.node(id));
    return nodes.reduce((a, b) => (b.view > a.view ? b : a)).leader ?? 0;
  }

  #chosen(candidates: readonly Envelope[], truths: readonly Lie[]): readonly Lie[] {
    const random = this.#random;
    const worst = this.#worstOf(candidates);
    if (worst.length > 0 || candidates.length === 0 || !random.chance(this.#tuning.anyway)) return worst;
    const to = random.pick(this.#present);
    const truth = truths.find((each) => each.to === to)?.envelope;
    const collisions = truth === undefined ? [] : this.#collisions(candidates, truth, this.#cluster.node(to));
    this.hasCollision ||= collisions.length > 0;
    return [{ envelope: random.pick(collisions.length > 0 ? collisions : candidates), to }];
  }

  /** The forgeries that get the same answer as the truth. Votes that count together then mean different things. */
  #collisions(candidates: readonly Envelope[], truth: Envelope, node: PlainNode): readonly Envelope[] {
    const answerTo = (lie: Envelope) => (node.tryOut([lie], 0)?.said ?? []).map(({ envelope }) => envelope.content).join();
    const usual = answerTo(truth);
    return usual === "" ? [] : candidates.filter((lie) => lie.content !== truth.content && answerTo(lie) === usual);
  }

  /** Empty if none does any harm. */
  #worstOf(candidates: readonly Envelope[]): readonly Lie[] {
    const cluster = this.#cluster;
    const { full } = countOf(cluster);
    if (full.length === 0) return [];
    const nodes = this.#random.sample(this.#present, this.#tuning.replicas).map((id) => cluster.node(id));
    let worst: readonly Envelope[] = [];
    let most = 0;
    for (const candidate of this.#random.sample(candidates, candidates.length)) {
      const lies = this.#forger.fromAll(candidate);
      const harm = sum(nodes, (node) => this.#harmOf(lies, node, full));
      if (harm > most) [worst, most] = [lies, harm];
    }
    return worst.flatMap((envelope) => this.#present.map((to) => ({ envelope, to })));
  }

  /** @param full the ballots that have had enough votes */
  #harmOf(lies: readonly Envelope[], node: PlainNode, full: readonly Ballot[]): number {
    const { harm } = this.#tuning;
    const trial = node.tryOut(lies, 0);
    if (trial === null) return 0;
    const contradicts = (seq: number, batch: string) => (this.#executedAt(seq) ?? batch) !== batch;
    if (trial.node.state.executed.some(({ digest }, i) => contradicts(i + 1, digest))) return harm.fork;
    const votes = trial.said.flatMap(({ envelope }) => ballotOf(this.#cluster.roles.setting, envelope) ?? []);
    const isAgainstDecision = ({ seq, batch, ancestors }: Ballot) =>
      contradicts(seq, batch) || ancestors.some((each, i) => each !== undefined && contradicts(i + 1, each));
    if (votes.some(isAgainstDecision)) return harm.againstDecision;
    const isRival = ({ seq, batch }: Ballot) =>
      this.#executedAt(seq) === undefined && (full.findLast((ballot) => ballot.seq === seq)?.batch ?? batch) !== batch;
    return votes.some(isRival) ? harm.againstQuorum : 0;
  }

  /** The digest of the batch that some correct replica has executed with this number. */
  #executedAt(seq: number): string | undefined {
    const cluster = this.#cluster;
    const id = cluster.roles.correct.find((each) => cluster.node(each).executed >= seq);
    return id === undefined ? undefined : cluster.node(id).state.executed[seq - 1]?.digest;
  }
}

/** Whether a certificate in a liar's message would make a correct replica execute what only others have so far. */
export function spreadsDecision(cluster: Cluster, envelope: Envelope, to: number): boolean {
  if (cluster.isCorrect(envelope.from) || !cluster.isCorrect(to) || votesIn(envelope).length === 0) return false;
  const node = cluster.node(to);
  const [decider] = cluster.ahead;
  const secret = decider === undefined ? undefined : cluster.node(decider).state.executed[node.executed];
  if (secret === undefined) return false;
  const after = node.tryOut([envelope], 0)?.node.state;
  if (after === undefined) return false;
  const fetchesIt = after.wanted.includes(secret.digest) && !node.state.wanted.includes(secret.digest);
  return fetchesIt || after.executed[node.executed] === secret;
}
