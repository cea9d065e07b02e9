import { readFileSync } from "node:fs";
import { bundled } from "../command-line/bundled.ts";
import { type Line, paragraph, span } from "../terminal/line.ts";

/** A line that a lesson removes from PBFT, or adds to it. */
type Change = Readonly<{ sign: string; code: string }>;

/** The places that a lesson changes. */
function placesOf(name: string): readonly (readonly Change[])[] {
  const [, ...texts] = readFileSync(bundled(`${name}.diff`), "utf8").split("\n\n");
  return texts.map((text) =>
    text.split("\n").flatMap((line): Change[] => {
      const [, sign, code = ""] = /^([+-]) *(.*)$/.exec(line) ?? [];
      return sign === undefined ? [] : [{ sign, code }];
    }),
  );
}

/** The whole change if it fits into the rows, or else its first place, which has the flaw, or else nothing. */
export function changeLines(name: string, width: number, rows: number): readonly Line[] {
  const places = placesOf(name).map((place) =>
    place.flatMap(({ sign, code }) => paragraph(code, width, sign === "+" ? "bad" : "plain", span(`${sign} `, "dim"), 2)),
  );
  const titled = (title: string, code: readonly Line[]) => [
    ...paragraph(`${title} in the code (- real PBFT, + this lesson):`, width, "strong"),
    ...code,
  ];
  const versions = [titled("The change", places.flat()), titled("The main change", places[0] ?? [])];
  return versions.find(({ length }) => length <= rows) ?? [];
}
