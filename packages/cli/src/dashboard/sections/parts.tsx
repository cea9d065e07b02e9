import { Box, type DOMElement, Text, Transform, useBoxMetrics, useInput } from "ink";
import { createContext, createElement, memo, type ReactNode, use, useRef, useState } from "react";
import isEqual from "react-fast-compare";
import type { Convictions, Observation } from "../../cluster/model/model.js";
import { idSpans, stateGlyph } from "../../status/replica-cells.js";
import { type Line, merged, type Span, span, styles, type Tone } from "../../terminal/line.js";
import { fit, glyphs, printable, wrapped } from "../../terminal/text.js";
import type { DashboardState } from "../state.js";

export const LABEL = 14;

/** The state that the sections show. */
export const Shown = createContext<DashboardState | null>(null);

/** Makes a component that draws a part of the state. If the drawing is unchanged, the component returns the old one, so React and Ink do no work. */
export function section<P extends object>(draw: (state: DashboardState, props: P) => ReactNode) {
  return (props: P): ReactNode => {
    const state = use(Shown);
    const drawn = state === null ? null : draw(state, props);
    const shown = useRef(drawn);
    if (!isEqual(shown.current, drawn)) shown.current = drawn;
    return shown.current;
  };
}

/** Whether texts have colours, or only other styles such as bold. */
export const Palette = createContext<"colour" | "plain">("colour");

/**
 * A row of texts, each in the style of its tone. A row that is too long ends with an ellipsis. Control characters are escaped, because
 * replicas, clients and traces can supply them, and the terminal would obey them.
 */
export const Texts = memo(function Texts({ of }: { readonly of: Line }) {
  const palette = use(Palette);
  const texts = merged(of).map(({ text, tone }) => {
    const transform = (row: string) => styles[tone][palette](row);
    return tone === "plain" ? printable(text) : createElement(Transform, { transform }, printable(text));
  });
  // Without any text, the row would have no height.
  return createElement(Text, { wrap: "truncate-end" }, ...(texts.length === 0 ? [" "] : texts));
}, isEqual);

export function Rows({ of }: { readonly of: readonly Line[] }): ReactNode {
  return createElement(Box, { flexDirection: "column", flexShrink: 0 }, ...of.map((row) => createElement(Texts, { of: row })));
}

/** A row of as many texts as fit. The last ones are left out. @param apart whether to spread the texts across the whole row */
export function Fitting({ of, apart = false }: { readonly of: readonly Line[]; readonly apart?: boolean }): ReactNode {
  const style = { height: 1, minHeight: 1, flexWrap: "wrap", columnGap: 2, overflowY: "hidden" } as const;
  const place = apart ? ({ justifyContent: "space-between" } as const) : { paddingLeft: 1 };
  return createElement(Box, { ...style, ...place }, ...of.map((text) => createElement(Texts, { of: text })));
}

/** Texts with a line between them that fills the row. */
export function Heading({ left, right = "" }: { readonly left: Line; readonly right?: string }) {
  return (
    <Box height={1} minHeight={1}>
      <Texts of={left} />
      <Box flexGrow={1} borderStyle="single" borderBottom={false} borderLeft={false} borderRight={false} borderDimColor />
      {right !== "" && <Texts of={[span(right, "dim")]} />}
    </Box>
  );
}

export function field(label: string, text: string, columns: number, tone: Tone = "plain"): Line[] {
  const rows = wrapped(printable(text), Math.max(1, columns - LABEL - 1));
  return rows.map((row, index) => fieldLine(index === 0 ? label : "", span(row, tone)));
}

export function fieldLine(label: string, ...value: Line): Line {
  return [span(fit(` ${label}`, LABEL), "dim"), ...value];
}

/** Marks a replica at the beginning of a row. */
export function headOf(replica: Observation, isSelected: boolean, convictions: Convictions): Line {
  const mark = span(isSelected ? `${glyphs.chosen} ` : "  ", "strong");
  return [mark, stateGlyph(replica), span(" "), ...idSpans(replica.id, convictions), span(" ")];
}

/** Draws a progress bar. It is empty only if nothing is done, and full only if everything is. */
export function bar(done: number, of: number, width: number, tone: Tone = "good"): Line {
  const share = of <= 0 ? 0 : Math.max(0, Math.min(1, done / of));
  const exact = Math.round(share * width);
  const filled = share >= 1 ? width : share > 0 ? Math.max(1, Math.min(width - 1, exact)) : 0;
  return [span(glyphs.done.repeat(filled), tone), span(glyphs.rule.repeat(width - filled), "dim")];
}

export function lights(ids: readonly number[], replicas: number, primary: number | null, tone: Tone): Span {
  const row = Array.from({ length: replicas }, (_, id) =>
    !ids.includes(id) ? glyphs.off : id === primary ? glyphs.primary : glyphs.on,
  );
  return span(row.join(""), tone);
}

export function voteTone(votes: readonly number[], areEnough: boolean): Tone {
  return areEnough ? "good" : votes.length > 0 ? "warn" : "dim";
}

/** Returns the first row to show, so that row `chosen` is visible. Only `shown` of `total` rows fit on the screen. */
export function firstShown(total: number, shown: number, chosen: number): number {
  return Math.max(0, Math.min(total - shown, chosen - Math.floor(shown / 2)));
}

/** The newest rows that fit. */
export function Newest({ of }: { readonly of: readonly Line[] }) {
  return (
    <Box flexDirection="column" justifyContent="flex-end" overflowY="hidden">
      <Rows of={of} />
    </Box>
  );
}

/** Rows that scroll if they do not all fit. @param arrows whether the arrow keys scroll, too */
export function Scrolled({ arrows = false, children }: { readonly arrows?: boolean; readonly children: ReactNode }) {
  const [view, content] = [useRef<DOMElement>(null), useRef<DOMElement>(null)];
  const [{ height: rows }, { height }] = [useBoxMetrics(view), useBoxMetrics(content)];
  const [wanted, setWanted] = useState(0);
  const hidden = Math.max(0, height - rows);
  const first = Math.min(wanted, hidden);
  useInput((_, { pageDown, pageUp, downArrow, upArrow }) => {
    const steps = pageDown ? rows : pageUp ? -rows : arrows && downArrow ? 1 : arrows && upArrow ? -1 : 0;
    setWanted(Math.max(0, Math.min(hidden, first + steps)));
  });
  return (
    <>
      <Box ref={view} flexDirection="column" flexGrow={1} flexBasis={0} overflowY="hidden" contentOffsetY={first}>
        <Box ref={content} flexDirection="column" flexShrink={0}>
          {children}
        </Box>
      </Box>
      {hidden > 0 && <Texts of={[span(first < hidden ? ` PgDn: ${hidden - first} more` : " PgUp: back", "dim")]} />}
    </>
  );
}
