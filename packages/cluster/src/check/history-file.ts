import { createReadStream, existsSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { CliError, misuse, whyUnreadable } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { decodeText, jsonProblem } from "@bft/basics/decode";
import { systemCode } from "@bft/basics/errors";
import { cut } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { SERVICES, type Service } from "@bft/core";
import { checkHistory, type History, type HistoryFile, parseHistory, valueText } from "@bft/observe";
import { checkJepsen, formatOf, type JepsenVerdict } from "@bft/observe/jepsen";
import { judged, lookedAt, NAME } from "./history.ts";
import { searchLimits } from "./limits.ts";
import { type CheckLine, type CheckReport, line, orUnknown, reportOf } from "./report.ts";

/** A file belongs to no cluster, so it has neither a folder nor a way to authenticate. */
export type HistoryReport = CheckReport & { readonly dir: null; readonly auth: null; readonly readAs: string };

interface Checked {
  readonly history: History;
  readonly found: CheckLine;
  readonly readAs: string;
}

/** Files that people take for a history, by their first bytes. */
const OTHER_FILES: readonly (readonly [start: string, what: string])[] = [
  ["\x1f\x8b", "is compressed with gzip; unpack it first"],
  ["PK\x03\x04", "is a zip archive; unpack it first"],
  ["BZh", "is compressed with bzip2; unpack it first"],
  ["\xfd7zXZ", "is compressed with xz; unpack it first"],
  ["\x28\xb5\x2f\xfd", "is compressed with zstd; unpack it first"],
  ["JEPSEN", "is Jepsen's binary record of a test; check the history.edn beside it"],
  ["version https://git-lfs", "is only a pointer of Git LFS; get the file with git lfs pull"],
  ["<", "is a web page or XML; check the history.edn itself"],
];
const TAR_MARK_OFFSET = 257;
/** No history with a permitted number of characters is larger, in any encoding. */
const FILE_MIB_MAX = 256;

/**
 * @param path a client history (docs/reference/history-format.md)
 * @param initial the first value of the registers in a history of Jepsen
 * @throws CliError if the file is unusable
 */
export async function checkHistoryFile(path: string, initial?: string, searchMs?: number): Promise<HistoryReport> {
  const text = await textOf(path);
  if (text.trim() === "") throw badHistory(`${path} is empty, so there is nothing to judge`);
  const { history, found, readAs } = ofJepsen(path, text, initial, searchMs) ?? (await ofJson(path, text, initial, searchMs));
  const isJudged = history.some(({ returned }) => returned !== null);
  const checked = orUnknown(found, isJudged ? null : "no request was answered, so there is nothing to judge");
  return { dir: null, auth: null, readAs, ...reportOf([checked], []) };
}

/** The history in the folder of a Jepsen run, or in the folder above it, where `latest` links to a run. */
function historyIn(folder: string): string | undefined {
  const runs = [folder, join(folder, "latest"), join(folder, "store", "latest")];
  return runs.flatMap((run) => ["history.edn", "history.json"].map((name) => join(run, name))).find(existsSync);
}

async function textOf(path: string): Promise<string> {
  const unreadable = (why: string) => new CliError("no-history", `${path} ${why}`, 2);
  const bytes = await buffer(createReadStream(path, { end: FILE_MIB_MAX << 20 })).catch((error) => {
    const inside = systemCode(error) === "EISDIR" ? historyIn(path) : undefined;
    if (inside !== undefined) throw unreadable(`is a folder; check the history in it: ${bft`check --history ${inside}`}`);
    throw unreadable(`cannot be read: ${whyUnreadable(error)}`);
  });
  const head = bytes.toString("latin1", 0, 512);
  const other = OTHER_FILES.find(([start]) => head.startsWith(start));
  if (other !== undefined) throw unreadable(other[1]);
  if (head.startsWith("ustar", TAR_MARK_OFFSET) && head.includes("\0")) throw unreadable("is a tar archive; unpack it first");
  if (path.endsWith(".fressian")) throw unreadable("is in Jepsen's binary format Fressian; check the history.edn beside it");
  if (bytes.length > FILE_MIB_MAX << 20) throw badHistory(`${path} has more than ${FILE_MIB_MAX} MiB; check a shorter history`);
  try {
    return decodeText(bytes);
  } catch (error) {
    throw unreadable(`cannot be read: ${whyUnreadable(error)}`);
  }
}

function badHistory(why: string): CliError {
  return new CliError("bad-history", why, 2);
}

async function ofJson(path: string, text: string, initial: string | undefined, searchMs?: number): Promise<Checked> {
  const parsed = parseHistory(text);
  if (!parsed.ok) {
    const problem = await jsonProblem(text);
    const isOwn = /"(?:version|service)"\s*:/.test(text);
    const formats = isOwn ? "" : `; bft reads Jepsen's EDN, JSON and logs, and its own JSON (${manualPage("history-format")})`;
    throw badHistory(`${path} is not a client history: ${problem ?? parsed.error}${formats}`);
  }
  if (initial !== undefined) throw misuse(`--initial is only for histories of Jepsen; the service of ${path} begins empty`);
  const { history, service: name } = parsed.file;
  const service = SERVICES.get(name);
  if (service === undefined)
    throw badHistory(`${path} uses the service "${name}"; bft check supports only ${[...SERVICES.keys()].join(", ")}`);
  requireKnownOperations(path, parsed.file, service);
  if (name === "kv") requireUsualReply(path, parsed.file);
  const found = judged(line(NAME, lookedAt(history)), checkHistory(history, { service, ...searchLimits(searchMs) }));
  return { history, found, readAs: `bft's JSON: the service ${name}, empty at first` };
}

/** A system that has carried out an operation which the service lacks is another system, and not a faulty one. */
function requireKnownOperations(path: string, { history, lines }: HistoryFile, service: Service): void {
  const wordOf = (operation: string) => operation.split(" ", 1)[0] as string;
  const known = new Set(service.usage.split(" | ").map(wordOf));
  // The operations of bft's runtime begin with a zero byte.
  const isKnown = (operation: string) => known.has(wordOf(operation)) || operation.startsWith("\0");
  for (const [index, { operations, results }] of history.entries()) {
    const other = operations.find((operation, i) => !isKnown(operation) && results?.[i]?.ok === true);
    if (other === undefined) continue;
    const lacks = `the service ${service.name} has no operation ${JSON.stringify(cut(wordOf(other), 40))}`;
    throw badHistory(
      `${path}, line ${lines[index]}: ${lacks}, so bft check can't tell the right answer (${manualPage("history-format")})`,
    );
  }
}

/** Other stores confirm a write with "OK", or with nothing. That is no violation. */
function requireUsualReply(path: string, { history, lines }: HistoryFile): void {
  const replies = history.flatMap(({ operations, results }, index) =>
    (results ?? []).flatMap(({ ok, value }, i) => (ok && operations[i]?.startsWith("set ") ? [{ value, index }] : [])),
  );
  const [first] = replies;
  if (first === undefined || replies.some(({ value }) => value === "ok")) return;
  const got = cut(JSON.stringify(first.value), 40);
  throw badHistory(
    `${path}, line ${lines[first.index]}: expected "ok" as the result of a set, as the service kv gives it, got ${got}`,
  );
}

/** Returns null if the text is not of Jepsen. */
function ofJepsen(path: string, text: string, typed: string | undefined, searchMs?: number): Checked | null {
  const format = formatOf(text);
  if (format === null) return null;
  const given = typed === undefined ? null : valueText(typed);
  if (given === null && typed !== undefined) throw misuse(`--initial must be one value in EDN, such as nil, 0 or '""'`);
  const { budget, watch } = searchLimits(searchMs);
  const checked = checkJepsen(text, format, given, budget, watch);
  if (!checked.ok) throw badHistory(`${path} looks like a history of Jepsen, but ${checked.error}`);
  const { history, readAs } = checked.value;
  return { history, readAs, found: lineOf(checked.value, given) };
}

function lineOf({ result, history, failed, initial, holdsWith }: JepsenVerdict, given: string | null): CheckLine {
  const without = failed === 0 ? "" : `, without ${failed} that failed`;
  const isAssumed = given === null && initial !== "nil" && result.verdict === "linearizable";
  const assumed = isAssumed ? `, if the first value is ${initial} (see --initial)` : "";
  const looked = line(NAME, lookedAt(history) + without + assumed);
  const found = judged(looked, result);
  if (holdsWith === null) return found;
  const hint = `It would hold if the first value were ${cut(holdsWith, 40)} instead of nil; if it is, name it with --initial.`;
  // Many tests begin with 0. Any other value that nobody has written is more likely a fault.
  if (holdsWith !== "0") return { ...found, why: `${found.why}\n${hint}` };
  const depends = `it holds if the first value is ${holdsWith}, and the file doesn't say what it is`;
  return orUnknown(looked, `${depends}; add --initial ${holdsWith} or --initial nil`);
}
