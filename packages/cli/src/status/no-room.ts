import { statfsSync } from "node:fs";
import { orNull } from "@bft/basics/errors";
import { whyNoThreads } from "@bft/replica";

/** A replica that starts creates about this many files. */
const FILES_PER_START = 8;

/** Says why the replicas that are down could not start, if the machine is the cause. */
export function whyNoRoom(dir: string, down: number): string | null {
  const disk = orNull(() => statfsSync(dir));
  if (disk !== null && disk.files > 0 && disk.ffree < FILES_PER_START)
    return `the disk of ${dir} has no room for more files (inodes; see df -i), so replicas can't go on; delete some files`;
  return down === 0 ? null : whyNoThreads(down);
}
