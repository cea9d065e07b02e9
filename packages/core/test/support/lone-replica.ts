import {
  type Effect,
  type Machine,
  type MachineStatus,
  type MessageBase,
  NOTHING_SAVED,
  type Principal,
  type Protocol,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type SavedState,
  SERVICES,
  type Service,
  type Signed,
  type SignedOf,
} from "@bft/core";
import { portsOf } from "./keys.ts";
import { SETTINGS } from "./settings.ts";

/** A real replica. The test plays the other members of its cluster. */
export class LoneReplica<M extends MessageBase> {
  readonly protocol: Protocol<M>;
  readonly config: ReplicaConfig;
  readonly replica: Machine<M>;
  readonly effects: Effect<M>[] = [];
  /** The running timers and their delays. */
  readonly timers = new Map<string, number>();
  /** The disk as a host keeps it: a snapshot replaces the records before it. */
  state: SavedState["state"];
  records: readonly Uint8Array[];

  constructor(
    protocol: Protocol<M>,
    self: number,
    config: Partial<ReplicaConfig> = {},
    saved: SavedState = NOTHING_SAVED,
    service: Service = SERVICES.get("kv") as Service,
  ) {
    this.protocol = protocol;
    this.config = { replicas: 3, faults: 1, clients: 2, ...SETTINGS, ...config, self: self as ReplicaId };
    this.state = saved.state;
    this.records = [...saved.records];
    this.replica = protocol.replica(this.config, portsOf(replicaPrincipal(self as ReplicaId)), service, saved);
    this.#keep(this.replica.step({ kind: "start" }));
  }

  /** Delivers each message as if its signer had sent it. Returns the effects. */
  deliver(...messages: readonly Signed<M>[]): readonly Effect<M>[] {
    return messages.flatMap((signed) => this.deliverVia(signed.signer, signed));
  }

  deliverVia(via: Principal, signed: Signed<M>): readonly Effect<M>[] {
    return this.#keep(this.replica.step({ kind: "message", signed: signed as SignedOf<M>, via }));
  }

  fire(timer: string): readonly Effect<M>[] {
    this.timers.delete(timer);
    return this.#keep(this.replica.step({ kind: "timer-fired", timer }));
  }

  /** Returns the messages of one kind that this replica has sent, oldest first. */
  said<K extends M["kind"]>(kind: K): Extract<M, { kind: K }>[] {
    return messagesIn(this.effects, kind);
  }

  get status(): MachineStatus {
    return this.replica.inspect();
  }

  /** Returns the same replica after a crash, rebuilt from these records. */
  restarted(records = this.records): LoneReplica<M> {
    return new LoneReplica(this.protocol, this.config.self, this.config, { state: this.state, records, lost: false });
  }

  #keep(effects: readonly Effect<M>[]): readonly Effect<M>[] {
    this.effects.push(...effects);
    for (const effect of effects) {
      if (effect.kind === "persist") this.records = [...this.records, effect.record];
      if (effect.kind === "checkpoint-stable") {
        this.state = { seq: effect.seq, root: effect.state };
        this.records = effect.records;
      }
      if (effect.kind === "start-timer") this.timers.set(effect.timer, effect.delayMs);
      if (effect.kind === "cancel-timer") this.timers.delete(effect.timer);
    }
    return effects;
  }
}

/** Returns the messages of one kind that these effects send. */
export function messagesIn<M extends MessageBase, K extends M["kind"]>(
  effects: readonly Effect<M>[],
  kind: K,
): Extract<M, { kind: K }>[] {
  return effects.flatMap((effect) => {
    if (effect.kind !== "send" && effect.kind !== "broadcast" && effect.kind !== "reply") return [];
    return effect.signed.kind === kind ? [effect.signed.message as unknown as Extract<M, { kind: K }>] : [];
  });
}

export function effectsIn<M extends MessageBase, K extends Effect<M>["kind"]>(
  effects: readonly Effect<M>[],
  kind: K,
): Extract<Effect<M>, { kind: K }>[] {
  return effects.filter((effect): effect is Extract<Effect<M>, { kind: K }> => effect.kind === kind);
}
