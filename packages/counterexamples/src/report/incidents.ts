import { distinct, groupBy, listed, range, runsOf, truthy } from "@bft/core";
import type { Noted } from "../recording/notes.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import { type BeatDraft, draft, type PlacedDraft, WEIGHTS } from "./drafts.ts";
import { ids, idsDo } from "./names.ts";

// The sentences about faults. Those of the links need none, because the report says who hears what.

const VERBS: Partial<Record<Noted["kind"], readonly [one: string, many: string]>> = {
  crashed: ["stops", "stop"],
  "power-lost": ["loses power", "lose power"],
  "disk-lost": ["loses its disk", "lose their disks"],
  started: ["starts again", "start again"],
};

/** An incident comes after the step with its tick, and after the execution in that step. */
export const BETWEEN_STEPS = 0.75;

export function incidentsOf(slice: TraceSlice): readonly PlacedDraft[] {
  const place = (text: string, weight: number, { tick }: Noted): PlacedDraft => ({
    ...draft(text, "fault", weight, tick + BETWEEN_STEPS),
    view: slice.viewAt(tick + 1),
  });
  const events = slice.events.filter(({ tick }) => tick >= slice.beginning);
  const healed = events.findLast((each) => each.kind === "healed");
  const lives = events.flatMap((each) => {
    const isTold = "replica" in each && each.kind in VERBS && (each.kind === "disk-lost" || each.at !== healed?.at);
    return isTold && (each.kind !== "started" || hasCrashed(slice, each.replica, each.tick)) ? each : [];
  });
  const stops = runsOf(lives, ([first], each) => first.kind === each.kind && first.at === each.at).map((run) => {
    const [{ kind }] = run;
    const replicas = distinct(run.map(({ replica }) => replica));
    const [one = "", many] = VERBS[kind] ?? [];
    const text = replicas.length > 1 ? `Replicas ${ids(replicas)} ${many}.` : `Replica ${ids(replicas)} ${one}.`;
    return {
      ...place(text, WEIGHTS.telling, run[0]),
      view: slice.viewAt(run[0].tick + 1, replicas),
      marks: replicas.map((replica) => ({
        replica,
        tick: (run.find((each) => each.replica === replica)?.tick ?? 0) + BETWEEN_STEPS,
        isStart: kind === "started",
        text: one,
        tone: "fault" as const,
      })),
      ...(kind !== "disk-lost" && { stopped: kind === "crashed" ? replicas : [] }),
    };
  });
  const isolations = events.flatMap((each) => {
    const replica = each.kind === "fault" ? each.isolated : undefined;
    if (replica === undefined) return [];
    const marks = [{ replica, text: "cut off", tone: "fault" as const }];
    return { ...place(`Replica ${replica} is cut off.`, WEIGHTS.telling, each), marks };
  });
  const weight = slice.violation.checker === "liveness" ? WEIGHTS.vital : WEIGHTS.routine;
  return truthy([...stops, ...isolations, healed && place(healedText(slice, healed), weight, healed)]);
}

/** Of more restarts than this, a sentence gives only the last time. */
const RESTART_TIMES_MAX = 3;

/** A sentence for each replica that restarts, unless the report tells all its restarts elsewhere. */
export function restartsOf(slice: TraceSlice, isTold: (replica: number, tick: number) => boolean): readonly BeatDraft[] {
  return range(slice.replicas).flatMap((replica) => {
    const own = slice.events.filter((each) => "replica" in each && each.replica === replica);
    const firstCrash = own.findIndex(({ kind }) => kind === "crashed");
    const restarts = firstCrash < 0 ? [] : own.slice(firstCrash).filter(({ kind }) => kind === "started");
    const times = restarts.map(({ at }) => `${Math.round(at)} ms`);
    if (restarts.every(({ tick }) => isTold(replica, tick))) return [];
    const when = times.length > RESTART_TIMES_MAX ? `${times.length} times, last at ${times.at(-1)}` : `at ${listed(times)}`;
    return draft(`Replica ${replica} restarts ${when}.`, "fault", WEIGHTS.vital, slice.end);
  });
}

function hasCrashed(slice: TraceSlice, replica: number, until: number): boolean {
  return slice.events.some((each) => each.kind === "crashed" && each.replica === replica && each.tick <= until);
}

function healedText(slice: TraceSlice, { tick, core }: Extract<Noted, { readonly kind: "healed" }>): string {
  const down = range(slice.replicas).filter((id) => slice.index.isDown(id, tick));
  const rest = down.length === 0 ? "" : `, but ${ids(down)} ${down.length > 1 ? "are" : "is"} down`;
  const liars = slice.liars.filter((id) => slice.sentBy(id).some((each) => each.tick > tick && !each.isHonest));
  const lies = liars.length === 0 ? "" : ` But ${ids(liars)} still ${liars.length > 1 ? "lie" : "lies"}.`;
  return `The faults end: all links between ${ids(core)} work${rest}.${lies}`;
}

/** More crashes and restarts than this get a single sentence. */
const STOPS_MAX = 2;

export function merged(drafts: readonly BeatDraft[]): readonly BeatDraft[] {
  const stops = drafts.filter(({ stopped }) => stopped !== undefined);
  const stopped = distinct(stops.flatMap((each) => each.stopped ?? []));
  const last = stops.at(-1);
  if (last === undefined || stops.length <= STOPS_MAX || stopped.length === 0) return drafts;
  const marks = [
    ...groupBy(
      stops.flatMap((each) => each.marks ?? []),
      ({ replica }) => replica,
    ).values(),
  ].flatMap((own) => [
    ...own.filter(({ isStart }) => isStart).map((each) => ({ ...each, text: "restarts" })),
    ...own.slice(-1).filter(({ isStart }) => !isStart),
  ]);
  const all = { ...last, text: `Meanwhile, ${idsDo(stopped, "stop")} at least once.`, stopped, marks };
  return drafts.flatMap((each) => (each === last ? all : stops.includes(each) ? [] : each));
}
