import { setTimeout } from "node:timers/promises";
import { ascending, distinct, replicasDo } from "@bft/core";
import { type Classic, promisesOf } from "@bft/core/classics";
import type { InstanceRun } from "@bft/observe";
import type { ClusterTrace } from "@bft/replica";
import { counted } from "../base/text.js";
import { readInstances } from "../classic/follow.js";
import type { Cluster } from "../folder/cluster.js";
import { type CheckLine, type CheckReport, line, orUnknown, reportOf, unlessEmpty, violated } from "./report.js";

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
      return { dir: cluster.dir, auth: cluster.config.auth, ...reportOn(classic, runs, traceLine(trace)) };
  }
}

function reportOn({ problem }: Classic, runs: readonly InstanceRun[], trace: CheckLine): CheckReport {
  const judged = runs.filter(({ verdict }) => verdict.kind === "holds" || verdict.kind === "violated");
  const looked = `${judged.length} of ${counted(runs.length, "instance")}`;
  const checks = [
    ...[...promisesOf(problem), "broke"].map((promise) => promiseLine(line(promise, looked), judged)),
    unjudgedLine("assumptions", runs, "assumption-broken"),
    unjudgedLine("finished", runs, "open"),
    trace,
  ];
  const report = reportOf(checks, ascending(distinct(runs.flatMap(({ liars }) => liars))));
  if (report.verdict === "unknown")
    return { ...report, summary: `unknown: nothing is violated in the ${counted(judged.length, "instance")} that can be judged` };
  return runs.length > 0 ? report : { ...report, summary: `${report.summary}, but there has been no instance yet` };
}

function promiseLine(checked: CheckLine, judged: readonly InstanceRun[]): CheckLine {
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
