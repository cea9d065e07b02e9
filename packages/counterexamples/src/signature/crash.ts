import { distinct, truthy } from "@bft/core";

// Users keep hashes of these symptoms in their lists of known findings. If you change one, those findings become new.

/** An error, and the functions that were running, the innermost first. */
export type Crash = Readonly<{ error: string; calls: readonly string[] }>;

const ERROR_LENGTH_MAX = 200;
/** The caller counts too, because a helper such as `assert` fails in the same way for all its callers. */
const CALLS_COUNTED = 2;
const SILENT_END = "ended instead of answering";

/** Has no number, folder or line, so it is the same on each machine, and after most edits. */
export function crashSymptom(crash: Crash): string {
  return withCalls(withoutDetails(lineOf(crash)).slice(0, ERROR_LENGTH_MAX), crash);
}

/** What people read in place of the symptom, which drops the quotation mark before a folder or an escape. */
export function crashTitle(crash: Crash): string {
  // The odd parts are the quotation marks and opening brackets.
  const parts = lineOf(crash).split(/(\\?["'`]|[([{])/);
  const text = parts.map((part, index) => (index % 2 === 0 ? part.replace(/\S+/g, withoutDetails) : part)).join("");
  const whole = text.replace(/\s+/g, " ").trim();
  return withCalls(whole.length > ERROR_LENGTH_MAX ? closed(`${whole.slice(0, ERROR_LENGTH_MAX)}…`) : whole, crash);
}

function lineOf({ error }: Crash): string {
  return firstLineOf(error).replace(/(['"])\/[^'"]*\//g, "$1");
}

/** Ends the quotation within which a text was cut. */
function closed(text: string): string {
  const [, open = ""] = /(?<!\w)(["'`])/.exec(text.replace(/(?<!\w)(["'`]).*?\1/g, "")) ?? [];
  return text + open;
}

function withCalls(text: string, { error, calls }: Crash): string {
  // Where a stack overflows depends on the machine, but the functions that call each other don't.
  const recurring = calls.filter((name, index) => calls.indexOf(name) < index).toSorted();
  const named = distinct(error.includes("Maximum call stack") ? recurring : calls).slice(0, CALLS_COUNTED);
  return named.length === 0 ? text : `${text}, in ${named.join(", called by ")}`;
}

export function firstLineOf(text: string): string {
  return text.split("\n", 1)[0] ?? "";
}

/** Without folders, numbers and hashes. */
export function withoutDetails(text: string): string {
  return text
    .replace(/(?<!\S)\S*[\\/]/g, "")
    .replace(/\b(0x[\da-f]+|[\da-f]{8,}|\d+)\b/gi, "N")
    .replace(/\s+/g, " ")
    .trim();
}

/** @param did what a program did instead of answering, and then the last lines of its stderr */
export function crashOfProgram(did: string): Crash {
  const [first = "", ...lines] = did.split(/\r?\n/);
  // Otherwise, a stack trace is that of an error which the program has logged and survived.
  const hasEnded = first === SILENT_END;
  const crash = hasEnded && (crashIn(lines) ?? reasonIn(lines));
  return crash || { error: first, calls: [] };
}

/** The complaints of bft that quote a program's input or answer, and their words without the quotation. */
const EXCERPTS: readonly (readonly [RegExp, string])[] = [
  [/^(was ended by bft, because it did not answer) \{.*?(; either the engine hangs.*| within \S+ s)$/, "$1$2"],
  [/^answered \{.* with .*, which is not JSON.*/, "answered with a line that is not JSON"],
  [/^answered \{.* with .*; the answer must be a list.*/, "answered with no list of actions"],
  [/^answered \{.*? with the action (?:.{100}…|.*?\}|[^{].*?): (.*?)(; for example: .*)?$/, "answered with a wrong action: $1"],
  [/^(printed more than one line for one input|printed a line that nobody asked for): .*/, "$1"],
];

/** One bug must have one id, whatever bytes its last message had. */
export function withoutExcerpts({ error, calls }: Crash): Crash {
  return { error: EXCERPTS.reduce((text, [pattern, words]) => text.replace(pattern, words), error), calls };
}

/** The last panic or exception in a program's output. */
export function crashIn(lines: readonly string[]): Crash | null {
  return crashInRust(lines) ?? crashInGo(lines) ?? crashInPython(lines) ?? crashInOthers(lines);
}

function captured(lines: readonly string[], pattern: RegExp): readonly string[] {
  return lines.flatMap((line) => truthy(pattern.exec(line)?.slice(1) ?? []));
}

/** The name and number of the thread don't count. A program without a backtrace at least names the file. */
function crashInRust(lines: readonly string[]): Crash | null {
  const at = lines.findLastIndex((line) => /^(thread '.*)?panicked at /.test(line));
  if (at < 0) return null;
  const [, file = ""] = /(?<![^\s/])([^\s/]+):\d+:\d+:?$/.exec(lines[at] ?? "") ?? [];
  const calls = captured(lines.slice(at + 2), /^ +\d+: (.+)$|^ {2}(\S.*), .+:\d+$/)
    .filter((name) => !/^<?(std|core|alloc|__rustc)::|^rust_begin_unwind/.test(name))
    .map((name) => name.replace(/(::)?\{.*|(?<=\w)<.*>$/, ""));
  return { error: `panic in ${file}: ${lines[at + 1] ?? ""}`, calls: truthy(calls) };
}

function crashInGo(lines: readonly string[]): Crash | null {
  const error = lines.findLast((line) => /^(panic|fatal error): /.test(line));
  if (error === undefined) return null;
  const frames = captured(lines, /^ {2}(\S+), .+:\d+(?: .*)?$/);
  // Above the first panic are only loggers, and functions that have recovered and panicked again.
  const calls = frames
    .slice(frames.findLastIndex((name) => /^panic$|\.Panic(f|ln|w)?$/.test(name)) + 1)
    .filter((name) => !/^(internal\/|runtime\.)/.test(name))
    .map((name) => name.replace(/^.*\/|(\.func\d+|-range\d+).*/g, ""));
  return { error: error.replace(/ \[recovered.*\]$/, ""), calls };
}

/** Leaves out what differs between versions of Python: its library, frames such as `<listcomp>`, and suggestions. */
function crashInPython(lines: readonly string[]): Crash | null {
  const at = lines.findLastIndex((line) => line.startsWith('  File "'));
  const error = at < 0 ? undefined : lines.slice(at).find((line) => /^\S/.test(line));
  if (error === undefined) return null;
  const own = lines.filter((line) => !/^ {2}File "(<|.*\/lib(64)?\/python\d)/.test(line));
  const calls = captured(own, /^ {2}File ".*", line \d+, in ([^<].*|<module>)$/).toReversed();
  return { error: error.replace(/\. Did you (mean|forget).*/, ""), calls };
}

/** An exception as Node.js and Java print it. */
function crashInOthers(lines: readonly string[]): Crash | null {
  const at = lines.findLastIndex((line) => /^\s*[\w.]*(Error|Exception)\b/.test(line));
  const calls = captured(lines.slice(at), /^\s+at (?:async |new |Object\.|Function\.)*([^\s(]+).*\((?!node:)/);
  return at < 0 ? null : { error: lines[at] ?? "", calls };
}

/** A last line that doesn't look like just a part of a log. */
function reasonIn(lines: readonly string[]): Crash | null {
  const last = lines.at(-1) ?? "";
  const isReason = lines.length === 1 || /fatal|error|assert|abort|fail|panic/i.test(last);
  return isReason ? { error: `${SILENT_END}: ${last}`, calls: [] } : null;
}

/** The symptoms that release 0.7.0 gave this crash. Whether a place kept its bracket depended on the current folder. */
export function formerSymptomsOf(text: string): readonly string[] {
  const [first = "", ...more] = text.split("\n");
  const at = more.findLastIndex((line) => /^\s*([\w.]*(Error|Exception)\b|panic: |fatal error: |thread '.*panicked)/.test(line));
  const call = more.slice(at + 1).find((line) => !/^\s*(goroutine |\[signal |panic\b|runtime\.)/.test(line));
  const error = at < 0 ? first : truthy([more[at], call]).join(" ");
  const elsewhere = ["($1", "$1"].map((place) => error.replace(/\((?:[^(]*\/)?([^(/]+:\d+:\d+\))$/, place));
  // Its adapters for Rust printed a panic in a form that it did not recognize.
  const unread = crashInRust(more) === null ? [] : [first];
  return distinct([error, ...elsewhere, ...unread].map((each) => withoutDetails(each).slice(0, ERROR_LENGTH_MAX)));
}
