import { getOrCreate, type TraceEvent } from "@bft/core";
import type { EventKind, EventOf, Violation } from "../checkers/checker.js";
import { ask, at, kill } from "../plan/deeds.js";
import { drawPlan } from "../plan/draw.js";
import { lyingReplicas, type Plan } from "../plan/plan.js";
import { Random } from "../random.js";
import { simulate } from "../run/simulate.js";
import { FLOOD, flood, prompt } from "./checkers.js";
import { explain, NEEDED_TO_EXPLAIN } from "./explain.js";
import type { ProgramProtocol } from "./protocol.js";
import { type Pace, Script, STEADY, STEP_MS, type StageTest } from "./stages/script.js";
import { type Trouble, worldOf } from "./worlds.js";

export interface Judgement {
  readonly failure: { readonly violation: Violation; readonly because: string } | null;
  readonly wasLiedTo: boolean;
  readonly answered: number;
}

const SEEDS_PER_CLASS = 1_000;

/** A teacher can give each school class its own `seed`. The worlds then test the same rules, but differ in their details. */
export function planOf(protocol: ProgramProtocol, test: StageTest, world: number, seed: number): Plan {
  const own = seed * SEEDS_PER_CLASS + world;
  if (test.isRandom) return drawPlan(own, { protocol: protocol.core.name });
  const script = new Script(new Random(own, test.title), paceOf(protocol));
  test.worlds[world]?.write(script);
  return worldOf(protocol.core.name, own, script.trouble);
}

export function judge(
  protocol: ProgramProtocol,
  plan: Plan,
  { promptMs, isRandom }: Pick<StageTest, "promptMs" | "isRandom">,
  onEvent: (event: TraceEvent) => void = () => {},
): Judgement {
  const liars = lyingReplicas(plan).map((id) => `replica ${id}`);
  const events: TraceEvent[] = [];
  const observe = (event: TraceEvent) => {
    if (NEEDED_TO_EXPLAIN.includes(event.kind)) events.push(event);
    if (event.kind === "took" && liars.includes(event.via) && !liars.includes(`replica ${event.replica}`))
      protocol.journal().hearLiar(event.replica, event.id);
    onEvent(event);
  };
  const rules = isRandom ? [] : [() => flood(FLOOD.stages)];
  if (promptMs !== undefined) rules.push(() => prompt(promptMs));
  const { violation, stats } = simulate(plan, observe, rules);
  const failure = violation && { violation, because: explain(violation, events) };
  return { failure, wasLiedTo: protocol.journal().wasLiedTo, answered: stats.answered };
}

const measured = new WeakMap<ProgramProtocol, Map<string, number>>();
/** The grader assumes this many steps if a program executes nothing. Such a program fails anyway. */
const STEPS_MAX = 20;
/** The course asks for timeouts in this range. */
const PATIENCE_MS_MIN = 200;
const PATIENCE_MS_MAX = 6_000;

function paceOf(protocol: ProgramProtocol): Pace {
  const known = getOrCreate(measured, protocol, () => new Map<string, number>());
  const once = (name: string, measure: () => number) => getOrCreate(known, name, measure);
  const request = at(0, ask(0, "set a 1"));
  const eventsIn = <K extends EventKind>(kind: K, trouble: Trouble) => {
    const events: TraceEvent[] = [];
    const plan = worldOf(protocol.core.name, 1, { network: STEADY, happens: request, ...trouble });
    judge(protocol, plan, {}, (event) => event.kind === kind && events.push(event));
    return events as EventOf<K>[];
  };
  return {
    steps: (faults) =>
      once(`steps ${faults}`, () => {
        const [first] = eventsIn("executed", { faults, endsAt: 300 });
        return first ? Math.min(STEPS_MAX, Math.round(first.at / STEP_MS)) : STEPS_MAX;
      }),
    patienceMs: () =>
      once("patience", () => {
        const idle = { core: [], endsAt: PATIENCE_MS_MAX };
        // Kinds of messages that the program sends even while all is well don't count as complaints.
        const usual = new Set(eventsIn("sent", idle).map(kindSent));
        const sent = eventsIn("sent", { ...idle, happens: [...request, ...at(0, kill(0))] });
        const late = sent.filter((each) => each.at > PATIENCE_MS_MIN && each.at - STEP_MS < PATIENCE_MS_MAX);
        const complaint = late.find((each) => !usual.has(kindSent(each))) ?? late[0];
        return complaint ? complaint.at - STEP_MS : PATIENCE_MS_MAX;
      }),
    actionsBeforeExecution: () =>
      once("actions", () => {
        eventsIn("executed", { faults: 0, happens: [...request, ...at(100, ask(0, "set a 2"))], core: [], endsAt: 200 });
        return protocol.journal().actionsBefore;
      }),
    executes: (trouble, replica) =>
      once(JSON.stringify([trouble, replica]), () => {
        const first = eventsIn("executed", { ...trouble, core: [] }).find((event) => event.replica === replica);
        return first?.at ?? trouble.endsAt ?? 0;
      }),
  };
}

function kindSent({ statement }: EventOf<"sent">): string {
  return statement.kind === "other" ? (statement.message.split(" ", 1)[0] ?? "") : statement.kind;
}
