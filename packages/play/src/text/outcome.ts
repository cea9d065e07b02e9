import { ascending, distinct, groupBy, listed, truthy } from "@bft/core";
import { answerAt, type Disagreement, latest, type Mark, type Request, type Run } from "../run/run.js";
import { answerText, capital, NUMBERS, nameOr, passengerOf, peopleIn, replicas } from "./names.js";

export function harmAt(run: Run, t: number): string | null {
  const done = Math.max(lastChange(run, t).at, run.askedAt(t));
  const isQuiet = run.inTheAir(t).length === 0 && !run.isWaiting(t);
  // Harm from before the reader's latest action is shown only while the cluster is quiet.
  const shown = (at = Number.POSITIVE_INFINITY) => (at <= t && (at >= done || isQuiet) ? at : 0);
  const [misledAt, disagreedAt] = [shown(run.misledAt), shown(run.disagreement?.at)];
  if (misledAt === 0 && disagreedAt === 0) return null;
  return misledAt > disagreedAt ? misledText(run, t) : run.disagreement && disagreementText(run, run.disagreement);
}

/** Sums up what has happened by time `t`. Use this only if `harmAt` has nothing to say. */
export function outcomeAt(run: Run, t: number): string {
  if (run.isRecorded && endsUndecided(run, t)) return whyNoAnswer(run, t);
  const changed = lastChange(run, t);
  const news = run.requests.filter(({ at, answer }) => at <= t && (at > changed.at || answer === null || answer.at > changed.at));
  if (news.some((request) => answerAt(request, t) === null)) return whyNoAnswer(run, t);
  if (news.length > 0) return `${resultText(news)}${despiteText(run, t)}`;
  if (changed.text !== "") return changed.text;
  if (run.isRecorded) return "Nothing is on its way at this moment.";
  const { replicas: count } = run.facts;
  return `${NUMBERS[count] ?? count} replicas keep the same list of bookings. One seat is free.`;
}

/** True if no replica executes the last proposal. In a recorded run, nothing else shows that a request stayed unanswered. */
function endsUndecided(run: Run, t: number): boolean {
  const focus = run.focusAt(t);
  const isOver = run.messages.every(({ arrives }) => arrives <= t);
  return isOver && focus !== null && run.executions.every(({ seq }) => seq < focus);
}

function lastChange(run: Run, t: number): { readonly at: number; readonly text: string } {
  const [mark, partition] = [latest(run.marks, t), latest(run.partitions, t)];
  if (partition !== undefined && partition.at >= (mark?.at ?? 0)) {
    const { at, groups } = partition;
    if (groups === null) return { at, text: "The network is whole again." };
    if (groups.length > 2) return { at, text: "The network is cut into several parts." };
    const [one = [], other = []] = groups;
    return { at, text: `${capital(replicas(one))} cannot reach ${replicas(other)}.` };
  }
  if (mark === undefined) return { at: 0, text: "" };
  const together = run.marks.filter(({ at }) => at <= t && mark.at - at < 1);
  const texts = [...groupBy(together, ({ kind }) => kind)].map(([kind, some]) => {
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
  const news = requests.toSorted((a, b) => (a.answer?.at ?? 0) - (b.answer?.at ?? 0));
  const last = news.at(-1) as Request;
  if (passengerOf(last.operation) === null)
    return last.answer === null ? "" : `The answer is “${answerText(last.operation, last.answer.value, last.answer.ok)}”.`;
  const owners = ownersIn(news);
  const refused = news.flatMap(({ operation, answer }) => (answer?.value === "yes" ? [] : (passengerOf(operation) ?? [])));
  const losers = distinct(refused).filter((name) => !owners.includes(name));
  return truthy([
    owners.length === 1 && `${owners[0]} has the seat.`,
    owners.length > 1 && `${bothText(owners)}.`,
    losers.length > 0 && `${listed(losers)} ${losers.length === 1 ? "was" : "were"} told that the seat is taken.`,
  ]).join(" ");
}

function bothText(owners: readonly string[]): string {
  return `${listed(owners)} were ${owners.length === 2 ? "both" : "all"} told that the seat is theirs`;
}

/** The people who were told that the seat is theirs. A write such as `set` cancels earlier bookings. */
function ownersIn(requests: readonly Request[]): readonly string[] {
  const since = requests.findLastIndex(({ operation }) => passengerOf(operation) === null && !operation.startsWith("get ")) + 1;
  const booked = requests.slice(since).filter(({ answer }) => answer?.value === "yes");
  return distinct(booked.flatMap(({ operation }) => passengerOf(operation) ?? []));
}

function despiteText(run: Run, t: number): string {
  if (run.misledAt <= t || run.disagreementAt(t) !== null) return "";
  const lied = run.replicas.filter((id) => !run.isHonest(id, t) && (run.lied.get(id) ?? Number.POSITIVE_INFINITY) <= t);
  // Don't claim "no harm" for a recording, because it shows only a part of what clients were told.
  if (lied.length > 0) return ` ${capital(replicas(lied))} lied${run.isRecorded ? "" : ", but did no harm"}.`;
  const executed = new Set(run.replicas.map((id) => run.stateAt(id, t)).map(({ up, lastExecuted }) => (up ? lastExecuted : -1)));
  return executed.size === 1 ? " All replicas agree." : "";
}

function disagreementText(run: Run, disagreement: Disagreement): string {
  const said = saidIn(run, disagreement);
  const number = run.numberOf(disagreement.seq);
  if (said[0]?.name === said[1]?.name)
    return `Number ${number} is “${said[0]?.name}”, but ${replicas(said.map(({ id }) => id))} executed it differently.`;
  const versions = said.map(({ id, name }) => `“${name}” at replica ${id}`);
  return `Number ${number} is ${versions.join(", but ")}. Neither can take that back.`;
}

function saidIn(run: Run, { seq, replicas: ids }: Disagreement) {
  const executed = (id: number) => run.executions.find((each) => each.replica === id && each.seq === seq);
  return ascending(ids).map((id) => ({ id, name: nameOr(run, executed(id)?.says ?? null) }));
}

function misledText(run: Run, t: number): string {
  const told = run.requests.filter((request) => answerAt(request, t) !== null);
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
  return disagreement === null ? wrong : disagreementText(run, disagreement);
}

export function whyNoAnswer(run: Run, t: number): string {
  const { replicas: count, quorum, words } = run.facts;
  const up = run.replicas.filter((id) => run.stateAt(id, t).up);
  const correct = up.filter((id) => run.isHonest(id, t));
  const safer = "No answer is better than a wrong one.";
  if (up.length < quorum) return `${quorum} of ${count} replicas must agree, but only ${up.length} are running. ${safer}`;
  if (correct.length < quorum)
    return `${quorum} of ${count} replicas must agree, but only ${correct.length} are running and honest. ${safer}`;
  if (run.partitionAt(t)?.every((group) => group.filter((id) => up.includes(id)).length < quorum) === true)
    return `${quorum} replicas must agree, but no side of the cut has ${quorum}. ${safer}`;
  if (correct.some((id) => run.stateAt(id, t).election !== null))
    return `There are not enough votes for a new ${words.primary} yet.`;
  const waiting = correct.filter((id) => run.patienceAt(id, t) !== null);
  const changed = lastChange(run, t);
  const asked = run.requests.filter(({ at }) => at <= t && at > changed.at);
  const open = asked.filter((request) => answerAt(request, t) === null);
  const answered = asked.filter((request) => !open.includes(request));
  const people = peopleIn(open);
  const who = people === "" ? "There is" : `${people} ${open.length === 1 ? "has" : "have"}`;
  const clocks = waiting.length === 0 ? "" : ` When its clock runs out, a replica gives up on its ${words.primary}.`;
  return `${answered.length === 0 ? "" : `${resultText(answered)} `}${who} no answer yet.${clocks}`;
}
