import type { Shard } from "@bft/testing/base/shard";
import { openFolder, runTest, type TestOptions } from "@bft/testing/pipeline/run-test";
import type { TestSubject } from "@bft/testing/pipeline/subject";
import type { Context } from "../command-line/command.ts";
import { announce } from "./announce.ts";
import { ProgressTicker } from "./progress.ts";

/** What to test. `name` is known even if `load` fails, so that the JUnit file can have the error. */
export interface TestTarget extends Pick<TestOptions, "budget" | "jobs"> {
  readonly name: string;
  readonly folder: string;
  load(): Promise<TestSubject>;
}

type Flags = Readonly<{
  seed: number | undefined;
  shard: Shard | undefined;
  budget: number | undefined;
  junit: string | undefined;
  "fail-if-short": boolean;
}>;

/** Connects the pipeline to the terminal and its signals, and prints the verdict. Returns the exit code. */
export function testAndAnnounce(target: TestTarget, flags: Flags, { output, signals, version }: Context): Promise<number> {
  const { seed = null, shard = null } = flags;
  return announce(target.name, flags.junit, output, async () => {
    const folder = openFolder(target.folder, shard);
    const subject = await target.load();
    // Until here, a signal ends the process at once. From here on, there are findings to lose.
    const stopping = new AbortController();
    const { first, stopped } = signals();
    void first.then(() => stopping.abort());
    using progress = new ProgressTicker();
    function onPulse(): void {
      if (stopped()) stopping.abort();
      progress.draw();
    }
    return await runTest(subject, {
      folder,
      budget: target.budget,
      typedBudgetMs: flags.budget,
      jobs: target.jobs,
      seed,
      shard,
      failsIfShort: flags["fail-if-short"],
      release: version,
      isInteractive: process.stdout.isTTY === true,
      signal: stopping.signal,
      onPulse,
      onWarning: (text) => output.warn(text),
      onProgress: (text) => progress.show(text),
    });
  });
}
