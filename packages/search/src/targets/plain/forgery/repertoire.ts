import type { Random } from "@bft/basics/random";
import { throwIfCut } from "@bft/sim";
import type { Tuning } from "../../../tuning/table.ts";
import { type Cluster, NOBODY } from "../cluster.ts";
import type { Envelope, Message, Post } from "../envelopes.ts";
import { drawFalseMemory } from "../false-memory.ts";
import { PlainNode } from "../node.ts";
import { isPublic } from "../overheard.ts";
import { Forger } from "./forger.ts";

/** Draws the lies that an adversary might tell at one moment. The protocol accepts each, but most have no effect. */
export class Repertoire {
  readonly forger: Forger;
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #tuning: Tuning;

  constructor(cluster: Cluster, random: Random, tuning: Tuning) {
    this.#cluster = cluster;
    this.#random = random;
    this.#tuning = tuning;
    this.forger = new Forger(cluster, random, tuning);
  }

  /** A lie for a replica in this view. @param kind the kind that it should have, if any */
  draw(node: PlainNode, now: number, kind?: string): Envelope | null {
    const random = this.#random;
    const { view } = node;
    const liar = this.#liarFor(node);
    switch (kind === undefined ? random.pick(this.#tuning.timely.sources) : random.pick(["copy", "copy", "changed"] as const)) {
      case "copy":
        return this.#copy(liar, view, kind);
      case "changed": {
        const copy = this.#copy(liar, view, kind);
        return copy && (random.pick([true, false]) ? this.forger.bare(copy) : this.forger.instead(copy));
      }
      case "ahead": {
        const copy = this.#copy(liar, view, kind);
        return copy && this.forger.inView(copy, view + random.pick(this.#tuning.timely.viewsAhead));
      }
      case "certificate":
        return this.forger.aroundCertificate(liar, view);
      case "timeout":
        return this.afterTimeout(node, now);
      case "unasked":
        return this.forger.proofOrUnasked(liar, view);
    }
  }

  #liarFor({ leader }: PlainNode): number {
    const { liars } = this.#cluster.roles;
    return liars.find((id) => id === leader) ?? this.#random.pick(liars);
  }

  /** What a replica or a twin has said lately. Each kind is as likely as any other. */
  #copy(liar: number, view: number, kind?: string): Envelope | null {
    const { log, roles } = this.#cluster;
    const recent = log
      .slice(-this.#tuning.timely.recent * roles.setting.plan.replicas)
      .filter((post) => post.to !== NOBODY && (isPublic(post) || post.author === liar) && post.envelope.view >= view - 1);
    const latest = recent.filter(({ envelope }) => envelope.view >= view);
    const posts = latest.length > 0 && this.#random.chance(this.#tuning.timely.thisView) ? latest : recent;
    const chosen = kind ?? this.#random.pick([...new Set(posts.map(({ envelope }) => envelope.message.kind))]);
    const post = this.#random.pick(posts.filter(({ envelope }) => envelope.message.kind === chosen));
    return post === undefined ? null : this.#accepted(liar, post.envelope.message, post.envelope.view);
  }

  /** Something that the liar's twin would say if one of its timers fired now, perhaps with false memory. */
  afterTimeout(receiver: PlainNode, now: number): Envelope | null {
    const random = this.#random;
    const twin = this.#copyOfTwin(receiver);
    if (twin === null) return null;
    if (random.chance(this.#tuning.liars.falseMemory)) {
      const { certificates } = this.forger;
      twin.falseMemory = drawFalseMemory(random, { rates: this.#tuning.liars.misreads, certificates, isUnwelcome: () => false });
    }
    const { name } = random.pick(twin.state.timers.filter(({ fired }) => !fired));
    return random.pick(this.#saidAt(name, twin, now))?.envelope ?? null;
  }

  /** All that the liar's twin would broadcast if its next timer fired now. */
  givingUp(receiver: PlainNode, now: number): readonly Envelope[] {
    const twin = this.#copyOfTwin(receiver);
    const said = twin?.nextTimer ? this.#saidAt(twin.nextTimer.name, twin, now) : [];
    return said.flatMap(({ envelope, to }) => (to === null && this.#cluster.overheard.allows(envelope) ? envelope : []));
  }

  /** Null unless the twin runs a timer. */
  #copyOfTwin(receiver: PlainNode): PlainNode | null {
    const twin = this.#cluster.nodes[this.#liarFor(receiver)];
    return twin?.nextTimer ? new PlainNode(this.#cluster.roles.setting, twin.id, twin.snapshot()) : null;
  }

  #saidAt(timer: string, twin: PlainNode, now: number): readonly Post[] {
    const fire = () => (twin.fire(timer) ? twin.react(null, now) : []);
    try {
      const said = this.#cluster.roles.setting.module.asLiar?.(fire) ?? fire();
      return said.filter(({ envelope }) => this.#cluster.isAccepted(envelope));
    } catch {
      throwIfCut();
      // A twin can have a state that no correct replica reaches, and in which even correct rules fail.
      return [];
    }
  }

  #accepted(liar: number, message: Message, view: number): Envelope | null {
    const lie = this.#cluster.roles.setting.envelope(liar, message, view);
    return this.#cluster.isAccepted(lie) ? lie : null;
  }
}
