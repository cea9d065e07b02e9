import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { range } from "@bft/core";
import { freePorts } from "../packages/replica/src/ports.ts";
import { type Servers, startPeer } from "./servers.ts";

const VALIDATORS = 4;

/**
 * For CometBFT 0.38. A `timeout_commit` of 15 ms beats none, and both a `flush_throttle_timeout` of 1 ms and limiting
 * `GOMAXPROCS` save CPU time. Other values of `peer_gossip_sleep_duration` and `create_empty_blocks` make no clear
 * difference. etcd keeps its defaults, because `GOGC=400` is no faster, whether alone, with `GOMAXPROCS=1` or with
 * `--backend-batch-interval=1s`. These choices rest on interleaved runs with a lone write and with 200 open calls. The
 * host was busy, so small gains would not have shown.
 */
const SETTINGS = new Map<string, unknown>([
  ["proxy_app", "kvstore"],
  ["pex", false],
  ["log_level", "error"],
  ["indexer", "null"],
  ["discard_abci_responses", true],
  ["recheck", false],
  // A short wait lets the clients' next writes reach the next block.
  ["timeout_commit", "15ms"],
  ["create_empty_blocks", false],
  ["peer_gossip_sleep_duration", "5ms"],
  ["flush_throttle_timeout", "1ms"],
  ["max_packet_msg_payload_size", 65_536],
  ["send_rate", 1_000_000_000],
  ["recv_rate", 1_000_000_000],
]);

/** Each validator uses only its share of the cores, and collects garbage less often. */
const GO_SETTINGS = { GOMAXPROCS: `${Math.ceil(availableParallelism() / VALIDATORS)}`, GOGC: "400" };

/** Starts four validators on loopback. They dial only each other. */
export async function cometCluster(program: string): Promise<Servers> {
  const free = await freePorts(2 * VALIDATORS);
  const [ports, forPeers] = [free.slice(0, VALIDATORS), free.slice(VALIDATORS)];
  const run = (...args: readonly string[]) => execFileSync(program, args, { encoding: "utf8" }).trim();
  return startPeer(program, { system: "cometbft", ports }, GO_SETTINGS, (dir) => {
    run("testnet", `--v=${VALIDATORS}`, `--o=${dir}`, `--home=${join(dir, "home")}`, "--populate-persistent-peers=false");
    const homes = range(VALIDATORS).map((id) => join(dir, `node${id}`));
    for (const home of homes) configure(join(home, "config", "config.toml"));
    const peers = homes.map((home, id) => `${run("show-node-id", `--home=${home}`)}@127.0.0.1:${forPeers[id]}`);
    return homes.map((home, id) => [
      "start",
      `--home=${home}`,
      `--rpc.laddr=tcp://127.0.0.1:${ports[id]}`,
      `--p2p.laddr=tcp://127.0.0.1:${forPeers[id]}`,
      `--p2p.persistent_peers=${peers.toSpliced(id, 1).join()}`,
    ]);
  });
}

function configure(file: string): void {
  const changed = (line: string, name: string) => (SETTINGS.has(name) ? `${name} = ${JSON.stringify(SETTINGS.get(name))}` : line);
  writeFileSync(file, readFileSync(file, "utf8").replace(/^(\w+) = .*$/gm, changed));
}
