import type { WatchAction } from "@bft/cluster/model/observe";
import { seen } from "../../../cluster/test/support/fixtures.ts";
import { frameOf } from "../../src/dashboard/picture.tsx";
import { type DashboardState, initialState, type Size } from "../../src/dashboard/state.ts";
import { lineText } from "../../src/terminal/line.ts";

export function dashboard(actions: readonly WatchAction[], size: Size = { columns: 80, rows: 24 }, faults = 1): DashboardState {
  const behaviours = [
    { name: "equivocate", group: "primary", summary: "sends different batches to different replicas", holds: "no two differ" },
    { name: "silent", group: "primary", summary: "sends nothing", holds: "the others go on" },
    { name: "wrong-reply", group: "replies", summary: "tells the client another result", holds: "the client is not deceived" },
  ];
  return initialState({ cluster: seen(actions, faults), size, owned: true, behaviours });
}

/** The rows of the screen without the edges of its panels, and with single spaces. */
export function rowsOf(state: DashboardState): string[] {
  return screenOf(state).map((row) =>
    row
      .replace(/^│ | │$/g, "")
      .replace(/ +/g, " ")
      .trim(),
  );
}

/** The screen as one text, in which a sentence can be found however it is broken into rows. */
export function textOf(state: DashboardState): string {
  return rowsOf(state).join(" ").replace(/ +/g, " ");
}

/** The screen as plain text, one string per row. */
export function screenOf(state: DashboardState): string[] {
  return frameOf(state).map(lineText);
}
