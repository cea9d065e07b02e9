import { messageIdOf, type ReplicaId, replicaPrincipal, type Signed } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { Behaviour } from "../byzantine/lie.js";
import { Checks } from "../checkers/checks.js";
import { getOrCreate } from "../collections.js";
import { factsOf } from "../plan/facts.js";
import type { Pins } from "../plan/option-list.js";
import type { Action, Plan } from "../plan/plan.js";
import { serviceOf } from "../plan/service.js";
import { behaviourOf, simProtocolNamed } from "../protocols/registry.js";
import { Random } from "../random.js";
import { simulate } from "../run/simulate.js";
import { asReceived, simPorts } from "../world/keys.js";
import { settingsOf } from "../world/sim-replica.js";
import { extend, planFor, requestsIn, withScript } from "./plan.js";
import { arrivalOf, type Cause, type Live, Processes, RESTART, START, signedBy, type Words } from "./processes.js";

/** After this share of the runs, the ordinary simulator continues without faults, and the cluster must answer its clients. */
const CONTINUED = 0.1;
/** In its turn, a replica hears about so many topics. */
const TOPICS_MAX = 4;

interface Sent extends Words {
  readonly view: number;
  readonly topic: string;
  readonly isProposal: boolean;
}

/** The process of a correct replica, or one of two that a liar runs with the same key. */
interface Actor {
  readonly id: number;
  /** Null for a correct replica. */
  readonly lie: Behaviour | null;
  readonly requests: readonly Sent[];
  readonly heard: Set<Sent>;
  /** How likely it is to act in a round. */
  readonly diligence: number;
  live: Live;
  /** It hears and says nothing before this round. */
  backIn: number;
}

/** What is likely in one run. Without such habits, all runs would be alike. */
const habitsOf = (random: Random) => ({
  rounds: random.pick([8, 16, 24, 40]),
  /** In the last one, no timer fires. */
  views: random.pick([2, 3, 4]),
  /** How many of the messages that can be missed are missed. */
  misses: random.pick([0.3, 0.6, 1]),
  impatience: random.pick([0.02, 0.1, 0.3]),
  restarts: random.pick([0, 0, 0.02, 0.1]),
  /** How often a replica is cut off just after it has said or executed something. */
  cuts: random.pick([0, 0.1, 0.3]),
});

const honest: Behaviour = (_input, effects) => effects;

/** A random run of a cluster in which messages arrive in any order, late, twice or never, and timers fire at any time. */
class Walk {
  /** What happened to the correct replicas, as a script for the ordinary simulator. */
  readonly actions: Action[];
  isSuspicious = false;
  readonly #plan: Plan;
  readonly #processes: Processes;
  readonly #random: Random;
  readonly #habits;
  readonly #checks: Checks;
  readonly #actors: Actor[] = [];
  readonly #known = new Map<string, Sent>();
  readonly #said = new Set<Sent>();
  /** In each view, one replica hears everything while others miss votes, or only this one misses something, and others miss what it says. */
  readonly #special = new Map<number, { readonly replica: number; readonly hearsAll: boolean }>();
  readonly #missed = new Map<string, boolean>();
  #round = 0;

  constructor(plan: Plan, processes: Processes, random: Random) {
    this.#plan = plan;
    this.#processes = processes;
    this.#random = random;
    this.#habits = habitsOf(random);
    this.#checks = new Checks(factsOf(plan));
    this.actions = plan.actions.map((action) => ({ ...action, at: 0 }));
  }

  run(signedRequests: readonly Signed[]): void {
    const random = this.#random;
    const requests = signedRequests.map((signed) => this.#sentAs(signed, 0));
    for (const { signed } of requests) this.#observe({ ...signed.message, kind: "invoked" });
    // Each leader can propose another request first.
    for (const id of this.#plan.heal.core) this.#add(id, null, random.sample(requests, requests.length));
    for (const { replica } of this.#plan.liars) {
      this.#add(replica, honest, requests);
      this.#add(replica, random.chance(0.5) ? this.#lieOf(replica) : honest, requests.toReversed());
    }
    for (; this.#round < this.#habits.rounds && !this.isSuspicious; this.#round++) {
      const acting = random.sample(this.#actors, this.#actors.length).filter(({ diligence }) => random.chance(diligence));
      const active = acting.filter((actor) => this.#takeTurn(actor));
      if (active.length === 0) for (const actor of acting) this.#wait(actor);
    }
  }

  #add(id: number, lie: Behaviour | null, requests: readonly Sent[]): void {
    const diligence = this.#random.pick([0.1, 0.5, 0.9, 1]);
    const live = this.#processes.start(id);
    const actor: Actor = { id, lie, requests, heard: new Set(), diligence, live, backIn: 0 };
    this.#actors.push(actor);
    for (const cause of [START, ...requests]) this.#happens(actor, cause);
  }

  #lieOf(replica: number): Behaviour {
    const self = replica as ReplicaId;
    const { protocol, replicas, faults, liars } = this.#plan;
    const { name } = this.#random.pick(simProtocolNamed(protocol).lies);
    return behaviourOf(protocol, name).create({
      config: { ...settingsOf(this.#plan, self), replicas, faults },
      ports: simPorts(replicaPrincipal(self)),
      service: serviceOf(this.#plan),
      state: null,
      random: this.#random,
      accomplices: liars.map((liar) => liar.replica as ReplicaId),
    });
  }

  /** Returns whether the replica has heard anything. */
  #takeTurn(actor: Actor): boolean {
    const random = this.#random;
    if (actor.backIn > this.#round) return false;
    if (random.chance(this.#habits.restarts)) {
      actor.live = this.#processes.start(actor.id, actor.live.records);
      actor.heard.clear();
      for (const cause of [RESTART, ...actor.requests]) this.#happens(actor, cause);
    }
    if (random.chance(this.#habits.impatience)) this.#wait(actor);
    let topics = 0;
    for (; topics < TOPICS_MAX && actor.backIn <= this.#round; topics++) {
      const readable = [...this.#said].filter((sent) => this.#canHear(actor, sent));
      if (readable.length === 0) break;
      this.#hear(actor, readable);
    }
    return topics > 0;
  }

  /** A random topic: at most a quorum of votes, with a proposal before or after them. Ends with the first effect that others can see. */
  #hear(actor: Actor, readable: readonly Sent[]): void {
    const random = this.#random;
    const { topic } = random.pick(readable);
    const about = topic.split(" ").slice(0, 2).join(" ");
    const votes = readable.filter((sent) => !sent.isProposal && sent.topic === topic);
    const proposals = readable.filter((sent) => sent.isProposal && sent.topic === about);
    const chosen = random.sample(votes, this.#processes.quorum);
    if (proposals.length > 0) chosen.splice(random.pick([0, chosen.length]), 0, random.pick(proposals));
    for (const sent of chosen) {
      actor.heard.add(sent);
      if (this.#happens(actor, sent)) return;
    }
  }

  #canHear(actor: Actor, sent: Sent): boolean {
    const { signer, message } = sent.signed;
    const isForIt = (sent.receivers >> actor.id) & 1 && !actor.heard.has(sent) && !this.#isMissed(actor, sent);
    return Boolean(isForIt) && actor.live.machine.reasonToDrop(signer, message) === null;
  }

  #isMissed(actor: Actor, { topic, view, isProposal, signed: { signer } }: Sent): boolean {
    const random = this.#random;
    const { replica, hearsAll } = getOrCreate(this.#special, view, () => ({
      replica: random.pick(this.#plan.heal.core),
      hearsAll: random.chance(0.5),
    }));
    const canMiss = hearsAll ? replica !== actor.id && !isProposal : replica === actor.id || replica === signer.id;
    if (!canMiss) return false;
    const key = `${this.#actors.indexOf(actor)} ${topic} ${signer.id}`;
    return getOrCreate(this.#missed, key, () => random.chance(this.#habits.misses));
  }

  #wait(actor: Actor): void {
    if (actor.backIn > this.#round) return;
    // Whatever was said can arrive again.
    if (this.#random.chance(0.3)) actor.heard.clear();
    for (const timer of [...actor.live.timers])
      if (this.#random.chance(0.7) && actor.live.machine.inspect().view + 1 < this.#habits.views)
        this.#happens(actor, this.#processes.timer(timer));
  }

  /** Returns whether this has an effect that others can see. */
  #happens(actor: Actor, cause: Cause): boolean {
    const { live, id, lie } = actor;
    const before = live.records.length;
    const effects = this.#processes.run(live, cause);
    if (lie === null) {
      extend(this.actions, this.#plan, id, cause);
      for (const event of this.#processes.lieIn(this.#plan, id, cause)) this.#observe(event);
      for (const event of this.#processes.eventsOf(id, cause, effects)) this.#observe(event);
    }
    let isVisible = live.records.length > before;
    for (const effect of lie === null ? effects : lie(cause.input, effects as Parameters<Behaviour>[1])) {
      isVisible ||= effect.kind === "executed";
      const words = this.#processes.saidIn(id, effect);
      if (words !== null && this.#say(words, lie === null)) isVisible = true;
    }
    if (lie === null && isVisible && this.#random.chance(this.#habits.cuts)) this.#cutOff(actor);
    return isVisible;
  }

  /** Returns whether this is new. */
  #say({ signed, receivers }: Pick<Words, "signed" | "receivers">, isTrue: boolean): boolean {
    const { codec } = simProtocolNamed(this.#plan.protocol).core;
    const received = isTrue ? signed : asReceived(signed, signed.signer, codec);
    if (typeof received === "string") return false;
    const sent = this.#sentAs(received, receivers);
    if (this.#said.has(sent)) return false;
    this.#said.add(sent);
    // A liar votes for whatever others vote for.
    if (isTrue)
      for (const { replica } of this.#plan.liars) this.#said.add(this.#sentAs(signedBy(replica, signed), ~(1 << replica)));
    return true;
  }

  /** Often, the others lose what is on its way, too. */
  #cutOff(actor: Actor): void {
    const random = this.#random;
    actor.backIn = this.#round + random.pick([2, 4, 8, Number.POSITIVE_INFINITY]);
    if (random.chance(0.7)) for (const each of this.#actors) for (const sent of this.#said) each.heard.add(sent);
  }

  #sentAs(signed: Signed, receivers: number): Sent {
    return getOrCreate(this.#known, `${messageIdOf(signed)} ${receivers}`, () => ({
      ...this.#processes.topicOf(signed),
      ...arrivalOf(signed),
      receivers,
    }));
  }

  #observe(event: object): void {
    this.isSuspicious ||= this.#checks.observe({ at: 0, ...event } as never) !== null;
  }
}

/** Random runs that can be much longer than those that `explore` can try completely. */
export class Walks {
  readonly #pins: Pins;
  readonly #liars: number;
  readonly #replicas: readonly number[];
  readonly #clusters = new Map<string, { plan: Plan; processes: Processes; requests: readonly Signed[] }>();

  /** @param liars by default, as many as the protocol tolerates */
  constructor(pins: Pins, liars?: number) {
    const { protocol, faults, heal } = planFor(pins, []);
    this.#pins = pins;
    this.#liars = liars ?? (protocolNamed(protocol).toleratesLies ? faults : 0);
    this.#replicas = heal.core;
  }

  /** The same number always gives the same run. Returns it as a plan if it breaks a rule, or null. */
  walk(number: number): Plan | null {
    const random = new Random(number, "walk");
    const liars = random.sample(this.#replicas, this.#liars);
    const { plan, processes, requests } = getOrCreate(this.#clusters, liars.join(), () => {
      const made = planFor(this.#pins, liars);
      return { plan: made, processes: new Processes(made), requests: requestsIn(made) };
    });
    const walk = new Walk(plan, processes, random);
    walk.run(requests);
    if (!walk.isSuspicious && !random.chance(CONTINUED)) return null;
    const script = withScript(plan, walk.actions);
    return simulate(script).violation === null ? null : script;
  }
}
