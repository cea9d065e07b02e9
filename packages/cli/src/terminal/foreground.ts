import { execFileSync } from "node:child_process";
import { orNull } from "@bft/basics/errors";
import { statOf } from "@bft/basics/proc";

/** True after `bft up &` in an interactive shell. The terminal then belongs to another process group. */
export function isInBackground(): boolean {
  const stat = statOf("self");
  const [own, foreground = 0] = stat === null ? groupsFromPs().map(Number) : [stat.group, stat.foregroundGroup];
  // Without a controlling terminal, no group is in the foreground.
  return foreground > 0 && foreground !== own;
}

function groupsFromPs(): readonly string[] {
  const words = ["-o", "pgid=", "-o", "tpgid=", "-p", String(process.pid)];
  return orNull(() => execFileSync("ps", words, { encoding: "utf8", stdio: "pipe" }).trim().split(/\s+/)) ?? [];
}
