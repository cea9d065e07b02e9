import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ClusterPaths, killReplica, loadCluster, type SubmitOutcome } from "@bft/replica";
import { type Lab, until } from "../../support/lab.ts";
import { damageReplica } from "./damage.ts";
import type { Step } from "./plan.ts";
import type { SmallDisk } from "./small-disk.ts";

/** The library of Debian's package libfaketime, if it is installed. */
const LIBRARY = ["x86_64", "aarch64"]
  .map((machine) => `/usr/lib/${machine}-linux-gnu/faketime/libfaketimeMT.so.1`)
  .find((path) => existsSync(path));

export const canStepClocks = LIBRARY !== undefined;

/** @throws Error if the step fails or a client gets a wrong answer */
export async function carryOut(lab: Lab, disk: SmallDisk | null, step: Step): Promise<void> {
  const { cluster } = lab;
  switch (step.kind) {
    case "bft":
      return step.clock === true ? withClock(lab, () => command(lab, step.args)) : command(lab, step.args);
    case "kill-all": {
      const { replicas } = await loadCluster(cluster);
      return void (await Promise.all(replicas.map(({ id }) => killReplica(cluster, id))));
    }
    case "damage": {
      const folder = lab.logFolder(step.replica);
      await until("the replica has saved a state", () => existsSync(join(folder, "state")));
      await killReplica(cluster, step.replica);
      return damageReplica(folder, step.what, step.how, step.seed);
    }
    case "fill-disk":
      return disk?.fill();
    case "free-disk":
      return disk?.free();
    case "set-clock":
      // The offset from the real clock. libfaketime reads this file again at least once per second.
      return writeFileSync(clockFile(lab), `${step.seconds < 0 ? "" : "+"}${step.seconds}\n`);
    case "open-account": {
      const operation = `open ${step.name} ${step.amount}`;
      const { code, stdout, stderr } = await withClock(lab, () => lab.run("submit", "--json", "--timeout", "30s", operation));
      if (code !== 0) throw new Error(`"${operation}" was not answered: ${stdout}${stderr}`);
      const { results } = JSON.parse(stdout) as SubmitOutcome;
      if (results[0]?.value !== String(step.amount))
        throw new Error(`"${operation}" was answered ${results[0]?.value}: that is the answer to another request`);
      return;
    }
  }
}

async function command(lab: Lab, args: readonly string[]): Promise<void> {
  const { code, stderr } = await lab.run(...args);
  if (code !== 0) throw new Error(`bft ${args.join(" ")} failed with exit code ${code}: ${stderr}`);
}

/** Deletes the damaged files that a replica has set aside, as an operator would do after looking at them. */
export function clearDamage(dir: string, replica: number): void {
  rmSync(join(new ClusterPaths(dir).replica(replica), "damaged"), { recursive: true, force: true });
}

async function withClock<T>(lab: Lab, work: () => Promise<T>): Promise<T> {
  const clock = {
    LD_PRELOAD: LIBRARY ?? "",
    FAKETIME_TIMESTAMP_FILE: clockFile(lab),
    FAKETIME_CACHE_DURATION: "1",
    FAKETIME_DONT_FAKE_MONOTONIC: "1",
  };
  Object.assign(lab.env, clock);
  try {
    return await work();
  } finally {
    for (const name of Object.keys(clock)) delete lab.env[name];
  }
}

function clockFile(lab: Lab): string {
  return join(lab.dir, "clock");
}
