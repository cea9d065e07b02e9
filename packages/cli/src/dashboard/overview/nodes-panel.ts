import type { ClusterFacts } from "@bft/cluster/model/model";
import { replicasOf } from "@bft/cluster/model/nodes";
import { distinct, groupBy, stakeOf, without } from "@bft/core";
import type { NodeView } from "@bft/nodes";
import { nodeFindings, nodeState } from "../../status/nodes.ts";
import { span } from "../../terminal/line.ts";
import type { DashboardState } from "../state.ts";
import { flowed, type Panel } from "./panel.ts";
import { type Cell, cell, NO_CELL, phaseTableLines, type Station, votesCell } from "./phase-table.ts";
import type { PanelRoom } from "./request-panel.ts";

const SENTENCE_ROWS = 4;
/** States and steps change all the time, and the columns behind them must not move. */
const WIDTHS = { state: 8, round: 19 };
/** Under this name, a node reports the votes for its latest block. Its other votes are for the next block. */
const LATEST = "previous";

/** The upper panel for nodes. bft cannot read their messages, so it shows what each one reports now. */
export function nodesPanel({ cluster: { nodes: view, facts } }: DashboardState, room: PanelRoom): Panel {
  const title = [span("the nodes now", "strong")];
  if (view === undefined) return { title, lines: [] };
  const hasPositions = view.hasPositions || view.nodes.some(({ position }) => position !== null);
  const reported = distinct(view.nodes.flatMap(({ position }) => Object.keys(position?.votes ?? {})));
  const [decided, phases] = [reported.filter((name) => name === LATEST), without(reported, LATEST)];
  const heading = (name: string, isVote = false): Station => ({ name, state: "plain", isVote });
  const stations = [
    ...["", "", decided.length > 0 ? "block" : "height"].map((name) => heading(name)),
    ...decided.map(() => heading("votes for it", true)),
    ...(hasPositions ? [heading("next block")] : []),
    ...phases.map((name) => heading(name, true)),
  ];
  const rows = replicasOf(view).map((node) => {
    const { replica, height } = node;
    const { text, tone } = nodeState(node, view, facts);
    const state = cell(tone === "good" || tone === "primary" ? "plain" : tone, text.slice(2).padEnd(WIDTHS.state));
    const votes = (names: readonly string[]) => names.map((phase) => tallyCell(node, phase, facts));
    const cells = [
      state,
      cell("plain", `${height ?? ""}`),
      ...votes(decided),
      ...(hasPositions ? [roundCell(node)] : []),
      ...votes(phases),
    ];
    return { id: replica, role: { name: "", tone: state.tone }, cells };
  });
  const findings = nodeFindings(view).flatMap((finding) => flowed([finding], room.columns, 2));
  const table = phaseTableLines({ stations, rows }, { ...room, rows: room.rowsMax - Math.min(findings.length, SENTENCE_ROWS) });
  const free = room.rowsMax - table.length;
  const more = [span("bft status shows more", "dim")];
  const text = findings.length > free ? [...findings.slice(0, free - 1), more] : findings;
  return { title, remarks: [[span("asked twice a second", "dim")]], lines: [...table, ...text] };
}

function roundCell({ position }: NodeView): Cell {
  if (position === null) return NO_CELL;
  return cell("plain", `round ${position.round}, ${position.step}`.padEnd(WIDTHS.round), `round ${position.round}`);
}

/** The most votes that a node has for one block. A vote for no block counts for none. */
function tallyCell({ position }: NodeView, phase: string, facts: ClusterFacts): Cell {
  const votes = position?.votes?.[phase];
  if (votes === undefined) return NO_CELL;
  const forBlocks = [...votes.keys()].filter((voter) => votes[voter] != null && votes[voter] !== "nil");
  const amounts = [...groupBy(forBlocks, (voter) => votes[voter]).values()].map((voters) => stakeOf(facts, voters));
  const { wordings, tone } = votesCell(facts, Math.max(0, ...amounts));
  const extremes = [facts.quorum - 1, facts.stakes ? facts.quorum : votes.length].map((have) => votesCell(facts, have).wordings);
  const widthAt = (brevity: number) => Math.max(...extremes.map((texts) => texts[brevity]?.length ?? 0));
  return cell(tone, ...wordings.map((text, brevity) => text.padEnd(widthAt(brevity))));
}
