import { capital, distinct, epochOf, listed, range, runsOf, truthy, VIEWS_PER_EPOCH } from "@bft/core";
import { isOfUser } from "@bft/core/protocols";
import { harmOf } from "@bft/observe";
import { ON_CUE, oneWayTexts } from "@bft/sim";
import { pathsText, sizesText } from "../recording/certificates.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import { definitionsText } from "./definitions.ts";
import { type BeatDraft, draft, WEIGHTS } from "./drafts.ts";
import { ids, type ReportNames } from "./names.ts";

// The sentences between the headline and the picture.

/** The text is only for measuring the report. `withDefinitions` writes the final one. */
export function definitionsOf({ definitions, hasLetters }: ReportNames, told: readonly BeatDraft[]): readonly BeatDraft[] {
  const texts = told.map(({ text }) => text);
  return hasLetters ? [{ ...draft(definitionsText(definitions, texts), "plain", WEIGHTS.vital, 0), definitions }] : [];
}

/** The cluster, its liars, and the batches that the sentences in `told` mention. */
export function opening(slice: TraceSlice, names: ReportNames, told: readonly BeatDraft[]): readonly BeatDraft[] {
  const { protocol, replicas } = slice;
  const stakes = slice.plan.stakes ? ` with stakes ${slice.plan.stakes}` : "";
  const sizes = truthy([sizesText(slice), pathsText(slice)]).join("; ");
  // The rounds of a chain belong to no single height. The headline names that of a fork or stall.
  const subject = slice.isChainedProgram ? protocol.title : `${protocol.title}, ${names.seq()}`;
  const cluster = `${subject}: ${replicas} replicas${stakes}${sizes && `, ${sizes}`}.`;
  const tick = slice.beginning - 1;
  const down = range(replicas).filter((id) => slice.index.isDown(id, tick));
  // Outside the phases, a field `digest` can be the hash of anything.
  const isOfBatch = (digest: string) =>
    protocol.words.phases.length > 0 || slice.whole.misses.some((each) => each.digest === digest);
  const isUnknown = (digest: string) => protocol.plain !== undefined && !slice.reader.batches.has(digest) && isOfBatch(digest);
  const isBacked = (digest: string) => slice.messages.some((each) => each.digest === digest && !slice.lies(each.from));
  const unknown = [...names.batches].flatMap(([digest, name]) => (isUnknown(digest) && isBacked(digest) ? name : []));
  const epoch = epochOf(slice.messages.findLast(({ from }) => !slice.lies(from))?.view ?? 0);
  const notation = `${capital(names.view(epoch * VIEWS_PER_EPOCH))} is ${names.view(0)} of epoch ${epoch}.`;
  return truthy([
    draft(cluster, "plain", WEIGHTS.vital, 0),
    draft(liarsText(slice), slice.liars.length > 0 ? "lie" : "plain", WEIGHTS.vital, 0),
    slice.plan.network.fastLiars && draft("The links of liars are faster than the others.", "lie", WEIGHTS.vital, 0),
    down.length > 0 && draft(`At first, ${ids(down)} ${down.length > 1 ? "are" : "is"} down.`, "fault", WEIGHTS.vital, tick),
    ...lastingFaultsOf(slice),
    ...definitionsOf(names, told),
    unknown.length > 0 && draft(`No message contains the batch of ${listed(unknown)}.`, "lie", WEIGHTS.vital, 0),
    notation.includes(":") && draft(notation, "plain", WEIGHTS.vital, 0),
  ]);
}

/** The links that stay broken. Many papers promise progress only if faulty replicas stop, so the reader must judge. */
function lastingFaultsOf({ plan, protocol, healed, violation }: TraceSlice): readonly BeatDraft[] {
  const faults = healed === undefined ? [] : oneWayTexts(plan.heal);
  if (faults.length === 0) return [];
  const isBeyondCrashes = harmOf(violation.checker) === "stall" && !protocol.toleratesLies;
  const caveat = isBeyondCrashes && "A protocol that tolerates only crashes need not survive that.";
  const advice =
    isBeyondCrashes &&
    isOfUser(plan.protocol) &&
    "To leave that fault out, mark this finding of bft test as known; its id covers no stall without such a fault.";
  return [draft(truthy(["One fault lasts.", ...faults, caveat, advice]).join(" "), "fault", WEIGHTS.vital, 0)];
}

function liarsText({ plan, liars, letters }: TraceSlice): string {
  const later = plan.actions.flatMap((each) => (each.kind === "behave" && each.behaviour !== null ? each : []));
  const waysOf = (id: number) => {
    const named = [...plan.liars, ...later].flatMap(({ replica, behaviour }) => (replica === id ? (behaviour ?? []) : []));
    // A search writes all messages of its liars into the script.
    const isScripted =
      plan.actions.some((each) => each.kind === "tell" && each.replica === id) ||
      plan.heal.moves?.some((each) => each.kind === "lie" && each.liars.includes(id));
    const twin = plan.twins.includes(id) && "it runs as two copies with one key";
    const ways = distinct(truthy([twin, ...named.filter((name) => name !== ON_CUE && (!isScripted || name !== "silent"))])).join(
      ", ",
    );
    const hasLied = letters.some(({ from, program }) => from === id && (program?.lie ?? program?.invention) !== undefined);
    return ways === "silent" && hasLied ? "silent for a part of the run" : ways;
  };
  const groups = runsOf(
    liars.toSorted((a, b) => a - b),
    ([first], id) => waysOf(first) === waysOf(id),
  );
  const parts = groups.map((some) => {
    const ways = waysOf(some[0]);
    if (ways === "silent") return `${ids(some)} ${some.length > 1 ? "are" : "is"} faulty (silent)`;
    return `${ids(some)} ${some.length > 1 ? "lie" : "lies"}${ways && ` (${ways})`}`;
  });
  return parts.length === 0 ? "No replica lies." : `Replica${(groups[0]?.length ?? 0) > 1 ? "s" : ""} ${listed(parts)}.`;
}
