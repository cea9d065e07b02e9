import { distinct, InvariantError, type TraceEvent } from "@bft/core";
import { behaviourOf } from "@bft/lies";
import { type EventKind, type EventOf, FLOOD, flood, type Knowledge, prompt, type Violation } from "@bft/observe";
import { lyingReplicas, type Plan } from "../plan/plan.ts";
import { idOf } from "../program/lines.ts";
import type { ProgramRun } from "../program/run.ts";
import { simulate } from "../run/simulate.ts";
import { programRunOf, type World } from "../world/world.ts";

export interface Conditions {
  /** Each answer must come within this time. */
  readonly promptMs?: number;
  /** The worlds are random, and can have every kind of fault that programs must tolerate. */
  readonly isRandom?: true;
}

type Executed = EventOf<"executed">;
const KEPT = [
  "invoked",
  "sent",
  "executed",
  "replied",
  "answered",
  "broke",
  "decided",
  "round-entered",
] as const satisfies readonly EventKind[];
type Kept = (typeof KEPT)[number];
type EventsByKind = <K extends Kept>(kind: K) => readonly EventOf<K>[];

export interface Judgement {
  readonly failure: Violation | null;
  readonly wasLiedTo: boolean;
  readonly answered: number;
  readonly all: EventsByKind;
  readonly run: ProgramRun;
}

/** @throws InvariantError if the simulator failed, and not the program */
export function judge(plan: Plan, { promptMs, isRandom }: Conditions, onEvent?: (event: TraceEvent) => void): Judgement {
  const liars = lyingReplicas(plan).map((id) => `replica ${id}`);
  const events: TraceEvent[] = [];
  let run!: ProgramRun;
  const onWorld = (world: World) => {
    run = programRunOf(world);
  };
  const observe = (event: TraceEvent) => {
    if (KEPT.includes(event.kind as Kept)) events.push(event);
    if (event.kind === "took" && liars.includes(event.via) && !liars.includes(`replica ${event.replica}`))
      run.journal.hearLiar(event.replica, event.id);
    onEvent?.(event);
  };
  const rules = isRandom ? [] : [(knowledge: Knowledge) => flood(FLOOD.stages, knowledge)];
  if (promptMs !== undefined) rules.push(() => prompt(promptMs));
  const { violation, stats } = simulate(plan, observe, rules, { onWorld });
  const all = <K extends Kept>(kind: K) => events.filter((event) => event.kind === kind) as EventOf<K>[];
  const failure = violation && { ...violation, what: EXPLANATIONS[violation.checker]?.(violation, all) ?? violation.what };
  return { failure, wasLiedTo: run.journal.wasLiedTo, answered: stats.answered, all, run };
}

/** By the name of the checker. Without an explanation, students see the checker's own text. */
const EXPLANATIONS: Readonly<Record<string, (violation: Violation, all: EventsByKind) => string | null>> = {
  broke({ what }, all) {
    const [first] = all("broke");
    if (first?.program === undefined) throw new InvariantError(`the simulator failed: ${first?.error ?? what}`);
    return `replica ${first.replica} ${first.program.did}`;
  },

  agreement({ replicas: [first, second], seq }, all) {
    const [one, other] = [first, second].map((replica) => executedAt(all, replica, seq));
    if (one === undefined || other === undefined) return null;
    return `replica ${second} executed ${requestIn(other)} as its number ${seq}, but replica ${first} had executed ${requestIn(one)} as number ${seq}.`;
  },

  "exactly-once"({ replicas, seq }, all) {
    const later = all("executed").findLast((event) => event.seq === seq && replicas.includes(event.replica));
    if (later === undefined) return null;
    const others = all("executed").filter((event) => event.seq !== seq && idsIn(event) === idsIn(later));
    const earlier = others.find((event) => event.replica === later.replica) ?? others[0];
    if (earlier === undefined) return null;
    if (earlier.replica !== later.replica) return otherNumber(later.replica, seq, later, earlier);
    return `replica ${later.replica} executed ${requestIn(later)} twice, as its numbers ${earlier.seq} and ${seq}.`;
  },

  /**
   * A replica can be killed after it has replied, but before the checkers see its execution.
   * If the request is then executed at another number, only the earlier reply shows the contradiction.
   */
  answered({ replicas: [replica = 0], seq }, all) {
    const reply = all("replied").findLast((event) => event.replica === replica && event.seq === seq);
    const other = reply && all("executed").findLast((event) => event.seq !== seq && idsIn(event) === idOf(reply));
    if (other === undefined) return null;
    if (other.replica !== replica) return otherNumber(replica, seq, other, other);
    return `replica ${replica} executed ${requestIn(other)} twice, as its numbers ${seq} and ${other.seq}. It was killed in between.`;
  },

  validity({ replicas: [replica], seq }, all) {
    const event = executedAt(all, replica, seq);
    if (event === undefined) return null;
    const asked = all("invoked").findLast((each) => idOf(each) === idsIn(event));
    const truth = asked ? `the client had sent "${asked.operations.join("; ")}"` : "no client had sent this request";
    return `replica ${replica} executed ${requestIn(event)}, but ${truth}.`;
  },

  liveness({ replicas, seq }, all) {
    // If the program reports its decisions or rounds, the checker knows more than we could say here.
    if (all("decided").length + all("round-entered").length > 0) return null;
    const answered = new Set(all("answered").map(idOf));
    const oldest = all("invoked").find((event) => !answered.has(idOf(event)));
    if (oldest === undefined && seq === null) return null;
    const counts = new Map(all("executed").map(({ replica, seq }) => [replica, seq]));
    const executed = [...counts].sort(([a], [b]) => a - b).map(([replica, seq]) => `replica ${replica}: ${seq}`);
    const state = executed.length === 0 ? "No replica has executed anything" : `Executed requests: ${executed.join(", ")}`;
    if (oldest === undefined)
      return `replica ${replicas[0]} never executed its number ${seq}, although all faults were over, and the others had executed it. ${state}.`;
    const sentAt = Math.round((oldest.at / 1_000) * 10) / 10;
    return `client ${oldest.client} never got an answer to "${oldest.operations.join("; ")}" (${idOf(oldest)}, sent ${sentAt} s after the start), although all faults were over. ${state}.`;
  },
};

function otherNumber(replica: number, seq: number | null, event: Executed, other: Executed): string {
  return `replica ${replica} executed ${requestIn(event)} as its number ${seq}, but replica ${other.replica} had executed it as number ${other.seq}.`;
}

/** A replica can execute `seq` several times, if it was killed before its disk had the first execution. */
function executedAt(all: EventsByKind, replica: number | undefined, seq: number | null) {
  return all("executed").findLast((event) => event.replica === replica && event.seq === seq);
}

function idsIn({ requests }: Executed): string {
  return requests.map(idOf).join(", ");
}

function requestIn(event: Executed): string {
  return `${idsIn(event)} "${event.requests.flatMap(({ operations }) => operations).join("; ")}"`;
}

/** Describes each lie in a sentence, because a chart can't show what is wrong deep inside a message. */
export function liesIn({ protocol, liars, actions }: Plan): readonly string[] {
  const sentences = [...liars, ...actions.filter((action) => action.kind === "behave")].flatMap(({ replica, behaviour }) =>
    behaviour === null ? [] : `Replica ${replica} is a liar that ${behaviourOf(protocol, behaviour).summary}.`,
  );
  return distinct(sentences);
}
