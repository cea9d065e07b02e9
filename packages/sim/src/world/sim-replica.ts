import type {
  Effect,
  Happening,
  Input,
  Machine,
  MachineStatus,
  MessageBase,
  Principal,
  ReplicaConfig,
  ReplicaId,
  SavedState,
  SessionId,
  Signed,
  Snapshot,
} from "@bft/core";
import {
  answerTo,
  clientPrincipal,
  DamageError,
  HAND_OVER_TIMER,
  heritageOf,
  Identity,
  type LogEntry,
  type NamedLog,
  replicaPrincipal,
  verdictOn,
  withHeard,
} from "@bft/core";
import type { Behaviour } from "../byzantine/lie.js";
import { sameItems } from "../collections.js";
import type { Mislaid, Part, Plan } from "../plan/plan.js";
import { OPERATION_BYTES_MAX } from "../plan/workload.js";
import { simulatedLiar } from "../protocols/registry.js";
import { Random } from "../random.js";
import { type Cluster, EarlierClusters, type Following, type Member, type Succeeded } from "./clusters.js";
import { Journal } from "./journal.js";
import { type Timers, timersOf } from "./scheduler.js";
import { type Loss, SimDisk } from "./sim-disk.js";
import type { Sender, Surroundings } from "./surroundings.js";

const RETAINED_EVERY_MS = 1_000;
/** After this share of its inputs, a replica tests whether it could restart from its disk. */
const RECOVERIES = 1 / 512;
/** Logs with more records than this are tested less often, so that the tests' time doesn't grow with the square of a run's length. */
const LONG_LOG = 256;
/** A replica that doesn't know whether it is new asks the others this often. */
const ASK_EVERY_MS = 250;
const BUSY_DISK_MS_MAX = 20;
/** In this share of its crashes, a replica was about to stop anyway, and has begun to hand over. */
const PLANNED_STOPS = 1 / 4;
/** More than the starts of any replica. So a new replica never reuses a session of an earlier replica with the same id. */
const LIVES_MAX = 1_000_000;

/** The process has ended just before a change to its disk. */
class Crashed extends Error {}

export class SimReplica {
  readonly id: ReplicaId;
  readonly principal: Principal;
  /** This is the replica's id, except for the second copy of a twin. */
  readonly process: number;
  /** Number of inputs to which the behaviour reacted differently from the honest machine. */
  lies = 0;
  crashes = 0;
  transfers = 0;
  /** The cluster of which this replica is a member now. */
  cluster: Cluster;
  readonly joined: Cluster;
  readonly earlier = new EarlierClusters();
  #config: ReplicaConfig;
  readonly #world: Surroundings;
  readonly #random: Random;
  /** These have their own random sequences, so that drawing from them changes nothing else in a run. */
  readonly #recoveries: Random;
  readonly #busyDisk: Random;
  readonly #stops: Random;
  readonly disk: SimDisk;
  #identity: Identity;
  readonly #journal: Journal;
  #isFlushing = false;
  #hasLost = false;
  /** What each other replica says about whether this replica is new. Null unless this replica is asking them. */
  #asked: Map<number, number> | null = null;
  readonly #connectedAt = new Map<number, number>();
  readonly #timers: Timers;
  #behaviour: Behaviour<MessageBase> | null = null;
  #lie: { readonly name: string; readonly accomplices: readonly number[] } | null = null;
  #machine: Machine<MessageBase> | null = null;
  /** The number of entries since the start. */
  #records = 0;
  /** Increases with every start and crash. Inputs from before the latest start or crash are ignored. */
  #life = 0;
  #crash: { effects: number; readonly torn: number; readonly loss: Loss } | null = null;
  #ambush: { changes: number; readonly torn: number } | null = null;
  #inputMs = 0;
  #busyUntil = 0;
  #nextRetained = 0;
  /** The waiting inputs, or null if the replica isn't paused. */
  #paused: (readonly [Input<MessageBase>, Cluster])[] | null = null;
  #next: Succeeded | null = null;
  #isRetired = false;

  /** @param disk the disk of the previous replica with this id, if the new replica takes it over */
  constructor(process: number, world: Surroundings, cluster: Cluster, disk?: SimDisk) {
    const { replicas, seed, settings, liars, twins } = world.plan;
    const self = (twins[process - replicas] ?? process) as ReplicaId;
    this.process = process;
    this.id = self;
    this.principal = replicaPrincipal(self);
    this.#world = world;
    this.cluster = this.joined = cluster;
    this.#config = this.#configIn(cluster);
    this.#random = new Random(seed, `replica ${process}`);
    this.#recoveries = new Random(seed, `recoveries of replica ${process}`);
    this.#busyDisk = new Random(seed, `disk of replica ${process}`);
    this.#stops = new Random(seed, `planned stops of replica ${process}`);
    this.disk = disk ?? new SimDisk(world.isSpread, this.#key);
    this.disk.addKey(this.#key);
    this.#identity = new Identity(this.disk, world.isSpread);
    this.#journal = new Journal(this.disk, world.protocol.describeRecord, (happening) => this.#tell(happening));
    const rate = settings.clockRates[self] ?? 1;
    this.#timers = timersOf(world.scheduler, rate, (timer) => this.take({ kind: "timer-fired", timer }));
    const own = cluster.number === 0 ? liars.find(({ replica }) => replica === self) : undefined;
    const accomplices = liars.map(({ replica }) => replica);
    if (own !== undefined) this.behave(own.behaviour, accomplices);
  }

  /** True if the replica's process runs. */
  get up(): boolean {
    return this.#machine !== null || this.#asked !== null;
  }

  get #key(): string {
    return this.joined.keys[this.id] ?? "";
  }

  get isLying(): boolean {
    return this.#behaviour !== null;
  }

  status(): MachineStatus | null {
    return this.#paused === null ? (this.#machine?.inspect() ?? null) : null;
  }

  state(): Snapshot {
    return this.#machine === null ? null : heritageOf(this.#machine).state.root;
  }

  /** When the timer will fire, or null if it isn't running. */
  dueAt(timer: string): number | null {
    return this.#timers.dueAt(timer);
  }

  fire(timer: string): void {
    if (this.dueAt(timer) === null) return;
    this.#timers.cancel(timer);
    this.take({ kind: "timer-fired", timer });
  }

  start(): void {
    this.#life += 1;
    // A new process knows only what is on the disk.
    this.#identity = new Identity(this.disk, this.#world.isSpread);
    this.disk.beforeChange = () => {
      if (this.#ambush !== null && --this.#ambush.changes < 0) throw new Crashed();
    };
    this.disk.replayWith = (log, saved) => this.#machineIn(this.#world.clusters.named(log.cluster), saved);
    this.#guard(() => this.#begin(null));
  }

  /** Records that a new replica on its own machine first waited as a client. That is how it knows that it has never voted. */
  waitIn({ id, earlier }: Cluster): void {
    this.#identity.enter({ id, earlier, key: null }, true);
  }

  /** @param isNew whether the other replicas say that this replica is new; null if it has not asked them */
  #begin(isNew: boolean | null): void {
    const { clusters, protocol, isSpread } = this.#world;
    this.#world.reached(this, "enter");
    // On one machine, all processes share `cluster.json`. So a replica that starts finds the newest cluster that any replica has seen.
    if (!isSpread) this.#follow(clusters.adoptedAfter(this));
    // Report the loss now, because after a crash, the next start reads the answer from the disk. A replica that only starts late counts as lost too.
    if (isNew === false && !this.#hasLost) this.#noteLoss();
    if (isNew === true && clusters.isUnheard(this, protocol.core)) this.#tell({ kind: "never-heard-of", replica: this.id });
    for (;;) {
      const { id, earlier, keys } = this.cluster;
      const decision = this.#orBreak(() => this.#identity.enter({ id, earlier, key: keys[this.id] ?? null }, isNew));
      if (decision === null || decision.role === "needs-key") return;
      if (decision.role === "asks") return this.#ask();
      if (decision.role === "leaves") return this.#leave(this.cluster);
      if (decision.role === "waits") return this.#tell({ kind: "cluster-left", replica: this.id });
      if (decision.role === "outdated") {
        // The replica's folder also contains the proofs of how the earlier clusters ended.
        this.#follow(clusters.between(this.cluster, clusters.named(decision.cluster)));
        continue;
      }
      const log = decision.record.logs.at(-1) as NamedLog;
      try {
        return this.#runWith(log);
      } catch (error) {
        if (!(error instanceof DamageError)) throw error;
        this.#identity.note(log, error);
      }
    }
  }

  #runWith(log: NamedLog): void {
    const saved = this.#open(log);
    const machine = this.#orBreak(() => this.#machineIn(this.cluster, saved));
    if (machine === null) return;
    this.disk.sync(log);
    this.#journal.open(log, this.#identity);
    this.#machine = machine;
    this.#busyUntil = this.#world.scheduler.now;
    const { view, lastExecuted, lowWaterMark, abstaining } = machine.inspect();
    this.#tell({ kind: "started", replica: this.id, view, lastExecuted, lowWaterMark, abstaining: abstaining !== null });
    this.take({ kind: "start" });
  }

  #follow(following: readonly Following[]): void {
    for (const next of following) {
      this.#world.clusters.adopt(next);
      this.earlier.leave(this.cluster, this.#signedAgain(next.proof), null);
      this.#enter(next);
    }
    // Report the membership only if the replica is still a member of the latest of these clusters.
    if (following.length > 0 && this.cluster.keys[this.id] === this.#key) this.tellMembership(false);
  }

  /** Returns a function that does nothing after the next start or crash. */
  #inThisLife<A extends unknown[]>(run: (...values: A) => void): (...values: A) => void {
    const life = this.#life;
    return (...values) => (life === this.#life ? run(...values) : undefined);
  }

  #ask(): void {
    const { scheduler } = this.#world;
    const askAgain = this.#inThisLife(() => this.#asked && this.#ask());
    this.#asked ??= new Map();
    this.askOthers();
    scheduler.at(scheduler.now + ASK_EVERY_MS, askAgain);
  }

  askOthers(): void {
    const hear = this.#inThisLife((id: number, answer: number) => {
      this.#asked?.set(id, answer);
      this.#decide();
    });
    for (const other of this.#asked === null ? [] : this.cluster.members)
      if (other.id !== this.id) this.#world.ask(this, other, (answer) => hear(other.id, answer));
    // The only replica of a cluster has nobody to ask.
    this.#decide();
  }

  /** What the answers so far say about whether this replica is new. Null unless the replica is asking. */
  get #verdict() {
    const { replicas, faults } = this.cluster;
    return this.#asked && verdictOn([...this.#asked.values()], this.#world.protocol.core.quorums(replicas, faults));
  }

  #decide(): void {
    const isNew = this.#verdict?.isNew ?? null;
    if (isNew === null) return;
    this.#asked = null;
    this.#guard(() => this.#begin(isNew));
    if (this.up) this.#world.connect(this);
  }

  answer({ id, cluster: { keys } }: Member): number {
    // The asker's new connection replaces its old one, so messages that are still in transit on the old connection are lost.
    this.#connectedAt.set(id, this.#world.scheduler.now);
    const executed = (this.#machine?.inspect().lastExecuted ?? 0) - (this.cluster.start?.seq ?? 0);
    return this.#verdict?.answer ?? answerTo(keys[id] ?? "", this.#identity.record, executed);
  }

  /** True if the connection from replica `from` has been replaced since `sentAt`. */
  hasReplaced(from: number, sentAt: number): boolean {
    return sentAt < (this.#connectedAt.get(from) ?? 0);
  }

  #configIn({ replicas, faults, start }: Cluster): ReplicaConfig {
    return { ...settingsOf(this.#world.plan, this.id), replicas, faults, ...(start && { start }) };
  }

  #machineIn(cluster: Cluster, saved: Omit<SavedState, "session">): Machine<MessageBase> {
    const ports = this.#world.portsOf(this.principal, cluster);
    return this.#world.protocol.core.replica(this.#configIn(cluster), ports, cluster.service, {
      ...saved,
      session: (this.#life + LIVES_MAX * this.joined.number) as SessionId,
    });
  }

  /** Calls `run`, and handles an ambush that ends the process just before a change to its disk. */
  #guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      if (!(error instanceof Crashed)) throw error;
      this.#die(this.#ambush?.torn ?? 0, "process", true);
    }
  }

  crash(effects: number, torn: number, loss: Loss): void {
    this.#crash = effects > 0 ? { effects, torn, loss } : null;
    const isPlanned = effects > 0 && loss === "process" && this.#stops.chance(PLANNED_STOPS);
    if (isPlanned) this.take({ kind: "timer-fired", timer: HAND_OVER_TIMER });
    if (effects === 0) this.#die(torn, loss);
  }

  /** The process will end just before a change to its disk, after `changes` more changes have succeeded. */
  crashAtDisk(changes: number, torn: number): void {
    this.#ambush = { changes, torn };
  }

  steady(): void {
    this.#crash = null;
    this.#ambush = null;
    this.#inputMs = 0;
    this.resume();
  }

  pause(): void {
    if (this.up) this.#paused ??= [];
  }

  resume(): void {
    const waiting = this.#paused ?? [];
    this.#paused = null;
    for (const [input, cluster] of waiting) this.take(input, cluster);
  }

  /** Null makes the replica honest. @throws RangeError if there is no behaviour with this name */
  behave(behaviour: string | null, accomplices: readonly number[]): void {
    const { plan } = this.#world;
    const { cluster } = this;
    const own = { config: this.#config, ports: this.#world.portsOf(this.principal, cluster), service: cluster.service };
    const earlier = cluster === this.joined ? [] : this.earlier.heard.slice();
    this.#lie = behaviour === null ? null : { name: behaviour, accomplices };
    this.#behaviour = this.#lie && simulatedLiar(plan, this.#lie, this.#machine, { ...own, earlier });
  }

  wipe(): void {
    this.#die(0, "process");
    this.disk.wipe(this.#world.isSpread, this.#key);
    this.earlier.forget();
    // On several machines, the configuration is lost with the disk. On one machine, it is in another folder.
    if (this.#world.isSpread && this.cluster !== this.joined) this.#enter(this.joined);
    this.#noteLoss();
  }

  #noteLoss(): void {
    this.#hasLost = true;
    this.#tell({ kind: "disk-lost", replica: this.id });
    this.tellMembership(false);
  }

  /** The replica stops, and only `part` of its data is lost or damaged. */
  lose(part: Part): void {
    this.#die(0, "process");
    this.disk.lose(part);
    this.#noteLoss();
  }

  slow(inputMs: number): void {
    this.#inputMs = inputMs;
  }

  /** Handles an input now, or once the replica has finished the earlier ones. */
  take(input: Input<MessageBase>, cluster = this.cluster): void {
    if (this.#paused !== null) return void this.#paused.push([input, cluster]);
    const { scheduler } = this.#world;
    if (this.#inputMs === 0 && this.#busyUntil <= scheduler.now) return this.#step(input, cluster);
    this.#busyUntil = Math.max(scheduler.now, this.#busyUntil) + this.#inputMs;
    const step = this.#inThisLife(() => this.#step(input, cluster));
    scheduler.at(this.#busyUntil, step);
  }

  #step(input: Input<MessageBase>, cluster: Cluster): void {
    const machine = this.#machine;
    if (machine === null) return;
    if (cluster === this.cluster) return this.#guard(() => this.#handle(machine, input));
    this.#world.clusters.takes(this, input, cluster);
    this.#answerEarlier(input, cluster);
  }

  #handle(machine: Machine<MessageBase>, input: Input<MessageBase>): void {
    const { cluster } = this;
    if (this.#world.isSpread && input.kind === "message" && input.via.role === "replica") this.#hear(input.via.id);
    this.#world.clusters.takes(this, input, cluster);
    const dropped = this.#orBreak(() => whyDropped(machine, input));
    if (dropped !== null) return this.#carryOut(dropped, input);
    if (!this.up) return;
    if (this.#world.detail) this.#tell(this.#world.protocol.core.telling.ofInput(input, this.id, cluster.replicas));
    if (this.isLying && input.kind === "message" && this.#world.hasChanges) this.earlier.hear(input.signed);
    const honest = this.#orBreak(() => machine.step(input));
    if (honest === null) return;
    const effects = this.#behaviour === null ? honest : this.#behaviour(input, honest);
    if (!sameItems(effects, honest)) this.lies += 1;
    for (const effect of effects) if (effect.kind === "persist") this.#journal.announce(effect.record);
    for (const effect of effects) {
      this.#carryOut(effect, input);
      this.#world.reached(this, effect.kind);
      if (this.#crash !== null && --this.#crash.effects <= 0) return this.#die(this.#crash.torn, this.#crash.loss);
    }
    if (this.#next !== null) return this.#moveTo(this.#world.successorOf(this.cluster, this.#next), machine, this.#next.proof);
    this.#flushSoon();
    // States are saved in the background. So a state can be saved some time after its checkpoint.
    if (this.#world.plan.settings.compact && this.#random.chance(0.2)) this.#journal.saveState();
    if (this.#recoveries.chance(RECOVERIES / Math.max(1, this.#records / LONG_LOG))) this.#tryToRecover();
    const { now } = this.#world.scheduler;
    if (now < this.#nextRetained) return;
    this.#nextRetained = now + RETAINED_EVERY_MS;
    this.#tell({ kind: "retained", replica: this.id, retained: machine.inspect().retained });
  }

  /** Tests that the replica could restart from its disk now. That must work at any moment, but few runs have a crash at the critical one. */
  #tryToRecover(): void {
    // Skip the test for liars, whose disks can contain anything, and for a user's program, which is slow to start.
    if (this.lies > 0 || this.#world.protocol.end !== undefined) return;
    const { log } = this.#journal;
    this.#journal.flush();
    if (log !== null) this.#orBreak(() => this.#machineIn(this.cluster, this.#open(log)));
  }

  #open(log: NamedLog) {
    return this.disk.open(log, () => this.#identity.beginningOf(log));
  }

  #hear(id: ReplicaId): void {
    const { keys } = this.cluster;
    this.#identity.update((record) => withHeard(record, keys[id] ?? "", keys));
  }

  /** If the disk is busy, the entries wait, and a crash can come before they are written. */
  #flushSoon(): void {
    if (!this.#journal.isWaiting || this.#isFlushing) return;
    if (this.#busyDisk.chance(0.5)) return this.#journal.flush();
    const life = this.#life;
    const { scheduler } = this.#world;
    this.#isFlushing = true;
    scheduler.at(scheduler.now + this.#busyDisk.next() * BUSY_DISK_MS_MAX, () => {
      this.#isFlushing = false;
      if (life === this.#life) this.#guard(() => this.#journal.flush());
    });
  }

  /** Call this at the end of a run, so that the trace is complete. */
  finish(): void {
    this.#guard(() => this.#journal.flush());
  }

  /** A `Machine` that throws an error has a bug. The replica then stops, and the trace says why. */
  #orBreak<T>(run: () => T): T | null {
    try {
      return run();
    } catch (error) {
      if (error instanceof Crashed) throw error;
      this.#machine = null;
      this.#timers.clear();
      const what = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
      this.#tell({ kind: "broke", replica: this.id, error: what });
      return null;
    }
  }

  #carryOut(effect: Effect<MessageBase>, input: Input<MessageBase>): void {
    if (effect.kind === "send" || effect.kind === "broadcast" || effect.kind === "reply") this.#journal.flush();
    const happening = this.#world.protocol.core.telling.ofEffect(effect, this.id, this.cluster.replicas, input);
    this.#journal.tell(happening, effect.kind === "checkpoint-stable");
    switch (effect.kind) {
      case "persist":
      case "checkpoint-stable":
        if (effect.kind === "persist") this.#tellRecord(effect);
        this.#records += 1;
        this.#journal.add(effect);
        return;
      case "send":
      case "broadcast":
      case "reply":
        return this.#send(effect);
      case "start-timer":
        return this.#timers.start(effect.timer, effect.delayMs);
      case "cancel-timer":
        return this.#timers.cancel(effect.timer);
      case "state-installed":
        this.transfers += 1;
        return;
      case "succeeded":
        this.#next = effect;
    }
  }

  #tellRecord({ record, sync }: Extract<LogEntry, { kind: "persist" }>): void {
    const text = this.#world.protocol.describeRecord?.(record);
    // Don't report the record of an execution, because each execution already has its own event.
    if (text !== undefined && text.action !== "execute") this.#tell({ kind: "wrote", replica: this.id, ...text, sync });
  }

  follow(next: Following): void {
    if (this.#machine !== null) return this.#moveTo(next, this.#machine, this.#signedAgain(next.proof));
    if (this.#asked === null) return;
    // No replica is left that could say whether this one is new. But the operator's copy of its folder names the current members.
    this.#stop();
    this.#follow([next]);
    this.start();
  }

  #signedAgain(proof: Signed): Signed {
    return { ...proof, signer: this.principal, signature: this.#world.portsOf(this.principal, this.cluster).sign(proof.payload) };
  }

  #moveTo(next: Cluster, machine: Machine<MessageBase>, proof: Signed): void {
    this.#journal.flush();
    const { log } = this.#journal;
    if (log !== null) this.#identity.note(log, heritageOf(machine));
    this.#stop();
    this.#world.clusters.adopt(next);
    if (next.members[this.id] !== this) return this.#leave(next);
    this.earlier.leave(this.cluster, proof, this.isLying ? machine : null);
    this.#enter(next);
    this.tellMembership(false);
    this.#life += 1;
    this.#begin(null);
    if (this.up) this.#world.connect(this);
  }

  /** Leaves as a real replica does (replica/src/replica/run-replica.ts). On one machine, the next replica with this id takes over the data. */
  #leave(next: Cluster): void {
    this.disk.removeKey(this.#key);
    const { id, earlier, keys } = next;
    if (this.#world.isSpread || keys[this.id] === undefined) this.#identity.vacate({ id, earlier, key: keys[this.id] ?? null });
    this.#tell({ kind: "cluster-left", replica: this.id });
  }

  /** With `cluster.json`, the next start finds an old copy of that file. With `key`, one start fails, and then the key is back. */
  mislay(file: Mislaid): void {
    if (this.isLying) return;
    this.#die(0, "process");
    if (file === "cluster.json") {
      if (this.cluster !== this.joined) this.#enter(this.joined);
      return;
    }
    this.disk.removeKey(this.#key);
    this.start();
    this.disk.addKey(this.#key);
  }

  #enter(cluster: Cluster): void {
    this.cluster = cluster;
    this.#config = this.#configIn(cluster);
    const accomplices = this.#lie?.accomplices.filter((id) => id < cluster.replicas) ?? [];
    this.behave(this.#lie?.name ?? null, accomplices);
  }

  tellMembership(isNew: boolean): void {
    const { start, replicas, faults } = this.cluster;
    if (start !== undefined) this.#tell({ kind: "cluster-entered", replica: this.id, ...start, replicas, faults, isNew });
  }

  /** Answers a message from an earlier cluster. Ignores messages from later clusters. */
  #answerEarlier(input: Input<MessageBase>, cluster: Cluster): void {
    if (input.kind !== "message" || cluster.number > this.cluster.number) return;
    if (this.isLying) this.earlier.hear(input.signed);
    const { process, principal, isLying } = this;
    const sender = { process, principal, isLying, cluster };
    for (const effect of this.earlier.answer(input, cluster, this.#world.scheduler.now)) this.#send(effect, sender);
  }

  #send(effect: Effect<MessageBase>, sender: Sender = this): void {
    if (effect.kind === "send") this.#world.send(sender, replicaPrincipal(effect.to), effect.signed);
    if (effect.kind === "reply") this.#world.send(sender, clientPrincipal(effect.to), effect.signed);
    if (effect.kind !== "broadcast") return;
    for (let to = 0; to < sender.cluster.replicas; to++)
      if (to !== this.id) this.#world.send(sender, replicaPrincipal(to as ReplicaId), effect.signed);
  }

  /**
   * Call this when a new replica has taken over the id. The old replica runs until it learns of that, because other replicas might need it.
   * The trace omits the old replica, so that nobody confuses the two.
   */
  retire(isReplacedHere: boolean): void {
    this.#isRetired = true;
    // On one machine, the new replica starts only after the old one has ended.
    if (isReplacedHere) this.#die(0, "process");
  }

  #tell(happening: Happening | null): void {
    if (!this.#isRetired) this.#world.tell(happening);
  }

  #stop(): void {
    this.#asked = null;
    this.#journal.close();
    this.#records = 0;
    this.#next = null;
    this.#paused = null;
    this.#machine = null;
    this.#life += 1;
    this.#timers.clear();
  }

  /**
   * A replica that is down can still lose records in a power cut.
   * @param isStarting true if the process ends while it is still starting
   */
  #die(torn: number, loss: Loss, isStarting = false): void {
    const up = this.up || isStarting;
    if (!up && loss === "process") return;
    this.#crash = null;
    this.#ambush = null;
    this.#journal.crash(torn);
    this.#stop();
    const destroyed = loss === "power" ? this.disk.failPower(torn) : [];
    if (loss === "power") this.#tell({ kind: "power-lost", replica: this.id });
    if (up) {
      this.crashes += 1;
      this.#tell({ kind: "crashed", replica: this.id });
    }
    const actions = this.#journal.losses(destroyed);
    if (actions.length > 0) this.#tell({ kind: "unwritten", replica: this.id, actions });
  }
}

export function settingsOf(
  { seed, clients, settings }: Plan,
  self: ReplicaId,
): Omit<ReplicaConfig, "replicas" | "faults" | "start"> {
  // If replicas kept batches in each run, they would rarely have to fetch a state.
  const intervalsKept = seed % 4 === 0 ? 4 : 0;
  // Simulated clusters are small, so each new-view would be sent as a whole.
  const wholeNewViewBytes = seed % 8 === 7 ? 0 : 1 << 16;
  const macs = settings.auth === "macs";
  return { self, clients, ...settings, macs, intervalsKept, wholeNewViewBytes, operationBytesMax: OPERATION_BYTES_MAX };
}

/** As in a real replica, the machine handles only the messages that pass its cheap checks (net/src/receive.ts). */
export function whyDropped(machine: Machine<MessageBase>, input: Input<MessageBase>): Effect<MessageBase> | null {
  if (input.kind !== "message") return null;
  const { signed, via } = input;
  const { signer: from, kind: message } = signed;
  const reason = machine.reasonToLeaveUnread?.(via, signed)?.reason ?? machine.reasonToDrop(from, signed.message);
  return reason === null ? null : { kind: "dropped", from, message, reason };
}
