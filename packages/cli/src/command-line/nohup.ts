import { constants, readFileSync } from "node:fs";
import { isatty } from "node:tty";

/** The launcher `./bft` sets this variable if SIGHUP is ignored. */
export const NOHUP = "BFT_NOHUP";

/** Node.js resets ignored signals before it runs any script, so only the traces of `nohup` are left. */
export function isUnderNohup(): boolean {
  if ([0, 1, 2].some(isatty)) return false;
  return process.env[NOHUP] !== undefined || hasUnreadableInput();
}

/** GNU's `nohup` replaces a terminal's input by /dev/null, which it opens only for writing. */
function hasUnreadableInput(): boolean {
  try {
    const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(readFileSync("/proc/self/fdinfo/0", "utf8")) ?? [];
    return (Number.parseInt(flags, 8) & constants.O_WRONLY) !== 0;
  } catch {
    return false;
  }
}
