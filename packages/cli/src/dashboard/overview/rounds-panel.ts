import { verdictText } from "@bft/cluster/classic/words";
import type { Classic } from "@bft/core/classics";
import type { InstanceRun } from "@bft/observe";
import { INSTANCE_TONES } from "../../terminal/instance.ts";
import { span } from "../../terminal/line.ts";
import { runLines } from "../../terminal/rounds.ts";
import type { DashboardState, Press } from "../state.ts";
import { promptFor } from "../typing.ts";
import { flowed, type Panel } from "./panel.ts";
import type { PanelRoom } from "./request-panel.ts";

/** The upper panel for a classic: one instance, round by round, and its verdict. */
export function roundsPanel(state: DashboardState, classic: Classic, { columns, rowsMax }: PanelRoom): Panel {
  const { cluster, instances, cursor, turned } = state;
  const run = shownInstance(state);
  if (run === undefined) {
    const invitation = `No instance yet. Press s, and type ${promptFor(cluster)}`;
    return { title: [span("rounds", "strong")], lines: flowed([span(invitation)], columns) };
  }
  const verdict = flowed([span(verdictText(run), INSTANCE_TONES[run.verdict.kind])], columns);
  const room = Math.max(1, rowsMax - verdict.length);
  const picture = runLines(classic, run, columns, { rows: room });
  const parts = Math.ceil(picture.length / room);
  const part = ((turned % parts) + parts) % parts;
  const hint = parts > 1 ? `part ${part + 1} of ${parts}; PgDn: next` : instances.length > 1 && "←→ other instances";
  return {
    title: [span(`instance ${run.instance}${cursor === null ? "" : ` of ${instances.at(-1)?.instance}`}`, "strong")],
    remarks: hint ? [[span(hint, "dim")]] : [],
    lines: [...picture.slice(part * room, (part + 1) * room), ...verdict],
  };
}

/** The selected instance, or the oldest one that is still kept. */
function shownInstance({ instances, cursor }: DashboardState): InstanceRun | undefined {
  return instances.find(({ instance }) => cursor !== null && instance >= cursor) ?? instances.at(-1);
}

/** Returns null for a key that doesn't choose an instance. At the newest one, the page follows new ones again. */
export function instanceKey(state: DashboardState, press: Press): DashboardState | null {
  const { leftArrow, rightArrow, end, pageDown, pageUp } = press;
  if (pageDown || pageUp) return { ...state, turned: state.turned + (pageDown ? 1 : -1) };
  if (end) return { ...state, cursor: null };
  const shown = shownInstance(state);
  if (shown === undefined || !(leftArrow || rightArrow)) return null;
  const index = Math.max(0, state.instances.indexOf(shown) + (leftArrow ? -1 : 1));
  return { ...state, cursor: state.instances.slice(0, -1)[index]?.instance ?? null };
}
