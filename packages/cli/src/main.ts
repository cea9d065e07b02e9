import { userInfo } from "node:os";
import { fileURLToPath } from "node:url";
import { Config, Errors, run } from "@oclif/core";
import { explainError } from "./command-line/explain-error.js";
import { writeError } from "./command-line/output.js";
import { refusePastedSigns } from "./command-line/pasted.js";
import { rowsFor } from "./terminal/rows.js";

let argv = process.argv.slice(2);
if (argv[0] === "help") argv = [...argv.slice(1), "--help"];
else if (/^(version|-v|-V)$/.test(argv[0] ?? "")) argv = ["--version"];
const end = argv.indexOf("--");
argv = argv.map((word, index) => (word === "-h" && (end === -1 || index < end) ? "--help" : word));
/** Like oclif, this ignores a `--json` after `--`. */
const wantsJson = argv.slice(0, end === -1 ? argv.length : end).includes("--json");

function report(error: unknown, commands: readonly string[]): number {
  // A command that calls `this.exit(n)` has already printed its message.
  if (error instanceof Errors.ExitError) return error.oclif.exit ?? 0;
  const { code, message, exitCode } = explainError(error, { argv, commands });
  if (wantsJson) process.stdout.write(rowsFor(process.stdout, `${JSON.stringify({ error: { code, message } })}\n`));
  else writeError(message);
  if (process.env["DEBUG"] === "1" && error instanceof Error) process.stderr.write(`${error.stack}\n`);
  return exitCode;
}

// The output can close early, for example because of `| head`. This is not an error.
for (const stream of [process.stdout, process.stderr]) {
  stream.removeAllListeners("error");
  stream.on("error", () => {});
}
process.on("uncaughtException", (error) => process.exit(report(error, [])));

try {
  userInfo();
} catch {
  // Containers often run as a user that is not in /etc/passwd, and oclif needs the user's shell and home.
  process.env["SHELL"] ||= "/bin/sh";
  process.env["HOME"] ||= "/";
}
const config = await Config.load(fileURLToPath(import.meta.url));
try {
  refusePastedSigns(argv);
  await run(argv, config);
} catch (error) {
  process.exitCode = report(error, config.commandIDs);
}
// Flush with an empty write. oclif's `flush` would wait forever if the output has closed early.
await Promise.all([process.stdout, process.stderr].map((stream) => new Promise((resolve) => stream.write("", resolve))));
// Do not wait for anything that is still open, such as a connection to an unresponsive replica.
process.exit();
