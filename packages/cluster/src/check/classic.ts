import { setTimeout } from "node:timers/promises";
import { counted } from "@bft/basics/format";
import { ascending, distinct, replicasDo } from "@bft/core";
import { type Classic, promisesOf, testedBy } from "@bft/core/classics";
import type { InstanceRun } from "@bft/observe";
import { type ClusterTrace, keepInstanceVerdict } from "@bft/replica";
import { readInstances } from "../classic/follow.ts";
import { submitInstance } from "../classic/submit.ts";
import type { Cluster } from "../folder/cluster.ts";
import { remembering } from "./memory.ts";
import { type CheckLine, type CheckReport, line, orUnknown, type Recall, reportOf, unlessEmpty, violated } from "./report.ts";

const POLL_MS = 250;

/** Judges the instances that have begun so far. Those that still run get `withinMs` to end. */
export async function checkInstances(cluster: Cluster, classic: Classic, withinMs: number) {
  const deadline = performance.now() + withinMs;
  let numbers: readonly number[] | null = null;
  for (;;) {
    // A replica writes its trace a moment after its step.
    await setTimeout(POLL_MS);
    const { instances, trace } = readInstances(cluster, classic);
    numbers ??= instances.numbers();
    const runs = numbers.flatMap((number) => instances.run(number) ?? []);
    if (runs.every(({ isSettled }) => isSettled) || performance.now() > deadline)
      return {
        dir: cluster.dir,
        auth: cluster.config.auth,
        ...reportOn(classic, runs, traceLine(trace), (checks) => remembering(cluster, checks)),
      };
  }
}

/** Saves the verdict at once. After a later crash, the traces can look as if that crash had cut the instance short. */
export async function submitAndRemember(cluster: Cluster, classic: Classic, text: string, stop: AbortSignal | null) {
  const run = await submitInstance(cluster, classic, text, stop);
  keepInstanceVerdict(cluster.dir, run.instance, run.verdict);
  remembering(cluster, linesOn(classic, [run]));
  return run;
}

const isJudged = ({ verdict }: InstanceRun) => verdict.kind === "holds" || verdict.kind === "violated";

function linesOn({ problem }: Classic, runs: readonly InstanceRun[]): readonly CheckLine[] {
  return [
    ...[...promisesOf(problem), "broke"].map((promise) => promiseLine(promise, runs)),
    unjudgedLine("assumptions", runs, "assumption-broken"),
    unjudgedLine("finished", runs, "open"),
  ];
}

export function reportOn(classic: Classic, runs: readonly InstanceRun[], trace: CheckLine, recall: Recall): CheckReport {
  const judged = runs.filter(isJudged);
  const checks = recall([...linesOn(classic, runs), trace]);
  const report = reportOf(checks, ascending(distinct(runs.flatMap(({ liars }) => liars))));
  if (report.verdict !== "unknown") return report;
  const why = checks.some(({ verdict }) => verdict === "unknown")
    ? `nothing is violated in the ${counted(judged.length, "instance")} that can be judged`
    : `${runs.length > 0 ? "no instance has had an output" : "there has been no instance"} yet; submit one, and check again`;
  return { ...report, summary: `unknown: ${why}` };
}

function promiseLine(name: string, runs: readonly InstanceRun[]): CheckLine {
  const tests = (run: InstanceRun) => ["broke", ...testedBy({ ...run, liars: [...run.liars, ...run.down] })].includes(name);
  const judged = runs.filter(isJudged).filter(tests);
  const checked = line(name, `${judged.length} of ${counted(runs.length, "instance")}`);
  for (const { instance, verdict } of judged) {
    const breach = verdict.breaches.find(({ promise }) => promise === checked.name);
    if (breach !== undefined)
      return violated(checked, `instance ${instance}: ${breach.sentence}`, { replicas: breach.replicas, seq: instance });
  }
  return unlessEmpty(checked, judged.length);
}

function unjudgedLine(name: string, runs: readonly InstanceRun[], kind: InstanceRun["verdict"]["kind"]): CheckLine {
  const unjudged = runs.filter(({ verdict }) => verdict.kind === kind);
  const [first] = unjudged;
  const all = counted(runs.length, "instance");
  if (first === undefined) return unlessEmpty(line(name, all), runs.length);
  const checked = line(name, `${kind === "open" ? "not" : "broken"} in ${unjudged.length} of ${all}`);
  return { ...orUnknown(checked, `instance ${first.instance}: ${first.verdict.sentence}`), seq: first.instance };
}

function traceLine(trace: ClusterTrace): CheckLine {
  const summaries = trace.summaries();
  const checked = line("trace", `the records of ${counted(summaries.length, "replica")}`);
  const damaged = summaries.find(({ damage }) => damage !== null);
  if (damaged !== undefined) return orUnknown(checked, `the trace of replica ${damaged.replica} is damaged: ${damaged.damage}`);
  const cut = summaries.flatMap(({ replica, fromTheBeginning }) => (fromTheBeginning ? [] : replica));
  return orUnknown(
    checked,
    cut.length === 0 ? null : `${replicasDo(cut, "lack")} the oldest records, so instances might be missing`,
  );
}
