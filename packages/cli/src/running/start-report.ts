import { prefixed } from "@bft/basics/format";
import { replayText } from "@bft/cluster/model/absence";
import type { StartedReplica, StartReport } from "@bft/cluster/running/start";
import { type QuorumSystem, stakeOfOne } from "@bft/core";
import type { ReplayProgress } from "@bft/replica";
import type { Output } from "../command-line/output.ts";
import { span } from "../terminal/line.ts";

export function startReport(output: Output, system: QuorumSystem, shows: "all" | "problems"): StartReport {
  let missing = system.quorum;
  let hasEnded = false;
  let reachQuorum = () => {};
  const quorumUp = new Promise<void>((resolve) => {
    reachQuorum = resolve;
  });
  const note = replayNotes(output);
  return {
    quorumUp,
    onReplay(id: number, progress: ReplayProgress): void {
      if (!hasEnded) note(id, progress);
    },
    onStarted({ id, address, metrics, recovers }: StartedReplica): void {
      if (recovers === null) missing -= stakeOfOne(system, id);
      if (missing <= 0) reachQuorum();
      if (hasEnded || (shows === "problems" && recovers === null)) return;
      const up = `replica ${id} is up on ${address}${prefixed(", metrics at ", metrics)}`;
      output.lines([[span(up), span(prefixed("; it has to recover: ", recovers), "warn")]]);
    },
    onFailed(why: string): void {
      if (!hasEnded) output.warn(why);
    },
    end(): void {
      hasEnded = true;
    },
  };
}

const REPLAY_EVERY_MS = 2000;

export function replayNotes(output: Output): (id: number, progress: ReplayProgress) => void {
  const reportedAt = new Map<number, number>();
  const beganAt = performance.now();
  return (id, progress) => {
    const now = performance.now();
    if (now - (reportedAt.get(id) ?? beganAt) < REPLAY_EVERY_MS) return;
    reportedAt.set(id, now);
    output.hint(replayText(id, progress));
  };
}
