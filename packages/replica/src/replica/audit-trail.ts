import { join } from "node:path";
import type { Effect, Machine, MessageBase, Ports, Protocol, ReplicaConfig, SavedState } from "@bft/core";
import { verifyProof } from "@bft/core/evidence";
import type { HostObserver } from "@bft/net";
import { EvidenceFolder } from "../evidence/proofs.js";
import { resultsDependOn } from "../processes/process-file.js";
import { RecordingWriter } from "../recording/recording-writer.js";
import { earlierClustersOf } from "../succession/earlier-clusters.js";
import { ReplicaTrace } from "../trace/replica-trace.js";
import { keepBeginning } from "../trace/segment-packer.js";
import type { ReplicaParts } from "./options.js";

interface AuditTrailOptions {
  readonly config: ReplicaConfig;
  readonly protocol: Protocol;
  readonly ports: Ports;
  readonly machine: Machine<MessageBase>;
  readonly saved: SavedState;
}

export type AuditTrail = ReturnType<typeof auditTrail>;

/** A replica's trace, recording and evidence. If these files can't be written, the replica continues without them. */
export function auditTrail({ cluster, paths, log, text }: ReplicaParts, options: AuditTrailOptions) {
  const { config, protocol, ports, machine, saved } = options;
  const { clusterId } = cluster;
  const { self } = config;
  const traced = cluster.trace === "full";
  const evidence = new EvidenceFolder(paths.evidence, cluster);
  /** Includes liars from earlier runs. */
  const convicted = new Set(evidence.convicted());
  const trace = new ReplicaTrace({
    folder: paths.trace(self),
    clusterId,
    before: earlierClustersOf(paths.dir, cluster, self).map((earlier) => earlier.config.clusterId),
    state: join(paths.replica(self), log?.name ?? ".", "state"),
    config,
    protocol,
    machine,
    traced,
    engine: resultsDependOn(cluster).engine,
    memoryLost: saved.lost,
    onStopped: (error) => text.warn({ err: error }, "could not write the trace, so tracing has stopped"),
  });
  const { start } = cluster;
  // `bft check` needs the state with which the cluster began. `lastExecuted` shows whether the machine has accepted that state as proven.
  if (traced && start !== null && saved.state?.seq === start.seq && machine.inspect().lastExecuted >= start.seq)
    keepBeginning(paths.trace(self), saved.state).catch((error) => text.warn({ err: error }, "could not keep the first state"));
  // A replica without a log only asks whether it is new, so there is nothing for `bft replay` to repeat.
  const recording =
    traced && log !== null
      ? new RecordingWriter({
          folder: paths.recording(self),
          clusterId,
          replica: self,
          protocol: protocol.name,
          base: { config, saved },
          onStopped: (error) => text.warn({ err: error }, "could not record the inputs, so recording has stopped"),
        })
      : null;
  const observer: HostObserver<MessageBase> = {
    onInput: (input) => trace.take(input),
    onStep: (input, honest) => recording?.add(input, honest),
    onDropped: (from, message, reason, signature) => trace.droppedUnverified(from, message, reason, signature),
  };
  return {
    trace,
    observer: traced ? observer : {},
    convicted: () => [...convicted].sort((a, b) => a - b),

    note(effect: Effect<MessageBase>): void {
      trace.note(effect);
      if (effect.kind !== "evidence") return;
      text.warn({ accused: effect.accused, message: effect.first.kind }, "found two messages that contradict each other");
      // Verify the proof, because a lying replica can make a false accusation.
      const verdict = verifyProof(effect, { protocol, replicas: cluster.replicas.length, verify: ports.verify });
      if (!verdict.ok) return;
      convicted.add(effect.accused);
      try {
        evidence.keep({ ...effect, rule: verdict.rule });
      } catch (error) {
        text.warn({ err: error }, "could not write the proof");
      }
    },

    async close(): Promise<void> {
      await trace.close();
      await recording?.close();
    },
  };
}
