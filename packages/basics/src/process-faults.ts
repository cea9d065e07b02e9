import { listed, quoted, truthy } from "@bft/core";
import { parseDuration } from "./duration.ts";
import { accept, type Parsed, refuse } from "./parsed.ts";

// The options of `kill` and `restart`, which commands and scenarios share.

/** The moment of a kill: a height, a line of the log, or a write to a file. The first `skip` matches pass. */
export type KillPoint = Readonly<
  { kind: "height"; height: number; isRelative: boolean } | { kind: "log" | "write"; text: string; skip: number }
>;

/** The engine is the last program of a node, and the application is all others. */
export type NodePart = "engine" | "app";

/** When a replica is killed. Without `at`, that is at once. */
export interface KillOptions {
  readonly at?: KillPoint;
  readonly withinMs?: number;
  /** If the moment doesn't come in time, the replica is killed then. */
  readonly anyway?: boolean;
  /** The other part of the node keeps running. */
  readonly only?: NodePart;
  /** The replica also loses what it has not synced. */
  readonly powerFailure?: boolean;
}

/** How a replica starts again. */
export interface RestartOptions {
  /** Doesn't wait until a node has caught up, so that the next fault can hit its recovery. */
  readonly noWait?: boolean;
  readonly wipe?: boolean;
  readonly stateSync?: boolean;
  /** The wipe also deletes the record of what the replica has signed. */
  readonly forgetsVotes?: boolean;
  /** The delay of each write, until the process ends. */
  readonly slowDiskMs?: number;
  /** Allows a power failure, until the process ends. */
  readonly tracksWrites?: boolean;
  /** These two stay through later restarts, until they are `default`. */
  readonly program?: string;
  readonly app?: string;
  /** The other part of the node keeps running. */
  readonly only?: NodePart;
}

/** For each option, a function that says why a cluster cannot have it, or null if it always can. */
type Limits = Readonly<Record<keyof RestartOptions, (() => string | null) | null>>;

/** Each kind of cluster lists all options here, so that none ignores a new one. */
export function firstRefusal(options: RestartOptions, limits: Limits): string | null {
  const names = Object.keys(limits) as (keyof RestartOptions)[];
  return truthy(names.map((name) => (options[name] ? limits[name]?.() : null)))[0] ?? null;
}

export const ONLY_NEEDS_NODES = "--only needs nodes whose application is a program of its own (--node)";
export const KILL_WITHIN_MS = 60_000;
const SLOW_DISK_MS_MAX = 1_000;

const KILL_FLAGS = {
  "at-height": "text",
  "at-log": "text",
  "at-write": "text",
  skip: "text",
  within: "text",
  anyway: "switch",
  only: "text",
  "power-failure": "switch",
} as const;

const RESTART_FLAGS = {
  wipe: "switch",
  "state-sync": "switch",
  "forget-votes": "switch",
  "slow-disk": "text",
  "track-writes": "switch",
  program: "text",
  app: "text",
  "no-wait": "switch",
  only: "text",
} as const;

type FlagTable = Readonly<Record<string, "text" | "switch">>;
type Given<Table> = { readonly [Name in keyof Table]?: (Table[Name] extends "text" ? string : boolean) | undefined };

function killPointOf(flags: Given<typeof KILL_FLAGS>): Parsed<KillPoint | null> {
  const [kind, other] = (["height", "log", "write"] as const).filter((each) => flags[`at-${each}`] !== undefined);
  if (other !== undefined) return refuse(`a kill has one moment; omit --at-${kind} or --at-${other}`);
  if (flags.skip !== undefined && kind !== "log" && kind !== "write") return refuse("--skip needs --at-log or --at-write");
  if (kind === undefined) return accept(null);
  const { [`at-${kind}` as const]: text = "", skip = "0" } = flags;
  if (kind === "height")
    return /^\+?\d{1,15}$/.test(text)
      ? accept({ kind, height: Number(text), isRelative: text.startsWith("+") })
      : refuse(`--at-height must be a height such as 20, or +2 for two more; got ${shown(text)}`);
  if (!/^[^\r\n]{1,200}$/.test(text)) return refuse(`--at-${kind} needs a string of 1 to 200 characters, in one line`);
  if (!/^\d{1,6}$/.test(skip)) return refuse(`--skip must be a whole number such as 2; got ${shown(skip)}`);
  return accept({ kind, text, skip: Number(skip) });
}

function withPart<Options>(options: Parsed<Options>, only: string | undefined): Parsed<Options & { only?: NodePart }> {
  if (!options.ok) return options;
  if (only !== undefined && only !== "engine" && only !== "app")
    return refuse(`--only must be engine or app; got ${shown(only)}`);
  return accept({ ...options.value, ...(only !== undefined && { only }) });
}

export function killOptionsOf(flags: Given<typeof KILL_FLAGS>): Parsed<KillOptions> {
  if (flags.only !== undefined && flags["power-failure"]) return refuse("--power-failure ends the whole node; omit --only");
  return withPart(momentOf(flags), flags.only);
}

function momentOf(flags: Given<typeof KILL_FLAGS>): Parsed<KillOptions> {
  const { within, anyway } = flags;
  const at = killPointOf(flags);
  if (!at.ok) return at;
  const power = flags["power-failure"] ? { powerFailure: true } : {};
  if (at.value === null && within === undefined && !anyway) return accept(power);
  if (at.value === null) return refuse(`--${anyway ? "anyway" : "within"} needs --at-height, --at-log or --at-write`);
  const limit = within === undefined ? null : parseDuration(within);
  if (limit?.ok === false) return refuse(`--within: ${limit.error}`);
  return accept({ at: at.value, ...(limit && { withinMs: limit.value }), ...(anyway && { anyway }), ...power });
}

export function restartOptionsOf(flags: Given<typeof RESTART_FLAGS>): Parsed<RestartOptions> {
  const { wipe, program, app, "state-sync": stateSync, "forget-votes": forgetsVotes, "no-wait": noWait } = flags;
  if (!wipe && (stateSync || forgetsVotes))
    return refuse(`--${stateSync ? "state-sync" : "forget-votes"} needs --wipe, which deletes the replica's data`);
  const ofWholeNode = (["wipe", "slow-disk", "track-writes", "program", "app"] as const).find((name) => flags[name]);
  if (flags.only !== undefined && ofWholeNode !== undefined)
    return refuse(`--${ofWholeNode} restarts the whole node; omit --only`);
  const empty = (["program", "app"] as const).find((name) => flags[name]?.trim() === "");
  if (empty !== undefined) return refuse(`--${empty} is empty; to go back to the first one, use --${empty} default`);
  const delay = flags["slow-disk"] === undefined ? null : parseDuration(flags["slow-disk"]);
  if (delay?.ok === false) return refuse(`--slow-disk: ${delay.error}`);
  if (delay && delay.value > SLOW_DISK_MS_MAX) return refuse(`--slow-disk: a delay can be at most ${SLOW_DISK_MS_MAX / 1000}s`);
  const tracksWrites = flags["track-writes"];
  if (delay && tracksWrites) return refuse("a replica cannot have both --slow-disk and --track-writes; omit one");
  const options = { wipe, stateSync, forgetsVotes, tracksWrites, slowDiskMs: delay?.value, program, app, noWait };
  return withPart(accept(Object.fromEntries(Object.entries(options).filter(([, value]) => value))), flags.only);
}

/** A word can have quoted parts, as in a shell. */
const WORD = /(?:"(?:[^"\\]|\\.)*"|'[^']*'|[^\s"'])+/gs;

function unquoted(word: string): string {
  return word.replace(/"((?:[^"\\]|\\.)*)"|'([^']*)'/gs, (_, double, single) => single ?? double.replace(/\\(["\\])/g, "$1"));
}

function flagsIn<Table extends FlagTable>(verb: string, text: string, table: Table): Parsed<Given<Table>> {
  if (text.replace(WORD, "").trim() !== "") return refuse(`a quote is not closed in ${shown(text)}`);
  const words = [...(text.match(WORD) ?? [])];
  const flags: Record<string, string | boolean> = {};
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, name, attached] = /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined) return refuse(`${shown(word)} is not an option; put a string with spaces in quotes`);
    if (!Object.hasOwn(table, name))
      return refuse(`${verb} has no option ${shown(word)}; it has ${listed(Object.keys(table).map((each) => `--${each}`))}`);
    if (name in flags) return refuse(`--${name} is given twice`);
    const needsValue = table[name] === "text";
    const value = attached ?? (needsValue && !words[0]?.startsWith("--") ? words.shift() : undefined);
    if (needsValue !== (value !== undefined)) return refuse(`--${name} ${needsValue ? "needs a" : "takes no"} value`);
    flags[name] = value === undefined || unquoted(value);
  }
  return accept(flags as Given<Table>);
}

/** Reads a text such as `--at-log "Snapshot restored" --within 10s`. */
export function parseKillOptions(text: string): Parsed<KillOptions> {
  const flags = flagsIn("kill", text, KILL_FLAGS);
  return flags.ok ? killOptionsOf(flags.value) : flags;
}

export function parseRestartOptions(text: string): Parsed<RestartOptions> {
  const flags = flagsIn("restart", text, RESTART_FLAGS);
  return flags.ok ? restartOptionsOf(flags.value) : flags;
}

function wordFor(text: string): string {
  return /^[\w./][\w./-]*$/.test(text) ? text : `"${text.replace(/["\\]/g, "\\$&")}"`;
}

/** Each option as a flag with its value. */
export function optionWords(options: KillOptions & RestartOptions): readonly string[] {
  const { at, withinMs, slowDiskMs, program, app } = options;
  return truthy([
    options.only && `--only ${options.only}`,
    at && `--at-${at.kind} ${at.kind === "height" ? `${at.isRelative ? "+" : ""}${at.height}` : wordFor(at.text)}`,
    at && at.kind !== "height" && at.skip > 0 && `--skip ${at.skip}`,
    withinMs !== undefined && `--within ${withinMs}ms`,
    options.anyway && "--anyway",
    options.powerFailure && "--power-failure",
    options.tracksWrites && "--track-writes",
    options.wipe && "--wipe",
    options.stateSync && "--state-sync",
    options.forgetsVotes && "--forget-votes",
    slowDiskMs !== undefined && `--slow-disk ${slowDiskMs}ms`,
    program !== undefined && `--program ${wordFor(program)}`,
    app !== undefined && `--app ${wordFor(app)}`,
    options.noWait && "--no-wait",
  ]);
}

export function shown(text: string): string {
  return quoted(text.slice(0, 40));
}
