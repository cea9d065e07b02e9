import { Random } from "@bft/basics/random";
import { getOrCreate, messageIdOf, mostFaulty, type Signed } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { finished, type Pins, type Plan, sampleLiars } from "@bft/sim";
import { findingIn } from "../driver/finding.ts";
import { type Freedom, freedomsIn } from "../driver/freedoms.ts";
import { planFor } from "../driver/plan.ts";
import type { Survey } from "../driver/survey.ts";
import {
  arrivalOf,
  BACKGROUND,
  type Cause,
  firingOf,
  type Processes,
  processesOf,
  RESTART,
  signedBy,
  type Topic,
} from "../replicas/processes.ts";
import { MachineCluster, type MachineNode } from "../targets/machines/cluster.ts";
import { drawn } from "../tuning/rates.ts";
import { TABLE, type Tuning } from "../tuning/table.ts";
import { type Run, Sampler } from "./sampler.ts";

/** Each seed has its own numbers of random runs. */
const RUNS_PER_SEED = 1_000_000;
const TOPICS_PER_TURN_MAX = 4;

/** A message, and the replicas that it was sent to, as bits. */
type Sent = Topic & { readonly signed: Signed; receivers: number };

interface WalkNode {
  readonly node: MachineNode;
  readonly requests: readonly Cause[];
  readonly heard: Set<Sent>;
  /** The probability that the node acts in a round. */
  readonly activity: number;
  /** The node is cut off until this round. */
  backIn: number;
}

/** A random run in which messages arrive in any order, late, twice or never, and timers fire at any time. */
function* walk(cluster: MachineCluster, random: Random, tuning: Tuning["walks"]): Run<void> {
  const { processes } = cluster;
  const { plan, requests } = processes;
  const { misses, earlyTimeouts } = tuning;
  const [rounds, views] = [random.pick(tuning.rounds), random.pick(tuning.views)];
  const [restarts, cuts] = [random.pick(tuning.restarts), random.pick(tuning.cuts)];
  const said = new Map<string, Sent>();
  /**
   * Each view has a target. If `hearsAll` is true, only the other replicas miss votes in that view.
   * Otherwise, only messages from and to the target get lost.
   */
  const targets = new Map<number, { readonly replica: number; readonly hearsAll: boolean }>();
  const missed = new Map<string, boolean>();
  // Each replica gets the requests in its own order, so different leaders propose different requests first.
  const orderFor = ({ twin }: MachineNode) =>
    twin === null ? random.sample(requests, requests.length) : twin.isSecond ? requests.toReversed() : requests;
  const walkers = [...cluster.correct, ...cluster.twins].map(
    (node): WalkNode => ({ node, requests: orderFor(node), heard: new Set(), activity: random.pick(tuning.activity), backIn: 0 }),
  );
  let round = 0;

  cluster.onSent = onSent;
  cluster.begin();
  for (const walker of walkers) for (const request of walker.requests) apply(walker, request);
  for (; round < rounds && !cluster.isSuspicious; round++) {
    const acting = random.sample(walkers, walkers.length).filter(({ activity }) => random.chance(activity));
    const active = acting.filter(takeTurn);
    if (active.length === 0) acting.forEach(wait);
    yield null;
  }

  /** Returns whether the replica has heard anything. */
  function takeTurn(walker: WalkNode): boolean {
    if (walker.backIn > round) return false;
    if (walker.node.twin === null && random.chance(restarts)) {
      walker.heard.clear();
      for (const cause of [RESTART, ...walker.requests]) apply(walker, cause);
    }
    if (random.chance(earlyTimeouts)) wait(walker);
    let topics = 0;
    for (; topics < TOPICS_PER_TURN_MAX && walker.backIn <= round; topics++) {
      const readable = [...said.values()].filter((sent) => canHear(walker, sent));
      if (readable.length === 0) break;
      hear(walker, readable);
    }
    return topics > 0;
  }

  /**
   * Delivers up to a quorum of votes of one kind for a random slot, and a proposal before or after.
   * Stops at the first visible effect.
   */
  function hear(walker: WalkNode, readable: readonly Sent[]): void {
    const { topic } = random.pick(readable);
    const about = topic.split(" ").slice(0, 2).join(" ");
    const votes = readable.filter((sent) => !sent.isProposal && sent.topic === topic);
    const proposals = readable.filter((sent) => sent.isProposal && sent.topic === about);
    const chosen = random.sample(votes, processes.quorum);
    if (proposals.length > 0) chosen.splice(random.pick([0, chosen.length]), 0, random.pick(proposals));
    for (const sent of chosen) {
      walker.heard.add(sent);
      if (apply(walker, arrivalOf(sent.signed))) return;
    }
  }

  function canHear(walker: WalkNode, sent: Sent): boolean {
    const { node, heard } = walker;
    return (
      ((sent.receivers >> node.id) & 1) === 1 && !heard.has(sent) && !isMissed(walker, sent) && cluster.reads(node, sent.signed)
    );
  }

  function isMissed(walker: WalkNode, { topic, view, isProposal, signed: { signer } }: Sent): boolean {
    const { id } = walker.node;
    const { replica, hearsAll } = getOrCreate(targets, view, () => ({
      replica: random.pick(plan.heal.core),
      hearsAll: random.chance(tuning.targetHearsAll),
    }));
    const canMiss = hearsAll ? replica !== id && !isProposal : replica === id || replica === signer.id;
    if (!canMiss) return false;
    return getOrCreate(missed, `${walkers.indexOf(walker)} ${topic} ${signer.id}`, () => random.chance(misses));
  }

  function wait(walker: WalkNode): void {
    const { node, heard, backIn } = walker;
    if (backIn > round) return;
    if (random.chance(tuning.repeat)) heard.clear();
    for (const timer of [...node.timers])
      if (random.chance(tuning.fire) && (node.machine?.inspect().view ?? views) + 1 < views) apply(walker, firingOf(timer));
  }

  /** Returns whether the cause has a visible effect: a record, an execution or a new message. */
  function apply(walker: WalkNode, cause: Cause): boolean {
    const known = said.size;
    const effects = cluster.apply(walker.node, cause);
    const isVisible = said.size > known || effects.some(({ kind }) => kind === "persist" || kind === "executed");
    if (walker.node.twin === null && isVisible && random.chance(cuts)) cutOff(walker);
    return isVisible;
  }

  /** The liars copy what correct replicas say, so they can vote for whatever others vote for. */
  function onSent(signed: Signed, by: MachineNode, receiver: number): void {
    if (BACKGROUND.has(signed.kind)) return;
    const known = said.size;
    note(signed).receivers |= 1 << receiver;
    if (by.twin !== null || said.size === known) return;
    for (const { replica } of plan.liars) note(signedBy(replica, signed)).receivers |= ~(1 << replica);
  }

  function note(signed: Signed): Sent {
    return getOrCreate(said, messageIdOf(signed), () => ({ ...processes.topicOf(signed), signed, receivers: 0 }));
  }

  function cutOff(walker: WalkNode): void {
    walker.backIn = round + random.pick(tuning.cutRounds);
    if (random.chance(tuning.cutLosesAll)) for (const { heard } of walkers) for (const sent of said.values()) heard.add(sent);
  }
}

/** Random runs that can be much longer than those that `explore` can try completely. */
export class Walks extends Sampler {
  runs = 0;
  readonly used = new Set<Freedom>();
  readonly #pins: Pins;
  readonly #liars: number;
  readonly #plan: Plan;
  readonly #seed: number;
  readonly #clusters = new Map<string, Processes>();

  constructor(pins: Pins, liars?: number, seed = 1) {
    super(pins.protocol);
    const plan = planFor(pins, []);
    this.#pins = pins;
    this.#liars = liars ?? (protocolNamed(plan.protocol).toleratesLies ? mostFaulty(plan) : 0);
    this.#plan = plan;
    this.#seed = seed;
  }

  get counts(): Partial<Survey> {
    return { randomRuns: this.runs, used: [...this.used] };
  }

  protected *run(): Run {
    const found = yield* this.#walk((this.#seed - 1) * RUNS_PER_SEED + this.runs + 1);
    this.runs += 1;
    return found;
  }

  /** The same number always gives the same run. Returns the run if it breaks a rule. */
  walk(number: number): Plan | null {
    return finished(this.#walk(number))?.plan ?? null;
  }

  *#walk(number: number): Run {
    const random = new Random(number, "walk");
    const tuning = drawn(TABLE.walks, () => random.next());
    const liars = sampleLiars(random, this.#plan, this.#liars);
    const processes = getOrCreate(this.#clusters, liars.join(), () => processesOf(planFor(this.#pins, liars)));
    const cluster = new MachineCluster(processes, random, tuning.behaviour);
    try {
      yield* walk(cluster, random, tuning);
    } finally {
      cluster.close();
    }
    const { script, isSuspicious, executed } = cluster;
    for (const freedom of freedomsIn(script, executed)) this.used.add(freedom);
    if (!isSuspicious && !random.chance(tuning.recovery)) return null;
    return yield* findingIn(script);
  }
}
