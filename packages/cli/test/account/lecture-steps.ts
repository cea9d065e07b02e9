/**
 * Draws what a person could do next in a lecture.
 *
 * The tables follow the type of faults, and the long tier checks the types of this file. So a new fault, or a new
 * option of a fault, doesn't compile until it is drawn here, or left out with a reason.
 */

import { type Fault, type KillOptions, type LinkImpairment, type RestartOptions, SOUND } from "@bft/basics/faults";
import type { Random } from "@bft/basics/random";
import { ascending, without } from "@bft/core";

type Ids = readonly number[];

/** A string is an operation whose client keeps waiting, and a number stands for that many quick requests. */
export type LectureStep =
  | string
  | number
  | Fault
  | Readonly<{ kind: "give-up"; operation: string }>
  | Readonly<{ kind: "race"; operations: readonly string[] }>;

/** What a person knows about the cluster. */
export interface Scene extends Readonly<Record<"ids" | "running" | "down" | "paused" | "liars" | "leaders", Ids>> {
  readonly faults: number;
  readonly hasFaultyLinks: boolean;
  readonly lies: readonly string[];
  /** The words that `--kind` takes, and those among them that have been on a link. */
  readonly kinds: readonly string[];
  readonly usedKinds: readonly string[];
  /** So many requests fill the window, unless a checkpoint becomes stable. Null if they would take too long. */
  readonly window: number | null;
}

/** Each entry is one thing that a person could do. It can take several steps. */
type Choices = readonly (readonly LectureStep[])[];
type Draw = (scene: Scene, random: Random) => Readonly<{ harms?: Choices; repairs?: Choices }>;

const ONLY_NODES = "only nodes have it, and their screens read no traces";
const SAME_EVENTS = "it only decides when the process ends, which a lecture's waits vary anyway";
const NO_DISK = "the simulator's orders have no real disk to slow down or to track";

/**
 * For each option: `drawn`, or why it is not. Only the compiler reads this table.
 * @public
 */
export const OPTIONS = {
  kill: {
    at: SAME_EVENTS,
    withinMs: SAME_EVENTS,
    anyway: SAME_EVENTS,
    only: ONLY_NODES,
    powerFailure: NO_DISK,
  } satisfies Record<keyof KillOptions, string>,
  restart: {
    wipe: "a replica's reports about joining come from its process, which a lecture lacks; test/e2e/lost-folder.test.ts reads them",
    noWait: ONLY_NODES,
    stateSync: ONLY_NODES,
    forgetsVotes: ONLY_NODES,
    program: ONLY_NODES,
    app: ONLY_NODES,
    only: ONLY_NODES,
    slowDiskMs: NO_DISK,
    tracksWrites: NO_DISK,
  } satisfies Record<keyof RestartOptions, string>,
};

const IMPAIRMENTS: Readonly<Record<Exclude<keyof LinkImpairment, "kind">, readonly number[]>> = {
  drop: [1, 1, 1, 0.5],
  delayMs: [50, 700, 3000],
  jitterMs: [100],
  duplicate: [0.5],
  reorder: [0.5],
};

/** The lies that people try first. Any other one can be drawn too. */
const FAVOURITE_LIES = [
  "equivocate",
  "silent",
  "censor",
  "too-few",
  "wrong-reply",
  "seq-off-by-one",
  "ignore-client",
  "huge-view",
];
const FAVOURITE_KINDS = ["commit", "prepare", "new-view", "view-change", "checkpoint"];

/** A few running replicas. People often begin with the leader. */
function someOf({ running, leaders, faults }: Scene, random: Random): Ids {
  const others = random.sample(without(running, ...leaders), running.length - leaders.length);
  const inTurn = random.chance(0.6) ? [...leaders, ...others] : [...others, ...leaders];
  return ascending(inTurn.slice(0, random.pick([1, 1, faults, faults + 1])));
}

function kindsIn({ kinds, usedKinds }: Scene, random: Random): string {
  const likely = [...usedKinds, ...kinds.filter((kind) => FAVOURITE_KINDS.includes(kind))];
  const one = () => random.pick(likely.length > 0 && random.chance(0.85) ? likely : kinds);
  return [...new Set(random.chance(0.25) ? [one(), one()] : [one()])].join();
}

function linkFault(scene: Scene, random: Random): Fault {
  const { ids } = scene;
  const field = random.pick(["drop", "drop", "drop", "delayMs", ...Object.keys(IMPAIRMENTS)]) as keyof typeof IMPAIRMENTS;
  const kind = random.chance(0.7) && { kind: kindsIn(scene, random) };
  const impairment = { ...SOUND, [field]: random.pick(IMPAIRMENTS[field]), ...kind };
  const some = someOf(scene, random);
  const others = without(ids, ...some.slice(0, 1));
  const [from, to] = random.pick<readonly [Ids, Ids]>([
    [ids, ids],
    [ids, ids],
    [some, ids],
    [ids, some],
    [ids, others],
  ]);
  return { kind: "link", from, to, oneWay: random.chance(0.5), impairment };
}

function fullWindow({ ids, window, kinds }: Scene): Choices {
  if (window === null || !kinds.includes("checkpoint")) return [];
  return [[{ kind: "link", from: ids, to: ids, impairment: { ...SOUND, drop: 1, kind: "checkpoint" } }, window + 1]];
}

const ifAny = (replicas: Ids, ...steps: readonly LectureStep[]): Choices => (replicas.length > 0 ? [steps] : []);

const DRAWS: Readonly<Record<Fault["kind"], Draw>> = {
  kill: (scene, random) => ({ harms: [[{ kind: "kill", replicas: someOf(scene, random) }]] }),
  restart({ ids, running, down, liars, lies }, random) {
    const nextLie: Fault = { kind: "byzantine", replicas: liars, behaviour: random.pick(lies) };
    return {
      harms: [
        [
          { kind: "kill", replicas: running },
          { kind: "restart", replicas: ids },
        ],
      ],
      repairs: [
        ...ifAny(down, { kind: "restart", replicas: down }),
        ...ifAny(liars, { kind: "restart", replicas: liars }, ...(random.chance(0.5) ? [nextLie] : [])),
      ],
    };
  },
  pause: (scene, random) => ({ harms: [[{ kind: "pause", replicas: someOf(scene, random) }]] }),
  resume: ({ paused }) => ({ repairs: ifAny(paused, { kind: "resume", replicas: paused }) }),
  byzantine(scene, random) {
    const { lies, liars, faults } = scene;
    const replicas = someOf(scene, random);
    const behaviour = random.pick(random.chance(0.7) ? lies.filter((name) => FAVOURITE_LIES.includes(name)) : lies);
    const together = replicas.length > faults && lies.includes("collude") ? "collude" : "equivocate";
    return {
      harms: [behaviour, random.pick([behaviour, together])].map((lie) => [{ kind: "byzantine", replicas, behaviour: lie }]),
      repairs: ifAny(liars, { kind: "byzantine", replicas: liars, behaviour: null }),
    };
  },
  partition(scene, random) {
    const some = someOf(scene, random);
    return { harms: [[{ kind: "partition", groups: [some, without(scene.ids, ...some)], oneWay: random.chance(0.25) }]] };
  },
  link: (scene, random) => ({
    harms: [[linkFault(scene, random)], [linkFault(scene, random)], [linkFault(scene, random)], ...fullWindow(scene)],
    repairs: scene.hasFaultyLinks ? [[{ kind: "link", from: someOf(scene, random), to: scene.ids, impairment: null }]] : [],
  }),
  heal: ({ hasFaultyLinks }) => ({ repairs: hasFaultyLinks ? [[{ kind: "heal" }]] : [] }),
};

/** Repairs are about as likely as faults, so that the cluster often works. */
export function drawnFault(scene: Scene, random: Random): readonly LectureStep[] {
  const { running, down, paused } = scene;
  if (running.length === 0)
    return [paused.length > 0 ? { kind: "resume", replicas: paused } : { kind: "restart", replicas: down }];
  const draws = Object.values(DRAWS).map((draw) => draw(scene, random));
  const repairs = draws.flatMap((each) => each.repairs ?? []);
  return random.pick(repairs.length > 0 && random.chance(0.55) ? repairs : draws.flatMap((each) => each.harms ?? []));
}

/** @param count makes the operations differ from those of other steps */
export function drawnRequests(count: number, random: Random): readonly LectureStep[] {
  const givingUp = (key: string): LectureStep => ({ kind: "give-up", operation: `set ${key} ${count}` });
  return random.pick<readonly LectureStep[]>([
    [`set x ${count}`],
    [`set x ${count}`],
    [`set x ${count}`],
    [5],
    [givingUp("a")],
    [givingUp("a"), givingUp("b")],
    [{ kind: "race", operations: [`set p ${count}`, `set q ${count}`] }],
  ]);
}
