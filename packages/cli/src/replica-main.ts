import { createRequire } from "node:module";
import { cacheModules } from "./command-line/code-cache.ts";

// Each replica of `bft up` runs this program. It is apart from replica.ts, so that Node.js can cache that file's code.
cacheModules(__filename);
createRequire(__filename)("./replica.cjs");
