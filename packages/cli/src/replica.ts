import { flushCompileCache } from "node:module";
import { parseArgs } from "node:util";
import { runReplica } from "@bft/replica/process";
import { liesIn } from "./run/lies.ts";

// replica-main.ts loads this file.
const { values } = parseArgs({ options: { dir: { type: "string" }, id: { type: "string" } } });

const dir = values.dir ?? ".bft";
// Node.js would write its cache only at the exit, which a killed replica never reaches.
void runReplica({ dir, id: Number(values.id), behaviour: liesIn(dir) }).then(flushCompileCache);
