import { setTimeout } from "node:timers/promises";
import { run } from "./child.ts";
import { packageNames } from "./paths.ts";
import { say } from "./say.ts";
import { marksOf } from "./sources.ts";

const POLL_MS = 500;

/** Null if a folder has vanished meanwhile, as during a checkout. */
function marks() {
  try {
    return marksOf(["test", "bench", ...packageNames.map((name) => `packages/${name}/test`)]);
  } catch {
    return null;
  }
}

/** Runs Node.js now, and again after each change of a source or a test, until a signal ends this process. */
export async function watch(args: readonly string[]): Promise<never> {
  for (;;) {
    const before = marks();
    await run(process.execPath, args, { cwd: process.cwd() });
    say("waiting for a change; Ctrl+C ends this");
    while (marks() === before) await setTimeout(POLL_MS);
  }
}
