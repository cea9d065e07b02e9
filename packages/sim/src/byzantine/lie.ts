import {
  type Digest,
  type Effect,
  type Input,
  type MessageBase,
  noOp,
  type Ports,
  type Protocol,
  type QuorumSystem,
  type ReplicaConfig,
  type ReplicaId,
  type Reply,
  replicaPrincipal,
  type Service,
  type Signed,
  type SignedOf,
  type Snapshot,
} from "@bft/core";
import type { Random } from "../random.js";
import { signAs } from "../world/keys.js";

/** Turns an honest replica's effects into those of a liar. If the behaviour does not lie, it returns the same effect objects. */
export type Behaviour<M extends MessageBase = MessageBase> = (
  input: Input<M>,
  honest: readonly Effect<M>[],
) => readonly Effect<M>[];

/** What a liar can use. It has only its own key, so it can't forge the signatures of others. */
export interface LiarContext {
  readonly config: ReplicaConfig;
  readonly ports: Ports;
  readonly service: Service;
  /** The replica's state when it began to lie. */
  readonly state: Snapshot;
  readonly random: Random;
  /** All liars that work together, including this one, in order of id. */
  readonly accomplices: readonly ReplicaId[];
  /** Messages from the earlier clusters, which the current cluster has replaced. */
  readonly earlier?: readonly Signed[];
}

/** Helps a lie to read an honest replica's effects, and to sign and send different messages with the replica's key. */
export class Liar<M extends MessageBase = MessageBase> {
  readonly protocol: Protocol<M>;
  readonly context: LiarContext;
  readonly config: ReplicaConfig;
  readonly ports: Ports;
  readonly random: Random;
  /** The other replicas, in order of id. */
  readonly others: readonly ReplicaId[];

  constructor(protocol: Protocol<M>, context: LiarContext) {
    this.protocol = protocol;
    this.context = context;
    this.config = context.config;
    this.ports = context.ports;
    this.random = context.random;
    this.others = replicaIds(context.config.replicas).filter((id) => id !== context.config.self);
  }

  /** The other replicas in two halves. The first half usually gets the truth, and the second half the lie. */
  get halves(): ReturnType<typeof inHalves> {
    return inHalves(this.others);
  }

  get quorums(): QuorumSystem {
    return this.protocol.quorums(this.config.replicas, this.config.faults);
  }

  get nullDigest(): Digest {
    return noOp(this.ports).digest;
  }

  sign<N extends M>(message: N, attachment: Uint8Array | null = null): Signed<N> {
    const signed = signAs(replicaPrincipal(this.config.self), this.ports, message, this.protocol.codec.encode(message));
    return { ...signed, attachment };
  }

  send(to: readonly ReplicaId[], ...messages: readonly Signed<M>[]): readonly Effect<M>[] {
    return messages.flatMap((signed) => to.map((replica) => ({ kind: "send", to: replica, signed: signed as SignedOf<M> })));
  }

  split(to: readonly ReplicaId[], truth: Signed<M>, deceived: readonly ReplicaId[], lie: Signed<M>): readonly Effect<M>[] {
    return to.flatMap((replica) => this.send([replica], deceived.includes(replica) ? lie : truth));
  }

  /** Returns the liar's own message in the effect, or null. A liar can't change the messages that it relays. */
  own(effect: Effect<M>): SignedOf<M> | null {
    if (effect.kind !== "send" && effect.kind !== "broadcast" && effect.kind !== "reply") return null;
    const { signer } = effect.signed;
    return signer.role === "replica" && signer.id === this.config.self ? effect.signed : null;
  }

  /** Returns the message that the liar has just received, if any, and the liar's own messages in `effects`. */
  seen(input: Input<M>, effects: readonly Effect<M>[]): readonly SignedOf<M>[] {
    return [...(input.kind === "message" ? [input.signed] : []), ...effects.flatMap((effect) => this.own(effect) ?? [])];
  }

  receivers(effect: Effect<M>): readonly ReplicaId[] {
    if (effect.kind === "send") return [effect.to];
    return effect.kind === "broadcast" ? this.others : [];
  }

  /** Replaces the liar's own messages to other replicas, unless `replace` returns null. `toAll` is true for broadcasts. */
  replacing(
    replace: (signed: SignedOf<M>, to: readonly ReplicaId[], toAll: boolean) => readonly Effect<M>[] | null,
  ): Behaviour<M> {
    return (_input, honest) =>
      honest.flatMap((effect) => {
        const signed = effect.kind === "reply" ? null : this.own(effect);
        return (signed === null ? null : replace(signed, this.receivers(effect), effect.kind === "broadcast")) ?? [effect];
      });
  }

  /** Changes the replies to clients. To leave a reply honest, `change` returns the same object. */
  changeReplies(effects: readonly Effect<M>[], change: (reply: Reply) => Reply): readonly Effect<M>[] {
    return effects.map((effect) => {
      if (effect.kind !== "reply" || effect.signed.kind !== "reply") return effect;
      // In every protocol, `M` includes the client messages, but `MessageBase` doesn't say so.
      const { message } = effect.signed as unknown as Signed<Reply>;
      const changed = change(message);
      return changed === message ? effect : { ...effect, signed: this.sign(changed as unknown as M) as SignedOf<M> };
    });
  }
}

export function replicaIds(count: number): readonly ReplicaId[] {
  return Array.from({ length: count }, (_, id) => id as ReplicaId);
}

/** Returns a function that puts two old requests before `requests`: the first and the latest from earlier calls. Without any, it returns null. */
export function withOldRequests<T>(): (requests: readonly T[]) => readonly T[] | null {
  let [first, last]: (T | undefined)[] = [];
  return (requests) => {
    const repeated = [first, last].filter((each) => each !== undefined);
    first ??= requests.at(0);
    last = requests.at(-1) ?? last;
    return repeated.length === 0 ? null : [...repeated, ...requests];
  };
}

export function inHalves(replicas: readonly ReplicaId[]): readonly [readonly ReplicaId[], readonly ReplicaId[]] {
  const middle = Math.ceil(replicas.length / 2);
  return [replicas.slice(0, middle), replicas.slice(middle)];
}

/** True if an effect sends something to another process. */
export function leaves({ kind }: { readonly kind: string }): boolean {
  return kind === "send" || kind === "broadcast" || kind === "reply";
}

export function withoutMessages<M extends MessageBase>(effects: readonly Effect<M>[]): readonly Effect<M>[] {
  return effects.filter((effect) => !leaves(effect));
}

export interface BehaviourInfo {
  readonly name: string;
  /** The heading under which the lie is listed. */
  readonly group: string;
  readonly summary: string;
  /** Names what must hold despite the lie. If the protocol doesn't tolerate such lies, names what the lie breaks. */
  readonly holds: string;
}

export interface Occasion {
  /** The event that this lie needs, or null if it needs none. */
  readonly needs: "view-change" | "state-transfer" | "macs" | "new-members" | null;
  /** The best replica for this lie: the first leader (0) or the next one (1). Null if any replica will do. */
  readonly seat: 0 | 1 | null;
  readonly onlyLeaders: boolean;
  /** The share of random plans with this lie; null makes it as likely as other lies. With 0, only a pin, a scene or `needs` selects it. */
  readonly share: number | null;
}

export const ANY_TIME: Occasion = { needs: null, seat: null, onlyLeaders: false, share: null };

export interface Lie<M extends MessageBase = MessageBase> extends BehaviourInfo {
  readonly occasion: Occasion;
  readonly create: (liar: Liar<M>) => Behaviour<M>;
}

/** Lies by name, as declared in their files. `inGroup` adds the group, and fills in any missing fields of `occasion`. */
export type Lies<Create = Lie["create"]> = Readonly<
  Record<string, Pick<Lie, "summary" | "holds"> & { readonly occasion?: Partial<Occasion>; readonly create: Create }>
>;

export function inGroup<Create>(group: string, lies: Lies<Create>, shared: Partial<Occasion> = {}) {
  return Object.entries(lies).map(([name, lie]) => {
    return { ...lie, name, group, occasion: { ...ANY_TIME, ...shared, ...lie.occasion } };
  });
}
