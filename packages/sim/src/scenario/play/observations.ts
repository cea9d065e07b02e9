import { groupBy, listed, type SlotStatus, type TraceEvent, truthy } from "@bft/core";
import { type Conditions, PHASES, type Phase, type Property } from "../parse/conditions.ts";
import type { Answer, Divergence, Judgement, StageStatus } from "../scenario.ts";
import type { Selector } from "../selector.ts";
import type { Situation } from "./situation.ts";
import { executedText, replicasText } from "./words.ts";

export type Observation = { readonly holds: boolean; readonly saw: string };

/** @param isWaiting if true, a slot that is already past the wanted phase also meets the condition */
export async function observe(conditions: Conditions, situation: Situation, isWaiting: boolean): Promise<readonly Observation[]> {
  const { answered, unanswered, executed, "not executed": notExecuted, phase, primary, on } = conditions;
  const where = on ?? all("correct");
  const found: Observation[] = [];
  if (answered !== undefined) found.push(observeAnswers(answered, true, situation));
  if (unanswered !== undefined) found.push(observeAnswers(unanswered, false, situation));
  if (executed !== undefined) found.push(await observeExecuted(executed, true, where, situation));
  if (notExecuted !== undefined) found.push(await observeExecuted(notExecuted, false, where, situation));
  if (phase !== undefined) found.push(await observePhase(phase, isWaiting, where, situation));
  if (primary !== undefined) found.push(await observePrimary(primary, on ?? all("up"), situation));
  return found;
}

function all(set: "correct" | "up"): Selector {
  return [{ kind: "set", set, count: null, from: "first" }];
}

function observeAnswers(names: readonly string[], wanted: boolean, situation: Situation): Observation {
  const wrong = names.filter((name) => (answerTo(name, situation) !== null) !== wanted);
  const holds = wrong.length === 0;
  const state = holds === wanted ? "answered" : "not answered";
  return { holds, saw: `${listed(holds ? names : wrong)} ${state}` };
}

function answerTo(name: string, { requests }: Situation): Answer | null {
  return requests.find((request) => request.name === name)?.answer ?? null;
}

const ALL_DOWN: Observation = { holds: false, saw: "no such replica is up" };

async function observeExecuted(upTo: string | number, wanted: boolean, on: Selector, situation: Situation): Promise<Observation> {
  const seq = typeof upTo === "number" ? upTo : answerTo(upTo, situation)?.seq;
  if (seq === undefined) return { holds: false, saw: `${upTo} has no answer, so its number is unknown` };
  const statuses = await situation.stage.look();
  const up = (await situation.select(on)).filter((id) => statuses[id]);
  if (up.length === 0) return ALL_DOWN;
  const unread = up.filter((id) => statuses[id]?.lastExecuted === null);
  if (unread.length > 0) return { holds: false, saw: `the height of ${replicasText(unread)} cannot be read` };
  const lastOf = (id: number) => statuses[id]?.lastExecuted ?? 0;
  const saw = up.map((id) => `replica ${id} has executed up to ${lastOf(id)}`).join(", ");
  return { holds: up.every((id) => lastOf(id) >= seq === wanted), saw: `${saw} (checked: sequence number ${seq})` };
}

async function observePhase(wanted: Phase, isWaiting: boolean, on: Selector, situation: Situation): Promise<Observation> {
  const statuses = await situation.stage.look();
  const newest = newestSlot(statuses);
  const up = (await situation.select(on)).filter((id) => statuses[id]);
  if (up.length === 0) return ALL_DOWN;
  const hasSlot = newest > situation.slotBefore;
  const phases = groupBy(up, (id) => phaseOf(hasSlot ? statuses[id]?.slots.find(({ seq }) => seq === newest) : undefined));
  const saw = Array.from(phases, ([phase, ids]) => `${phase} at ${replicasText(ids)}`).join(", ");
  const allowed = isWaiting ? PHASES.slice(PHASES.indexOf(wanted)) : [wanted];
  return {
    holds: [...phases.keys()].every((phase) => allowed.includes(phase)),
    saw: hasSlot ? `sequence number ${newest}: ${saw}` : "no replica has a sequence number for the request yet",
  };
}

export function newestSlot(statuses: readonly (StageStatus | null)[]): number {
  return Math.max(0, ...statuses.flatMap((status) => status?.slots.map(({ seq }) => seq) ?? []));
}

function phaseOf(slot: SlotStatus | undefined): Phase {
  if (slot?.executed) return "executed";
  if (slot?.committed) return "committed";
  if (slot?.prepared) return "prepared";
  return slot?.prePrepared ? "pre-prepared" : "nothing";
}

async function observePrimary(wanted: "known" | "changed", on: Selector, situation: Situation): Promise<Observation> {
  const { words, primaryBefore: before } = situation;
  const among = await situation.select(on);
  const now = await situation.primaryOf(among);
  if (now === null) return { holds: false, saw: `there is no ${words.primary} that most of ${replicasText(among)} follow` };
  return { holds: wanted === "known" || before === null || now.view > before.view, saw: situation.primaryText(now) };
}

export interface Verdict extends Observation {
  readonly expected: string;
  readonly what: string | null;
  /**
   * False if it is worth asking the checkers again: the expected violation or evidence might still appear, or become
   * clearer.
   */
  readonly isFinal: boolean;
  readonly isUnknown?: boolean;
}

export function judgeProperty(property: Property, wanted: "held" | "broken", judgement: Judgement): Verdict {
  const { is, saw, what } = propertyOf(property, judgement);
  const holds = is === wanted;
  const divergence = divergenceOf(judgement);
  const isClear = divergence === null || isVisible(divergence);
  const isFinal = wanted === "held" || (holds && isClear);
  return { holds, saw: `${property} ${saw}`, what, expected: `${property} ${wanted}`, isFinal, isUnknown: is === "unknown" };
}

export function propertyOf(property: Property, judgement: Judgement) {
  const { violations, linearizable } = judgement;
  const isStall = (checker: string) => judgement.nodes !== undefined && checker === "liveness";
  const found = violations.filter(({ checker }) => (property === "safety" ? !isStall(checker) : checker === property));
  const divergence = divergenceOf(judgement);
  const visible = found.find(({ checker, seq }) => checker === "agreement" && seq === divergence?.seq);
  // Report the violation that is easiest to understand, even if the checkers found another one first.
  const first = visible ?? found[0];
  if (first !== undefined) {
    const { seq, replicas, what } = first;
    const place = truthy([seq !== null && `sequence number ${seq}`, replicas.length > 0 && replicasText(replicas)]).join(", ");
    const details = visible && divergence ? divergence.sides.map(executedText).join(", ") : "";
    return { is: "broken", saw: `broken${place && ` (${place})`}${details && `: ${details}`}`, what } as const;
  }
  const open = unknownIn(judgement).find(
    ({ checker }) => checker === property || checker === "trace" || (property === "safety" && checker !== "liveness"),
  );
  if (open !== undefined) return { is: "unknown", saw: `unknown: ${open.why}`, what: null } as const;
  if (property === "linearizability" && linearizable === null)
    return { is: "unknown", saw: "unknown, because only histories of plain set and get are checked", what: null } as const;
  return { is: "held", saw: "held", what: null } as const;
}

/** The checks that have no verdict. */
export function unknownIn({ nodes, unknown, linearizable }: Judgement): NonNullable<Judgement["unknown"]> {
  return (
    nodes?.unknown ??
    unknown ??
    (linearizable === null ? [{ checker: "linearizability", why: "the search reached its limit" }] : [])
  );
}

export function judgeEvidence(accused: readonly number[], { events, nodes }: Judgement): Verdict {
  const evidence = events.filter((event) => event.kind === "evidence").filter((event) => accused.includes(event.accused));
  const inBlocks = accused.flatMap((id) => nodes?.evidence.find((each) => each.accused === id) ?? []);
  const missing = accused.filter((id) => ![...evidence, ...inBlocks].some((each) => each.accused === id));
  const expected = `evidence against ${replicasText(accused)}`;
  if (inBlocks.length > 0 && missing.length === 0)
    return { holds: true, saw: inBlocks.map(({ text }) => text).join("; "), expected, what: null, isFinal: true };
  const [event] = evidence;
  if (event === undefined || missing.length > 0) {
    const saw =
      accused.length === 0 ? "no replica lied, so there is no evidence" : `there is no evidence against ${replicasText(missing)}`;
    return { holds: false, saw, expected, what: null, isFinal: false };
  }
  const { replica, first, second } = event;
  const messages = second.kind === "other" ? "messages" : `${second.kind}s`;
  const slot = "seq" in first ? ` for sequence number ${first.seq}` : "";
  const saw = `${expected}: replica ${replica} has two contradictory ${messages}${slot} from replica ${event.accused}`;
  return { holds: true, saw, expected, what: null, isFinal: true };
}

export function divergenceOf({ violations, events }: Judgement): Divergence | null {
  const found = violations.flatMap(({ checker, seq, replicas }): readonly Divergence[] =>
    checker === "agreement" && seq !== null && replicas.length > 1
      ? [{ seq, sides: replicas.map((replica) => sideOf(replica, seq, events)) }]
      : [],
  );
  const differ = found.filter(isVisible);
  const visible = differ.find(({ sides }) => sides.every(({ operations }) => operations.length > 0));
  return visible ?? differ[0] ?? found[0] ?? null;
}

/** Different batches can execute the same operations, because a repeated request is not executed again. */
function isVisible({ sides }: Divergence): boolean {
  return new Set(sides.map(({ operations }) => JSON.stringify(operations))).size > 1;
}

function sideOf(replica: number, seq: number, events: readonly TraceEvent[]): Divergence["sides"][number] {
  const executed = events.findLast((event) => event.kind === "executed" && event.replica === replica && event.seq === seq);
  if (executed?.kind !== "executed") return { replica, view: 0, operations: [] };
  return { replica, view: executed.view, operations: executed.requests.flatMap(({ operations }) => operations) };
}
