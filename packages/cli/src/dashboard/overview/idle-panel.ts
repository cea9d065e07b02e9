import { votersNeeded } from "@bft/cluster/folder/stakes";
import { currentPrimary, isLying, isUnheard, type Observation } from "@bft/cluster/model/model";
import { amountText } from "@bft/core";
import { trustsLeader, wordsOf } from "@bft/core/protocols";
import { span } from "../../terminal/line.ts";
import { obstacleText } from "../figure/figure.tsx";
import type { DashboardState } from "../state.ts";
import { flowed, type Panel } from "./panel.ts";
import { cell, NO_CELL, phaseTableLines, type Role, type Station, votesCell } from "./phase-table.ts";
import type { PanelRoom } from "./request-panel.ts";

/** The upper panel while there is nothing to replay: the empty table, and what will fill it. */
export function idlePanel(state: DashboardState, room: PanelRoom): Panel {
  const { facts, replicas, executedTo } = state.cluster;
  const words = wordsOf(facts.protocol);
  const obstacle = obstacleText(state);
  if (obstacle !== null) return { title: [span("no replay", "strong")], lines: flowed([span(obstacle, "dim")], room.columns) };
  const primary = currentPrimary(replicas);
  const roleOf = (replica: Observation): Role => {
    if (replica.process === "down") return { name: "", remark: ["is down", "are down"], tone: "bad" };
    const role = replica === primary ? words.primary : words.backup;
    const name = primary === null ? "" : role;
    return isLying(replica) ? { name, remark: ["liar", "liars"], tone: "lying" } : { name, tone: "plain" };
  };
  const needed = votersNeeded(facts);
  const empty = votesCell({ ...facts, quorum: needed }, 0);
  const slots = { ...empty, ...cell("dim", empty.early ?? "") };
  const names = ["request", ...words.phases.map(({ name }) => name), "reply"];
  const stations = names.map((name): Station => ({ name, state: "future" }));
  // With one phase of votes, a single replica collects them. Only a protocol without lies is known to take the leader.
  const isCounting = (replica: Observation) => words.phases.length > 2 || (trustsLeader(facts.protocol) && replica === primary);
  const rows = replicas.map((replica) => {
    const counts = replica.process !== "down" && isCounting(replica);
    return {
      id: replica.id,
      role: roleOf(replica),
      cells: words.phases.map((_, index) => (index > 0 && counts ? slots : NO_CELL)),
    };
  });
  const quorum = amountText(facts, needed, "matching votes");
  const rule = `The ${words.primary} proposes each request with its ${words.seq}. The proposal needs ${quorum} (a quorum).`;
  const legend = empty.early && replicas.some(isCounting) ? "Each circle fills with one vote." : "";
  const text = flowed(
    [span(`${rule} ${legend}`.trimEnd()), span(" Submit a request to see it here in slow motion.", "dim")],
    room.columns,
  );
  const table = phaseTableLines({ stations, rows }, { ...room, rows: room.rowsMax - text.length - 1 });
  return {
    title: [span(executedTo > 0 || replicas.some(isUnheard) ? "the next request" : "no request yet", "strong")],
    lines: [...table, [], ...text],
  };
}
