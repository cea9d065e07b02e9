import { groupBy, listed, median } from "@bft/core";
import { titleOf } from "@bft/core/protocols";
import { type Divergence, type Outcome, operationsText, resultText } from "@bft/sim/scenario";
import { type Line, paragraph, type Span, span } from "../terminal/line.js";
import { headLine, rowLine } from "../terminal/table.js";
import { counted, printable, replicasNamed, shorten, timeSpan, wrapped } from "../terminal/text.js";
import { entryLines, outcomeLines } from "./lines.js";

export interface Compared {
  readonly scenario: string;
  readonly outcomes: readonly Outcome[];
  readonly withoutLies: boolean;
  /** Null for real processes. */
  readonly seed: number | null;
}

/** `found` has the first violation that each checker found. */
export function figuresOf({ requests, cost, violations }: Outcome) {
  const latencies = requests.flatMap(({ answer }) => (answer === null ? [] : [answer.latencyMs]));
  return {
    messagesPerOperation: cost.operations === 0 ? null : cost.messages / cost.operations,
    medianLatencyMs: median(latencies),
    answered: latencies.length,
    requests: requests.length,
    found: [...groupBy(violations, ({ checker }) => checker)].map(([checker, [{ what }]]) => ({ checker, what })),
  };
}

const LABEL_WIDTH = 19;
const NONE = span("–", "dim");
const NOTHING = span("nothing", "good");
const UNKNOWN = span("unknown", "warn");
const OPERATION = 40;

const AS_EXPECTED: Readonly<Record<Outcome["verdict"], Span>> = {
  held: span("yes", "good"),
  failed: span("NO", "bad"),
  "not-run": span("NOT FINISHED", "bad"),
  unknown: span("UNKNOWN: no lie told", "warn"),
};

type Column = Omit<Outcome, "requests"> & ReturnType<typeof figuresOf>;

const ROWS: readonly (readonly [label: string, cell: (compared: Column) => Span | readonly Span[]])[] = [
  ["replicas", ({ system }) => span(`${system.replicas}, f = ${system.faults}`)],
  ["quorum", ({ system }) => span(String(system.quorum))],
  ["liars", ({ liars, cost }) => (liars.length === 0 ? NONE : span(`${replicasNamed(liars)}: ${liesText(cost.lies)}`, "lying"))],
  ["requests answered", ({ answered, requests }) => span(`${answered} of ${requests}`)],
  ["messages/operation", ({ messagesPerOperation: each }) => (each === null ? NONE : span(each.toFixed(1)))],
  ["median latency", ({ medianLatencyMs: ms }) => (ms === null ? NONE : span(timeSpan(ms)))],
  ["agreement", ({ agreement }) => (agreement === "held" ? span("held", "good") : span("BROKEN", "bad"))],
  ["  where they differ", ({ divergence }) => (divergence === null ? NONE : differing(divergence))],
  ["linearizable", ({ linearizable: is }) => (is === null ? UNKNOWN : is ? span("yes", "good") : span("NO", "bad"))],
  ["checkers found", ({ found }) => (found.length === 0 ? NOTHING : found.map(({ checker }) => span(checker, "bad")))],
  ["as expected", ({ verdict }) => AS_EXPECTED[verdict]],
];

function liesText(lies: number): string {
  return lies === 0 ? "no lies" : counted(lies, "lie");
}

function differing({ seq, sides }: Divergence): readonly Span[] {
  const rows = sides
    .toSorted((a, b) => a.replica - b.replica)
    .map(({ replica, operations }) => `replica ${replica}: ${shorten(operationsText(operations), OPERATION)}`);
  return [`at number ${seq}`, ...rows].map((row) => span(row, "bad"));
}

export function compareLines({ outcomes, withoutLies, seed }: Compared, columns: number): readonly Line[] {
  const where = seed === null ? "on real processes" : `in the simulator, seed ${seed}`;
  const how = `${counted(outcomes.length, "protocol")}, ${where}${withoutLies ? ", without lies" : ""}`;
  const time = seed === null ? "" : " The latency is in virtual time.";
  return [
    [],
    // The table comes last, so that it is still on the screen at the end.
    ...outcomes.flatMap((outcome) => [
      ...outcomeLines(outcome, columns),
      ...outcome.entries.flatMap((entry) => (entry.verdict === "failed" ? entryLines(entry, columns) : [])),
      [],
    ]),
    [span("Comparison", "strong"), span(`  ${how}`, "dim")],
    [],
    ...tableLines(outcomes, columns),
    ...paragraph(`The messages include everything that replicas sent during the scenario.${time}`, columns, "dim"),
    verdictLine(outcomes),
  ];
}

function tableLines(outcomes: readonly Outcome[], columns: number): readonly Line[] {
  const room = Math.floor((columns - LABEL_WIDTH) / Math.max(1, outcomes.length)) - 2;
  const width = Math.min(32, Math.max(16, room));
  const column = { align: "left", priority: 0 } as const;
  const layout = [
    { ...column, title: "", width: LABEL_WIDTH },
    ...outcomes.map(({ protocol }) => ({ ...column, title: titleOf(protocol), width })),
  ];
  const row = (label: string, cells: readonly (Span | readonly Span[])[]): readonly Line[] => {
    const lines = cells.map((cell) =>
      [cell].flat().flatMap(({ text, tone }) => wrapped(printable(text), width).map((part) => span(part, tone))),
    );
    return Array.from({ length: Math.max(1, ...lines.map(({ length }) => length)) }, (_, at) =>
      rowLine(layout, [span(at === 0 ? label : "", "dim"), ...lines.map((each) => each[at] ?? span(""))]),
    );
  };
  const answers = answersIn(outcomes).flatMap(({ asks, told }) => [...paragraph(asks, columns), ...row("  answer", told)]);
  const compared = outcomes.map((outcome) => ({ ...outcome, ...figuresOf(outcome) }));
  return [
    headLine(layout, "strong"),
    ...answers,
    ...(answers.length === 0 ? [] : [[]]),
    ...ROWS.flatMap(([label, cell]) => row(label, compared.map(cell))),
  ];
}

/** Includes clients without a name only if their answers differ between protocols. */
function answersIn(outcomes: readonly Outcome[]) {
  const steps = new Map(outcomes.flatMap(({ requests }) => requests.map((request) => [request.step, request] as const)));
  return [...steps].flatMap(([step, { client, operations }]) => {
    const told = outcomes.map(({ requests }) => toldText(requests.find((request) => request.step === step)));
    if (client === null && new Set(told).size < 2) return [];
    const asks = `${client ?? "The client"} submits ${operationsText(operations)}`;
    return [{ asks, told: told.map((text) => span(text, "strong")) }];
  });
}

function toldText(request: Outcome["requests"][number] | undefined): string {
  if (request === undefined) return "–";
  return request.answer === null ? "none" : listed(request.answer.results.map(resultText));
}

function verdictLine(outcomes: readonly Outcome[]): Line {
  const titles = (verdict: Outcome["verdict"]) =>
    listed(outcomes.filter((each) => each.verdict === verdict).map(({ protocol }) => titleOf(protocol)));
  const [failed, notRun, unknown] = [titles("failed"), titles("not-run"), titles("unknown")];
  if (notRun !== "") return [span(`the scenario could not be finished on ${notRun}`, "bad")];
  if (failed !== "") return [span(`the scenario did NOT go as expected on ${failed}`, "bad")];
  if (unknown !== "") return [span(`the result is unknown on ${unknown}, because the lie was never told`, "warn")];
  return [span("the scenario went as expected on every protocol", "good")];
}

export function compareJson({ scenario, outcomes, withoutLies, seed }: Compared) {
  const compared = outcomes.map((outcome) => {
    const { protocol, system, verdict, liars, cost, agreement, divergence, linearizable, why, requests } = outcome;
    const facts = { protocol, replicas: system.replicas, faults: system.faults, quorum: system.quorum };
    const judged = { verdict, agreement, divergence, linearizable, why, liars, lies: cost.lies };
    const told = requests.map(({ step, client, operations, answer }) => {
      return { step, client, operations, results: answer?.results ?? null };
    });
    return { ...facts, ...judged, ...figuresOf(outcome), told };
  });
  return { scenario, withoutLies, place: seed === null ? "real" : "sim", compared };
}
