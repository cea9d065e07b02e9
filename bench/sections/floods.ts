import { fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { protocolNamed } from "@bft/core/protocols";
import { AdminClient, ClusterClient, startReplica } from "@bft/replica";
import type { Lab } from "../../test/support/lab.ts";
import { withCluster } from "../bench-command.ts";
import { REPLICA_FLOODS } from "../floods/flooder.ts";
import { CLIENT_FLOODS, FAST_READ_FLOODS, FILLING } from "../floods/requests.ts";
import { percentile, type Row, row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";

const MEASURED_MS = 5_000;
const PAUSE_MS = 50;
const SUBMIT_OPTIONS = { timeoutMs: 120_000, linger: false };

interface Flood {
  readonly by: string;
  /** Starts the flood and returns a function that ends it. */
  readonly start: (lab: Lab) => Promise<() => Promise<void>>;
}

/**
 * Measures how long a client waits while another client or a replica floods the cluster. Replicas flood only PBFT, which
 * tolerates lies.
 */
export async function floods({ protocol, progress }: Settings): Promise<Section> {
  const { title, toleratesLies } = protocolNamed(protocol);
  const flags = ["--protocol", protocol, ...(toleratesLies ? ["--reads", "fast"] : [])];
  const rows: Row[] = [];
  const all = toleratesLies ? [...byClients, ...fastReads, ...byReplicas] : byClients;
  for (const { by, start } of all) {
    progress(rows.length + 1, all.length, by);
    const times = await withCluster(flags, (lab) => latenciesDuring(lab, start));
    const longest = Math.max(...times);
    const note = `median ${Math.round(percentile(times, 50))} ms of ${times.length}`;
    rows.push(row(by, longest, "ms", rows[0]?.value ?? null, note));
  }
  return {
    title: `${title}, longest latency of a client while another member floods the cluster (ratio to no flood)`,
    about: `A client writes one value after the other for ${MEASURED_MS / 1_000} seconds, while another client sends as many requests as it can, or a replica sends only the most expensive messages.`,
    rows,
  };
}

const nobody: Flood = { by: "nobody", start: async () => async () => undefined };
const byClient = (name: string): Flood => ({
  by: `a client: ${name} in each request`,
  start: (lab) => startClient(lab, name),
});
const byClients = [nobody, ...CLIENT_FLOODS.map(byClient)];
const fastReads = FAST_READ_FLOODS.map(byClient);
const byReplicas = REPLICA_FLOODS.flatMap((name): readonly Flood[] => [
  { by: `a backup: ${name}`, start: (lab) => startFlooding(lab, 3, name) },
  { by: `the primary: ${name}`, start: (lab) => startFlooding(lab, 0, name) },
]);

async function latenciesDuring(lab: Lab, start: Flood["start"]): Promise<readonly number[]> {
  const client = await ClusterClient.open(lab.cluster);
  try {
    const end = await start(lab);
    const times: number[] = [];
    const until = performance.now() + MEASURED_MS;
    while (performance.now() < until) {
      const { latencyMs } = await client.submit([`set other ${times.length}`], SUBMIT_OPTIONS);
      times.push(latencyMs);
      await setTimeout(PAUSE_MS);
    }
    await end();
    return times;
  } finally {
    await client.close();
  }
}

/** Writes the values for the floods to read, and fills the log so that view-changes contain certificates. */
async function fill(lab: Lab): Promise<void> {
  const client = await ClusterClient.open(lab.cluster);
  try {
    for (const operations of FILLING) await client.submit(operations, SUBMIT_OPTIONS);
  } finally {
    await client.close();
  }
}

async function startClient(lab: Lab, name: string): Promise<() => Promise<void>> {
  await fill(lab);
  const child = fork(fileURLToPath(new URL("../floods/client.ts", import.meta.url)), [lab.cluster, name]);
  const ended = once(child, "exit");
  await once(child, "message");
  return async () => {
    child.kill("SIGKILL");
    await ended;
  };
}

/** Replaces a replica with one that can flood, lets it collect messages, and starts the flood. */
async function startFlooding(lab: Lab, id: number, name: string): Promise<() => Promise<void>> {
  await lab.ok("kill", `${id}`);
  const command = [fileURLToPath(new URL("../floods/replica.ts", import.meta.url))];
  await startReplica({ dir: lab.cluster, id, command });
  const admin = await AdminClient.connect(lab.cluster, id);
  await admin.ask("behave", { behaviour: "listen", accomplices: [], code: null });
  await fill(lab);
  await admin.ask("behave", { behaviour: name, accomplices: [], code: null });
  return async () => admin.close();
}
