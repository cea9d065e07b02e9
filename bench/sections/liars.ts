import { behaviourOf, behavioursOf } from "@bft/lies";
import { meanOf } from "@bft/sim/perf";
import { type BenchResult, bench, load, withCluster } from "../bench-command.ts";
import { median, type Row, row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";

/** Only the end of a run counts, because any view change is over by then. */
const COUNTED_MS = 2_000;
/** The honest cluster is measured again after this number of behaviours, because the machine's speed varies. */
const HONEST_EVERY = 10;
/** Number of lies in the table. */
const SHOWN = 5;

/** PBFT stays safe whatever a single liar does. This section measures its throughput under each behaviour. */
export async function liars({ progress }: Settings): Promise<Section> {
  const honest: number[] = [];
  const measured: { name: string; operationsPerSecond: number; view: number }[] = [];
  const lies = behavioursOf("pbft");
  for (const [index, { name }] of lies.entries()) {
    progress(index + 1, lies.length, name);
    if (index % HONEST_EVERY === 0) honest.push((await under([], 5)).operationsPerSecond);
    measured.push({ name, ...(await underLiar(name)) });
  }
  const fair = median(honest);
  const slowest = measured.toSorted((a, b) => a.operationsPerSecond - b.operationsPerSecond).slice(0, SHOWN);
  const rows = slowest.map(({ name, operationsPerSecond, view }): Row => {
    const notes = [
      `replica ${seatOf(name)}`,
      `view ${view}`,
      behaviourOf("pbft", name).occasion.needs === "state-transfer" ? "no effect here, because no replica fetches the state" : "",
    ];
    return row(name, operationsPerSecond, "op/s", fair, notes.filter((each) => each !== "").join("; "));
  });
  return {
    title: "One liar among four replicas: 16 clients, f = 1 (ratio to no liar)",
    about:
      "Each lie of `bft byzantine --list` was measured, in the last 2 seconds of a run. The table shows the lies that cost most.",
    rows: [
      row(`no liar (median of ${honest.length})`, fair, "op/s"),
      row(`median of ${measured.length} lies`, median(measured.map((each) => each.operationsPerSecond)), "op/s", fair),
      ...rows,
    ],
  };
}

function seatOf(name: string): number {
  return behaviourOf("pbft", name).occasion.seat ?? 1;
}

function underLiar(name: string): Promise<Figures> {
  const lies = `byzantine ${seatOf(name)} ${name} @300ms`;
  if (behaviourOf("pbft", name).occasion.needs !== "view-change") return under([lies], 5);
  return under([lies, "pause 0 @600ms", "resume 0 @4s"], 9);
}

interface Figures {
  readonly operationsPerSecond: number;
  readonly view: number;
}

async function under(faults: readonly string[], seconds: number): Promise<Figures> {
  return withCluster([], async (lab) => {
    const flags = load(16, 1, "--warm-up", "1500ms", "--duration", `${seconds}s`);
    const benched = await bench(lab, ...flags, ...faults.flatMap((fault) => ["--fault", fault]));
    // No replica fetches a state here, so some behaviours have no occasion to lie.
    const failed = benched.faults.find((fault) => fault.failed !== null && !fault.failed.endsWith("told no lie"));
    if (failed !== undefined) throw new Error(`--fault "${failed.text}" was not injected: ${failed.failed}`);
    return { operationsPerSecond: lately(benched), view: (await lab.status(2)).machine.view };
  });
}

function lately({ clients: { timeline } }: BenchResult): number {
  return meanOf(timeline.operationsPerSecond.slice(-Math.round(COUNTED_MS / timeline.sliceMs)));
}
