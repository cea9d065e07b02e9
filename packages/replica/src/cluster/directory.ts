import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { bft } from "@bft/basics/commands";
import { decodeText, jsonProblem, readAs, TextError } from "@bft/basics/decode";
import { ClusterError, dirFlag, reasonOf, shellWord, systemCode } from "@bft/basics/errors";
import { holdsOnlyLitter, makeFolder, namesIn, numbersIn, replaceFile } from "@bft/basics/files";
import { manualPage } from "@bft/basics/manual";
import { isCustomModule, jsonIn, objectOf, range, truthy } from "@bft/core";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { defaultExportOf } from "@bft/modules";
import { OPERATOR } from "@bft/net";
import * as v from "valibot";
import { freePorts, givenPorts } from "../ports.ts";
import { CLUSTER_VERSION, type ClusterConfig, parseClusterConfig, VERSION_WITH_NODES, VERSIONS } from "./config.ts";
import { readCode } from "./custom-module.ts";
import { keyFilesOf, newClientKeys, newKey, publicPart, writeKeys } from "./keys.ts";
import { refuseTaken } from "./own-files.ts";
import { ClusterPaths, hasEnded, hasRun, replicaKeyFiles } from "./paths.ts";
import { fittedTimeouts, withViewTimeout } from "./timeouts.ts";

/** Also true if only the copy of `cluster.json` is left, or if format-2/convert.ts was interrupted. */
export function clusterExists(dir: string): boolean {
  const { config, copyOf, converted } = new ClusterPaths(dir);
  const isConverting = existsSync(new ClusterPaths(converted).config) && !hasRun(converted);
  return existsSync(config) || existsSync(copyOf(config)) || isConverting;
}

/** True for the content of a `cluster.json` that `bft up --node` has written. */
export function isOfNodes(json: unknown): boolean {
  return v.is(v.object({ version: v.literal(VERSION_WITH_NODES), node: v.string() }), json);
}

export async function loadCluster(dir: string): Promise<ClusterConfig> {
  const paths = new ClusterPaths(dir);
  let text: string;
  try {
    text = decodeText(readFileSync(paths.config));
  } catch (error) {
    if (error instanceof TextError) throw damaged(error.message);
    if (clusterExists(dir) && systemCode(error) === "ENOENT") {
      const remedy = existsSync(new ClusterPaths(paths.converted).config)
        ? `its conversion to this release was interrupted; to continue: ${bft`up`}${dirFlag(dir)}`
        : remedyOf(dir, paths.config, (copy) => jsonIn(copy.toString()) !== undefined);
      throw new ClusterError("cluster-damaged", `${paths.config} is missing; ${remedy}`);
    }
    if (systemCode(error) === "ENOENT" || systemCode(error) === "ENOTDIR")
      throw new ClusterError("no-cluster", `there is no cluster in ${dir}; start one with: ${bft`up`}${dirFlag(dir)}`);
    throw new ClusterError("cluster-damaged", `the cluster cannot be read; ${reasonOf(error)}`, { cause: error });
  }
  const json = jsonIn(text);
  if (isOfNodes(json)) {
    const why = `this needs replicas of bft itself, but the cluster in ${dir} runs nodes of another program`;
    throw new ClusterError("not-for-nodes", `${why}; ${manualPage("node-clusters")} lists what works with them`);
  }
  const version = readAs(v.object({ version: v.number() }), json)?.version ?? CLUSTER_VERSION;
  if (!VERSIONS.includes(version)) {
    const earlier = `an earlier release of bft; to convert it, start it with: ${bft`up`}${dirFlag(dir)}`;
    const origin = version < CLUSTER_VERSION ? earlier : "a later release of bft; use that release";
    throw new ClusterError("cluster-version", `the cluster in ${dir} comes from ${origin}`);
  }
  loadOwnProtocol(paths, json);
  const config = parseClusterConfig(json);
  if (!("problem" in config)) return config;
  throw damaged((await jsonProblem(text)) ?? config.problem);

  function damaged(problem: string): ClusterError {
    const copy = intactCopy(dir, paths.config, (bytes) => {
      const copied = jsonIn(bytes.toString());
      loadOwnProtocol(paths, copied);
      return !("problem" in parseClusterConfig(copied));
    });
    const other = copy === null ? withoutCopy(dir, paths.config) : `discard your changes with: ${copy}`;
    return new ClusterError("cluster-damaged", `${paths.config} is not valid (${problem}); correct it, or ${other}`);
  }
}

function loadOwnProtocol(paths: ClusterPaths, json: unknown): void {
  const name = readAs(v.object({ protocol: v.string() }), json)?.protocol;
  if (name === undefined || !isCustomModule(name)) return;
  try {
    addProtocol(name, defaultExportOf(readCode(paths.dir, paths.protocol).toString(), name) as CustomProtocol);
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    const why = `the protocol cannot be read from ${paths.protocol} (${reasonOf(error)})`;
    throw new ClusterError("cluster-damaged", why, { cause: error });
  }
}

export function writeConfig(paths: ClusterPaths, config: ClusterConfig): void {
  writeWithCopy(paths, paths.config, `${JSON.stringify(config, null, 2)}\n`);
}

/** After a crash or a power failure, the file and its copy are each either new or unchanged. */
export function writeWithCopy(paths: ClusterPaths, file: string, text: string): void {
  makeFolder(paths.copies);
  for (const path of [file, paths.copyOf(file)]) replaceFile(path, text, true);
}

/** Returns a clause that says how to repair `file`. */
export function remedyOf(dir: string, file: string, isWhole: (copy: Buffer) => boolean): string {
  const copy = intactCopy(dir, file, isWhole);
  if (copy !== null) return `restore its copy with: ${copy}`;
  return `it has no intact copy; ${withoutCopy(dir, file)}`;
}

/** Never suggests `--fresh` on several hosts, where it could delete the only copy of a key. */
function withoutCopy(dir: string, file: string): string {
  const paths = new ClusterPaths(dir);
  if (hasEnded(dir)) return `copy ${paths.dir} again from a backup, or from another host of the cluster`;
  if (isOfOneMachine(dir)) return `copy ${basename(file)} again from the folder of another host`;
  return `copy it again from a backup of the folder, or delete all data and start again with: ${bft`up --fresh`}${dirFlag(dir)}`;
}

/**
 * True for the folder of an operator or a host, in a cluster on several hosts.
 * Works even if `cluster.json` is damaged.
 */
export function isOfOneMachine(dir: string): boolean {
  const isOfOperator = existsSync(new ClusterPaths(dir).operatorKey);
  return replicaKeyFiles(dir).length === (isOfOperator ? 0 : 1);
}

function intactCopy(dir: string, file: string, isWhole: (copy: Buffer) => boolean): string | null {
  const paths = new ClusterPaths(dir);
  const numbers = file === paths.config ? numbersIn(namesIn(paths.allEarlier), /^(\d+)$/).reverse() : [];
  // A `cluster.json` from before a change of the members works too, because replicas derive the newer one from it
  // (`clusterAfter`).
  const earlier = numbers.map((number) => new ClusterPaths(paths.earlier(number)).config);
  const copy = [paths.copyOf(file), ...earlier].find((path) => existsSync(path) && isWhole(readFileSync(path)));
  return copy === undefined ? null : `cp ${shellWord(copy)} ${shellWord(file)}`;
}

export type Settings<Name extends keyof ClusterConfig> = { readonly [Field in Name]?: ClusterConfig[Field] | undefined };

export function given<Name extends keyof ClusterConfig>(settings: Settings<Name>, names: readonly Name[]) {
  const present = names.filter((name) => settings[name] !== undefined);
  return objectOf(present, (name) => settings[name as Name]) as Partial<Pick<ClusterConfig, Name>>;
}

const CHANGEABLE = ["reads", "durability", "trace", "regions", "timeouts", "roundMs"] as const;

/** What can change while all replicas are down. Undefined keeps the current value. */
export interface ClusterChanges extends Settings<(typeof CHANGEABLE)[number]> {
  /** The number of client identities can only grow. */
  readonly clients?: number | undefined;
  readonly basePort?: number | undefined;
  /** The first port, or `auto` for free ports. */
  readonly metrics?: number | "auto" | "off" | undefined;
  /** Unlike `timeouts`, these become longer if many replicas share a core. */
  readonly leastTimeouts?: ClusterConfig["timeouts"] | undefined;
  /** Overrides the value that follows from `leastTimeouts`. */
  readonly viewChangeMs?: number | undefined;
}

export async function changeCluster(dir: string, changes: ClusterChanges): Promise<ClusterConfig> {
  const paths = new ClusterPaths(dir);
  const old = await loadCluster(dir);
  const { clients = 0, basePort, metrics: wish } = changes;
  const count = old.replicas.length;
  const ports = basePort === undefined ? old.replicas.map(({ port }) => port) : await givenPorts(basePort, count);
  const replicas = old.replicas.map((replica, id) => ({ ...replica, port: ports[id] ?? replica.port }));
  const metrics = await chooseMetrics(wish, ports, old.metrics);
  const added = newClientKeys(old.clients.length, clients);
  // Earlier releases created clusters without an operator's key.
  const operatorKey = old.operator === null ? newKey(OPERATOR) : null;
  const keys = truthy([...added, operatorKey]);
  refuseTaken(dir, keyFilesOf(paths, keys));
  if (keys.length > 0) await writeKeys(paths, keys);
  const operator = operatorKey === null ? old.operator : publicPart(operatorKey).publicKey;
  const members = { replicas, clients: [...old.clients, ...added.map(publicPart)], operator };
  const fitted = changes.leastTimeouts ? fittedTimeouts(count, changes.leastTimeouts) : old.timeouts;
  const timeouts = withViewTimeout(fitted, changes.viewChangeMs);
  const changed = { ...old, timeouts, ...given(changes, CHANGEABLE), ...members, metrics };
  writeConfig(paths, changed);
  return changed;
}

export async function chooseMetrics(
  wish: ClusterChanges["metrics"],
  ports: readonly number[],
  old: ClusterConfig["metrics"],
): Promise<ClusterConfig["metrics"]> {
  if (wish === "off") return null;
  if (wish === "auto") return { basePort: (await freePorts(ports.length, ports, "--metrics"))[0] ?? 0 };
  const metrics = wish === undefined ? old : { basePort: wish };
  if (metrics === null) return null;
  const shared = range(ports.length, metrics.basePort).find((port) => ports.includes(port));
  if (shared !== undefined) {
    const why = `port ${shared} cannot serve both a replica's messages and its metrics`;
    throw new ClusterError("refused", `${why}; choose other ports with ${wish === undefined ? "--port" : "--metrics"}`);
  }
  if (wish !== undefined) await givenPorts(wish, ports.length, "--metrics");
  return metrics;
}

/** The replicas that have a folder. Works even if the configuration is damaged. */
export function replicasIn(dir: string): number[] {
  const { replica } = new ClusterPaths(dir);
  return numbersIn(readdirSync(dir), /^replica-(\d+)$/).filter((id) => !holdsOnlyLitter(replica(id)));
}
