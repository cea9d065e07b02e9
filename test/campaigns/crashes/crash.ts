import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { argv, env, pid } from "node:process";
import { copyTo, momentOf } from "./moments.ts";
import { changesIn, filesIn, isAmong, isChosen, kindOf, type Plan } from "./plan.ts";
import { HOME, isAsleep, processesOf, REPLICA, replicaOf, signal } from "./processes.ts";

/**
 * Preloaded into the processes of `bft`, which themselves stay as they are. It ends a process with SIGKILL just before one of its changes
 * to the disk. A change creates, renames, replaces or removes a name.
 */
const { appendFileSync, closeSync, existsSync, openSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync } = fs;
const home = env[HOME] ?? "";
const files = filesIn(home);
const replica = replicaOf(
  argv,
  [`${REPLICA}=${env[REPLICA] ?? ""}`].filter((each) => !each.endsWith("=")),
);
const actor = replica === null ? "command" : `${existsSync(files.plan) ? "n" : "r"}${replica}`;

/** No replica concludes from these what it is: traces, locks and sockets. */
const IGNORED =
  /\/(trace|recording|history|evidence|clients|lies)(\/|$)|process\.json|replica\.log|\.sock|\/sockets$|start\.json|down-asked|collecting\.json|clock\.json/;
/** How long the replicas must have changed nothing before the command goes on. */
const QUIET_MS = 250;
const LOOK_MS = 25;

let plan: Plan | null = null;
let writes = 0;
/** A function of Node.js can call another one. */
let isInside = false;
/** When we last changed something, and how much was in the list of changes then. */
let known = { atMs: 0, size: 0 };

function before(name: string, path: string, to?: string): void {
  if (isInside || !path.startsWith(`${home}/`) || IGNORED.test(to ?? path)) return;
  isInside = true;
  try {
    if (plan === null && existsSync(files.plan)) plan = JSON.parse(readFileSync(files.plan, "utf8")) as Plan;
    if (plan === null || !isChange(name, path)) return;
    const paths = to === undefined ? [path] : [path, to];
    const text = `${name} ${paths.map((each) => each.slice(home.length + 1)).join(" -> ")}`;
    if (actor === "command" && plan.kill !== "command") letReplicasGoFirst();
    if (plan.kill === null) copyDisk(text);
    else appendFileSync(files.changes, `${actor}\t${text}\n`);
    known = { atMs: performance.now(), size: sizeOfChanges() };
    if (plan.kill !== null && isAmong(actor, plan.victims) && isChosen(plan, text)) end(plan.kill, text);
  } finally {
    isInside = false;
  }
}

/** Existing folders are not created, and missing files not removed. */
function isChange(name: string, path: string): boolean {
  if (name === "mkdir") return !existsSync(path);
  if (name === "rmdir") return existsSync(path) && readdirSync(path).length === 0;
  return !["rm", "unlink"].includes(name) || existsSync(path);
}

/**
 * When the members change, the command and the replicas do the same work, and whoever comes late has less to do. So the command waits until
 * the others are done, unless it is the one that must end.
 */
function letReplicasGoFirst(): void {
  if (known.size === sizeOfChanges() && performance.now() < known.atMs + QUIET_MS) return;
  for (let last = -1; last !== sizeOfChanges();) {
    last = sizeOfChanges();
    let busy = processesOf(home).filter((each) => each.pid !== pid);
    for (let ms = 0; ms < QUIET_MS || busy.length > 0; ms += LOOK_MS) {
      wait(LOOK_MS);
      busy = busy.filter((each) => !isAsleep(each.pid));
    }
  }
}

function sizeOfChanges(): number {
  return existsSync(files.changes) ? statSync(files.changes).size : 0;
}

/** Before the first change of each kind, copies everything. Meanwhile, all other processes stand still. */
function copyDisk(text: string): void {
  const lock = `${files.changes}.lock`;
  while (!canCreate(lock)) wait(1);
  const earlier = changesIn(files.changes);
  if (!earlier.some((each) => kindOf(each.text) === kindOf(text))) {
    const others = processesOf(home).filter((each) => each.pid !== pid);
    for (const each of others) signal(each.pid, "SIGSTOP");
    copyTo(momentOf(home, earlier.length), home);
    for (const each of others) signal(each.pid, "SIGCONT");
  }
  appendFileSync(files.changes, `${actor}\t${text}\n`);
  rmSync(lock);
}

function end(kill: NonNullable<Plan["kill"]>, text: string): void {
  if (kill === "one" && !canCreate(`${files.crashes}.first`)) return;
  appendFileSync(files.crashes, `${actor}\t${text}\t${pid}\n`);
  signal(pid, "SIGKILL");
  for (;;);
}

function canCreate(file: string): boolean {
  try {
    closeSync(openSync(file, "wx"));
    return true;
  } catch {
    return false;
  }
}

function wait(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

type Patched = Record<string, (...args: unknown[]) => unknown>;

/** @param pathsOf returns the path that changes, or the old and the new one, or nothing if this call changes no name */
function watch(module: Patched, name: string, pathsOf: (args: readonly unknown[]) => readonly unknown[]): void {
  const real = module[name];
  if (real === undefined) throw new Error(`Node.js has no function ${name}`);
  module[name] = function (this: unknown, ...args: unknown[]): unknown {
    const [path, to] = pathsOf(args);
    if (typeof path === "string") before(name.replace(/Sync$/, ""), path, typeof to === "string" ? to : undefined);
    const wasInside = isInside;
    isInside = true;
    try {
      return real.apply(this, args);
    } finally {
      isInside = wasInside;
    }
  };
}

for (const [suffix, module] of [
  ["Sync", fs],
  ["", fs.promises],
] as const) {
  const patched = module as unknown as Patched;
  for (const name of ["mkdir", "writeFile", "rm", "rmdir", "unlink", "truncate"])
    watch(patched, name + suffix, ([path]) => [path]);
  for (const name of ["symlink", "link", "copyFile"]) watch(patched, name + suffix, ([, path]) => [path]);
  watch(patched, `rename${suffix}`, ([from, to]) => [from, to]);
  watch(patched, `open${suffix}`, ([path, flags]) => (typeof flags === "string" && /^[wa]/.test(flags) ? [path] : []));
}
watch(fs as unknown as Patched, "writeSync", ([file]) => {
  if (isInside || typeof file !== "number" || !existsSync(files.plan)) return [];
  plan ??= JSON.parse(readFileSync(files.plan, "utf8")) as Plan;
  const path = plan.countsWrites ? readlinkSync(`/proc/self/fd/${file}`) : "";
  if (!/\.log$/.test(path) || IGNORED.test(path)) return [];
  // The first write and the second one are of different kinds.
  writes += 1;
  before(`write${"+".repeat(writes)}`, path);
  return [];
});
syncBuiltinESMExports();
