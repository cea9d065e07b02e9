import type { Random } from "@bft/basics/random";
import { getOrCreate, type Signed, without } from "@bft/core";
import { kindOf } from "@bft/sim";
import { Barrier } from "../../driver/barrier.ts";
import { LinkFaults } from "../../driver/link-faults.ts";
import type { Strategy } from "../../driver/strategy.ts";
import { arrivalOf, type Cause, firingOf } from "../../replicas/processes.ts";
import type { MachineCluster, MachineNode } from "./cluster.ts";
import { Crashes } from "./crashes.ts";
import { MachineLiars } from "./liars.ts";
import type { PbftForger } from "./pbft-forger.ts";

const EVENTS_MAX = 300;
/** A replica that is some views behind needs more than one timeout to lead. */
const ATTEMPTS_MAX = 3;

/** The name of a status report, and of its timer. */
const STATUS = "status";

export type InTransit = Readonly<{ signed: Signed; to: MachineNode }>;

/** When the lost messages of earlier views can arrive, relative to the timeouts of this view. */
const LATE_MOMENTS = ["before", "during", "after"] as const;

/** What lasts from one view of a run to the next. */
export interface MachineRun {
  readonly cluster: MachineCluster;
  readonly forger: PbftForger | null;
  /** The messages that have not reached a correct replica. They can still arrive. */
  lost: InTransit[];
  /** How many more replicas may lose their disks. */
  disksToLose: number;
  views: number;
}

/**
 * Plays one view on whole replicas before GST. Some replicas time out, hear each other until they have written their
 * disks a few times, and are cut off again.
 */
export class AsynchronousMachineView {
  readonly #run: MachineRun;
  readonly #cluster: MachineCluster;
  readonly #strategy: Strategy;
  /** The correct replicas that hear each other. */
  readonly #present: readonly MachineNode[];
  readonly #links: LinkFaults;
  /** By sequence number, if each has its own faults. */
  readonly #barriers = new Map<string, Barrier>();
  readonly #liars: MachineLiars;
  readonly #crashes: Crashes;
  /** This replica gets each message before the others. */
  readonly #firstReceiver: MachineNode | undefined;
  readonly #endsWithDecision: boolean;
  readonly #retransmits: boolean;
  readonly #faultsByNumber: boolean;
  readonly #queue: InTransit[] = [];
  /** These arrive once nothing else is on its way. */
  readonly #delayed: InTransit[] = [];
  readonly #lateMoments = new Map<string, (typeof LATE_MOMENTS)[number] | null>();
  /** The network fails after the correct replicas have written their disks this often. */
  #writes: number;
  #latestSent: Signed | null = null;

  constructor(run: MachineRun, strategy: Strategy) {
    const { cluster, forger } = run;
    const tuning = strategy.tuning.machines;
    const present = presentIn(cluster, strategy);
    const ids = present.map(({ id }) => id);
    const length = strategy.choice("length");
    this.#run = run;
    this.#cluster = cluster;
    this.#strategy = strategy;
    this.#present = present;
    this.#links = new LinkFaults(strategy, ids, strategy.choice("fault rate").pick(tuning.faultRates));
    this.#liars = new MachineLiars(cluster, strategy, forger);
    this.#crashes = new Crashes(cluster, strategy, present);
    const hasFirst = strategy.choice("first receiver").chance(strategy.tuning.network.firstReceiver);
    this.#firstReceiver = present.find(({ id }) => hasFirst && id === this.#links.target);
    this.#endsWithDecision = strategy.choice("end").chance(tuning.endsWithDecision);
    this.#retransmits = strategy.choice("retransmission").chance(tuning.retransmission);
    this.#faultsByNumber = strategy.choice("faults by number").chance(tuning.faultsByNumber);
    this.#writes = 1 + length.below(length.pick(tuning.writes) * present.length);
  }

  play(): void {
    const run = this.#run;
    const strategy = this.#strategy;
    const isFirst = run.views++ === 0;
    this.#cluster.onSent = (signed, by, receiver) => this.#post(signed, by, receiver);
    if (isFirst) this.#cluster.begin();
    else {
      this.#crashes.restartSome();
      if (run.disksToLose > 0 && this.#crashes.loseDisk()) run.disksToLose -= 1;
    }
    this.#crashes.arm();
    for (const [to, signed] of this.#liars.unasked(this.#latestView)) this.#carry({ signed, to }, true);
    this.#deliverLate("before");
    this.#giveUpOrGoOn(isFirst);
    this.#deliverLate("after");
    const requests = strategy.choice("requests");
    if (requests.chance(strategy.tuning.machines.requests)) this.#ask(requests);
    this.#deliver();
    run.lost.push(...[...this.#queue, ...this.#delayed].filter(({ to }) => to.twin === null));
  }

  get #everybody(): readonly MachineNode[] {
    return [...this.#present, ...this.#cluster.twins];
  }

  get #latestView(): number {
    return Math.max(...this.#present.map(({ machine }) => machine?.inspect().view ?? 0));
  }

  #giveUpOrGoOn(isFirst: boolean): void {
    const present = this.#present;
    const { toleratesLies } = this.#cluster.processes.protocol;
    const { first, later } = this.#strategy.tuning.machines.timeOut;
    const random = this.#strategy.choice("timers");
    const followers = present.filter(({ machine }) => machine?.inspect().isPrimary !== true);
    // Without liars, one replica can begin a view. With them, it takes many, and those must wait for a request.
    const isAlone = !toleratesLies || this.#strategy.choice("alone").chance(this.#strategy.tuning.machines.aloneTimeout);
    const timingOut = isAlone ? [random.pick(followers.length > 0 ? followers : present)] : this.#everybody;
    if (toleratesLies && !isFirst) this.#ask(this.#strategy.choice("early requests"));
    if (followers.length === present.length || random.chance(isFirst ? first : later)) {
      const before = this.#latestView;
      for (let attempt = 0; attempt < ATTEMPTS_MAX && !this.#isOver && this.#latestView <= before; attempt++)
        this.#fire(timingOut);
    }
    // Otherwise, the leader's heartbeats let it go on.
    else if (!toleratesLies) this.#fire(without(present, ...followers));
  }

  /** The twins of a liar get the requests in different orders. */
  #ask(random: Random): void {
    const all = this.#cluster.processes.requests;
    const requests = random.sample(all, random.pick(this.#strategy.tuning.machines.requestCounts));
    const reversed = [...without(all, ...requests), ...requests.toReversed()];
    const orderFor = ({ twin }: MachineNode) => {
      if (twin !== null) return twin.isSecond ? reversed : requests;
      return random.chance(this.#strategy.tuning.machines.reversed) ? requests.toReversed() : requests;
    };
    for (const node of this.#everybody)
      for (const request of orderFor(node)) {
        if (node.requests.has(request) || this.#isOver) continue;
        // Where replicas can lie, each keeps all requests, to watch the leader. Elsewhere, only the leader does.
        if (this.#cluster.processes.protocol.toleratesLies) node.requests.add(request);
        this.#apply(node, request);
      }
  }

  #fire(nodes: readonly MachineNode[]): void {
    const isUseless = (timer: string) => timer === STATUS && !this.#retransmits && this.#cluster.processes.protocol.toleratesLies;
    for (const node of nodes) for (const timer of [...node.timers]) if (!isUseless(timer)) this.#apply(node, firingOf(timer));
    this.#deliverLate("during");
  }

  /** The lost messages of some kinds arrive before all that is on its way. */
  #deliverLate(moment: (typeof LATE_MOMENTS)[number]): void {
    const run = this.#run;
    const arrives = ({ signed, to }: InTransit) => this.#present.includes(to) && this.#lateMomentOf(kindOf(signed)) === moment;
    this.#queue.unshift(...run.lost.filter(arrives));
    run.lost = run.lost.filter((each) => !arrives(each));
    this.#deliver();
  }

  #lateMomentOf(kind: string): (typeof LATE_MOMENTS)[number] | null {
    return getOrCreate(this.#lateMoments, kind, () => {
      const random = this.#strategy.choice(`late ${kind}`);
      return random.chance(this.#strategy.tuning.machines.lateArrival) ? random.pick(LATE_MOMENTS) : null;
    });
  }

  #deliver(): void {
    const queue = this.#queue;
    for (let event = 0; event < EVENTS_MAX && !this.#isOver; event++) {
      if (queue.length === 0) queue.push(...this.#delayed.splice(0));
      const preferred = this.#firstReceiver === undefined ? 0 : queue.findIndex(({ to }) => to === this.#firstReceiver);
      const [next] = queue.splice(Math.max(0, preferred), 1);
      if (next === undefined) return;
      if (this.#cluster.reads(next.to, next.signed)) this.#apply(next.to, arrivalOf(next.signed));
    }
  }

  get #isOver(): boolean {
    return this.#cluster.isSuspicious || this.#writes <= 0;
  }

  #apply(node: MachineNode, cause: Cause): void {
    if (this.#isOver) return;
    const effects = this.#cluster.apply(node, cause);
    if (node.twin !== null) return;
    if (effects.some(({ kind }) => kind === "persist")) this.#writes -= 1;
    if (this.#endsWithDecision && effects.some(({ kind }) => kind === "executed")) this.#writes = 0;
    if (this.#crashes.afterStep(node, cause, effects)) this.#queue.unshift(...this.#run.lost.filter(({ to }) => to === node));
  }

  #post(signed: Signed, by: MachineNode, receiver: number): void {
    // Status reports make the others repeat what the links have lost.
    if (signed.kind === STATUS && !this.#retransmits) return;
    const { correct, twins } = this.#cluster;
    const liars = this.#liars;
    const to = correct.find(({ id }) => id === receiver);
    if (by.twin !== null) {
      if (to !== undefined) this.#carry({ signed: liars.versionFor(to, signed), to }, liars.meet(to, by));
      return;
    }
    const isPresent = this.#present.includes(by);
    if (to !== undefined) this.#carry({ signed, to }, isPresent);
    for (const twin of twins)
      if (isPresent && twin.id === receiver && liars.meet(by, twin)) this.#queue.push({ signed, to: twin });
    // A broadcast comes here once for each receiver.
    if (signed === this.#latestSent) return;
    this.#latestSent = signed;
    this.#run.forger?.overhear(signed);
    for (const copy of isPresent ? liars.copiesOf(signed) : [])
      for (const node of this.#present) this.#carry({ signed: liars.versionFor(node, copy), to: node }, true);
  }

  /** For a message to a correct replica. */
  #carry(message: InTransit, isLinked: boolean): void {
    const { signed, to } = message;
    const seq = this.#faultsByNumber && "seq" in signed.message ? ` ${signed.message.seq}` : "";
    const isCut = !isLinked || !this.#present.includes(to) || this.#barrierOf(seq).blocks(kindOf(signed), to.id);
    const delivery = isCut ? "lost" : this.#links.deliveryOf(`${kindOf(signed)}${seq}`, signed.signer.id, to.id);
    ({ arrives: this.#queue, delayed: this.#delayed, lost: this.#run.lost })[delivery].push(message);
  }

  #barrierOf(seq: string): Barrier {
    return getOrCreate(this.#barriers, seq, () => {
      const { protocol, plan } = this.#cluster.processes;
      const phases = protocol.words.phases.map(({ name }) => name);
      if (plan.settings.checkpointInterval <= plan.clients) phases.push("checkpoint");
      const present = this.#present.map(({ id }) => id);
      return new Barrier(this.#strategy, phases, present, `barrier${seq}`);
    });
  }
}

function presentIn({ correct, processes: { quorum, plan } }: MachineCluster, strategy: Strategy): readonly MachineNode[] {
  const { allPresent } = strategy.tuning.machines;
  const { isolateAhead } = strategy.tuning.network;
  const random = strategy.choice("cuts");
  const size = random.chance(allPresent) ? correct.length : Math.max(1, quorum - plan.liars.length);
  const executed = correct.map(({ machine }) => machine?.inspect().lastExecuted ?? 0);
  const behind = correct.filter((_, i) => executed[i] !== Math.max(...executed));
  return random.sample(random.chance(isolateAhead) && behind.length >= size ? behind : correct, size);
}
