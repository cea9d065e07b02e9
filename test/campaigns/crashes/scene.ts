import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { setTimeout } from "node:timers/promises";
import { ClusterClient, type ClusterConfig, loadCluster } from "@bft/replica";
import { isAlive, Lab } from "../../support/lab.ts";
import type { CommandResult } from "../../support/warm-program.ts";
import { copyTo, momentOf } from "./moments.ts";
import { changesIn, filesIn } from "./plan.ts";
import { HOME, processesOf, REPLICA, signal } from "./processes.ts";

/** How long people wait for an answer. Only a cluster that is stuck, or a busy machine, needs as long. */
const PATIENCE_MS = 120_000;

interface Driver {
  readonly replica: number;
  child: ChildProcess | null;
}

/** A folder with one cluster and its processes. Until `calm`, these can crash. */
export class Scene {
  /** Addresses for new replicas, if the cluster runs on several machines. */
  spareHosts: readonly string[] = [];
  readonly #hosts = new Map<string, Driver>();
  readonly #lab: Lab;

  private constructor(lab: Lab) {
    this.#lab = lab;
    // If this process is interrupted, nobody calls `close`.
    process.on("exit", this.#remove);
    const preloaded = `--import=${new URL("crash.ts", import.meta.url).href}`;
    Object.assign(lab.env, { [HOME]: lab.dir, NODE_OPTIONS: preloaded });
  }

  static async open(): Promise<Scene> {
    return new Scene(await Lab.open());
  }

  /** Returns a new scene with everything that was on the disk before this change of a rehearsal. */
  async before(change: number): Promise<Scene> {
    const scene = await Scene.open();
    scene.calm();
    copyTo(scene.home, momentOf(this.home, change));
    const moved = (path: string) => join(scene.home, relative(this.home, path));
    scene.dir = moved(this.dir);
    for (const [folder, { replica }] of this.#hosts) if (existsSync(moved(folder))) scene.addHost(moved(folder), replica);
    return scene;
  }

  get home(): string {
    return this.#lab.dir;
  }

  /** The cluster's folder, or the operator's one. All commands use it. */
  get dir(): string {
    return this.#lab.env["BFT_DIR"] ?? this.#lab.cluster;
  }

  set dir(dir: string) {
    this.#lab.env["BFT_DIR"] = dir;
  }

  /** Processes that start from now on can't crash. */
  calm(): void {
    this.#lab.env["NODE_OPTIONS"] = "";
  }

  /** Runs `bft`. Only the replicas that it starts can crash, but not the command. */
  run(...args: readonly string[]): Promise<CommandResult> {
    return this.#lab.run(...args);
  }

  ok(...args: readonly string[]): Promise<string> {
    return this.#lab.ok(...args);
  }

  /** Runs `bft` in a process of its own, which can crash. */
  async try(args: readonly string[], onText: (text: string) => void = () => undefined): Promise<CommandResult> {
    const child = this.#lab.spawn(...args);
    const timer = AbortSignal.timeout(2 * PATIENCE_MS);
    timer.addEventListener("abort", () => child.kill("SIGKILL"));
    let text = "";
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding("utf8").on("data", (data: string) => {
        text += data;
        onText(data);
      });
    const [code] = (await once(child, "close")) as [number | null];
    return { code, stdout: text, stderr: timer.aborted ? "it never ended" : text };
  }

  /** Adds the folder of a host, which runs this replica. */
  addHost(folder: string, replica: number): void {
    if (!this.#hosts.has(folder)) this.#hosts.set(folder, { replica, child: null });
  }

  get hostCount(): number {
    return this.#hosts.size;
  }

  /** Starts the replicas of these hosts, or of all, if they are down. */
  startHosts(folders: readonly string[] = [...this.#hosts.keys()]): void {
    for (const [folder, host] of this.#hosts) {
      if (!folders.includes(folder)) continue;
      if (host.child?.pid !== undefined && isAlive(host.child.pid)) continue;
      this.#lab.env[REPLICA] = String(host.replica);
      host.child = this.#lab.spawn("run", "--dir", folder);
      delete this.#lab.env[REPLICA];
      for (const stream of [host.child.stdout, host.child.stderr]) stream?.resume();
    }
  }

  /** Submits the operations in one request, and returns their results. */
  async submit(...operations: readonly string[]): Promise<readonly (string | null)[]> {
    const client = await ClusterClient.open(this.dir);
    try {
      const { results } = await client.submit(operations, { timeoutMs: PATIENCE_MS, linger: false });
      return results.map(({ value }) => value);
    } finally {
      await client.close();
    }
  }

  /** A process says that it ends, and then does. This is true after both. */
  get hasCrashed(): boolean {
    const crashes = changesIn(filesIn(this.home).crashes);
    return crashes.length > 0 && !crashes.some(({ pid }) => isAlive(pid));
  }

  config(): Promise<ClusterConfig> {
    return loadCluster(this.dir);
  }

  /** The ids of the replicas that run. */
  running(): readonly number[] {
    return processesOf(this.home).flatMap(({ replica }) => replica ?? []);
  }

  async killReplicas(ids: readonly number[]): Promise<void> {
    await this.#end((replica) => replica !== null && ids.includes(replica));
  }

  async killAll(): Promise<void> {
    await this.#end(() => true);
  }

  async #end(isMeant: (replica: number | null) => boolean): Promise<void> {
    // A process can start another one before it ends, so look again until there are none.
    for (;;) {
      const left = processesOf(this.home).filter(({ replica }) => isMeant(replica));
      if (left.length === 0) return;
      for (const { pid } of left) signal(pid, "SIGKILL");
      await setTimeout(20);
    }
  }

  async close(): Promise<void> {
    await this.leave();
    this.#remove();
  }

  /** Ends all processes, but leaves their files. */
  async leave(): Promise<void> {
    await this.killAll();
    process.off("exit", this.#remove);
  }

  readonly #remove = (): void => {
    for (const { pid } of processesOf(this.home)) signal(pid, "SIGKILL");
    rmSync(this.home, { recursive: true, force: true, maxRetries: 5 });
  };
}
