import {
  type Effect,
  type Input,
  type Machine,
  NOTHING_SAVED,
  type Ports,
  type Protocol,
  quorumsIn,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type Service,
  type SessionId,
  type Signed,
  stakesField,
  truthy,
  type UntimedEvent,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { isFrom, simPorts } from "@bft/lies";
import { Checks, type Violation } from "@bft/observe";
import { countWork, factsOf, type Plan, serviceOf, settingsOf, World } from "@bft/sim";
import { breakdownOf } from "@bft/sim/program";

export type Cause = Input;
export type Arrival = Extract<Cause, { readonly kind: "message" }>;

/** A message, and the replicas that can get it, as bits. */
export type Words = Readonly<{ signed: Signed; receivers: number }>;

/**
 * A proposal's `topic` is its view and sequence number.
 * A vote's `topic` also has its kind, so it groups the votes of one quorum.
 */
export type Topic = Readonly<{ view: number; seq: number; isProposal: boolean; topic: string }>;

export interface Live {
  readonly machine: Machine;
  readonly records: Uint8Array[];
  readonly timers: Set<string>;
}

export type Effects = readonly (Effect | { readonly kind: "broke"; readonly error: string })[];

/** Only their identity tells these two apart. */
export const START: Cause = { kind: "start" };
export const RESTART: Cause = { kind: "start" };

/**
 * These kinds only repeat or confirm other messages.
 * The search leaves them out, because it can deliver any message again.
 */
export const BACKGROUND: ReadonlySet<string> = new Set(["status", "request", "checkpoint", "reply", "last-session"]);

/** Runs single replicas without a network or a clock. */
export interface Processes {
  readonly plan: Plan;
  readonly protocol: Protocol;
  readonly quorum: number;
  /** One request of each client. */
  readonly requests: readonly Arrival[];
  partsOf(replica: number): { readonly config: ReplicaConfig; readonly ports: Ports; readonly service: Service };
  /** @param core that of a run, if the protocol is a program */
  start(replica: number, records?: readonly Uint8Array[], core?: Protocol): Live;
  topicOf(signed: Signed): Topic;
  eventsOf(replica: number, cause: Cause, effects: Effects): readonly UntimedEvent[];
  lieIn(withLiars: Plan, receiver: number, cause: Cause): readonly UntimedEvent[];
  checksFor(withLiars: Plan): (event: UntimedEvent) => Violation | null;
}

export function processesOf(plan: Plan): Processes {
  const { replicas, faults } = plan;
  const protocol = protocolNamed(plan.protocol);
  const { quorum } = quorumsIn(protocol, plan);
  const byClient = new Map<number, Arrival>();
  begun(plan, ({ from, signed }) => from.role === "client" && byClient.set(from.id, arrivalOf(signed)));
  const requests = [...byClient.values()];
  return { plan, protocol, quorum, requests, partsOf, start, topicOf, eventsOf, lieIn, checksFor };

  function partsOf(replica: number) {
    const self = replica as ReplicaId;
    const config = { ...settingsOf(plan, self), replicas, faults, ...stakesField(plan) };
    return { config, ports: simPorts(replicaPrincipal(self)), service: serviceOf(plan) };
  }

  function start(replica: number, records: readonly Uint8Array[] = [], core = protocol): Live {
    const { config, ports, service } = partsOf(replica);
    const saved = { ...NOTHING_SAVED, records: [...records], session: 1 as SessionId };
    const machine = core.replica(config, ports, service, saved);
    return { machine, records: [...records], timers: new Set() };
  }

  /** Reads `view` and `seq`, whatever the protocol calls them. In a view-change, `view` is the new view. */
  function topicOf({ message }: Signed): Topic {
    const { plain, words, telling } = protocol;
    const fields = (plain?.read(message) ?? message) as unknown as Readonly<Record<string, unknown>>;
    const view = fields["newView"] ?? fields[words.view] ?? fields["view"] ?? 0;
    const seq = fields[words.seq] ?? fields["seq"];
    const statement = telling.statementOf(message, { to: 0, replicas }).kind;
    const isProposal = statement === "pre-prepare" || statement === "accept";
    const slot = seq === undefined ? "" : `${view} ${seq}`;
    return { view: Number(view), seq: Number(seq ?? 0), isProposal, topic: isProposal ? slot : `${slot} ${fields["kind"]}` };
  }

  function eventsOf(replica: number, cause: Cause, effects: Effects): readonly UntimedEvent[] {
    const events = effects.flatMap((effect) =>
      effect.kind === "broke"
        ? { ...effect, replica }
        : (protocol.telling.ofEffect(effect, replica as ReplicaId, replicas, cause) ?? []),
    );
    if (cause !== START) return events;
    return [{ kind: "started", replica, view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false }, ...events];
  }

  /** If the cause is a liar's message, returns the event in which the liar sends it. */
  function lieIn(withLiars: Plan, receiver: number, cause: Cause): readonly UntimedEvent[] {
    if (cause.kind !== "message" || !isFromLiar(withLiars, cause)) return [];
    const { signed } = cause;
    const sending = { kind: "send", to: receiver as ReplicaId, signed } as const;
    return truthy([protocol.telling.ofEffect(sending, signed.signer.id as ReplicaId, replicas)]);
  }

  /** The returned function shows an event to new checkers, which have seen the `requests`. */
  function checksFor(withLiars: Plan): (event: UntimedEvent) => Violation | null {
    const checks = new Checks(factsOf(withLiars));
    const observe = (event: UntimedEvent) => checks.observe({ at: 0, ...event });
    for (const { signed } of requests) observe({ ...signed.message, kind: "invoked" } as never);
    return observe;
  }
}

export function run({ machine, records, timers }: Live, cause: Cause): Effects {
  countWork("step of a replica");
  try {
    const effects = machine.step(cause);
    for (const effect of effects) if (effect.kind === "persist") records.push(effect.record);
    noteTimers(timers, cause, effects);
    return effects;
  } catch (error) {
    return [breakdownOf(error)];
  }
}

/** Keeps the names of a machine's running timers up to date. */
export function noteTimers(timers: Set<string>, cause: Cause, effects: readonly Effect[]): void {
  if (cause.kind === "start") timers.clear();
  if (cause.kind === "timer-fired") timers.delete(cause.timer);
  for (const effect of effects)
    if (effect.kind === "start-timer") timers.add(effect.timer);
    else if (effect.kind === "cancel-timer") timers.delete(effect.timer);
}

export function saidIn(replica: number, effect: Effects[number]): Words | null {
  if (effect.kind !== "send" && effect.kind !== "broadcast") return null;
  const { signed } = effect;
  if (!isFrom(replica, signed) || BACKGROUND.has(signed.kind)) return null;
  return { signed, receivers: effect.kind === "send" ? 1 << effect.to : ~(1 << replica) };
}

export function begun(plan: Plan, onSent: ConstructorParameters<typeof World>[3]): World {
  const world = new World(plan, () => {}, false, onSent);
  world.begin();
  for (const action of plan.actions) world.carryOut(action);
  return world;
}

export function isFromLiar({ liars }: Plan, { signed }: Arrival): boolean {
  return liars.some(({ replica }) => isFrom(replica, signed));
}

export function signedBy(liar: number, signed: Omit<Signed, "signer" | "signature">): Signed {
  const signer = replicaPrincipal(liar as ReplicaId);
  return { ...signed, signer, signature: simPorts(signer).sign(signed.payload) };
}

export function arrivalOf(signed: Signed): Arrival {
  return { kind: "message", signed, via: signed.signer };
}

export function firingOf(timer: string): Cause {
  return { kind: "timer-fired", timer };
}
