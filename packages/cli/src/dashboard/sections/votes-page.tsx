import { isDag } from "@bft/cluster/model/dag";
import { Box } from "ink";
import { span } from "../../terminal/line.ts";
import { dagLines } from "../figure/dag.ts";
import { Figure, figureRows } from "../figure/figure.tsx";
import { Numbers } from "./numbers.tsx";
import { Heading, type Height, Rows, section } from "./parts.tsx";

/** From this width on, the list of numbers stands beside the figure. */
const SIDE_BY_SIDE_FROM = 180;
const LIST_WIDTH_MIN = 76;

/** The matrix of who voted for what gets its rows first, and the list of the latest numbers the others. */
export const VotesPage = section<Height>((state, { rows }) => {
  const { cluster, size, accounts } = state;
  if (isDag(cluster.facts.protocol)) return <Rows of={dagLines(state, rows, size.columns - 2)} paddingLeft={1} />;
  if (size.columns >= SIDE_BY_SIDE_FROM) {
    const listWidth = Math.max(LIST_WIDTH_MIN, Math.floor(size.columns * 0.42));
    return (
      <Box flexShrink={0} columnGap={2}>
        <Figure rows={rows} columns={size.columns - listWidth - 2} />
        <Numbers rows={rows} columns={listWidth} />
      </Box>
    );
  }
  const figure = Math.min(rows, figureRows(cluster.replicas.length, size.columns, accounts));
  const list = accounts.length === 0 ? 0 : rows - figure;
  return (
    <>
      <Figure rows={figure} columns={size.columns} />
      {list > 4 && <Heading left={[span("── latest requests ", "dim")]} />}
      <Numbers rows={list > 4 ? list - 1 : list} columns={size.columns} />
    </>
  );
});
