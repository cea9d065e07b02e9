import { faultText } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import {
  areUneven,
  type ClientId,
  type ClientMessage,
  distinct,
  getOrCreate,
  invariant,
  macRule,
  messageIdOf,
  type Ports,
  type Principal,
  principalName,
  type ReplicaId,
  replicaPrincipal,
  type Signed,
  type SignedOf,
  type TraceEvent,
  type UntimedEvent,
} from "@bft/core";
import { requireLog } from "@bft/core/protocols";
import { asReceived, falseCopy, type MacRule, simPorts } from "@bft/lies";
import type { Violation } from "@bft/observe";
import { finished, type Pausable } from "../base/pausable.ts";
import { countWork } from "../base/work.ts";
import { kill, powerCut, restart } from "../plan/actions.ts";
import {
  type Action,
  type Change,
  type Delivery,
  forgetful,
  type Hearing,
  type Plan,
  type Strike,
  type Telling,
  type UntimedAction,
} from "../plan/plan.ts";
import type { ProgramRun } from "../program/run.ts";
import { simProtocolNamed, whyNoMessage } from "../protocols/registry.ts";
import type { SimProtocol } from "../protocols/sim-protocol.ts";
import { Adversary } from "./adversary.ts";
import { FaultCounter } from "./caused.ts";
import { type Cluster, Clusters, keyName, type Member, orderOf, type Succeeded } from "./clusters.ts";
import type { Environment, Sender, Step } from "./environment.ts";
import { Gates } from "./gates.ts";
import { LastMessages } from "./last-messages.ts";
import { type Breach, frameBytesOf, kindOf, limitsBetween } from "./limits.ts";
import { Milestones } from "./milestones.ts";
import { ANY_MESSAGE, type Fate, type Network, networkOf } from "./network.ts";
import { Scheduler } from "./scheduler.ts";
import { ClassicScript } from "./script/classic.ts";
import { ScriptedMessages } from "./script/messages.ts";
import { SimClient } from "./sim-client.ts";
import { SimMember } from "./sim-member.ts";

/** These take some milliseconds. */
const TASKS_PER_PAUSE = 256;

/**
 * The probability that a liar hands new replicas a false copy of the state.
 * True copies are not simulated: they would only save time.
 */
const COPIES_FROM_LIARS = 0.5;

type Envelope = Readonly<{ from: Principal; to: Principal; signed: Signed }>;
export type Flight = Envelope & Readonly<{ sentAt: number; fate: Fate }>;
type Fields = Readonly<Record<string, unknown>>;

/**
 * A cluster and its clients in virtual time.
 * Processes are numbered in this order: replicas, second copies of twins, clients.
 */
export class World implements Environment {
  readonly plan: Plan;
  readonly protocol: SimProtocol;
  readonly programRun: ProgramRun | undefined;
  readonly scheduler = new Scheduler();
  readonly detail: boolean;
  /** False if only checkers read the events. They need neither deliveries nor a replica's messages to itself. */
  isWatched = true;
  readonly hasChanges: boolean;
  readonly isSpread: boolean;
  /** The latest replica with each id, and the second copies of twins. */
  readonly replicas: SimMember[] = [];
  readonly clusters: Clusters;
  readonly clients: readonly SimClient[];
  readonly network: Network;
  readonly gates: Gates;
  readonly scripted: ScriptedMessages;
  readonly caused = new FaultCounter();
  delivered = 0;
  /** The highest sequence number that a correct replica has executed. */
  executed = 0;
  /** Far more messages than any healthy run needs. */
  messagesMax: number;
  sent = 0;
  /** The first broken rule that the world has noticed itself. */
  breach: Violation | null = null;
  /** Set this before the run begins. */
  onStep: ((step: Step) => void) | undefined;
  withholds: Environment["withholds"];
  /** Can put off a timer that is due. Set this before the run begins. */
  holdsTimer: Environment["onDue"] | undefined;
  /** Can take over a breach, so that the run goes on. */
  defers: ((breach: Violation) => boolean) | undefined;
  /** Null until the faults have ended, and if the plan has no moves. */
  adversary: Adversary | null = null;
  /** When the last message that is on its way arrives. */
  lastArrival = 0;
  readonly #lastMessages: LastMessages | null;
  readonly #onEvent: (event: TraceEvent) => void;
  readonly #onFlight: ((flight: Flight) => void) | undefined;
  readonly #classic: ClassicScript | null;
  readonly #carriesMac: MacRule;
  #ended = false;
  #healed = false;
  readonly #fields = new WeakMap<object, Fields>();
  /** New replicas that `#recruit` will start in a moment. Until then, no action can start them. */
  readonly #expected = new Set<SimMember>();
  readonly ambushes: Extract<UntimedAction, { kind: "ambush" }>[] = [];
  /** The strikes that wait for their milestones. */
  readonly strikes = new Set<Strike>();
  readonly milestones: Milestones;
  #hasBegun = false;

  /** @throws RangeError if the plan names an unknown protocol, service or behaviour */
  constructor(plan: Plan, onEvent: (event: TraceEvent) => void, detail: boolean, onFlight?: (flight: Flight) => void) {
    countWork("new world");
    this.plan = plan;
    this.protocol = simProtocolNamed(plan.protocol);
    if (plan.inputs === undefined) requireLog(plan.protocol);
    this.programRun = this.protocol.program?.begin(plan, () => this.scheduler.now, this.#canAsk.bind(this));
    this.detail = detail;
    this.milestones = new Milestones(plan.settings.began !== undefined && (plan.stakes === undefined || areUneven(plan.stakes)));
    this.gates = new Gates(plan.actions);
    this.#lastMessages = plan.heal.resends === true ? new LastMessages() : null;
    this.hasChanges = plan.actions.some(({ kind }) => kind === "replace" || kind === "grow" || kind === "shrink");
    this.#carriesMac = plan.settings.auth === "macs" ? macRule(this.protocol.core) : null;
    // The two copies of a twin share a key, which is plausible only on one machine.
    this.isSpread = plan.twins.length === 0 && plan.stakes === undefined && new Random(plan.seed, "machines").chance(0.5);
    this.messagesMax = 1_000_000 + 20 * (plan.replicas + plan.clients) ** 2 * (100 + plan.actions.length);
    this.scripted = new ScriptedMessages(plan, this.protocol.core, (id) => {
      const liar = this.replicas[id];
      return liar?.isLying ? { signer: liar.principal, sign: this.portsOf(liar.principal, liar.cluster).sign } : null;
    });
    const { classic } = this.protocol.core;
    if (classic === undefined && plan.inputs !== undefined)
      throw new RangeError(`${plan.protocol} is not a single-shot protocol, so it has no inputs`);
    const portsOf = (id: number) => simPorts(replicaPrincipal(id as ReplicaId));
    this.#classic = classic === undefined ? null : new ClassicScript(plan, classic, portsOf, this.scripted.missed);
    this.#onEvent = onEvent;
    this.#onFlight = onFlight;
    const sizes = plan.actions.flatMap((each) => (each.kind === "grow" ? this.protocol.core.replicasFor(each.faults) : []));
    const firstClient = Math.max(plan.replicas, ...sizes) + plan.twins.length;
    const fast = plan.network.fastLiars ? plan.liars.map(({ replica }) => replica) : [];
    this.network = networkOf(plan.seed, firstClient + plan.clients, plan.network, this.scheduler, fast);
    this.network.onEffect = (effect, from, to) => {
      // The links of deaf and mute replicas are no fault that an option has asked for.
      if (!this.#healed) this.caused.noteMessage(effect, Math.max(from, to) >= firstClient);
    };
    for (const { replica, behaviour } of plan.liars) this.tell({ kind: "behaves", replica, behaviour });
    const members: SimMember[] = [];
    this.clusters = new Clusters(plan, this.protocol.core, members);
    for (let process = 0; process < plan.replicas + plan.twins.length; process++)
      members.push(new SimMember(process, this, this.clusters.first));
    this.replicas.push(...members);
    this.clients = Array.from({ length: plan.clients }, (_, id) => new SimClient(id as ClientId, firstClient + id, this));
  }

  begin(): void {
    const later = this.plan.actions.flatMap((each) => (each.kind === "install" ? [each.replica] : []));
    for (const replica of this.replicas) if (!later.includes(replica.id)) this.start(replica);
    // Before any fault, each replica must learn that it is new.
    // All ask twice, as the first answer is often "I'm asking too".
    for (let round = 0; round < 2; round++) for (const replica of this.replicas) replica.askOthers();
    this.#hasBegun = true;
  }

  /** Call this when the faults have ended. */
  beginTimely(): void {
    const { core, moves = [] } = this.plan.heal;
    if (moves.length > 0) {
      const adversary = new Adversary(this, moves);
      const { onStep } = this;
      this.adversary = adversary;
      this.onStep = (step) => {
        onStep?.(step);
        adversary.onStep(step);
      };
    }
    this.#lastMessages?.resend(core.filter((id) => this.replicas[id]?.isLying === false));
  }

  onDue(process: number, timer: string, fire: () => void): void {
    const { adversary, holdsTimer } = this;
    const afterLies = adversary === null ? fire : () => adversary.onDue(process, timer, fire);
    if (holdsTimer === undefined) afterLies();
    else holdsTimer(process, timer, afterLies);
  }

  portsOf(self: Principal, { number }: Cluster): Ports {
    return simPorts(self, number, this.#carriesMac);
  }

  reached({ id, isLying }: Pick<Member, "id" | "isLying">, moment: string): void {
    const ambush = this.ambushes.find((each) => each.moment === moment);
    if (ambush === undefined || isLying) return;
    this.caused.add("ambushes");
    this.ambushes.splice(this.ambushes.indexOf(ambush), 1);
    this.replicas[id]?.crashAtDisk(ambush.changes, ambush.torn);
    this.scheduler.after(ambush.ms, () => this.start(this.replicas[id]));
  }

  ask(from: Member, to: Member, onAnswer: (answer: number) => void): void {
    if (!this.#hasBegun) return to.up ? onAnswer(to.answer(from)) : undefined;
    const send = (a: Member, b: Member, arrive: () => void) => {
      this.network.send(a.process, b.process, "hello", () => {
        if (b.up && !this.network.isIsolated(a.process) && !this.network.isIsolated(b.process)) arrive();
      });
    };
    send(from, to, () => {
      const answer = to.answer(from);
      send(to, from, () => onAnswer(answer));
    });
  }

  #canAsk(replica: number, other: number): boolean {
    const isRunning = Boolean(this.replicas[other]?.status());
    return isRunning && this.network.isOpen(replica, other) && this.network.isOpen(other, replica);
  }

  /** Runs the plan until someone calls `end`. */
  run(heal: () => void, beforeAction?: (action: Action) => void): void {
    finished(this.running(heal, beforeAction));
  }

  /** Like `run`, with pauses. */
  *running(heal: () => void, beforeAction?: (action: Action) => void): Pausable<void> {
    try {
      this.begin();
      for (const action of this.plan.actions)
        this.scheduler.at(action.at, () => {
          beforeAction?.(action);
          this.carryOut(action);
        });
      const classic = this.#classic;
      if (classic !== null) this.scheduler.at(0, () => this.#beginInstance(classic));
      this.scheduler.at(this.plan.heal.at, () => {
        this.#healed = true;
        heal();
      });
      for (let tasks = 1; !this.#ended && this.scheduler.step(); tasks++) if (tasks % TASKS_PER_PAUSE === 0) yield;
      for (const replica of this.replicas) replica.flush();
    } finally {
      this.programRun?.end();
    }
  }

  /** Whether the faults have ended. The clock doesn't tell, because lines of the script can have the same time. */
  get hasHealed(): boolean {
    return this.#healed;
  }

  get hasEnded(): boolean {
    return this.#ended;
  }

  end(): void {
    this.#ended = true;
  }

  carryOut(untimed: UntimedAction): void {
    const { network, clusters } = this;
    const replica = "replica" in untimed ? this.replicas[untimed.replica] : undefined;
    const client = "client" in untimed ? this.clients[untimed.client] : undefined;
    const name = "replica" in untimed ? `replica ${untimed.replica}` : "";
    const links = "from" in untimed ? `from ${untimed.from.join()} to ${untimed.to.join()}` : "";
    const say = (what: string) => this.#tellFault(what);
    this.caused.noteAction(untimed);
    switch (untimed.kind) {
      case "submit":
        return client?.submit({ operations: untimed.operations, readOnly: untimed.readOnly });
      case "crash":
        say(`${name} crashes${afterEffects(untimed.effects)}`);
        return replica?.crash(untimed.effects, untimed.torn, "process");
      case "power-cut":
        say(`the power of ${name} fails${afterEffects(untimed.effects)}`);
        return replica?.crash(untimed.effects, untimed.torn, "power");
      case "restart":
        say(`${name} is started again`);
        return this.start(replica);
      case "install":
        say(`${name} starts for the first time`);
        return this.start(replica);
      case "upgrade":
        say(`${name} restarts with this release`);
        if (replica === undefined) return;
        replica.crash(0, 0, "process");
        replica.awaitsUpgrade = false;
        return this.start(replica);
      case "pause":
        say(`${name} is paused`);
        return replica?.pause();
      case "resume":
        say(`${name} is resumed`);
        return replica?.resume();
      case "slow":
        say(`${name} ${untimed.inputMs === 0 ? "is fast again" : `takes ${untimed.inputMs} ms for each input`}`);
        return replica?.slow(untimed.inputMs);
      case "ambush":
        say(
          `the next replica with "${untimed.moment}" will crash for ${untimed.ms} ms, after ${untimed.changes} more changes to its disk`,
        );
        return void this.ambushes.push(untimed);
      case "strike":
        return void this.strikes.add(untimed);
      case "wipe":
        say(`${name} loses its disk`);
        return replica?.wipe();
      case "damage":
        say(`the ${untimed.part} of ${name} is lost`);
        return replica?.lose(untimed.part);
      case "mislay":
        say(`the operator loses the ${untimed.file} of ${name}, or restores an old copy`);
        if (untimed.file === "cluster.json") clusters.adopted = clusters.first;
        return replica?.mislay(untimed.file);
      case "abandon":
        say(`the operator begins to replace ${name}, and gives up`);
        // Only on one machine does the unused key end up on the disk of the running replica.
        if (!this.isSpread) replica?.disk.keyFiles.add(keyName(untimed.replica, clusters.latest.number + 1));
        return;
      case "behave":
        replica?.behave(untimed.behaviour, untimed.accomplices);
        return this.tell({ kind: "behaves", replica: replica?.id ?? untimed.replica, behaviour: untimed.behaviour });
      case "restart-client":
        say(`client ${untimed.client} ends, and another program takes over its key`);
        return client?.restart();
      case "revoke":
        say(`the key of client ${untimed.client} is revoked, and a correct program gets the identity`);
        return client?.handOver();
      case "cut-client":
        say(`nothing passes between client ${untimed.client} and ${untimed.replicas.join()}`);
        if (client === undefined) return;
        network.cut([client.process], untimed.replicas);
        return network.cut(untimed.replicas, [client.process]);
      case "cut":
        say(`nothing passes ${links}`);
        return network.cut(untimed.from, untimed.to, untimed.partition);
      case "rejoin":
        say(`the partition ends ${links}`);
        return network.rejoin(untimed.from, untimed.to);
      case "clog":
        say(`what is sent ${links} waits`);
        return network.clog(untimed.from, untimed.to);
      case "lose":
        say(`every ${untimed.message}${untimed.view === undefined ? "" : ` of view ${untimed.view}`} ${links} is lost`);
        checkLosable(this.protocol.core.name, untimed);
        return network.lose(untimed.message, untimed.from, untimed.to, untimed.view);
      case "hold":
        return network.holds.add(untimed);
      case "arrive":
        return this.gates.open(untimed);
      case "miss":
      case "cue":
        // These hold from the beginning, because a program can speak as soon as it starts.
        return;
      case "impair":
        say(faultText({ ...untimed, kind: "link", oneWay: true }));
        return network.impair(untimed.from, untimed.to, untimed.impairment);
      case "isolate":
        say(`the first correct replica that executes ${untimed.seq} will be isolated for ${untimed.ms} ms`);
        return void network.isolations.set(untimed.seq, untimed.ms);
      case "mend":
        say("all links are whole again");
        return network.healLinks();
      case "deliver":
        return this.#classic === null ? this.#deliverSent(untimed) : this.#deliverPackets(untimed);
      case "hear":
        return this.#deliverPackets(untimed);
      case "toss":
        // A replica gets its tosses when the instance begins.
        return;
      case "carry":
      case "carry-request":
      case "carry-reply": {
        const from = "replica" in untimed ? untimed.replica : (client?.process ?? -1);
        const to = "receiver" in untimed ? untimed.receiver : (client?.process ?? -1);
        return network.passages.script(
          { from, to, message: untimed.message, view: untimed.view, nth: untimed.nth },
          untimed.delays,
        );
      }
      case "tell":
        say(`${name} lies to replica ${untimed.receiver}`);
        return this.#classic === null ? this.#tellFrom(replica, untimed) : this.#deliverPackets(untimed);
      case "fire":
        say(`the timer ${untimed.timer} of ${name} fires`);
        if (replica?.timers.dueAt(untimed.timer) === null) this.scripted.missed.set(untimed, "this timer is not running");
        return replica?.timers.fire(untimed.timer);
      case "replace":
        say(`the operator replaces ${name}`);
        return this.#change(untimed);
      case "grow":
      case "shrink":
        say(`the operator lets the cluster ${untimed.kind} to f = ${untimed.faults}`);
        return this.#change(untimed);
    }
  }

  #tellFault(what: string, facts: { readonly isolated?: number } = {}): void {
    if (this.detail) this.tell({ kind: "fault", what, ...facts });
  }

  tell(untimed: UntimedEvent | null): void {
    if (untimed === null) return;
    this.#onEvent({ at: Math.round(this.scheduler.now * 1_000) / 1_000, ...untimed });
    if (untimed.kind === "crashed") this.link(untimed.replica, false);
    if (!("seq" in untimed && "replica" in untimed) || this.replicas[untimed.replica]?.isLying !== false) return;
    const milestones = this.milestones.firstIn(untimed, () => this.replicas[untimed.replica]?.hasTodaysRules === true);
    // The replica ends its step first.
    for (const strike of this.strikes)
      if (milestones.includes(strike.milestone)) this.scheduler.after(0, () => this.#strike(strike, untimed.replica));
    if (untimed.kind !== "executed") return;
    this.executed = Math.max(this.executed, untimed.seq);
    const { replica, seq } = untimed;
    const ms = this.network.isolations.get(seq);
    if (ms === undefined) return;
    this.network.isolations.delete(seq);
    this.network.isolate(replica, ms);
    this.#tellFault(`replica ${replica}, the first to execute ${seq}, is isolated for ${ms} ms`, { isolated: replica });
  }

  #strike(strike: Strike, first: number): void {
    const { milestone, fault, replica = first, ms } = strike;
    if (!this.strikes.delete(strike)) return;
    if (fault === "isolate") {
      this.network.isolate(replica, ms);
      return this.#tellFault(`replica ${replica} is isolated for ${ms} ms, just after the ${milestone} at replica ${first}`);
    }
    if (fault === "wipe") this.carryOut({ kind: "wipe", replica });
    else this.carryOut(fault === "kill" ? kill(replica) : powerCut(replica, 0, Number.MAX_SAFE_INTEGER));
    // At the end of the faults, `recover` decides which replicas run.
    if (this.scheduler.now + ms < this.plan.heal.at) this.scheduler.after(ms, () => this.carryOut(restart(replica)));
  }

  #beginInstance(classic: ClassicScript): void {
    const absent = this.replicas.flatMap(({ id, up }) => (up ? [] : id));
    for (const replica of this.replicas)
      replica.take({ kind: "message", signed: classic.beginFor(replica, absent), via: replica.principal });
  }

  #deliverPackets(action: Delivery | Telling | Hearing): void {
    if (this.#classic === null)
      throw new RangeError(`${this.plan.protocol} is not a single-shot protocol, so a script cannot order its rounds`);
    for (const { to, signed } of this.#classic.packetsFor(action)) {
      if (action.kind === "tell") this.scripted.told.set(action, signed);
      this.#deliver(to, { from: signed.signer, to: replicaPrincipal(to as ReplicaId), signed }, this.clusters.first);
    }
  }

  #deliverSent(delivery: Delivery): void {
    const { message, receiver } = delivery;
    const sent = this.scripted.sentFor(delivery);
    const id = typeof message === "string" ? message : sent && messageIdOf(sent.signed);
    if (id !== null) this.#tellFault(`message ${id} reaches replica ${receiver}`);
    sent?.deliver(receiver as ReplicaId);
  }

  #tellFrom(liar: SimMember | undefined, untimed: Telling): void {
    const signed = this.scripted.tell(untimed);
    if (liar === undefined || signed === null) return;
    const { principal: from, cluster } = liar;
    const to = untimed.receiver as ReplicaId;
    this.tell(this.protocol.core.telling.ofEffect({ kind: "send", to, signed }, liar.id, cluster.replicas));
    this.#deliver(to, { from, to: replicaPrincipal(to), signed }, cluster);
  }

  send(sender: Sender, to: Principal, sent: Signed): void {
    const { process, principal: from, isLying, cluster } = sender;
    if (this.#classic !== null) this.#classic.overhear(to.id, sent);
    else if (this.scripted.needsMessages)
      this.scripted.add(sent, (id) => this.#deliver(id, { from, to: replicaPrincipal(id), signed: sent }, sender.cluster));
    if (from.role === "replica") this.sent += 1;
    if (to.role === "replica")
      this.#lastMessages?.note(process, to.id, sent, this.#slotOf(sent), () => this.send(sender, to, sent));
    // A liar can address a client that does not exist.
    const client = to.role === "client" ? this.clients[to.id] : null;
    if (client === undefined) return;
    const bytes = frameBytesOf(sent);
    const { frame, queue } = limitsBetween(from, to);
    if (bytes > frame) return this.#refuseFrame(sender, to, sent);
    const signed = isLying ? asReceived(sent, from, this.protocol.core.codec, cluster.number, this.#carriesMac) : sent;
    if (typeof signed === "string") return this.#tellFate({ from, to, signed: sent }, signed);
    const envelope = { from, to, signed };
    const { replicas, twins } = this.plan;
    const view = () => this.#fieldsOf(signed)[this.protocol.core.words.view];
    const about = { name: kindOf(signed), id: () => messageIdOf(signed), view, bytes, queueBytesMax: queue };
    const copies = twins.flatMap((twin, copy) => (twin === to.id ? [replicas + copy] : []));
    const program = client?.program;
    const sentAt = this.scheduler.now;
    const place = this.programRun?.placeOf(sent);
    const topic = place && client === null && this.gates.areInUse ? this.programRun?.journal.gateOf(sent) : undefined;
    for (const target of client === null ? [to.id, ...copies] : [client.process]) {
      const arrive = () => {
        const replica = to.role === "replica" && from.role === "replica" ? cluster.members[target] : undefined;
        if (replica?.hasReplaced(from.id, sentAt)) return this.#tellFate(envelope, "its connection was replaced");
        // A restarted client has new connections, so it gets no answers that were sent to its previous program.
        if (program === client?.program) this.#deliver(target, envelope, cluster);
      };
      const stopped = topic && this.gates.fateOf(process, target, topic, sent, arrive);
      const delayMs = client === null ? (this.adversary?.delayOf(process, target, signed, view) ?? null) : null;
      const delayed = delayMs === null ? null : this.network.sendSlowly(process, target, delayMs, arrive);
      const fate =
        delayed ?? stopped ?? this.network.send(process, target, signed.kind, arrive, place ? { ...about, place } : about);
      if (typeof fate === "string") this.#tellFate(envelope, fate);
      else if (fate > this.lastArrival && Number.isFinite(fate)) this.lastArrival = fate;
      this.#onFlight?.({ ...envelope, sentAt, fate });
    }
  }

  #slotOf(signed: Signed): unknown {
    const { module } = this.protocol.core.plain ?? {};
    const isSlot = module?.window === true && module.phases?.includes(kindOf(signed));
    return isSlot ? this.#fieldsOf(signed)[module.words?.seq ?? "seq"] : null;
  }

  #refuseFrame({ principal: from, isLying }: Sender, to: Principal, signed: Signed): void {
    this.#tellFate({ from, to, signed }, "it does not fit into a frame");
    if (isLying || from.role !== "replica") return;
    const [bytes, room] = [frameBytesOf(signed), limitsBetween(from, to).frame];
    const what = `could not send a ${kindOf(signed)}: it has ${bytes} bytes, and a frame has room for ${room}`;
    this.violated(from.id, { checker: "frame-limit", what, excess: bytes - room });
  }

  isAhead(id: number, view: number): boolean {
    const replica = this.replicas[id];
    return replica?.isLying === false && (replica.status()?.view ?? 0) > view;
  }

  violated(replica: number, { checker, what }: Breach): void {
    if (this.plan.without?.includes(checker)) return;
    const breach = { checker, at: this.scheduler.now, what: `replica ${replica} ${what}.`, replicas: [replica], seq: null };
    if (this.defers?.(breach)) return;
    this.breach ??= breach;
    this.end();
  }

  #fieldsOf({ message }: Signed): Fields {
    return getOrCreate(this.#fields, message, () => ({ ...(this.protocol.core.plain?.read(message) ?? message) }));
  }

  #deliver(process: number, envelope: Envelope, cluster: Cluster): void {
    const { from, to, signed } = envelope;
    const replica = cluster.members[process];
    if (to.role === "replica" && !replica?.up) return;
    if (this.network.isIsolated(process) || (from.role === "replica" && this.network.isIsolated(from.id)))
      return this.#tellFate(envelope, "one end is isolated");
    this.delivered += 1;
    if (this.delivered >= this.messagesMax) this.end();
    this.#tellFate(envelope, null);
    if (to.role === "replica") return replica?.take({ kind: "message", signed, via: from }, cluster);
    const client = this.clients[to.id];
    if (client?.cluster === cluster) client.take({ kind: "message", signed: signed as SignedOf<ClientMessage> });
  }

  #tellFate({ from, to, signed }: Envelope, because: string | null): void {
    if (!this.detail || !this.isWatched) return;
    const ends = { from: principalName(from), to: principalName(to) };
    const message = { id: messageIdOf(signed), ...ends, message: describe(this.#fieldsOf(signed)) };
    this.tell(because === null ? { kind: "delivered", ...message } : { kind: "lost", ...message, because });
  }

  start(replica: SimMember | undefined): void {
    if (replica === undefined || replica.up || this.#expected.has(replica)) return;
    replica.start();
    this.link(replica.id, replica.up);
  }

  link(id: number, up: boolean): void {
    const replica = this.replicas[id];
    for (const client of this.clients)
      if (client.cluster.members[id] === replica) client.take({ kind: "link", replica: id as ReplicaId, up, hint: null });
  }

  #change(change: Change): void {
    // The second copies of twins use the ids that new replicas would get.
    if (this.plan.twins.length > 0) return;
    const order = orderOf(change, this.clusters.latest, this.protocol.core);
    const client = this.clients.find((each) => !each.isLying);
    if (order !== null) client?.submit({ operations: [order], readOnly: false });
  }

  successorOf(ended: Cluster, succeeded: Succeeded) {
    const random = new Random(this.plan.seed, `copies for cluster ${ended.number + 1}`);
    const liars = ended.members.filter(({ isLying, up }) => isLying && up);
    const liar = liars.length > 0 && random.chance(COPIES_FROM_LIARS) ? random.pick(liars) : null;
    // Replicas that are down might have lost their disks. They count as faulty, like those that will lose them.
    const later = forgetful({
      actions: this.plan.actions.filter(({ at, kind }) => at >= this.scheduler.now || kind === "strike"),
    });
    const now = ended.members.filter((each) => each.isLying || each.status()?.abstaining !== null);
    let faulty = distinct([...now.map(({ id }) => id), ...later]).length;
    return this.clusters.after(ended, succeeded, (id, cluster) => {
      // Most new replicas start before their cluster does (`waitIn`).
      // One that starts later seems to have lost its disk, and so is faulty.
      const waits = faulty >= cluster.faults || new Random(this.plan.seed, `new replica ${id} of ${cluster.id}`).chance(0.9);
      const replica = this.#recruit(id, cluster);
      if (!waits) faulty += 1;
      else if (this.isSpread) replica.waitIn(ended);
      replica.disk.copy = liar && falseCopy(liar.state(), succeeded, random);
      return replica;
    });
  }

  #recruit(id: ReplicaId, cluster: Cluster): SimMember {
    const before = this.replicas[id];
    // On one machine, a new replica continues with the data of the one that it replaces.
    const replica = new SimMember(id, this, cluster, this.isSpread ? undefined : before?.disk);
    if (this.clusters.latest !== cluster) return replica;
    this.replicas[id] = replica;
    this.#expected.add(replica);
    this.scheduler.after(1, () => {
      this.#expected.delete(replica);
      before?.retire();
      replica.tellMembership(true);
      this.start(replica);
    });
    return replica;
  }
}

const SHOWN = ["client", "timestamp", "view", "newView", "seq", "stableSeq", "lastExecuted", "digest", "stateDigest"];

/** For example `prepare view 0 seq 3 digest 1f3a9c02`. */
function describe(message: Fields): string {
  const shown = SHOWN.flatMap((name) => {
    const value = message[name];
    if (typeof value === "number") return `${name} ${value}`;
    return typeof value === "string" ? `${name} ${value.slice(0, 8)}` : [];
  });
  return [message["kind"], ...shown].join(" ");
}

function checkLosable(protocol: string, { message, view }: UntimedAction & { kind: "lose" }): void {
  const why = view !== undefined && message === ANY_MESSAGE ? null : whyNoMessage(protocol, message);
  if (why !== null) throw new RangeError(why);
}

const afterEffects = (effects: number) => (effects === 0 ? "" : ` after ${effects} more effect${effects === 1 ? "" : "s"}`);

/** For callers that work only with programs. */
export function programRunOf({ programRun }: World): ProgramRun {
  invariant(programRun !== undefined, "this world runs a program");
  return programRun;
}
