import { existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import path from "node:path";
import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { ClusterError, dirFlag, shellWord } from "@bft/basics/errors";
import { namesIn } from "@bft/basics/files";
import { parseReplicaId } from "@bft/cluster/folder/cluster";
import { ListenError } from "@bft/net";
import {
  type ClusterConfig,
  ClusterPaths,
  loadCluster,
  readSuperblock,
  replicaKeyFiles,
  replicaProcess,
  replicasIn,
} from "@bft/replica";
import { type LocalSettings, openReplica, textLog } from "@bft/replica/process";
import { addressOf, requireToken } from "../command-line/address.ts";
import { folderCommand } from "../command-line/command.ts";
import { listFlag, textFlag, tokenFlag } from "../command-line/flags.ts";
import { liesIn } from "../run/lies.ts";
import { narrator } from "../run/narrator.ts";

export default folderCommand({
  summary: "run one replica of a cluster on several hosts",
  description: [
    "Use this command on each host, in the folder that bft init has written for it. It runs in the foreground until SIGTERM or Ctrl-C, so that systemd, Docker or Kubernetes can start, watch and restart it.",
    "The replica listens on its port at all addresses of the host. It looks up the names of the others whenever it connects.",
    'With --json, each line is {event: "feed", atMs, replicas: [id], text}.',
  ],
  examples: [
    "bft run --dir /etc/bft",
    "bft run --listen 10.0.0.1:7000 # use only one address of this host",
    "bft run --peer 2=192.168.7.3:7000 # from here, replica 2 has another address",
    "BFT_TOKEN=<secret> bft run --metrics 0.0.0.0:9464 # serve /metrics and /health to programs that send the token",
  ],
  flags: {
    listen: textFlag("address to listen on (default: all addresses, with the port from bft init)", "<address[:port]>"),
    peer: listFlag(
      "address of another replica, if the one from bft init is wrong on this host; can be repeated",
      "<id>=<address[:port]>",
    ),
    metrics: textFlag(
      "serve metrics for Prometheus, and /health; only for this host unless you add an address",
      "<[address:]port>",
    ),
    token: tokenFlag("token that programs must send to read the metrics"),
  },
  async run({ flags: { dir, ...flags }, output }) {
    const config = await loadCluster(dir).catch((error: unknown) => withoutCluster(dir, error));
    refuseIfOtherInside(dir);
    const id = replicaOf(dir, config);
    const { listen, peer = [], metrics, token = null } = flags;
    const local = {
      listen: listen === undefined ? undefined : addressOf(listen, config.replicas[id]?.port ?? null, "--listen"),
      peers: new Map(peer.map((text) => peerOf(text, config, id))),
      metrics: metrics === undefined ? undefined : metricsAt(metrics, token),
    };
    const running = replicaProcess(dir, id);
    if (running !== null) {
      const where = running.elsewhere ? "in another container" : `as process ${running.pid}`;
      throw new CliError("already-running", `replica ${id} is already running from ${dir}, ${where}`);
    }
    // In a container, this is process 1, which ignores signals that have no handler.
    // So install the handlers before the slow start.
    const stopped = new Promise<NodeJS.Signals>((resolve) => {
      for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, resolve);
    });
    const paths = new ClusterPaths(dir);
    mkdirSync(paths.replica(id), { recursive: true, mode: 0o700 });
    const log = textLog(openSync(paths.textLog(id), "a", 0o600));
    const { onEvent, follow, end } = narrator(config, id, output);
    const options = { dir, id, behaviour: liesIn(dir), local, onEvent };
    const starting = openReplica(options, log, follow).catch((error: unknown) => {
      throw error instanceof ListenError ? new CliError("port-busy", error.message) : error;
    });
    const replica = await Promise.race([starting, stopped]);
    // A signal came during the start. Ending at once is safe, because the next start recovers as after a crash.
    if (typeof replica === "string") return;
    if (replica.isWaiting)
      output.note(`replica ${id} has a copy of the data, and waits until the operator has changed the cluster`);
    void stopped.then((signal) => replica.stop(signal));
    process.on("uncaughtExceptionMonitor", (error) => replica.noteCrash(error));
    const lost = new Promise<string>((resolve) => replica.watchFolder(resolve));
    const failure = await Promise.race([replica.ended, lost]);
    end();
    if (replica.hasLeft) output.note(`replica ${id} is no member of the cluster any more, which does not need ${dir} now`);
    if (failure !== null) throw new CliError("stopped", `replica ${id} has stopped: ${failure}`);
  },
});

function withoutCluster(dir: string, error: unknown): never {
  if (!(error instanceof ClusterError && error.code === "no-cluster")) throw error;
  throw new CliError("no-cluster", `there is no cluster in ${dir}; name the folder of this host, from bft init, with --dir`);
}

function replicaOf(dir: string, config: ClusterConfig): number {
  const paths = new ClusterPaths(dir);
  const [id, ...others] = new Set(replicaKeyFiles(dir).map(({ id }) => id));
  if (others.length > 0) {
    const advice = `start them together with: ${bft`up`}${dirFlag(dir)}`;
    throw new CliError("several-replicas", `${dir} has the keys of ${others.length + 1} replicas; ${advice}`);
  }
  if (id !== undefined) return id;
  if (existsSync(paths.operatorKey))
    throw new CliError("no-replica", `${dir} is the folder of the operator; use bft run in the folder of a host`);
  if (hasLeft(paths, config)) {
    const removed = `the replica of ${dir} has been removed from the cluster, which does not need this folder now`;
    throw new CliError("no-replica", removed, 2);
  }
  throw new CliError("no-replica", `there is no replica's key in ${paths.keys}; copy it again from the operator's host`);
}

/**
 * When a replica leaves the cluster, it sets the name of the last log in record.json to ""
 * (core/src/runtime/start-up/superblock.ts).
 * Earlier releases of bft left a record.json without a key instead, and no copied state.
 */
function hasLeft(paths: ClusterPaths, { earlier }: ClusterConfig): boolean {
  return replicasIn(paths.dir).some((id) => {
    const record = readSuperblock(paths.replica(id));
    if (record?.logs.at(-1)?.name === "") return true;
    return record?.key === null && earlier.length > 0 && !existsSync(paths.copiedState(id));
  });
}

/**
 * If the folder of an old replica still exists, `scp` and `cp` put the folder of its replacement inside it.
 * The old replica must not start instead of the new one.
 */
function refuseIfOtherInside(dir: string): void {
  const keysIn = (folder: string) => replicaKeyFiles(folder).map(({ file }) => readFileSync(file, "utf8"));
  const own = keysIn(dir);
  const inside = namesIn(dir)
    .map((name) => path.join(dir, name))
    .find((folder) => existsSync(new ClusterPaths(folder).config) && keysIn(folder).some((key) => !own.includes(key)));
  if (inside === undefined) return;
  const why = `${dir} has an older replica, and the folder of another one was copied into it`;
  const next = `to start the new one: ${bft`run`}${dirFlag(inside)}; to continue with the older one, first move ${shellWord(inside)} elsewhere`;
  throw new CliError("other-replica-inside", `${why}; ${next}`, 2);
}

function peerOf(text: string, config: ClusterConfig, self: number) {
  const [, name = "", address = ""] = /^([^=]*)=(.*)$/.exec(text) ?? [];
  if (address === "") throw misuse(`--peer: "${text}" names no replica and address; write something like 2=node3:7000`);
  const id = parseReplicaId(name, config);
  if (id === self) throw misuse(`--peer: replica ${id} is the one that you start here; use --listen for its own address`);
  return [id, addressOf(address, config.replicas[id]?.port ?? null, "--peer")] as const;
}

function metricsAt(text: string, token: string | null): LocalSettings["metrics"] {
  const { host, port } = addressOf(/^\d+$/.test(text) ? `127.0.0.1:${text}` : text, null, "--metrics");
  requireToken(host, token, `run --metrics ${text}`);
  return { host, port, token, remedy: "choose another one with --metrics" };
}
