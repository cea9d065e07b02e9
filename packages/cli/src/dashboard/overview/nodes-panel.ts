import type { ClusterFacts } from "@bft/cluster/model/model";
import { replicasOf } from "@bft/cluster/model/nodes";
import { distinct, groupBy, stakeOf, truthy } from "@bft/core";
import type { NodeView } from "@bft/nodes";
import { nodeFindings, nodeState } from "../../status/nodes.js";
import { span } from "../../terminal/line.js";
import type { DashboardState } from "../state.js";
import { flowed, type Panel } from "./panel.js";
import { type Cell, cell, NO_CELL, phaseTableLines, type Station, votesCell } from "./phase-table.js";
import type { PanelRoom } from "./request-panel.js";

const SENTENCE_ROWS = 4;
/** States and steps change all the time, and the columns behind them must not move. */
const WIDTHS = { state: 8, step: 13 };

/** The upper panel for nodes. bft cannot read their messages, so it shows what each one reports now. */
export function nodesPanel({ cluster: { nodes: view, facts } }: DashboardState, room: PanelRoom): Panel {
  const title = [span("the nodes now", "strong")];
  if (view === undefined) return { title, lines: [] };
  const hasPositions = view.hasPositions || view.nodes.some(({ position }) => position !== null);
  const phases = distinct(view.nodes.flatMap(({ position }) => Object.keys(position?.votes ?? {})));
  const heading = (name: string, isVote = false): Station => ({ name, state: "plain", isVote });
  const names = ["", "", "height", ...(hasPositions ? ["round"] : [])];
  const stations = [...names.map((name) => heading(name)), ...phases.map((name) => heading(name, true))];
  const rows = replicasOf(view).map((node) => {
    const { replica, height, position } = node;
    const { text, tone } = nodeState(node, view, facts);
    const state = cell(tone === "good" || tone === "primary" ? "plain" : tone, text.slice(2).padEnd(WIDTHS.state));
    const round = position
      ? cell("plain", `${position.round}, ${position.step}`.padEnd(WIDTHS.step), `${position.round}`)
      : NO_CELL;
    const votes = phases.map((phase) => tallyCell(node, phase, facts));
    const cells = [state, cell("plain", `${height ?? ""}`), ...(hasPositions ? [round] : []), ...votes];
    return { id: replica, role: { name: "", tone: state.tone }, cells };
  });
  const findings = nodeFindings(view).flatMap((finding) => flowed([finding], room.columns, 2));
  const table = phaseTableLines({ stations, rows }, { ...room, rows: room.rowsMax - Math.min(findings.length, SENTENCE_ROWS) });
  const free = room.rowsMax - table.length;
  const about = truthy([
    "height is a node's latest block.",
    phases.length > 0 &&
      `Its round and its votes are about the next block${phases.includes("previous") ? "; previous has the votes for the latest one" : ""}.`,
  ]);
  const more = [span("bft status shows more", "dim")];
  const cut = findings.length > free ? [...findings.slice(0, free - 1), more] : findings;
  const text = findings.length > 0 ? cut : flowed([span(about.join(" "), "dim")], room.columns).slice(0, free);
  return { title, remarks: [[span("asked twice a second", "dim")]], lines: [...table, ...text] };
}

/** The most votes that a node has for one block. A vote for no block counts for none. */
function tallyCell({ position }: NodeView, phase: string, facts: ClusterFacts): Cell {
  const votes = position?.votes?.[phase];
  if (votes === undefined) return NO_CELL;
  const forBlocks = [...votes.keys()].filter((voter) => votes[voter] != null && votes[voter] !== "nil");
  const amounts = [...groupBy(forBlocks, (voter) => votes[voter]).values()].map((voters) => stakeOf(facts, voters));
  const { wordings, tone } = votesCell(facts, Math.max(0, ...amounts));
  const widest = votesCell(facts, facts.stakes ? facts.quorum : votes.length).wordings;
  return cell(tone, ...wordings.map((text, brevity) => text.padEnd(widest[brevity]?.length ?? 0)));
}
