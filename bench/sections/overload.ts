import { range, sum, truthy } from "@bft/core";
import { ALL_PROTOCOL_NAMES, PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { meanOf } from "@bft/sim/perf";
import { inProject } from "../../test/support/project.ts";
import {
  BURST,
  burstRun,
  failoverRun,
  LARGE,
  LEAD_IN_SECONDS,
  liarRun,
  OVERLOAD,
  overloadRun,
  SLICE_SECONDS,
  SMALL,
  type Workload,
} from "../overload/runs.ts";
import { figure, median, type Row, rangeText, row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";

const WORKLOADS: Readonly<Record<string, Workload>> = {
  "large values": LARGE,
  "small values": SMALL,
  "128 programs": { ...LARGE, programs: 128 },
  "the gateway": { ...LARGE, usesGateway: true },
};

/** With the lead-in, these slices last two minutes. */
const LONG_SLICES = 18;

const ABOUT = `Unless a row says otherwise, 16 programs use \`connect()\` and write values of 60 kB. Each figure is the median of three runs on new clusters, and counts are their sums.

- **Burst:** the programs make ${BURST} calls at once. The ratio is to the same calls in a closed loop of 16. With the warm-up, a run writes more than [the clients' histories keep](../reference/cluster-directory.md#disk-space), so \`bft check\` can say "unknown" instead of "holds".
- **Overload:** the programs make ${OVERLOAD} times as many calls as a closed loop has just achieved. After ${LEAD_IN_SECONDS} s, the answers that come within the timeout of 10 s are counted for ${SLICE_SECONDS} s. The ratio is to that closed loop. A small call has two writes of 100 bytes, so it shares no request. The gateway gets HTTP requests, and refuses connections beyond its limit.
- **Two minutes:** one longer run of the overload. The ratio of memory compares the last third of the counted time with the first.
- **Liar:** the time until a primary that begins to lie under the overload is replaced.
- **Failover:** the time from killing the leader until each program has an answer.`;

async function repeated<T>(runs: number, run: () => Promise<T>): Promise<readonly T[]> {
  const results: T[] = [];
  for (const _ of range(runs)) results.push(await run());
  return results;
}

async function burstRow(protocol: string, runs: number): Promise<Row> {
  const all = await repeated(runs, () => burstRun(protocol));
  const { title, family } = protocolNamed(protocol);
  const notes = [
    `${sum(all, ({ lost }) => lost)} calls lost`,
    family !== "machine" ? "leaders take turns anyway" : `${sum(all, ({ views }) => views)} view changes`,
    `\`bft check\` held in ${all.filter(({ holds }) => holds).length} of ${runs}`,
  ];
  const [value, ratio] = [median(all.map(({ seconds }) => seconds)), median(all.map((run) => run.ratio))];
  return { what: `burst, ${title}`, value, unit: "s", ratio, note: notes.join("; ") };
}

function answeredRow(what: string, protocol: string, all: readonly Awaited<ReturnType<typeof overloadRun>>[]): Row {
  const rateOf = ({ slices }: (typeof all)[number]) => meanOf(slices.map(({ perSecond }) => perSecond));
  const shares = all.map((run) => rateOf(run) / run.capacity);
  const offered = median(all.flatMap(({ slices }) => slices.map((slice) => slice.offered)));
  const notes = truthy([
    all.length > 1 && `ratios from ${rangeText(shares)}`,
    `offered × ${offered.toFixed(1)}`,
    protocolNamed(protocol).family === "machine" && `${sum(all, ({ views }) => views)} view changes`,
  ]);
  return { what, value: median(all.map(rateOf)), unit: "calls/s", ratio: median(shares), note: notes.join("; ") };
}

async function longRows(protocol: string, clone: string, sliceCount: number): Promise<readonly Row[]> {
  const run = await overloadRun(protocol, LARGE, clone, sliceCount);
  const memoryRow = (whose: string, field: "replicaMb" | "programsMb") => {
    const sizes = run.slices.map((slice) => slice[field]);
    const [first, last] = [sizes.slice(0, sliceCount / 3), sizes.slice(-sliceCount / 3)];
    return row(`two minutes, memory of ${whose}`, median(last), "MB", median(first), `at most ${figure(Math.max(...sizes))} MB`);
  };
  const answered = answeredRow("two minutes, answers", protocol, [run]);
  return [answered, memoryRow("the largest replica", "replicaMb"), memoryRow("the programs", "programsMb")];
}

/** A measurement with the clients of a clone. If it `compares`, it also runs with those of `--before`. */
type Part = Readonly<{ compares: boolean; rows: (clone: string) => Promise<readonly Row[]> }>;

function partsOf({ protocol, isQuick }: Settings): readonly Part[] {
  const runs = isQuick ? 1 : 3;
  const timed = (what: string, compares: boolean, run: (clone: string) => Promise<number>): Part => ({
    compares,
    async rows(clone) {
      const seconds = await repeated(runs, () => run(clone));
      return [row(what, median(seconds), "s", null, `from ${rangeText(seconds)} s`)];
    },
  });
  const overloaded = (what: string, workload: Workload): Part => ({
    compares: true,
    rows: async (clone) => [answeredRow(what, protocol, await repeated(runs, () => overloadRun(protocol, workload, clone, 1)))],
  });
  return [
    ...ALL_PROTOCOL_NAMES.map((name) => ({ compares: false, rows: async () => [await burstRow(name, runs)] })),
    ...Object.entries(WORKLOADS).map(([name, workload]) => overloaded(`overload, ${name}`, workload)),
    ...(isQuick ? [] : [{ compares: true, rows: (clone: string) => longRows(protocol, clone, LONG_SLICES) }]),
    ...["censor", "slow-primary"].map((lie) => timed(`liar in PBFT, \`${lie}\``, false, () => liarRun(lie))),
    ...PROTOCOL_NAMES.map((name) => timed(`failover, ${protocolNamed(name).title}`, true, (clone) => failoverRun(name, clone))),
  ];
}

function rowText({ what, value, unit, ratio, note }: Row): string {
  return `${what}: ${figure(value)} ${unit}${ratio === null ? "" : `, × ${figure(ratio)}`} (${note})`;
}

/** Measures what a healthy cluster does if its programs ask for more than it can serve. */
export async function overload(settings: Settings): Promise<Section> {
  const { before, progress, protocol } = settings;
  const parts = partsOf(settings);
  const rows: Row[] = [];
  const changes: string[] = [];
  for (const [index, part] of parts.entries()) {
    const own = await part.rows(inProject());
    const others = before !== null && part.compares ? await part.rows(before) : [];
    const compared = others.map((each) => `the other clone itself, ${rowText(each)}`);
    for (const line of [...own.map(rowText), ...compared]) progress(index + 1, parts.length, line);
    rows.push(...own);
    changes.push(...compared);
  }
  return {
    title: `More load than a cluster can serve (${protocolNamed(protocol).title}, unless named)`,
    about: ABOUT,
    rows,
    changes,
  };
}
