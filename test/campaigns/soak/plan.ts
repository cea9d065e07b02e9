import { Random } from "@bft/basics/random";
import type { ProtocolName } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { behavioursOf } from "@bft/lies";
import { DAMAGES, type Damage } from "./damage.ts";

/** One action on the cluster: a bft command, or an action that has no command. */
export type Step =
  /** With `clock`, the processes that the command starts use the simulated clock. */
  | { readonly kind: "bft"; readonly args: readonly string[]; readonly clock?: true }
  | { readonly kind: "kill-all" }
  /** Kills the replica and damages one of its files. */
  | {
      readonly kind: "damage";
      readonly replica: number;
      readonly what: "log" | "state";
      readonly how: Damage;
      readonly seed: number;
    }
  | { readonly kind: "fill-disk" | "free-disk" }
  | { readonly kind: "set-clock"; readonly seconds: number }
  /** Opens an account with `bft submit` and the simulated clock. The answer must be this amount. */
  | { readonly kind: "open-account"; readonly name: string; readonly amount: number };

export interface Fault {
  readonly kind: Kind;
  /** The description in the output. */
  readonly text: string;
  /** False if all replicas are down during the fault. */
  readonly withinF: boolean;
  readonly begin: readonly Step[];
  readonly holdMs: number;
  readonly end: readonly Step[];
  /** The pause before the fault. */
  readonly pauseMs: number;
}

export const KINDS = [
  "kill",
  "restart",
  "pause",
  "partition",
  "bad links",
  "lie",
  "damaged log",
  "damaged state",
  "full disk",
  "clock step",
  "restart all",
  "kill all",
] as const;
export type Kind = (typeof KINDS)[number];

export interface Plan {
  /** The replica whose folder is on a separate small disk. */
  readonly smallDisk: number;
  /** This replica is never restarted after the first quarter, so leaks become visible. */
  readonly longLived: number;
  /** Endless sequences of faults: `early` for the first quarter, `late` for the rest of the run. */
  readonly early: Iterator<Fault, never>;
  readonly late: Iterator<Fault, never>;
}

/**
 * Faults happen one at a time. Each affects either one replica (f = 1), or all replicas but none of their disks. If some kinds
 * of faults are left out, the others stay the same.
 */
export function planOf(seed: number, protocol: ProtocolName, without: readonly Kind[]): Plan {
  const replicas = Array.from({ length: protocolNamed(protocol).replicasFor(1) }, (_, id) => id);
  const [smallDisk = 0, longLived = 0, liar = 0] = new Random(seed, "roles").sample(replicas, 3);
  const roles = { protocol, replicas, smallDisk, longLived, liar };
  return { smallDisk, longLived, early: faults(seed, "early", roles, without), late: faults(seed, "late", roles, without) };
}

interface Roles {
  readonly protocol: ProtocolName;
  readonly replicas: readonly number[];
  readonly smallDisk: number;
  readonly longLived: number;
  /** The only replica that lies, because the checkers ignore every replica that ever lied. */
  readonly liar: number;
}

type Phase = "early" | "late";

/** Each round contains every kind of fault once, in a random order. */
function* faults(seed: number, phase: Phase, roles: Roles, without: readonly Kind[]): Generator<Fault, never, undefined> {
  for (let round = 0; ; round++) {
    const random = new Random(seed, `${phase} ${round}`);
    const drafts = draw(random, `${phase}-${round}`, phase, roles);
    for (const { kind, text, begin = [], end = [], holdMs = 0, withinF = true } of random.sample(drafts, drafts.length)) {
      const pauseMs = 1000 + random.below(4000);
      if (!without.includes(kind)) yield { kind, text, withinF, begin, holdMs, end, pauseMs };
    }
  }
}

type Draft = Pick<Fault, "kind" | "text"> & Partial<Fault>;

function draw(
  random: Random,
  name: string,
  phase: Phase,
  { protocol, replicas, smallDisk, longLived, liar }: Roles,
): readonly Draft[] {
  const any = () => random.pick(replicas);
  const restartable = () => random.pick(replicas.filter((id) => phase === "early" || id !== longLived));
  const holdMs = () => 1000 + random.below(8000);
  const { toleratesLies } = protocolNamed(protocol);
  return [
    kill(restartable(), holdMs()),
    restart(restartable()),
    pause(any(), holdMs()),
    partition(any(), holdMs()),
    link(any(), replicas, holdMs()),
    damage(random, restartable(), "log"),
    damage(random, restartable(), "state"),
    fullDisk(smallDisk, holdMs()),
    clockStep(random, restartable(), name),
    ...(toleratesLies ? [lie(liar, random.pick(behavioursOf(protocol)).name, holdMs())] : []),
    ...(phase === "early" ? [restartAll, killAll] : []),
  ];
}

function kill(id: number, holdMs: number): Draft {
  return { kind: "kill", text: `kill replica ${id}`, begin: [bft("kill", id)], holdMs, end: [bft("restart", id)] };
}

function restart(id: number): Draft {
  return { kind: "restart", text: `restart replica ${id}`, begin: [bft("restart", id)] };
}

function pause(id: number, holdMs: number): Draft {
  return { kind: "pause", text: `pause replica ${id}`, begin: [bft("pause", id)], holdMs, end: [bft("resume", id)] };
}

function partition(id: number, holdMs: number): Draft {
  return { kind: "partition", text: `cut replica ${id} off`, begin: [bft("partition", id)], holdMs, end: [bft("heal")] };
}

function link(id: number, all: readonly number[], holdMs: number): Draft {
  const impairment = ["--delay", "20ms", "--jitter", "20ms", "--drop", "0.1", "--duplicate", "0.1", "--reorder", "0.1"];
  const begin = all.filter((other) => other !== id).map((other) => bft("link", id, other, ...impairment));
  return { kind: "bad links", text: `bad links of replica ${id}`, begin, holdMs, end: [bft("heal")] };
}

function lie(id: number, behaviour: string, holdMs: number): Draft {
  const begin = [bft("byzantine", id, behaviour)];
  return { kind: "lie", text: `replica ${id} lies: ${behaviour}`, begin, holdMs, end: [bft("byzantine", id, "--off")] };
}

function damage(random: Random, id: number, what: "log" | "state"): Draft {
  const how = random.pick(DAMAGES);
  const begin = [{ kind: "damage", replica: id, what, how, seed: random.below(2 ** 32) } as const];
  return { kind: `damaged ${what}`, text: `${what} of replica ${id}: ${how}`, begin, end: [bft("restart", id)] };
}

function fullDisk(id: number, holdMs: number): Draft {
  const end = [{ kind: "free-disk" } as const, bft("restart", id)];
  return { kind: "full disk", text: `disk of replica ${id} is full`, begin: [{ kind: "fill-disk" }], holdMs, end };
}

/** Moves the clock of a replica and sets it back. Does the same to the clock of successive clients with the same identity. */
function clockStep(random: Random, id: number, name: string): Draft {
  const seconds = (1 + random.below(100_000)) * (random.chance(0.5) ? 1 : -1);
  const amount = random.below(1000);
  return {
    kind: "clock step",
    text: `clock of replica ${id} steps by ${seconds} s, and back`,
    begin: [
      { kind: "set-clock", seconds: 0 },
      { ...bft("restart", id), clock: true },
      { kind: "open-account", name: `clock-${name}-before`, amount },
      { kind: "set-clock", seconds },
      { kind: "open-account", name: `clock-${name}-away`, amount: amount + 1 },
      { kind: "set-clock", seconds: 0 },
      { kind: "open-account", name: `clock-${name}-back`, amount: amount + 2 },
    ],
    end: [bft("restart", id)],
  };
}

const up = bft("up", "--detach");
const restartAll: Draft = { kind: "restart all", text: "restart all replicas", withinF: false, begin: [bft("down")], end: [up] };
/** Every run also ends with this fault. */
export const killAll = {
  kind: "kill all",
  text: "kill all replicas",
  withinF: false,
  begin: [{ kind: "kill-all" }],
  end: [up],
} as const;

function bft(...args: readonly (string | number)[]): Extract<Step, { kind: "bft" }> {
  return { kind: "bft", args: args.map(String) };
}
