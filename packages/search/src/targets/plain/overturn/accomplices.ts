import type { Random } from "@bft/basics/random";
import { mapFields } from "@bft/core";
import type { Strategy } from "../../../driver/strategy.ts";
import { ballotOf } from "../ballots.ts";
import { type Cluster, NOBODY, type Step } from "../cluster.ts";
import type { Envelope, Post } from "../envelopes.ts";
import { type Delusions, drawFalseMemory } from "../false-memory.ts";
import type { Forger } from "../forgery/forger.ts";
import { PlainNode } from "../node.ts";
import { type Stance, type Stances, stronger } from "./stance.ts";

/** One twin for each liar. It follows the protocol, but with false memory wherever that lets it oppose the decision. */
export class Accomplices {
  readonly #cluster: Cluster;
  readonly #stances: Stances;
  readonly #random: Random;
  readonly #delusions: Delusions;
  readonly #tries: number;

  constructor(cluster: Cluster, strategy: Strategy, stances: Stances, { certificates }: Forger) {
    const { falseMemories } = strategy.tuning.overturn;
    this.#cluster = cluster;
    this.#stances = stances;
    this.#random = strategy.choice("false memories");
    this.#delusions = {
      rates: strategy.tuning.liars.misreads,
      certificates,
      isUnwelcome: (value) => stances.of(value) === "for",
    };
    this.#tries = this.#random.pick(falseMemories);
  }

  /** The twin takes the state of a correct replica, without the proposals and votes for the decision. */
  imitate(liar: number, model: PlainNode): void {
    const { nodes, roles } = this.#cluster;
    const isKept = (envelope: Envelope) =>
      !roles.setting.phases.includes(envelope.message.kind) || this.#stances.of(envelope) !== "for";
    const heard = mapFields(model.state.heard, (envelopes) => envelopes.filter(isKept));
    const state = { ...model.snapshot(), heard, told: [], first: model.preferredRequest };
    const twin = nodes[liar];
    if (twin) twin.load(state);
    else nodes[liar] = new PlainNode(roles.setting, liar, state);
  }

  /** Returns what the twin says. A vote needs no false memory, because the liars copy all useful votes anyway. */
  apply(step: Step): readonly Post[] {
    let truth = null as Stance | null;
    const said = this.#attempt(step, (posts) => {
      if (
        this.#tries > 0 &&
        (step.kind === "start" || posts.some(({ envelope }) => ballotOf(this.#cluster.roles.setting, envelope) === null))
      )
        truth = this.#stanceOf(posts);
      return truth === null || truth === "against";
    });
    if (said !== null || truth === null) return said ?? [];
    const isAgainst = (posts: readonly Post[]) => this.#stanceOf(posts) === "against";
    const isBetter = (posts: readonly Post[]) => this.#areAccepted(posts) && this.#stanceOf(posts) !== "for";
    return (
      this.#deluded(step, isAgainst) ??
      (truth === "for" ? this.#deluded(step, isBetter) : null) ??
      this.#attempt(step, () => true) ??
      []
    );
  }

  #deluded(step: Step, isWanted: (posts: readonly Post[]) => boolean): readonly Post[] | null {
    const twin = this.#cluster.node(step.to);
    for (let count = 0; count < this.#tries; count++) {
      twin.falseMemory = drawFalseMemory(this.#random, this.#delusions);
      const said = this.#attempt(step, isWanted);
      twin.falseMemory = null;
      if (said !== null) return said;
    }
    return null;
  }

  /** A twin that has executed the decision would be of no more use. The proof of another one goes to all replicas. */
  #attempt(step: Step, isWanted: (posts: readonly Post[]) => boolean): readonly Post[] | null {
    const { log } = this.#cluster;
    const { length } = log;
    const { seq, batch } = this.#stances;
    const said = this.#cluster.attempt(step, (twin) => twin.state.executed[seq - 1] !== batch && isWanted(log.slice(length)));
    return said && log.slice(length).map((post) => (post.to === NOBODY ? { ...post, to: null } : post));
  }

  #areAccepted(posts: readonly Post[]): boolean {
    return posts.length > 0 && posts.every(({ envelope }) => this.#cluster.isAccepted(envelope));
  }

  /** What follows a refused message, such as the twin's vote for its own proposal, is worthless. */
  #stanceOf(posts: readonly Post[]): Stance {
    let stance: Stance = "neutral";
    for (const { envelope } of posts) {
      if (!this.#cluster.isAccepted(envelope)) break;
      stance = stronger(stance, this.#stances.of(envelope));
    }
    return stance;
  }
}
