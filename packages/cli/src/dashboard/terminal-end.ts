import { isatty } from "node:tty";

const LOOK_EVERY_MS = 500;

/**
 * Waits for `end`, but only as long as the output's terminal exists.
 * A task runner can swallow SIGHUP, and an idle dashboard has no write that could fail.
 */
export async function whileTerminalLasts(end: Promise<unknown>): Promise<void> {
  if (!process.stdout.isTTY) return void (await end);
  // Reading from a closed terminal fails, and so does leaving its raw mode.
  process.stdin.on("error", () => {});
  let looking: NodeJS.Timeout | undefined;
  const closed = new Promise<void>((resolve) => {
    looking = setInterval(() => {
      if (!isatty(process.stdout.fd)) resolve();
    }, LOOK_EVERY_MS);
  });
  await Promise.race([end, closed]).finally(() => clearInterval(looking));
}
