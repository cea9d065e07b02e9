import { ascending, groupBy, isObject, mapFields, range } from "@bft/core";
import { type Move, NAME, RISING, type Rising, risingText } from "@bft/sim";
import { DELAY_MS_MAX } from "../../../driver/plan.ts";
import type { Snapshot } from "../cluster.ts";
import type { Envelope } from "../envelopes.ts";
import type { Play, Synchrony } from "./synchrony.ts";
import { wordingOf } from "./wording.ts";

/** If the view doesn't change, a loop must have put a timer off so often. */
const TIMEOUTS_MIN = 8;
/** A loop is at most so many periods of the leaders long. Two batches that change places need two. */
const PERIODS_MAX = 2;

/** All moves of a livelock. Its loop begins with the play `first`, and has `length` plays. */
export type Loop = Readonly<{ moves: readonly Move[]; first: number; length: number }>;

const worded = new WeakMap<Play, readonly Move[]>();

/** The moves of a timely run as lines that are each carried out once. */
export function movesOf(end: Snapshot): readonly (readonly Move[])[] {
  const { plays } = end.synchrony as Synchrony;
  return plays.map((play, index) => {
    const moves = worded.get(play) ?? linesOf(play, plays[index + 1]?.from ?? end);
    worded.set(play, moves);
    return moves;
  });
}

function linesOf({ told, slowed }: Play, end: Snapshot): readonly Move[] {
  const at = (first: number): Rising => ({ first, step: 0 });
  const lies = told.map(({ cue: { kind, name, replica, view }, lies, receivers, known }): Move => {
    const occasion = { replica, view: at(view), ...(kind === "enters" ? { kind } : { kind, name }) };
    const wording = wordingOf(lies[0] as Envelope, end, known);
    return { kind: "lie", occasion, liars: lies.map(({ from }) => from), receivers, wording, repeats: false };
  });
  const bySender = [...groupBy(slowed, ({ kind, view, from }) => `${view} ${kind} ${from}`).values()].map((same) => ({
    ...same[0],
    to: ascending(new Set(same.map(({ to }) => to))),
  }));
  const delays = [...groupBy(bySender, ({ kind, view, to }) => `${view} ${kind} ${to}`).values()].map((same): Move => {
    const [{ kind, view, to }] = same;
    const from = ascending(same.map((each) => each.from));
    return { kind: "delay", message: kind, view: at(view), from, to, ms: DELAY_MS_MAX, repeats: false };
  });
  return [...delays, ...lies];
}

/**
 * The moves of a timely run as a way in and a loop. Null unless its end has repeated the same moves, with numbers that
 * rise evenly, during two whole periods of the leaders.
 */
export function loopIn(end: Snapshot, period: number): Loop | null {
  const { plays } = end.synchrony as Synchrony;
  const isLongEnough = (first: number) => {
    const views = end.view - (plays[first] as Play).view;
    return views === 0 ? plays.length - first >= TIMEOUTS_MIN : views >= 2 * period;
  };
  if (!plays.some((_, first) => isLongEnough(first))) return null;
  const lines = movesOf(end);
  for (const length of range(Math.min(PERIODS_MAX * period, plays.length >> 1), 1)) {
    const risingAt = (index: number) => rising(lines[index], lines[index + length]);
    let first = plays.length - 2 * length;
    const views = end.view - (plays[first + length] as Play).view;
    if (views % period !== 0 && period % views !== 0) continue;
    if (range(length, first).some((index) => risingAt(index) === undefined)) continue;
    while (first > 0 && goesOn(risingAt(first - 1), risingAt(first - 1 + length))) first -= 1;
    const loop = range(length, first).flatMap((index) => risingAt(index) as readonly Move[]);
    const moves = [...lines.slice(0, first).flat(), ...loop.map((move) => ({ ...move, repeats: true }))];
    if (isLongEnough(first)) return { moves, first, length };
  }
  return null;
}

/** Whether the same numbers rise by the same steps. */
function goesOn(earlier: unknown, later: unknown): boolean {
  const steps = (value: unknown) => JSON.stringify(value)?.replace(/"first":-?\d+|-?\d+\+(?=\d*k)/g, "");
  return earlier !== undefined && steps(earlier) === steps(later);
}

/** `a` with a rising number wherever `b` has a higher one. Undefined if they differ in another way. */
function rising(a: unknown, b: unknown, field = ""): unknown {
  if (typeof a === "number" && typeof b === "number" && b > a && !IDS.includes(field))
    return { [RISING]: { first: a, step: b - a } };
  if (field === NAME && typeof a === "string" && typeof b === "string") return risingName(a, b);
  if (typeof a !== "object" || a === null || typeof b !== "object" || b === null) return a === b ? a : undefined;
  if (Object.keys(a).join() !== Object.keys(b).join()) return undefined;
  if (field === "view" && isObject(a) && isObject(b) && "first" in a) {
    const step = Number(b["first"]) - Number(a["first"]);
    return step < 0 ? undefined : { ...a, step };
  }
  const parts = mapFields({ ...a }, (part, name) => rising(part, Reflect.get(b, name), Array.isArray(a) ? field : name));
  if (Object.values(parts).includes(undefined)) return undefined;
  return Array.isArray(a) ? Object.values(parts) : parts;
}

/** The fields of a move that name replicas. */
const IDS = ["replica", "liars", "receivers", "from", "to", "$from"];

/** The name of a hash ends with its view and its sender. */
function risingName(a: string, b: string): string | undefined {
  if (a === b) return a;
  const [one, other] = [a, b].map((name) => /^(.* )(\d+)( from \d+)$/.exec(name)?.slice(1) ?? []) as [string[], string[]];
  const step = Number(other[1]) - Number(one[1]);
  return one[0] === other[0] && one[2] === other[2] && step > 0
    ? `${one[0]}${risingText({ first: Number(one[1]), step })}${one[2]}`
    : undefined;
}
