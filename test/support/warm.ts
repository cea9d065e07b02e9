import { type ChildProcess, fork, type StdioOptions } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { plainEnvironment } from "./environment.ts";
import type { CommandResult, Order } from "./warm-program.ts";

/** These commands end by themselves, and leave nothing behind in their process that a later command could notice. */
const SHORT = [
  "backup",
  "bench",
  "byzantine",
  "check",
  "client",
  "compare",
  "down",
  "evidence",
  "explain",
  "grade",
  "grow",
  "heal",
  "kill",
  "link",
  "new",
  "partition",
  "pause",
  "play",
  "replace",
  "replay",
  "restart",
  "restore",
  "resume",
  "scenario",
  "service",
  "shrink",
  "sim",
  "status",
  "submit",
  "trace",
  "up",
];

/**
 * .mocharc.cjs sets these options, so that V8 optimizes functions later. That helps the simulator, but slows down the start of a
 * process, because Node.js then cannot use its own cached code.
 */
export const LATE_OPTIMIZATION = process.execArgv.filter((arg) => /^--(?:interrupt-budget|invocation-count)/.test(arg));

/** Transcripts can name the user's modules. */
const isOwnFile = (name: string) => /\.(?:js|ts|yaml|txt)$/.test(name);

interface Warm {
  readonly child: ChildProcess;
  /** The folder whose files the commands have used, or null if they have used none. */
  readonly folder: string | null;
  /** The text of each file in this folder. */
  readonly files: ReadonlyMap<string, string>;
}

/** The processes that run the commands, while they are idle: one for commands that name a user's file, and one for all others. */
const idle = new Map<boolean, Warm>();

/** `bft up` runs until it is stopped, unless it detaches. */
export function canBeWarm(args: readonly string[]): boolean {
  const [command = ""] = args;
  return SHORT.includes(command) && (command !== "up" || args.includes("--detach"));
}

/** Runs a command in a process that has already run others. This needs a fraction of the processor time of a new process. */
export async function runWarm(order: Order): Promise<CommandResult> {
  const isOwn = order.args.some(isOwnFile);
  const warm = take(isOwn, order.cwd);
  const { child } = warm;
  child.ref();
  child.channel?.ref();
  child.send(order);
  const [result] = (await Promise.race([
    once(child, "message"),
    once(child, "exit").then(([code]) => Promise.reject(new Error(`bft ${order.args.join(" ")} ended its process (${code})`))),
  ])) as [CommandResult];
  child.removeAllListeners();
  child.unref();
  child.channel?.unref();
  if (idle.has(isOwn)) child.disconnect();
  else idle.set(isOwn, warm);
  return result;
}

/** Returns a process for a command. A process keeps the user's code that it has loaded, so it is used again only if the files are still the same. */
function take(isOwn: boolean, cwd: string): Warm {
  const folder = isOwn ? cwd : null;
  const files = isOwn ? filesIn(cwd) : new Map<string, string>();
  const known = idle.get(isOwn);
  idle.delete(isOwn);
  if (known?.folder === folder && [...known.files].every(([name, text]) => files.get(name) === text)) return { ...known, files };
  known?.child.disconnect();
  const program = fileURLToPath(new URL("warm-program.ts", import.meta.url));
  const stdio: StdioOptions = ["ignore", "ignore", "inherit", "ipc"];
  // After Ctrl+C, a soak still needs this process to stop its cluster. It ends with its parent.
  return { child: fork(program, { execArgv: LATE_OPTIMIZATION, env: plainEnvironment(), stdio, detached: true }), folder, files };
}

function filesIn(folder: string): ReadonlyMap<string, string> {
  const names = readdirSync(folder).filter(isOwnFile);
  return new Map(names.map((name) => [name, readFileSync(join(folder, name), "utf8")]));
}
