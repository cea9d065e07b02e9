import { capital, groupBy, range, truthy } from "@bft/core";
import { draft, type Loop, WEIGHTS } from "../drafts.js";
import type { Locks } from "../locks.js";
import { countText, type Names } from "../names.js";
import type { Plot } from "../plot.js";
import { absentOf, type Part } from "./at-rest.js";
import { departuresIn, skipsOf, withDeparture } from "./departures.js";
import type { Lap } from "./lasso.js";
import { likenessOf, likenessText } from "./loop.js";
import { movesIn } from "./moves.js";
import { failuresIn, streakOf, turnOf } from "./turn.js";
import { type Held, wayInText } from "./way-in.js";

/** A loop through several views: the way in, one turn with the adversary's moves, and what is the same afterwards. */
export function lapOf(plot: Plot, names: Names, locks: Locks, core: readonly number[], lap: Lap): Part {
  const { first, next, turns } = lap;
  const likeness = likenessOf(names, locks, core, first, next - first);
  const loop: Loop = { core, views: range(next - first, first), next, likeness: likeness === "split" ? null : likeness };
  const { view } = plot.protocol.words;
  const same =
    likenessText(plot, names, locks, loop) ??
    `${capital(names.view(next))} begins like ${names.view(first)}: the replicas remember the same, apart from the numbers of ${view}s.`;
  const departures = departuresIn(plot, loop);
  const moves = [...movesIn(plot, names, lap), ...skipsOf(plot, names, departures)];
  const held = core.flatMap((replica) => heldBy(plot, names, locks, replica, first));
  const wayIn = wayInText(plot, names, held);
  const inTurn = [...turnOf(plot, names, locks, loop), ...moves].sort((a, b) => a.view - b.view);
  const drawn = [draft(wayIn, "plain", WEIGHTS.vital, 0), ...inTurn, draft(same, "fatal", WEIGHTS.vital, plot.end)];
  const count = `The run has ${countText(turns)} such turns in a row.`;
  const drafts = truthy([
    ...drawn.map((each) => ({ ...each, isDrawn: true as const })),
    absentOf(plot, core, false),
    streakOf(plot),
    draft(count, "fatal", WEIGHTS.vital, plot.end),
  ]);
  const asked = withDeparture(plot, names, departures, failuresIn(plot, names, loop));
  const questions = asked.map((question) => ({ ...question, isDirect: true }));
  const views = held.map(({ setIn }) => setIn);
  return { drafts, views, loop, turn: { wayIn, steps: moves, same }, questions };
}

/** Of the fields that name the same batch, this takes a lock, or else the last one. */
function heldBy(plot: Plot, names: Names, locks: Locks, replica: number, view: number): readonly Held[] {
  const until = plot.leaving(replica, view - 1)?.tick ?? plot.end + 1;
  return [...groupBy(names.claimsIn(locks.before(replica, view)), ({ digest }) => digest).values()].flatMap((all) => {
    const claim = all.find(({ name }) => /lock/i.test(name)) ?? all.at(-1);
    const change = claim && plot.changesOf(replica, claim.name).findLast(({ tick }) => tick < until);
    if (claim === undefined || change === undefined) return [];
    const vote = plot.sentBy(replica).find(({ tick, phase }) => tick === change.tick && phase !== null);
    return { replica, claim, setIn: vote?.view ?? plot.viewAt(change.tick, [replica]), tick: change.tick };
  });
}
