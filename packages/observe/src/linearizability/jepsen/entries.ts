import { Reader } from "../notation/reader.ts";
import { type Edn, HistoryError, mapIn, NIL, nameIn, shown } from "../notation/values.ts";

const TYPES = ["invoke", "ok", "fail", "info"] as const;

/** One operation of a Jepsen history: a client begins a call, or learns how it ended. */
export interface Entry {
  /** Such as `line 12`. */
  readonly where: string;
  readonly process: string;
  readonly type: (typeof TYPES)[number];
  /** The name of the function. Elle's transactions need none, and get `txn`. */
  readonly f: string;
  /** All fields by their names, such as `value`, `key` and `time`. */
  readonly fields: ReadonlyMap<string, Edn>;
}

/** The form of a file of Jepsen. `log` is also history.txt. */
export type Format = "edn" | "json" | "log";

/** An operation as `jepsen.print/op->str` writes it: process, type, function, value, and perhaps an error. */
const LOG_LINE = /(?:^|[ \t])(?!:type\b)([\w:".-]{1,40})[ \t]+:(invoke|ok|fail|info)[ \t]+(:\S+|"\S+"|nil\b)(.*)/m;
/** A line that begins like an operation. */
const LOG_START = /(?:^|jepsen\.(?:util|print)(?::| -) +)\d+[ \t]+(?::|(?:invoke|ok|fail|info)\b|[^\t]*\t:)/;
/** A map with a keyword as its first key, perhaps as a record and in a list. JSON has no keywords. */
const EDN_START = /^[\s,[(]*(?:#[\w./-]+\s*)?\{[\s,]*:/;
const HEAD_LENGTH = 1 << 16;

/** Null if the text is not of Jepsen. */
export function formatOf(text: string): Format | null {
  const head = text.slice(0, HEAD_LENGTH);
  if (/^[\s[]*\{\s*"/.test(head)) return /":?type"\s*:/.test(head) && !/"(?:service|operations)"\s*:/.test(head) ? "json" : null;
  if (EDN_START.test(head.replace(/;.*/g, ""))) return "edn";
  if (LOG_LINE.test(withoutColours(text))) return "log";
  // Something stands before the first entry. The reader will say what.
  return /:type\s+:invoke/.test(head) ? "edn" : null;
}

/** Leaves out the nemesis, which causes faults. */
export function entriesIn(text: string, format: Format): Iterable<Entry> {
  return format === "log" ? entriesInLog(text) : entriesInMaps(new Reader(text, format));
}

/** Like `knossos.cli/read-history`, this reads one map after the other, or one list of them. */
function* entriesInMaps(reader: Reader): Generator<Entry> {
  const first = reader.peek();
  const list = first === "[" || first === "(" ? reader.open() : null;
  const hasMore = () => (list === null ? reader.peek() !== undefined : reader.hasMore(list));
  for (let count = 1, lineBefore = 0; hasMore(); count++) {
    const { line } = reader;
    const entry = entryOf(reader.value(), line === lineBefore ? `line ${line}, entry ${count}` : `line ${line}`);
    if (entry !== null) yield entry;
    lineBefore = line;
  }
  if (reader.peek() === undefined) return;
  const { line } = reader;
  throw new HistoryError(`line ${line}: ${shown(reader.value())} follows the end of the list; check one history at a time`);
}

function entryOf(operation: Edn, where: string): Entry | null {
  const map = mapIn(operation);
  const wrong = (what: string, got: Edn | undefined) =>
    new HistoryError(`${where}: expected ${what}, got ${got === undefined ? "none" : shown(got)}`);
  if (map === null) throw wrong("a map such as {:process 0, :type :invoke, :f :read, :value nil}", operation);
  const fields = new Map([...map.fields].map(([key, value]) => [nameIn(key) ?? key, value]));
  if (fields.has("valid?")) throw new HistoryError(`${where} begins the results of a test; check the history.edn beside them`);
  const [process, named = NIL] = [fields.get("process"), fields.get("f")];
  const type = TYPES.find((each) => each === nameIn(fields.get("type")));
  if (nameIn(process) === "nemesis") return null;
  if (type === undefined) throw wrong(":invoke, :ok, :fail or :info as :type", fields.get("type") ?? operation);
  const f = named === NIL ? "txn" : nameIn(named);
  const isClient = typeof process === "string" && process !== NIL;
  if (type === "info" && (!isClient || f === null)) return null;
  if (!isClient) throw wrong("a number as :process, to tell which completion belongs to which invocation", process);
  if (f === null) throw wrong("a keyword as :f", named);
  return { where, process, type, f, fields };
}

function withoutColours(text: string): string {
  return text.replaceAll("\u001b[", "\0").replace(/\0[\d;]*m/g, "");
}

function* entriesInLog(text: string): Generator<Entry> {
  let run: "not begun" | "running" | "complete" = "not begun";
  for (const [index, line] of withoutColours(text).split("\n").entries()) {
    const where = `line ${index + 1}`;
    if (run !== "not begun" && /jepsen\.core\W+Running test/.test(line))
      throw new HistoryError(`${where} begins a second test; check one history at a time`);
    // The analysis can quote operations again.
    if (run === "running" && /jepsen\.core\W+(?:Run complete|Analyzing)/.test(line)) run = "complete";
    if (run === "complete") continue;
    const [, process = "", word, f = "", rest = ""] = LOG_LINE.exec(line) ?? [];
    const type = TYPES.find((each) => each === word);
    if (type === undefined && LOG_START.test(line))
      throw new HistoryError(`${where}: expected a process, one of :invoke, :ok, :fail and :info, a function and a value`);
    if (type === undefined || nameIn(process) === "nemesis") continue;
    run = "running";
    const fields = new Map(type === "invoke" || type === "ok" ? [["value", valueIn(rest, index + 1, type)]] : []);
    yield { where, process, type, f: nameIn(f) ?? "txn", fields };
  }
}

/** A tab separates the value of a completion from an error, which need not be EDN. */
function valueIn(columns: string, line: number, type: Entry["type"]): Edn {
  const reader = new Reader(type === "invoke" ? columns : (columns.trim().split("\t", 1)[0] as string), "edn", line);
  if (reader.peek() === undefined) throw new HistoryError(`line ${line}: expected a value after the function`);
  const value = reader.value();
  if (reader.peek() !== undefined) throw new HistoryError(`line ${line}: expected one value, but more follows ${shown(value)}`);
  return value;
}
