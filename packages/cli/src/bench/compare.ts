import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { CliError, misuse } from "@bft/basics/cli-error";
import { counted, exact } from "@bft/basics/format";
import { jsonIn, median } from "@bft/core";
import type { Output } from "../command-line/output.ts";
import { span } from "../terminal/line.ts";

/** Measures two commands in turn, so that other programs disturb both equally. */
export async function compareCommands(commands: readonly string[], rounds: number, output: Output): Promise<void> {
  const [first, second, ...more] = commands;
  if (first === undefined || second === undefined || more.length > 0)
    throw misuse('--compare takes two commands in quotes, such as --compare "bft bench --fresh" "bft bench --fresh --trace off"');
  const measured: { readonly first: number; readonly second: number; readonly ratio: number }[] = [];
  for (let round = 0; round < rounds; round++) {
    output.progress(`round ${round + 1} of ${rounds}`);
    // Swap the order in each round, because the command that runs second could have an advantage.
    const isSwapped = round % 2 === 1;
    const early = await speedOf(isSwapped ? second : first);
    const late = await speedOf(isSwapped ? first : second);
    const [a, b] = isSwapped ? [late, early] : [early, late];
    measured.push({ first: a, second: b, ratio: b / a });
  }
  const spreadOf = (field: "first" | "second" | "ratio") => {
    const values = measured.map((each) => each[field]);
    return { median: median(values) ?? Number.NaN, min: Math.min(...values), max: Math.max(...values) };
  };
  const [one, other, ratio] = [spreadOf("first"), spreadOf("second"), spreadOf("ratio")];
  output.answer({ commands, rounds: measured, first: one, second: other, ratio }, [
    [span("op/s   "), span(rangeText(one, 0)), span(`  ${first}`, "dim")],
    [span("op/s   "), span(rangeText(other, 0)), span(`  ${second}`, "dim")],
    [span("ratio  "), span(rangeText(ratio, 2), "strong"), span(`  (second to first, in ${counted(rounds, "round")})`, "dim")],
  ]);
}

function rangeText({ median, min, max }: Readonly<Record<"median" | "min" | "max", number>>, decimals: number): string {
  return `${exact(median, decimals)} (${exact(min, decimals)} to ${exact(max, decimals)})`;
}

/** The command can be a `bft bench` of any version, so this relies on only one field of its output. */
async function speedOf(command: string): Promise<number> {
  const child = spawn(`${command} --json`, { shell: true, stdio: ["ignore", "pipe", "pipe"] });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
  const last = stdout.trim().split("\n").at(-1) ?? "";
  const speed = Number(Object(jsonIn(last)).clients?.operationsPerSecond);
  if (speed > 0) return speed;
  const why = last || stderr.trim().split("\n").at(-1) || "it printed nothing";
  throw new CliError("no-figure", `${command} reported no throughput: ${why.slice(0, 300)}`);
}
