import { ascending, epochOf, sum, viewInEpoch } from "@bft/core";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import { poolDropsOf, RECENT_DROP_MS, type ReplicaLink, type ReplicaStatus } from "../admin/status.ts";

export interface Observed extends ReplicaStatus {
  readonly viewChangesStarted: number;
  readonly viewsEntered: number;
  readonly evidenceFound: number;
  readonly processStartedAt: number;
  /** How late the timers have fired since the last scrape. */
  readonly loopLagSeconds: { readonly mean: number; readonly p99: number; readonly max: number };
  readonly disk: Readonly<Record<"availableBytes" | "stateBytes", number>>;
}

type Sample = readonly [...labels: (string | number)[], value: number | boolean];
type Metric = readonly [help: string, found: number | boolean | readonly Sample[], ...labels: string[]];

const metricsOf = ({ machine, links, loopLagSeconds: lag, ...status }: Observed): Readonly<Record<string, Metric>> => ({
  bft_info: [
    "Always 1; the labels name the protocol and the service",
    [[status.protocol, status.service, 1]],
    "protocol",
    "service",
  ],
  bft_epoch: [
    "Epoch; a new one begins when a replica that lost its disk joins again, and at each reconfiguration",
    epochOf(machine.view),
  ],
  bft_view: ["Current view, ballot or term of the replica in this epoch", viewInEpoch(machine.view)],
  bft_primary: ["1 while the replica is the primary or leader", machine.isPrimary],
  bft_view_change_active: ["1 while the replica asks for a later view, or is a candidate", machine.viewChange !== null],
  bft_view_changes_started_total: ["View changes, ballots or elections that the replica started", status.viewChangesStarted],
  bft_views_entered_total: ["Views, ballots or terms that the replica entered", status.viewsEntered],
  bft_last_executed: ["Last executed sequence number", machine.lastExecuted],
  bft_low_water_mark: ["h, the last stable checkpoint", machine.lowWaterMark],
  bft_high_water_mark: ["H, the highest sequence number that the replica accepts", machine.highWaterMark],
  bft_queued_requests: ["Client requests that are waiting to be executed", machine.queued],
  bft_pool_full: [
    `1 if the replica dropped a request in the last ${RECENT_DROP_MS / 1000} s because its pool, or the client's share of it, was full`,
    status.poolFullAgoMs !== undefined && status.poolFullAgoMs < RECENT_DROP_MS,
  ],
  bft_pool_dropped_requests_total: [
    "Requests dropped because the pool, or the client's share of it, was full; each copy of a request counts",
    poolDropsOf(status),
  ],
  bft_slots_in_flight: [
    "Slots among the latest 32 that were proposed, but not executed yet",
    machine.slots.filter(({ prePrepared, executed }) => prePrepared && !executed).length,
  ],
  bft_operations_executed_total: ["Client operations executed", status.operationsExecuted],
  bft_abstaining: ["1 while the replica does not vote because it lost its records", machine.abstaining !== null],
  bft_state_transfer_active: ["1 while the replica fetches its state from other replicas", machine.transfer !== null],
  bft_retained: [
    "Items that the replica keeps in memory, by kind; each kind has a limit",
    Object.entries(machine.retained),
    "what",
  ],

  bft_behaviour_info: [
    "Always 1; the label names the active Byzantine behaviour, or none",
    [[status.behaviour ?? "none", 1]],
    "behaviour",
  ],
  bft_lies_told_total: ["Number of times that the behaviour changed an outgoing message", status.liesTold],
  bft_evidence_found_total: [
    "Pairs of contradictory messages found; each pair proves that its signer lied",
    status.evidenceFound,
  ],
  bft_convicted: [
    "1 if the replica has proof that the accused replica lied",
    ascending([status.id, ...links.map(({ replica }) => replica)]).map((id) => [id, status.convicted.includes(id)]),
    "accused",
  ],

  bft_messages_received_total: ["Messages received", status.messagesIn],
  bft_messages_sent_total: ["Messages sent; a message to several receivers counts once for each", status.messagesOut],
  bft_received_bytes_total: ["Bytes received", status.bytesIn],
  bft_sent_bytes_total: ["Bytes sent", status.bytesOut],
  bft_refused_total: [
    "Refusals by reason; each one means that a peer misbehaved or that a limit was reached",
    Object.entries(status.refused),
    "reason",
  ],
  bft_dropped_total: [
    "Well-formed messages that the protocol dropped, by reason; this is normal in every cluster",
    Object.entries(status.dropped),
    "reason",
  ],
  bft_peer_rejections_total: [
    "Refused and dropped messages, by the peer that delivered them",
    Object.entries(status.againstPeers).map(rejectionsOf),
    "peer",
  ],
  bft_clients_connected: ["Connected clients", status.clientsConnected],
  bft_link_up: perLink(links, "1 while the outgoing link to the peer is connected", ({ connected }) => connected),
  bft_link_queued_bytes: perLink(links, "Bytes that are waiting for the link to the peer", ({ queuedBytes }) => queuedBytes),
  bft_link_faulty: perLink(links, "1 while the link to the peer has an injected fault", ({ fault }) => fault !== null),
  bft_link_faults_total: [
    "Frames to the peer that an injected fault affected, by fault: cut, dropped, delayed, …",
    links.flatMap(({ replica, faultCounts }) =>
      Object.entries(faultCounts).map(([fault, count]): Sample => [`replica ${replica}`, fault, count]),
    ),
    "peer",
    "fault",
  ],

  bft_signatures_made_total: ["Signatures made", status.signatures.made],
  bft_signatures_checked_total: ["Signatures checked", status.signatures.checked],
  bft_disk_wait_seconds_total: ["Time spent waiting for records to reach the disk", status.diskMs / 1000],
  bft_disk_available_bytes: [
    "Free space on the file system of the replica's folder; a replica with a full disk stops",
    status.disk.availableBytes,
  ],
  bft_state_bytes: ["Size of the replicated state when the replica last saved it", status.disk.stateBytes],
  // These names match the default metrics of prom-client.
  process_cpu_seconds_total: ["CPU time of the process, in user and system mode", status.cpuMs / 1000],
  process_resident_memory_bytes: ["Resident memory of the process", status.memory.residentBytes],
  process_start_time_seconds: ["Start time of the process, since 1970", status.processStartedAt],
  nodejs_heap_size_used_bytes: ["Memory used by JavaScript objects, including garbage", status.memory.heapUsedBytes],
  nodejs_eventloop_lag_mean_seconds: ["Average delay of timers in the event loop since the last scrape", lag.mean],
  nodejs_eventloop_lag_p99_seconds: ["99th percentile of the delay of timers since the last scrape", lag.p99],
  nodejs_eventloop_lag_max_seconds: ["Longest delay of a timer since the last scrape", lag.max],
});

function perLink(links: readonly ReplicaLink[], help: string, read: (link: ReplicaLink) => number | boolean): Metric {
  return [help, links.map((link) => [`replica ${link.replica}`, read(link)]), "peer"];
}

/**
 * All clients share one label, because each label value creates a new series.
 * The page adds up samples with equal labels.
 */
function rejectionsOf([peer, reasons]: [string, Record<string, number>]): Sample {
  return [peer.startsWith("client ") ? "clients" : peer, sum(Object.values(reasons), (count) => count)];
}

export type MetricsLabels = Readonly<Record<"cluster" | "replica", string>>;

export function metricsPage(labels: MetricsLabels) {
  const duration = new Histogram({
    name: "bft_request_duration_seconds",
    help: "Time from the arrival of a client's request until its execution; replicas that did not get the request omit it",
    buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    registers: [],
  });
  return {
    contentType: Registry.PROMETHEUS_CONTENT_TYPE,
    noteDuration: (seconds: number) => duration.observe(seconds),
    render(observed: Observed): Promise<string> {
      const registry = new Registry();
      registry.setDefaultLabels(labels);
      registry.registerMetric(duration);
      for (const [name, [help, found, ...labelNames]] of Object.entries(metricsOf(observed))) {
        const Kind = name.endsWith("_total") ? Counter : Gauge;
        const metric = new Kind({ name, help, labelNames, registers: [registry] });
        const samples = typeof found === "object" ? found : [[found]];
        for (const sample of samples) metric.labels(...sample.slice(0, -1).map(String)).inc(Number(sample.at(-1)));
      }
      return registry.metrics();
    },
  };
}
