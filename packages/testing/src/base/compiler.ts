import { setFlagsFromString } from "node:v8";

/**
 * In the first seconds of a search, V8's optimizing compiler needs as much CPU time as the search itself,
 * and most of that goes into inlining. With this flag, it inlines only tiny functions, in all threads.
 * Only measured with Node 20, which has no second, quicker compiler.
 */
export function compileLess(): void {
  if (Number.parseInt(process.versions.node, 10) < 22) setFlagsFromString("--max-inlined-bytecode-size-cumulative=0");
}
