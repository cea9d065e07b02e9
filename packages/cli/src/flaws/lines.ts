import { type Line, paragraph, span } from "../terminal/line.js";
import { column, columnsThatFit, tableLines } from "../terminal/table.js";
import type { Flaw } from "./catalogue.js";
import { repairIn } from "./source.js";

export function listLines(flaws: readonly Flaw[], width: number): readonly Line[] {
  const left = (title: string, priority: number, text: (flaw: Flaw) => string) => {
    const widest = Math.max(...flaws.map((flaw) => text(flaw).length));
    return column(title, widest, priority, (flaw: Flaw) => span(text(flaw), title === "name" ? "strong" : "plain"), "left");
  };
  const columns = [
    left("name", 5, ({ name }) => name),
    left("protocol", 2, ({ protocol }) => protocol),
    left("year", 3, ({ year }) => String(year)),
    left("flaw", 4, ({ harm }) => harm),
    left("found by", 1, ({ foundBy, foundIn }) => `${foundBy}, ${foundIn}`),
  ];
  return [...tableLines(columnsThatFit(columns, width), flaws), [], [span("see one now: ", "dim"), span("bft flaws zyzzyva")]];
}

const NARROWED: Readonly<Record<NonNullable<Flaw["only"]>, string>> = {
  safety: "Both searches leave out liveness, because the repair has the stall of dbft-lock.",
  "safety before the repair": "The first search leaves out liveness, because this flaw also allows a livelock.",
  "correct replicas": "Both searches keep four replicas correct and up, because any fault allows the stall of dbft-lock.",
};

/** The title and the flaw. Between them can stand the protocol's rules. */
export function flawLines(flaw: Flaw, width: number, hasRules: boolean): readonly Line[] {
  const { protocol, year, harm, foundBy, foundIn, rules, about } = flaw;
  return [
    ...paragraph(`${protocol} (${year}): a ${harm}, found by ${foundBy} in ${foundIn}`, width, "strong"),
    ...(hasRules ? paragraph(rules, width) : []),
    ...paragraph(`The flaw: ${about.charAt(0).toLowerCase()}${about.slice(1)}`, width),
  ];
}

export function introductionLines(flaw: Flaw, width: number): readonly Line[] {
  return [...flawLines(flaw, width, true), ...(flaw.only === undefined ? [] : paragraph(NARROWED[flaw.only], width, "dim"))];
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
  return [[span("The repair", "strong"), span(`, in ${name}.ts`)], ...places.flat(), ...paragraph(since, width)];
}
