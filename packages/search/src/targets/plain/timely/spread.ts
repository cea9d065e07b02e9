import type { Random } from "@bft/basics/random";
import { getOrCreate, groupBy } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import type { Freedom } from "../../../driver/freedoms.js";
import type { Tuning } from "../../../tuning/table.js";
import { Cluster, type Ending, NOBODY, type Snapshot, type Step } from "../cluster.js";
import type { Envelope } from "../envelopes.js";
import type { PlainNode } from "../node.js";
import { Stances } from "../overturn/stance.js";
import { Repertoire } from "./repertoire.js";

/** A replica hears what speaks for one batch, or only what speaks for none, or nothing at all. */
type Camp = Stances | "nil" | "asleep";

/**
 * An adversary whose goal is a dead end. It puts the replicas into camps, and gives each one only what speaks for its
 * camp: messages that it has missed, the liars' copies of them, and lies. It takes back each execution. So the replicas
 * end in different phases, views and values, and the liars can then fall silent.
 */
export class Spread {
  readonly #cluster: Cluster;
  readonly #from: Snapshot;
  readonly #random: Random;
  readonly #tuning: Tuning["spread"];
  readonly #repertoire: Repertoire;
  readonly #sides: readonly Stances[];
  /** For each replica, the contents that it has been offered. */
  readonly #offered = new Map<number, Set<string>>();
  readonly #choices = new Map<string, boolean>();

  constructor(from: Snapshot, random: Random, tuning: Tuning) {
    const { setting, correct } = from.roles;
    this.#cluster = new Cluster(from, true);
    this.#cluster.nodes.fill(null, setting.plan.replicas);
    this.#from = from;
    this.#random = random;
    this.#tuning = tuning.spread;
    this.#repertoire = new Repertoire(this.#cluster, random, tuning);
    const executed = correct.map((id) => from.nodes[id]?.executed ?? []).reduce((a, b) => (b.length < a.length ? b : a));
    const isOpen = (batch: Batch) => batch === setting.batches.at(-1) || !executed.includes(batch);
    this.#sides = setting.batches.filter(isOpen).map((batch) => new Stances(setting, [...executed, batch]));
  }

  play(): Readonly<{ next: Snapshot; ending: Ending | null; used: Iterable<Freedom> }> {
    const cluster = this.#cluster;
    const random = this.#random;
    const { correct } = cluster.roles;
    if (this.#from.history === null) cluster.begin(random);
    else cluster.drawRequestOrder(random);
    const camps = this.#drawCamps();
    for (let rounds = random.pick(this.#tuning.rounds); rounds > 0 && cluster.ending === null; rounds--) {
      const said = cluster.log.length;
      for (const id of correct) this.#serve(cluster.node(id), camps[id] as Camp, said);
    }
    const view = Math.min(...correct.map((id) => cluster.node(id).view));
    return { next: cluster.close({ pending: [], view, synchrony: null }), ending: cluster.ending, used: cluster.used };
  }

  /** The camps are about equally large, or each replica stays with the batch for which it has spoken last. */
  #drawCamps(): readonly Camp[] {
    const random = this.#random;
    const { log, roles } = this.#cluster;
    const all = random.sample<Camp>([...this.#sides, "nil", "asleep"], random.pick(this.#tuning.camps));
    const isLoyal = random.chance(this.#tuning.loyal);
    const camps: Camp[] = [];
    for (const [place, id] of random.sample(roles.correct, roles.correct.length).entries()) {
      const last = isLoyal
        ? log.findLast(({ author, envelope }) => author === id && this.#sideOf(envelope) !== undefined)
        : undefined;
      camps[id] = (last && this.#sideOf(last.envelope)) ?? (all[place % all.length] as Camp);
    }
    return camps;
  }

  #sideOf(envelope: Envelope): Stances | undefined {
    return this.#sides.find((side) => side.of(envelope) === "for");
  }

  #suits(envelope: Envelope, camp: Camp): boolean {
    const side = this.#sideOf(envelope);
    return side === undefined
      ? camp === "nil" || this.#chooses(`neutral ${envelope.message.kind}`, this.#tuning.neutral)
      : side === camp;
  }

  /** The same choice holds for the whole play. */
  #chooses(name: string, rate: number): boolean {
    return getOrCreate(this.#choices, name, () => this.#random.chance(rate));
  }

  /** @param said the length of the log when this round began */
  #serve(node: PlainNode, camp: Camp, said: number): void {
    if (camp === "asleep") return;
    const cluster = this.#cluster;
    const { liars, setting } = cluster.roles;
    const { id } = node;
    const { length } = cluster.log;
    const posts = cluster.log
      .slice(0, said)
      .filter(({ envelope, to }) => to !== NOBODY && (to ?? id) === id && this.#suits(envelope, camp));
    for (const { envelope, author } of posts) if (author !== id && cluster.isCorrect(author)) this.#offer(envelope, id);
    for (const { message, view } of [
      ...groupBy(posts, ({ envelope }) => envelope.content.slice(envelope.content.indexOf(" "))).values(),
    ].map(([{ envelope }]) => envelope))
      if (this.#chooses(`copies of ${message.kind}`, this.#tuning.copies))
        this.#offerLies(
          liars.map((liar) => setting.envelope(liar, message, view)),
          node,
        );
    if (cluster.log.length === length && liars.length > 0) this.#lieTo(node, camp);
    const { nextTimer } = node;
    if (cluster.log.length > length || nextTimer === null || !this.#random.chance(camp === "nil" ? 1 : this.#tuning.timeouts))
      return;
    this.#apply({ kind: "timer", timer: nextTimer.name, to: id, at: 0 });
  }

  /** Looks for a lie that makes the replica speak for its camp. */
  #lieTo(node: PlainNode, camp: Camp): void {
    const { forger } = this.#repertoire;
    const { leader, roles } = this.#cluster;
    for (let count = this.#random.pick(this.#tuning.lies) + Number(roles.liars.includes(leader)); count > 0; count--) {
      const isProposal = roles.liars.includes(node.leader ?? -1) && this.#random.pick([true, false, count === 1]);
      const drawn = this.#repertoire.draw(node, 0, isProposal ? roles.setting.phases[0] : undefined);
      const lie =
        drawn === null || this.#suits(drawn, camp)
          ? drawn
          : forger.justified(
              drawn.from,
              drawn.message,
              drawn.view,
              (each) => typeof camp === "object" && camp.of(each) === "for",
            );
      const lies = lie === null ? [] : forger.fromAll(lie);
      if (lies.length === 0 || (node.tryOut(lies, 0)?.said.length ?? 0) === 0) continue;
      for (const each of lies) this.#offer(each, node.id);
      return;
    }
  }

  /** A vote that makes no difference yet would only help the replica once the faults have ended. */
  #offerLies(lies: readonly Envelope[], node: PlainNode): void {
    const accepted = lies.filter((lie) => this.#cluster.isAccepted(lie));
    if (accepted.length === 0) return;
    const trial = this.#chooses("just in time", this.#tuning.justInTime) ? node.tryOut(accepted, 0) : undefined;
    if (trial === undefined || (trial !== null && trial.said.length > 0 && trial.node.executed === node.executed))
      for (const lie of accepted) this.#offer(lie, node.id);
  }

  #offer(envelope: Envelope, to: number): void {
    const offered = getOrCreate(this.#offered, to, () => {
      const { heard } = this.#cluster.node(to).state;
      return new Set(Object.values(heard).flatMap((all) => all.map(({ content }) => content)));
    });
    if (offered.has(envelope.content)) return;
    offered.add(envelope.content);
    this.#apply({ kind: "message", envelope, to, at: 0 });
  }

  #apply(step: Step): void {
    const cluster = this.#cluster;
    if (cluster.ending !== null) return;
    const { executed } = cluster.node(step.to);
    cluster.attempt(step, (node) => node.executed === executed);
    for (const input of step.kind === "requests" ? [] : cluster.localInputsOf(step.to, 0, []))
      cluster.attempt(input, (node) => node.executed === executed);
  }
}
