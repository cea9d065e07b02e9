import { listed } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Entry, type Outcome, operationsText, type Scenario, type Stage } from "@bft/sim/scenario";
import { type Line, paragraph, type Span, span, type Tone } from "../terminal/line.js";
import { counted, fit, replicasNamed } from "../terminal/text.js";

/** Column widths for the step number, the time, and the label of a fact. */
const NUMBER = 3;
const TIME = 9;
const LABEL = 11;

/** Puts `lead` before the first row, and indents the others to match. */
function hanging(lead: Span, rows: readonly Line[]): readonly Line[] {
  return rows.map((row, index) => [index === 0 ? lead : span(" ".repeat(lead.text.length)), ...row]);
}

/** Blank lines separate the paragraphs of `text`. */
function prose(text: string, columns: number, tone: Tone = "plain"): readonly Line[] {
  return paragraphsOf(text).flatMap((each) => paragraph(each, columns, tone));
}

function paragraphsOf(text: string): string[] {
  return text.split(/\n\s*\n/).map((each) => each.replaceAll(/\s+/g, " ").trim());
}

export function introLines({ name, about, question }: Scenario, columns: number): readonly Line[] {
  const indented = (rows: readonly Line[]) => rows.map((row) => [span("  "), ...row]);
  return [
    [span(name, "strong")],
    ...indented(prose(about, columns - 2)),
    ...(question === null ? [] : [[], ...indented(prose(`Think first: ${question}`, columns - 2, "primary"))]),
  ];
}

export function stageLines({ protocol, system }: Stage): readonly Line[] {
  const { title } = protocolNamed(protocol);
  return [[], [span(title, "strong"), span(`  n = ${system.replicas}, f = ${system.faults}, quorum ${system.quorum}`, "dim")]];
}

const MARKS: Readonly<Record<Entry["verdict"], Span>> = {
  done: span(""),
  held: span("as expected  ", "good"),
  failed: span("NOT AS EXPECTED  ", "bad"),
  skipped: span("skipped  ", "warn"),
};

export function entryLines({ at, step, kind, say, did, verdict, why }: Entry, columns: number): readonly Line[] {
  // Skip the last entry unless it failed, because the outcome is printed next and includes the same information.
  if (kind === "end" && verdict !== "failed") return [];
  const lead = span(`${fit(String(step ?? ""), NUMBER, "right")}${fit(clock(at), TIME, "right")}  `, "dim");
  const room = Math.max(30, columns - lead.text.length);
  return hanging(lead, [
    ...(say === null ? [] : prose(say, room, "primary")),
    ...paragraph(did, room, "plain", MARKS[verdict]),
    ...(why === null || verdict !== "failed" ? [] : paragraph(why, room, "bad")),
  ]);
}

function clock(at: number): string {
  return `${(at / 1000).toFixed(2)} s`;
}

export function outcomeLines(outcome: Outcome, columns: number): readonly Line[] {
  const { protocol, agreement, linearizable, why, cost, liars, verdict } = outcome;
  const fact = (label: string, text: string, tone: Tone) =>
    paragraph(text, columns, tone, span(`    ${fit(label, LABEL)}`, "dim"));
  return [
    [
      span(`  ${protocolNamed(protocol).title} `, "strong"),
      verdict === "held" && why !== null ? span("broke, as expected", "warn") : VERDICTS[verdict],
    ],
    ...fact("agreement", agreementText(outcome), agreement === "held" ? "good" : "warn"),
    ...(why === null ? [] : fact("why", why, "warn")),
    ...fact("clients", clientsText(outcome), linearizable === false ? "warn" : "plain"),
    ...(liars.length === 0 ? [] : fact("liars", `${replicasNamed(liars)}, with ${counted(cost.lies, "lie")}`, "lying")),
    ...fact("cost", `${counted(cost.messages, "message")} for ${counted(cost.operations, "answered operation")}`, "dim"),
  ];
}

function agreementText({ agreement, divergence }: Outcome): string {
  if (agreement === "held") return "held: no two correct replicas executed different operations at the same sequence number";
  if (divergence === null) return "broken";
  const sides = divergence.sides.map(({ replica, operations }) => `replica ${replica} executed ${operationsText(operations)}`);
  return `broken: at number ${divergence.seq}, ${listed(sides)}`;
}

function clientsText({ linearizable }: Outcome): string {
  if (linearizable === null) return "it is not known whether their answers are linearizable";
  return linearizable
    ? "their answers are linearizable"
    : "their answers are not linearizable, so no order of the operations explains them";
}

const VERDICTS: Readonly<Record<Outcome["verdict"], Span>> = {
  held: span("held, as expected", "good"),
  failed: span("did NOT behave as expected", "bad"),
  "not-run": span("could not finish the scenario", "bad"),
  unknown: span("has no result, because the lie was never told", "warn"),
};

/** Returns 0 if everything went as expected and 1 if not. Returns 2 if a step was impossible or a lie was never told. */
export function scenarioExitCode(outcomes: readonly Outcome[]): 0 | 1 | 2 {
  const verdicts = outcomes.map(({ verdict }) => verdict);
  if (verdicts.includes("not-run")) return 2;
  if (verdicts.includes("failed")) return 1;
  return verdicts.includes("unknown") ? 2 : 0;
}

export function scenarioListLines(scenarios: readonly Scenario[], columns: number): readonly Line[] {
  const width = Math.max(0, ...scenarios.map(({ name }) => name.length));
  return scenarios.flatMap(({ name, about, plays }) => {
    const [first = ""] = paragraphsOf(about);
    const sentence = /^.*?[.?](?=\s|$)/.exec(first)?.[0] ?? first;
    const titles = plays.map(({ protocol }) => protocolNamed(protocol).title);
    const rows = [...paragraph(sentence, columns - width - 2), [span(listed(titles), "dim")]];
    return hanging(span(`${fit(name, width)}  `, "strong"), rows);
  });
}

export function scenarioListJson(scenarios: readonly Scenario[]) {
  const listed = scenarios.map(({ plays, ...scenario }) => ({ ...scenario, protocols: plays.map(({ protocol }) => protocol) }));
  return { scenarios: listed };
}
