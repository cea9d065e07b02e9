import type {
  ClientId,
  ClientMessage,
  Happening,
  MessageBase,
  Ports,
  Principal,
  ReplicaId,
  SavedState,
  Signed,
  SignedOf,
  TraceEvent,
} from "@bft/core";
import { fromHex, getOrCreate, macRule, messageIdOf, principalName, replicaPrincipal } from "@bft/core";
import { falseCopy } from "../byzantine/false-copy.js";
import { type ByKind, byKind } from "../collections.js";
import { faultText } from "../faults.js";
import type { Change, Deed, Plan } from "../plan/plan.js";
import { serviceOf } from "../plan/service.js";
import { losableOf, simProtocolNamed } from "../protocols/registry.js";
import type { SimProtocol } from "../protocols/sim-protocol.js";
import { Random } from "../random.js";
import { type Cluster, Clusters, keyName, type Member, orderOf, type Succeeded } from "./clusters.js";
import { asReceived, type MacRule, signAs, simPorts } from "./keys.js";
import { ANY_MESSAGE, type Fate, type Network, networkOf } from "./network.js";
import { Scheduler } from "./scheduler.js";
import { SimClient } from "./sim-client.js";
import { SimMember } from "./sim-member.js";
import type { Sender, Surroundings } from "./surroundings.js";

/** The probability that a liar hands new replicas a false copy of the state. True copies are not simulated: they would only save time. */
const COPIES_FROM_LIARS = 0.5;

export interface Flight {
  readonly from: Principal;
  readonly to: Principal;
  readonly signed: Signed;
  readonly sentAt: number;
  readonly fate: Fate;
}

/** A cluster and its clients in virtual time. Processes are numbered in this order: replicas, second copies of twins, clients. */
export class World implements Surroundings {
  readonly plan: Plan;
  readonly protocol: SimProtocol;
  readonly scheduler = new Scheduler();
  readonly detail: boolean;
  readonly hasChanges: boolean;
  readonly isSpread: boolean;
  /** The latest replica with each id, and the second copies of twins. */
  readonly replicas: SimMember[] = [];
  readonly clusters: Clusters;
  readonly clients: readonly SimClient[];
  readonly network: Network;
  delivered = 0;
  /** The highest sequence number that a correct replica has executed. */
  executed = 0;
  /** Far more messages than any healthy run needs. */
  readonly messagesMax: number;
  sent = 0;
  readonly #onEvent: (event: TraceEvent) => void;
  readonly #onFlight: ((flight: Flight) => void) | undefined;
  readonly #carriesMac: MacRule;
  #ended = false;
  readonly #fields = new WeakMap<MessageBase, Readonly<Record<string, unknown>>>();
  /** New replicas that `#recruit` will start in a moment. Until then, no action can start them. */
  readonly #expected = new Set<SimMember>();
  /** Every sent message, by its id, for `deliver` actions. Only plans whose network loses everything need this. */
  readonly #sent: Map<string, readonly [from: Sender, signed: Signed]> | null;
  readonly ambushes: Extract<Deed, { kind: "ambush" }>[] = [];
  #hasBegun = false;

  /** @throws RangeError if the plan names an unknown protocol, service or behaviour */
  constructor(plan: Plan, onEvent: (event: TraceEvent) => void, detail: boolean, onFlight?: (flight: Flight) => void) {
    this.plan = plan;
    this.protocol = simProtocolNamed(plan.protocol);
    this.protocol.begin?.(plan);
    this.detail = detail;
    this.hasChanges = plan.actions.some(({ kind }) => kind === "replace" || kind === "grow" || kind === "shrink");
    this.#carriesMac = plan.settings.auth === "macs" ? macRule(this.protocol.core) : null;
    // The two copies of a twin share a key, which is plausible only on one machine.
    this.isSpread = plan.twins.length === 0 && new Random(plan.seed, "machines").chance(0.5);
    this.messagesMax = 1_000_000 + 20 * (plan.replicas + plan.clients) ** 2 * (100 + plan.actions.length);
    this.#sent = plan.network.drop === 1 ? new Map() : null;
    this.#onEvent = onEvent;
    this.#onFlight = onFlight;
    const sizes = plan.actions.flatMap((each) => (each.kind === "grow" ? this.protocol.core.replicasFor(each.faults) : []));
    const firstClient = Math.max(plan.replicas, ...sizes) + plan.twins.length;
    this.network = networkOf(plan.seed, firstClient + plan.clients, plan.network, this.scheduler);
    for (const { replica, behaviour } of plan.liars) this.tell({ kind: "behaves", replica, behaviour });
    const members: SimMember[] = [];
    this.clusters = new Clusters(plan, this.protocol.core, serviceOf(plan), members);
    const { first } = this.clusters;
    for (let process = 0; process < plan.replicas + plan.twins.length; process++)
      members.push(new SimMember(process, this, first));
    this.replicas.push(...members);
    this.clients = Array.from({ length: plan.clients }, (_, id) => new SimClient(id as ClientId, firstClient + id, this));
  }

  begin(): void {
    const later = this.plan.actions.flatMap((each) => (each.kind === "install" ? [each.replica] : []));
    for (const replica of this.replicas) if (!later.includes(replica.id)) this.start(replica);
    // Before any fault, each replica must learn that it is new. All ask twice, as the first answer is often "I'm asking too".
    for (let round = 0; round < 2; round++) for (const replica of this.replicas) replica.askOthers();
    this.#hasBegun = true;
  }

  portsOf(self: Principal, { number }: Cluster): Ports {
    return simPorts(self, number, this.#carriesMac);
  }

  reached(replica: Pick<Member, "id" | "isLying">, moment: string): void {
    const ambush = this.ambushes.find((each) => each.moment === moment);
    if (ambush === undefined || replica.isLying) return;
    this.ambushes.splice(this.ambushes.indexOf(ambush), 1);
    this.replicas[replica.id]?.crashAtDisk(ambush.changes, ambush.torn);
    this.scheduler.after(ambush.ms, () => this.start(this.replicas[replica.id]));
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

  /** Runs the plan until someone calls `end`. Calls `heal` when the faults end. */
  run(heal: () => void): void {
    try {
      this.begin();
      for (const action of this.plan.actions) this.scheduler.at(action.at, () => this.carryOut(action));
      this.scheduler.at(this.plan.heal.at, heal);
      while (!this.#ended && this.scheduler.step()) {}
      for (const replica of this.replicas) replica.flush();
    } finally {
      this.protocol.end?.();
    }
  }

  end(): void {
    this.#ended = true;
  }

  carryOut(action: Deed): void {
    if (this.detail && action.kind !== "submit" && action.kind !== "behave")
      this.tell({ kind: "fault", what: byKind(FAULTS, action) });
    byKind(DEEDS, action, this);
  }

  tell(happening: Happening | null): void {
    if (happening === null) return;
    this.#onEvent({ at: Math.round(this.scheduler.now * 1_000) / 1_000, ...happening });
    if (happening.kind === "crashed") this.link(happening.replica, false);
    if (happening.kind !== "executed" || this.replicas[happening.replica]?.isLying !== false) return;
    this.executed = Math.max(this.executed, happening.seq);
    const { replica, seq } = happening;
    const ms = this.network.isolations.get(seq);
    if (ms === undefined) return;
    this.network.isolations.delete(seq);
    this.network.isolate(replica, ms);
    if (this.detail)
      this.tell({ kind: "fault", what: `replica ${replica}, the first to execute ${seq}, is isolated for ${ms} ms` });
  }

  deliver(id: string, receiver: number): void {
    const [from, signed] = this.#sent?.get(id) ?? [];
    if (from === undefined || signed === undefined) return;
    this.#deliver(receiver, from.principal, replicaPrincipal(receiver as ReplicaId), signed, from.cluster);
  }

  /** Nothing happens if the replica is correct, or if the payload is malformed. */
  tellFrom(replica: SimMember | undefined, receiver: number, payload: Uint8Array, attachment: Uint8Array | null): void {
    const decoded = this.protocol.core.codec.decode(payload);
    if (replica?.isLying !== true || !decoded.ok) return;
    const { principal: signer, cluster } = replica;
    const signed = { ...signAs(signer, this.portsOf(signer, cluster), decoded.message, payload), attachment };
    const to = receiver as ReplicaId;
    this.tell(this.protocol.core.telling.ofEffect({ kind: "send", to, signed }, replica.id, cluster.replicas));
    this.#deliver(receiver, signer, replicaPrincipal(to), signed, cluster);
  }

  send(sender: Sender, to: Principal, sent: Signed): void {
    const { process, principal: from, isLying, cluster } = sender;
    if (this.#sent?.has(messageIdOf(sent)) === false) this.#sent.set(messageIdOf(sent), [sender, sent]);
    if (from.role === "replica") this.sent += 1;
    // A liar can address a client that does not exist.
    const client = to.role === "client" ? this.clients[to.id] : null;
    if (client === undefined) return;
    const signed = isLying ? asReceived(sent, from, this.protocol.core.codec, cluster.number, this.#carriesMac) : sent;
    if (typeof signed === "string") return this.#tellFate(from, to, sent, signed);
    const { replicas, twins } = this.plan;
    const { name = signed.kind } = signed.message as { readonly name?: string };
    const about = { name, id: () => messageIdOf(signed), view: () => this.#fieldsOf(signed)[this.protocol.core.words.view] };
    const copies = twins.flatMap((twin, copy) => (twin === to.id ? [replicas + copy] : []));
    const program = client?.program;
    for (const target of client === null ? [to.id, ...copies] : [client.process]) {
      const sentAt = this.scheduler.now;
      const arrive = () => {
        const replica = to.role === "replica" && from.role === "replica" ? cluster.members[target] : undefined;
        if (replica?.hasReplaced(from.id, sentAt)) return this.#tellFate(from, to, signed, "its connection was replaced");
        // A restarted client has new connections, so it gets no answers that were sent to its previous program.
        if (program === client?.program) this.#deliver(target, from, to, signed, cluster);
      };
      const fate = this.network.send(process, target, signed.kind, arrive, about);
      if (typeof fate === "string") this.#tellFate(from, to, signed, fate);
      this.#onFlight?.({ from, to, signed, sentAt, fate });
    }
  }

  #fieldsOf({ message }: Signed): Readonly<Record<string, unknown>> {
    return getOrCreate(this.#fields, message, () => ({ ...(this.protocol.core.plain?.read(message) ?? message) }));
  }

  #deliver(process: number, from: Principal, to: Principal, signed: Signed, cluster: Cluster): void {
    const replica = cluster.members[process];
    if (to.role === "replica" && !replica?.up) return;
    if (this.network.isIsolated(process) || (from.role === "replica" && this.network.isIsolated(from.id)))
      return this.#tellFate(from, to, signed, "one end is isolated");
    this.delivered += 1;
    if (this.delivered >= this.messagesMax) this.end();
    this.#tellFate(from, to, signed, null);
    if (to.role === "replica") return replica?.take({ kind: "message", signed, via: from }, cluster);
    const client = this.clients[to.id];
    if (client?.cluster === cluster) client.take({ kind: "message", signed: signed as SignedOf<ClientMessage> });
  }

  #tellFate(from: Principal, to: Principal, signed: Signed, because: string | null): void {
    if (!this.detail) return;
    const ends = { from: principalName(from), to: principalName(to) };
    const message = { id: messageIdOf(signed), ...ends, message: this.#describe(signed) };
    this.tell(because === null ? { kind: "delivered", ...message } : { kind: "lost", ...message, because });
  }

  /** For example `prepare view 0 seq 3 digest 1f3a9c02`. */
  #describe(signed: Signed): string {
    const read = this.#fieldsOf(signed);
    const fields = SHOWN.flatMap((name) => {
      const value = read[name];
      if (typeof value === "number") return [`${name} ${value}`];
      return typeof value === "string" ? [`${name} ${value.slice(0, 8)}`] : [];
    });
    return [read["kind"], ...fields].join(" ");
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

  change(change: Change): void {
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
    // Replicas that are down also count as faulty, because they might have lost their disks.
    let faulty = ended.members.filter((each) => each.isLying || each.status()?.abstaining !== null).length;
    return this.clusters.after(ended, succeeded, (id, cluster) => {
      // Most new replicas start before their cluster does (`waitIn`). One that starts later seems to have lost its disk, and so is faulty.
      const waits = faulty >= cluster.faults || new Random(this.plan.seed, `new replica ${id} of ${cluster.id}`).chance(0.9);
      if (!waits) faulty += 1;
      return this.#recruit(id, cluster, waits, liar && falseCopy(liar.state(), succeeded, random));
    });
  }

  #recruit(id: ReplicaId, cluster: Cluster, waits: boolean, copy: SavedState["state"]): SimMember {
    const before = this.replicas[id];
    const old = this.clusters.named(cluster.earlier.at(-1) ?? "");
    // On one machine, a new replica continues with the data of the one that it replaces.
    const disk = this.isSpread ? undefined : before?.disk;
    const replica = new SimMember(id, this, cluster, disk);
    if (this.isSpread && waits) replica.waitIn(old);
    replica.disk.copy = copy;
    if (this.clusters.latest !== cluster) return replica;
    this.replicas[id] = replica;
    this.#expected.add(replica);
    this.scheduler.after(1, () => {
      this.#expected.delete(replica);
      before?.retire(!this.isSpread);
      replica.tellMembership(true);
      this.start(replica);
    });
    return replica;
  }
}

const SHOWN = ["client", "timestamp", "view", "newView", "seq", "stableSeq", "lastExecuted", "digest", "stateDigest"] as const;

const DEEDS: ByKind<Deed, [world: World], void> = {
  submit: ({ client, operations, readOnly }, { clients }) => clients[client]?.submit({ operations, readOnly }),
  crash: ({ replica, effects, torn }, { replicas }) => replicas[replica]?.crash(effects, torn, "process"),
  "power-cut": ({ replica, effects, torn }, { replicas }) => replicas[replica]?.crash(effects, torn, "power"),
  restart: ({ replica }, world) => world.start(world.replicas[replica]),
  pause: ({ replica }, { replicas }) => replicas[replica]?.pause(),
  resume: ({ replica }, { replicas }) => replicas[replica]?.resume(),
  wipe: ({ replica }, { replicas }) => replicas[replica]?.wipe(),
  ambush: (deed, { ambushes }) => void ambushes.push(deed),
  damage: ({ replica, part }, { replicas }) => replicas[replica]?.lose(part),
  install: ({ replica }, world) => world.start(world.replicas[replica]),
  mislay({ replica, file }, { replicas, clusters }) {
    if (file === "cluster.json") clusters.adopted = clusters.first;
    replicas[replica]?.mislay(file);
  },
  // Only on one machine does the unused key end up on the disk of the running replica.
  abandon({ replica }, { replicas, clusters, isSpread }) {
    if (!isSpread) replicas[replica]?.disk.keyFiles.add(keyName(replica, clusters.latest.number + 1));
  },
  slow: ({ replica, inputMs }, { replicas }) => replicas[replica]?.slow(inputMs),
  behave({ replica, behaviour, accomplices }, world) {
    world.replicas[replica]?.behave(behaviour, accomplices);
    world.tell({ kind: "behaves", replica, behaviour });
  },
  "restart-client": ({ client }, { clients }) => clients[client]?.restart(),
  cut: ({ from, to, partition }, { network }) => network.cut(from, to, partition),
  "cut-client"({ client, replicas: ids }, { network, clients }) {
    const processes = clients.slice(client, client + 1).map(({ process }) => process);
    network.cut(processes, ids);
    network.cut(ids, processes);
  },
  clog: ({ from, to }, { network }) => network.clog(from, to),
  lose({ message, from, to, view }, { network, protocol }) {
    const { name } = protocol.core;
    const known = losableOf(name);
    if (!known.includes(message) && (view === undefined || message !== ANY_MESSAGE))
      throw new RangeError(`${name} has no message "${message.slice(0, 40)}"; its messages are: ${known.join(", ")}`);
    network.lose(message, from, to, view);
  },
  isolate: ({ seq, ms }, { network }) => void network.isolations.set(seq, ms),
  deliver: ({ message, receiver }, world) => world.deliver(message, receiver),
  tell: ({ replica, receiver, payload, attachment }, world) =>
    world.tellFrom(world.replicas[replica], receiver, fromHex(payload), attachment === "" ? null : fromHex(attachment)),
  fire: ({ replica, timer }, { replicas }) => replicas[replica]?.fire(timer),
  impair: ({ from, to, impairment }, { network }) => network.impair(from, to, impairment),
  mend: (_, { network }) => network.mend(),
  replace: (change, world) => world.change(change),
  grow: (change, world) => world.change(change),
  shrink: (change, world) => world.change(change),
};

const afterEffects = (effects: number) => (effects === 0 ? "" : ` after ${effects} more effect${effects === 1 ? "" : "s"}`);

const FAULTS: ByKind<Exclude<Deed, { readonly kind: "submit" | "behave" }>> = {
  crash: ({ replica, effects }) => `replica ${replica} crashes${afterEffects(effects)}`,
  "power-cut": ({ replica, effects }) => `the power of replica ${replica} fails${afterEffects(effects)}`,
  restart: ({ replica }) => `replica ${replica} is started again`,
  pause: ({ replica }) => `replica ${replica} is paused`,
  resume: ({ replica }) => `replica ${replica} is resumed`,
  impair: (deed) => faultText({ ...deed, kind: "link", oneWay: true }),
  "restart-client": ({ client }) => `client ${client} ends, and another program takes over its key`,
  wipe: ({ replica }) => `replica ${replica} loses its disk`,
  ambush: ({ moment, changes, ms }) =>
    `the next replica with "${moment}" will crash for ${ms} ms, after ${changes} more changes to its disk`,
  damage: ({ replica, part }) => `the ${part} of replica ${replica} is lost`,
  install: ({ replica }) => `replica ${replica} starts for the first time`,
  mislay: ({ replica, file }) => `the operator loses the ${file} of replica ${replica}, or restores an old copy`,
  abandon: ({ replica }) => `the operator begins to replace replica ${replica}, and gives up`,
  cut: ({ from, to }) => `nothing passes from ${from.join()} to ${to.join()}`,
  "cut-client": ({ client, replicas }) => `nothing passes between client ${client} and ${replicas.join()}`,
  clog: ({ from, to }) => `what is sent from ${from.join()} to ${to.join()} waits`,
  lose: ({ message, from, to, view }) =>
    `every ${message}${view === undefined ? "" : ` of view ${view}`} from ${from.join()} to ${to.join()} is lost`,
  deliver: ({ message, receiver }) => `message ${message} reaches replica ${receiver}`,
  tell: ({ replica, receiver }) => `replica ${replica} lies to replica ${receiver}`,
  fire: ({ replica, timer }) => `the timer ${timer} of replica ${replica} fires`,
  isolate: ({ seq, ms }) => `the first correct replica that executes ${seq} will be isolated for ${ms} ms`,
  mend: () => "all links are whole again",
  replace: ({ replica }) => `the operator replaces replica ${replica}`,
  grow: ({ faults }) => `the operator lets the cluster grow to f = ${faults}`,
  shrink: ({ faults }) => `the operator lets the cluster shrink to f = ${faults}`,
  slow: ({ replica, inputMs }) => `replica ${replica} ${inputMs === 0 ? "is fast again" : `takes ${inputMs} ms for each input`}`,
};
