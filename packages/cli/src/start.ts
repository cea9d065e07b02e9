import { join } from "node:path";
import { acceptSupervisor, SUPERVISED } from "@bft/modules/supervised";
import { cacheModules, runCached } from "./command-line/code-cache.ts";
import { isUnderNohup, NOHUP } from "./command-line/nohup.ts";
import { needsSupervisor, supervise } from "./command-line/supervisor.ts";

// bin/bft.js runs this program, as CommonJS. It loads little, because a supervisor needs none of the commands.
const argv = process.argv.slice(2);
// The bundler works only with its own binary, and not with the one that another tool has chosen.
delete process.env["ESBUILD_BINARY_PATH"];
const isSupervised = process.env[SUPERVISED] !== undefined && process.send !== undefined;
if (isSupervised) acceptSupervisor();
const duties = { watchesCode: needsSupervisor(argv), ignoresHangUp: isUnderNohup() };
delete process.env[NOHUP];
const quick = quickProgramFor(argv);
if (!isSupervised && (duties.watchesCode || duties.ignoresHangUp)) void supervise(duties, argv.includes("--json"));
else if (quick !== null) runCached(join(__dirname, "quick", `${quick}.cjs`));
else {
  cacheModules(__filename);
  void import("./main.ts");
}

/**
 * People wait for these commands again and again, so each has a program of its own in quick/
 * (docs/design/repository.md#the-build).
 */
function quickProgramFor([first, ...others]: readonly string[]): string | null {
  if (first === "--help") return others.length === 0 ? "help" : null;
  const wantsHelp = others.includes("--help") || others.includes("-h");
  return (first === "submit" || first === "status") && !wantsHelp ? first : null;
}
