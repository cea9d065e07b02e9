import { readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import path from "node:path";
import { meanOf } from "@bft/sim/perf";
import { Lab } from "../../test/support/lab.ts";
import { type Row, row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";

const SIZES = [4, 7, 10, 13];

/** Real replicas share the cores of this machine with their clients, so the simulated ones do the same. */
const EXPERIMENT = `
name: like-real
replicas: [${SIZES.join(", ")}]
cores: ${cpus().length} shared
delay: 0 ms
costs: ./costs.json
load: { clients: 16 }
timeout: 30 s
duration: 5 s
seeds: 3
`;

/** Compares real clusters with simulated ones that have the costs of this machine. */
export async function experiments({ progress }: Settings): Promise<Section> {
  const lab = await Lab.open();
  try {
    progress(1, 2, "measuring the costs of this machine");
    await lab.ok("experiment", "calibrate");
    writeFileSync(path.join(lab.dir, "like-real.yaml"), EXPERIMENT);
    progress(2, 2, "running simulated and real clusters");
    await lab.ok("experiment", "run", "like-real.yaml", "--live");
    const read = (...names: readonly string[]) => readFileSync(path.join(lab.dir, ...names), "utf8");
    const [real, simulated] = [read("like-real", "live.csv"), read("like-real", "runs.csv")];
    return {
      title: "Experiments: real and simulated clusters on this machine (ratio to n = 4)",
      about: `16 clients, 1 operation per request, without waiting for the disk. The simulation uses these costs, in µs: ${read("costs.json").replaceAll(/\s+/g, " ")}`,
      rows: [
        ...compared(real, simulated, "answered_operations_per_second", "throughput", "op/s"),
        ...compared(real, simulated, "processor_us_per_operation", "CPU time per operation", "µs"),
      ],
    };
  } finally {
    await lab.close();
  }
}

function compared(real: string, simulated: string, column: string, what: string, unit: string): readonly Row[] {
  const [first, ...larger] = SIZES.map((n) => {
    const runs = valuesIn(real, column, n);
    return { n, runs, real: meanOf(runs), simulated: meanOf(valuesIn(simulated, column, n)) };
  });
  if (first === undefined) return [];
  const spread = (runs: readonly number[]) => `runs ${runs.map((value) => Math.round(value)).join(", ")}`;
  return [
    row(`n = ${first.n}: ${what}, real`, first.real, unit, null, spread(first.runs)),
    row(`n = ${first.n}: ${what}, simulated`, first.simulated, unit),
    ...larger.flatMap((size) => {
      const difference = size.simulated / first.simulated / (size.real / first.real) - 1;
      const note = `the ratio is ${Math.round(100 * Math.abs(difference))}% ${difference < 0 ? "lower" : "higher"}`;
      return [
        row(`n = ${size.n}: ${what}, real`, size.real, unit, first.real, spread(size.runs)),
        row(`n = ${size.n}: ${what}, simulated`, size.simulated, unit, first.simulated, note),
      ];
    }),
  ];
}

/** Returns the cells of a column in a table of `bft experiment`, for clusters of this size. */
function valuesIn(table: string, column: string, replicas: number): readonly number[] {
  const [head = [], ...rows] = table.split("\n").map((line) => line.split(","));
  const same = rows.filter((cells) => cells[head.indexOf("replicas")] === `${replicas}`);
  return same.map((cells) => Number(cells[head.indexOf(column)]));
}
