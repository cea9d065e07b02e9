import { capital, groupBy, listed, plural, range, truthy } from "@bft/core";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { draft, type LeaderLoop, WEIGHTS } from "../drafts.ts";
import type { Locks } from "../locks.ts";
import { countText, type ReportNames } from "../names.ts";
import { absentOf, type StallSection } from "./at-rest.ts";
import { departuresIn, skipsOf, withDeparture } from "./departures.ts";
import type { Lap } from "./lasso.ts";
import { likenessOf, likenessText } from "./loop.ts";
import { movesIn } from "./moves.ts";
import { failuresIn, streakOf, turnOf } from "./turn.ts";
import { type HeldLock, wayInText } from "./way-in.ts";

/** A loop through several views: the way in, one turn with the adversary's moves, and what is the same afterwards. */
export function lapOf(slice: TraceSlice, names: ReportNames, locks: Locks, core: readonly number[], lap: Lap): StallSection {
  const { first, next, turns } = lap;
  const likeness = likenessOf(names, locks, core, first, next - first);
  const loop: LeaderLoop = { core, views: range(next - first, first), next, likeness: likeness === "split" ? null : likeness };
  const same =
    likenessText(slice, names, locks, loop) ??
    `${capital(names.view(next))} begins like ${names.view(first)}: the replicas remember the same, apart from ${overlookedText(slice, core, lap)}.`;
  const departures = departuresIn(slice, loop);
  const moves = [...movesIn(slice, names, lap), ...skipsOf(slice, names, departures)];
  const held = core.flatMap((replica) => heldBy(slice, names, locks, replica, first));
  const wayIn = wayInText(slice, names, held);
  const inTurn = [...turnOf(slice, names, locks, loop), ...moves].sort((a, b) => a.view - b.view);
  const drawn = [draft(wayIn, "plain", WEIGHTS.vital, 0), ...inTurn, draft(same, "fatal", WEIGHTS.vital, slice.end)];
  const count = `The run has ${countText(turns)} such turns in a row.`;
  const drafts = truthy([
    ...drawn.map((each) => ({ ...each, isDrawn: true as const })),
    absentOf(slice, core, false),
    streakOf(slice, names),
    draft(count, "fatal", WEIGHTS.vital, slice.end),
  ]);
  const questions = withDeparture(slice, names, departures, failuresIn(slice, names, loop));
  const views = held.map(({ setIn }) => setIn);
  return { drafts, views, loop, turn: { wayIn, steps: moves, same }, questions };
}

/** What the judge overlooks when it compares two memories (sim/src/run/stalls/loop.ts), as far as that differs here. */
function overlookedText(slice: TraceSlice, core: readonly number[], { first, next }: Lap): string {
  const [before, after] = [first, next].map((view) => {
    const memories = core.map((id) => slice.index.memoryAt(id, (slice.leaving(id, view - 1)?.tick ?? slice.end + 1) - 1));
    return contentsOf(memories);
  }) as [Contents, Contents];
  const hasNewHashes = [...after.hashes].some((hash) => !before.hashes.has(hash));
  const parts = [
    `the numbers of ${plural(slice.protocol.words.view)}`,
    hasNewHashes && "new batches or hashes",
    after.items > before.items && "longer lists",
  ];
  return listed(truthy(parts));
}

type Contents = Readonly<{ hashes: ReadonlySet<string>; items: number }>;

function contentsOf(memories: unknown): Contents {
  const contents = { hashes: new Set<string>(), items: 0 };
  JSON.stringify(memories, (field, value: unknown) => {
    if (typeof value === "string" && /^[0-9a-f]{64}$/.test(value)) contents.hashes.add(value);
    if (field === "votes" || field === "commands" || ArrayBuffer.isView(value)) return null;
    if (Array.isArray(value)) contents.items += value.length;
    return value;
  });
  return contents;
}

/** Of the fields that name the same batch, this takes a lock, or else the last one. */
function heldBy(slice: TraceSlice, names: ReportNames, locks: Locks, replica: number, view: number): readonly HeldLock[] {
  const until = slice.leaving(replica, view - 1)?.tick ?? slice.end + 1;
  return [...groupBy(names.claimsIn(locks.before(replica, view)), ({ digest }) => digest).values()].flatMap((all) => {
    const claim = all.find(({ name }) => /lock/i.test(name)) ?? all.at(-1);
    const change = claim && slice.changesOf(replica, claim.name).findLast(({ tick }) => tick < until);
    if (claim === undefined || change === undefined) return [];
    const vote = slice.sentBy(replica).find(({ tick, phase }) => tick === change.tick && phase !== null);
    return { replica, claim, setIn: vote?.view ?? slice.viewAt(change.tick, [replica]), tick: change.tick };
  });
}
