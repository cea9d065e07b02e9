import { quantile, range, sum } from "@bft/core";
import { cometClients } from "./cometbft-client.ts";
import type { Load, Turn, TurnRequest } from "./contender.ts";
import { etcdClients } from "./etcd.ts";
import { ownClients } from "./own-cluster.ts";
import { type Address, type Clients, usageOf, type Write } from "./servers.ts";

// The process with all clients of one contender. It answers each `TurnRequest` with a `Turn`.

const SMALL_VALUES = { keys: 1_000, valueBytes: 100 };
/** Each turn begins with writes that don't count. After a pause, etcd's members must connect to each other again. */
const LEAD_IN_MS = { bft: 150, etcd: 600, cometbft: 300 };

let clients: Clients | null = null;
let written = 0;

/** Our clients stay connected, because their handshakes are slow. CometBFT ends connections during a long pause. */
async function connected(address: Address, count: number): Promise<Clients> {
  if (address.system === "bft" && clients?.writes.length === count) return clients;
  await clients?.close();
  if (address.system === "bft") return ownClients(address.clone, address.dir, count);
  return address.system === "etcd" ? etcdClients(address.ports, count) : cometClients(address.ports, count);
}

function nextPair({ keys, valueBytes } = SMALL_VALUES) {
  written += 1;
  return [`key-${written % keys}`, `${written}`.padStart(valueBytes, "v")] as const;
}

/** Returns the latency of each call, once all have their answers. */
async function writeFor({ writes }: Clients, { outstanding, writesPerCall, data }: Load, durationMs: number): Promise<number[]> {
  const latencies: number[] = [];
  const end = performance.now() + durationMs;
  const keepWriting = async (write: Write) => {
    do {
      const pairs = range(writesPerCall).map(() => nextPair(data));
      const sent = performance.now();
      await write(pairs);
      latencies.push(performance.now() - sent);
    } while (performance.now() < end);
  };
  await Promise.all(range(outstanding).flatMap(() => writes.map(keepWriting)));
  return latencies;
}

async function turnOf({ address, pids, load, durationMs }: TurnRequest): Promise<Turn> {
  clients = await connected(address, load.clients);
  // After its pause, a cluster might first elect a leader.
  await writeFor(clients, { ...load, outstanding: 1 }, 0);
  await writeFor(clients, load, LEAD_IN_MS[address.system]);
  const before = pids.map(usageOf);
  const own = process.cpuUsage();
  const began = performance.now();
  const latencies = await writeFor(clients, load, durationMs);
  const seconds = (performance.now() - began) / 1000;
  const { user, system } = process.cpuUsage(own);
  const after = pids.map(usageOf);
  const usedUs = after.map(({ cpuMs }, server) => 1000 * (cpuMs - (before[server]?.cpuMs ?? 0)));
  const serversUs = sum(usedUs, (us) => us);
  const writes = latencies.length * load.writesPerCall;
  return {
    perSecond: writes / seconds,
    medianMs: quantile(latencies, 0.5) ?? Number.NaN,
    serverUs: serversUs / pids.length / writes,
    busiestUs: Math.max(...usedUs) / writes,
    clientsUs: (user + system) / writes,
    totalUs: (serversUs + user + system) / writes,
    serverMb: sum(after, ({ residentBytes }) => residentBytes) / pids.length / 1e6,
    largestMb: Math.max(...after.map(({ residentBytes }) => residentBytes)) / 1e6,
  };
}

process.on("message", (request: TurnRequest) => void turnOf(request).then((turn) => process.send?.(turn)));
process.on("disconnect", () => process.exit());
