import type { Socket } from "node:net";
import {
  clientId,
  clientPrincipal,
  type LogEntry,
  type Principal,
  principalName,
  type ReplicaId,
  replicaId,
  replicaPrincipal,
} from "@bft/core";
import {
  type Clock,
  Driver,
  type DriverObserver,
  type DurableLog,
  type Encryption,
  type EndedCluster,
  generateKeyPair,
  Keyring,
  type KnownPeers,
  type Member,
  type NetLimits,
  OPERATOR,
  type OutgoingFilter,
  type PeerAddress,
  type PrincipalKey,
  portsOf,
  selectScheme,
} from "@bft/net";
import { memberName } from "../../src/crypto/keyring.ts";
import { ToyMachine, type ToyMessage, toyCodec } from "./toy.ts";

const scheme = selectScheme("auto");

export const HOST = "127.0.0.1";
export const replica = (id: number): Principal & { role: "replica" } =>
  replicaPrincipal(replicaId(id)) as Principal & { role: "replica" };
export const client = (id: number): Principal & { role: "client" } =>
  clientPrincipal(clientId(id)) as Principal & { role: "client" };

const CLUSTER_ID = new Uint8Array(16).fill(1);

export class ToyKeys {
  readonly #members = new Map<string, PrincipalKey>();

  readonly #macs: { readonly carriesMac?: (payload: Uint8Array) => boolean };

  /** @param carriesMac by default, all messages are signed */
  constructor(replicas: number, clients: number, carriesMac?: (payload: Uint8Array) => boolean) {
    this.#macs = carriesMac === undefined ? {} : { carriesMac };
    this.#add(OPERATOR);
    for (let id = 0; id < replicas; id++) this.#add(replica(id));
    for (let id = 0; id < clients; id++) this.#add(client(id));
  }

  keyring(self: Member, clusterId = CLUSTER_ID): Keyring {
    const key = this.#members.get(memberName(self));
    if (key === undefined) throw new Error(`no key for ${memberName(self)}`);
    return new Keyring({ scheme, clusterId, self, seed: key.seed, keys: this.#members.values(), ...this.#macs });
  }

  /** Gives `self` a new key that the cluster doesn't know. If `self` is a member, this makes an impostor. */
  strangerKeyring(self: Principal): Keyring {
    const key = { principal: self, ...generateKeyPair(scheme) };
    const keys = new Map(this.#members).set(principalName(self), key).values();
    return new Keyring({ scheme, clusterId: CLUSTER_ID, self, seed: key.seed, keys });
  }

  #add(principal: Member): void {
    this.#members.set(memberName(principal), { principal, ...generateKeyPair(scheme) });
  }
}

/** A log whose records are durable immediately. */
const memoryLog: DurableLog = { append: async () => {} };

const heldLogs: HeldLog[] = [];

/** A log whose appends end only when the test calls `settle` or `fail`. */
export class HeldLog implements DurableLog {
  /** The numbers of the toy messages in each append. */
  readonly appends: number[][] = [];
  #end: { readonly resolve: () => void; readonly reject: (error: Error) => void } | null = null;
  #isReleased = false;

  constructor() {
    heldLogs.push(this);
  }

  /** Ends the present append, and all later ones at once. */
  release(): void {
    this.#isReleased = true;
    this.settle();
  }

  append(entries: readonly LogEntry[]): Promise<void> {
    if (this.#isReleased) return Promise.resolve();
    if (this.#end !== null) throw new Error("append was called while another was under way");
    this.appends.push(entries.map((entry) => (entry.kind === "persist" ? (entry.record[4] ?? 0) : Number.NaN)));
    return new Promise((resolve, reject) => {
      this.#end = { resolve, reject };
    });
  }

  settle(): void {
    this.#end?.resolve();
    this.#end = null;
  }

  fail(error: Error): void {
    this.#end?.reject(error);
    this.#end = null;
  }
}

export interface ToyReplicaOptions {
  readonly encryption?: Encryption;
  readonly engine?: string;
  readonly onOperator?: (socket: Socket) => void;
  readonly limits?: Partial<NetLimits>;
  readonly log?: DurableLog;
  readonly knownPeers?: KnownPeers;
  readonly ended?: readonly EndedCluster[];
  readonly observer?: DriverObserver<ToyMessage>;
  readonly filter?: OutgoingFilter;
  readonly port?: number;
  readonly clock?: Clock;
  readonly random?: () => number;
}

export interface ToyReplica {
  readonly id: ReplicaId;
  readonly host: Driver<ToyMessage>;
  readonly machine: ToyMachine;
  readonly address: PeerAddress;
  /** The errors that stopped the host. */
  readonly fatal: unknown[];
}

const open: ToyReplica[] = [];

/** Creates a replica that listens but hasn't started. */
export async function listen(keys: ToyKeys, id: number, options: ToyReplicaOptions = {}): Promise<ToyReplica> {
  const { port = 0, log = memoryLog, ...rest } = options;
  // On a busy machine, a turn of the default length could end before it has handled all frames.
  // A handshake could time out, too, unless the test controls the clock.
  const handshake = options.clock === undefined ? { handshakeTimeoutMs: 60_000 } : {};
  const limits = { turnMs: 60_000, clientsTurnMs: 600_000, ...handshake, ...options.limits };
  const keyring = keys.keyring(replica(id));
  const machine = new ToyMachine(replica(id), portsOf(keyring));
  const fatal: unknown[] = [];
  const onFatal = (error: unknown) => fatal.push(error);
  const host = new Driver<ToyMessage>({ machine, codec: toyCodec, keyring, log, onFatal, ...rest, limits });
  const address = { id: replicaId(id), host: HOST, port: await host.listen(HOST, port) };
  const made = { id: replicaId(id), host, machine, address, fatal };
  open.push(made);
  return made;
}

/** Creates and starts `count` replicas that know each other. */
export async function startAll(keys: ToyKeys, count: number, options: ToyReplicaOptions = {}): Promise<ToyReplica[]> {
  const replicas = await Promise.all(Array.from({ length: count }, (_, id) => listen(keys, id, options)));
  const addresses = replicas.map(({ address }) => address);
  for (const { host } of replicas) host.start(addresses);
  return replicas;
}

export async function startPair(keys: ToyKeys, options?: ToyReplicaOptions): Promise<[ToyReplica, ToyReplica]> {
  return (await startAll(keys, 2, options)) as [ToyReplica, ToyReplica];
}

export async function startOne(keys: ToyKeys, options: ToyReplicaOptions = {}): Promise<ToyReplica> {
  const made = await listen(keys, 0, options);
  made.host.start([]);
  return made;
}

/** Closes every host of the test. Call this in `afterEach`. */
export async function closeAll(): Promise<void> {
  // A driver waits for its log, which a failed test has not settled.
  for (const log of heldLogs.splice(0)) log.release();
  await Promise.all(open.splice(0).map(({ host }) => host.close()));
}
