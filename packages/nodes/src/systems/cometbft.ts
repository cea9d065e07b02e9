// Runs unchanged CometBFT validators. docs/nodes/custom.md explains such a file.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { setTimeout } from "node:timers/promises";
import type { Cluster, Command, ErrorDetails, Joining, Node, NodeSystem } from "../interface.ts";

/** These applications are part of the program `cometbft`. Any other value of --app is a command. */
const BUILT_IN_APPS = /^(noop|(kvstore|persistent_kvstore|e2e)(_connsync)?)$/;

/** Variables such as CMTHOME or CMT_DB_DIR can lead to a real validator. Only those for timeouts stay. */
const UNSET = /^(CMT(?!_CONSENSUS_TIMEOUT_)|TM_?HOME$|FAIL_TEST_INDEX$|GRPC_|OTEL_)|_proxy$/i;

const FAILURES = [
  /CONSENSUS FAILURE|^panic: |^fatal error: |panic in RPC HTTP handler/,
  // An application in Go survives its panic, but closes the connection. CometBFT then ends with exit code 0.
  /recovered from panic: |\b\w+ connection terminated\. Did the application crash/,
  // The applications of two nodes have computed different results from the same block.
  /wrong Block\.Header\.(AppHash|LastResultsHash|NextValidatorsHash|ConsensusHash)/,
  // An application has restored something else than the state of its snapshot.
  /appHash verification failed|ABCI app reported unexpected last block height/,
];

/** With these errors, the transaction has not entered the mempool. */
const BUSY = /mempool is full|still rechecking|max_subscription|ECONNREFUSED/;
const LAST_VOTE = "data/priv_validator_state.json";
/** The application e2e makes a snapshot every 100 blocks. */
const E2E_SNAPSHOT_HEIGHT = 100;
/** Empty requests of ABCI, each after its length. None changes anything. */
const REQUESTS = { Flush: "021200", Info: "021a00", ListSnapshots: "026200" };
const VOTE_FOR_BLOCK = 2;
const GRPC_HEADER_BYTES = 5;
const GREETING_MS = 10_000;
const MEMPOOL_EVERY_MS = 500;

type Settings = Readonly<Record<string, string | number | boolean>>;

/** Changes to config.toml. */
const SETTINGS: Settings = {
  // Nodes must not find each other behind the relays, and all of them have the same IP address.
  pex: false,
  persistent_peers: "",
  allow_duplicate_ip: true,
  pprof_laddr: "",
  // `bft kill --at-log` needs lines to wait for.
  log_level: "p2p:error,rpc-server:error,rpc:error,txindex:error,*:info",
  timeout_propose: "1s",
  timeout_prevote: "300ms",
  timeout_precommit: "300ms",
  timeout_commit: "500ms",
  timeout_broadcast_tx_commit: "60s",
  // For an operation of 1 MB in base64, and for many requests that wait at once.
  max_body_bytes: 2_000_000,
  max_subscription_clients: 500,
  flush_throttle_timeout: "20ms",
  peer_gossip_sleep_duration: "50ms",
};

const STEPS = ["new height", "new round", "propose", "prevote", "prevote", "precommit", "precommit", "commit"];

// The parts of CometBFT's answers that this file reads.
type Status = { sync_info: { latest_block_height: string; catching_up: boolean } };
type Evidence = { value: { vote_a?: { validator_address: string; height: string } } };
type BlockAnswer = { block_id: { hash: string }; block: { data: { txs: string[] }; evidence: { evidence: Evidence[] } } };
type Signature = { block_id_flag: number; validator_address: string };
type CommitAnswer = { signed_header: { commit: { height: string; signatures: Signature[] } }; canonical: boolean };
type TxResult = { code: number; log: string; data: string | null };
type Committed = { check_tx: TxResult; tx_result?: TxResult; height: string };
type Validators = { validators: { address: string; voting_power: string }[]; total: string };
type RoundState = {
  height: string;
  round: number;
  step: number;
  validators: { proposer: { address: string } };
  votes: { prevotes: string[]; precommits: string[] }[];
  last_commit: { votes: string[] } | null;
};

/** Calls a method of the node's RPC. */
export async function rpc<Result>(node: Node, method: string, params: object = {}): Promise<Result> {
  type Answer = { result: Result; error?: { message: string; data?: string } };
  const { result, error } = await node.http<Answer>("/", { jsonrpc: "2.0", id: 1, method, params });
  if (error) throw new Error(error.data ?? error.message);
  return result;
}

const readConfig = (node: Node, name: string) => readFileSync(`${node.dir}/config/${name}`, "utf8");
const keyOf = (node: Node) => JSON.parse(readConfig(node, "priv_validator_key.json"));
const addressesOf = ({ replicas }: Cluster): string[] => replicas.map((node) => keyOf(node).address);
const fromBase64 = (text: string) => Buffer.from(text, "base64").toString();
const heightOf = async (node: Node) => Number((await rpc<Status>(node, "status")).sync_info.latest_block_height);
const withDetails = (error: Error, details: ErrorDetails) => Object.assign(error, details);

/** An operation is a text, or bytes such as `base64:AAEC`. */
export function transactionOf(operation: string): string {
  return /^base64:([A-Za-z\d+/]+={0,2})$/.exec(operation)?.[1] ?? Buffer.from(operation).toString("base64");
}

function withSettings(toml: string, settings: Settings): string {
  const set = (line: string, name: string) => (name in settings ? `${name} = ${JSON.stringify(settings[name])}` : line);
  return toml.replace(/^(\w+) = .*$/gm, set);
}

function editConfig(node: Node, edit: (toml: string) => string): void {
  writeFileSync(`${node.dir}/config/config.toml`, edit(readConfig(node, "config.toml")));
}

/** Writes `SETTINGS` into the node's config.toml. */
export function configure(node: Node): void {
  editConfig(node, (toml) => withSettings(toml, SETTINGS));
}

/** A light client checks the snapshot. It needs two servers, which can be the same, and a block that it trusts. */
async function stateSyncSettings({ usesStateSync, sources: [source] }: Joining): Promise<Settings> {
  if (!usesStateSync) return { enable: false };
  if (source === undefined) throw new Error("state sync needs another replica that answers");
  const height = await heightOf(source);
  const { block_id } = await rpc<BlockAnswer>(source, "block", { height: String(height) });
  const server = `http://127.0.0.1:${source.clientPort}`;
  const trusted = { rpc_servers: `${server},${server}`, trust_height: height, trust_hash: block_id.hash };
  return { enable: true, ...trusted, discovery_time: "5s", temp_dir: "." };
}

/** The flags that tell a node its folder and its ports. */
export function flagsOf({ dir, peerPort, clientPort }: Node): string[] {
  return ["--home", dir, "--p2p.laddr", `tcp://127.0.0.1:${peerPort}`, "--rpc.laddr", `tcp://127.0.0.1:${clientPort}`];
}

function engineWith(node: Node, app: string): Command {
  // CometBFT ignores `temp_dir`, and a kill leaves the chunks of a state sync behind.
  return { words: ["cometbft", "start", ...flagsOf(node), "--proxy_app", app], env: { TMPDIR: node.dir }, unset: UNSET };
}

/** Runs CometBFT for an application at this port. A node that is to lie reaches it through the relay of bft. */
export function engineFor(node: Node, appPort: number): Command {
  const engine = engineWith(node, `127.0.0.1:${node.relayPort ?? appPort}`);
  return node.relayPort === undefined ? engine : { ...engine, relayTo: appPort };
}

/** A vote looks like `Vote{2:ADDRESS 17/00/SIGNED_MSG_TYPE_PREVOTE(Prevote) HASH …}`, with 12 digits of each. */
function voteOf(address: string, votes: readonly string[]): string | null {
  const hash = votes.find((vote) => vote.includes(`:${address.slice(0, 12)} `))?.split(" ")[2] ?? null;
  return hash === "000000000000" ? "nil" : hash;
}

type AppPort = Readonly<{ port: number; stays: boolean }>;

/** The first bytes that come, or null if none do. */
async function firstAnswer(stream: Duplex): Promise<Buffer | null> {
  const answer = await new Promise((resolve) => {
    for (const event of ["data", "error", "close", "timeout"]) stream.on(event, resolve);
  });
  return Buffer.isBuffer(answer) ? answer : null;
}

/** Many applications end when their connections close. So before the engine has its own, this one `stays` open. */
async function askOverSocket({ port, stays }: AppPort, hex: string): Promise<Buffer | null> {
  const socket = connect(port, "127.0.0.1").setTimeout(GREETING_MS);
  socket.write(Buffer.from(hex, "hex"));
  const answer = await firstAnswer(socket);
  if (stays) socket.unref();
  else socket.end();
  return answer;
}

/** Sends Flush until a server for gRPC has enough bytes to see that this is no HTTP/2. */
async function answersOverSocket(app: AppPort): Promise<boolean> {
  return (await askOverSocket(app, REQUESTS.Flush.repeat(8)))?.[0] === 2;
}

async function speaksGrpc(app: AppPort): Promise<boolean> {
  if (await answersOverSocket(app)) return false;
  const session = connectHttp2(`http://127.0.0.1:${app.port}`);
  session.setTimeout(GREETING_MS);
  return new Promise<boolean>((resolve) => {
    session.on("remoteSettings", () => resolve(true));
    for (const event of ["error", "close", "timeout"]) session.on(event, () => resolve(false));
  }).finally(() => session.destroy());
}

/** Reads a number of Protocol Buffers, and returns it with the bytes after it. */
function varintOf(bytes: Buffer): [number, Buffer] {
  const size = bytes.findIndex((byte) => byte < 128) + 1 || bytes.length;
  return [bytes.subarray(0, size).reduceRight((value, byte) => 128 * value + (byte % 128), 0), bytes.subarray(size)];
}

function fieldsOf(message: Buffer): Map<number, number | Buffer> {
  const fields = new Map<number, number | Buffer>();
  for (let rest = message; rest.length > 0;) {
    const [tag, afterTag] = varintOf(rest);
    const [value, afterValue] = varintOf(afterTag);
    const hasBytes = tag % 8 === 2;
    fields.set(tag >> 3, hasBytes ? afterValue.subarray(0, value) : value);
    rest = afterValue.subarray(hasBytes ? value : 0);
  }
  return fields;
}

async function askOverGrpc(port: number, method: string): Promise<Buffer | undefined> {
  const session = connectHttp2(`http://127.0.0.1:${port}`).on("error", () => undefined);
  const path = `/tendermint.abci.ABCI/${method}`;
  const request = session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" });
  request.end(Buffer.alloc(GRPC_HEADER_BYTES)).setTimeout(GREETING_MS);
  return (await firstAnswer(request).finally(() => session.destroy()))?.subarray(GRPC_HEADER_BYTES);
}

/** The first fields of an application's answer, by their numbers. Empty if it gives none. */
async function askApp(app: AppPort, method: keyof typeof REQUESTS, isGrpc: boolean) {
  const none = Buffer.alloc(0);
  if (isGrpc) return fieldsOf((await askOverGrpc(app.port, method)) ?? none);
  const [, response] = varintOf((await askOverSocket(app, REQUESTS[method] + REQUESTS.Flush)) ?? none);
  const [[kind, answer] = []] = fieldsOf(response);
  const isException = kind === 1;
  return fieldsOf(Buffer.isBuffer(answer) && !isException ? answer : none);
}

/** Runs when the application is up. Beside a new or wiped node, it must have no blocks either. */
async function flagsForApp({ dir, sparePorts: [port] }: Node): Promise<string[]> {
  const app = { port, stays: true };
  const isGrpc = await speaksGrpc(app);
  const isNew = !existsSync(`${dir}/data/blockstore.db`) && !existsSync(`${dir}/data/cs.wal`);
  const height = isNew ? (await askApp(app, "Info", isGrpc)).get(4) : 0;
  if (typeof height === "number" && height > 0)
    throw new Error(`its application is at height ${height}, but the node has no data; keep all data under $ABCI_HOME`);
  return isGrpc ? ["--abci", "grpc"] : [];
}

/** CometBFT checks a waiting transaction again after each block, but doesn't tell the client if it is refused then. */
async function refusalAtRecheck(node: Node, signal: AbortSignal): Promise<never> {
  for (let emptyAt = Number.POSITIVE_INFINITY; ;) {
    await setTimeout(MEMPOOL_EVERY_MS, null, { signal });
    const { total } = await rpc<{ total: string }>(node, "num_unconfirmed_txs");
    const height = await heightOf(node);
    emptyAt = total === "0" ? Math.min(emptyAt, height) : Number.POSITIVE_INFINITY;
    // A transaction that is in a block also leaves the mempool, but its answer comes before the next block.
    if (height >= emptyAt + 3) throw new Error("the application has refused it while it waited in the mempool");
  }
}

async function commit(node: Node, tx: string): Promise<Committed> {
  const answered = new AbortController();
  const committed = rpc<Committed>(node, "broadcast_tx_commit", { tx }).catch((error: Error) => {
    if (/already exists in cache/.test(error.message))
      throw new Error("CometBFT takes the same transaction only once; change its text");
    throw withDetails(error, { canRetry: BUSY.test(error.message) });
  });
  return Promise.race([committed, refusalAtRecheck(node, answered.signal)]).finally(() => answered.abort());
}

export default {
  title: "CometBFT",
  tolerates: "lies",
  // With a list of peers, a node would wait for seconds, and later for hours, before it dials a lost peer again.
  wiring: "joined",
  program: {
    // Even this command reads the configuration in its home.
    version: ["cometbft", "version", "--home", "/dev/null"],
    accepts: /^v?0\.(38|39|40)\./,
    advice: "get a version from 0.38 to 0.40, such as with: go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.27",
  },
  acceptsStakes: true,
  defaultApp: "noop",
  failure: new RegExp(FAILURES.map(({ source }) => source).join("|")),
  cannotStart: [
    {
      line: /app block height \(0\) is too far below block store base/i,
      why: "its application has saved nothing, and needs the blocks that pruning or state sync has left out",
    },
  ],
  wipe: {
    keeps: ["config"],
    votes: [LAST_VOTE],
    needsOldBlocks: true,
    retryAfter: /failed to set up light client|failed to fetch and verify/,
  },

  async setUp({ replicas, run }) {
    const unset = Object.keys(process.env).flatMap((name) => (UNSET.test(name) ? ["-u", name] : []));
    for (const node of replicas) await run("env", ...unset, "cometbft", "init", "--home", node.dir);
    const validators = replicas.map((node) => ({ pub_key: keyOf(node).pub_key, power: String(node.stake) }));
    const shared = { chain_id: "bft", genesis_time: new Date().toISOString(), validators };
    for (const node of replicas) {
      const genesis = { ...JSON.parse(readConfig(node, "genesis.json")), ...shared };
      writeFileSync(`${node.dir}/config/genesis.json`, JSON.stringify(genesis, null, 2));
      configure(node);
    }
  },

  // The twin keeps the validator's key. CometBFT makes a new key for the network when it starts.
  setUpTwin: (twin) => rmSync(`${twin.dir}/config/node_key.json`),

  async setUpWiped(node, joining) {
    const lastVote = `${node.dir}/${LAST_VOTE}`;
    mkdirSync(`${node.dir}/data`, { recursive: true });
    if (!existsSync(lastVote)) writeFileSync(lastVote, JSON.stringify({ height: "0", round: 0, step: 0 }));
    const settings = await stateSyncSettings(joining);
    editConfig(node, (toml) => toml.replace(/^\[statesync\].*?^\[/ms, (section) => withSettings(section, settings)));
  },

  async hasSnapshot(node, { app }) {
    const at = { port: node.sparePorts[0], stays: false };
    if (!BUILT_IN_APPS.test(app)) return (await askApp(at, "ListSnapshots", await speaksGrpc(at))).size > 0;
    return app.startsWith("e2e") && (await heightOf(node)) > E2E_SNAPSHOT_HEIGHT;
  },

  commands(node, { app, cwd }): Command[] {
    if (BUILT_IN_APPS.test(app)) return [engineWith(node, app)];
    const [port] = node.sparePorts;
    const env = { ABCI_ADDRESS: `tcp://127.0.0.1:${port}`, ABCI_PORT: String(port), ABCI_HOME: node.dir };
    return [
      { words: ["sh", "-c", app], env, cwd, opens: port },
      { ...engineFor(node, port), moreWords: () => flagsForApp(node) },
    ];
  },

  height: heightOf,
  isReady: async (node) => !(await rpc<Status>(node, "status")).sync_info.catching_up,

  async blockAt(node, height, cluster) {
    const { block_id, block } = await rpc<BlockAnswer>(node, "block", { height: String(height) }).catch((error: Error) => {
      const lowest = /lowest height is (\d+)/.exec(error.message)?.[1];
      throw lowest === undefined ? error : withDetails(error, { prunedBelow: Number(lowest) });
    });
    const evidence = block.evidence.evidence
      .flatMap(({ value }) => value.vote_a ?? [])
      .map((vote) => ({ replica: addressesOf(cluster).indexOf(vote.validator_address), height: Number(vote.height) }))
      .filter(({ replica }) => replica >= 0);
    return { hash: block_id.hash, operations: block.data.txs.map(fromBase64), evidence };
  },

  sample: (word) => `bft=${word}`,
  load: (_, { key, value }) => `${key}=${value}`,

  async query(node, operation) {
    const key = Buffer.from(operation.replace(/=.*/s, ""));
    await rpc(node, "abci_query", { data: key.toString("hex") });
    await rpc(node, "check_tx", { tx: transactionOf(operation) });
  },

  async submit(node, operation) {
    const tx = transactionOf(operation);
    const { check_tx, tx_result, height } = await commit(node, tx);
    if (tx_result === undefined) throw new Error("its CometBFT answers like version 0.37 or older, but bft needs 0.38 to 0.40");
    if (check_tx.code !== 0) throw new Error(`the application's CheckTx returned code ${check_tx.code} ${check_tx.log}`);
    const result = fromBase64(tx_result.data ?? "") || tx_result.log;
    return { height: Number(height), ok: tx_result.code === 0, result, listedAs: fromBase64(tx) };
  },

  async voters(node, cluster) {
    const pageOf = (page: number) => rpc<Validators>(node, "validators", { page: String(page), per_page: "100" });
    const { validators, total } = await pageOf(1);
    for (let page = 2; validators.length < Number(total); page++) validators.push(...(await pageOf(page)).validators);
    const ids = new Map(addressesOf(cluster).map((address, id) => [address, id]));
    return validators.map(({ address, voting_power }) => ({ replica: ids.get(address) ?? null, stake: Number(voting_power) }));
  },

  validatorAddress: (node) => keyOf(node).address,

  async lastDecision(node, cluster) {
    const { signed_header, canonical } = await rpc<CommitAnswer>(node, "commit");
    // The canonical commit comes from the next block, and includes the votes that came late.
    const signatures = canonical ? [] : signed_header.commit.signatures;
    const signers = signatures.filter((each) => each.block_id_flag === VOTE_FOR_BLOCK).map((each) => each.validator_address);
    const voters = addressesOf(cluster).flatMap((address, id) => (signers.includes(address) ? id : []));
    return { height: Number(signed_header.commit.height), voters };
  },

  async position(node, cluster) {
    const state = (await rpc<{ round_state: RoundState }>(node, "dump_consensus_state")).round_state;
    const addresses = addressesOf(cluster);
    const byReplica = (votes: readonly string[] = []) => addresses.map((address) => voteOf(address, votes));
    const round = state.votes[state.round];
    return {
      height: Number(state.height),
      round: state.round,
      step: STEPS[state.step - 1] ?? "unknown",
      leader: addresses.indexOf(state.validators.proposer.address),
      votes: {
        prevotes: byReplica(round?.prevotes),
        precommits: byReplica(round?.precommits),
        previous: byReplica(state.last_commit?.votes),
      },
    };
  },
} satisfies NodeSystem;
