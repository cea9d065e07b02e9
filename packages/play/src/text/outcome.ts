import { groupBy, listed } from "@bft/core";
import type { Mark, Request, Run } from "../run/run.js";
import { answerText, capital, NUMBERS, nameOr, passengerOf, peopleIn, replicas } from "./names.js";

/** What went wrong since the reader's latest action, or null. */
export function harmAt(run: Run, t: number): string | null {
  const done = Math.max(lastChange(run, t).at, ...run.requests.map(({ at }) => (at <= t ? at : 0)));
  const isQuiet = run.inTheAir(t).length === 0 && !run.isWaiting(t);
  // Harm from before the latest action is shown only while the cluster is quiet. Until then, the page describes the new messages.
  const seen = [run.misledAt, run.disagreement?.at ?? Number.POSITIVE_INFINITY].map((at) =>
    at <= t && (at >= done || isQuiet) ? at : 0,
  );
  const [misledAt = 0, disagreedAt = 0] = seen;
  if (misledAt === 0 && disagreedAt === 0) return null;
  return misledAt > disagreedAt ? misledText(run, t) : disagreementText(run);
}

/** Sums up what has happened by time `t`, if it did no harm. */
export function outcomeAt(run: Run, t: number): string {
  if (run.isRecorded && endsUndecided(run, t)) return whyNoAnswer(run, t);
  const changed = lastChange(run, t);
  const news = run.requests.filter(({ at, answer }) => at <= t && (at > changed.at || answer === null || answer.at > changed.at));
  if (news.some(({ answer }) => answer === null || answer.at > t)) return whyNoAnswer(run, t);
  if (news.length > 0) return `${resultText(news)}${despiteText(run, t)}`;
  if (changed.text !== "") return changed.text;
  if (run.isRecorded) return "Nothing is on its way at this moment.";
  const { replicas: count } = run.facts;
  return `${NUMBERS[count] ?? count} replicas keep the same list of bookings. One seat is free.`;
}

/** True if the run ends with a proposal that no replica has executed. In a recording, that is the only sign of an unanswered request. */
function endsUndecided(run: Run, t: number): boolean {
  const latest = run.focusAt(t);
  const isOver = run.messages.every(({ arrives }) => arrives <= t);
  return isOver && latest !== null && run.executions.every(({ seq }) => seq < latest);
}

/** The latest thing that the reader did to the cluster. */
function lastChange(run: Run, t: number): { readonly at: number; readonly text: string } {
  const mark = run.marks.findLast(({ at }) => at <= t);
  const partition = run.partitions.findLast(({ at }) => at <= t);
  if (partition !== undefined && partition.at >= (mark?.at ?? 0)) {
    const { groups } = partition;
    const [one = [], other = [], ...more] = groups ?? [];
    const cut =
      more.length > 0 ? "The network is cut into several parts." : `${capital(replicas(one))} cannot reach ${replicas(other)}.`;
    return { at: partition.at, text: groups === null ? "The network is whole again." : cut };
  }
  if (mark === undefined) return { at: 0, text: "" };
  const together = run.marks.filter(({ at }) => at <= t && mark.at - at < 1);
  // Keep only each replica's last mark, because a restart also produces the marks "crashed" and "honest".
  const latest = together.filter((each) => each === together.findLast(({ replica }) => replica === each.replica));
  const texts = [...groupBy(latest, ({ kind }) => kind)].map(([kind, some]) => {
    const [one, many = one] = CHANGES[kind];
    return `${capital(replicas(some.map(({ replica }) => replica)))} ${some.length === 1 ? one : many}.`;
  });
  return { at: mark.at, text: texts.join(" ") };
}

const CHANGES: Readonly<Record<Mark["kind"], readonly [one: string, many?: string]>> = {
  crashed: ["has crashed", "have crashed"],
  started: ["runs again", "run again"],
  lies: ["will lie at the next chance"],
  honest: ["is honest again", "are honest again"],
};

function resultText(requests: readonly Request[]): string {
  const news = [...requests].sort((a, b) => (a.answer?.at ?? 0) - (b.answer?.at ?? 0));
  const last = news.at(-1) as Request;
  if (passengerOf(last.operation) === null)
    return last.answer === null ? "" : `The answer is “${answerText(last.operation, last.answer)}”.`;
  const owners = ownersIn(news);
  const refused = news.flatMap(({ operation, answer }) => (answer?.value === "yes" ? [] : (passengerOf(operation) ?? [])));
  const losers = [...new Set(refused)].filter((name) => !owners.includes(name));
  const taken =
    losers.length === 0 ? "" : `${listed(losers)} ${losers.length === 1 ? "was" : "were"} told that the seat is taken.`;
  const owned = owners.length > 1 ? bothText(owners) : owners.map((name) => `${name} has the seat`).join("");
  return [owned === "" ? "" : `${owned}.`, taken].join(" ").trim();
}

function bothText(owners: readonly string[]): string {
  return `${listed(owners)} were ${owners.length === 2 ? "both" : "all"} told that the seat is theirs`;
}

/** The people who were told that the seat is theirs. Only bookings after the last other write, such as `set`, count. */
function ownersIn(requests: readonly Request[]): readonly string[] {
  const since = requests.findLastIndex(({ operation }) => passengerOf(operation) === null && !operation.startsWith("get ")) + 1;
  const owners = requests
    .slice(since)
    .flatMap(({ operation, answer }) => (answer?.value === "yes" ? (passengerOf(operation) ?? []) : []));
  return [...new Set(owners)];
}

/** Says whether the replicas agree, in spite of the liars among them. */
function despiteText(run: Run, t: number): string {
  if (run.misledAt <= t || run.disagreementAt(t) !== null) return "";
  const lied = run.replicas.filter(
    (id) => run.stateAt(id, t).lie !== null && (run.lied.get(id) ?? Number.POSITIVE_INFINITY) <= t,
  );
  // For a recording, don't claim "no harm", because the page doesn't know what clients were told before or after it.
  if (lied.length > 0) return ` ${capital(replicas(lied))} lied${run.isRecorded ? "" : ", but did no harm"}.`;
  const executed = new Set(run.replicas.map((id) => run.stateAt(id, t)).map(({ up, lastExecuted }) => (up ? lastExecuted : -1)));
  return executed.size === 1 ? " All replicas agree." : "";
}

/** What the first two honest replicas that disagree have executed, such as `“Alice” at replica 2, but “Bob” at replica 3`. */
function disagreementText(run: Run): string | null {
  if (run.disagreement === null) return null;
  const said = saidIn(run, run.disagreement).map(({ id, name }) => `“${name}” at replica ${id}`);
  return `Number ${run.numberOf(run.disagreement.seq)} is ${said.join(", but ")}. Neither can take that back.`;
}

function saidIn(run: Run, { seq, replicas: ids }: NonNullable<Run["disagreement"]>) {
  return [...ids]
    .sort((a, b) => a - b)
    .map((id) => {
      const execution = run.executions.find((each) => each.replica === id && each.seq === seq);
      return { id, name: nameOr(run, execution?.says ?? null, "nothing") };
    });
}

function misledText(run: Run, t: number): string {
  const told = run.requests.filter(({ answer }) => answer !== null && answer.at <= t);
  const owners = ownersIn(told);
  const disagreement = run.disagreementAt(t);
  if (owners.length > 1) {
    const said = disagreement === null ? [] : saidIn(run, disagreement).filter(({ name }) => owners.includes(name));
    const lists = said.length < 2 ? "" : `: ${said.map(({ id, name }) => `replica ${id} has “${name}”`).join(", and ")}`;
    return `${bothText(owners)}${lists}.`;
  }
  const last = told.at(-1);
  const [owner] = owners;
  if (last?.operation === "get seat" && last.answer !== null && last.answer.value !== owner)
    return `The client was told “${last.answer.value}”, ${owner === undefined ? "which is not true" : `although the seat was booked for ${owner}`}.`;
  const wrong = run.isContradictory
    ? "The clients got answers that contradict each other."
    : "A client believed an answer that no honest replica had given.";
  return (disagreement === null ? null : disagreementText(run)) ?? wrong;
}

export function whyNoAnswer(run: Run, t: number): string {
  const { replicas: count, quorum, words } = run.facts;
  const up = run.replicas.filter((id) => run.stateAt(id, t).up);
  const correct = up.filter((id) => run.stateAt(id, t).lie === null);
  const safer = "No answer is better than a wrong one.";
  if (up.length < quorum) return `${quorum} of ${count} replicas must agree, but only ${up.length} are running. ${safer}`;
  if (correct.length < quorum)
    return `${quorum} of ${count} replicas must agree, but only ${correct.length} are running and honest. ${safer}`;
  if (run.partitionAt(t)?.every((group) => group.filter((id) => up.includes(id)).length < quorum) === true)
    return `${quorum} replicas must agree, but no side of the cut has ${quorum}. ${safer}`;
  if (correct.some((id) => run.stateAt(id, t).election !== null))
    return `There are not enough votes for a new ${words.primary} yet.`;
  const waiting = correct.filter((id) => run.patienceAt(id, t) !== null);
  const [open, answered] = [true, false].map((isOpen) =>
    run.requests.filter(
      ({ at, answer }) => at <= t && at > lastChange(run, t).at && (answer === null || answer.at > t) === isOpen,
    ),
  ) as [Request[], Request[]];
  const people = peopleIn(open);
  const who = people === "" ? "There is" : `${people} ${open.length === 1 ? "has" : "have"}`;
  const clocks = waiting.length === 0 ? "" : ` When its clock runs out, a replica gives up on its ${words.primary}.`;
  return `${answered.length === 0 ? "" : `${resultText(answered)} `}${who} no answer yet.${clocks}`;
}
