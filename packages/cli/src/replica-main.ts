import { parseArgs } from "node:util";
import { runReplica } from "@bft/replica/process";
import { liesIn } from "./run/lies.ts";

// Each replica of `bft up` runs this program.
const { values } = parseArgs({ options: { dir: { type: "string" }, id: { type: "string" } } });

const dir = values.dir ?? ".bft";
void runReplica({ dir, id: Number(values.id), behaviour: liesIn(dir) });
