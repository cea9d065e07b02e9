import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { range } from "@bft/core";
import type { ClusterConfig } from "@bft/replica";
import type { Cluster, connect } from "../packages/cli/src/client.ts";
import { Lab, pidsIn } from "../test/support/lab.ts";
import type { Clients, Servers, Write } from "./servers.ts";

/** `bft up` refuses a lower number. */
const CLIENTS_MIN = 32;

/** A value of `bft up --auth`. */
export type Auth = ClusterConfig["auth"];

/**
 * Starts a cluster with the defaults of `bft up`: f = 1, traces, and waiting for the disk.
 * @param clone the folder of the built clone whose replicas and clients run
 */
export async function ownCluster(clone: string, protocol: string, clients: number, auth: Auth = "signatures"): Promise<Servers> {
  const lab = await Lab.open(join(clone, "packages", "cli"));
  lab.reusesProcesses = false;
  try {
    await lab.ok("up", "--detach", "--protocol", protocol, "--auth", auth, "--clients", `${Math.max(clients, CLIENTS_MIN)}`);
  } catch (error) {
    await lab.close();
    throw error;
  }
  return { address: { system: "bft", clone, dir: lab.cluster }, pids: pidsIn(lab.cluster), close: () => lab.close() };
}

/** Each client is one `connect()` of `bft-cli/client`, as in a user's program. */
export async function ownClients(clone: string, dir: string, count: number): Promise<Clients> {
  const file = pathToFileURL(join(clone, "packages", "cli", "bundle", "client.js"));
  const library: { readonly connect: typeof connect } = await import(file.href);
  const clients: Cluster[] = [];
  for (const _ of range(count)) clients.push(await library.connect({ dir, timeoutMs: 60_000 }));
  return { writes: clients.map(writerOf), close: () => Promise.all(clients.map((client) => client.close())) };
}

function writerOf(client: Cluster): Write {
  return async (pairs) => {
    const results = await client.submitAll(pairs.map(([key, value]) => `set ${key} ${value}`));
    const refused = results.find(({ ok }) => !ok);
    if (refused !== undefined) throw new Error(`a write was refused: ${refused.value}`);
  };
}
