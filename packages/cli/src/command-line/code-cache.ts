// Runs a CommonJS file from the bytecode of an earlier run, which saves parsing and compiling it.
//
// V8 checks too little before it uses bytecode: it accepts that of another text of the same length, and can crash on
// that of another Node.js, or on a damaged file. So a cache begins with a line that names the Node.js program and has
// the checksums of the text and of the bytecode. Any difference means that the file is compiled as usual.

import { closeSync, fstatSync, mkdirSync, openSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createRequire, enableCompileCache } from "node:module";
import { basename, dirname, join } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";
import { atEnd } from "@bft/basics/at-end";

/** A cache only saves time, so no failure to read or write one matters. */
function attempt<T>(work: () => T): T | null {
  try {
    return work();
  } catch {
    return null;
  }
}

const isOurs = (path: string) => attempt(() => statSync(path).uid === process.getuid?.()) === true;

/** Beside the program if that belongs to the user, and else in the user's folder for caches. Null under sudo. */
function cacheFor(file: string): string | null {
  const name = basename(file, ".cjs");
  if (isOurs(dirname(file))) return join(dirname(file), `${name}.bytecode`);
  const { XDG_CACHE_HOME: caches, HOME: home = "" } = process.env;
  if (!isOurs(caches || home)) return null;
  return join(caches || join(home, ".cache"), "bft", `${crc32(file).toString(16)}-${name}.bytecode`);
}

function readCache(path: string, key: string): Buffer | null {
  const fd = openSync(path, "r");
  using _file = atEnd(() => closeSync(fd));
  // Bytecode runs with our rights, so it must come from us.
  if (fstatSync(fd).uid !== process.getuid?.()) return null;
  const bytes = readFileSync(fd);
  const end = bytes.indexOf("\n");
  const code = bytes.subarray(end + 1);
  return bytes.toString("utf8", 0, end) === `${key} ${crc32(code)}` ? code : null;
}

function writeCache(path: string, key: string, code: Buffer): void {
  const unfinished = `${path}.${process.pid}.bytecode`;
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  using _unfinished = atEnd(() => rmSync(unfinished, { force: true }));
  writeFileSync(unfinished, Buffer.concat([Buffer.from(`${key} ${crc32(code)}\n`), code]), { mode: 0o644 });
  renameSync(unfinished, path);
}

/**
 * Lets Node.js cache the modules that this process loads from now on; it makes the checks itself. Its usual folder is
 * in /tmp, where somebody else could have made it first.
 */
export function cacheModules(program: string): void {
  const path = cacheFor(program);
  if (path === null || process.env["NODE_COMPILE_CACHE"] || process.env["NODE_DISABLE_COMPILE_CACHE"]) return;
  attempt(() => mkdirSync(path, { recursive: true, mode: 0o700 }));
  if (isOurs(path)) enableCompileCache(path);
}

/** Most runs use none of these, and loading them would take milliseconds. */
const RARELY_USED = /^node:(?:assert|child_process|http2?|perf_hooks|readline|stream\/promises|v8|worker_threads)$/;

/** The bundler reads an imported name from the module at each use, so the module can be loaded that late. */
function lazyRequire(file: string): (id: string) => unknown {
  const require = createRequire(file);
  return (id) => (RARELY_USED.test(id) ? new Proxy({}, { get: (_, name) => require(id)[name] }) : require(id));
}

/** @param file must contain no `import()` */
export function runCached(file: string): void {
  const text = readFileSync(file);
  const { size, mtimeMs } = statSync(process.execPath);
  const key = `${process.version} ${process.arch} ${size} ${mtimeMs} ${crc32(text)}`;
  const path = cacheFor(file);
  const cachedData = path === null ? null : attempt(() => readCache(path, key));
  const source = `(function (require, module, exports, __filename) {${text.toString()}\n})`;
  const script = new Script(source, { filename: file, ...(cachedData && { cachedData }) });
  if (path !== null && (cachedData === null || script.cachedDataRejected))
    // After a failure, the functions of the usual path would be missing.
    process.once("exit", (code) => code === 0 && attempt(() => writeCache(path, key, script.createCachedData())));
  const module = { exports: {} };
  script.runInThisContext()(lazyRequire(file), module, module.exports, file);
}
