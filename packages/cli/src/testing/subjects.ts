import { sizeWarning } from "@bft/cluster/classic/size";
import { startTemporary } from "@bft/cluster/lifecycle/temporary";
import type { ClusterLauncher } from "@bft/testing/live/one-run";
import type { LiveSystem } from "@bft/testing/live/system";
import type { TestSubject } from "@bft/testing/pipeline/subject";
import { ApplicationSubject } from "@bft/testing/subjects/application";
import { ApplicationAndNodesSubject } from "@bft/testing/subjects/application-and-nodes";
import { EngineSubject } from "@bft/testing/subjects/engine";
import { ProtocolSubject } from "@bft/testing/subjects/protocol";
import { RealClusterSubject } from "@bft/testing/subjects/real-cluster";
import { SingleShotSubject } from "@bft/testing/subjects/single-shot";
import { programNamed } from "@bft/testing/user-code/custom-code";
import { PROGRAMS } from "../command-line/bundled.ts";
import type { Output } from "../command-line/output.ts";
import { classicOrderOf } from "../explore/classic-order.ts";
import { describeFinding } from "../explore/finding-lines.ts";
import { type ClusterFlags, testedCluster } from "../explore/flags.ts";
import { running } from "../running/running.ts";
import { phaseLines } from "../sim/program-lines.ts";
import { type LiveFlagValues, livePartsOf } from "./live-options.ts";

// The only place that chooses a kind of subject. From here on, the pipeline of `@bft/testing` treats all of them alike.

/**
 * Loads a protocol or a program for the simulator.
 * @param willSearch false if the test only replays
 * @throws CliError if the flags don't suit it
 */
export async function simulatedSubject(
  flags: ClusterFlags & { protocol: string },
  willSearch: boolean,
  output: Output,
): Promise<TestSubject> {
  const { protocol } = flags;
  const singleShot = await classicOrderOf(flags);
  if (singleShot !== null) {
    if (willSearch) output.warn(sizeWarning(singleShot.classic, singleShot, "search"));
    return new SingleShotSubject(singleShot, describeFinding);
  }

  const cluster = await testedCluster(flags);
  const program = programNamed(protocol);
  if (program === null) return new ProtocolSubject(protocol, cluster, describeFinding);

  const engine = new EngineSubject(protocol, program, cluster, describeFinding);
  if (program.core.toleratesLies) output.lines(phaseLines(program));
  return engine;
}

/** For `--app`, `--node` and `--live`. @throws CliError if the flags don't suit the system */
export async function subjectOfProcesses(
  system: LiveSystem,
  flags: LiveFlagValues,
  isOnlySimulated: boolean,
): Promise<TestSubject> {
  const { real, simulated } = await livePartsOf(system, flags, isOnlySimulated);
  const nodes = real && new RealClusterSubject(real, launch);
  const application = simulated && new ApplicationSubject(simulated);
  const subject =
    nodes && application
      ? new ApplicationAndNodesSubject(application, nodes, simulated.faults.length > 0)
      : (nodes ?? application);
  if (subject === null) throw new TypeError("the flags have left nothing to test");
  return subject;
}

const launch: ClusterLauncher = async (create, keepsLogs, signal) => {
  const { cluster, close } = await startTemporary(PROGRAMS, create, keepsLogs, signal);
  return { cluster: running(cluster), close };
};
