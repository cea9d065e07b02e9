import type { Random } from "@bft/basics/random";
import { getOrCreate, groupBy } from "@bft/core";
import type { Hearing } from "../../../tuning/plain.ts";
import type { Tuning } from "../../../tuning/table.ts";
import type { Cluster } from "../cluster.ts";
import type { Envelope } from "../envelopes.ts";
import type { Forger } from "../forgery/forger.ts";
import type { PlainNode } from "../node.ts";
import { isNewsTo, type Statement, type Topic } from "./topics.ts";

/** What the moves of one try share. */
export type Stage = Readonly<{ cluster: Cluster; random: Random; tuning: Tuning["smallSteps"]; forger(): Forger }>;

/** What a replica is to get: messages of correct replicas, each with its evidence, and what the liars add. */
export type Portion = Readonly<{ hearing: Hearing; truths: readonly Statement[]; lies: readonly Envelope[]; timesOut: boolean }>;

/** Replicas that are treated alike. The liars tell them `opinion`, or else repeat what each has said itself. */
type Camp = Readonly<{ hearing: Hearing; opinion: Envelope | null; timesOut: boolean }>;

const UNDISTURBED: Camp = { hearing: "all", opinion: null, timesOut: false };

/**
 * Divides the replicas into camps that hear different things about one topic. An opinion is a message without its
 * sender: one that somebody has sent, or one that the liars invent. So a split needs no knowledge of the protocol, yet
 * it can express an equivocating leader, a quorum that only one replica sees, and a report that a leader doesn't get.
 */
export class Split {
  readonly #stage: Stage;
  readonly #topic: Topic;
  readonly #camps = new Map<number, Camp>();
  readonly #copies = new Map<string, readonly Envelope[]>();

  /**
   * @param hearings one for each camp. Without any, all replicas hear everything.
   * @param replicas in the order in which they join the camps
   */
  constructor(stage: Stage, topic: Topic, hearings: readonly Hearing[], replicas: readonly number[]) {
    this.#stage = stage;
    this.#topic = topic;
    if (hearings.length === 0) return;
    const { random, tuning } = stage;
    const opinions = this.#opinions();
    const camps = hearings.map((hearing): Camp => {
      const hasOpinion = hearing === "one opinion" || hearing === "any quorum";
      let opinion = hasOpinion ? opinions.next().value : undefined;
      const agrees = topic.statements.some(({ envelope }) => envelope.gist === opinion?.gist);
      if (hearing === "any quorum" && agrees && random.chance(tuning.dissent)) opinion = opinions.next().value ?? opinion;
      return { hearing, opinion: opinion ?? null, timesOut: random.chance(tuning.thenTimer) };
    });
    const isBalanced = camps.length !== 2 || random.chance(tuning.balanced);
    const firstSize = random.pick([1, 1, replicas.length - 1]);
    for (const [place, id] of replicas.entries())
      this.#camps.set(id, camps[isBalanced ? place % camps.length : Number(place >= firstSize)] as Camp);
    if (random.chance(tuning.choosyTwins))
      for (const liar of stage.cluster.roles.liars) this.#camps.set(liar, { ...UNDISTURBED, hearing: "any quorum" });
  }

  /** Different opinions in random order. Only those that are asked for are forged. */
  *#opinions(): Generator<Envelope, undefined> {
    const { cluster, random, tuning, forger } = this.#stage;
    const { setting, liars } = cluster.roles;
    const said = [...groupBy(this.#topic.statements, ({ envelope }) => envelope.gist).values()].map(([first]) => first.envelope);
    const sources = said.map((opinion) => (): Envelope | null => opinion);
    const [model] = liars.length > 0 && !setting.isRelay(this.#topic.kind) ? this.#copiesOf(random.pick(said)) : [];
    if (model !== undefined) {
      sources.push(() => forger().bare(model), ...setting.batches.map((batch) => () => forger().about(model, batch)));
      const forged = random.chance(tuning.forgery) ? forger().instead(model) : null;
      if (forged !== null) yield forged;
    }
    const gists = new Set<string>();
    for (const source of random.sample(sources, sources.length)) {
      const opinion = source();
      if (opinion === null || gists.has(opinion.gist)) continue;
      gists.add(opinion.gist);
      yield opinion;
    }
  }

  /** The opinion as a message of each liar that may send it. */
  #copiesOf({ gist, message, view }: Envelope): readonly Envelope[] {
    const { cluster } = this.#stage;
    const { setting, liars } = cluster.roles;
    return getOrCreate(this.#copies, gist, () =>
      liars
        .map((liar) => setting.envelope(liar, message, view))
        .filter((copy) => cluster.isAccepted(copy) && cluster.overheard.allows(copy))
        .flatMap((copy) => setting.withSignedPart(copy)),
    );
  }

  /** Null if the replica gets nothing. */
  portionFor(node: PlainNode): Portion | null {
    const { cluster, random } = this.#stage;
    const { hearing, opinion, timesOut } = this.#camps.get(node.id) ?? UNDISTURBED;
    const addressed = this.#topic.statements.filter(({ to }) => (to ?? node.id) === node.id);
    const [first] = addressed;
    if (hearing === "nothing" || first === undefined) return null;
    const ofCorrect = addressed.filter(({ envelope }) => cluster.isCorrect(envelope.from));
    const own = addressed.findLast(({ envelope }) => envelope.from === node.id);
    const favoured = opinion ?? (own ?? ofCorrect[0] ?? first).envelope;
    const isOneSided = hearing === "one opinion" || hearing === "own opinion";
    const truths = ofCorrect.filter((each) => isNewsTo(node, each) && (!isOneSided || each.envelope.gist === favoured.gist));
    const lies = this.#copiesOf(favoured).filter((lie) => lie.from !== node.id && !node.hasHeard(lie));
    return { hearing, truths: hearing === "all" ? truths : random.sample(truths, truths.length), lies, timesOut };
  }
}
