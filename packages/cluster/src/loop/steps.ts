import { type Fault, faultText, type NodePart } from "@bft/basics/faults";
import { ascending, truthy, without } from "@bft/core";
import type { FaultName } from "./rates.ts";

/** A step of a scenario, as far as the loop uses them. A `seed` of null stops the load. */
export type Step = Fault | Readonly<{ kind: "wait"; ms: number } | { kind: "load"; seed: number | null } | { kind: "check" }>;

/** A kill at a line or a write. Only the running cluster knows those, so `choice`, from 0 to 1, picks one later. */
export type AimedKill = Readonly<{
  kind: "aim";
  replica: number;
  at: "log" | "write";
  choice: number;
  skip: number;
  withinMs: number;
  only?: NodePart;
}>;

/** A lie to the application. Which one has come least often depends on the test so far, so `choice` picks it later. */
export type AnyLie = Readonly<{ kind: "any-lie"; replica: number; choice: number }>;

/** A wait for more blocks, until a node takes part, or for an answer. A scenario gets the time that it has taken. */
export type Condition = Readonly<{ kind: "blocks"; count: number } | { kind: "joined"; replica: number } | { kind: "served" }>;

export function isCondition(step: Move[number]): step is Condition {
  return step.kind === "blocks" || step.kind === "joined" || step.kind === "served";
}

/** One fault with its waits, and perhaps its repair. Shrinking keeps or drops a move as a whole. */
export type Move = readonly (Step | AimedKill | AnyLie | Condition)[];

/** Whether the move tells a lie to the application. */
export function tellsLie(move: Move): boolean {
  return move.some((step) => step.kind === "any-lie" || (step.kind === "byzantine" && step.seed !== undefined));
}

/** Some faults, after which the loop repairs everything but the replicas that `stayDown`, and checks. */
export type Episode = Readonly<{ moves: readonly Move[]; stayDown: readonly number[] }>;

/** All that happens to one new cluster. */
export type Plan = Readonly<{ loadSeed: number; episodes: readonly Episode[] }>;

/** What the steps so far have left in effect. */
export interface InEffect extends Readonly<Record<"down" | "paused" | "slow" | "lying", readonly number[]>> {
  readonly hasLinkFaults: boolean;
  readonly hasLoad: boolean;
}

export const NOTHING: InEffect = { down: [], paused: [], slow: [], lying: [], hasLinkFaults: false, hasLoad: false };

const joined = (some: readonly number[], more: readonly number[]) => ascending(new Set([...some, ...more]));

export function after(now: InEffect, step: Step): InEffect {
  // A slow disk lasts until the whole node has ended.
  if ("only" in step && step.only !== undefined) return { ...after(now, wholeOf(step)), slow: now.slow };
  switch (step.kind) {
    case "kill":
      return { ...withoutProcesses(now, step.replicas), down: joined(now.down, step.replicas) };
    case "restart": {
      const next = withoutProcesses(now, step.replicas);
      return step.slowDiskMs === undefined ? next : { ...next, slow: joined(next.slow, step.replicas) };
    }
    case "pause":
      return { ...now, paused: joined(now.paused, step.replicas) };
    case "resume":
      return { ...now, paused: without(now.paused, ...step.replicas) };
    case "byzantine":
      return { ...now, lying: step.behaviour === null ? without(now.lying, ...step.replicas) : joined(now.lying, step.replicas) };
    case "partition":
    case "link":
    case "heal":
      return { ...now, hasLinkFaults: step.kind !== "heal" };
    case "load":
      return { ...now, hasLoad: step.seed !== null };
    case "wait":
    case "check":
      return now;
  }
}

const wholeOf = ({ kind, replicas }: Extract<Fault, { kind: "kill" | "restart" }>): Step => ({ kind, replicas });

function withoutProcesses(now: InEffect, ids: readonly number[]): InEffect {
  const rest = (some: readonly number[]) => without(some, ...ids);
  return { ...now, down: rest(now.down), paused: rest(now.paused), slow: rest(now.slow), lying: rest(now.lying) };
}

/** The steps that have the effect of `step` now. For example, a replica that is down needs no kill. */
export function fitted(step: Step, now: InEffect): readonly Step[] {
  if (step.kind === "heal") return now.hasLinkFaults ? [step] : [];
  if (step.kind === "load") return now.hasLoad === (step.seed === null) ? [step] : [];
  if (!("replicas" in step)) return [step];
  const on = (replicas: readonly number[]) => (replicas.length === 0 ? [] : [{ ...step, replicas }]);
  if (step.kind === "restart") return on(step.replicas);
  if (step.kind === "resume") return on(step.replicas.filter((id) => now.paused.includes(id)));
  const alive = without(step.replicas, ...now.down);
  // A scenario kills no paused replica.
  if (step.kind === "kill") return [...fitted({ kind: "resume", replicas: alive }, now), ...on(alive)];
  return on(without(alive, ...now.paused));
}

/** The steps that end an episode. After them, no fault is in effect. */
export function repairsOf(now: InEffect, stayDown: readonly number[], loadSeed: number): readonly Step[] {
  const start = (replicas: readonly number[]): Step => ({ kind: "restart", replicas, noWait: true });
  const steps: readonly Step[] = [
    // A slow disk ends only with its process.
    { kind: "kill", replicas: joined(stayDown, now.slow) },
    { kind: "heal" },
    { kind: "resume", replicas: now.paused },
    { kind: "byzantine", replicas: now.lying, behaviour: null },
    start(without(joined(now.down, now.slow), ...stayDown)),
    { kind: "load", seed: loadSeed },
    { kind: "check" },
  ];
  return stayDown.length === 0 ? steps : [...steps, start(stayDown), { kind: "check" }];
}

/** What a fault counts as. A repair has no name. */
export function namesOf(fault: Fault, before: InEffect, replicas: number): readonly FaultName[] {
  switch (fault.kind) {
    case "kill":
      if (fault.only !== undefined) return [`kill-${fault.only}`];
      if (fault.powerFailure) return ["power-failure"];
      if (fault.at !== undefined) return [`kill-at-${fault.at.kind}`];
      return [replicas > 1 && after(before, fault).down.length === replicas ? "kill-all" : "kill"];
    case "restart":
      return truthy<FaultName>([
        without(fault.replicas, ...before.down).length > 0 && "restart",
        fault.wipe && (fault.stateSync ? "state-sync" : "wipe"),
        fault.slowDiskMs !== undefined && "slow-disk",
        (fault.program ?? fault.app) !== undefined && "upgrade",
      ]);
    case "link":
      return fault.impairment === null ? [] : [fault.impairment.drop > 0 ? "lossy-link" : "slow-link"];
    case "byzantine":
      if (fault.behaviour === null) return [];
      return [fault.seed === undefined ? "lie" : "app-lie"];
    case "pause":
    case "partition":
      return [fault.kind];
    case "resume":
    case "heal":
      return [];
  }
}

export function stepText(step: Step): string {
  if (step.kind === "wait") return `wait ${step.ms}ms`;
  if (step.kind === "load") return `load ${step.seed ?? "off"}`;
  return step.kind === "check" ? step.kind : faultText(step);
}
