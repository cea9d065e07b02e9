import { execFile } from "node:child_process";
import { accessSync, constants, statSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { bft } from "@bft/basics/commands";
import { ClusterError, type ClusterErrorCode, orNull, reasonOf, systemCode } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import { isCustomModule, listed } from "@bft/core";
import { builtModule, exportsInNode, placeOfField } from "@bft/modules";
import * as v from "valibot";
import { oneLine, problemOf } from "./answers.ts";
import { cosmos } from "./cosmos/system.ts";
import type { NodeSystem } from "./interface.ts";
import cometbft from "./systems/cometbft.ts";
import etcd from "./systems/etcd.ts";

const BUILT_IN = new Map<string, NodeSystem>(Object.entries({ cometbft, cosmos, etcd }));
export const NODE_NAMES = [...BUILT_IN.keys()];

const RUN_MS = 120_000;

const innerPaths = v.array(
  v.pipe(v.string(), v.regex(/^(?!\/|\.\/?$|.*\.\.)[^*]+$/, "expected a path within the node's folder, without *")),
);

const systemSchema = v.strictObject({
  title: v.pipe(v.string(), v.regex(/^\P{Cc}{1,40}$/u, "expected 1 to 40 characters")),
  tolerates: v.picklist(["lies", "crashes"]),
  wiring: v.picklist(["per-peer", "shared", "joined"]),
  program: v.optional(
    v.strictObject({ version: v.pipe(v.array(v.string()), v.nonEmpty()), accepts: v.instance(RegExp), advice: v.string() }),
  ),
  ...v.entriesFromList(["load", "query", "setUpRunning", "checkApp"], v.optional(v.function())),
  defaultApp: v.optional(v.string()),
  failure: v.optional(v.instance(RegExp)),
  cannotStart: v.optional(v.array(v.strictObject({ line: v.instance(RegExp), why: v.string() }))),
  wipe: v.optional(
    v.strictObject({
      keeps: innerPaths,
      votes: v.optional(innerPaths),
      needsOldBlocks: v.optional(v.boolean()),
      retryAfter: v.optional(v.instance(RegExp)),
    }),
  ),
  ...v.entriesFromList(["setUpWiped", "hasSnapshot", "validatorAddress", "lastDecision"], v.optional(v.function())),
  ...v.entriesFromList(
    ["acceptsStakes", "idles", "isStore", "votesInMemory", "survivesApp", "survivesPowerFailures"],
    v.optional(v.boolean()),
  ),
  ...v.entriesFromList(["commands", "height", "blockAt"], v.function()),
  ...v.entriesFromList(["setUp", "isReady", "submit", "sample", "position", "voters", "setUpTwin"], v.optional(v.function())),
} satisfies Record<keyof NodeSystem, v.GenericSchema>);

/** `name` is built in, or the path of the user's file. */
export function loadSystem(name: string): NodeSystem {
  const builtIn = BUILT_IN.get(name);
  if (builtIn !== undefined) return builtIn;
  if (!isCustomModule(name) || !/\.[cm]?[jt]s$/.test(name)) {
    const own = `describe another in a file, with: ${bft`new node mine.ts`}`;
    throw new ClusterError("bad-node", `unknown node "${oneLine(name)}"; bft knows ${listed(NODE_NAMES)}; ${own}`);
  }
  const system = defaultExportIn(name, "bad-node", "the node's file");
  const { issues } = v.safeParse(systemSchema, system);
  if (issues === undefined) return system as NodeSystem;
  const problem = system === undefined ? "it has no default export" : problemOf(issues);
  const place = placeOfIssue(name, issues) ?? name;
  throw new ClusterError("bad-node", `${place} does not describe a node: ${problem}; see ${manualPage("node-files")}`);
}

/** Where a user's file has the field that its schema doesn't know. Null for any other issue. */
export function placeOfIssue(file: string, [issue]: readonly [v.BaseIssue<unknown>, ...unknown[]]): string | null {
  const path = issue.expected === "never" ? v.getDotPath(issue) : null;
  return path && placeOfField(builtModule(file), path.split("."));
}

/** Unlike a protocol, the file needs Node.js itself, for its files, programs and connections. */
export function defaultExportIn(file: string, code: ClusterErrorCode, title: string): unknown {
  try {
    return exportsInNode(builtModule(file), file).default;
  } catch (error) {
    throw new ClusterError(code, `${title} cannot be loaded: ${oneLine(reasonOf(error))}`);
  }
}

/** Throws unless this host can run the system. */
export async function requireProgram({ title, wiring, program }: NodeSystem): Promise<void> {
  if (process.platform === "win32") throw new ClusterError("refused", "nodes need Linux or macOS; on Windows, run bft in WSL");
  if (wiring === "shared" && process.platform !== "linux")
    throw new ClusterError("refused", `nodes of ${title} need Linux, because only there a relay can see which node dials it`);
  if (program === undefined) return;
  const { version, accepts, advice } = program;
  const printed = await runProgram(...version).catch((error: unknown) => {
    throw new ClusterError("no-program", `${reasonOf(error)}; ${advice}`);
  });
  if (printed.search(accepts) >= 0) return;
  const found = oneLine(printed.split("\n")[0] ?? "");
  throw new ClusterError("no-program", `${version[0]} has the wrong version (${found}); ${advice}`);
}

/** Throws if the node's file refuses this value of `--app`. */
export async function requireApp(system: NodeSystem, app = system.defaultApp): Promise<void> {
  try {
    if (app !== undefined) await system.checkApp?.(app, runProgram);
  } catch (error) {
    throw new ClusterError("no-program", oneLine(reasonOf(error)), { cause: error });
  }
}

export function canRun(path: string): boolean {
  return fileOfProgram(path) !== null;
}

export function fileOfProgram(path: string): string | null {
  const folders = path.includes("/") ? ["."] : (process.env["PATH"] ?? "").split(delimiter);
  const isProgram = (file: string) => orNull(() => accessSync(file, constants.X_OK)) !== null && statSync(file).isFile();
  return folders.map((folder) => resolve(folder, path)).find(isProgram) ?? null;
}

/** Throws unless `path` can take the place of the system's own program. */
export async function requireOtherProgram(system: NodeSystem, path: string): Promise<void> {
  if (!canRun(path))
    throw new ClusterError("no-program", `${oneLine(path)} is no program that can be run; give its path, without arguments`);
  const { program } = system;
  if (program) await requireProgram({ ...system, program: { ...program, version: program.version.with(0, path) } });
  else await requireApp(system, path);
}

/** Returns the program's standard output or, if that is empty, its standard error. */
export function runProgram(...words: readonly string[]): Promise<string> {
  return runUnlessAborted(words);
}

export function runUnlessAborted([program = "", ...words]: readonly string[], signal?: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, words, { timeout: RUN_MS, killSignal: "SIGKILL", signal }, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout.trim() || stderr.trim());
      if (systemCode(error) === "ENOENT")
        return reject(new Error(`there is no program ${program}${program.includes("/") ? "" : " in the PATH"}`));
      if (systemCode(error) === "EACCES") return reject(new Error(`${program} is no program that can be run`));
      const why = (stderr.trim() || stdout.trim()).split("\n").at(-1) || String(error.signal ?? error.code);
      reject(new Error(`${oneLine([program, ...words].join(" "))} has failed: ${oneLine(why)}`));
    });
    child.stdin?.end();
  });
}
