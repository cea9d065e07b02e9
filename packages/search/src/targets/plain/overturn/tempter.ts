import type { Random } from "@bft/basics/random";
import { without } from "@bft/core";
import type { Strategy } from "../../../driver/strategy.ts";
import { ballotOf } from "../ballots.ts";
import type { Cluster } from "../cluster.ts";
import type { Envelope } from "../envelopes.ts";
import type { Forger } from "../forgery/forger.ts";
import type { PlainNode } from "../node.ts";
import type { Stances } from "./stance.ts";

/** What a lie does to a replica, from the least to the most. */
const EFFECTS = ["helps the decision", "none", "stored", "answered", "opposes", "forks"] as const;
type Effect = (typeof EFFECTS)[number];

/** Tries forgeries on copies of the replicas, and looks for one that makes them oppose the decision. */
export class Tempter {
  readonly #cluster: Cluster;
  readonly #strategy: Strategy;
  readonly #stances: Stances;
  readonly #forger: Forger;
  readonly #random: Random;
  readonly #count: number;

  constructor(cluster: Cluster, strategy: Strategy, stances: Stances, forger: Forger) {
    this.#cluster = cluster;
    this.#strategy = strategy;
    this.#stances = stances;
    this.#forger = forger;
    this.#random = strategy.choice("temptations");
    this.#count = this.#random.pick(strategy.tuning.overturn.forgeries);
  }

  /** The best lie, from each liar that may tell it. @param offered lies that compete with the drawn ones */
  liesFor(nodes: readonly PlainNode[], offered: readonly (readonly Envelope[])[] = []): readonly Envelope[] {
    const random = this.#random;
    const tried: Envelope[] = [];
    let best: readonly Envelope[] = [];
    let most = EFFECTS.indexOf(random.chance(this.#strategy.tuning.overturn.anyway) ? "none" : "answered");
    const weigh = (lies: readonly Envelope[], node: PlainNode) => {
      const effect = EFFECTS.indexOf(this.#effectOf(lies, node));
      if (effect > most) [best, most] = [lies, effect];
    };
    for (const lies of offered) weigh(lies, random.pick(nodes));
    const leads = nodes.some(({ leader }) => this.#cluster.roles.liars.includes(leader as number));
    for (let count = this.#count * (leads ? this.#strategy.tuning.overturn.ofLeader : 1); count > 0; count--) {
      const node = random.pick(nodes);
      const lie = this.#forgery(node, tried);
      if (lie === null || tried.some(({ content }) => content === lie.content)) continue;
      tried.push(lie);
      if (this.#stances.of(lie) === "for") continue;
      weigh(this.#forger.fromAll(lie), node);
    }
    return best;
  }

  /** The liars' votes for nil or a rival, in place of this one. A replica can need any votes to give up on a view. */
  dissentFrom(vote: Envelope): readonly Envelope[] {
    const { setting, liars } = this.#cluster.roles;
    if (liars.length === 0 || ballotOf(setting, vote) === null) return [];
    const rival = this.#strategy.choice("rival").pick(without(setting.batches, this.#stances.batch));
    const own = setting.envelope(liars[0] as number, vote.message, vote.view);
    const bare = this.#forger.bare(own);
    const lie = bare !== null && ballotOf(setting, bare) === null ? bare : this.#forger.about(own, rival);
    return lie === null || this.#stances.of(lie) === "for" ? [] : this.#forger.fromAll(lie);
  }

  /** Begins with a proposal if a liar leads, with something that was said lately, or with an earlier forgery. */
  #forgery({ view, leader }: PlainNode, tried: readonly Envelope[]): Envelope | null {
    const random = this.#random;
    const { roles, log, overheard } = this.#cluster;
    const { liars, setting } = roles;
    const liar = liars.find((id) => id === leader) ?? random.pick(liars);
    if (random.chance(this.#strategy.tuning.overturn.justify)) {
      const kind = liar === leader && random.pick([true, false]) ? setting.phases[0] : random.pick(setting.kindsWithProofs);
      const model = random.pick(overheard.ofKind(kind ?? "").filter((each) => this.#stances.of(each) !== "neutral"));
      if (model !== undefined)
        return this.#forger.justified(liar, model.message, view, (lie) => this.#stances.of(lie) === "against");
    }
    const own =
      setting.module.addedKinds === undefined ? log : log.filter(({ envelope }) => !setting.isRelay(envelope.message.kind));
    const recent = own.slice(-this.#strategy.tuning.forgeries.recent).map(({ envelope }) => envelope);
    const proposals = liar === leader ? overheard.ofKind(setting.phases[0] ?? "").slice(-1) : [];
    const model = random.pick(random.pick([proposals, proposals, recent, tried]));
    if (model === undefined) return this.#forger.proofOrUnasked(liar, view);
    return this.#forger.instead(setting.envelope(liar, model.message, model.view));
  }

  #effectOf(lies: readonly Envelope[], node: PlainNode): Effect {
    const trial = node.tryOut(lies, 0);
    if (trial === null) return "none";
    const { seq, batch } = this.#stances;
    const executed = trial.node.state.executed[seq - 1];
    if (executed !== undefined) return executed === batch ? "helps the decision" : "forks";
    const stances = trial.said.map(({ envelope }) => this.#stances.of(envelope));
    if (stances.includes("against")) return "opposes";
    if (stances.includes("for")) return "helps the decision";
    if (stances.length > 0 || trial.node.snapshot().memory !== node.snapshot().memory) return "answered";
    return this.#stances.of(lies[0]) === "against" ? "stored" : "none";
  }
}
