import type { Effect, Happening, Input, Machine, MessageBase, ReplicaId, SessionId, Signed } from "@bft/core";
import { getOrCreate, NOTHING_SAVED, replicaPrincipal } from "@bft/core";
import { isFrom } from "../byzantine/lie.js";
import type { Plan } from "../plan/plan.js";
import { serviceOf } from "../plan/service.js";
import { simProtocolNamed } from "../protocols/registry.js";
import { simPorts } from "../world/keys.js";
import { settingsOf } from "../world/sim-replica.js";

/** What can happen to a replica: a message arrives, a timer fires, or its process starts. */
export interface Cause {
  readonly name: string;
  readonly input: Input<MessageBase>;
}

export type Arrival = Cause & { readonly signed: Signed };

/** A message, and the replicas that can get it, as bits. */
export type Words = Readonly<{ signed: Signed; receivers: number }>;

/** A proposal's `topic` is its view and sequence number. A vote's `topic` also has its kind, so it groups the votes of one quorum. */
export type Topic = Readonly<{ view: number; isProposal: boolean; topic: string }>;

export interface Live {
  readonly machine: Machine<MessageBase>;
  readonly records: Uint8Array[];
  readonly timers: Set<string>;
}

export type Effects = readonly (Effect<MessageBase> | { readonly kind: "broke"; readonly error: string })[];

export const [START, RESTART] = ["start", "restart"].map((name): Cause => ({ name, input: { kind: "start" } })) as [Cause, Cause];

/** These kinds only repeat or confirm other messages. The search leaves them out, because it can deliver any message again. */
const BACKGROUND: ReadonlySet<string> = new Set(["status", "request", "checkpoint", "reply", "last-session"]);

/** Runs single replicas without a network or a clock. */
export class Processes {
  readonly plan: Plan;
  readonly protocol;
  readonly #timers = new Map<string, Cause>();

  constructor(plan: Plan) {
    this.plan = plan;
    this.protocol = simProtocolNamed(plan.protocol).core;
  }

  get quorum(): number {
    return this.protocol.quorums(this.plan.replicas, this.plan.faults).quorum;
  }

  timer(timer: string): Cause {
    return getOrCreate(this.#timers, timer, () => ({ name: `timer ${timer}`, input: { kind: "timer-fired", timer } }));
  }

  partsOf(replica: number) {
    const { replicas, faults } = this.plan;
    const self = replica as ReplicaId;
    const config = { ...settingsOf(this.plan, self), replicas, faults };
    return { config, ports: simPorts(replicaPrincipal(self)), service: serviceOf(this.plan) };
  }

  start(replica: number, records: readonly Uint8Array[] = []): Live {
    const { config, ports, service } = this.partsOf(replica);
    const saved = { ...NOTHING_SAVED, records: [...records], session: 1 as SessionId };
    const machine = this.protocol.replica(config, ports, service, saved);
    return { machine, records: [...records], timers: new Set() };
  }

  run({ machine, records, timers }: Live, { input }: Cause): Effects {
    try {
      if (input.kind === "timer-fired") timers.delete(input.timer);
      const effects = machine.step(input);
      for (const effect of effects)
        if (effect.kind === "persist") records.push(effect.record);
        else if (effect.kind === "start-timer") timers.add(effect.timer);
        else if (effect.kind === "cancel-timer") timers.delete(effect.timer);
      return effects;
    } catch (error) {
      return [{ kind: "broke", error: String(error) }];
    }
  }

  /** Returns the replica's own message in an effect, unless that message belongs to the `BACKGROUND`. */
  saidIn(replica: number, effect: Effects[number]): Words | null {
    if (effect.kind !== "send" && effect.kind !== "broadcast") return null;
    const { signed } = effect;
    if (!isFrom(replica, signed) || BACKGROUND.has(signed.kind)) return null;
    return { signed, receivers: effect.kind === "send" ? 1 << effect.to : ~(1 << replica) };
  }

  topicOf(signed: Signed): Topic {
    const { kind, seq, view } = this.fieldsOf(signed);
    const statement = this.protocol.telling.statementOf(signed.message, { to: 0, replicas: this.plan.replicas }).kind;
    const isProposal = statement === "pre-prepare" || statement === "accept";
    const slot = seq === undefined ? "" : `${view} ${seq}`;
    return { view: Number(view), isProposal, topic: isProposal ? slot : `${slot} ${kind}` };
  }

  /** Adds `view` and `seq`, whatever the protocol calls them. In a view-change, `view` is the new view. */
  fieldsOf({ message }: Signed): Readonly<Record<string, unknown>> {
    const { plain, words } = this.protocol;
    const fields = (plain?.read(message) ?? message) as unknown as Readonly<Record<string, unknown>>;
    const view = fields[words.view] ?? fields["view"] ?? 0;
    return { ...fields, view: fields["newView"] ?? view, seq: fields[words.seq] ?? fields["seq"] };
  }

  eventsOf(replica: number, { name, input }: Cause, effects: Effects): readonly Happening[] {
    const self = replica as ReplicaId;
    const { telling } = this.protocol;
    const events = effects.flatMap((effect): readonly Happening[] | Happening =>
      effect.kind === "broke" ? { ...effect, replica } : (telling.ofEffect(effect, self, this.plan.replicas, input) ?? []),
    );
    if (name !== START.name) return events;
    return [{ kind: "started", replica, view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false }, ...events];
  }

  /** If the cause is a liar's message, returns the event in which the liar sends it. */
  lieIn({ liars, replicas }: Plan, receiver: number, { input }: Cause): readonly Happening[] {
    if (input.kind !== "message" || !liars.some(({ replica }) => isFrom(replica, input.signed))) return [];
    const { signed } = input;
    const to = receiver as ReplicaId;
    const event = this.protocol.telling.ofEffect({ kind: "send", to, signed }, signed.signer.id as ReplicaId, replicas);
    return event === null ? [] : [event];
  }
}

export function signedBy(liar: number, signed: Omit<Signed, "signer" | "signature">): Signed {
  const signer = replicaPrincipal(liar as ReplicaId);
  return { ...signed, signer, signature: simPorts(signer).sign(signed.payload) };
}

export function arrivalOf(signed: Signed): Arrival {
  return { name: signed.kind, input: { kind: "message", signed, via: signed.signer } as Cause["input"], signed };
}
