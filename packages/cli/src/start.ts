import { isUnderNohup, NOHUP } from "./command-line/nohup.js";
import { acceptSupervisor, SUPERVISED } from "./command-line/supervised.js";
import { needsSupervisor, supervise } from "./command-line/supervisor.js";

// bin/bft.js runs this program. It loads little, because a supervisor needs none of the commands.
const argv = process.argv.slice(2);
// The bundler works only with its own binary, and not with the one that another tool has chosen.
delete process.env["ESBUILD_BINARY_PATH"];
const isSupervised = process.env[SUPERVISED] !== undefined && process.send !== undefined;
if (isSupervised) acceptSupervisor();
const duties = { watchesCode: needsSupervisor(argv), ignoresHangUp: isUnderNohup() };
delete process.env[NOHUP];
if (!isSupervised && (duties.watchesCode || duties.ignoresHangUp)) await supervise(duties, argv.includes("--json"));
else await import("./main.js");
