import type { Random } from "@bft/basics/random";
import { throwIfCut } from "@bft/sim";
import type { Tuning } from "../../../tuning/table.js";
import { type Cluster, NOBODY } from "../cluster.js";
import type { Envelope, Message } from "../envelopes.js";
import { drawFalseMemory } from "../false-memory.js";
import { PlainNode } from "../node.js";
import { isPublic } from "../overheard.js";
import { Forger } from "./forger.js";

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
        return this.forger.unasked(liar, view);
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

  /** What the liar's twin would say if its next timers fired now, perhaps with false memory. */
  afterTimeout(receiver: PlainNode, now: number): Envelope | null {
    const random = this.#random;
    const liar = this.#liarFor(receiver);
    const twin = this.#cluster.nodes[liar];
    if (!twin?.nextTimer) return null;
    const copy = new PlainNode(this.#cluster.roles.setting, liar, twin.savedState());
    if (random.chance(this.#tuning.liars.falseMemory)) {
      const { certificates } = this.forger;
      copy.falseMemory = drawFalseMemory(random, { rates: this.#tuning.liars.misreads, certificates, isUnwelcome: () => false });
    }
    const fire = () => {
      const timer = random.pick(copy.state.timers.filter(({ fired }) => !fired));
      return timer !== undefined && copy.fire(timer.name) ? copy.react(null, now) : [];
    };
    try {
      const post = random.pick(this.#cluster.roles.setting.module.asLiar?.(fire) ?? fire());
      return post === undefined ? null : this.#accepted(liar, post.envelope.message, post.envelope.view);
    } catch {
      throwIfCut();
      // With false memory, even correct rules can fail.
      return null;
    }
  }

  /** All that the liar's twin would broadcast if its next timer fired now. */
  givingUp(receiver: PlainNode, now: number): readonly Envelope[] {
    const { nodes, roles, overheard } = this.#cluster;
    const liar = this.#liarFor(receiver);
    const twin = nodes[liar];
    const [timer] = twin?.state.timers.filter(({ fired }) => !fired).sort((a, b) => a.due - b.due) ?? [];
    if (!twin || timer === undefined) return [];
    const copy = new PlainNode(roles.setting, liar, twin.savedState());
    const fire = () => (copy.fire(timer.name) ? copy.react(null, now) : []);
    try {
      return (roles.setting.module.asLiar?.(fire) ?? fire())
        .filter(({ to }) => to === null)
        .flatMap(({ envelope }) => this.#accepted(liar, envelope.message, envelope.view) ?? [])
        .filter((lie) => overheard.allows(lie));
    } catch {
      throwIfCut();
      // A twin can have a state that no correct replica reaches.
      return [];
    }
  }

  #accepted(liar: number, message: Message, view: number): Envelope | null {
    const lie = this.#cluster.roles.setting.envelope(liar, message, view);
    return this.#cluster.isAccepted(lie) ? lie : null;
  }
}
