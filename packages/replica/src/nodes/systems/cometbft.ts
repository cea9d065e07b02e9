// Runs unchanged CometBFT validators. docs/node-files.md explains each field.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import type { Cluster, Command, Node, NodeSystem } from "../interface.js";

/** These applications are part of the program `cometbft`. Any other value of --app is a command. */
const BUILT_IN_APPS = ["noop", "kvstore", "persistent_kvstore"];

/** Changes to config.toml. */
const SETTINGS: Readonly<Record<string, string | number | boolean>> = {
  // Nodes must not find each other behind the relays, and all of them have the same IP address.
  pex: false,
  persistent_peers: "",
  allow_duplicate_ip: true,
  pprof_laddr: "",
  log_level: "error",
  timeout_propose: "1s",
  timeout_prevote: "300ms",
  timeout_precommit: "300ms",
  timeout_commit: "500ms",
  timeout_broadcast_tx_commit: "60s",
  flush_throttle_timeout: "20ms",
  peer_gossip_sleep_duration: "50ms",
};

const STEPS = ["new height", "new round", "propose", "prevote", "prevote", "precommit", "precommit", "commit"];

// The parts of CometBFT's answers that this file reads.
type Status = { sync_info: { latest_block_height: string; catching_up: boolean } };
type Evidence = { value: { vote_a?: { validator_address: string; height: string } } };
type BlockAnswer = { block_id: { hash: string }; block: { data: { txs: string[] }; evidence: { evidence: Evidence[] } } };
type TxResult = { code: number; log: string; data: string | null };
type Committed = { check_tx: TxResult; tx_result: TxResult; height: string };
type RoundState = {
  height: string;
  round: number;
  step: number;
  validators: { proposer: { address: string } };
  votes: { prevotes: string[]; precommits: string[] }[];
  last_commit: { votes: string[] } | null;
};

async function rpc<Result>(node: Node, method: string, params: object = {}): Promise<Result> {
  type Answer = { result: Result; error?: { message: string; data?: string } };
  const { result, error } = await node.http<Answer>("/", { jsonrpc: "2.0", id: 1, method, params });
  if (error) throw new Error(error.data ?? error.message);
  return result;
}

const readConfig = (node: Node, name: string) => readFileSync(`${node.dir}/config/${name}`, "utf8");
const keyOf = (node: Node) => JSON.parse(readConfig(node, "priv_validator_key.json"));
const addressesOf = ({ replicas }: Cluster): string[] => replicas.map((node) => keyOf(node).address);
const fromBase64 = (text: string) => Buffer.from(text, "base64").toString();

/** Writes `SETTINGS` into the node's config.toml. */
export function configure(node: Node): void {
  const set = (line: string, name: string) => (name in SETTINGS ? `${name} = ${JSON.stringify(SETTINGS[name])}` : line);
  writeFileSync(`${node.dir}/config/config.toml`, readConfig(node, "config.toml").replace(/^(\w+) = .*$/gm, set));
}

/** The flags that tell a node its folder and its ports. */
export function flagsOf({ dir, peerPort, clientPort }: Node): string[] {
  return ["--home", dir, "--p2p.laddr", `tcp://127.0.0.1:${peerPort}`, "--rpc.laddr", `tcp://127.0.0.1:${clientPort}`];
}

/** A vote looks like `Vote{2:ADDRESS 17/00/SIGNED_MSG_TYPE_PREVOTE(Prevote) HASH …}`, with 12 digits of each. */
function voteOf(address: string, votes: readonly string[]): string | null {
  const hash = votes.find((vote) => vote.includes(`:${address.slice(0, 12)} `))?.split(" ")[2] ?? null;
  return hash === "000000000000" ? "nil" : hash;
}

export default {
  title: "CometBFT",
  tolerates: "lies",
  // With a list of peers, a node would wait for seconds, and later for hours, before it dials a lost peer again.
  wiring: "joined",
  program: {
    version: ["cometbft", "version"],
    accepts: /^v?0\.(38|39|40)\./,
    advice: "get a version from 0.38 to 0.40, such as with: go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.27",
  },
  acceptsStakes: true,
  defaultApp: "noop",
  // The last two mean that the applications of two nodes have computed different results from the same block.
  failure: /CONSENSUS FAILURE|^panic: |^fatal error: |wrong Block\.Header\.(AppHash|LastResultsHash)/,

  async setUp({ replicas, run }) {
    // The variable CMTHOME overrides --home, and might name the folder of a real validator.
    for (const node of replicas) await run("env", `CMTHOME=${node.dir}`, "cometbft", "init", "--home", node.dir);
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

  commands(node, { app, cwd }): Command[] {
    const validator = (proxy: string) => ({
      words: ["cometbft", "start", ...flagsOf(node), "--proxy_app", proxy],
      env: { CMTHOME: node.dir },
    });
    if (BUILT_IN_APPS.includes(app)) return [validator(app)];
    const [port] = node.sparePorts;
    const env = { ABCI_ADDRESS: `tcp://127.0.0.1:${port}`, ABCI_PORT: String(port), ABCI_HOME: node.dir };
    return [{ words: ["sh", "-c", app], env, cwd, opens: port }, validator(env.ABCI_ADDRESS)];
  },

  height: async (node) => Number((await rpc<Status>(node, "status")).sync_info.latest_block_height),
  isReady: async (node) => !(await rpc<Status>(node, "status")).sync_info.catching_up,

  async blockAt(node, height, cluster) {
    const { block_id, block } = await rpc<BlockAnswer>(node, "block", { height: String(height) });
    const evidence = block.evidence.evidence
      .flatMap(({ value }) => value.vote_a ?? [])
      .map((vote) => ({ replica: addressesOf(cluster).indexOf(vote.validator_address), height: Number(vote.height) }))
      .filter(({ replica }) => replica >= 0);
    return { hash: block_id.hash, operations: block.data.txs.map(fromBase64), evidence };
  },

  sample: (word) => `bft=${word}`,

  async submit(node, operation) {
    const tx = Buffer.from(operation).toString("base64");
    const { check_tx, tx_result, height } = await rpc<Committed>(node, "broadcast_tx_commit", { tx }).catch((error) => {
      if (!String(error).includes("already exists in cache")) throw error;
      throw new Error("CometBFT takes the same transaction only once; change its text");
    });
    if (check_tx.code !== 0) throw new Error(`the application's CheckTx returned code ${check_tx.code} ${check_tx.log}`);
    return { height: Number(height), ok: tx_result.code === 0, result: fromBase64(tx_result.data ?? "") || tx_result.log };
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
