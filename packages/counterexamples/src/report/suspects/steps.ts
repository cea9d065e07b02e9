import { groupBy } from "@bft/core";
import { NIL } from "../../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../../recording/trace-slice.ts";
import type { SourceQuestion } from "../drafts.ts";
import type { ReportNames } from "../names.ts";
import { isAnswer, whySent } from "../questions.ts";
import type { RuleHistory, TracedCall } from "./history.ts";

/**
 * Questions about the steps that the report's sentences don't blame: all that correct replicas have sent or executed,
 * the lies that they have accepted with the messages inside, and in a stall their refusals and timers.
 */
export function otherStepsIn(
  slice: TraceSlice,
  names: ReportNames,
  history: RuleHistory,
  isStall: boolean,
): readonly SourceQuestion[] {
  const lies = slice.letters.filter(({ from }) => slice.lies(from));
  const dropped = slice.messages.filter((each) => !slice.lies(each.from) && each.dropped.size > 0);
  const liarAt = new Map(lies.flatMap(({ from, taken }) => [...taken.values()].map((tick) => [tick, from] as const)));

  function deedOf({ replica, tick, call: { did, name, about } }: TracedCall): string | null {
    const seq = Number(about?.["seq"]);
    if (did === "execute") return isStall || seq === slice.seq ? `executes ${names.seq(seq)}` : null;
    if (did === "accept") return liarAt.has(tick) ? `accepts the ${name} that liar ${liarAt.get(tick)} brings` : null;
    if (!isStall || !slice.violation.replicas.includes(replica)) return null;
    if (did === "wait") return `${about?.["runsOn"] === true ? "goes on with" : "starts"} its timer "${name}"`;
    // The runtime also asks the rules about messages that nobody has sent.
    const isReal = dropped.some((each) => each.kind === name && each.from === about?.["from"] && each.dropped.has(replica));
    return isReal ? `refuses the ${name} of replica ${about?.["from"]}` : null;
  }

  return history.calls.flatMap((traced): readonly SourceQuestion[] => {
    const { replica, tick, call } = traced;
    if (call.did === "tell") {
      const sent = slice.sentBy(replica).filter((each) => each.tick === tick);
      const questions = sent.map((message) => ({ ...whySent(names, message), calls: [call] }));
      return questions.filter((question) => isAnswer(slice, question, call));
    }
    const deed = deedOf(traced);
    const did = call.did as SourceQuestion["did"];
    return deed === null ? [] : [{ why: `replica ${replica} ${deed}`, replica, tick, did, name: call.name, calls: [call] }];
  });
}

/**
 * A view that decides must not also be given up as if it had failed. So this asks about a correct replica that votes
 * for a batch after it has asked to leave that view. It gives the first such vote of each kind.
 */
export function lateVotesIn(slice: TraceSlice, names: ReportNames): readonly SourceQuestion[] {
  const late = slice.correct.flatMap((replica) => {
    const steps = slice.reactions.filter((each) => each.replica === replica);
    const viewBefore = ({ tick }: SliceMessage) => steps.findLast((each) => each.tick < tick)?.place?.view ?? 0;
    const votes = slice.sentBy(replica).filter((each) => slice.isVote(each) && each.namesView);
    const farewells = votes.filter(
      ({ digest, phase, to }) => digest === null && phase === null && [...to].some((id) => id !== replica),
    );
    const leavings = farewells.map((message) => ({ message, left: Math.min(message.view, viewBefore(message)) }));
    const forBatches = votes.filter(({ digest }) => digest !== null && digest !== NIL);
    return forBatches.flatMap((vote) => {
      const leaving = leavings.find(({ message, left }) => message.tick < vote.tick && left >= vote.view);
      const question = whySent(names, vote);
      return leaving === undefined ? [] : { ...question, why: `${question.why}, after its ${leaving.message.kind}` };
    });
  });
  return [...groupBy(late, ({ name }) => name).values()].map(([first]) => first);
}
