// @ts-check
// Starts replica.cjs from V8's bytecode, which saves a quarter of the time. The build calls this file once with --precompile.
const { createHash } = require("node:crypto");
const { existsSync, readFileSync, statSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");
const { Script } = require("node:vm");

const filename = join(__dirname, "replica.cjs");
const bytes = readFileSync(filename);
const source = `(function (require, __filename, __dirname) {${bytes}\n})`;
// V8's own check is too weak: it accepts another text of the same length, and crashes on the bytecode of a similar Node.js.
const { size, mtimeMs } = statSync(process.execPath);
const origin = createHash("sha256").update(`${process.execPath} ${process.version} ${size} ${mtimeMs}`).update(bytes);
const bytecode = join(__dirname, `replica-${origin.digest("hex").slice(0, 16)}.bin`);

if (process.argv[2] === "--precompile") {
  const { setFlagsFromString } = require("node:v8");
  // By default, V8 compiles a function only at its first call.
  setFlagsFromString("--no-lazy");
  const script = new Script(source, { filename });
  setFlagsFromString("--lazy");
  writeFileSync(bytecode, script.createCachedData());
} else {
  const cached = existsSync(bytecode) ? { cachedData: readFileSync(bytecode) } : {};
  new Script(source, { filename, ...cached }).runInThisContext()(require, filename, __dirname);
}
