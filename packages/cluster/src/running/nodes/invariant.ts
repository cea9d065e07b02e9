import { printableLines, timeSpan } from "@bft/basics/format";
import { APPLICATION_UNSEEN } from "../../check/nodes/check.ts";
import { BROKEN, type InvariantRun, type InvariantRuns, judgeInvariant } from "../../check/nodes/invariant.ts";
import { type CheckLine, reportOf } from "../../check/report.ts";
import { replicasOf } from "../../model/nodes.ts";
import type { ClusterReport, RunningCluster } from "../interface.ts";
import { type NodePlaces, startCommand, variablesOf } from "../user-command.ts";

const RUN_MS = 60_000;
const OUTPUT_MAX = 1_000;

/** Runs the command of `--invariant` for each honest node that answers. */
export async function checkInvariant(cluster: RunningCluster, command: string, signal?: AbortSignal): Promise<CheckLine> {
  const { nodes: view } = await cluster.look();
  const honest = view ? replicasOf(view).filter(({ replica }) => !view.liars.includes(replica)) : [];
  const answering = honest.filter(({ process, height, hasHalted }) => process === "running" && height !== null && !hasHalted);
  const results: InvariantRuns[] = [];
  // One after the other, because a command might use a file or an account of its own.
  for (const { replica } of answering) results.push(await runInvariant(command, cluster, replica, signal));
  return judgeInvariant(results);
}

export async function runInvariant(
  command: string,
  cluster: NodePlaces,
  replica: number,
  signal?: AbortSignal,
): Promise<InvariantRuns> {
  const run = (count: number) => runOnce(command, variablesOf(cluster, replica, { client: 0, count, seed: 0 }), signal);
  const first = await run(0);
  return { replica, runs: first.ending === BROKEN ? [first, await run(1)] : [first] };
}

export function withInvariant(report: ClusterReport, invariant: CheckLine): ClusterReport {
  const unseen = report.unseen?.map((each) => (each === APPLICATION_UNSEEN ? `${each}, beyond your invariant` : each));
  return { ...report, ...reportOf([...report.checks, invariant], report.liars), ...(unseen && { unseen }) };
}

async function runOnce(
  command: string,
  variables: Readonly<Record<string, string>>,
  signal?: AbortSignal,
): Promise<InvariantRun> {
  const late = AbortSignal.timeout(RUN_MS);
  const { stdout, stderr, ending } = startCommand(command, variables, signal ? AbortSignal.any([signal, late]) : late);
  let output = "";
  for (const stream of [stdout, stderr])
    stream?.setEncoding("utf8").on("data", (text: string) => {
      output = (output + text).slice(0, OUTPUT_MAX);
    });
  const how = await ending;
  signal?.throwIfAborted();
  return { ending: late.aborted ? `a time-out after ${timeSpan(RUN_MS)}` : how, output: printableLines(output.trim()) };
}
