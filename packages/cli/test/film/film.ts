/**
 * The film in README.md. `record.ts` types README's first block, and keeps everything that the dashboard hears from that
 * real cluster. The film is today's dashboard, playing this recording. So a test can tell when the film is out of date.
 */

import type { ClusterFacts } from "@bft/cluster/model/model";
import { newModel } from "@bft/cluster/model/observe";
import { inProject } from "../../../../test/support/project.ts";
import { frameOf } from "../../src/dashboard/picture.tsx";
import { type DashboardAction, initialState } from "../../src/dashboard/state.ts";
import { type DashboardStore, dashboardStore } from "../../src/dashboard/store.ts";
import { type Frame, svgFilm } from "../../src/picture/svg-screen.ts";
import { type Line, span } from "../../src/terminal/line.ts";

export const FILM = inProject("docs", "examples", "dashboard-film.svg");
export const RECORDING = inProject("packages", "cli", "test", "film", "recording.br");
const SIZE = { columns: 100, rows: 26 };

/** What happened during the film. `typed` is a command in the second terminal. */
export interface Recording {
  readonly facts: ClusterFacts;
  readonly beganMs: number;
  readonly moments: readonly { readonly atMs: number; readonly action: DashboardAction | { kind: "typed"; line: string } }[];
}

export function storeFor({ facts, beganMs }: Omit<Recording, "moments">): DashboardStore {
  return dashboardStore(initialState({ cluster: newModel(facts, beganMs), size: SIZE, owned: true, behaviours: [] }), () => {});
}

export function framesOf(recording: Recording): readonly Frame[] {
  const store = storeFor(recording);
  const frames: Frame[] = [];
  let prompt: Line = [];
  let now = 0;
  store.subscribe(() => frames.push({ atMs: now, lines: [prompt, [], ...frameOf(store.state)] }));
  // The dashboard shows the local time.
  const { TZ: zone } = process.env;
  process.env["TZ"] = "UTC";
  for (const { atMs, action } of recording.moments) {
    now = atMs;
    if (action.kind === "typed") prompt = [span(` $ ${action.line} `, "chosen")];
    else store.dispatch(action);
    if (action.kind === "typed") store.flush();
    if (action.kind === "tick") store.flushNews();
  }
  if (zone === undefined) delete process.env["TZ"];
  else process.env["TZ"] = zone;
  return frames;
}

export function filmOf({ moments }: Recording, frames: readonly Frame[]): string {
  return svgFilm("bft", SIZE.columns, frames, (moments.at(-1)?.atMs ?? 0) + 1);
}
