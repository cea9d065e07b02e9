import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { posix } from "node:path";
import { orNull } from "@bft/basics/errors";

/** Gives the text of a file, or null. */
type Read = (file: string) => string | null;

const CGROUPS = "/sys/fs/cgroup";

/** How many threads can work at once. A container can have a quota below the cores of its host. */
export function usableCores(): number {
  const quota = quotaOfCores((file) => orNull(() => readFileSync(file, "utf8")));
  return Math.max(1, Math.min(availableParallelism(), Math.floor(quota)));
}

/** The lowest quota of this process's cgroups and their parents. Infinite if there is none. */
export function quotaOfCores(read: Read): number {
  const memberships = [...(read("/proc/self/cgroup") ?? "").matchAll(/^\d+:([^:\n]*):(\/.*)$/gm)];
  const quotas = memberships.flatMap(([, controllers = "", group = "/"]) => {
    const groups = withParents(group);
    if (controllers === "") return groups.map((each) => quotaOfVersion2(posix.join(CGROUPS, each), read));
    const mounts = controllers.split(",").includes("cpu") ? [controllers, "cpu"] : [];
    return mounts.flatMap((mount) => groups.map((each) => quotaOfVersion1(posix.join(CGROUPS, mount, each), read)));
  });
  // Without a quota, the files say "max" or -1.
  return Math.min(...quotas.filter((quota) => quota > 0));
}

/** A container can have its own group mounted as the root, although it knows the host's name for that group. */
function withParents(group: string): readonly string[] {
  const parent = posix.dirname(group);
  return parent === group ? [group] : [group, ...withParents(parent)];
}

function quotaOfVersion1(folder: string, read: Read): number {
  return Number(read(posix.join(folder, "cpu.cfs_quota_us"))) / Number(read(posix.join(folder, "cpu.cfs_period_us")));
}

function quotaOfVersion2(folder: string, read: Read): number {
  const [quota, period] = read(posix.join(folder, "cpu.max"))?.split(" ") ?? [];
  return Number(quota) / Number(period);
}
