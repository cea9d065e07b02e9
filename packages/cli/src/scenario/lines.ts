import { bft } from "@bft/basics/commands";
import { counted, fit, printable, replicasNamed } from "@bft/basics/format";
import { sparedTexts } from "@bft/cluster/folder/spared-text";
import { sizeText } from "@bft/cluster/folder/stakes";
import { listed } from "@bft/core";
import { titleOf } from "@bft/core/protocols";
import { type Entry, executedText, type Outcome, type Scenario, type ShownRow, type Stage } from "@bft/sim/scenario";
import { type Line, paragraph, type Span, span, type Tone } from "../terminal/line.ts";

/** The widths of columns. */
const NUMBER = 3;
const TIME = 9;
const LABEL = 11;

function hanging(lead: Span, rows: readonly Line[]): readonly Line[] {
  return rows.map((row, index) => [index === 0 ? lead : span(" ".repeat(lead.text.length)), ...row]);
}

function prose(text: string, columns: number, tone: Tone, indent = ""): readonly Line[] {
  return paragraphsOf(text).flatMap((each) => paragraph(each, columns, tone, span(indent)));
}

function paragraphsOf(text: string): string[] {
  return text.split(/\n\s*\n/).map((each) => each.replaceAll(/\s+/g, " ").trim());
}

export function introLines({ name, about, question }: Scenario, columns: number): readonly Line[] {
  const asked = question === null ? [] : [[], ...prose(`Think first: ${question}`, columns, "primary", "  ")];
  return [[span(name, "strong")], ...prose(about, columns, "plain", "  "), ...asked];
}

/** The first paragraph about a scenario, which says what happens in it. */
export function premiseLines({ about }: Scenario, columns: number): readonly Line[] {
  return paragraph(paragraphsOf(about)[0] ?? "", columns);
}

/** A scenario's description tells of its lies, even if the run leaves them out. */
export function withoutLiesLines(columns: number): readonly Line[] {
  return paragraph("With --honest, nobody lies in this run.", columns, "warn");
}

export function stageLines({ protocol, system }: Stage): readonly Line[] {
  return [[], [span(titleOf(protocol), "strong"), span(`  ${sizeText(system, system.replicas)}`, "dim")]];
}

const MARKS: Readonly<Record<Entry["verdict"], Span>> = {
  done: span(""),
  held: span("as expected  ", "good"),
  failed: span("NOT AS EXPECTED  ", "bad"),
  skipped: span("skipped  ", "warn"),
};

function clockText(at: number): string {
  return `${(at / 1000).toFixed(2)} s`;
}

/** The rows of a table keep their spaces. */
function shownLines({ at, text }: ShownRow, columns: number): readonly Line[] {
  const bar = span(`${" ".repeat(NUMBER + 2)}| `, "dim");
  if (at === null) return [[bar, span(printable(text))]];
  const clock = span(`${fit(clockText(at), TIME - 2, "right")}  `, "dim");
  return paragraph(text, columns - bar.text.length, "plain", clock).map((line) => [bar, ...line]);
}

export function entryLines({ at, step, kind, say, did, verdict, why, rows = [] }: Entry, columns: number): readonly Line[] {
  // Omit the final entry unless it has failed, because `outcomeLines` prints the same facts.
  if (kind === "end" && verdict !== "failed") return [];
  const lead = span(`${fit(String(step ?? ""), NUMBER, "right")}${fit(clockText(at), TIME, "right")}  `, "dim");
  const room = Math.max(30, columns - lead.text.length);
  const told = hanging(lead, [
    ...(say === null ? [] : prose(say, room, "primary")),
    ...paragraph(did, room, "plain", MARKS[verdict]),
    ...(why === null || verdict !== "failed" ? [] : paragraph(why, room, "bad")),
  ]);
  return [...told, ...rows.flatMap((row) => shownLines(row, columns))];
}

export function outcomeLines(outcome: Outcome, columns: number): readonly Line[] {
  const { protocol, agreement, linearizable, why, cost, liars, verdict, nodes, unknown = nodes?.unknown ?? [] } = outcome;
  const { tone, text } = VERDICTS[verdict];
  const fact = (label: string, value: string, look: Tone) =>
    paragraph(value, columns, look, span(`    ${fit(label, LABEL)}`, "dim"));
  const head = [span(`  ${titleOf(protocol)} `, "strong"), verdict === "held" && why !== null ? BROKE : span(text, tone)];
  const spared = sparedTexts(outcome.spared).flatMap((each) => fact("not tested", each, "warn"));
  const unjudged = [
    ...unknown.flatMap((check) => fact("unknown", `${check.checker}: ${check.why}`, "warn")),
    ...outcome.unmet.flatMap((each) => (each.requirement === "verdicts" ? [] : fact("missing", each.text, "warn"))),
  ];
  if (nodes !== undefined)
    return [
      head,
      ...outcome.violations.flatMap(({ checker, what }) => fact("violated", `${checker}: ${what}`, "warn")),
      ...unjudged,
      ...spared,
      ...fact("not seen", nodes.unseen.join("; "), "dim"),
    ];
  return [
    head,
    ...fact("agreement", agreementText(outcome), agreement === "held" ? "good" : "warn"),
    ...(why === null ? [] : fact("why", why, "warn")),
    ...unjudged,
    ...fact("clients", clientsText(outcome), linearizable === false ? "warn" : "plain"),
    ...(liars.length === 0 ? [] : fact("liars", `${replicasNamed(liars)}, with ${counted(cost.lies, "lie")}`, "lying")),
    ...spared,
    ...fact("cost", `${counted(cost.messages, "message")} for ${counted(cost.operations, "answered operation")}`, "dim"),
  ];
}

export function agreementText({ agreement, divergence }: Outcome): string {
  if (agreement === "held") return "held: no two correct replicas executed different operations at the same sequence number";
  return divergence === null
    ? "broken"
    : `broken: at sequence number ${divergence.seq}, ${listed(divergence.sides.map(executedText))}`;
}

function clientsText({ linearizable }: Outcome): string {
  if (linearizable === null) return "it is not known whether their answers are linearizable";
  if (linearizable) return "their answers are linearizable";
  return "their answers are not linearizable, so no order of the operations explains them";
}

const BROKE = span("broke, as expected", "warn");
export const VERDICTS = {
  "not-run": { exitCode: 2, tone: "bad", short: "NOT FINISHED", text: "could not finish the scenario" },
  failed: { exitCode: 1, tone: "bad", short: "NO", text: "did NOT behave as expected" },
  unknown: { exitCode: 2, tone: "warn", short: "UNKNOWN", text: "gave no result" },
  held: { exitCode: 0, tone: "good", short: "yes", text: "held, as expected" },
} as const;

export function shortVerdictOf({ verdict, unmet }: Pick<Outcome, "verdict" | "unmet">): string {
  const lacksLie = unmet.some(({ requirement }) => requirement === "lie");
  return VERDICTS[verdict].short + (lacksLie ? ": no lie told" : "");
}

export function worstOf(outcomes: readonly Outcome[]): Outcome["verdict"] {
  const worstFirst = ["not-run", "failed", "unknown"] as const;
  return worstFirst.find((verdict) => outcomes.some((outcome) => outcome.verdict === verdict)) ?? "held";
}

export function scenarioExitCode(outcomes: readonly Outcome[]): 0 | 1 | 2 {
  return VERDICTS[worstOf(outcomes)].exitCode;
}

export function scenarioListLines(scenarios: readonly Scenario[], columns: number): readonly Line[] {
  const width = Math.max(0, ...scenarios.map(({ name }) => name.length));
  return scenarios.flatMap(({ name, about, plays }) => {
    const [first = ""] = paragraphsOf(about);
    const sentence = /^.*?[.?](?=\s|$)/.exec(first)?.[0] ?? first;
    const titles = plays.map(({ protocol }) => titleOf(protocol));
    const rows = [...paragraph(sentence, columns - width - 2), [span(listed(titles), "dim")]];
    return hanging(span(`${fit(name, width)}  `, "strong"), rows);
  });
}

export function questionListLines(questions: readonly Scenario[], columns: number): readonly Line[] {
  const width = Math.max(0, ...questions.map(({ name }) => name.length)) + 2;
  const rows = questions.flatMap(({ name, about }) =>
    paragraph(questionIn(about), columns, "plain", span(fit(name, width), "strong")),
  );
  const title = paragraph("question about the running PBFT", columns, "dim", span(fit("name", width), "dim"));
  return [...title, ...rows, ...paragraph(`see an answer: ${bft`scenario run <name>`}`, columns, "dim")];
}

/** A scenario that answers a question has it as the first paragraph of `about`. */
export function questionIn(about: string): string {
  return paragraphsOf(about)[0] ?? "";
}

export function scenarioListJson(scenarios: readonly Scenario[]) {
  const all = scenarios.map(({ plays, ...scenario }) => ({ ...scenario, protocols: plays.map(({ protocol }) => protocol) }));
  return { scenarios: all };
}
