import { glyphs } from "@bft/basics/format";
import { clamp } from "@bft/core";
import { blockLines, nodeFindings, nodeRows, nodeTable } from "../../status/nodes.ts";
import { type Line, paragraph, span } from "../../terminal/line.ts";
import { firstShown, Heading, type Height, Rows, section } from "./parts.tsx";

const FINDING_ROWS = 4;

/** Who voted for what, among nodes. The table gets its rows first, then the findings, and then the blocks. */
export const NodesPage = section<Height>(({ cluster: { nodes: view, facts }, selected, size }, { rows }) => {
  if (view === undefined) return null;
  const width = size.columns - 2;
  const indented = (line: Line): Line => [span("  "), ...line];
  const chosen = nodeRows(view).findIndex(({ replica }) => replica === selected);
  const [head = [], ...all] = nodeTable(view, facts, width);
  const marked = all.map((line, row) => (row === chosen ? [span(`${glyphs.chosen} `, "strong"), ...line] : indented(line)));
  const count = Math.min(all.length, Math.max(1, rows - 1));
  const first = firstShown(all.length, count, chosen);
  const findings = nodeFindings(view).flatMap(({ text, tone }) => paragraph(text, width, tone).map(indented));
  const blocks = blockLines(view, width).map(indented);
  const free = rows - 1 - count;
  const hasBlocks = view.blocks.length > 0 && 1 + blocks.length + Math.min(findings.length, 2) <= free;
  const room = clamp(hasBlocks ? free - 1 - blocks.length : free, 0, FINDING_ROWS);
  const more = indented([span("bft status shows more", "dim")]);
  const shown = findings.length > room ? [...findings.slice(0, room - 1), more].slice(0, room) : findings;
  const top = [indented(head), ...marked.slice(first, first + count), ...shown];
  return (
    <>
      <Rows of={top} />
      {hasBlocks && (
        <Heading left={[span("── blocks ", "dim")]} right={` ${glyphs.convicted} evidence  ${glyphs.unequal} they differ ──`} />
      )}
      {hasBlocks && <Rows of={blocks} />}
    </>
  );
});
