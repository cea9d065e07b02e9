import { tag } from "../picture/markup.js";
import { widthOf } from "../terminal/text.js";
import { INK, PAPER, type Point, textAt } from "./drawing.js";
import { SMALL_LETTER } from "./layout.js";

const SIZE = 11;
export const BOLD_LETTER = 6.3;
/** A white outline around the letters keeps a label readable where it covers a line. */
const HALO = { stroke: PAPER, "stroke-width": 3.5, "paint-order": "stroke", "stroke-linejoin": "round" } as const;

export interface Label {
  readonly text: string;
  readonly fill?: string;
  /** The colour of a rectangle behind the text. */
  readonly ground?: string;
  /** Where the middle of the text can be, the best place first. */
  readonly places: readonly Point[];
}

type Segment = readonly [from: Point, to: Point];

type Box = Readonly<Record<"left" | "right" | "top" | "bottom", number>>;

/** Puts each label where it covers the fewest lines, symbols and other labels. */
export function drawLabels(labels: readonly Label[], lines: readonly Segment[], symbols: readonly Point[], area: Box): string {
  const taken: Box[] = symbols.map((point) => boxAround(point, 14, 14));
  const costOf = (box: Box) => {
    const isOutside = box.top < area.top || box.bottom > area.bottom;
    const covered = taken.filter((other) => overlap(box, other)).length;
    return (isOutside ? 50 : 0) + 5 * covered + lines.filter((each) => crosses(each, box)).length;
  };
  return labels
    .map(({ text, fill = INK, ground, places }) => {
      const width = ground === undefined ? widthOf(text) * SMALL_LETTER : widthOf(text) * BOLD_LETTER + 8;
      let [best, least] = [null as Box | null, Number.POSITIVE_INFINITY];
      for (const { x, y } of places) {
        const inside = Math.min(Math.max(x, area.left + width / 2 + 2), area.right - width / 2 - 2);
        const box = boxAround({ x: inside, y }, width, ground === undefined ? SIZE : SIZE + 4);
        const cost = costOf(box);
        if (cost < least) [best, least] = [box, cost];
        if (cost === 0) break;
      }
      if (best === null) return "";
      taken.push(best);
      const [x, middle] = [(best.left + best.right) / 2, (best.top + best.bottom) / 2];
      const style = { "text-anchor": "middle", "font-size": SIZE, fill };
      if (ground === undefined) return textAt(x, middle + SIZE * 0.35, text, { ...style, ...HALO });
      const frame = { x: best.left, y: best.top, width, height: best.bottom - best.top, rx: 3, fill: ground, stroke: PAPER };
      return tag("rect", frame) + textAt(x, middle + SIZE * 0.35, text, { ...style, "font-weight": "bold" });
    })
    .join("\n");
}

function boxAround({ x, y }: Point, width: number, height: number): Box {
  return { left: x - width / 2, right: x + width / 2, top: y - height / 2, bottom: y + height / 2 };
}

function overlap(a: Box, b: Box): boolean {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}

/** A line that crosses a box has some of the box's corners on each side. */
function crosses([from, to]: Segment, box: Box): boolean {
  const { left, right, top, bottom } = box;
  if (Math.max(from.x, to.x) <= left || Math.min(from.x, to.x) >= right) return false;
  if (Math.max(from.y, to.y) <= top || Math.min(from.y, to.y) >= bottom) return false;
  const isAbove = (x: number, y: number) => (to.x - from.x) * (y - from.y) < (to.y - from.y) * (x - from.x);
  const first = isAbove(left, top);
  return isAbove(right, top) !== first || isAbove(left, bottom) !== first || isAbove(right, bottom) !== first;
}
