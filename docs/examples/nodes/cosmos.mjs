// Runs a chain of the Cosmos SDK. --app names its program, by an absolute path or from the PATH.
//   bft new node cometbft.ts
//   bft up --node ./cosmos.mjs --app simd
import { copyFileSync, mkdirSync, readdirSync } from "node:fs";
import cometbft, { configure, flagsOf } from "./cometbft.ts";

const DENOM = "stake";
const TOKENS_PER_STAKE = 100_000_000n;
const CHAIN = ["--chain-id", "bft"];
const SNAPSHOTS = ["--state-sync.snapshot-interval", "10", "--state-sync.snapshot-keep-recent", "20"];
const KEYRING = ["--keyring-backend", "test"];

const coinsOf = (node, times) => `${BigInt(node.stake) * TOKENS_PER_STAKE * times}${DENOM}`;
const genesisOf = (node) => `${node.dir}/config/genesis.json`;

export default {
  ...cometbft,
  title: "Cosmos SDK",
  defaultApp: "simd",
  program: undefined,
  // Transactions must be signed, so send them with the chain's own program.
  submit: undefined,
  wipe: { ...cometbft.wipe, keeps: ["config", "keyring-test"] },
  hasSnapshot: (node) => readdirSync(`${node.dir}/data/snapshots`).some((name) => /^\d+$/.test(name)),

  async setUp({ replicas, app, run }) {
    const [first, ...others] = replicas;
    const at = (node, ...words) => run(app, ...words, "--home", node.dir);
    const gentxs = `${first.dir}/config/gentx`;
    for (const node of replicas) {
      await at(node, "init", `replica-${node.id}`, ...CHAIN);
      const { address } = JSON.parse(await at(node, "keys", "add", "validator", "--output", "json", ...KEYRING));
      await at(first, "genesis", "add-genesis-account", address, coinsOf(node, 2n));
    }
    for (const node of others) copyFileSync(genesisOf(first), genesisOf(node));
    mkdirSync(gentxs);
    for (const node of replicas) {
      const output = ["--output-document", `${gentxs}/${node.id}.json`];
      await at(node, "genesis", "gentx", "validator", coinsOf(node, 1n), "--ip", "127.0.0.1", ...output, ...CHAIN, ...KEYRING);
    }
    await at(first, "genesis", "collect-gentxs");
    for (const node of others) copyFileSync(genesisOf(first), genesisOf(node));
    for (const node of replicas) configure(node);
  },

  commands(node, { app }) {
    // The REST interface is two ports above the address that bft shows, and gRPC three.
    const [rest, grpc] = node.sparePorts;
    const servers = ["--api.enable", "--api.address", `tcp://127.0.0.1:${rest}`, "--grpc.address", `127.0.0.1:${grpc}`];
    return [{ words: [app, "start", ...flagsOf(node), ...servers, ...SNAPSHOTS, "--minimum-gas-prices", `0${DENOM}`] }];
  },
};
