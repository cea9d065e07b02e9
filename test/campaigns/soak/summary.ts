import { availableParallelism } from "node:os";
import { FIGURES, type Figure, meanOf } from "./figures.ts";
import { type DoneFault, type Soak, seconds } from "./soak.ts";

/** The maximum growth of a replica's memory, open files and disk use from the second quarter to the last. */
const GROWTH_MAX = 1.1;
/** In runs of at least this length, traces and recordings reach their maximum size before the second quarter. */
const JUDGED_FROM_MINUTES = 60;
const SERVE_WITHIN_MS = 10_000;

const NAMES: Readonly<Record<Figure, string>> = {
  memoryMb: "memory in MB",
  files: "open files",
  diskMb: "disk use in MB without traces",
};

export interface Summary {
  readonly lines: readonly string[];
  /** The requirements that this run did not meet. */
  readonly shortfalls: readonly string[];
}

export function summaryOf(soak: Soak, minutes: number): Summary {
  const quarterMs = (minutes * 60_000) / 4;
  const growth = FIGURES.map((figure) => {
    const second = meanOf(soak.samples, figure, quarterMs, 2 * quarterMs);
    const last = meanOf(soak.samples, figure, 3 * quarterMs, 4 * quarterMs);
    return { figure, second, last, ratio: second === null || last === null ? null : last / second };
  });
  const grown = growth.filter(({ ratio }) => ratio !== null && ratio > GROWTH_MAX);
  const { servedAgainMs, accounts, checked, silence } = soak;
  const late = servedAgainMs !== null && servedAgainMs > SERVE_WITHIN_MS;
  return {
    lines: [
      `payments answered: ${soak.answered}, faults: ${soak.faults.length}`,
      ...kindLines(soak.faults),
      `longest time without an answer: ${seconds(silence.ms)} (${silence.during})`,
      ...growth.map(
        ({ figure, second, last, ratio }) =>
          `${NAMES[figure]} per replica: ${shown(second)} in the second quarter, ${shown(last)} in the last (x ${ratio?.toFixed(2) ?? "?"})`,
      ),
      servedAgainMs === null
        ? "not reached: the final kill"
        : `all replicas killed: served again after ${seconds(servedAgainMs)} (load average ${soak.load}, ${availableParallelism()} cores)`,
      accounts === null ? "not reached: the audit" : `${accounts} accounts have the right balance`,
      ...(checked === null
        ? ["not reached: bft check"]
        : [
            `bft check took ${seconds(soak.checkMs)}: ${checked.summary}`,
            `judged: ${checked.since === null ? "the whole run" : `everything since ${checked.since.time}`}`,
          ]),
      ...(checked?.checks ?? []).map(({ name, verdict, looked, why }) => `  ${verdict} ${name}: ${why ?? looked}`),
    ],
    shortfalls: [
      ...(late
        ? [`the cluster served again only after ${seconds(servedAgainMs)}; the limit is ${seconds(SERVE_WITHIN_MS)}`]
        : []),
      ...(minutes < JUDGED_FROM_MINUTES ? [] : grown.map(({ figure }) => `${NAMES[figure]}: grew by more than 10%`)),
    ],
  };
}

function kindLines(faults: readonly DoneFault[]): readonly string[] {
  const kinds = [...new Set(faults.map(({ kind }) => kind))].sort();
  return kinds.map((kind) => {
    const times = faults.filter((fault) => fault.kind === kind).map(({ recoveryMs }) => recoveryMs);
    const median = times.toSorted((a, b) => a - b)[times.length >> 1] ?? 0;
    return `  ${kind}: ${times.length}, recovered after ${seconds(median)} (median), ${seconds(Math.max(...times))} (longest)`;
  });
}

function shown(value: number | null): string {
  return value === null ? "?" : value.toFixed(1);
}
