import { EMPTY_DIGEST } from "@bft/core";
import { type Chart, type ChartMessage, contentsOf, keyOf } from "@bft/play";
import { isOfView } from "./chart.js";
import { ALARM, FAINT, INK, PAPER } from "./drawing.js";

/** The light colours of `packages/play/src/style.css`, because pictures have no style sheet. */
export const PAGE_COLOURS: Readonly<Record<string, string>> = {
  "var(--ink)": INK,
  "var(--muted)": FAINT,
  "var(--faint)": "#a9b0b5",
  "var(--alarm)": ALARM,
  "var(--surface)": PAPER,
  "var(--paper)": "#f7f6f2",
  "var(--v0)": "#0b6bb8",
  "var(--v1)": "#eea20a",
  "var(--v2)": "#007a5a",
  "var(--v3)": "#c7659b",
  "var(--v4)": "#8a6a45",
  "var(--v5)": "#4aa8dc",
};

/** `name` is a word such as `Alice` or `x=1`. `ink` is the colour of text on top of `fill`. */
export type Look = Readonly<Record<"name" | "fill" | "ink", string>>;

export type Looks = ReturnType<typeof looksIn>;

/** Gives messages and batches the names and colours that they have on the page of `bft play`. */
export function looksIn(chart: Chart) {
  const contents = contentsOf(chart);
  const batches = new Map(chart.executions.map(({ row, replica, digest }) => [`${row} ${replica}`, digest]));
  const hex = (colour: string) => PAGE_COLOURS[colour] ?? colour;
  const lookAt = (key: string): Look => {
    const { fill, ink } = contents.colourOf(key);
    return { name: contents.nameOf(key), fill: hex(fill), ink: hex(ink) };
  };
  return {
    ofMessage(message: ChartMessage): Look {
      const key = keyOf(message);
      const plain = { name: message.detail ?? "", fill: INK, ink: hex("var(--paper)") };
      return isOfView(message.phase) || key === null ? plain : lookAt(key);
    },
    ofExecution: (row: number, replica: number) => lookAt(batches.get(`${row} ${replica}`) ?? EMPTY_DIGEST),
  };
}
