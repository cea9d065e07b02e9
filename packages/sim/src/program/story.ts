import { distinct, type TraceEvent } from "@bft/core";
import type { Violation } from "../checkers/checker.js";
import type { Plan } from "../plan/plan.js";
import { behaviourOf } from "../protocols/registry.js";
import { shrinkSteps } from "../shrink/shrink.js";

/** What a replica had heard when it executed something. */
export interface Knowledge {
  readonly replica: number;
  readonly at: number;
  readonly did: string;
  /** The latest messages, oldest first. Equal messages of several senders are listed once. */
  readonly heard: readonly Readonly<{ at: number; text: string; from: readonly string[] }>[];
  /** How many messages came before those in `heard`. */
  readonly earlier: number;
}

const MESSAGES_SHOWN = 8;

export function knowledgeBehind({ replicas, seq }: Violation, events: readonly TraceEvent[]): readonly Knowledge[] {
  return replicas.flatMap((replica) => {
    const end = events.findLastIndex((event) => event.kind === "executed" && event.replica === replica && event.seq === seq);
    const event = events[end];
    if (event?.kind !== "executed") return [];
    const operations = event.requests.flatMap((request) => request.operations).join("; ");
    const did = `executes "${operations}" as its number ${seq}`;
    return [{ replica, at: event.at, did, ...heardBy(replica, events.slice(0, end)) }];
  });
}

function heardBy(replica: number, events: readonly TraceEvent[]): Pick<Knowledge, "heard" | "earlier"> {
  const groups = new Map<string, { readonly at: number; readonly times: ReadonlyMap<string, number> }>();
  for (const event of events) {
    if (event.kind !== "took" || event.replica !== replica) continue;
    const times = new Map(groups.get(event.message)?.times);
    times.set(event.via, (times.get(event.via) ?? 0) + 1);
    groups.delete(event.message); // so that the latest message comes last
    groups.set(event.message, { at: event.at, times });
  }
  const heard = [...groups].map(([text, { at, times }]) => {
    const from = [...times].map(([name, count]) => (count === 1 ? name : `${name} (${count} times)`));
    return { text, at, from: from.sort() };
  });
  return { heard: heard.slice(-MESSAGES_SHOWN), earlier: Math.max(0, heard.length - MESSAGES_SHOWN) };
}

/** A sentence for each lie, because a chart can't show what is wrong deep inside a message. */
export function liesIn({ protocol, liars, actions }: Plan): readonly string[] {
  const sentences = [...liars, ...actions.filter((action) => action.kind === "behave")].flatMap(({ replica, behaviour }) =>
    behaviour === null ? [] : `Replica ${replica} is a liar that ${behaviourOf(protocol, behaviour).summary}.`,
  );
  return distinct(sentences);
}

/** Low, because each run starts several programs. */
const RUNS_MAX = 60;

export function smallestWorld(
  plan: Plan,
  violation: Violation,
  run: (plan: Plan) => Violation | null,
  isTimeUp: () => boolean,
): Plan {
  const search = shrinkSteps(plan, violation, RUNS_MAX);
  let step = search.next();
  while (!step.done && !isTimeUp()) step = search.next(run(step.value.candidate));
  return step.done ? step.value.plan : step.value.best;
}
