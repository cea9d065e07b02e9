import { bft } from "@bft/basics/commands";
import { counted } from "@bft/basics/format";
import { RATE_REACHED } from "./offer.ts";

/** Shares are numbers from 0 to 1. */
export interface LimitFacts {
  /** The outage that ended the measurement. `sinceMs` counts from the start of the measurement. */
  readonly outage: { readonly sinceMs: number; readonly headline: string } | null;
  /** Planned and answered requests per second; null in a closed loop. */
  readonly offered: { readonly wanted: number; readonly got: number } | null;
  readonly clients: number;
  /** The average load of all cores, including other programs. */
  readonly cores: number;
  readonly coreCount: number;
  /** How many cores the replicas used. Null if a replica restarted, lied or did not answer. */
  readonly replicaCores: number | null;
  readonly clientCores: number;
  /** The largest share of time that any replica spent waiting for the disk. */
  readonly disk: number;
  /**
   * The share of samples in which the primary had used all sequence numbers up to its high water mark H (PBFT §4.3).
   */
  readonly window: number;
  readonly operations: number;
}

const FULL = 0.9;
const MOSTLY = 0.6;

/** What kept a benchmark from being faster, and a sentence that says so. */
export interface Bottleneck {
  readonly limit: "outage" | "nothing-answered" | "rate" | "client" | "cpu" | "disk" | "window" | "latency";
  readonly sentence: string;
}

export function limitOf(facts: LimitFacts): Bottleneck {
  const { outage, offered, clients, cores, coreCount, clientCores, disk, window, operations } = facts;
  const found = (limit: Bottleneck["limit"], sentence: string) => ({ limit, sentence });
  if (outage !== null) {
    const { sinceMs, headline } = outage;
    const when = sinceMs <= 0 ? "before anything was measured" : `after ${(sinceMs / 1000).toFixed(1)} s`;
    return found("outage", `The cluster stopped serving ${when} (${headline}). See: ${bft`status`}.`);
  }
  if (operations === 0) return found("nothing-answered", `No request was answered. See: ${bft`status`}.`);
  if (offered !== null && offered.got >= RATE_REACHED * offered.wanted)
    return found("rate", "Limited by --rate: the cluster kept up with it. Try a higher rate.");
  // Judge the clients by their processor time.
  // Node's event loop utilization would also count the time spent waiting for a core.
  if (clientCores >= FULL) {
    const used = `their process used ${percent(clientCores)} of a core, so the replicas might be faster than this`;
    return found("client", `Limited by the clients: ${used}.`);
  }
  if (cores >= FULL) {
    const own = (facts.replicaCores ?? Number.POSITIVE_INFINITY) + clientCores;
    const next = own < (cores * coreCount) / 2 ? " Close other programs, and measure again." : "";
    const shares = `Of ${counted(coreCount, "core")}, ${coreShares(facts)}.${next}`;
    return found("cpu", `Limited by the CPU, which was ${percent(cores)} busy. ${shares}`);
  }
  if (disk >= MOSTLY)
    return found("disk", `Limited by the disk: a replica spent ${percent(disk)} of its time waiting for the disk.`);
  if (window >= MOSTLY) {
    const full = `in ${percent(window)} of the samples, the primary had used all sequence numbers up to H (§4.3)`;
    return found("window", `Limited by the window: ${full}.`);
  }
  const waiting = clients === 1 ? "the client waits" : `${clients} clients wait`;
  const idle = `the CPU is only ${percent(cores)} busy`;
  return found("latency", `Limited by waiting: ${waiting} for answers, and ${idle}. Try more --clients.`);
}

function coreShares({ cores, coreCount, replicaCores, clientCores }: LimitFacts): string {
  const others = cores * coreCount - (replicaCores ?? 0) - clientCores;
  if (replicaCores === null)
    return `the clients used ${clientCores.toFixed(1)}, the replicas and other programs ${Math.max(0, others).toFixed(1)}`;
  const [replicas, clients] = [`the replicas used ${replicaCores.toFixed(1)}`, `the clients ${clientCores.toFixed(1)}`];
  return others >= 0.25 ? `${replicas}, ${clients} and other programs ${others.toFixed(1)}` : `${replicas} and ${clients}`;
}

function percent(share: number): string {
  return `${Math.round(share * 100)}%`;
}
