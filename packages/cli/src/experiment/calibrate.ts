import { writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { selectScheme, sha256 } from "@bft/net";
import type { Costs } from "@bft/sim/perf";
import { type BenchReport, runBench } from "../bench/run.js";
import type { BenchPlan } from "../bench/workload.js";
import { startTemporaryCluster } from "../cluster/temporary-cluster.js";
import { CliError } from "../command-line/errors.js";
import { type Output, writingTo } from "../command-line/output.js";
import { span } from "../terminal/line.js";
import { catchSignals } from "../terminal/signals.js";

const BATCH = 20;

/** Returns the microseconds per call in the fastest batch of calls, because other programs can only make a call slower. */
function fastest(run: () => void, forMs = 300): number {
  let best = Number.POSITIVE_INFINITY;
  for (const end = performance.now() + forMs; performance.now() < end; ) {
    const began = performance.now();
    for (let i = 0; i < BATCH; i++) run();
    best = Math.min(best, performance.now() - began);
  }
  return (best * 1000) / BATCH;
}

function cryptography(): Pick<Costs, "sign" | "verify" | "hash" | "hashKb"> {
  const scheme = selectScheme("auto");
  const seed = new Uint8Array(32).fill(7);
  const message = new Uint8Array(200).fill(1);
  const [key, signature] = [scheme.publicKey(seed), scheme.sign(seed, message)];
  const kilobytes = 64;
  const [hash, large] = [64, kilobytes * 1024].map((length) => {
    const bytes = new Uint8Array(length);
    return fastest(() => void sha256(bytes));
  }) as [number, number];
  return {
    sign: fastest(() => void scheme.sign(seed, message)),
    verify: fastest(() => void scheme.verify(key, message, signature)),
    hash,
    hashKb: (large - hash) / kilobytes,
  };
}

/** How the cost of a message, apart from cryptography, is split into its steps. The split does not change the total for a cluster. */
const SHARES = { send: 0.25, receive: 0.5, step: 0.25 };
/** Copying a KiB costs so little that it is not measured. */
const KB_US = 1;

/**
 * Subtracts cryptography and copying from the measured processor time. The rest is the cost of messages and of operations. Two loads with
 * different numbers of messages per operation tell these two costs apart.
 */
export function costsFrom(
  crypto: ReturnType<typeof cryptography>,
  loads: readonly Pick<BenchReport, "perOperation" | "cluster">[],
): Costs {
  const [few, many] = loads.map(({ perOperation, cluster }) => {
    if (perOperation === null) throw new CliError("no-answers", "the cluster did not answer, so nothing could be measured");
    const { cpuMs, signed, verified, messages, bytes } = perOperation;
    const replicas = cluster.replicas;
    const known = signed * crypto.sign + verified * crypto.verify + (2 * bytes * KB_US) / 1024;
    return { messages: messages / replicas, restUs: Math.max(0, cpuMs * 1000 - known / replicas) };
  }) as [Load, Load];
  const perMessage = Math.max(1, (few.restUs - many.restUs) / (few.messages - many.messages));
  const execute = Math.max(0, many.restUs - many.messages * perMessage);
  const [step, receive, send] = [SHARES.step * perMessage, SHARES.receive * perMessage, SHARES.send * perMessage];
  const costs = { ...crypto, step, receive, send, kb: KB_US, execute };
  return Object.fromEntries(Object.entries(costs).map(([name, us]) => [name, Number(us.toPrecision(3))])) as unknown as Costs;
}

type Load = { readonly messages: number; readonly restUs: number };

/**
 * With fewer than 4 clients, replicas often wake up for a single message, and waking up costs more than the message. By default, a cluster
 * allows at most 32 clients.
 */
const [FEWEST_CLIENTS, MOST_CLIENTS] = [4, 32];

const PLAN: BenchPlan = {
  clients: 1,
  ratePerSecond: null,
  operationsPerRequest: 1,
  readShare: 0,
  fastReads: false,
  valueBytes: 100,
  keys: 1000,
  distribution: "uniform",
  warmUpMs: 3_000,
  durationMs: 4_000,
  faults: [],
};

/** Runs `bft experiment calibrate`: measures this machine with a real cluster, and saves the costs. Returns the exit code. */
export async function calibrate(file: string, replicaCommand: readonly string[], output: Output): Promise<number> {
  output.progress("measuring signatures and hashes");
  const crypto = cryptography();
  const signals = catchSignals();
  const options = { faults: 1, protocol: "pbft", service: "kv", durability: "buffered", trace: "off" } as const;
  const temporary = await startTemporaryCluster(options, replicaCommand);
  try {
    const loads: BenchReport[] = [];
    for (const clients of [FEWEST_CLIENTS, MOST_CLIENTS]) {
      output.progress(`measuring four replicas with ${clients} clients`);
      const plan = { ...PLAN, clients };
      loads.push(await runBench({ cluster: temporary.cluster, plan, stopped: signals.stopped, output }));
      if (signals.stopped()) return 130;
    }
    const costs = costsFrom(crypto, loads);
    const machine = `${cpus()[0]?.model ?? "unknown"}, Node ${process.version}`;
    writingTo(file, "--output", () => writeFileSync(file, `${JSON.stringify({ machine, costs }, null, 2)}\n`));
    output.object({ file, machine, costs });
    output.lines([
      ...Object.entries(costs).map(([name, us]) => [span(name.padEnd(10), "dim"), span(`${us} µs`)]),
      [span(`saved ${file}; use it in an experiment with: costs: ${file}`, "dim")],
    ]);
    return 0;
  } finally {
    signals.dispose();
    await temporary.close(false);
  }
}
