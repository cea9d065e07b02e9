// Keeps the folder of a failed test, because its logs are the evidence. A test closes its lab before Mocha knows the result,
// often in a `finally` block. So the folder stays until the next root hook, which deletes it unless something has failed
// since the folder was made.
import { rmSync } from "node:fs";
import type { Runnable, Suite } from "mocha";

/** Null outside Mocha, as in a benchmark. */
let root: Suite | null = null;
const released: { readonly dir: string; readonly failuresBefore: number }[] = [];

const HOOKS = ["beforeAll", "beforeEach", "afterEach", "afterAll"];

function failuresIn(suite: Suite | null): number {
  if (suite === null) return 0;
  const hooks: Runnable[] = HOOKS.flatMap((name) => Object(suite).getHooks(name));
  const own = [...suite.tests, ...hooks].filter((each) => each.state === "failed").length;
  return suite.suites.reduce((sum, inner) => sum + failuresIn(inner), own);
}

const remove = (dir: string) => rmSync(dir, { recursive: true, force: true });

/** After a failure, a clean-up can wait for something that the test never did. It must not use Mocha's long timeout. */
const CLEAN_UP_AFTER_FAILURE_MS = 20_000;

function hurryAfterFailure(suite: Suite): void {
  const cleanUps: Runnable[] = ["afterEach", "afterAll"].flatMap((name) => Object(suite).getHooks(name));
  for (const hook of cleanUps) {
    const run = hook.run.bind(hook);
    hook.run = (done) => {
      if (failuresIn(root) > 0) hook.timeout(CLEAN_UP_AFTER_FAILURE_MS);
      run(done);
    };
  }
  suite.suites.forEach(hurryAfterFailure);
}

export function watchFailures(suite: Suite | null): void {
  root = suite;
  if (suite !== null) hurryAfterFailure(suite);
}

/** Returns a function to call when the test no longer needs this new folder. */
export function keepOnFailure(dir: string): () => void {
  const failuresBefore = failuresIn(root);
  return () => (root === null ? remove(dir) : void released.push({ dir, failuresBefore }));
}

export function removeReleasedFolders(): void {
  for (const { dir, failuresBefore } of released.splice(0))
    if (failuresIn(root) === failuresBefore) remove(dir);
    else process.stderr.write(`the folder of a failed test is kept: ${dir}\n`);
}
