import { CliError, misuse } from "@bft/cluster/base/errors";
import { readInstances } from "@bft/cluster/classic/follow";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { submitToTry } from "@bft/cluster/folder/examples";
import type { Classic } from "@bft/core/classics";
import { type Output, outputWidth } from "../command-line/output.js";
import { instanceJson, instanceLines } from "../terminal/instance.js";

type Flags = Readonly<Record<"seq" | "last" | "view", number | undefined> & Record<"format" | "output", string | undefined>>;

/** Draws the instance `--seq`, or the `--last` ones. */
export function traceInstances(cluster: Cluster, classic: Classic, flags: Flags, output: Output): void {
  const { protocol } = cluster.config;
  const unfit = (["view", "format", "output"] as const).find((name) => flags[name] !== undefined);
  if (unfit !== undefined) throw misuse(`--${unfit} is for charts of a log, but ${protocol} keeps none; omit it`);
  const { instances } = readInstances(cluster, classic);
  const known = instances.numbers();
  if (known.length === 0) throw new CliError("not-in-trace", `the traces have no instance; begin one with: ${submitToTry(cluster)}`);
  const numbers = flags.seq === undefined ? known.slice(-(flags.last ?? 1)) : [flags.seq];
  for (const [index, number] of numbers.entries()) {
    const run = instances.run(number);
    if (run === null) throw new CliError("not-in-trace", `the traces have no instance ${number}; they reach from ${known[0]} to ${known.at(-1)}`);
    output.answer(instanceJson(run), [...(index > 0 ? [[]] : []), ...instanceLines(protocol, classic, run, outputWidth(100))]);
  }
}
