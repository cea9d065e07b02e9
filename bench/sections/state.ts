import type { Lab } from "../../test/support/lab.ts";
import { bench, openLab, throughput } from "../bench-command.ts";
import { runLoad } from "../load.ts";
import { longestCheckpointSteps } from "../lone-machine.ts";
import { median, type Row, row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";

const SIZES = [1_000, 10_000, 100_000, 1_000_000];
const LARGE = SIZES.slice(-2);
const ROUNDS = 3;
const OPERATIONS = 100;

/** Measures throughput by the size of the state. The cost should depend on the number of changes, not on the size. */
export async function state({ progress }: Settings): Promise<Section> {
  const labs: { keys: number; lab: Lab; figures: number[] }[] = [];
  let step = 0;
  const say = (what: string) => progress(++step, SIZES.length + ROUNDS + LARGE.length, what);
  try {
    for (const keys of SIZES) {
      say(`writing ${named(keys)} keys`);
      const lab = await openLab();
      labs.push({ keys, lab, figures: [] });
      await lab.ok("up", "--detach");
      await runLoad({ dir: lab.cluster, clients: 16, operations: keys, operationsPerRequest: 200, keys });
      await bench(lab, ...flags(keys), "--warm-up", "100ms", "--duration", "4s");
    }
    // The sizes take turns, so other load on the machine affects them equally.
    for (let round = 0; round < ROUNDS; round++) {
      say(`round ${round + 1} of ${ROUNDS}`);
      for (const { keys, lab, figures } of labs)
        figures.push(throughput(await bench(lab, ...flags(keys), "--warm-up", "2s", "--duration", "6s")));
    }
  } finally {
    for (const { lab } of labs) await lab.close();
  }
  const figureOf = (keys: number) => median(labs.find((each) => each.keys === keys)?.figures ?? []);
  const rows: Row[] = SIZES.map((keys, index) => {
    const before = SIZES[index - 1];
    if (before === undefined) return row(`${named(keys)} keys`, figureOf(keys), "op/s");
    return row(`${named(keys)} keys`, figureOf(keys), "op/s", figureOf(before), `to ${named(before)} keys`);
  });
  for (const keys of LARGE) {
    say(`checkpoints of ${named(keys)} keys`);
    const steps = await longestCheckpointSteps(keys);
    const own = steps.map(({ ownMs }) => ownMs);
    const note = `${steps.length} checkpoints of 77,000 writes: ${inWords(own)}; with garbage collection ${inWords(steps.map(({ withCollectionMs }) => withCollectionMs))}`;
    rows.push(row(`${named(keys)} keys: longest step of a checkpoint (median)`, median(own), "ms", null, note));
  }
  return {
    title: `State: 16 clients, ${OPERATIONS} writes per request to random keys, f = 1, fsync (median of ${ROUNDS} rounds)`,
    about: "How does the number of keys affect throughput, and for how long does a checkpoint block a replica?",
    rows,
  };
}

function flags(keys: number): readonly string[] {
  return ["--clients", "16", "--ops-per-request", `${OPERATIONS}`, "--keys", `${keys}`];
}

function inWords(milliseconds: readonly number[]): string {
  return `${milliseconds.map((ms) => ms.toFixed(0)).join(", ")} ms`;
}

function named(count: number): string {
  return count.toLocaleString("en-US");
}
