import { clockTime, withoutFiller } from "@bft/basics/format";
import { labelOf } from "@bft/cluster/model/clock";
import { entryText } from "@bft/cluster/model/feed";
import type { FeedEntry } from "@bft/cluster/model/model";
import { type Line, span } from "../../terminal/line.ts";
import { flowed } from "../overview/panel.ts";
import type { DashboardState } from "../state.ts";
import { Rows, Scrolled, section } from "./parts.tsx";

function entryLines(entry: FeedEntry, columns: number): readonly Line[] {
  const time = `${clockTime(labelOf(entry))}  `;
  const rows = flowed([span(withoutFiller(entryText(entry)), entry.tone)], columns - time.length);
  return rows.map((row, index) => [span(index === 0 ? time : " ".repeat(time.length), "dim"), ...row]);
}

const NONE: readonly Line[] = [[span("none yet", "dim")]];

/** The latest events in the replicas' own words. Only whole entries are shown, or the beginning of the newest one. */
export function eventLines({ cluster: { feed } }: DashboardState, columns: number, rows: number): readonly Line[] {
  const entries = feed.entries.slice(-Math.max(1, rows)).map((entry) => entryLines(entry, columns));
  while (entries.length > 1 && entries.flat().length > rows) entries.shift();
  return entries.length === 0 ? NONE : entries.flat().slice(0, rows);
}

/** All events that the dashboard still knows, the newest first. */
export const EventsPage = section(({ cluster: { feed }, size }) => {
  const lines = feed.entries.toReversed().flatMap((entry) => entryLines(entry, size.columns - 1));
  return (
    <Scrolled>
      <Rows of={(lines.length === 0 ? NONE : lines).map((line) => [span(" "), ...line])} />
    </Scrolled>
  );
});
