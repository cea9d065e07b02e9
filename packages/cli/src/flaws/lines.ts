import { bft } from "@bft/basics/commands";
import { RULE_LESSONS } from "@bft/play";
import { MISTAKES } from "@bft/testing/mutants/usual-mistakes";
import { type Line, paragraph, span } from "../terminal/line.ts";
import { column, columnsThatFit, tableLines } from "../terminal/table.ts";
import type { Flaw } from "./catalogue.ts";
import { repairIn } from "./source.ts";

/** A column's title, how much it matters on a narrow screen, and its text. */
type Field<Row> = readonly [title: string, priority: number, text: (row: Row) => string];

function tableOf<Row>(rows: readonly Row[], width: number, fields: readonly Field<Row>[]): readonly Line[] {
  const columns = fields.map(([title, priority, text]) => {
    const widest = Math.max(...rows.map((row) => text(row).length));
    return column(title, widest, priority, (row: Row) => span(text(row), title === "name" ? "strong" : "plain"), "left");
  });
  return tableLines(columnsThatFit(columns, width), rows);
}

export function listLines(flaws: readonly Flaw[], width: number): readonly Line[] {
  const rules = tableOf(RULE_LESSONS, width, [
    ["name", 2, ({ name }) => name],
    ["question about PBFT", 1, ({ question }) => question],
  ]);
  const published = tableOf(flaws, width, [
    ["name", 5, ({ name }) => name],
    ["protocol", 2, ({ protocol }) => protocol],
    ["year", 3, ({ year }) => String(year)],
    ["flaw", 4, ({ harm }) => harm],
    ["found by", 1, ({ foundBy, foundIn }) => `${foundBy}, ${foundIn}`],
  ]);
  const usual = tableOf(MISTAKES, width, [
    ["name", 4, ({ name }) => name],
    ["protocol", 3, ({ protocol }) => protocol],
    ["breaks", 2, ({ breaks }) => breaks],
    ["usual mistake", 1, ({ title }) => title],
  ]);
  const more = paragraph(`questions about the running PBFT: ${bft`scenario list`}`, width, "dim");
  return [
    ...rules,
    ...more,
    [],
    ...published,
    [],
    ...usual,
    [],
    [span("see one now: ", "dim"), span(bft`flaws no-commit-phase`.typed())],
  ];
}

const NARROWED: Readonly<Record<NonNullable<Flaw["only"]>, string>> = {
  safety: "Both searches leave out liveness, because the fix has the stall of dbft-lock.",
  "safety before the repair": "The first search leaves out liveness, because this flaw also allows a livelock.",
  "correct replicas": "Both searches keep four replicas correct and up, because any fault allows the stall of dbft-lock.",
};

/** Lets a sentence continue another. */
export function lowered(sentence: string): string {
  return sentence.charAt(0).toLowerCase() + sentence.slice(1);
}

/** What stands above a search: the title, the protocol's rules and the flaw. */
export function introductionLines(flaw: Flaw, width: number): readonly Line[] {
  const { protocol, year, harm, foundBy, foundIn, rules, about, only } = flaw;
  return [
    ...paragraph(`${protocol} (${year}): a ${harm}, found by ${foundBy} in ${foundIn}`, width, "strong"),
    ...paragraph(rules, width),
    ...paragraph(`The flaw: ${lowered(about)}`, width),
    ...(only === undefined ? [] : paragraph(NARROWED[only], width, "dim")),
  ];
}

export function repairLines({ name, since }: Flaw, source: string, width: number): readonly Line[] {
  const places = repairIn(source).map((place) =>
    place.flatMap(({ number, text }) => {
      const tone = text.startsWith("// Flaw:") ? "bad" : text.startsWith("// Repair:") ? "good" : "plain";
      return paragraph(
        text.trim(),
        width,
        tone,
        span(`${String(number).padStart(5)}  ${" ".repeat(text.search(/\S/))}`, "dim"),
        2,
      );
    }),
  );
  return [[span("The fix in the code", "strong"), span(`, in ${name}.ts`)], ...places.flat(), ...paragraph(since, width)];
}

/** The lesson for a page. */
export function paragraphsOf({ protocol, year, harm, foundBy, foundIn, rules, about, repair, since }: Flaw): readonly string[] {
  const title = `${protocol} (${year}) has a ${harm}, found by ${foundBy} in ${foundIn}.`;
  return [`${title} ${rules}`, `The flaw: ${about}`, `The fix: ${repair} ${since}`];
}
