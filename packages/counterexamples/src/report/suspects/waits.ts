// Follows a wait backwards. A condition that holds a replica back reads fields and messages. Other runs, and earlier
// steps, show which conditions a replica passes on its way to writing such a field, or to sending such a message. A
// condition on that way which has last gone the other way is an obstacle, and what it reads leads to the next one.
// A way that no run has taken stays unknown.
import { getOrCreate } from "@bft/core";
import type { TraceSlice } from "../../recording/trace-slice.js";
import type { SourceQuestion } from "../drafts.js";
import type { Evaluation, RuleCall } from "../evaluations.js";
import type { RuleHistory } from "./history.js";

/** Something that a replica would have to do. */
type Goal = Readonly<{ replica: number; did: "write" | "tell" | "execute"; name: string }>;

const DEPTH_MAX = 3;

/** For each action, the conditions before it, and the results with which a replica has passed them. */
export class KnownWays {
  readonly #ways = new Map<string, Map<number, Set<boolean>>>();

  note(calls: readonly RuleCall[]): void {
    for (const { did, name, stack } of calls) {
      if (did !== "write" && did !== "tell" && did !== "execute") continue;
      const way = getOrCreate(this.#ways, `${did} ${name}`, () => new Map());
      for (const { index, value } of stack.flatMap(({ conditions, guards }) => [...conditions, ...guards]))
        getOrCreate(way, index, () => new Set()).add(Boolean(value));
    }
  }

  obstaclesTo({ replica, did, name }: Goal, history: RuleHistory): readonly Evaluation[] {
    const way = [...(this.#ways.get(`${did} ${name}`) ?? [])];
    return way.flatMap(([index, passed]) => history.latestOf(replica, index).filter(({ value }) => !passed.has(Boolean(value))));
  }
}

/** The questions on the way back from the execution that the stuck replicas don't reach. */
export function waitsBehind(slice: TraceSlice, history: RuleHistory, ways: KnownWays): readonly SourceQuestion[] {
  const core = slice.violation.replicas.filter((id) => !slice.lies(id));
  const proposing = slice.protocol.words.phases[0]?.name;
  const questions = new Map<string, SourceQuestion>();
  let goals = core.map((replica): Goal => ({ replica, did: "execute", name: "" }));
  for (let depth = 0; depth <= DEPTH_MAX; depth++) {
    goals = goals.flatMap((goal) => {
      const { replica, did, name } = goal;
      const why = `replica ${replica} ${failureText(goal)}`;
      const isOthersTurn = did === "tell" && name === proposing && slice.leaderOf(slice.standingOf(replica)) !== replica;
      if (questions.has(why) || isOthersTurn) return [];
      const stops = did === "write" ? [] : history.obstaclesOf(replica).skips(name);
      const obstacles = [...ways.obstaclesTo(goal, history), ...stops.flatMap(({ stack }) => stack)];
      const calls = obstacles.map((each): RuleCall => ({ did: "skip", name, stack: [each] }));
      questions.set(why, { why, replica, tick: slice.end, did: "skip", name, calls });
      return goalsBehind(obstacles, replica, core);
    });
  }
  return [...questions.values()];
}

function failureText({ did, name }: Goal): string {
  if (did === "execute") return "doesn't advance";
  return did === "tell" ? `stops short of a new ${name}` : `stops short of changing ${name}`;
}

function goalsBehind(obstacles: readonly Evaluation[], replica: number, core: readonly number[]): readonly Goal[] {
  const read = new Set(obstacles);
  for (const { inputs } of read) for (const input of inputs) read.add(input);
  return [...read].flatMap(({ fields, kinds }) => [
    ...[...fields.keys()].map((name): Goal => ({ replica, did: "write", name })),
    ...kinds.flatMap((name) => core.map((sender): Goal => ({ replica: sender, did: "tell", name }))),
  ]);
}
