// Long batches and the blocks of programs are called A, B, …, A1. A screen can leave out parts of a report, so the
// sentence that defines these names is made from the texts that are really shown.
import type { Beat, Counterexample, Definitions } from "./counterexample.ts";

const QUOTED = /"[^"]*"/g;
const ARTICLE = /(^|\. )A (?!(is|was|has|gets|and|of|on) )(?=[a-z])/g;

/** The names that these texts use. */
function namesUsed(definitions: Definitions, texts: readonly string[]): readonly string[] {
  const words = new Set(texts.flatMap((text) => text.replace(QUOTED, "").replace(ARTICLE, " ").split(/\W+/)));
  return Object.keys(definitions).filter((name) => words.has(name));
}

/** Such as `A is "set x 1", C is 75d6cdcd.` It is empty if the texts use no name. */
export function definitionsText(definitions: Definitions, texts: readonly string[]): string {
  const parts = namesUsed(definitions, texts).map((name) => `${name} is ${definitions[name]}`);
  return parts.length === 0 ? "" : `${parts.join(", ")}.`;
}

/** The report, in which the opening and the grid's legend define only the names that its other parts use. */
export function withDefinitions(report: Counterexample): Counterexample {
  const { headline, verdict, needsVerdict, grid, scenes } = report;
  const beats = scenes.flatMap((scene) => scene.beats);
  const sentence = beats.find((beat) => beat.definitions !== undefined);
  if (sentence?.definitions === undefined) return report;
  const { definitions } = sentence;
  const nameIn = (entry: string) => Object.keys(definitions).find((name) => entry.startsWith(`${name} = `));
  const texts = [
    headline,
    needsVerdict ? verdict : "",
    ...grid.rows.flatMap((row) => row.cells?.flat() ?? row).map(({ text }) => text),
    ...grid.legend.filter((entry) => grid.rows.length > 0 && nameIn(entry) === undefined),
    ...beats.filter((beat) => beat !== sentence).map(({ text, quote }) => (quote === undefined ? text : (quote.value ?? ""))),
  ];
  const used = namesUsed(definitions, texts);
  const legend = grid.legend.filter((entry) => [undefined, ...used].includes(nameIn(entry)));
  const rewritten: readonly Beat[] = used.length === 0 ? [] : [{ ...sentence, text: definitionsText(definitions, texts) }];
  return {
    ...report,
    grid: { ...grid, legend },
    scenes: scenes.map((scene) => ({ ...scene, beats: scene.beats.flatMap((beat) => (beat === sentence ? rewritten : beat)) })),
  };
}
