import { verdictText } from "@bft/cluster/classic/words";
import type { InstanceRun } from "@bft/observe";
import { Box } from "ink";
import { INSTANCE_TONES } from "../../terminal/instance.js";
import { paragraph, span } from "../../terminal/line.js";
import { runLines } from "../../terminal/rounds.js";
import { classicOf, type DashboardState, type Press } from "../state.js";
import { promptFor } from "../typing.js";
import { Events, replicaStrip } from "./overview.js";
import { Heading, type Height, Rows, remarks, Scrolled, section } from "./parts.js";

/** The only page for a classic. The newest event always has a row, because it answers the user's keys. */
export const RoundsPage = section<Height>((state, { rows }) => {
  const { cluster, size, instances, cursor } = state;
  const classic = classicOf(cluster.facts);
  if (classic === null) return null;
  const run = shownInstance(state);
  const replicas = replicaStrip(state);
  const verdict = run === undefined ? [] : paragraph(verdictText(run), size.columns, INSTANCE_TONES[run.verdict.kind]);
  const room = Math.max(1, rows - replicas.length - verdict.length - 2);
  const invitation = [[], ...remarks([`No instance yet. Press s, and type ${promptFor(cluster)}`], size.columns), []];
  const picture = run === undefined ? invitation : runLines(classic, run, size.columns, { rows: room });
  const height = Math.min(room, picture.length);
  const title =
    run === undefined ? "rounds" : `instance ${run.instance}${cursor === null ? "" : ` of ${instances.at(-1)?.instance}`}`;
  return (
    <>
      <Rows of={replicas} />
      <Heading
        left={[span("── ", "dim"), span(`${title} `, "strong")]}
        right={instances.length > 1 ? " ←→ other instances ──" : ""}
      />
      <Box flexDirection="column" height={height} flexShrink={0}>
        {picture.length > room ? (
          <Scrolled>
            <Rows of={picture} />
          </Scrolled>
        ) : (
          <Rows of={picture} />
        )}
      </Box>
      <Rows of={verdict} />
      <Events rows={room - height + 1} />
    </>
  );
});

/** The selected instance, or the oldest one that is still kept. */
function shownInstance({ instances, cursor }: DashboardState): InstanceRun | undefined {
  return instances.find(({ instance }) => cursor !== null && instance >= cursor) ?? instances.at(-1);
}

/** Returns null for a key that doesn't choose an instance. At the newest one, the page follows new ones again. */
export function instanceKey(state: DashboardState, { leftArrow, rightArrow, end }: Press): DashboardState | null {
  if (end) return { ...state, cursor: null };
  const shown = shownInstance(state);
  if (shown === undefined || !(leftArrow || rightArrow)) return null;
  const index = Math.max(0, state.instances.indexOf(shown) + (leftArrow ? -1 : 1));
  return { ...state, cursor: state.instances.slice(0, -1)[index]?.instance ?? null };
}
