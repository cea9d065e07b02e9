import { fit, glyphs, printable, replicasNamed, widthOf } from "@bft/cluster/base/text";
import { groupBy, range, sum, truthy } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { type Line, paragraph, span, type Tone } from "../terminal/line.js";
import { type ComparedLogs, type LogEntry, type LogRow, versionsIn } from "./log.js";

const GAP = "  ";
/** A wider cell is cut off. */
const WIDTH_MAX = 36;

const ABSENT = { "not-yet": "(not yet)", "in-state": "(in a checkpoint)", unknown: "?" } as const;

/** The log of one replica, or of several with the same log. `cells` has the lines of each row. */
type LogColumn = Readonly<{ head: readonly string[]; cells: readonly (readonly string[])[]; width: number; tone: Tone }>;

/**
 * Each replica gets a column. If these don't fit, replicas with equal logs share one, and if that isn't enough, the
 * table continues below.
 */
export function logLines(logs: ComparedLogs, protocol: string, width: number): readonly Line[] {
  const { replicas, rows } = logs;
  if (rows.length === 0) return paragraph(whyEmpty(logs), width, "dim");
  const margin = `${glyphs.unequal} ${rows.at(-1)?.seq}`.length;
  const room = width - margin;
  const separate = replicas.map((replica) => columnOf([replica], rows));
  const alike = groupBy(replicas, ({ id, state }) => JSON.stringify([state, rows.map((row) => contentAt(row, id))]));
  const columns = widthOfAll(separate) <= room ? separate : [...alike.values()].map((group) => columnOf(group, rows));
  return [
    ...inParts(columns, room).flatMap((part) => [...tableOf(part, rows, margin), []]),
    ...conclusion(logs, wordsOf(protocol).seq, width),
  ];
}

function whyEmpty({ replicas }: ComparedLogs): string {
  if (replicas.every(({ lastExecuted }) => lastExecuted === null)) return "no replica answers with its log";
  if (replicas.every(({ lastExecuted }) => !lastExecuted)) return "no replica that answers has executed an operation yet";
  return "no replica that answers has a recent operation; those before a checkpoint are only a part of the state";
}

function contentAt({ entries }: LogRow, id: number): object {
  return { ...entries[id], replica: null };
}

function columnOf(group: ComparedLogs["replicas"], rows: readonly LogRow[]): LogColumn {
  const { id = 0, state = "up" } = group[0] ?? {};
  const head = truthy([replicasNamed(group), state !== "up" && `(${state})`]);
  const cells = rows.map(({ entries }) => cellOf(entries[id]));
  const widest = Math.max(...cells.flat().map(widthOf));
  const width = Math.max(Math.min(widest, WIDTH_MAX), ...head.map(widthOf));
  return { head, cells, width, tone: state === "lying" ? "lying" : "strong" };
}

function cellOf(entry: LogEntry | undefined): readonly string[] {
  if (entry?.kind !== "executed") return [ABSENT[entry?.kind ?? "unknown"]];
  const { count, operations } = entry;
  if (count === 0) return ["(no operation)"];
  const texts = operations.map(({ operation, ok, value }) => {
    const result = ok ? (value ?? "(no value)") : "refused";
    return printable(result === "ok" ? operation : `${operation} → ${result}`);
  });
  return count > texts.length ? [...texts, `and ${count - texts.length} more`] : texts;
}

function widthOfAll(columns: readonly LogColumn[]): number {
  return sum(columns, ({ width }) => GAP.length + width);
}

function inParts(columns: readonly LogColumn[], room: number): readonly (readonly LogColumn[])[] {
  const parts: LogColumn[][] = [];
  for (const column of columns) {
    const last = parts.at(-1);
    if (last !== undefined && widthOfAll([...last, column]) <= room) last.push(column);
    else parts.push([column]);
  }
  return parts;
}

function tableOf(columns: readonly LogColumn[], rows: readonly LogRow[], margin: number): readonly Line[] {
  function linesOf(label: string, textsOf: (column: LogColumn) => readonly string[], tone?: Tone): readonly Line[] {
    const height = Math.max(...columns.map((column) => textsOf(column).length));
    return range(height).map((line) => [
      span(fit(line === 0 ? label : "", margin, "right"), tone),
      ...columns.map((column) => span(GAP + fit(textsOf(column)[line] ?? "", column.width), tone ?? column.tone)),
    ]);
  }
  const body = rows.flatMap(({ seq, differs }, row) => {
    const label = differs ? `${glyphs.unequal} ${seq}` : String(seq);
    return linesOf(label, ({ cells }) => cells[row] ?? [], differs ? "bad" : "plain");
  });
  return [...linesOf("#", ({ head }) => head), ...body];
}

function conclusion({ rows }: ComparedLogs, seqWord: string, width: number): readonly Line[] {
  const first = rows.find(({ differs }) => differs);
  if (first !== undefined) {
    const sides = versionsIn(first.entries).map(replicasNamed).join(" | ");
    return paragraph(`${glyphs.unequal} the logs differ at ${seqWord} ${first.seq}: ${sides}`, width, "bad");
  }
  const isCompared = rows.some(({ entries }) => versionsIn(entries).flat().length > 1);
  const text = isCompared ? "no two replicas differ in these rows" : "no two replicas can be compared in these rows";
  return paragraph(`${text}; # is the ${seqWord}`, width, "dim");
}
