import { parseArgs } from "node:util";
import { runSupervisor } from "@bft/nodes/supervisor";

// `bft up --node` runs this program, which runs the nodes and their relays.
const { values } = parseArgs({ options: { dir: { type: "string" } } });

await runSupervisor(values.dir ?? ".bft");
