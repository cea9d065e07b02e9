// Gives each statement in the slice of each question a score: the sum of the signs that speak for or against it. No
// sign knows the correct version of the file, or the names in any protocol.
import { sum } from "@bft/core";
import { type Evaluation, placeOf, type QuotedSource } from "../evaluations.ts";
import type { ReportNames } from "../names.ts";
import { isLink } from "../odd/traits.ts";
import { asksWhoLeads } from "./comparisons.ts";
import type { AnsweredQuestion, Inquiry } from "./inquiry.ts";
import { type Reached, sliceOf } from "./source-slice.ts";
import { valueText } from "./values.ts";

/** A line that has a part in the answer to a question. */
export type Candidate = Reached &
  Readonly<{ question: AnsweredQuestion; source: QuotedSource; score: number; isRare: boolean; isParting: boolean }>;

/** What a sign is worth at its full strength. docs/results.md#reports says how these were chosen. */
const POINTS = {
  /** For each unit of the distance from the statement that acts. */
  distance: -0.125,
  /** The report's sentences blame the step. */
  blamed: 1,
  /** Of those steps, it is the one that the report takes for the cause. */
  first: 0.5,
  /** The line restarts the timer that a loop keeps from firing. */
  restarting: 3,
  /** The line lets a replica vote in a view that it has asked to leave. The line that sends it gets this twice. */
  lateVote: 2,
  /** A check of a message is the only defence against what a liar writes into it. */
  accepting: 0.5,
  /** It accepts a message about which nothing is odd, in a way that ordinary runs know. */
  lawful: -1.5,
  /** It asks who leads, and goes a way that ordinary runs know. Every proposal has such a line. */
  leading: -0.75,
  /** Few steps of ordinary runs have its rarest outcome. */
  rare: 2,
  /** It compares numbers or digests, which is more than a test for null. */
  comparing: 0.5,
  /** The more operands a line has, the more of them can be wrong. */
  intricate: 0.5,
  /** It only passes a value on. */
  plain: -1,
  /** In a DAG, it has given the two sides of a fork different values for the same leader. */
  parting: 2,
  /** Early checks of a function tend to sort out special cases, and the last one before its verdict is the rule. */
  lastCheck: 0.75,
  /** The step reads a variable that a restart has reset, or a field that was erased as no ordinary run erases it. */
  forgetting: 3,
  /** Timers are the way out of a stall. One that has run on from an earlier view gets this twice. */
  timed: 1,
};

/** A line with so many outcomes is fully `intricate`. */
const OUTCOMES_MAX = 5;
/** The conditions of a late vote, and those of its caller, are within this distance. */
const LATE_VOTE_REACH = 5;

/** The best candidate comes first. */
export function candidatesOf(names: ReportNames, inquiry: Inquiry, followsWrites: boolean): readonly Candidate[] {
  const all = inquiry.questions.flatMap((question) => {
    const { disputed, parting } = disputedIn(names, question, inquiry.questions);
    const starts = [...question.calls.flatMap(({ stack }) => stack.slice(0, 1)), ...disputed];
    const slice = sliceOf(starts, question, followsWrites);
    const lastChecks = slice.flatMap(({ evaluation }) => (isBareVerdict(evaluation) ? evaluation.guards.slice(-1) : []));
    return slice.flatMap((reached) => {
      const { evaluation } = reached;
      const source = evaluation.source();
      if (source === null) return [];
      const isParting = parting.includes(evaluation);
      const score = scoreOf({ ...reached, isParting, isLastCheck: lastChecks.includes(evaluation) }, question, inquiry);
      return { ...reached, question, source, score, isParting, isRare: inquiry.habits.rarityOf(evaluation) === 1 };
    });
  });
  // If a restart is the cause, and the step reads a variable that it has reset, nothing else matters.
  const isForgetful = ({ role, inputs, erased }: Evaluation) =>
    erased.size > 0 || [{ role }, ...inputs].some((each) => each.role === "volatile");
  const forgetful = all.filter(({ question, evaluation }) => question.isAfterRestart === true && isForgetful(evaluation));
  const hasForgotten = forgetful.some(({ evaluation }) => evaluation.role === "volatile");
  return (hasForgotten ? forgetful : all).sort((a, b) => b.score - a.score);
}

/** Such as the `return true` at the end of a function. */
function isBareVerdict({ role, value, inputs, conditions, fields, written }: Evaluation): boolean {
  const isConstant = role === "plain" && inputs.length + fields.size + written.size === 0;
  return isConstant && conditions.length === 0 && (value === null || typeof value === "boolean");
}

function scoreOf(
  { evaluation, distance, field, isParting, isLastCheck }: Reached & Readonly<{ isParting: boolean; isLastCheck: boolean }>,
  question: AnsweredQuestion,
  { questions, habits, isStall }: Inquiry,
): number {
  const { origin, isAfterRestart = false } = question;
  const { role, value, written, outcomes, erased, isTimed, oldTimers, comparisons } = evaluation;
  const rarity = habits.rarityOf(evaluation);
  const allowsLateVote = origin === "late vote" && field === null && distance <= LATE_VOTE_REACH;
  const isErased = field !== null && erased.has(field) && rarity === 1;
  const strengths: Record<keyof typeof POINTS, number | boolean> = {
    distance,
    blamed: origin === "report",
    restarting: origin === "report" && question.did === "wait" && distance === 0,
    first: origin === "report" && question === questions[0],
    lateVote: allowsLateVote && (distance === 0 ? 2 : 1),
    accepting: question.did === "accept",
    lawful: question.did === "accept" && question.isOdd !== true && rarity < 1,
    leading: comparisons.some(asksWhoLeads) && rarity < 1,
    rare: rarity,
    comparing: !comparisons.every(asksWhoLeads),
    intricate: (Math.min(outcomes.size, OUTCOMES_MAX) - 1) / (OUTCOMES_MAX - 1),
    plain: isBareVerdict(evaluation) || (role === "plain" && typeof value !== "boolean" && written.size === 0),
    parting: isParting,
    lastCheck: isLastCheck && field === null && !isStall,
    forgetting: isErased || (isAfterRestart && role === "volatile"),
    timed: isStall && isTimed && field === null && (oldTimers.size > 0 ? 2 : 1),
  };
  return sum(Object.entries(strengths), ([sign, strength]) => POINTS[sign as keyof typeof POINTS] * Number(strength));
}

/** The lines about a disputed leader that the other side has not run, or that are `parting` the two sides. */
function disputedIn(names: ReportNames, question: AnsweredQuestion, all: readonly AnsweredQuestion[]) {
  const rival = question.disputed && all.find((each) => each.disputed !== undefined && each !== question);
  const theirs = rival && aboutLeader(rival);
  const pairs = [...aboutLeader(question)].map(([place, own]) => ({ own, other: theirs?.get(place) }));
  // A number, such as the last round that a replica has, differs without any dispute.
  const unlike = pairs.filter(({ own, other }) => other === undefined || valueText(names, other) !== valueText(names, own));
  return {
    disputed: unlike.map(({ own }) => own),
    parting: unlike.flatMap(({ own, other }) => (other === undefined || typeof own.value === "number" ? [] : own)),
  };
}

/** The last evaluation of each line that was about the disputed leader or its round. */
function aboutLeader({ disputed, calls: [commit] }: AnsweredQuestion): ReadonlyMap<string, Evaluation> {
  const isAbout = ({ subject }: Evaluation) =>
    isLink(subject) ? subject.round === disputed?.round && subject.from === disputed.from : subject === disputed?.round;
  const about = (commit?.before ?? []).filter((each) => isAbout(each) && each.role !== "plain");
  return new Map(about.map((each) => [placeOf(each.source()), each]));
}
