/**
 * The table of the first page: a column for each phase, and a row for each replica.
 *
 * Its cells are words, so they need more room than symbols. Each cell therefore has several wordings, and the table
 * takes the longest ones that fit. If the replicas don't fit either, those with equal rows share one.
 */

import { counted, glyphs, plural } from "@bft/basics/format";
import { groupBy, range, type Staked, sum } from "@bft/core";
import { type Line, lineWidth, type Span, span, type Tone } from "../../terminal/line.ts";
import { slotsText } from "../../terminal/votes.ts";

/** The same content in ever shorter words. `early` is shown while the replay hasn't reached the column. */
export interface Cell {
  readonly wordings: readonly string[];
  readonly tone: Tone;
  readonly early?: string;
  /** The last resort in a narrow terminal. */
  readonly tiny?: string;
}

export const NO_CELL: Cell = { wordings: [], tone: "plain" };

export function cell(tone: Tone, ...wordings: readonly string[]): Cell {
  return { wordings, tone };
}

/** The heading of a column. Together, the headings are the trail of a request. */
export interface Station {
  readonly name: string;
  /** `passed`, `lied` and `broken` are over too, but without success. A `plain` heading is no part of a trail. */
  readonly state: "done" | "passed" | "lied" | "broken" | "now" | "waits" | "future" | "plain";
  readonly isVote?: boolean;
}

/** What a replica was. `remark` is said of one replica and of several, such as `lies` and `lie`. */
export interface Role {
  readonly name: string;
  readonly remark?: readonly [one: string, many: string];
  readonly tone: Tone;
}

export interface ReplicaRow {
  readonly id: number;
  readonly role: Role;
  /** One for each station after the first. */
  readonly cells: readonly Cell[];
}

export interface PhaseTable {
  /** The first one stands above the names of the replicas. */
  readonly stations: readonly Station[];
  readonly rows: readonly ReplicaRow[];
  /** The client's cell in the last column, if the client has a row. */
  readonly client?: Cell;
}

export interface TableRoom {
  readonly columns: number;
  readonly rows: number;
  /** The replica to highlight. */
  readonly selected: number | null;
}

/** More rows than this are a list to search, and no picture. */
const UNGROUPED_MAX = 13;
const GAP = 2;
const ARROW = " → ";
const SPREAD_MAX = 6;
/** At this brevity, cells are `tiny`, and the trail has no arrows. */
const TINY = 4;

/** A replica's votes as slots that fill. */
export function votesCell(rules: Staked & { readonly quorum: number }, have: number): Cell {
  const { quorum, stakes } = rules;
  const slots = stakes ? "" : slotsText(have, quorum);
  const early = stakes ? "" : slotsText(0, quorum).trimEnd();
  const extras = { early, tiny: slots.trimEnd() || `${have}` };
  const amount = stakes ? `stake ${have}` : counted(have, "vote");
  const ticked = `${amount} ${glyphs.enough}`;
  const shortest = `${slots}${have} ${glyphs.enough}`;
  if (have >= quorum)
    return { ...cell("good", `${slots}${amount}: a quorum`, slots + ticked, slots ? shortest : ticked, shortest), ...extras };
  const needs = `${have}, needs ${quorum}`;
  const long = `${slots}${stakes ? amount : have} of ${quorum} needed`;
  if (have === 0) return { ...cell("dim", long, slots + needs, early || needs), ...extras };
  return { ...cell("warn", long, slots + needs, slots ? `${slots}only ${have}` : needs, `${slots}only ${have}`), ...extras };
}

interface Group {
  readonly ids: readonly number[];
  /** The first one is the name. */
  readonly cells: readonly Cell[];
}

function nameCell(ids: readonly number[], { name, remark, tone }: Role, isAmongGroups: boolean): Cell {
  const said = (noun: string, what = "") => [noun, what].filter(Boolean).join(", ");
  if (ids.length > 1) {
    const all = name === "" ? `${ids.length} replicas ${remark?.[1] ?? ""}` : said(`${ids.length} ${plural(name)}`, remark?.[1]);
    return cell(tone, all.trimEnd());
  }
  const [id] = ids;
  const [does = ""] = remark ?? [];
  const whole = `replica ${id} ${said(name, does)}`.trimEnd();
  // A name must not begin with a bare number, because "3 backup" reads as a count.
  const tiny = `${id}: ${does.replace(/^(is|was) /, "") || name}`;
  if (name === "") return { wordings: [whole], tone, tiny: does === "" ? whole : tiny };
  const short = isAmongGroups ? `replica ${id} ${does || name}` : `${name} ${id} ${does}`.trimEnd();
  return { wordings: [whole, short, short, tiny], tone, tiny };
}

function groupsOf(rows: readonly ReplicaRow[], room: number): readonly Group[] {
  if (rows.length <= Math.min(room, UNGROUPED_MAX))
    return rows.map(({ id, role, cells }) => ({ ids: [id], cells: [nameCell([id], role, false), ...cells] }));
  const groups = [...groupBy(rows, ({ role, cells }) => JSON.stringify([role, cells])).values()];
  // If not even the groups fit, each role gets its first row before any role gets a second one.
  const roles = groups.map(([{ role }]) => JSON.stringify(role));
  const rank = (index: number) => roles.slice(0, index).filter((role) => role === roles[index]).length;
  const kept = [...groups.keys()].sort((a, b) => rank(a) - rank(b)).slice(0, groups.length > room ? Math.max(1, room - 1) : room);
  const shown = groups.filter((_, index) => kept.includes(index));
  const named = shown.map((group): Group => {
    const ids = group.map(({ id }) => id);
    return { ids, cells: [nameCell(ids, group[0].role, true), ...group[0].cells] };
  });
  const hidden = rows.length - sum(shown, ({ length }) => length);
  return hidden === 0 || room < 2 ? named : [...named, { ids: [], cells: [cell("dim", `and ${hidden} more`)] }];
}

function wordingOf({ wordings, tiny }: Cell, brevity: number): string {
  if (brevity >= TINY && tiny !== undefined) return tiny;
  return wordings[Math.min(brevity, wordings.length - 1)] ?? "";
}

/** The widths are those of the finished table, so that nothing moves during a replay. */
function widthsOf(stations: readonly Station[], groups: readonly Group[], brevities: readonly number[]): number[] {
  const isEmpty = groups.every(({ cells }) => cells[1]?.wordings.length === 0);
  return stations.map(({ name, state }, column) => {
    const isLast = column === stations.length - 1;
    // A name can reach into an empty cell.
    const limited = groups.filter(({ cells }) => column > 0 || cells[1]?.wordings.length !== 0 || isEmpty);
    const texts = limited.map(({ cells }) => wordingOf(cells[column] ?? NO_CELL, brevities[column] ?? 0));
    const widest = Math.max(0, ...texts.map((text) => lineWidth([span(text)])));
    const heading = state === "plain" ? name.length : `${name} ${glyphs.enough}`.length;
    const arrow = state === "plain" ? GAP : ARROW.length;
    return isLast ? Math.max(widest, heading) : Math.max(widest + GAP, heading + (brevities[column] === TINY ? 1 : arrow));
  });
}

/** Shortens the votes first, because their slots still say most of it, and the names of the replicas last. */
function fittingBrevities(stations: readonly Station[], groups: readonly Group[], columns: number): readonly number[] {
  const all = [...stations.keys()];
  const votes = all.filter((column) => stations[column]?.isVote);
  const others = all.filter((column) => !votes.includes(column)).reverse();
  const turn = [votes, ...others.map((column) => [column])];
  const brevities = stations.map(() => 0);
  for (const shortened of range(TINY).flatMap(() => turn)) {
    if (sum(widthsOf(stations, groups, brevities), Number) <= columns) break;
    for (const column of shortened) brevities[column] = (brevities[column] ?? 0) + 1;
  }
  return brevities;
}

const STATION_TONES = {
  done: "good",
  passed: "plain",
  lied: "lying",
  broken: "bad",
  now: "chosen",
  waits: "warnBar",
  future: "dim",
  plain: "dim",
} as const;

function stationSpans({ name, state }: Station, width: number, isLast: boolean): Line {
  const title = span(state === "done" ? `${name} ${glyphs.enough}` : name, STATION_TONES[state]);
  const room = Math.max(0, width - title.text.length);
  if (isLast || state === "plain" || room < ARROW.length) return [title, span(" ".repeat(room))];
  return [title, span(` ${glyphs.rule.repeat(Math.max(0, room - ARROW.length))}→ `, "dim")];
}

function padded(part: Span, width: number): Line {
  return [part, span(" ".repeat(Math.max(0, width - lineWidth([part]))))];
}

export function phaseTableLines({ stations, rows, client }: PhaseTable, room: TableRoom): readonly Line[] {
  const groups = groupsOf(rows, Math.max(1, room.rows - (client === undefined ? 1 : 2)));
  const brevities = fittingBrevities(stations, groups, room.columns);
  const tight = widthsOf(stations, groups, brevities);
  const overhang = Math.max(0, (client?.wordings[0]?.length ?? 0) - (tight.at(-1) ?? 0));
  const spread = Math.floor(Math.max(0, room.columns - sum(tight, Number) - overhang) / stations.length);
  const widths = tight.map((width, column) => width + (column < stations.length - 1 ? Math.min(spread, SPREAD_MAX) : 0));
  const spanOf = (each: Cell, column: number, brevity = brevities[column] ?? 0) =>
    column > 0 && stations[column]?.state === "future"
      ? span(each.early ?? "", "dim")
      : span(wordingOf(each, brevity), each.tone);

  function rowLine({ ids, cells }: Group): Line {
    const isSelected = room.selected !== null && ids.includes(room.selected);
    const line: Span[] = [];
    for (const [column, each] of cells.entries()) {
      const { text, tone } = spanOf(each, column);
      const gap = sum(widths.slice(0, column), Number) - lineWidth(line);
      line.push(span(" ".repeat(Math.max(0, gap))), span(text, column === 0 && isSelected ? "chosen" : tone));
    }
    return line;
  }

  /** The client's row is empty but for its last cell, which can therefore grow to the left. */
  function clientLine(answer: Cell): Line {
    const name = span("client");
    const wordings = answer.wordings.map((_, brevity) => spanOf(answer, stations.length - 1, brevity));
    const shown = wordings.find((each) => lineWidth([name, each]) + GAP <= room.columns) ?? wordings.at(-1) ?? span("");
    const start = Math.min(sum(widths.slice(0, -1), Number), room.columns - lineWidth([shown]));
    return [...padded(name, Math.max(start, name.text.length + GAP)), shown];
  }

  const trail = stations.flatMap((station, column) => stationSpans(station, widths[column] ?? 0, column === stations.length - 1));
  return [trail, ...groups.map(rowLine), ...(client === undefined ? [] : [clientLine(client)])];
}
