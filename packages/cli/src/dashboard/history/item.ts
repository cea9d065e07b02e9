import { type Line, span, type Tone } from "../../terminal/line.ts";

/** One thing that has happened. */
export interface HistoryItem {
  /** Null if no record tells when it happened. */
  readonly atMs: number | null;
  readonly sentences: readonly Line[];
  /** Replaces them if rows are scarce. */
  readonly brief?: Line;
  /** For a fault that is over: says so, in case there is no room for the next item that `ends` this `fault`. */
  readonly ending?: Readonly<{ fault: string; text: string }>;
  readonly ends?: string;
  /** For a repair: replaces its sentences if there is no room for the latest item that `begins` such a fault. */
  readonly alone?: Readonly<{ without: "outage" | "pause"; text: string }>;
  readonly begins?: "outage" | "pause";
  /** How well the item keeps its place against newer ones. `cause` is the fault before the latest view change. */
  readonly weight: "latest-view" | "cause" | "event" | "routine" | "minor";
  /** Set for a request. */
  readonly seq?: number;
}

export function historyItem(
  atMs: number | null,
  text: string,
  tone: Tone = "plain",
  weight: HistoryItem["weight"] = "event",
): HistoryItem {
  return { atMs, sentences: [[span(text, tone)]], weight };
}
