import { fit, glyphs, printable } from "@bft/basics/format";
import { convictionsOf, type Observation } from "@bft/cluster/model/model";
import { clamp, range } from "@bft/core";
import { Box, type BoxProps, type DOMElement, Text, useBoxMetrics, useInput } from "ink";
import { createContext, createElement, memo, type ReactNode, use, useRef, useState } from "react";
import isEqual from "react-fast-compare";
import { idSpans, stateSpan } from "../../status/replica-cells.ts";
import { type Line, merged, painter, type Span, span, type Tone } from "../../terminal/line.ts";
import { wrapped } from "../../terminal/rows.ts";
import type { DashboardState } from "../state.ts";

export const LABEL = 14;

export type Height = { readonly rows: number };

export const Shown = createContext<DashboardState | null>(null);

/**
 * Makes a component from `draw`.
 * If `draw` returns the same as last time, the component returns the old elements, which React skips.
 */
export function section<P extends object>(draw: (state: DashboardState, props: P) => ReactNode) {
  return (props: P): ReactNode => {
    const state = use(Shown);
    const drawn = state === null ? null : draw(state, props);
    const shown = useRef(drawn);
    if (!isEqual(shown.current, drawn)) shown.current = drawn;
    return shown.current;
  };
}

export const Paint = createContext(painter("colour"));

/** The painter escapes control characters, because the texts can come from replicas, clients and traces. */
export const Texts = memo(function Texts({ of }: { readonly of: Line }) {
  // Without any text, the row would have no height.
  return <Text wrap="truncate-end">{use(Paint)(merged(of)) || " "}</Text>;
}, isEqual);

export function Rows({ of, ...style }: { readonly of: readonly Line[] } & BoxProps): ReactNode {
  const rows = of.map((row) => createElement(Texts, { of: row }));
  return createElement(Box, { flexDirection: "column", flexShrink: 0, ...style }, ...rows);
}

/** A row of as many texts as fit. `apart` spreads them across the whole row. */
export function Fitting({ of, apart = false }: { readonly of: readonly Line[]; readonly apart?: boolean }): ReactNode {
  const style = { height: 1, minHeight: 1, flexWrap: "wrap", columnGap: 2, overflowY: "hidden" } as const;
  const place = apart ? ({ justifyContent: "space-between" } as const) : { paddingLeft: 1 };
  return createElement(Box, { ...style, ...place }, ...of.map((text) => createElement(Texts, { of: text })));
}

export function Heading({ left, right = "" }: { readonly left: Line; readonly right?: string }) {
  return (
    <Box height={1} minHeight={1}>
      <Texts of={left} />
      <Box flexGrow={1} borderStyle="single" borderBottom={false} borderLeft={false} borderRight={false} borderDimColor />
      {right !== "" && <Texts of={[span(right, "dim")]} />}
    </Box>
  );
}

export function remarks(texts: readonly string[], columns: number): Line[] {
  return texts.flatMap((text) => wrapped(text, columns - 4)).map((row) => [span(`  ${row}`, "dim")]);
}

export function field(label: string, texts: string | readonly string[], columns: number, tone: Tone = "plain"): Line[] {
  const rows = [texts].flat().flatMap((text) => wrapped(printable(text), columns - LABEL - 1));
  return rows.map((row, index) => fieldLine(index === 0 ? label : "", span(row, tone)));
}

export function fieldLine(label: string, ...value: Line): Line {
  return [span(fit(` ${label}`, LABEL), "dim"), ...value];
}

export function headOf(replica: Observation, { cluster, selected }: DashboardState): Line {
  const mark = span(replica.id === selected ? `${glyphs.chosen} ` : "  ", "strong");
  const { text, tone } = stateSpan(replica);
  return [mark, span(text.charAt(0), tone), span(" "), ...idSpans(replica.id, convictionsOf(cluster.replicas)), span(" ")];
}

/** The bar is empty only if nothing is done, and full only if everything is. */
export function bar(done: number, of: number, width: number, tone: Tone = "good"): Line {
  const share = of <= 0 ? 0 : clamp(done / of, 0, 1);
  const filled = share === 0 || share === 1 ? share * width : clamp(Math.round(share * width), 1, width - 1);
  return [span(glyphs.done.repeat(filled), tone), span(glyphs.rule.repeat(width - filled), "dim")];
}

export function lights(ids: readonly number[], replicas: number, primary: number | null, tone: Tone): Span {
  const lit = (id: number) => (id === primary ? glyphs.primary : glyphs.on);
  const row = range(replicas).map((id) => (ids.includes(id) ? lit(id) : glyphs.off));
  return span(row.join(""), tone);
}

export function voteTone(votes: readonly number[], areEnough: boolean): Tone {
  return areEnough ? "good" : votes.length > 0 ? "warn" : "dim";
}

/** Scrolls a list so that row `chosen` is in the middle. */
export function firstShown(total: number, shown: number, chosen: number): number {
  return clamp(chosen - Math.floor(shown / 2), 0, total - shown);
}

export function Scrolled({ arrows = false, children }: { readonly arrows?: boolean; readonly children: ReactNode }) {
  const [view, content] = [useRef<DOMElement>(null), useRef<DOMElement>(null)];
  const [{ height: rows }, { height }] = [useBoxMetrics(view), useBoxMetrics(content)];
  const [wanted, setWanted] = useState(0);
  const hidden = Math.max(0, height - rows);
  const first = Math.min(wanted, hidden);
  useInput((_, { pageDown, pageUp, downArrow, upArrow }) => {
    const scroll = (steps: number) => setWanted(clamp(first + steps, 0, hidden));
    if (pageDown || pageUp) scroll(pageDown ? rows : -rows);
    else if (arrows && (downArrow || upArrow)) scroll(downArrow ? 1 : -1);
    else scroll(0);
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
