import { expect } from "chai";
import { quotaOfCores } from "../src/cores.ts";

function quotaWith(groups: string | null, files: Readonly<Record<string, string>>): number {
  return quotaOfCores((file) => (file === "/proc/self/cgroup" ? groups : (files[file.replace("/sys/fs/cgroup/", "")] ?? null)));
}

describe("the quota of cores", () => {
  it("is the lowest of a group and its parents in cgroup v2", () => {
    const files = { "a/b/c/cpu.max": "max 100000\n", "a/b/cpu.max": "400000 100000\n", "a/cpu.max": "150000 100000\n" };
    expect(quotaWith("0::/a/b/c\n", files)).to.equal(1.5);
  });

  it("is found in cgroup v1, although a container has its group as the root", () => {
    const files = { "cpu,cpuacct/cpu.cfs_quota_us": "100000\n", "cpu,cpuacct/cpu.cfs_period_us": "50000\n" };
    expect(quotaWith("5:cpuset:/\n4:cpu,cpuacct:/docker/1f\n0::/\n", files)).to.equal(2);
  });

  it("is infinite without a limit, and without cgroups", () => {
    const files = { "cpu/cpu.cfs_quota_us": "-1\n", "cpu/cpu.cfs_period_us": "100000\n" };
    for (const groups of ["1:cpu:/\n", null]) expect(quotaWith(groups, files)).to.equal(Number.POSITIVE_INFINITY);
  });
});
