import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { prefixed } from "@bft/basics/format";
import { readInstances } from "@bft/cluster/classic/follow";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { submitToTry } from "@bft/cluster/folder/examples";
import type { TraceEvent } from "@bft/core";
import { type Classic, noLogText } from "@bft/core/classics";
import type { InstanceRun } from "@bft/observe";
import { type Output, outputWidth, saveFile } from "../command-line/output.ts";
import { roundsPage } from "../play/page.ts";
import { instanceJson, instanceLines } from "../terminal/instance.ts";
import { type ChartFormat, formatOf, reportWritten } from "./trace-output.ts";

type Flags = Readonly<Record<"seq" | "last" | "view", number | undefined> & { format: ChartFormat | undefined }>;

/** Draws the instance `--seq`, or the `--last` ones. A `file` of null is the terminal. */
export function traceInstances(cluster: Cluster, classic: Classic, flags: Flags, file: string | null, output: Output): void {
  const { protocol } = cluster.config;
  if (flags.view !== undefined) throw misuse(`${protocol} has no views; choose an instance with --seq`);
  if (formatOf(flags.format ?? null, file) !== (file === null ? "text" : "html"))
    throw misuse(
      `${protocol} is drawn in the terminal or as a page; try: ${bft`trace --output rounds.html`}${dirFlag(cluster.dir)}`,
    );
  const runs = chosenRuns(cluster, classic, flags);
  if (file !== null) {
    const page = roundsPage(classic, runs);
    saveFile(file, "--output", page);
    return reportWritten(output, file, "html", Buffer.byteLength(page));
  }
  for (const [index, run] of runs.entries())
    output.answer(instanceJson(run), [...(index > 0 ? [[]] : []), ...instanceLines(protocol, classic, run, outputWidth(100))]);
}

function chosenRuns(cluster: Cluster, classic: Classic, { seq, last = 1 }: Flags): readonly InstanceRun[] {
  const { instances } = readInstances(cluster, classic);
  const known = instances.numbers();
  const runs = (seq === undefined ? known.slice(-last) : [seq]).flatMap((number) => instances.run(number) ?? []);
  if (runs.length > 0) return runs;
  const next = known.length === 0 ? `begin one with: ${submitToTry(cluster)}` : `they reach from ${known[0]} to ${known.at(-1)}`;
  throw new CliError("not-in-trace", `the traces have no instance${prefixed(" ", seq ?? null)}; ${next}`);
}

/** For a saved trace. Only its events show that it is of a user's classic, because the module is not loaded. */
export function refuseInstancesIn(events: Iterable<TraceEvent>, protocol: string): void {
  for (const { kind } of events) {
    if (kind === "instance-began") throw misuse(`${noLogText(protocol)}; draw it from its cluster, or with bft sim replay`);
    if (kind === "sent") return;
  }
}
