import { counted, fit, printable, replicasNamed, shorten, timeSpan } from "@bft/basics/format";
import { sparedTexts } from "@bft/cluster/folder/spared-text";
import { boundText } from "@bft/cluster/folder/stakes";
import { groupBy, listed, median, range, stakesField } from "@bft/core";
import { titleOf } from "@bft/core/protocols";
import { type Divergence, type Outcome, operationsText, resultText } from "@bft/sim/scenario";
import { type Line, paragraph, type Span, span } from "../terminal/line.ts";
import { wrapped } from "../terminal/rows.ts";
import { agreementText, entryLines, outcomeLines, shortVerdictOf, VERDICTS, worstOf } from "./lines.ts";

export function figuresOf({ requests, cost, violations }: Outcome): Figures {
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
const LINEARIZABLE = { true: span("yes", "good"), false: span("NO", "bad"), null: span("unknown", "warn") };
const OPERATION = 40;

/** The figures by which the protocols of a scenario are compared. */
interface Figures {
  readonly messagesPerOperation: number | null;
  readonly medianLatencyMs: number | null;
  readonly answered: number;
  readonly requests: number;
  /** The first violation that each checker has found. */
  readonly found: readonly { readonly checker: string; readonly what: string }[];
}

type Column = Omit<Outcome, "requests"> & Figures;

const ROWS: readonly (readonly [label: string, cell: (compared: Column) => Span | readonly Span[]])[] = [
  ["replicas", ({ system }) => span(`${system.replicas}, ${boundText(system)}`)],
  ["quorum", ({ system }) => span(String(system.quorum))],
  ["liars", ({ liars, cost }) => (liars.length === 0 ? NONE : span(`${replicasNamed(liars)}: ${liesText(cost.lies)}`, "lying"))],
  ["requests answered", ({ answered, requests }) => span(`${answered} of ${requests}`)],
  ["messages/operation", ({ messagesPerOperation: each }) => (each === null ? NONE : span(each.toFixed(1)))],
  ["median latency", ({ medianLatencyMs: ms }) => (ms === null ? NONE : span(timeSpan(ms)))],
  ["agreement", ({ agreement }) => (agreement === "held" ? span("held", "good") : span("BROKEN", "bad"))],
  ["  where they differ", ({ divergence }) => (divergence === null ? NONE : differing(divergence))],
  ["linearizable", ({ linearizable }) => LINEARIZABLE[`${linearizable}`]],
  ["checkers found", ({ found }) => (found.length === 0 ? NOTHING : found.map(({ checker }) => span(checker, "bad")))],
  ["as expected", (outcome) => span(shortVerdictOf(outcome), VERDICTS[outcome.verdict].tone)],
];

function liesText(lies: number): string {
  return lies === 0 ? "no lies" : counted(lies, "lie");
}

function differing({ seq, sides }: Divergence): readonly Span[] {
  const rows = sides
    .toSorted((a, b) => a.replica - b.replica)
    .map(({ replica, operations }) => `replica ${replica}: ${shorten(operationsText(operations), OPERATION)}`);
  return [`at sequence number ${seq}`, ...rows].map((row) => span(row, "bad"));
}

/** The rows of the short comparison. */
const VERDICT_ROWS = ["agreement", "linearizable"];

/** What the clients were told, and what broke. `more` is the command that shows the rest. */
export function shortCompareLines(outcomes: readonly Outcome[], columns: number, more: string): readonly Line[] {
  const labels = [
    ...(outcomes.some(({ requests }) => requests.some(({ answer }) => answer === null)) ? ["requests answered"] : []),
    ...VERDICT_ROWS,
    ...(worstOf(outcomes) === "held" ? [] : ["liars", "as expected"]),
  ];
  const harm = outcomes.flatMap((outcome) => {
    const label = span(`${titleOf(outcome.protocol)}: `, "strong");
    const failed = outcome.entries.flatMap((entry) => (entry.verdict === "failed" ? entryLines(entry, columns) : []));
    const what = outcome.agreement === "held" ? outcome.why?.split("\n")[0] : `agreement ${agreementText(outcome)}`;
    return what === undefined && failed.length === 0 ? [] : [...paragraph(what ?? "", columns, "plain", label), ...failed];
  });
  const spared = outcomes.flatMap((outcome) =>
    sparedTexts(outcome.spared).flatMap((text) =>
      paragraph(`not tested on ${titleOf(outcome.protocol)}: ${text}`, columns, "warn"),
    ),
  );
  return [
    [],
    ...tableLines(outcomes, columns, labels),
    [],
    ...harm,
    ...spared,
    ...paragraph(`for the steps, the causes and the costs: ${more}`, columns, "dim"),
    verdictLine(outcomes),
  ];
}

export function compareLines(outcomes: readonly Outcome[], seed: number | null, columns: number): readonly Line[] {
  const where = seed === null ? "on real processes" : `in the simulator, seed ${seed}`;
  const how = `${counted(outcomes.length, "protocol")}, ${where}${outcomes[0]?.withoutLies ? ", without lies" : ""}`;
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

/** @param labels the rows to show, if not all */
function tableLines(outcomes: readonly Outcome[], columns: number, labels?: readonly string[]): readonly Line[] {
  const room = Math.floor((columns - LABEL_WIDTH) / Math.max(1, outcomes.length)) - 2;
  const width = Math.min(32, Math.max(16, room));
  const line = (label: string, cells: readonly Span[]): Line => [
    span(fit(label, LABEL_WIDTH), "dim"),
    ...cells.map(({ text, tone }) => span(`  ${fit(text, width)}`, tone)),
  ];
  const row = (label: string, cells: readonly (Span | readonly Span[])[]): readonly Line[] => {
    const stacks = cells.map((cell) =>
      [cell].flat().flatMap(({ text, tone }) => wrapped(printable(text), width).map((part) => span(part, tone))),
    );
    const cellsAt = (at: number) => stacks.map((stack) => stack[at] ?? span(""));
    return range(Math.max(1, ...stacks.map(({ length }) => length))).map((at) => line(at === 0 ? label : "", cellsAt(at)));
  };
  const titles = outcomes.map(({ protocol }) => span(titleOf(protocol), "strong"));
  const answers = answersIn(outcomes).flatMap(({ asks, told }) => [...paragraph(asks, columns), ...row("  answer", told)]);
  const compared = outcomes.map((outcome) => ({ ...outcome, ...figuresOf(outcome) }));
  return [
    line("", titles),
    ...answers,
    ...(answers.length === 0 || labels !== undefined ? [] : [[]]),
    ...ROWS.flatMap(([label, cell]) => (labels?.includes(label) === false ? [] : row(label, compared.map(cell)))),
  ];
}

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
  const worst = worstOf(outcomes);
  const { text, tone } = VERDICTS[worst];
  if (worst === "held") return [span("the scenario went as expected on every protocol", tone)];
  const titles = outcomes.filter(({ verdict }) => verdict === worst).map(({ protocol }) => titleOf(protocol));
  return [span(`${listed(titles)} ${text}`, tone)];
}

export function compareJson(outcomes: readonly Outcome[], place: "real" | "sim") {
  const compared = outcomes.map((outcome) => {
    const { protocol, system, verdict, liars, cost, agreement, divergence, linearizable, why, requests } = outcome;
    const facts = { protocol, replicas: system.replicas, faults: system.faults, ...stakesField(system), quorum: system.quorum };
    const judged = { verdict, agreement, divergence, linearizable, why, liars, lies: cost.lies };
    const told = requests.map(({ step, client, operations, answer }) => {
      return { step, client, operations, results: answer?.results ?? null };
    });
    return { ...facts, ...judged, ...figuresOf(outcome), told, ...(outcome.spared && { spared: outcome.spared }) };
  });
  return { scenario: outcomes[0]?.scenario, withoutLies: outcomes[0]?.withoutLies, place, compared };
}
