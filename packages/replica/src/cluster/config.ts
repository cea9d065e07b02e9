import { bft } from "@bft/basics/commands";
import { natural } from "@bft/basics/decode";
import { ClusterError, dirFlag, reasonOf } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import {
  areUneven,
  type ClientRules,
  clientId,
  clientPrincipal,
  type Digest,
  fromHex,
  isCustomModule,
  isTooFew,
  macRule,
  type ProtocolName,
  type QuorumSystem,
  quorumsIn,
  quorumsOfExisting,
  type ReplicaConfig,
  range,
  replicaId,
  replicaPrincipal,
  SERVICES,
  type SeqNum,
  stakesField,
  toHex,
  whyNotWithTooFew,
} from "@bft/core";
import { noLogText } from "@bft/core/classics";
import { BUILT_IN_NAMES, classicNamed, isProtocol, protocolNamed } from "@bft/core/protocols";
import {
  KeyFileError,
  Keyring,
  type Member,
  OPERATOR,
  type PeerAddress,
  type PrincipalKey,
  PublicKeys,
  readKeyFile,
  selectScheme,
} from "@bft/net";
import * as v from "valibot";
import { isLoopback, LOOPBACK } from "../ports.ts";
import type { ClusterPaths } from "./paths.ts";

export const CLIENTS_MAX = 1000;
export const ROUND_MS_MAX = 3_600_000;

const positive = v.pipe(v.number(), v.safeInteger(), v.minValue(1));
const port = v.pipe(positive, v.maxValue(65_535));
const hex32 = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/, "expected 64 hexadecimal digits"));

/** Increase this whenever a file format changes. Otherwise, replicas would treat logs in the old format as damaged. */
export const CLUSTER_VERSION = 3;
/**
 * A cluster with `initial` or `start` gets a higher version, so that releases without that setting refuse the cluster.
 */
export const VERSION_WITH_INITIAL_STATE = 4;
export const VERSION_WITH_START = 5;
/** A cluster of nodes has other settings (nodes/config.ts). */
export const VERSION_WITH_NODES = 6;
/** Earlier releases would run the module of a classic as a protocol with a log. */
export const VERSION_WITH_CLASSIC = 7;
/** Only a cluster with this version can have too few replicas, so no edit of `faults` or `replicas` creates one. */
export const VERSION_WITH_TOO_FEW = 8;
export const VERSIONS = [
  CLUSTER_VERSION,
  VERSION_WITH_INITIAL_STATE,
  VERSION_WITH_START,
  VERSION_WITH_CLASSIC,
  VERSION_WITH_TOO_FEW,
];

/** The rules of execution with which a new cluster begins. */
export const RULES = 2;
/** The same, and leaders follow stake. Only clusters with uneven stakes need this number, which 0.6.0 refuses. */
export const RULES_WITH_STAKES = 3;
/** A cluster of 0.6.0 whose leaders change their order. That release would go on in the old one, so it must refuse. */
export const CHANGED_LEADERS = "2 to 3";
/** The same for a cluster of 0.4.0 or earlier, which changes to the later rules. */
export const CHANGED_RULES = "1 to 2";

/** The rules with which the cluster has begun. They are the same in all its folders, with or without a mark. */
export function firstRulesOf({ rules }: Pick<ClusterConfig, "rules">): number {
  if (rules === undefined || rules === CHANGED_RULES) return 1;
  return rules === CHANGED_LEADERS ? RULES : rules;
}

/** Refuses unknown settings, which are usually misspelt. `bft up` would otherwise drop them silently. */
function settings<Entries extends v.ObjectEntries>(entries: Entries) {
  return v.strictObject(entries, ({ expected, message }) =>
    expected === "never" ? `there is no such setting; known settings are ${Object.keys(entries).join(", ")}` : message,
  );
}

const ROUND_TRIP_MS_MAX = 10_000;
const REGIONS_MAX = 256;
const roundTrip = v.pipe(v.number(), v.minValue(0), v.maxValue(ROUND_TRIP_MS_MAX));

/** Delays messages on one host as if the replicas and clients were spread over these regions. */
const regionsSchema = v.pipe(
  v.strictObject({ names: v.array(v.string()), roundTripMs: v.array(v.array(roundTrip)) }),
  v.check(({ names, roundTripMs }) => {
    const isSquare = roundTripMs.length === names.length && roundTripMs.every((row) => row.length === names.length);
    return isSquare && names.length > 0 && names.length <= REGIONS_MAX;
  }, "there must be one round trip from each region to each region"),
);
export type Regions = v.InferOutput<typeof regionsSchema>;

/** The content of `cluster.json`, which is public. */
const clusterConfigSchema = settings({
  version: v.picklist(VERSIONS),
  /** Replicas refuse messages from other clusters. */
  clusterId: v.pipe(v.string(), v.regex(/^[0-9a-f]{32}$/, "expected 32 hexadecimal digits")),
  /** A name, or the path of the user's own protocol. The cluster runs a copy of that file, `protocol.js`. */
  protocol: v.pipe(
    v.string(),
    v.check((name) => isProtocol(name), `expected a protocol: ${BUILT_IN_NAMES.join(", ")}`),
  ),
  service: v.pipe(v.string(), v.nonEmpty()),
  /**
   * Null for a built-in service. Replicas run `service.js` only if it has this SHA-256 digest.
   * `sources` begins with the user's module, and has paths relative to `cluster.json`.
   */
  module: v.nullish(settings({ digest: hex32, sources: v.array(settings({ path: v.string(), digest: hex32 })) }), null),
  /** The digest of the state with which the cluster began. Null if that state was empty. */
  initial: v.nullish(hex32, null),
  /**
   * The state that this cluster took over when the members changed (docs/design/changes.md#reconfiguration).
   * Null if they have never changed.
   */
  start: v.nullish(settings({ seq: natural, stateDigest: hex32 }), null),
  /** The ids of the earlier clusters, oldest first. Each change of the members ends one. */
  earlier: v.optional(v.array(v.string()), []),
  faults: natural,
  /** The stake of each replica. `faults` is then an amount of stake. Earlier releases refuse this setting. */
  stakes: v.optional(v.array(natural)),
  replicas: v.pipe(
    v.array(settings({ id: natural, host: v.string(), port, publicKey: hex32 })),
    v.check((replicas) => replicas.every(({ id }, index) => id === index), "replica ids must be 0, 1, 2, … in order"),
  ),
  clients: v.pipe(
    v.array(settings({ id: natural, publicKey: hex32 })),
    v.check((clients) => clients.every(({ id }, index) => id === index), "client ids must be 0, 1, 2, … in order"),
  ),
  /**
   * Missing if an earlier release has created the cluster, until a replica marks it (earlier-releases/mark.ts).
   * Such a cluster changes to today's rules once all its replicas have them
   * (core/src/runtime/earlier-releases/upgrade.ts).
   */
  rules: v.optional(v.picklist([RULES, RULES_WITH_STAKES, CHANGED_LEADERS, CHANGED_RULES])),
  /** With `fast`, reads aren't ordered, but reads and writes both need a quorum of matching answers. */
  reads: v.picklist(["ordered", "fast"]),
  /**
   * `fsync`: records are on disk before messages that depend on them are sent.
   * `buffered`: a power cut can lose records.
   */
  durability: v.picklist(["fsync", "buffered"]),
  /** With `off`, replicas write only a minimal trace, from which `bft check` and `bft explain` can conclude nothing. */
  trace: v.optional(v.picklist(["full", "off"]), "full"),
  /**
   * `macs`: commits and replies carry MACs (docs/design/messages.md#macs).
   * `none`: ANYONE CAN SPEAK FOR ANYONE; only for measurements.
   */
  auth: v.optional(v.picklist(["signatures", "macs", "none"]), "signatures"),
  /** Only clusters on several hosts use `tls` (docs/design/messages.md#encryption). */
  encryption: v.optional(v.picklist(["tls", "none"]), "none"),
  /** The operator's public key. The operator can change the service's code and, with `tls`, control all replicas. */
  operator: v.nullish(hex32, null),
  /** `noble` is written in JavaScript. `native` is about 20 times as fast. */
  crypto: v.optional(v.picklist(["native", "noble"]), "native"),
  regions: v.nullish(regionsSchema, null),
  /** Replica i serves metrics on the loopback port basePort + i. */
  metrics: v.nullish(settings({ basePort: port }), null),
  /** Only for a classic: the length of a synchronous round. */
  roundMs: v.optional(v.pipe(positive, v.maxValue(ROUND_MS_MAX))),
  timeouts: settings({
    /**
     * If a request takes longer, a backup asks for a new view (§4.4).
     * The timeout doubles with each failed view (§4.5.2).
     */
    viewChangeMs: positive,
    /** At this interval, each replica tells the others what it lacks. */
    statusMs: positive,
    /** A client waits this long before it sends its request to all replicas (§4.1). */
    clientRetryMs: positive,
  }),
  limits: settings({
    /** K: the number of batches between two checkpoints. The window, which is k in §4.3, is 2K. */
    checkpointInterval: positive,
    batchOperationsMax: positive,
    batchBytesMax: positive,
    pipelineDepth: positive,
    operationBytesMax: positive,
    /** Unanswered requests per client. */
    clientWindow: positive,
  }),
});

export type ClusterConfig = v.InferOutput<typeof clusterConfigSchema>;

/** True if the replicas run on several hosts. */
export function isSpread({ encryption }: Pick<ClusterConfig, "encryption">): boolean {
  return encryption === "tls";
}

/** The settings that `bft backup` saves. */
const KEPT = [
  "service",
  "module",
  "faults",
  "stakes",
  "reads",
  "durability",
  "trace",
  "auth",
  "crypto",
  "timeouts",
  "limits",
] as const;
export const keptSettingsSchema = v.object({
  ...v.pick(clusterConfigSchema, KEPT).entries,
  /** Any name is accepted, because the user's own protocol might not be loaded yet. */
  protocol: v.string(),
  /** The number of client identities is kept, because the state contains the clients' sessions. */
  clients: v.pipe(natural, v.maxValue(CLIENTS_MAX)),
  /** The number of replicas. Releases up to 0.14.0 neither write nor read it, and restore the fewest for f. */
  replicas: v.optional(natural),
});
export type KeptSettings = v.InferOutput<typeof keptSettingsSchema>;
export type ServiceModule = NonNullable<ClusterConfig["module"]>;

export const DEFAULT_TIMEOUTS: ClusterConfig["timeouts"] = { viewChangeMs: 1500, statusMs: 250, clientRetryMs: 500 };
export const DEFAULT_LIMITS: ClusterConfig["limits"] = {
  checkpointInterval: 128,
  batchOperationsMax: 1024,
  batchBytesMax: 1 << 18,
  // A deeper pipeline would only make batches smaller (docs/design/performance.md#cpu-time).
  pipelineDepth: 2,
  operationBytesMax: 65_536,
  clientWindow: 64,
};

export function noService(name: string): string {
  return `unknown service ${name}; available services: ${[...SERVICES.keys()].join(", ")}`;
}

export function parseClusterConfig(json: unknown): ClusterConfig | { readonly problem: string } {
  const parsed = v.safeParse(clusterConfigSchema, json);
  if (!parsed.success) {
    const [issue] = parsed.issues;
    return { problem: `${v.getDotPath(issue) ?? "the whole file"}: ${issue.message}` };
  }
  const config = parsed.output;
  const { faults, replicas, service, module } = config;
  const noMetrics = whyNoMetrics(config);
  if (noMetrics !== null) return { problem: `metrics: ${noMetrics}` };
  const exposed = config.auth === "none" ? replicas.find(({ host }) => !isLoopback(host)) : undefined;
  // Without signatures, anyone who can reach the ports can pose as any member.
  if (exposed !== undefined)
    return { problem: `auth: none is allowed only on loopback addresses, but replica ${exposed.id} listens on ${exposed.host}` };
  if (module === null && !SERVICES.has(service)) return { problem: `service: ${noService(service)}` };
  const protocol = protocolNamed(config.protocol);
  const noStakes = whyStakesDontFit(config, replicas.length, faults, isSpread(config));
  if (noStakes !== null) return { problem: `stakes: ${noStakes}` };
  if (protocol.classic !== undefined) {
    const problem = whyClassicCannotRun(config, replicas.length, faults);
    return problem === null ? config : { problem };
  }
  const wrongSize = whyNotThisSize(config);
  if (wrongSize !== null) return { problem: wrongSize };
  const noReads = whyNotRead(config.protocol, config.reads);
  if (noReads !== null) return { problem: `reads: ${noReads}` };
  const tooLarge = whyMessagesDontFit(config, replicas.length, faults);
  return tooLarge === null ? { ...config, limits: limitsFor(config, replicas.length, faults) } : { problem: tooLarge };
}

type Sized = Pick<ClusterConfig, "protocol" | "limits" | "stakes">;

function whyNotThisSize({ version, protocol: name, replicas, faults, stakes }: ClusterConfig): string | null {
  const protocol = protocolNamed(name);
  const size = { replicas: replicas.length, faults, stakes };
  const wasCreatedTooFew = version === VERSION_WITH_TOO_FEW;
  if (!isTooFew(protocol, size))
    return wasCreatedTooFew ? `this cluster was created with too few replicas, so f = ${faults} is not its f` : null;
  if (wasCreatedTooFew && whyNotWithTooFew(protocol, size) === null) return null;
  return `${replicas.length} replicas are too few for f = ${faults}: ${protocol.title} needs ${protocol.replicasFor(faults)}`;
}

/** A classic can run with fewer replicas than it needs, to show what then breaks. */
function whyClassicCannotRun({ protocol, trace }: ClusterConfig, replicas: number, faults: number): string | null {
  try {
    protocolNamed(protocol).quorums(replicas, faults);
    return trace === "full" ? null : `trace: the outputs and verdicts of ${protocol} come from its traces`;
  } catch (error) {
    return reasonOf(error);
  }
}

/** Call this before anything that needs requests, a service or a state. */
export function refuseWithoutLog({ protocol }: Pick<ClusterConfig, "protocol">): void {
  if (classicNamed(protocol) !== null)
    throw new ClusterError("no-log", `${noLogText(protocol)}; ${manualPage("single-shot")} lists what works with it`);
}

/**
 * On several hosts, a replica with much stake and a lost disk could take itself for new
 * (docs/design/replicas.md#stakes).
 */
export function whyStakesDontFit(
  { protocol, stakes }: Sized,
  replicas: number,
  faults: number,
  hasHosts: boolean,
): string | null {
  if (stakes === undefined) return null;
  if (hasHosts) return "a cluster with stakes cannot run on several hosts";
  try {
    quorumsIn(protocolNamed(protocol), { replicas, faults, stakes });
    return null;
  } catch (error) {
    return reasonOf(error);
  }
}

/** A large cluster might need a shorter checkpoint interval, so that its view-changes fit into a frame. */
function limitsFor({ protocol: name, limits, stakes }: Sized, replicas: number, faults: number): ClusterConfig["limits"] {
  const protocol = protocolNamed(name);
  const intervalMax = protocol.checkpointIntervalMax(quorumsOfExisting(protocol, { replicas, faults, stakes }));
  return { ...limits, checkpointInterval: Math.min(limits.checkpointInterval, intervalMax) };
}

/** Null if every message that the protocol declares fits into a frame in a cluster of this size. */
export function whyMessagesDontFit(settings: Sized, replicas: number, faults: number): string | null {
  const protocol = protocolNamed(settings.protocol);
  const why =
    protocol.whyTooLarge?.(
      quorumsOfExisting(protocol, { replicas, faults, stakes: settings.stakes }),
      limitsFor(settings, replicas, faults),
    ) ?? null;
  return why && `${settings.protocol}: ${why}`;
}

export function whyNotRead(name: ProtocolName, reads: ClusterConfig["reads"]): string | null {
  if (reads !== "fast" || name === "pbft") return null;
  return `${isCustomModule(name) ? name : protocolNamed(name).title} orders all reads; only PBFT has fast reads`;
}

function whyNoMetrics({ metrics, replicas }: ClusterConfig): string | null {
  if (metrics === null) return null;
  const ports = range(replicas.length, metrics.basePort);
  const last = ports.at(-1) ?? 0;
  if (last > 65_535) return `port ${last} does not exist`;
  const shared = replicas.find(({ port }) => ports.includes(port));
  return shared === undefined ? null : `replica ${shared.id} already uses port ${shared.port} for messages`;
}

export function metricsUrl({ metrics }: Pick<ClusterConfig, "metrics">, id: number): string | null {
  return metrics === null ? null : `http://${LOOPBACK}:${metrics.basePort + id}/metrics`;
}

export function openKeyring(config: ClusterConfig, self: Member, keyFile: string): Keyring {
  return keyringOf(config, self, readKeyFile(keyFile), keyFile);
}

export function operatorSigning({ operatorKey }: ClusterPaths, config: ClusterConfig): (order: string) => string {
  const keyring = openKeyring(config, OPERATOR, operatorKey);
  return (order) => toHex(keyring.sign("bft operator", Buffer.from(order)));
}

/** Earlier releases created clusters without an operator's key. The next `bft up` adds one. */
export function requireOperator(dir: string, { operator }: ClusterConfig): void {
  const next = `first restart it: ${bft`down`}${dirFlag(dir)}, then ${bft`up`}${dirFlag(dir)}`;
  if (operator === null) throw new ClusterError("refused", `this cluster comes from an earlier release of bft; ${next}`);
}

export function keyringOf(config: ClusterConfig, self: Member, { seed }: Pick<PrincipalKey, "seed">, source: string): Keyring {
  // A client never checks another client's signature.
  const clients = self.role === "client" ? config.clients.filter(({ id }) => id === self.id) : config.clients;
  const options = publicOptions({ ...config, clients });
  const scheme = config.auth === "none" ? selectScheme("none") : options.scheme;
  const listed = options.keys.find(({ principal }) => principal.role === self.role && principal.id === self.id);
  if (listed !== undefined && toHex(scheme.publicKey(seed)) !== toHex(listed.publicKey))
    throw new KeyFileError(`key file ${source} does not contain the key that cluster.json lists; restore a copy of it`);
  const macs = config.auth === "macs" && { carriesMac: macRule(protocolNamed(config.protocol)) };
  return new Keyring({ ...options, ...macs, scheme, self, seed });
}

/** Unlike a keyring, the result verifies signatures even with `auth: none`. */
export function publicKeysOf(config: ClusterConfig): PublicKeys {
  return new PublicKeys(publicOptions(config));
}

function publicOptions({ clusterId, replicas, clients, operator, crypto }: ClusterConfig) {
  const keyOf = (principal: Member, hex: string) => ({ principal, publicKey: fromHex(hex) });
  const keys = [
    ...(operator === null ? [] : [keyOf(OPERATOR, operator)]),
    ...replicas.map(({ id, publicKey }) => keyOf(replicaPrincipal(replicaId(id)), publicKey)),
    ...clients.map(({ id, publicKey }) => keyOf(clientPrincipal(clientId(id)), publicKey)),
  ];
  return { scheme: selectScheme(crypto === "noble" ? "noble" : "auto"), clusterId: fromHex(clusterId), keys };
}

export function peersOf({ replicas }: ClusterConfig): readonly PeerAddress[] {
  return replicas.map(({ id, host, port }) => ({ id: replicaId(id), host, port }));
}

export function quorumsOf({ protocol, replicas, faults, stakes }: ClusterConfig): QuorumSystem {
  return quorumsOfExisting(protocolNamed(protocol), { replicas: replicas.length, faults, stakes });
}

export function rulesForClients(config: ClusterConfig): ClientRules {
  return protocolNamed(config.protocol).clientRules(quorumsOf(config), config.reads);
}

/**
 * With this many replicas, PBFT treats every new-view as large (core/src/protocols/pbft/hardening/short-new-view.ts).
 * If all resent it to all that are still reading it, the n² copies could delay the view beyond its timeout.
 */
const MANY_REPLICAS = 16;

export function replicaConfigOf(cluster: ClusterConfig, self: number): ReplicaConfig {
  const { replicas, faults, clients, timeouts, limits, start, auth } = cluster;
  const beganByHead = areUneven(cluster.stakes) && cluster.rules !== RULES_WITH_STAKES;
  return {
    self: replicaId(self),
    replicas: replicas.length,
    faults,
    ...stakesField(cluster),
    ...(cluster.version === VERSION_WITH_TOO_FEW && { mayBeTooFew: true }),
    clients: clients.length,
    viewChangeTimeoutMs: timeouts.viewChangeMs,
    statusIntervalMs: timeouts.statusMs,
    ...(cluster.roundMs !== undefined && { roundMs: cluster.roundMs }),
    ...(replicas.length >= MANY_REPLICAS && { wholeNewViewBytes: 0 }),
    ...limits,
    ...(auth === "macs" && { macs: true }),
    ...(firstRulesOf(cluster) < RULES && { beganEarlier: true }),
    // The cluster's copy of a module chooses its own leaders, so it gains nothing from a change.
    ...(beganByHead && { beganByHead, keepsEarlierRules: isCustomModule(cluster.protocol) }),
    ...(start && { start: { seq: start.seq as SeqNum, stateDigest: start.stateDigest as Digest } }),
  };
}

export function quorumOf(config: ClusterConfig): number {
  return quorumsOf(config).quorum;
}
