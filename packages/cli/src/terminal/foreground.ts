import { execFileSync } from "node:child_process";
import { orNull } from "@bft/basics/errors";
import { textIfThere } from "@bft/basics/files";

/** True after `bft up &` in an interactive shell. The terminal then belongs to another process group. */
export function isInBackground(): boolean {
  const [own, foreground = 0] = (groupsOnLinux() ?? groupsFromPs()).map(Number);
  // Without a controlling terminal, no group is in the foreground.
  return foreground > 0 && foreground !== own;
}

/** Fields 5 and 8 of proc(5). They follow the command's name, which is in parentheses, and can contain anything. */
function groupsOnLinux(): readonly (string | undefined)[] | null {
  const stat = textIfThere("/proc/self/stat");
  const fields = stat?.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fields === undefined ? null : [fields[2], fields[5]];
}

function groupsFromPs(): readonly string[] {
  const words = ["-o", "pgid=", "-o", "tpgid=", "-p", String(process.pid)];
  return orNull(() => execFileSync("ps", words, { encoding: "utf8", stdio: "pipe" }).trim().split(/\s+/)) ?? [];
}
