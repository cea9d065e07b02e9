import { replicasNamed } from "@bft/basics/format";
import { distinct, requestText } from "@bft/core";
import { type RequestFate, skipName, skipOf, skipText } from "@bft/observe/account";
import type { ReplicaLog } from "../look/logs.ts";
import type { ExplainKind, Judgement, Situation } from "./situation.ts";
import { isAmong, type Subject } from "./subject.ts";
import { isTooOld, type SkipAt, type TraceFacts } from "./trace-search.ts";

// A replica's status says only that it has executed a sequence number. It can have skipped the requests in it.

/** Adds what the replicas remember having skipped, for a cluster whose traces are off or not at hand. */
export function withSkipsIn(logs: readonly ReplicaLog[], subject: Subject, trace: TraceFacts): TraceFacts {
  const skips = logs.flatMap(({ id: replica, batches }) =>
    batches.flatMap(({ seq, skipped = [] }) => {
      const own = skipped.filter((each) => (subject.kind === "seq" ? seq === subject.seq : isAmong(subject, [each])));
      return own.map((each): SkipAt => ({ ...skipOf(each), replica, seq }));
    }),
  );
  return { ...trace, skips: [...trace.skips, ...skips] };
}

/** Judges a request that no replica is known to have executed, and that no replica will execute. */
export function judgeSkipped(s: Situation): Judgement | null {
  const { skip, trace, words, slotWords, sections } = s;
  const fate = finalSkipOf(s);
  if (fate === null) return null;
  const section = sections.client;
  const how = `skipped ${skipText(fate, words.seq)}`;
  const text = skip === null ? `was ${how}` : `was ${slotWords.decided} at ${words.seq} ${skip.seq}, but ${how}`;
  const effect =
    trace.gap === null
      ? "it has had no effect, and never will"
      : "the traces are too incomplete to rule out an earlier execution";
  const again = trace.resentAs === null ? null : `its client has submitted it again as request ${requestText(trace.resentAs)}`;
  return {
    kind: "skipped",
    text,
    section,
    causes: [effect, again].map((cause) => (cause === null ? null : { text: cause, section })),
  };
}

/** A replica can also refuse such a request as soon as it arrives. */
function finalSkipOf({ subject, trace, skip, refusals }: Situation): RequestFate | null {
  if (subject.kind === "seq" || trace.seq !== null) return null;
  if (skip !== null) return skip.fate.kind === "skipped" ? skip.fate : null;
  return refusals.some(isTooOld) ? { kind: "skipped", because: "other-session" } : null;
}

const OTHER_SKIPS_MAX = 2;

/** Continues the verdict on an executed sequence number, if the replicas have skipped a request there. */
export function skipClause({ subject, skip, trace, words }: Situation): string {
  if (subject.kind !== "seq" || skip === null) return "";
  const skippers = distinct(trace.skips.flatMap((each) => (requestText(each) === requestText(skip) ? each.replica : [])));
  const others = trace.skips.filter((each) => each.replica === skip.replica && requestText(each) !== requestText(skip));
  const text = (each: SkipAt) => `${skipName(each)} ${skipText(each.fate, words.seq)}`;
  const rest = others.slice(0, OTHER_SKIPS_MAX).map((each) => `; replica ${skip.replica} also skipped ${text(each)}`);
  return `; ${replicasNamed(skippers)} skipped ${text(skip)}${distinct(rest).join("")}`;
}

const EXECUTED: readonly ExplainKind[] = ["executed", "behind", "collected", "diverged", "refused-by-service", "unanswered"];
const WITHOUT_FATE: readonly ExplainKind[] = ["unknown", "unused", "fast-read", "refused", "not-shown"];

/** For a sequence number, that is the fate of the request that was skipped there, or else of the whole batch. */
export function fateOf(s: Situation, kind: ExplainKind): RequestFate | null {
  if (kind === "skipped") return finalSkipOf(s);
  if (s.subject.kind === "seq" && s.skip !== null) return s.skip.fate;
  if (EXECUTED.includes(kind) && s.seq !== null) return { kind: "executed", seq: s.seq };
  return WITHOUT_FATE.includes(kind) ? null : { kind: "waiting" };
}
