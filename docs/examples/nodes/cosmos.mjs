// Runs a chain of the Cosmos SDK. --app names its program, by an absolute path or from the PATH.
//   bft new node cometbft.ts
//   bft up --node ./cosmos.mjs --app simd
//   bft test --node ./cosmos.mjs --app simd
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import cometbft, { configure, engineFor, flagsOf } from "./cometbft.ts";

const DENOM = "stake";
const TOKENS_PER_STAKE = 100_000_000n;
/** Each client of `bft test` has an account of its own, so that their sequence numbers don't collide. */
const ACCOUNTS = 8;
const CHAIN = ["--chain-id", "bft"];
const SNAPSHOTS = ["--state-sync.snapshot-interval", "10", "--state-sync.snapshot-keep-recent", "20"];
const KEYRING = ["--keyring-backend", "test"];

const coinsOf = (node, times) => `${BigInt(node.stake) * TOKENS_PER_STAKE * times}${DENOM}`;
const addressFile = (node, client) => `${node.dir}/config/client-${client % ACCOUNTS}.txt`;
const genesisOf = (node) => `${node.dir}/config/genesis.json`;

export default {
  ...cometbft,
  title: "Cosmos SDK",
  defaultApp: "simd",
  program: undefined,
  // Transactions must be signed, so a plain word is none.
  sample: undefined,
  wipe: { ...cometbft.wipe, keeps: ["config", "keyring-test"] },
  hasSnapshot: (node) => readdirSync(`${node.dir}/data/snapshots`).some((name) => /^\d+$/.test(name)),

  /** Chains print their versions in many ways, but each one's CometBFT writes its own into a new config.toml. */
  async checkApp(app, run) {
    const home = mkdtempSync(`${tmpdir()}/bft-version-`);
    try {
      await run(app, "init", "probe", ...CHAIN, "--home", home);
      const read = (name) => readFileSync(`${home}/config/${name}`, "utf8");
      const version = /^version = "(v?\d+\.\d+\..*)"/m.exec(read("config.toml"))?.[1];
      const fits = version ? cometbft.program.accepts.test(version) : read("genesis.json").includes("vote_extensions");
      if (fits) return;
      const needed = "bft needs 0.38 to 0.40, as in the Cosmos SDK from 0.50 on";
      throw new Error(`${app} has the wrong version of CometBFT (${version ?? "0.37 or older"}); ${needed}`);
    } finally {
      rmSync(home, { recursive: true });
    }
  },

  async setUp({ replicas, app, run }) {
    const [first, ...others] = replicas;
    const at = (node, ...words) => run(app, ...words, "--home", node.dir);
    const gentxs = `${first.dir}/config/gentx`;
    for (const node of replicas) {
      await at(node, "init", `replica-${node.id}`, ...CHAIN);
      const { address } = JSON.parse(await at(node, "keys", "add", "validator", "--output", "json", ...KEYRING));
      await at(first, "genesis", "add-genesis-account", address, coinsOf(node, 2n));
    }
    for (let client = 0; client < ACCOUNTS; client++) {
      const { address } = JSON.parse(await at(first, "keys", "add", `client-${client}`, "--output", "json", ...KEYRING));
      await at(first, "genesis", "add-genesis-account", address, coinsOf(first, 1n));
      writeFileSync(addressFile(first, client), address);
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

  /** A signed transfer to some client. The node tells the signer its sequence number. */
  async load(node, { client, seed }, { replicas: [first], app, run }) {
    const flags = ["--home", first.dir, "--node", `tcp://127.0.0.1:${node.clientPort}`, ...CHAIN, ...KEYRING];
    const tx = (...words) => run(app, "tx", ...words, ...flags);
    const [from, to] = [client, seed].map((each) => readFileSync(addressFile(first, each), "utf8"));
    const file = `${first.dir}/config/transfer-${client}.json`;
    writeFileSync(file, await tx("bank", "send", from, to, `${1 + (seed % 1000)}${DENOM}`, "--generate-only"));
    writeFileSync(file, await tx("sign", file, "--from", from));
    return `base64:${await tx("encode", file)}`;
  },

  commands(node, { app }) {
    // The REST interface is two ports above the address that bft shows, and gRPC three.
    const [rest, grpc, abci] = node.sparePorts;
    const servers = ["--api.enable", "--api.address", `tcp://127.0.0.1:${rest}`, "--grpc.address", `127.0.0.1:${grpc}`];
    const words = [app, "start", ...flagsOf(node), ...servers, ...SNAPSHOTS, "--minimum-gas-prices", `0${DENOM}`];
    if (node.relayPort === undefined) return [{ words }];
    // While a validator lies, the chain's program runs only the application, and `cometbft` continues on the same data.
    const alone = ["--with-comet=false", "--transport", "socket", "--address", `tcp://127.0.0.1:${abci}`, "--grpc.enable=false"];
    return [{ words: [...words, ...alone], opens: abci }, engineFor(node, abci)];
  },
};
