import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { plainEnvironment } from "./environment.ts";
import { isAlive } from "./lab.ts";
import { inProject } from "./project.ts";
import type { CommandResult, Order } from "./warm-program.ts";

const BIN = inProject("node_modules", ".bin");
/** Where the files for systemd, Docker and Kubernetes expect the folder of a replica. */
const STATE = "/var/lib/bft";

/**
 * How `bft status` ends once no replica is down or still joining. If the timer of only one replica has run out, that replica
 * waits for the next view, and votes again as soon as the others need it (OSDI '99, §4.5.2).
 */
export const ALL_SERVE = /serves: 4 of 4 up, quorum 3( \(replica \d waits for a later view, so only 3 vote\))?\n$/;

interface Driver {
  readonly namespace: string;
  address: string;
}

/**
 * A small network of machines: each host is a network namespace with its own address, and a bridge in another namespace connects
 * them. Only root can make one. `close` ends all programs and removes everything.
 */
export class Hosts {
  readonly #dir: string;
  readonly #prefix = `bft-${process.pid}-${randomBytes(2).toString("hex")}`;
  readonly #hosts = new Map<string, Driver>();
  readonly #programs = new Set<ChildProcess>();
  readonly #warm = new Map<string, ChildProcess>();
  #addresses = 0;

  static areAvailable(): boolean {
    return process.getuid?.() === 0 && ["ip", "nft"].every((tool) => spawnSync(tool, ["-V"]).error === undefined);
  }

  private constructor(dir: string) {
    this.#dir = dir;
  }

  /** @param dir for the list of names that all hosts read */
  static async open(dir: string, names: readonly string[]): Promise<Hosts> {
    removeLeftovers();
    const hosts = new Hosts(dir);
    try {
      hosts.#connect(names);
      return hosts;
    } catch (error) {
      await hosts.close();
      throw error;
    }
  }

  #connect(names: readonly string[]): void {
    this.#ip("netns", "add", this.#bridge);
    this.#ip("-n", this.#bridge, "link", "add", "bridge", "type", "bridge");
    this.#ip("-n", this.#bridge, "link", "set", "bridge", "up");
    for (const name of names) this.#add(name);
    this.#writeNames();
  }

  get #bridge(): string {
    return `${this.#prefix}-net`;
  }

  #add(name: string): void {
    const host = { namespace: `${this.#prefix}-${name}`, address: this.#newAddress() };
    this.#hosts.set(name, host);
    this.#ip("netns", "add", host.namespace);
    const [near, far] = [
      ["name", "eth0", "netns", host.namespace],
      ["name", name, "netns", this.#bridge],
    ] as const;
    this.#ip("link", "add", ...near, "type", "veth", "peer", ...far);
    this.#ip("-n", this.#bridge, "link", "set", "dev", name, "master", "bridge", "up");
    this.#ip("-n", host.namespace, "address", "add", `${host.address}/24`, "dev", "eth0");
    for (const device of ["lo", "eth0"]) this.#ip("-n", host.namespace, "link", "set", "dev", device, "up");
  }

  #newAddress(): string {
    return `10.99.0.${++this.#addresses}`;
  }

  #writeNames(): void {
    const lines = [...this.#hosts].map(([name, { address }]) => `${address} ${name}\n`);
    writeFileSync(this.#names, `127.0.0.1 localhost\n${lines.join("")}`);
  }

  get #names(): string {
    return join(this.#dir, "hosts");
  }

  /** Pulls the network cable, or plugs it in again. */
  plug(name: string, state: "up" | "down"): void {
    this.#ip("-n", this.#bridge, "link", "set", "dev", name, state);
  }

  /** Gives the host another address, as DHCP can do after an outage. */
  move(name: string): void {
    const host = this.#host(name);
    this.#ip("-n", host.namespace, "address", "flush", "dev", "eth0");
    host.address = this.#newAddress();
    this.#ip("-n", host.namespace, "address", "add", `${host.address}/24`, "dev", "eth0");
    this.#writeNames();
  }

  /** The host's firewall discards all packets from these hosts. An empty list removes it. */
  block(name: string, from: readonly string[]): void {
    const rules = from.map((other) => `ip saddr ${this.#host(other).address} drop\n`).join("");
    const chain = `chain input { type filter hook input priority 0;\n${rules}}`;
    const script = `table inet test {}\ndelete table inet test\n${from.length === 0 ? "" : `table inet test {\n${chain}\n}`}`;
    execFileSync("ip", ["netns", "exec", this.#host(name).namespace, "nft", script], { stdio: "pipe" });
  }

  /**
   * Starts a program on this host. In its eyes, `folder` is at /var/lib/bft, and the `bft` of this project is on the PATH.
   * @param setup shell commands that run before it
   */
  start(name: string, folder: string, command: readonly string[], { setup = ":", bin = BIN } = {}): ChildProcess {
    // Each program of `ip netns exec` has its own view of the file system.
    const mounts = `mount --bind ${this.#names} /etc/hosts; mount -t tmpfs none /var/lib; mkdir ${STATE}; mount --bind ${folder} ${STATE}`;
    const script = `set -e; ${mounts}; ${setup}; exec "$@"`;
    const child = spawn("ip", ["netns", "exec", this.#host(name).namespace, "sh", "-c", script, "sh", ...command], {
      env: { ...plainEnvironment(), PATH: `${bin}:${process.env["PATH"]}`, NO_COLOR: "1" },
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.#programs.add(child);
    return child;
  }

  /** Runs `bft` on this host and waits until it ends. All such commands of a host share a process. */
  async run(name: string, cwd: string, ...args: readonly string[]): Promise<CommandResult> {
    const child = this.#warm.get(name) ?? this.#startWarm(name);
    const order: Order = {
      program: inProject("packages", "cli", "bundle", "main.js"),
      args,
      cwd,
      env: { ...plainEnvironment(), NO_COLOR: "1" },
    };
    child.send(order);
    const [result] = (await once(child, "message")) as [CommandResult];
    return result;
  }

  #startWarm(name: string): ChildProcess {
    const program = fileURLToPath(new URL("warm-program.ts", import.meta.url));
    const script = `mount --bind ${this.#names} /etc/hosts; exec "$@"`;
    const command = ["netns", "exec", this.#host(name).namespace, "sh", "-c", script, "sh", process.execPath, program];
    const child = spawn("ip", command, { env: plainEnvironment(), stdio: ["ignore", "inherit", "inherit", "ipc"] });
    this.#warm.set(name, child);
    this.#programs.add(child);
    return child;
  }

  async close(): Promise<void> {
    const running = [...this.#programs].filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    await Promise.all(
      running.map((child) => {
        const ended = once(child, "exit");
        child.kill("SIGKILL");
        return ended;
      }),
    );
    // This also removes their links. If a namespace was never made, there is nothing to remove.
    const namespaces = [this.#bridge, ...[...this.#hosts.values()].map(({ namespace }) => namespace)];
    for (const namespace of namespaces) spawnSync("ip", ["netns", "delete", namespace]);
  }

  #host(name: string): Driver {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }

  #ip(...args: readonly string[]): void {
    execFileSync("ip", args, { stdio: "pipe" });
  }
}

/** If a test is killed, its network remains. The next one removes it, with the replicas that still run there. */
function removeLeftovers(): void {
  const lines = execFileSync("ip", ["netns", "list"], { encoding: "utf8" }).split("\n");
  for (const line of lines) {
    const [namespace = "", owner = ""] = /^bft-(\d+)-\S+/.exec(line) ?? [];
    if (namespace === "" || isAlive(Number(owner))) continue;
    const programs = execFileSync("ip", ["netns", "pids", namespace], { encoding: "utf8" }).match(/\d+/g) ?? [];
    for (const pid of programs) process.kill(Number(pid), "SIGKILL");
    execFileSync("ip", ["netns", "delete", namespace]);
  }
}
