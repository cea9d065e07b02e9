import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { OPERATOR_FOLDER } from "@bft/replica";
import { freePorts } from "../../../packages/replica/src/ports.ts";
import type { CommandResult } from "../../support/warm-program.ts";
import type { Kill } from "./plan.ts";
import type { Scene } from "./scene.ts";
import { DATA, fill, type Step } from "./step.ts";

/** Enough for the hosts of a cluster, and for new replicas. */
const PORTS = 8;
const LOOK_MS = 200;

/** Creates the folders of the hosts. All of them are on this machine. */
const created =
  (count: number, protocol = "pbft") =>
  async (scene: Scene): Promise<void> => {
    const ports = await freePorts(PORTS);
    const places = ports.map((port) => `127.0.0.1:${port}`);
    const home = join(scene.home, "cluster");
    await scene.ok("init", "--hosts", places.slice(0, count).join(","), "--protocol", protocol, "--dir", home);
    scene.dir = join(home, OPERATOR_FOLDER);
    scene.spareHosts = places.slice(count);
    for (const name of readdirSync(home))
      if (name !== OPERATOR_FOLDER) scene.addHost(join(home, name), ports.indexOf(Number(name.split("-").at(-1))));
  };

const running =
  (count: number, protocol?: string) =>
  async (scene: Scene): Promise<void> => {
    await created(count, protocol)(scene);
    scene.startHosts();
    await fill(scene);
  };

/** Starts all hosts that are down, and waits until their replicas take part, or one of them has crashed. */
async function start(scene: Scene): Promise<CommandResult> {
  scene.startHosts();
  for (;;) {
    const status = await scene.run("status");
    const [, up, all] = /serves: (\d+) of (\d+) up/.exec(status.stdout) ?? [];
    if (scene.hasCrashed || (up !== undefined && up === all)) return status;
    await sleep(LOOK_MS);
  }
}

/** Runs a command that names the folders of new hosts. Somebody then starts these, and every host restarts its replica after a crash. */
const change =
  (count: number, ...args: readonly string[]) =>
  async (scene: Scene, kill: Kill | null): Promise<CommandResult> => {
    const first = args[0] === "replace" ? Number(args[1]) : scene.hostCount;
    let text = "";
    const looking = setInterval(() => {
      if (kill !== "one" || !scene.hasCrashed) return;
      scene.calm();
      scene.startHosts();
    }, LOOK_MS);
    try {
      return await scene.try([...args, scene.spareHosts.slice(0, count).join(",")], (more) => {
        text += more;
        const folders = [...text.matchAll(/^ *bft run --dir (\S+)\n/gm)].map(([, folder = ""]) => folder);
        for (const [i, folder] of folders.entries()) scene.addHost(folder, first + i);
        scene.startHosts(folders);
      });
    } finally {
      clearInterval(looking);
    }
  };

async function missChange(scene: Scene): Promise<void> {
  await running(4)(scene);
  await scene.killReplicas([1]);
  await change(1, "replace", "2", "--host")(scene, null);
}

async function restart(scene: Scene): Promise<null> {
  scene.startHosts();
  return null;
}

const THERE = { restart, data: DATA } as const;

/** Steps of a cluster on several machines. */
export const STEPS_ON_HOSTS: Readonly<Record<string, Step>> = {
  "hosts-up": { ...THERE, begin: created(4), change: start, data: {}, alone: ["n\\d+"] },
  "hosts-replace": { ...THERE, begin: running(4), change: change(1, "replace", "2", "--host"), alone: ["r\\d+", "r2", "n2"] },
  "hosts-grow": { ...THERE, begin: running(3, "raft"), change: change(2, "grow", "--hosts"), alone: ["r\\d+", "n\\d+"] },
  "hosts-late": { ...THERE, begin: missChange, change: start, alone: ["n1"] },
};
