import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { atEnd } from "@bft/basics/at-end";
import { getOrCreate } from "@bft/core";
import { LINE_NAMES, type LineName } from "../engine/lines.ts";
import type { GenesisChoices } from "../genesis-file.ts";
import type { Cluster, NodeSystem } from "../interface.ts";
import cometbft, { engineFor, flagsOf } from "../systems/cometbft.ts";

// Runs a chain of the Cosmos SDK, whose program has CometBFT built in. Each command of bft loads this file, so the
// set-up and the load are imported only when they are needed.

export const COSMOS = "cosmos";

const SNAPSHOTS = ["--state-sync.snapshot-interval", "10", "--state-sync.snapshot-keep-recent", "20"];

const lines = new Map<string, Promise<LineName>>();

/** Chains print their versions in many ways, but each one's CometBFT writes its own into a new config.toml. */
export function lineOfChain(app: string, run: Cluster["run"]): Promise<LineName> {
  return getOrCreate(lines, app, async () => {
    if (app === "") throw new Error(`--node ${COSMOS} needs --app with the program of a chain, such as simd`);
    const home = mkdtempSync(join(tmpdir(), "bft-version-"));
    using _home = atEnd(() => rmSync(home, { recursive: true }));
    await run(app, "init", "probe", "--chain-id", "bft", "--home", home).catch((error: Error) => {
      throw new Error(`${error.message}; give the program of a chain, such as simd, without arguments`);
    });
    const config = readdirSync(home).includes("config") ? readFileSync(join(home, "config", "config.toml"), "utf8") : null;
    if (config === null) throw new Error(`${app} is no chain of the Cosmos SDK, because its command init writes no config.toml`);
    const version = /^version = "v?(\d+\.\d+)\./m.exec(config)?.[1] ?? "0.37 or older";
    const line = LINE_NAMES.find((name) => name === version);
    if (line !== undefined) return line;
    throw new Error(`${app} has CometBFT ${version}, but bft needs 0.38 to 0.40, as in the Cosmos SDK 0.50 to 0.55`);
  });
}

export async function setUpCosmos(cluster: Cluster, choices: GenesisChoices): Promise<void> {
  return (await import("./set-up.ts")).setUpChain(cluster, choices);
}

// Transactions must be signed, so a plain word is no sample. `setUpCosmos` needs more than a `setUp` gets.
const { program: _, sample: __, setUp: ___, ...engine } = cometbft;

export const cosmos: NodeSystem = {
  ...engine,
  title: "Cosmos SDK",
  defaultApp: "",
  wipe: { ...engine.wipe, keeps: ["config", "keyring-test"] },
  checkApp: async (app, run) => void (await lineOfChain(app, run)),
  load: async (node, turn) => (await import("./real-load.ts")).nextOperation(node, turn),
  hasSnapshot: (node) => readdirSync(join(node.dir, "data", "snapshots")).some((name) => /^\d+$/.test(name)),

  submit: (node, operation) =>
    cometbft.submit(node, operation).catch((error: Error) => {
      if (!error.message.includes("tx parse error")) throw error;
      throw new Error(
        `${error.message}; submit base64: and then what the chain's command tx encode prints for a signed transaction`,
      );
    }),

  commands(node, { app, cwd }) {
    // A node runs in its own folder.
    const program = app.includes("/") ? resolve(cwd, app) : app;
    // The REST interface is two ports above the address that bft shows, and gRPC three.
    const [rest, grpc, abci] = node.sparePorts;
    const servers = ["--api.enable", "--api.address", `tcp://127.0.0.1:${rest}`, "--grpc.address", `127.0.0.1:${grpc}`];
    const words = [program, "start", ...flagsOf(node), ...servers, ...SNAPSHOTS, "--minimum-gas-prices", "0stake"];
    if (node.relayPort === undefined) return [{ words }];
    // While a validator lies, the chain's program runs only the application, and `cometbft` continues on the same data.
    const alone = ["--with-comet=false", "--transport", "socket", "--address", `tcp://127.0.0.1:${abci}`, "--grpc.enable=false"];
    return [{ words: [...words, ...alone], opens: abci }, engineFor(node, abci)];
  },
};
