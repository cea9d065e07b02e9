import { getOrCreate } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { Random } from "../base/random.js";
import type { Behaviour } from "../lies/lie.js";
import type { Pins } from "../plan/option-list.js";
import type { Plan } from "../plan/plan.js";
import { simulate } from "../run/simulate.js";
import { planFor, withScript } from "./plan.js";
import { arrivalOf, type Cause, firingOf, type Processes, processesOf, RESTART, START } from "./processes.js";
import { honest, type Member, type Sent, Troupe } from "./troupe.js";

/**
 * The share of runs that the ordinary simulator continues without faults, to check that the clients then get their
 * answers.
 */
const CONTINUED = 0.1;
const TOPICS_PER_TURN_MAX = 4;

interface Actor extends Member {
  readonly requests: readonly Cause[];
  readonly heard: Set<Sent>;
  /** The probability that the actor acts in a round. */
  readonly diligence: number;
  backIn: number;
}

/** Each run draws its own probabilities. Otherwise, all runs would be alike. */
const habitsOf = (random: Random) => ({
  rounds: random.pick([8, 16, 24, 40]),
  /** No timer fires in the last view. */
  views: random.pick([2, 3, 4]),
  /** The probability that a message is lost, if `isMissed` allows its loss. */
  misses: random.pick([0.3, 0.6, 1]),
  impatience: random.pick([0.02, 0.1, 0.3]),
  restarts: random.pick([0, 0, 0.02, 0.1]),
  /** How often a replica is cut off just after it has said or executed something. */
  cuts: random.pick([0, 0.1, 0.3]),
});

/**
 * A random run in which messages arrive in any order, late, twice or never, and timers fire at any time.
 */
function walked(processes: Processes, random: Random): Troupe {
  const { plan, requests } = processes;
  const habits = habitsOf(random);
  const troupe = new Troupe(processes, say);
  const actors: Actor[] = [];
  const said = new Set<Sent>();
  /**
   * Each view has a special replica. If `hearsAll` is true, only the other replicas miss votes in that view.
   * Otherwise, only messages from and to the special replica get lost.
   */
  const special = new Map<number, { readonly replica: number; readonly hearsAll: boolean }>();
  const missed = new Map<string, boolean>();
  let round = 0;

  // Each replica gets the requests in its own order, so different leaders propose different requests first.
  for (const id of plan.heal.core) add(id, null, random.sample(requests, requests.length));
  for (const { replica } of plan.liars) {
    add(replica, honest, requests);
    add(replica, random.chance(0.5) ? troupe.lieOf(replica, random) : honest, requests.toReversed());
  }
  for (; round < habits.rounds && !troupe.isSuspicious; round++) {
    const acting = random.sample(actors, actors.length).filter(({ diligence }) => random.chance(diligence));
    const active = acting.filter(takeTurn);
    if (active.length === 0) acting.forEach(wait);
  }
  return troupe;

  function add(id: number, lie: Behaviour | null, requests: readonly Cause[]): void {
    const diligence = random.pick([0.1, 0.5, 0.9, 1]);
    const live = processes.start(id);
    const actor: Actor = { id, lie, requests, heard: new Set(), diligence, live, backIn: 0 };
    actors.push(actor);
    for (const cause of [START, ...requests]) happens(actor, cause);
  }

  /** Returns whether the replica has heard anything. */
  function takeTurn(actor: Actor): boolean {
    if (actor.backIn > round) return false;
    if (random.chance(habits.restarts)) {
      actor.live = processes.start(actor.id, actor.live.records);
      actor.heard.clear();
      for (const cause of [RESTART, ...actor.requests]) happens(actor, cause);
    }
    if (random.chance(habits.impatience)) wait(actor);
    let topics = 0;
    for (; topics < TOPICS_PER_TURN_MAX && actor.backIn <= round; topics++) {
      const readable = [...said].filter((sent) => canHear(actor, sent));
      if (readable.length === 0) break;
      hear(actor, readable);
    }
    return topics > 0;
  }

  /**
   * Delivers up to a quorum of votes of one kind for a random slot, and a proposal before or after.
   * Stops at the first visible effect.
   */
  function hear(actor: Actor, readable: readonly Sent[]): void {
    const { topic } = random.pick(readable);
    const about = topic.split(" ").slice(0, 2).join(" ");
    const votes = readable.filter((sent) => !sent.isProposal && sent.topic === topic);
    const proposals = readable.filter((sent) => sent.isProposal && sent.topic === about);
    const chosen = random.sample(votes, processes.quorum);
    if (proposals.length > 0) chosen.splice(random.pick([0, chosen.length]), 0, random.pick(proposals));
    for (const sent of chosen) {
      actor.heard.add(sent);
      if (happens(actor, arrivalOf(sent.signed))) return;
    }
  }

  function canHear(actor: Actor, sent: Sent): boolean {
    const { signer, message } = sent.signed;
    const isForIt = ((sent.receivers >> actor.id) & 1) === 1 && !actor.heard.has(sent) && !isMissed(actor, sent);
    return isForIt && actor.live.machine.reasonToDrop(signer, message) === null;
  }

  function isMissed(actor: Actor, { topic, view, isProposal, signed: { signer } }: Sent): boolean {
    const { replica, hearsAll } = getOrCreate(special, view, () => ({
      replica: random.pick(plan.heal.core),
      hearsAll: random.chance(0.5),
    }));
    const canMiss = hearsAll ? replica !== actor.id && !isProposal : replica === actor.id || replica === signer.id;
    if (!canMiss) return false;
    const key = `${actors.indexOf(actor)} ${topic} ${signer.id}`;
    return getOrCreate(missed, key, () => random.chance(habits.misses));
  }

  function wait(actor: Actor): void {
    if (actor.backIn > round) return;
    if (random.chance(0.3)) actor.heard.clear();
    for (const timer of [...actor.live.timers])
      if (random.chance(0.7) && actor.live.machine.inspect().view + 1 < habits.views) happens(actor, firingOf(timer));
  }

  function happens(actor: Actor, cause: Cause): boolean {
    const isVisible = troupe.happen(actor, cause);
    if (actor.lie === null && isVisible && random.chance(habits.cuts)) cutOff(actor);
    return isVisible;
  }

  function say(sent: Sent, by: Member): boolean {
    if (said.has(sent)) return false;
    for (const each of by.lie === null ? [sent, ...troupe.copiesOf(sent)] : [sent]) said.add(each);
    return true;
  }

  /** Often, the messages in transit to all replicas are lost too. */
  function cutOff(actor: Actor): void {
    actor.backIn = round + random.pick([2, 4, 8, Number.POSITIVE_INFINITY]);
    if (random.chance(0.7)) for (const each of actors) for (const sent of said) each.heard.add(sent);
  }
}

/** Random runs that can be much longer than those that `explore` can try completely. */
export class Walks {
  readonly #pins: Pins;
  readonly #liars: number;
  readonly #replicas: readonly number[];
  readonly #clusters = new Map<string, Processes>();

  constructor(pins: Pins, liars?: number) {
    const { protocol, faults, heal } = planFor(pins, []);
    this.#pins = pins;
    this.#liars = liars ?? (protocolNamed(protocol).toleratesLies ? faults : 0);
    this.#replicas = heal.core;
  }

  /** The same number always gives the same run. Returns the run if it breaks a rule. */
  walk(number: number): Plan | null {
    const random = new Random(number, "walk");
    const liars = random.sample(this.#replicas, this.#liars);
    const processes = getOrCreate(this.#clusters, liars.join(), () => processesOf(planFor(this.#pins, liars)));
    const { actions, isSuspicious } = walked(processes, random);
    if (!isSuspicious && !random.chance(CONTINUED)) return null;
    const script = withScript(processes.plan, actions);
    return simulate(script).violation === null ? null : script;
  }
}
