import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CommandResult } from "../../support/warm-program.ts";
import type { Kill } from "./plan.ts";
import type { Scene } from "./scene.ts";
import { DATA, fill, type Step } from "./step.ts";

const running =
  (...flags: readonly string[]) =>
  async (scene: Scene) => {
    await scene.ok("up", "--detach", ...flags);
    await fill(scene);
  };

const command =
  (...args: readonly string[]) =>
  (scene: Scene) =>
    scene.try(args);

/** On one machine. If only the command has ended, everything starts again, because a replica that leaves can still run. */
export async function restart(scene: Scene, kill: Kill): Promise<CommandResult | null> {
  if (kill !== "one") await scene.killAll();
  const alive = scene.running();
  if (alive.length === 0) return scene.run("up", "--detach");
  const down = (await scene.config()).replicas.map(({ id }) => id).filter((id) => !alive.includes(id));
  return down.length === 0 ? null : scene.run("restart", down.join(","));
}

async function restore(scene: Scene, kill: Kill): Promise<CommandResult | null> {
  const again = await scene.run("restore", join(scene.home, "backup"), "--detach");
  return /already contains a cluster/.test(again.stderr) ? restart(scene, kill) : again;
}

async function backUp(scene: Scene): Promise<void> {
  await running()(scene);
  await scene.ok("backup", join(scene.home, "backup"));
  await scene.killAll();
  scene.dir = join(scene.home, "restored");
}

const SHOP = `export default function shop(store, operation) {
  const [word, key, value] = operation.split(" ");
  return word === "set" ? store.put(key, value) : store.get(key);
}
`;

async function writeServices(scene: Scene): Promise<void> {
  const [old, next] = ["old.js", "next.js"].map((name) => join(scene.home, name)) as [string, string];
  writeFileSync(old, SHOP);
  writeFileSync(next, `${SHOP}export function migrate(store) { store.put("migrated", "yes"); }\n`);
  await running("--service", old)(scene);
}

/** A replica that is away while the members change enters the next cluster when it starts again. */
async function missChange(scene: Scene): Promise<void> {
  await running()(scene);
  await scene.killReplicas([1]);
  await scene.ok("replace", "2");
}

const HERE = { restart, data: DATA } as const;

/** Steps of a cluster on one machine. */
export const STEPS_HERE: Readonly<Record<string, Step>> = {
  up: { ...HERE, begin: async () => undefined, change: command("up", "--detach"), data: {}, alone: ["n\\d+"] },
  replace: { ...HERE, begin: running(), change: command("replace", "2"), alone: ["r\\d+", "r2", "n2"] },
  grow: { ...HERE, begin: running("--protocol", "raft"), change: command("grow"), alone: ["r\\d+", "n\\d+"] },
  shrink: { ...HERE, begin: running("--protocol", "raft", "--f", "2"), change: command("shrink"), alone: ["r[0-2]", "r4"] },
  upgrade: {
    ...HERE,
    begin: writeServices,
    change: (scene) => scene.try(["service", "upgrade", join(scene.home, "next.js")]),
    alone: ["r\\d+"],
    countsWrites: true,
  },
  restore: {
    ...HERE,
    begin: backUp,
    change: (scene) => scene.try(["restore", join(scene.home, "backup"), "--detach"]),
    restart: restore,
    alone: ["n\\d+"],
  },
  late: { ...HERE, begin: missChange, change: command("restart", "1"), alone: ["n1"] },
};
