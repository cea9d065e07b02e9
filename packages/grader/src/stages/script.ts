import { Random } from "@bft/basics/random";
import { byzantineReplicas, getOrCreate, range, without } from "@bft/core";
import type { EventOf } from "@bft/observe";
import {
  ask,
  at,
  type Conditions,
  cut,
  drawPlan,
  judge,
  kill,
  type Plan,
  type ProgramProtocol,
  type Trouble,
  type UntimedActions,
  worldOf,
} from "@bft/sim/program";
import { type Freedoms, searchedPlan } from "./search.ts";

/** A program gets the points if it passes in all worlds. */
export interface StageTest extends Conditions {
  readonly title: string;
  readonly points: number;
  readonly worlds: readonly World[];
  /** In at least one of the worlds, a correct replica must hear a lie. Otherwise, passing the test proves nothing. */
  readonly hasLiars?: true;
}

/** A world in which a program fails if it doesn't follow `rule`. `bft grade --rules` lists all rules. */
type World = Readonly<{ rule: string; write?: (world: Script) => void; search?: Freedoms }>;

export function test(title: string, about: Omit<StageTest, "title" | "worlds">, all: readonly World[][]): StageTest {
  return { title, ...about, worlds: all.flat() };
}

type Story<Details extends unknown[]> = Trouble | ((world: Script, ...details: Details) => void);

export function rule<Details extends unknown[]>(rule: string, story: Story<Details>, ...details: Details): World[] {
  return [{ rule, write: (world) => (typeof story === "function" ? story(world, ...details) : world.has(story)) }];
}

export function rules<T>(text: string, cases: readonly T[], story: Story<[T]>): World[] {
  return cases.flatMap((each) => rule(text, story, each));
}

/** Worlds that nobody has written: the search makes them for each program, from what that program says. */
export function searched(text: string, worlds: number, search: Freedoms): World[] {
  return range(worlds).map(() => ({ rule: text, search }));
}

const SEEDS_PER_CLASS = 1_000;

/**
 * A teacher can give each school class its own `seed`.
 * The worlds then test the same rules, but differ in their details.
 */
export function planOf(protocol: ProgramProtocol, test: StageTest, world: number, seed: number): Plan {
  const own = seed * SEEDS_PER_CLASS + world;
  if (test.isRandom) return drawPlan(own, { protocol: protocol.core.name });
  const { write, search } = test.worlds[world] ?? {};
  if (search !== undefined) return searchedPlan(protocol, search, own);
  const script = new Script(protocol, new Random(own, test.title));
  write?.(script);
  return worldOf(protocol.core.name, own, script.trouble);
}

export const FOUR = range(4);
export const SEVEN = range(7);
export const BACKUPS = [1, 2, 3];
/** A replica can lie by running twice with the same key. In a cluster of four, its second copy has this id. */
export const COPY = 4;
/** The speed of a clock that makes its replica lose patience a little earlier than the others. */
export const HASTIER = 1.3;

export const STEP_MS = 10;
export const STEADY = { delayMsMin: STEP_MS, delayMsMax: STEP_MS } as const;
/**
 * Each message takes one step, and the network drops repeated messages.
 * Otherwise, a retransmission would undo a planned loss.
 */
export const IN_STEPS = { ...STEADY, once: true } as const;

/** The grader assumes this many steps if a program executes nothing. Such a program fails anyway. */
const STEPS_MAX = 20;
/** The course asks for timeouts in this range. */
const PATIENCE_MS_MIN = 200;
const PATIENCE_MS_MAX = 6_000;
const REQUEST = at(0, ask(0, "set a 1"));

/**
 * Describes a world, one event after the other.
 * A script measures the program's timing, to inject a fault at the decisive moment.
 * Set `faults` first, because the measured times depend on the number of replicas.
 */
export class Script {
  readonly #protocol: ProgramProtocol;
  readonly random: Random;
  trouble: Trouble = {};

  constructor(protocol: ProgramProtocol, random: Random) {
    this.#protocol = protocol;
    this.random = random;
  }

  has(trouble: Trouble): void {
    this.trouble = { ...this.trouble, ...trouble };
  }

  at(time: number, ...actions: UntimedActions): void {
    this.has({ happens: [...(this.trouble.happens ?? []), ...at(time, ...actions)] });
  }

  /** All replicas. If one runs twice, its second copy comes last. */
  get all(): readonly number[] {
    const { faults = 1, twins = [] } = this.trouble;
    return range(byzantineReplicas(faults) + twins.length);
  }

  /**
   * The time from a request to its execution, if each message takes one step.
   * PBFT needs four: request, pre-prepare, prepare and commit.
   */
  get decisionMs(): number {
    const { faults = 1 } = this.trouble;
    return this.#once(`decision ${faults}`, () => {
      const [first] = this.#trial({ faults, endsAt: 300 }).all("executed");
      return STEP_MS * (first ? Math.min(STEPS_MAX, Math.round(first.at / STEP_MS)) : STEPS_MAX);
    });
  }

  /** Enough for a few decisions, one after the other. For most programs, it is less than their timeout. */
  get promptly(): number {
    return Math.max(250, 4 * this.decisionMs);
  }

  /** The time from a request until a replica complains that the primary does nothing. */
  get patience(): number {
    return this.#once("patience", () => {
      const idle = { core: [], endsAt: PATIENCE_MS_MAX };
      // Kinds of messages that the program sends even while all is well don't count as complaints.
      const usual = new Set(this.#trial(idle).all("sent").map(kindSent));
      const sent = this.#trial({ ...idle, happens: [...REQUEST, ...at(0, kill(0))] }).all("sent");
      const late = sent.filter((each) => each.at > PATIENCE_MS_MIN && each.at - STEP_MS < PATIENCE_MS_MAX);
      const complaint = late.find((each) => !usual.has(kindSent(each))) ?? late[0];
      return complaint ? complaint.at - STEP_MS : PATIENCE_MS_MAX;
    });
  }

  /**
   * In a cluster of one replica: how many other actions the program takes before `execute`, in answer to the same line.
   */
  get actionsBeforeExecution(): number {
    return this.#once("actions", () => {
      const { run } = this.#trial({ faults: 0, happens: [...REQUEST, ...at(100, ask(0, "set a 2"))], core: [], endsAt: 200 });
      return run.journal.actionsBefore;
    });
  }

  /** A time by which the replicas have changed the view, however long their timeout is. */
  get viewChanged(): number {
    return Math.max(4_500, 2.2 * this.patience);
  }

  /** When `replica` first executes something, if only the script so far and the actions in `besides` happen. */
  executes(replica: number, besides: Trouble["happens"] = []): number {
    const { endsAt = this.viewChanged, happens = [] } = this.trouble;
    const trouble = { ...this.trouble, endsAt, happens: [...happens, ...besides], core: [] };
    return this.#once(JSON.stringify([trouble, replica]), () => {
      const executed = this.#trial(trouble).all("executed");
      return executed.find((event) => event.replica === replica)?.at ?? endsAt;
    });
  }

  /** The replicas in `ids` go deaf just before the last two rounds of votes for the execution at time `decided`. */
  missPrepares(decided: number, ids: readonly number[]): void {
    this.at(decided - 2.5 * STEP_MS, this.deafen(ids));
  }

  /** The replicas in `ids` miss only the last round. */
  missCommits(decided: number, ids: readonly number[]): void {
    this.at(decided - 1.5 * STEP_MS, this.deafen(ids));
  }

  /** The replicas in `ids` hear none of the `speakers`, but can still send. */
  deafen(ids: readonly number[], speakers = this.all) {
    return ids.map((id) => cut(without(speakers, id), [id]));
  }

  #once(name: string, measure: () => number): number {
    return getOrCreate(this.#protocol.measured, name, measure);
  }

  #trial(trouble: Trouble) {
    return judge(worldOf(this.#protocol.core.name, 1, { network: STEADY, happens: REQUEST, ...trouble }), {});
  }
}

function kindSent({ statement }: EventOf<"sent">): string {
  return statement.kind === "other" ? (statement.message.split(" ", 1)[0] ?? "") : statement.kind;
}
