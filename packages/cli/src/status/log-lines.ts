import { fit, glyphs, printable, replicasNamed, widthOf } from "@bft/basics/format";
import { distinct, groupBy, isReconfiguration, operationText, range, sum, truthy } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { internalName, type Skip, skipName, skipText, skipWords } from "@bft/observe/account";
import { type Line, paragraph, span, type Tone } from "../terminal/line.ts";
import { type ComparedLogs, type LogEntry, type LogRow, versionsIn } from "./log.ts";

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
  const seqWord = wordsOf(protocol).seq;
  const separate = replicas.map((replica) => columnOf([replica], rows));
  const alike = groupBy(replicas, ({ id, state }) => JSON.stringify([state, rows.map((row) => contentAt(row, id))]));
  const columns = widthOfAll(separate) <= room ? separate : [...alike.values()].map((group) => columnOf(group, rows));
  return [
    ...inParts(columns, room).flatMap((part) => [...tableOf(part, rows, margin), []]),
    ...skipTexts(rows, seqWord).flatMap((text) => paragraph(text, width, "warn")),
    ...conclusion(logs, seqWord, width),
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
  const { count, operations, skipped = [] } = entry;
  const texts = operations.map(({ operation, ok, value }) => {
    const name = nameOf(operation);
    if (!ok) return `${name} → refused`;
    if (isReconfiguration([operation])) return "(the members changed)";
    // The results of bft's own operations are not for people.
    return value === "ok" || operationText(operation) !== operation ? name : `${name} → ${value ?? "(no value)"}`;
  });
  const more = count > texts.length && `and ${count - texts.length} more`;
  const skips = skipped.map(({ operation, fate }) => `skipped ${skipWords(fate, "#").how}: ${nameOf(operation)}`);
  const all = truthy([...texts, more, ...skips]).map((text) => printable(text));
  return all.length === 0 ? ["(no operation)"] : all;
}

function nameOf(operation: string): string {
  const name = internalName([operation]) ?? operationText(operation);
  return name === operation ? name : `(${name})`;
}

/** A cell has no room for the reason why a request is lost. */
function skipTexts(rows: readonly LogRow[], seqWord: string): readonly string[] {
  const texts = rows.flatMap(({ seq, entries, differs }) => {
    const lost = entries.flatMap((entry, id) => {
      const skips: readonly Skip[] = (entry.kind === "executed" && entry.skipped) || [];
      const text = (skip: Skip) => `skipped ${skipName(skip)} ${skipText(skip.fate, seqWord)}`;
      return skips.filter(({ fate }) => fate.kind === "skipped").map((skip) => ({ id, text: text(skip) }));
    });
    // After a fork, other replicas can have executed the same request.
    const whoOf = (skippers: typeof lost) => (differs ? `at ${seqWord} ${seq}, ${replicasNamed(skippers)}` : `${seqWord} ${seq}`);
    return Array.from(
      groupBy(lost, ({ text }) => text),
      ([text, skippers]) => printable(`${whoOf(skippers)} ${text}`),
    );
  });
  return distinct([...texts, ...(texts.length > 0 ? ["a client that still waits submits a skipped request again"] : [])]);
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
