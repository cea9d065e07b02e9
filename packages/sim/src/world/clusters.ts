import {
  type Beginning,
  type Effect,
  type Input,
  type Machine,
  type MachineStatus,
  type MessageBase,
  OperationError,
  type Protocol,
  principalName,
  type ReplicaConfig,
  type ReplicaId,
  readSuccession,
  type Service,
  type Signed,
  type SignedOf,
  type Snapshot,
  type Succession,
  successionOperation,
} from "@bft/core";
import { replicaIds } from "../byzantine/lie.js";
import { getOrCreate, range, without } from "../collections.js";
import type { Change, Plan } from "../plan/plan.js";

/** A replica as the others see it. */
export interface Member {
  readonly id: ReplicaId;
  readonly process: number;
  readonly up: boolean;
  readonly isLying: boolean;
  readonly cluster: Cluster;
  readonly earlier: EarlierClusters;
  status(): MachineStatus | null;
  answer(asker: Member): number;
  hasReplaced(from: number, sentAt: number): boolean;
  state(): Snapshot;
  /** @param cluster the cluster in which the message was sent */
  take(input: Input<MessageBase>, cluster: Cluster): void;
}

/** One cluster of a run. Each later cluster continues with the state of the previous one (core/src/replication/succession.ts). */
export interface Cluster extends Pick<ReplicaConfig, "replicas" | "faults" | "start"> {
  /** 0 for the first cluster. */
  readonly number: number;
  readonly id: string;
  /** The ids of the clusters before this one, oldest first. */
  readonly earlier: readonly string[];
  /** The name of each replica's key. A replica that stays keeps its key. */
  readonly keys: readonly string[];
  readonly service: Service;
  /** Indexed by process number. In the first cluster, they include the second copies of twins. */
  readonly members: readonly Member[];
  /** The clusters that follow this cluster, keyed by how it ended. If there are too many liars, there can be several. */
  readonly successors: Map<string, Following>;
}

type Recruit = (id: ReplicaId, cluster: Cluster) => Member;

export type Succeeded = Beginning & { readonly proof: Signed };

/** A cluster, with the proof that it follows the previous cluster. */
export type Following = Cluster & { readonly proof: Signed };

/** The clusters of one run, in order, and what the members' computers know about these clusters. */
export class Clusters {
  readonly first: Cluster;
  latest: Cluster;
  /** What `cluster.json` contains, if all replicas run on one machine. */
  adopted: Cluster;
  readonly #service: Service;
  readonly #later = new Map<string, Following>();
  /** For the key of each replica, the processes that have handled messages from it. */
  readonly #heard = new Map<string, Set<number>>();

  constructor({ replicas, faults }: Plan, service: Service, members: readonly Member[]) {
    this.#service = service;
    const keys = range(replicas).map((id) => keyName(id, 0));
    const place = { number: 0, id: "0", earlier: [], successors: new Map() };
    this.first = this.latest = this.adopted = { ...place, keys, replicas, faults, members, service: operated(service, 0) };
  }

  named(id: string): Cluster {
    return this.#later.get(id) ?? this.first;
  }

  /** Returns the clusters that lead from `old` to `now`. */
  between(old: Cluster, now: Cluster): readonly Following[] {
    const at = now.earlier.indexOf(old.id);
    return at < 0 ? [] : [...now.earlier.slice(at + 1), now.id].flatMap((id) => this.#later.get(id) ?? []);
  }

  /** Records that a replica has written `cluster` to `cluster.json`. On one machine, all replicas read that file when they start. */
  adopt(cluster: Cluster): void {
    if (cluster.earlier.includes(this.adopted.id)) this.adopted = cluster;
  }

  /** Returns the clusters that follow the member's current cluster, according to `cluster.json`. */
  adoptedAfter({ cluster, id }: Member): readonly Following[] {
    const following = this.between(cluster, this.adopted);
    // A replica that is no longer a member stays in its own cluster, and learns there that it has left.
    return following.every(({ keys }) => keys[id] === cluster.keys[id]) ? following : [];
  }

  /** Records that the member has heard from the sender of `input`. The member's disk already has that fact when it handles the message. */
  takes({ process }: Member, input: Input<MessageBase>, { keys }: Cluster): void {
    if (input.kind !== "message" || input.via.role !== "replica") return;
    getOrCreate(this.#heard, keys[input.via.id] ?? "", () => new Set()).add(process);
  }

  /** Checks a replica's belief that it is new: so few correct replicas have heard from it that its votes can't have decided anything. */
  isUnheard({ id, cluster: { members, keys, replicas, faults } }: Member, { quorums }: Protocol): boolean {
    const { quorum, weakQuorum } = quorums(replicas, faults);
    const heard = this.#heard.get(keys[id] ?? "");
    const unheard = members.filter((each) => each.id !== id && (each.isLying || heard?.has(each.process) !== true));
    return unheard.length >= (weakQuorum > 1 ? quorum : replicas) - 1;
  }

  /** Returns the cluster that continues after `ended`. */
  after(ended: Cluster, { seq, stateDigest, order, proof }: Succeeded, recruit: Recruit): Following {
    const name = `${seq} ${stateDigest} ${order}`;
    const known = ended.successors.get(name);
    if (known !== undefined) return known;
    const { replicas, faults, stay } = readSuccession(order) as Succession;
    const number = ended.number + 1;
    const members: Member[] = [];
    const next: Following = {
      number,
      id: `${number}.${this.#later.size + 1}`,
      earlier: [...ended.earlier, ended.id],
      keys: range(replicas).map((id) => (stay.includes(id) ? ended.keys[id] : undefined) ?? keyName(id, number)),
      replicas,
      faults,
      members,
      service: operated(this.#service, number),
      start: { seq, stateDigest },
      successors: new Map(),
      proof,
    };
    ended.successors.set(name, next);
    this.#later.set(next.id, next);
    if (this.latest === ended) this.latest = next;
    for (const id of replicaIds(replicas)) members.push((stay.includes(id) ? ended.members[id] : undefined) ?? recruit(id, next));
    return next;
  }
}

/** @param number the number of the cluster in which the replica is new */
export function keyName(replica: number, number: number): string {
  return `${replica} from ${number}`;
}

/**
 * Returns the next cluster if only the operator can tell the replica about it: no running correct replica knows that cluster, and too few
 * are left in the old cluster to find out together. Otherwise, returns null.
 */
export function nextFromOperator({ id, cluster }: Member, { quorums }: Protocol): Following | null {
  const [next] = cluster.successors.values();
  if (next === undefined) return null;
  const others = cluster.members.filter((each) => each.id !== id && each.up && !each.isLying);
  const left = others.filter((each) => each.cluster === cluster && each.status()?.abstaining === null);
  const isEnough = left.length + 1 >= quorums(cluster.replicas, cluster.faults).quorum;
  return isEnough || others.some((each) => each.earlier.has(cluster)) ? null : next;
}

/** The operator signs each order for one cluster. So if two orders compete, only one of them takes effect. */
export function signatureFor(cluster: number): string {
  return `operator-of-cluster-${cluster}`;
}

/** In the simulator, a change of the code keeps the same service. But its migration fails if the store has fewer entries than this. */
const ENTRIES_MIN = 3;

/** @param cluster the number of the cluster that executes the operator's orders */
export function operated(service: Service, cluster: number): Service {
  const next: Service = {
    ...service,
    migrate(store) {
      if (store.scan("", null, ENTRIES_MIN).length < ENTRIES_MIN) throw new OperationError("there is too little data");
    },
  };
  const builder = {
    isFromOperator: (_text: string, signature: string) => Number(/-(\d+)$/.exec(signature)?.[1]) <= cluster,
    isOrderForNow: (_text: string, signature: string) => signature === signatureFor(cluster),
    digestOf: () => "",
    serviceOf: () => next,
  };
  return {
    name: service.name,
    usage: service.usage,
    execute: (store, operation, context) => service.execute(store, operation, context),
    builder,
  };
}

/** Returns the operation that orders this change, or null if nothing would change. */
export function orderOf(change: Change, { number, replicas, faults }: Cluster, protocol: Protocol): string | null {
  const all = range(replicas);
  // Any member that stays can lead first, even one that is down or lies.
  const order = (next: Omit<Succession, "about" | "leader">) =>
    successionOperation({ ...next, leader: next.stay[number % next.stay.length] ?? 0, about: change.kind }, () =>
      signatureFor(number),
    );
  if (change.kind === "replace") {
    const stay = without(all, change.replica);
    return stay.length === replicas ? null : order({ replicas, faults, stay });
  }
  if (change.kind === "grow" ? change.faults <= faults : change.faults >= faults) return null;
  const next =
    change.kind === "grow" ? Math.max(replicas, protocol.replicasFor(change.faults)) : protocol.replicasFor(change.faults);
  return order({ replicas: next, faults: change.faults, stay: all.filter((id) => id < next) });
}

/** The highest number of replicas that a cluster of this run can have. */
export function replicasMax({ replicas, actions }: Plan, { replicasFor }: Protocol): number {
  return Math.max(replicas, ...actions.map((each) => (each.kind === "grow" ? replicasFor(each.faults) : 0)));
}

/** A replica waits this long before it tells the same process again that its cluster has ended. */
const TOLD_EVERY_MS = 100;
/** How many messages of earlier clusters a liar keeps. */
const HEARD_MAX = 256;

type Message = Extract<Input<MessageBase>, { readonly kind: "message" }>;

/** What a replica says in the clusters that it has left. */
export class EarlierClusters {
  /** The proof of how each cluster ended. A liar also keeps its old machine, so that it can take part in several clusters at the same time. */
  readonly #left = new Map<Cluster, Readonly<{ proof: Signed; machine: Machine<MessageBase> | null }>>();
  readonly #told = new Map<string, number>();
  heard: Signed[] = [];

  hear(signed: Signed): void {
    this.heard.push(signed);
    if (this.heard.length > 2 * HEARD_MAX) this.heard = this.heard.slice(HEARD_MAX);
  }

  /** @param machine null if the replica does not lie */
  leave(cluster: Cluster, proof: Signed, machine: Machine<MessageBase> | null): void {
    this.#left.set(cluster, { proof, machine: machine ?? this.#left.get(cluster)?.machine ?? null });
  }

  has(cluster: Cluster): boolean {
    return this.#left.has(cluster);
  }

  forget(): void {
    this.#left.clear();
  }

  /** Answers a message that was sent in an earlier cluster with the proof of how that cluster ended. A liar's old machine answers instead. */
  answer(input: Message, cluster: Cluster, now: number): readonly Effect<MessageBase>[] {
    const { proof, machine } = this.#left.get(cluster) ?? {};
    if (machine) return machine.step(input);
    const { signed, via } = input;
    const name = principalName(via);
    // Never answer a proof with a proof. Otherwise, two replicas could send each other proofs forever.
    if (proof === undefined || signed.kind === proof.kind || now < (this.#told.get(name) ?? 0)) return [];
    this.#told.set(name, now + TOLD_EVERY_MS);
    const said = { signed: proof as SignedOf<MessageBase> };
    return [via.role === "client" ? { kind: "reply", to: via.id, ...said } : { kind: "send", to: via.id, ...said }];
  }
}
