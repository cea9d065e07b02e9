import { join } from "node:path";
import { ascending, type Effect, type Machine, type MessageBase, type SavedState } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { DriverObserver } from "@bft/net";
import { replicaConfigOf } from "../cluster/config.ts";
import { keepLiar, keptLiars } from "../cluster/liars.ts";
import { earlierClustersOf } from "../earlier-clusters/earlier-clusters.ts";
import { EvidenceFolder, verdictOn } from "../evidence/proofs.ts";
import { resultsDependOn } from "../processes/process-file.ts";
import { RecordingWriter } from "../recording/recording.ts";
import { ReplicaTrace } from "../trace/replica-trace.ts";
import { keepBeginning } from "../trace/segment-packer.ts";
import type { ReplicaParts } from "./options.ts";
import { Routine } from "./routine.ts";

/** A replica's trace, recording and evidence. If these files can't be written, the replica continues without them. */
export interface AuditTrail {
  readonly trace: ReplicaTrace;
  readonly observer: DriverObserver<MessageBase>;
  /** The replicas against which there is a proof. */
  convicted(): number[];
  /** What the replica had executed when it, or an earlier process of it, was first set to lie. Null if it never was. */
  liedAfterSeq(): number | null;
  /** Call this before the behaviour takes effect. */
  behaviourChanged(name: string | null): void;
  note(effect: Effect): void;
  close(): Promise<void>;
}

export function auditTrail(parts: ReplicaParts, machine: Machine, saved: SavedState): AuditTrail {
  const { id, cluster, paths, keyring, log, text } = parts;
  const { clusterId, start } = cluster;
  const config = replicaConfigOf(cluster, id);
  const protocol = protocolNamed(cluster.protocol);
  const traced = cluster.trace === "full";
  const evidence = new EvidenceFolder(paths.evidence, cluster);
  const convicted = new Set(evidence.convicted());
  const folder = { dir: paths.dir, config: cluster };
  let liedAfterSeq = keptLiars(folder).find((liar) => liar.id === id)?.afterSeq ?? null;
  const trace = new ReplicaTrace({
    folder: paths.trace(id),
    clusterId,
    before: earlierClustersOf(paths.dir, cluster, id).map((earlier) => earlier.config.clusterId),
    hasLied: liedAfterSeq !== null,
    state: join(paths.replica(id), log?.name ?? ".", "state"),
    config,
    protocol,
    machine,
    traced,
    engine: resultsDependOn(cluster).engine,
    isLogLost: saved.lost,
    onStopped: (error) => text.warn({ err: error }, "could not write the trace, so tracing has stopped"),
  });
  // After a change of the members, `bft check` needs the state with which the new cluster began.
  // The saved state might be an unchecked copy from another replica.
  // So also check `lastExecuted`, which reaches `start.seq` only if the state is right.
  if (traced && start !== null && saved.state?.seq === start.seq && machine.inspect().lastExecuted >= start.seq)
    keepBeginning(paths.trace(id), saved.state).catch((error) => text.warn({ err: error }, "could not keep the first state"));
  // A replica without a log takes no part in the protocol, so there is nothing to record.
  const recording =
    traced && log !== null
      ? new RecordingWriter({
          folder: paths.recording(id),
          clusterId,
          replica: config.self,
          protocol: protocol.name,
          base: { config, saved },
          onStopped: (error) => text.warn({ err: error }, "could not record the inputs, so recording has stopped"),
        })
      : null;
  const routine = new Routine();
  /** True if the present step has brought nothing new so far. */
  let isRoutine = false;
  const observer: DriverObserver<MessageBase> = {
    onInput: (input) => {
      isRoutine = routine.hasInput(input);
      trace.take(input, isRoutine);
    },
    onStep: (input, honest) => {
      for (const effect of honest) if (!routine.hasEffect(effect)) isRoutine = false;
      recording?.add(input, honest, isRoutine);
    },
    onDropped: (...drop) => trace.droppedUnverified(...drop),
  };
  return {
    trace,
    observer: traced ? observer : {},
    convicted: () => ascending(convicted),
    liedAfterSeq: () => liedAfterSeq,

    behaviourChanged(name: string | null): void {
      trace.behaviourChanged(name);
      if (name === null) return;
      const { lastExecuted } = machine.inspect();
      liedAfterSeq = Math.min(liedAfterSeq ?? lastExecuted, lastExecuted);
      try {
        keepLiar(folder, { id, afterSeq: liedAfterSeq });
      } catch (error) {
        text.warn({ err: error }, "could not record that this replica lies");
      }
    },

    note(effect: Effect): void {
      trace.note(effect, isRoutine);
      if (effect.kind !== "evidence") return;
      text.warn({ accused: effect.accused, message: effect.first.kind }, "found two messages that contradict each other");
      // A lying replica can make a false accusation.
      const verdict = verdictOn(effect, cluster, keyring.verifyMessage);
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
