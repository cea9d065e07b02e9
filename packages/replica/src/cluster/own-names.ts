// Every name that bft uses in a cluster's folder (docs/reference/cluster-directory.md), and how to tell its files from
// a user's.
//
// A cluster can share its folder with the user's files, and earlier releases kept no list of what they wrote. So a file
// is bft's only if this table has its name, and its content passes the name's test. Below `replica-N`, the name is
// enough, because bft has created that folder, and a crash can leave any content there.
// `bft up --fresh` keeps what is missing here, and test/e2e/own-files.test.ts fails for such a name.
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { constants, gunzipSync } from "node:zlib";
import { orNull } from "@bft/basics/errors";
import { holdsOnlyLitter, linkAt, namesIn } from "@bft/basics/files";
import { beginsLike, entryAt, headOf } from "@bft/basics/own-files";
import { jsonIn } from "@bft/core";
import { splitOrigin } from "@bft/modules";
import { type ClusterPaths, hasRun, SOCKET_FOLDER } from "./paths.ts";

/** What is known of the cluster in a folder, even if `cluster.json` is damaged or gone. */
export interface ClusterSigns {
  readonly paths: ClusterPaths;
  /** True if bft has written a configuration or a key here. */
  readonly exists: boolean;
  /** Null if neither `cluster.json` nor its copy can be read. */
  readonly config: Readonly<{
    /** Also those before each change of the members. */
    clusterIds: readonly string[];
    /** A node has no key in the configuration. */
    replicaKeys: readonly (string | undefined)[];
    clients: number;
    areNodes: boolean;
    /** The paths of the stored code that the cluster runs. */
    code: readonly string[];
  }> | null;
}

/** @param number the first number in the name, such as a replica's id */
type Test = (path: string, cluster: ClusterSigns, number: number) => boolean;

export type OwnName = {
  /** `#` stands for a number, `%` for hexadecimal digits, and `*` for any text. */
  readonly name: string;
  readonly isOwn?: Test;
} & (
  | { readonly kind: "file" | "socket" | "link" }
  /** A folder whose whole content is bft's, because another program writes it for bft. */
  | { readonly kind: "data" }
  | { readonly kind: "folder"; readonly names: readonly OwnName[] }
  /** A folder that has the names of a cluster's folder again. */
  | { readonly kind: "cluster" }
);

const file = (name: string, isOwn: Test): OwnName => ({ kind: "file", name, isOwn });
const files = (...names: string[]) => names.map((name): OwnName => ({ kind: "file", name }));
const data = (...names: string[]) => names.map((name): OwnName => ({ kind: "data", name }));
const folder = (name: string, names: readonly OwnName[]): OwnName => ({ kind: "folder", name, names });
const socket = (name: string): OwnName => ({ kind: "socket", name });

const CONFIG = /"clusterId":\s*"[0-9a-f]{32}"/;
export const KEY = /^\{\s*"version": 1,\s*"algorithm": "ed25519",\s*"role": "\w+",\s*"id": \d+,\s*"publicKey"/;
export const GIT_IGNORE_HEAD = "# Written by bft, so that git ignores the secret keys and the data of a cluster.";
const LOCK = /^\{"pid":\d+,"started":"/;
const RECORD = /^\{"crc":\d+,"record":/;
/** What a crash or a power failure leaves of a file that was not synced. */
const BLANK = /^\0*$/;
/** How earlier releases began the services that they built. */
const OLD_SERVICE = /^\/\/ (?:Made|Built) by bft from /;
const REPLICAS_MAX = 1_000;

const begins = (beginning: RegExp) => (path: string) => beginsLike(path, beginning);
const isBlank: Test = (path, cluster) => beginsLike(path, BLANK) && cluster.exists;
const orBlank =
  (test: Test): Test =>
  (path, cluster, number) =>
    test(path, cluster, number) || isBlank(path, cluster, number);

/** Without a cluster, such a file is one that the user has saved. */
const inCluster =
  (test: Test): Test =>
  (path, cluster, number) =>
    test(path, cluster, number) && cluster.exists;

const isLock = (path: string) => beginsLike(path, LOCK);
const textOf = (path: string) => orNull(() => readFileSync(path, "utf8"));

/** An edit can damage `cluster.json` beyond recognition. Valid JSON without a cluster's id is another program's. */
const isConfig: Test = (path, cluster) => {
  const text = textOf(path) ?? "";
  return CONFIG.test(text) || (cluster.exists && jsonIn(text) === undefined);
};

/** The key of a member is bft's even if it is damaged. */
function isKeyOf(role: "replica" | "client"): Test {
  const isMember = ({ config }: ClusterSigns, id: number) =>
    role === "client" ? id < (config?.clients ?? 0) : config?.replicaKeys[id] !== undefined;
  return (path, cluster, id) => beginsLike(path, KEY) || isMember(cluster, id) || isBlank(path, cluster, id);
}

/** The oldest releases did not mark the protocols and lies that they built, which look like any other bundle. */
function isBuiltCode(path: string): boolean {
  return beginsLike(path, OLD_SERVICE) || splitOrigin(textOf(path) ?? "").origin !== null;
}

const isCopyOfCode: Test = (path, { config, exists }) =>
  config === null ? exists && isBuiltCode(path) : config.code.some((each) => basename(each) === basename(path));

/** The cluster's code is bft's only as long as it equals its copy, because people could edit it. */
const isStoredCode: Test = (path, cluster, number) => {
  const copy = textOf(cluster.paths.copyOf(path));
  return isCopyOfCode(path, cluster, number) && (copy === null ? isBuiltCode(path) : copy === textOf(path));
};

/** People save the proofs of other clusters. */
const isProof: Test = (path, { config, exists }) => {
  const head = headOf(path)?.toString() ?? "";
  return config === null ? exists && CONFIG.test(head) : config.clusterIds.some((id) => head.includes(id));
};

/** True for a client's history, also for a packed one. */
export function isHistory(path: string): boolean {
  const head = headOf(path) ?? Buffer.alloc(0);
  const text = path.endsWith(".gz") ? orNull(() => gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH })) : head;
  return CONFIG.test(text?.toString().split("\n")[0] ?? "");
}

/** Once somebody has added a line, the file is theirs. */
export function isGitIgnore(path: string): boolean {
  const [head, ...lines] = (textOf(path) ?? "").trimEnd().split("\n");
  const end = lines.pop();
  return head === GIT_IGNORE_HEAD && end === gitIgnoreEnd(lines);
}

export function gitIgnoreEnd(lines: readonly string[]): string {
  return `# End of bft's ${lines.length} lines.`;
}

const isSupervisorFolder: Test = (path, cluster) =>
  isLock(join(path, "process.json")) || namesIn(path).length === 0 || cluster.config?.areNodes === true;

export function hasRecord(folder: string): boolean {
  return beginsLike(join(folder, "record.json"), RECORD);
}

/** While a cluster is created, changed or deleted, its configuration doesn't list every replica that has a folder. */
const isReplicaFolder: Test = (path, { paths, config }, id) => {
  const keys = config?.replicaKeys ?? [];
  if (id < keys.length || [paths.replicaKey(id), paths.nextReplicaKey(id)].some(begins(KEY))) return true;
  // People save a copy of a member's folder under a name such as replica-9 or replica-20260131.
  const record = headOf(join(path, "record.json"))?.toString() ?? "";
  if (id >= REPLICAS_MAX || keys.some((key) => key !== undefined && record.includes(`"key":"${key}"`))) return false;
  // A user can prepare the folder, to mount a disk there.
  const isEmpty = namesIn(path).every((name) => name === "lost+found" || holdsOnlyLitter(join(path, name)));
  const isMarked = RECORD.test(record) || isLock(join(path, "process.json")) || isGitIgnore(join(path, ".gitignore"));
  return isEmpty || isMarked;
};

const LOCK_FILES = (name: string) => [...files(`${name}.%`), socket(`${name}.%.sock`)];
const STATE_FILES = ["state", "fetched-#", "protocol-#.log", "protocol.end", "known-to-be-new"];
const LOG = files(...STATE_FILES.flatMap((name) => [name, `${name}.new`]));
const SEGMENTS = ["#.jsonl", "#.jsonl.gz", "#.rec", "state-#"];
const RING = files(...SEGMENTS.flatMap((name) => [name, `${name}.part`]), "#.jsonl.%-%-%-%-%.new", "state-#.new");

const REPLICA: readonly OwnName[] = [
  ...files(
    "record.json",
    "record.json.new",
    "process.json",
    "process.json.next",
    "replica.log",
    "writes.log",
    "clock.json",
    "engine.json",
    "engine.json.next",
  ),
  ...files("copy", "backup", "backup.new", "proof.part", "move-asked.json"),
  ...LOCK_FILES("process.json"),
  socket("admin.sock"),
  ...["log-%-#", "data-%", "damaged"].map((name) => folder(name, LOG)),
  ...["trace", "recording"].map((name) => folder(name, RING)),
  ...data("tracked", "node", "twin", "node-tracked", "twin-tracked"),
  ...files("node.log", "twin.log", "node-writes.log", "twin-writes.log"),
  file(".gitignore", isGitIgnore),
  // Earlier releases put the first log here, and the first release kept the state in a database.
  ...LOG,
  folder("state", files("data.mdb", "lock.mdb")),
];

export const KEYS: readonly OwnName[] = [
  file(
    "operator.json",
    orBlank((path, { config }) => beginsLike(path, KEY) || config?.areNodes === false),
  ),
  file("replica-#.json", isKeyOf("replica")),
  file("client-#.json", isKeyOf("client")),
  ...["next-replica-#.json", "next-client-#.json"].map((name) => file(name, orBlank(begins(KEY)))),
  file("next-replica-#-client.json", orBlank(begins(/^\{\s*"version": 1,\s*"name": "new replica /))),
  file(".gitignore", isGitIgnore),
];

export const CLUSTER: readonly OwnName[] = [
  file("cluster.json", isConfig),
  { kind: "link", name: "cluster.json", isOwn: (path) => CONFIG.test(textOf(path) ?? "") },
  ...["service.js", "protocol.js"].map((name) => file(name, isStoredCode)),
  file("service-in-use.json", orBlank(begins(/^\{"name":".*?","code":"/))),
  ...["initial-state", "initial-state.new"].map((name) => file(name, orBlank(begins(/^.{0,32}\{"(?:leaves|seq)":/s)))),
  ...["verdicts.json", "liars.jsonl", "spared.jsonl"].map((name) => file(name, orBlank(inCluster(begins(CONFIG))))),
  file("successor", (path, cluster) => cluster.exists && basename(dirname(dirname(path))) === "earlier"),
  ...["start.json", "replica-#.collecting.json"].flatMap((name) => [file(name, orBlank(isLock)), ...LOCK_FILES(name)]),
  file("down-asked", begins(/^$/)),
  socket("up.sock"),
  socket("up.%"),
  { kind: "link", name: "sockets", isOwn: (path) => SOCKET_FOLDER.test(linkAt(path) ?? "") },
  file(".gitignore", isGitIgnore),
  folder("keys", KEYS),
  folder("copies", [file("cluster.json", isConfig), ...["service.js", "protocol.js"].map((name) => file(name, isCopyOfCode))]),
  folder("lies", [file(".gitignore", isGitIgnore), file("*", inCluster(isBuiltCode))]),
  folder("clients", [
    file("client-#.json", orBlank(isLock)),
    ...LOCK_FILES("client-#.json"),
    file("client-#.lied", isBlank),
    file("client-#.given", (path, cluster) => cluster.exists && beginsLike(path, /^(?:[\w.-]*|ended \d+|new replica .*)$/)),
  ]),
  folder("history", [
    ...["client-#.jsonl", "client-#.#.jsonl", "client-#.#.jsonl.gz"].map((name) => file(name, orBlank(inCluster(isHistory)))),
    ...files("client-#.#.jsonl.%-%-%-%-%.new"),
  ]),
  folder("evidence", [file("replica-#-*-%.json", orBlank(isProof))]),
  folder("instances", [file("#", orBlank(begins(/^\{"kind":"(?:violated|assumption-broken)"/)))]),
  folder("earlier", [{ kind: "cluster", name: "#" }]),
  { kind: "cluster", name: "converted", isOwn: (path) => !hasRun(path) },
  { ...folder("replica-#", REPLICA), isOwn: isReplicaFolder },
  {
    ...folder("node-supervisor", [
      ...files("process.json", "supervisor.log", "journal.jsonl", "is-set-up", "group-#.json"),
      ...LOCK_FILES("process.json"),
      socket("admin.sock"),
    ]),
    isOwn: isSupervisorFolder,
  },
];

/** Files can be neither folders nor links. A user can move a folder to another disk, and leave a link to it. */
export function hasKind({ kind }: OwnName, path: string): boolean {
  const stats = entryAt(kind === "folder" ? `${path}/` : path);
  if (stats === null) return false;
  if (kind === "file") return stats.isFile();
  if (kind === "socket") return stats.isSocket();
  return kind === "link" ? stats.isSymbolicLink() : stats.isDirectory();
}
