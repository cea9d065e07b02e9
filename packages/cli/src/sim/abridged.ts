import { distinct, groupBy } from "@bft/core";
import type { Beat, Counterexample } from "@bft/counterexamples";

/** The lines of code up to this rank matter more than the picture. */
const NEAR_RANK = 5;
/** Those up to this rank also matter more than the lists of messages. */
const NEAREST_RANK = 3;

/**
 * The part of a story that `fits`. It always has the first suspect, the sentences about the cause, and the turn of a
 * loop. Then come the other suspects, the lists of messages, the picture of the key views, and the rest.
 */
export function abridged(story: Counterexample, fits: (part: Counterexample) => boolean): Counterexample {
  const { grid, scenes, keyViews, recap } = story;
  const quoted = scenes.flatMap(({ beats }) => beats.filter(({ quote }) => quote !== undefined));
  const rankOf = ({ quote }: Beat) => quote?.rank ?? 0;
  const lines = quoted.toSorted((a, b) => rankOf(a) - rankOf(b));
  // The picture of a fork needs both decisions.
  const deciding = grid.rows.filter(({ cells, tone }) => cells !== null && tone === "decision");
  const decisions = [
    ...groupBy(deciding, ({ cells }) => cells?.flat().findLast(({ tone }) => tone === "decision")?.text).values(),
  ];
  const drawnViews = distinct([...keyViews, ...decisions.flatMap(([{ view }]) => view ?? [])]);
  const keyRows = drawnViews.flatMap((view) => grid.rows.filter((row) => row.view === view));
  const views = scenes.filter(({ kind }) => kind === "views");
  const keyScenes = keyRows.flatMap((row) => views.filter(({ label }) => label === row.label));
  const turn = grid.rows.filter((_, index) => story.loopRows.includes(index));
  const kept = new Set<object>([...turn, ...lines.slice(0, 1)]);
  const keptRows = () => grid.rows.filter((row) => kept.has(row));
  const part = (): Counterexample => ({
    ...story,
    grid: { ...grid, rows: keptRows() },
    loopRows: keptRows().flatMap((row, index) => (turn.includes(row) ? index : [])),
    recap: recap.filter((each) => kept.has(each)),
    scenes: scenes.flatMap((scene) => {
      if (scene.kind === "views") return kept.has(scene) ? scene : [];
      if (scene.kind !== "lines")
        return { ...scene, beats: scene.beats.filter((beat) => beat.tone !== "aside" || kept.has(beat)) };
      const beats = scene.beats.filter((beat) => beat.quote === undefined || kept.has(beat));
      const withLines = beats.filter((beat, index) => (beat.quote ?? beats[index + 1]?.quote) !== undefined);
      return withLines.length === 0 ? [] : { ...scene, beats: withLines };
    }),
  });
  const add = (items: readonly object[]) => {
    const fresh = items.filter((item) => !kept.has(item));
    for (const item of fresh) kept.add(item);
    if (fits(part())) return true;
    for (const item of fresh) kept.delete(item);
    return false;
  };
  /** A line of context comes only with its suspect's own line. */
  const addLine = (line: Beat) => {
    const own = story.suspects
      .find((each) => each.lines.some((quote) => quote === line.quote))
      ?.lines.find(({ rank }) => rank === 0);
    add([line, ...lines.filter(({ quote }) => quote === own)]);
  };
  for (const line of lines) if (rankOf(line) <= NEAREST_RANK) addLine(line);
  for (const sentence of recap) if (sentence.isVital) add([sentence]);
  for (const line of lines) if (rankOf(line) <= NEAR_RANK) addLine(line);
  const isDrawn = add(grid.rows) || (keyRows.length > 0 && add(keyRows));
  for (const sentence of recap) add([sentence]);
  for (const line of lines) addLine(line);
  const lacksViews = recap.length === 0 && (!isDrawn || grid.rows.length === 0);
  if (lacksViews && !add(views)) distinct(keyScenes).every((scene) => add([scene]));
  add(scenes[0]?.beats ?? []);
  return part();
}
