import { basename, join } from "node:path";
import { namesIn } from "@bft/basics/files";
import { groupBy, jsonIn, requestText, type TraceEvent } from "@bft/core";
import * as v from "valibot";
import { type Acknowledged, acknowledgedIn } from "./answers.ts";
import { withCarriedOver } from "./carried-over.ts";
import { endedSchema, eventOf, firstTimeIn, type HistoryHeader, historyHeaderOf } from "./format.ts";
import { beginningOf, textOf } from "./packing.ts";
import type { TraceReaderOptions } from "./trace-reader.ts";

/** The part of a history that one process wrote. */
interface Section {
  readonly header: HistoryHeader;
  readonly events: TraceEvent[];
  ended: number | null;
  damage: string | null;
}

interface HistoryFile {
  readonly path: string;
  readonly header: HistoryHeader | null;
  readonly beginsAt: number | null;
}

const BEGINNING_BYTES = 4096;
/** Ends the last line of a client that has gone on without its history. */
const HOLE = "\0";

function historyFiles(folder: string): readonly HistoryFile[] {
  const names = new Set(namesIn(folder));
  return [...names]
    .filter((name) => /\.jsonl(\.gz)?$/.test(name) && !names.has(`${name}.gz`))
    .map((name) => {
      const path = join(folder, name);
      const text = beginningOf(path, BEGINNING_BYTES);
      const headers = text.split("\n").map(historyHeaderOf);
      return { path, header: headers.find((header) => header !== null) ?? null, beginsAt: firstTimeIn(text) };
    });
}

/** A request can still be open this long after it was submitted. */
export const OPEN_MS_MAX = 60_000;

interface HistoryOptions extends Omit<TraceReaderOptions, "replica"> {
  /** Files that ended long before this time are not read. */
  readonly from?: number;
  /** The ids of earlier clusters, which ended when the members changed. Their histories are in the same files. */
  readonly before?: readonly string[];
}

/** What the clients of a cluster have written down about their requests. */
export interface ReadHistories {
  /** In chronological order. If a history has `ended`, all events after that time are left out. */
  readonly events: readonly TraceEvent[];
  /** True if a history of an earlier release stopped at its size limit. */
  readonly ended: boolean;
  readonly since: number | null;
  /** Requests from before this host last started. */
  readonly earlier: ReadonlySet<string>;
  /** Also from before a restart of the host or a change of the members, because sequence numbers outlast these. */
  readonly acknowledged: readonly Acknowledged[];
  /** The ranges of timestamps for which a client's history is intact. */
  readonly covered: readonly Readonly<Record<"client" | "first" | "last", number>>[];
  readonly damage: readonly string[];
}

export function readHistories(options: HistoryOptions): ReadHistories {
  const { folder, clusterId, boot, until, from = Number.NEGATIVE_INFINITY, before = [] } = options;
  const files = historyFiles(folder);
  const isNeeded = ({ header }: HistoryFile) => {
    const next = header === null ? undefined : partOf(files, header.client, header.part + 1);
    return header?.boot !== boot || (next?.beginsAt ?? Number.POSITIVE_INFINITY) > from - OPEN_MS_MAX;
  };
  const needed = files.filter(isNeeded);
  const ours = needed
    .flatMap(({ path }) => sectionsIn(path))
    .filter(({ header }) => [...before, clusterId].includes(header.clusterId));
  const sections = ours.filter(({ header }) => header.clusterId === clusterId);
  const present = sections.filter(({ header }) => header.boot === boot);
  const past = ours.filter(({ header }) => header.clusterId !== clusterId && header.boot === boot);
  const ends = present.flatMap(({ ended }) => ended ?? []);
  const last = Math.min(until, ...ends);
  return {
    events: withCarriedOver(inOrder(past, last), inOrder(present, last)),
    ended: ends.length > 0,
    since: historiesSince(options, needed),
    earlier: new Set(sections.filter(({ header }) => header.boot !== boot).flatMap(({ events }) => events.flatMap(requestOf))),
    acknowledged: [...groupBy(ours, ({ header }) => header.boot)].flatMap(([its, ofBoot]) =>
      acknowledgedIn(inOrder(ofBoot, its === boot ? until : Number.POSITIVE_INFINITY)),
    ),
    covered: present.flatMap(coverage),
    damage: present.flatMap(({ damage }) => damage ?? []),
  };
}

function inOrder(sections: readonly Section[], until: number): readonly TraceEvent[] {
  return sections
    .flatMap(({ events }) => events)
    .filter(({ at }) => at <= until)
    .sort((a, b) => a.at - b.at || rank(a) - rank(b));
}

function partOf(files: readonly HistoryFile[], client: number, part: number): HistoryFile | undefined {
  return files.find(({ header }) => header?.client === client && header.part === part);
}

/** Returns the time from which all histories are complete, or null if no file was deleted or left out. */
export function historiesSince({ folder, boot, before = [] }: HistoryOptions, files = historyFiles(folder)): number | null {
  const isCut = ({ header }: HistoryFile) =>
    header !== null &&
    header.boot === boot &&
    header.part > 0 &&
    !before.includes(header.clusterId) &&
    partOf(files, header.client, header.part - 1) === undefined;
  const times = files.filter(isCut).flatMap(({ beginsAt }) => beginsAt ?? []);
  return times.length === 0 ? null : Math.max(...times);
}

export function requestOf(event: TraceEvent): readonly string[] {
  return event.kind === "invoked" || event.kind === "fell-back" ? [requestText(event)] : [];
}

/**
 * Among events with the same time, answers come last.
 * So if one operation ends as another begins, they count as concurrent.
 */
function rank({ kind }: TraceEvent): number {
  return kind === "answered" ? 1 : 0;
}

function sectionsIn(path: string): readonly Section[] {
  // Drop what follows the last newline: nothing, or a line that a killed process did not finish.
  const lines = (textOf(path) ?? "").split("\n");
  if (!lines.at(-1)?.endsWith(HOLE)) lines.pop();
  const sections: Section[] = [];
  for (const [index, line] of lines.entries()) {
    const header = historyHeaderOf(line);
    if (header !== null) sections.push({ header, events: [], ended: null, damage: null });
    const section = sections.at(-1);
    if (header !== null || section === undefined || section.ended !== null || section.damage !== null) continue;
    const value = jsonIn(line);
    const event = eventOf(value, { client: section.header.client });
    if (event !== null) section.events.push(event);
    else if (line.endsWith(HOLE))
      section.damage = `${basename(path)} lacks requests that its client could not write, as on a full disk`;
    else if (v.is(endedSchema, value)) section.ended = value.ended;
    // An unfinished line before the next process's header is normal after a kill.
    else if (value !== undefined || historyHeaderOf(lines[index + 1] ?? "") === null)
      section.damage = `line ${index + 1} of ${basename(path)} cannot be read`;
  }
  return sections;
}

/**
 * The range of timestamps in which the section has every request of its client.
 * This relies on timestamps that always increase.
 */
function coverage({ header: { client }, events, damage }: Section) {
  const timestamps = events.flatMap((event) => (event.kind === "invoked" || event.kind === "fell-back" ? event.timestamp : []));
  const [first] = timestamps;
  const last = timestamps.at(-1);
  return first === undefined || last === undefined || damage !== null ? [] : [{ client, first, last }];
}
