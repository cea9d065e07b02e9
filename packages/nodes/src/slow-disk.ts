import { spawnSync } from "node:child_process";
import { readdirSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { orNull } from "@bft/basics/errors";
import { distinct, range } from "@bft/core";
import { oneLine } from "./answers.ts";

// strace delays a program's writes. It starts the program itself, because attaching to one would often need root.

/** Sockets have none of these calls. Some processors lack those with a question mark. */
const FILE_CALLS = "pwrite64,pwritev,fsync,fdatasync,ftruncate,?rename,?renameat,renameat2";
/** With -D, the program keeps its process id. With --seccomp-bpf, its other calls keep their speed. */
const STRACE = "strace -D -f --seccomp-bpf -I never -qqq -y -s 0 -e signal=none -A".split(" ");
const TEMPORARY_ENDINGS = [".tmp", ".temp", ".new", ".next"];
const NEXT_NUMBERS = 64;
const FIRST_NUMBERS = 16;
/** All paths must fit into one command line. */
const PATH_BYTES_MAX = 500_000;
const TRY_MS = 20_000;

/** A slow disk. strace lists each delayed call in the file `trace`, before the delay. */
export interface SlowDisk {
  readonly delayMs: number;
  readonly trace: string;
  /** Only by these paths can strace tell a `write` to a file from one to a socket. Without any, `write` stays fast. */
  readonly paths: readonly string[];
}

/** The words to put before a command. */
export function slowDiskWords({ delayMs, trace, paths }: SlowDisk): readonly string[] {
  const calls = paths.length === 0 ? FILE_CALLS : `write,writev,${FILE_CALLS}`;
  const delay = ["-e", `trace=${calls}`, "-e", `inject=${calls}:delay_enter=${Math.round(delayMs * 1000)}`];
  return [...STRACE, "-o", trace, ...delay, ...paths.map((path) => `-P${path}`), "--"];
}

let isPossible = false;

/** Null if this host can slow a disk. */
export function whyNoSlowDisk(): string | null {
  if (isPossible) return null;
  if (process.platform !== "linux") return "a slow disk needs Linux and strace";
  const [program = "", ...words] = slowDiskWords({ delayMs: 1, trace: "/dev/null", paths: [] });
  const { pid, stdout, stderr } = spawnSync(program, [...words, "cat", "/proc/self/status"], { timeout: TRY_MS });
  if (!pid) return "a slow disk needs the program strace; install it, such as with: apt install strace";
  isPossible = isTraced(String(stdout));
  return isPossible ? null : `a slow disk needs strace 5.6 or later, and the right to use it (${oneLine(String(stderr))})`;
}

/** @param status the text of /proc/<pid>/status */
export function isTraced(status: string): boolean {
  return /^TracerPid:\s*[1-9]/m.test(status);
}

/** Adds the names that a program is likely to write next: 000013.log after 000012.log, and state.tmp beside state. */
export function withLikelyNames(names: readonly string[]): readonly string[] {
  const series = new Map<string, string[]>();
  for (const name of names.toSorted(new Intl.Collator("en", { numeric: true }).compare)) {
    const [, before, digits, after] = /^(.*?)(\d+)([^\d/]*)$/s.exec(name) ?? [];
    if (digits === undefined) continue;
    const numbers = [...range(NEXT_NUMBERS, Number(digits)), ...range(FIRST_NUMBERS)];
    const width = digits.startsWith("0") ? digits.length : 1;
    const next = numbers.map((number) => `${before}${String(number).padStart(width, "0")}${after}`);
    series.set(`${before}*${after}`, next);
  }
  const single = names.filter((name) => !/\d[^/]*$/.test(name));
  const temporary = single.flatMap((name) => TEMPORARY_ENDINGS.map((ending) => name + ending));
  return distinct([...single, ...[...series.values()].flat(), ...names, ...temporary]);
}

/** The paths that a node might write in `dir`. It might have been wiped, so the files of its peers count too. */
export function likelyPaths(dir: string, peers: readonly string[]): readonly string[] {
  const namesBelow = (folder: string) => orNull(() => readdirSync(folder, { recursive: true, encoding: "utf8" })) ?? [];
  const real = realpathSync(dir);
  const paths = [real];
  let bytes = 0;
  for (const name of distinct([...withLikelyNames(namesBelow(dir)), ...withLikelyNames(peers.flatMap(namesBelow))])) {
    const path = join(real, name);
    bytes += Buffer.byteLength(path);
    if (bytes <= PATH_BYTES_MAX) paths.push(path);
  }
  return paths;
}

/** The file that a line of the trace names, relative to the folder of its node or replica. */
export function fileWrittenIn(line: string): string | null {
  return /^.*\/replica-\d+\/(?:node\/|(?!node[>"]))([^>"]+)/.exec(line)?.[1] ?? null;
}
