import { glyphs, shorten } from "@bft/basics/format";
import type { MarkKind } from "@bft/observe/chart";
import { type Attributes, round, tag, title, xmlText } from "../picture/markup.ts";
import type { Tone } from "../terminal/line.ts";
import type { Outcome } from "./chart.ts";

export const INK = "#1a1f26";
export const FAINT = "#59636d";
export const PAPER = "#ffffff";
export const ALARM = "#c4122f";

export type Point = Readonly<Record<"x" | "y", number>>;
export type Segment = Readonly<Record<"start" | "end", Point>>;

/** Browsers show the name when the mouse is over the group. */
export function group(name: string, ...parts: readonly string[]): string {
  return tag("g", {}, title(name), ...parts);
}

export function textAt(x: number, y: number, text: string, attributes: Attributes = {}): string {
  return tag("text", { x, y, fill: INK, ...attributes }, xmlText(shorten(text, 60)));
}

export function along({ start, end }: Segment, share: number): Point {
  return { x: start.x + (end.x - start.x) * share, y: start.y + (end.y - start.y) * share };
}

export function line(from: Point, to: Point, attributes: Attributes): string {
  return tag("line", { x1: from.x, y1: from.y, x2: to.x, y2: to.y, ...attributes });
}

function cross(at: Point): string {
  return tag("path", { d: "M-4-4L4 4M-4 4L4-4", transform: movedTo(at), ...CROSS });
}

const movedTo = ({ x, y }: Point) => `translate(${round(x)} ${round(y)})`;
const hollow = (width: number) => ({ fill: PAPER, stroke: INK, "stroke-width": width });
const drawn = (stroke: string, width: number) => ({ stroke, "stroke-width": width, fill: "none" });
const circle = (r: number) => `M${-r} 0a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0Z`;
const CROSS = { ...drawn(ALARM, 2.4), "stroke-linecap": "round" };
const SQUARE = "M-5-5H5V5H-5Z";
const DIAMOND = "M0-7L7 0L0 7L-7 0Z";
const TRIANGLE = "M0-8L8 8H-8Z";
const TICK = "M-6 0L-2 5L6-6";

type Outline = readonly [path: string, style: Attributes];
const WARNING: readonly Outline[] = [
  [TRIANGLE, { ...hollow(1.5), fill: ALARM, stroke: ALARM }],
  ["M0-3V3M0 5.2V6.4", drawn(PAPER, 2)],
];

/** How a mark is drawn. `name` is for the legend, `sign` and `tone` are for terminals, and `outlines` for pictures. */
interface MarkLook {
  readonly name: string;
  readonly sign: string;
  readonly tone: Tone;
  readonly outlines: readonly Outline[];
}

const look = (name: string, sign: string, tone: Tone, ...outlines: readonly Outline[]) => ({ name, sign, tone, outlines });

export const MARK_LOOKS: Readonly<Record<MarkKind, MarkLook>> = {
  executed: look("executes the proposal", "■", "good", [SQUARE, { fill: INK }]),
  prepared: look("has prepared the proposal", glyphs.off, "good", [circle(4.5), hollow(1.6)]),
  answered: look("the client receives its answer", "■", "good", [circle(5.5), { fill: INK }]),
  checkpoint: look("checkpoint or state", "□", "good", [SQUARE, hollow(2)]),
  timer: look("a timer fires", "!", "warn", [`${circle(7)}M0-4V0H3`, hollow(1.5)]),
  "wants-view": look("wants another view", "◇", "warn", [DIAMOND, hollow(1.5)]),
  "entered-view": look("enters the view", glyphs.primary, "good", [DIAMOND, { ...hollow(1.5), fill: INK }]),
  crashed: look("crashes", glyphs.convicted, "bad", ["M-7-7L7 7M-7 7L7-7", CROSS]),
  started: look("starts", glyphs.chosen, "good", ["M-4-6L7 0L-4 6Z", hollow(1.5)]),
  lies: look("starts to lie", glyphs.lying, "lying", ...WARNING),
  honest: look("is honest again", "△", "good", [TRIANGLE, hollow(1.5)]),
  evidence: look("has proof of a lie", glyphs.enough, "good", [TICK, drawn(INK, 2.2)]),
  link: look("link faults change", "/", "bad", ["M-5 7L1-7M0 7L6-7", drawn(ALARM, 2)]),
  note: look("other", "*", "good", [circle(4), { fill: FAINT }]),
};

export function symbol(kind: MarkKind, at: Point, own: Attributes = {}): string {
  const outlines = MARK_LOOKS[kind].outlines.map(([d, style]) => tag("path", { d, ...style, ...own }));
  return tag("g", { transform: movedTo(at) }, ...outlines);
}

export function arrow(path: Segment & { readonly lying: boolean }, outcome: Outcome, colour: string, name = ""): string {
  const { start, end, lying } = path;
  const beforeEnd = (distance: number) => along(path, 1 - distance / (Math.hypot(end.x - start.x, end.y - start.y) || 1));
  // A lost message stops well before its receiver. A question mark needs more room than an arrowhead.
  const tip = outcome === "lost" ? along(path, 0.65) : beforeEnd(outcome === "unknown" ? 14 : 2);
  const dashes = lying ? "7 3" : outcome === "unknown" ? "3 4" : null;
  const shaft = line(start, tip, { stroke: colour, "stroke-width": lying ? 2.2 : 1.3, "stroke-dasharray": dashes });
  const signs = endSign(outcome, start, tip, colour) + (outcome === "refused" ? cross(beforeEnd(14)) : "");
  // `opacity` would make the PNG renderer fail on large charts.
  return tag("g", { "stroke-opacity": outcome === "late" ? 0.45 : null }, name, shaft, signs);
}

function endSign(outcome: Outcome, start: Point, tip: Point, colour: string): string {
  if (outcome === "lost") return cross(tip);
  if (outcome === "unknown") return textAt(tip.x + 2, tip.y + 4, "?", { fill: colour, "font-weight": "bold" });
  const turn = (Math.atan2(tip.y - start.y, tip.x - start.x) * 180) / Math.PI;
  // An open arrowhead means that the message had no effect.
  const style = outcome === "received" ? { fill: colour } : drawn(colour, 1.4);
  return tag("path", { d: "M-8.4-3.3L0 0L-8.4 3.3", transform: `${movedTo(tip)} rotate(${round(turn)})`, ...style });
}
