import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, realpath } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import {
  AdminClient,
  ClusterClient,
  type ClusterConfig,
  type CreateClusterOptions,
  createCluster,
  killReplica,
  type LinkChange,
  type ReplicaStatus,
  replicaProcess,
  replicasIn,
  type StartedProcess,
  type SubmitOutcome,
  signalReplica,
  startReplica,
  stopReplica,
} from "@bft/replica";
import { expect } from "chai";
import { requireBuild } from "./built.ts";
import { plainEnvironment } from "./environment.ts";
import { keepOnFailure } from "./kept-folders.ts";
import { inProject } from "./project.ts";
import { canBeWarm, LATE_OPTIMIZATION, runWarm } from "./warm.ts";
import type { CommandResult } from "./warm-program.ts";

/** The maximum time that a test waits for a condition. Only a busy machine needs that long. */
export const PATIENCE_MS = 45_000;

/** A temporary folder in which tests run the real command line. `close` ends all processes and deletes the folder, unless a test has failed. */
export class Lab {
  readonly dir: string;
  /** Additional environment variables for all commands that start later, and for the replicas that they start. */
  readonly env: Record<string, string> = {};
  /** Set this to false if each command needs a new process, for example because its time is measured. */
  reusesProcesses = true;
  readonly #children = new Set<ChildProcess>();
  /** The folder of the command line package. */
  readonly #program: string;
  readonly #releaseFolder: () => void;

  private constructor(dir: string, program: string) {
    this.dir = dir;
    this.#program = program;
    this.#releaseFolder = keepOnFailure(dir);
  }

  static async open(program = inProject("packages", "cli")): Promise<Lab> {
    requireBuild();
    // On macOS, the temporary folder is behind a link, but commands see the real path as their working folder.
    return new Lab(await realpath(await mkdtemp(join(tmpdir(), "bft-e2e-"))), program);
  }

  get cluster(): string {
    return join(this.dir, ".bft");
  }

  /** The folder of a replica's log, as its record names it. */
  logFolder(id: number): string {
    const replica = join(this.cluster, `replica-${id}`);
    const { record } = JSON.parse(readFileSync(join(replica, "record.json"), "utf8"));
    return join(replica, record.logs.at(-1).name);
  }

  /** Runs `bft` with these arguments and waits until it ends. Short commands share one process, because that is much faster. */
  run(...args: readonly string[]): Promise<CommandResult> {
    if (!this.reusesProcesses || !canBeWarm(args)) return finished(this.spawn(...args));
    return runWarm({ program: join(this.#program, "bundle", "main.js"), args, cwd: this.dir, env: this.#environment() });
  }

  /** Runs `bft` with this text as its standard input. */
  feed(input: string, ...args: readonly string[]): Promise<CommandResult> {
    const child = this.#spawn(args, "pipe");
    child.stdin?.end(input);
    return finished(child);
  }

  /** Runs `node` in the lab's folder. */
  node(...args: readonly string[]): Promise<CommandResult> {
    return finished(spawn(process.execPath, args, { cwd: this.dir, env: plainEnvironment(), stdio: ["ignore", "pipe", "pipe"] }));
  }

  /** Starts `bft` with these arguments, without waiting for it to end. */
  spawn(...args: readonly string[]): ChildProcess {
    return this.#spawn(args, "ignore");
  }

  /** Like `spawn`, but the test can write to the standard input. */
  spawnWithInput(...args: readonly string[]): ChildProcess {
    return this.#spawn(args, "pipe");
  }

  #environment(): NodeJS.ProcessEnv {
    return { ...plainEnvironment(), NO_COLOR: "1", BFT_DIR: this.cluster, ...this.env };
  }

  #spawn(args: readonly string[], stdin: "pipe" | "ignore"): ChildProcess {
    const bin = join(this.#program, "bin", "bft.js");
    const options = args[0] === "sim" ? LATE_OPTIMIZATION : [];
    const child = spawn(process.execPath, [...options, bin, ...args], {
      cwd: this.dir,
      env: this.#environment(),
      stdio: [stdin, "pipe", "pipe"],
    });
    this.#children.add(child);
    child.on("close", () => this.#children.delete(child));
    return child;
  }

  /** Runs a command that must succeed, and returns its standard output. */
  async ok(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...args);
    // `bft up` succeeds with a quorum, but the test would then have a fault that it doesn't know about.
    const lacksReplica = args[0] === "up" && /replica \d+ did not start/.test(stdout + stderr);
    if (code !== 0 || lacksReplica)
      expect.fail(`bft ${args.join(" ")} (exit code ${code})\n${stdout}\n${stderr}\n${this.logs()}`);
    return stdout;
  }

  /** Runs `bft bench --json` for long enough that even a busy host answers some requests. */
  bench(args: readonly string[]): Promise<string> {
    return this.ok("bench", "--json", "--duration", "4s", "--warm-up", "100ms", ...args);
  }

  /** Starts the existing cluster, or creates one. This is much faster than `bft up --detach`, which has its own tests. */
  async up(options: Partial<CreateClusterOptions> = {}): Promise<void> {
    if (!existsSync(join(this.cluster, "cluster.json"))) await this.create(options);
    await Promise.all(this.#replicas().map((id) => this.#start(id)));
    const isLinked = async (id: number) => (await this.status(id)).links.every(({ connected }) => connected);
    await until("all links are up", async () => (await Promise.all(this.#replicas().map(isLinked))).every(Boolean));
  }

  #replicas(): readonly number[] {
    return existsSync(this.cluster) ? replicasIn(this.cluster) : [];
  }

  /** Creates the files of a new cluster, but does not start its replicas. */
  create(options: Partial<CreateClusterOptions> = {}): Promise<ClusterConfig> {
    return createCluster({ dir: this.cluster, faults: 1, service: "kv", basePort: null, ...options });
  }

  /** Stops all replicas cleanly, like `bft down`. */
  async down(): Promise<void> {
    await Promise.all(this.#replicas().map((id) => stopReplica(this.cluster, id, "stop-too")));
  }

  async kill(id: number): Promise<void> {
    expect(await killReplica(this.cluster, id), `replica ${id} ran`).to.equal(true);
  }

  /** Restarts a replica, or starts it if it is down, like `bft restart`. */
  async restart(id: number): Promise<StartedProcess> {
    await stopReplica(this.cluster, id);
    return this.#start(id);
  }

  async pause(...replicas: readonly number[]): Promise<void> {
    for (const id of replicas) signalReplica(this.cluster, id, "SIGSTOP");
  }

  async resume(...replicas: readonly number[]): Promise<void> {
    for (const id of replicas) signalReplica(this.cluster, id, "SIGCONT");
  }

  /** If `behaviour` is null, the replica becomes honest again. */
  lie(id: number, behaviour: string | null, accomplices: readonly number[] = []): Promise<void> {
    return this.#admin(id, async (admin) => void (await admin.ask("behave", { behaviour, accomplices, code: null })));
  }

  /** Changes the faults of the links from one replica to others, like `bft link --one-way`. */
  link(from: number, change: LinkChange): Promise<void> {
    return this.#admin(from, async (admin) => void (await admin.ask("link", { change })));
  }

  async cutOff(id: number): Promise<void> {
    const cut = (other: number) => ({ kind: "cut", towards: other === id ? this.#othersThan(id) : [id] }) as const;
    await Promise.all(this.#running().map((each) => this.link(each, cut(each))));
  }

  /** Removes the link faults of all running replicas, like `bft heal`. */
  async heal(): Promise<void> {
    await Promise.all(this.#running().map((id) => this.link(id, { kind: "clear", towards: this.#othersThan(id) })));
  }

  #running(): readonly number[] {
    return this.#replicas().filter((id) => replicaProcess(this.cluster, id) !== null);
  }

  #othersThan(id: number): readonly number[] {
    return this.#replicas().filter((other) => other !== id);
  }

  #admin<T>(id: number, work: (admin: AdminClient) => Promise<T>, timeoutMs = PATIENCE_MS): Promise<T> {
    return AdminClient.use(this.cluster, id, work, timeoutMs);
  }

  #start(id: number): Promise<StartedProcess> {
    return startReplica({ dir: this.cluster, id, command: [join(this.#program, "bundle", "replica-main.cjs")] });
  }

  /** Submits a request from this process. This is much faster than `bft submit`, which has its own tests. */
  async submit(...operations: readonly string[]): Promise<SubmitOutcome> {
    const client = await ClusterClient.open(this.cluster);
    try {
      return await client.submit(operations, { timeoutMs: PATIENCE_MS });
    } finally {
      await client.close();
    }
  }

  /** Submits an operation that must succeed, and returns its value. */
  async value(operation: string): Promise<string | null> {
    const { results } = await this.submit(operation);
    expect(results).to.have.length(1);
    expect(results[0]?.ok, operation).to.equal(true);
    return results[0]?.value ?? null;
  }

  status(id: number, timeoutMs?: number): Promise<ReplicaStatus> {
    return this.#admin(id, async (admin) => (await admin.status()).status, timeoutMs);
  }

  /** Creates a cluster with these limits and timeouts, and starts it. */
  async upTuned(
    limits: Partial<ClusterConfig["limits"]>,
    options: Partial<CreateClusterOptions> = {},
    timeouts: Partial<ClusterConfig["timeouts"]> = {},
  ): Promise<void> {
    const config = await this.create(options);
    const tuned = { ...config, limits: { ...config.limits, ...limits }, timeouts: { ...config.timeouts, ...timeouts } };
    writeFileSync(join(this.cluster, "cluster.json"), JSON.stringify(tuned));
    await this.up();
  }

  /** Waits until all running replicas follow the same leader, and returns it. */
  async leader(): Promise<number> {
    let leader: number | null = null;
    await until("the replicas agree on a leader", async () => {
      const running = this.#running();
      const leaders = new Set((await Promise.all(running.map((id) => this.status(id)))).map(({ machine }) => machine.primary));
      const [only = null] = leaders;
      leader = leaders.size === 1 && running.includes(only ?? -1) ? only : null;
      return leader !== null;
    });
    return leader ?? 0;
  }

  /** Waits until these replicas have executed `seq`, and expects that all of them executed the same batch there. */
  async converge(replicas: readonly number[], seq: number): Promise<void> {
    await until(`replicas ${replicas.join(", ")} have executed ${seq}`, async () => {
      const executed = await Promise.all(replicas.map(async (id) => (await this.status(id)).machine.lastExecuted));
      return executed.every((each) => each >= seq);
    });
    const states = await Promise.all(replicas.map((id) => this.status(id)));
    const digests = states.flatMap(({ machine }) => machine.slots.filter((slot) => slot.seq === seq).map((slot) => slot.digest));
    expect(new Set(digests).size, `digests of slot ${seq}`).to.be.at.most(1);
  }

  /** Returns the process id of each replica, even if the process has ended. */
  pids(): readonly number[] {
    return pidsIn(this.cluster);
  }

  /** Returns the kinds of all events in a replica's text log. The log does not contain executions. */
  events(id: number): string[] {
    const text = readFileSync(join(this.cluster, `replica-${id}`, "replica.log"), "utf8");
    return text.split("\n").flatMap((line) => (line === "" ? [] : [(JSON.parse(line) as { kind?: string }).kind ?? ""]));
  }

  /** Returns the end of each replica's text log, for the message of a failed assertion. */
  logs(): string {
    if (!existsSync(this.cluster)) return "";
    return readdirSync(this.cluster)
      .map((name) => join(this.cluster, name, "replica.log"))
      .filter((file) => existsSync(file))
      .map((file) => `--- ${file}\n${readFileSync(file, "utf8").slice(-3000)}`)
      .join("\n");
  }

  /** Ends all processes that are still running, and gives up the folder. */
  async close(): Promise<void> {
    for (const child of this.#children) child.kill("SIGKILL");
    for (const id of this.#replicas()) {
      const running = replicaProcess(this.cluster, id);
      if (running === null) continue;
      process.kill(running.pid, "SIGKILL");
      await until(`replica ${id} has ended`, () => !isAlive(running.pid));
    }
    this.#releaseFolder();
  }
}

/** Waits until a process ends, and returns everything that it printed. */
export async function finished(child: ChildProcess): Promise<CommandResult> {
  const [[code], stdout, stderr] = await Promise.all([
    once(child, "close"),
    text(child.stdout as Readable),
    text(child.stderr as Readable),
  ]);
  return { code, stdout, stderr };
}

/** Waits until `probe` returns true. Treats an exception as false, but reports the last one after a timeout. */
export async function until(what: string, probe: () => Promise<boolean> | boolean): Promise<void> {
  const deadline = performance.now() + PATIENCE_MS;
  // Poll less and less often, because the polling itself slows down a busy machine.
  let pauseMs = 10;
  let last: unknown = null;
  for (;;) {
    const begun = performance.now();
    try {
      if (await probe()) return;
      last = null;
    } catch (error) {
      last = error;
    }
    if (performance.now() > deadline) throw new Error(`timeout after ${PATIENCE_MS / 1000} s: ${what}`, { cause: last });
    // A slow probe, such as a command, would otherwise compete with what it waits for.
    const probeMs = performance.now() - begun;
    await new Promise((resolve) => setTimeout(resolve, Math.max(pauseMs, probeMs)));
    pauseMs = Math.min(pauseMs * 1.5, 500);
  }
}

/** Returns the process ids that the replicas of a cluster have written to its folder. */
export function pidsIn(dir: string): readonly number[] {
  const files = readdirSync(dir).map((name) => join(dir, name, "process.json"));
  return files.filter((file) => existsSync(file)).map((file) => (JSON.parse(readFileSync(file, "utf8")) as { pid: number }).pid);
}

/** Returns false for a zombie process too, because it has already ended. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return !existsSync("/proc/self/stat") || !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}
