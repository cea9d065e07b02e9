// In a *livelock*, the replicas change views for ever, although the network is timely. The liars then have little room:
// they can lie, and choose the order of messages that arrive in time.
//
// This adversary treats each timely view as a *game*, which it wins if nobody executes. It takes back each view that it
// loses, and tries the moves that have won in the next view again. Once its moves repeat for two *periods* of the
// leaders' order, they are a *loop*, which the simulator plays on for many views. ../timely has the moves.
import { viewsMaxOf } from "@bft/sim";
import type { Finding } from "../../../driver/finding.ts";
import type { Snapshot } from "../cluster.ts";
import { confirmLoop, confirmOnSmallest, loopScriptOf } from "../confirm.ts";
import { cellOf } from "../features.ts";
import { Game, type Played } from "../timely/game.ts";
import { type Loop, loopIn, movesOf } from "../timely/loop.ts";
import { afterGst, failedLeadersIn } from "../timely/synchrony.ts";
import { afterFirstWithholding, votesBlindly } from "../timely/withholder.ts";
import { type AdversaryFactory, type Arena, isOrdinary, isTimely, type PlainTry } from "./adversary.ts";
import { awaitsDecision, checkRecovery, drawCrashed, withRequests } from "./recovery.ts";

/** A longer run has had its chance to repeat itself, and is too expensive for the archive. */
const PERIODS_KEPT = 4;

export const game: AdversaryFactory = (arena) => {
  if (!arena.allowed.checksLiveness) return null;
  return {
    name: "game",
    shares: arena.tuning.adversaries.game,
    applies: (state) => isTimely(state) || isOrdinary(state),
    play(state, attempt) {
      const isNewRun = state.history === null && !isTimely(state);
      return isNewRun ? spoilFromStart(state, attempt, arena) : spoil(state, attempt, arena);
    },
  };
};

/** Many loops need no faults before GST. */
function spoilFromStart(from: Snapshot, attempt: PlainTry, arena: Arena): Finding | null {
  const start = withRequests(from, attempt);
  if (start === null) return null;
  // If replicas vote for a digest whose batch nobody has, the first leader can stall them at once.
  const withholds = votesBlindly(from.roles.setting) && attempt.random.chance(attempt.tuning().timely.withholdsAtOnce);
  const deceived = withholds ? afterFirstWithholding(start) : null;
  return deceived === null ? spoil(start, attempt, arena) : checkRecovery(deceived, attempt, arena, []);
}

/** Plays against the next decision, view after view. The network becomes timely first, if it isn't yet. */
function spoil(from: Snapshot, attempt: PlainTry, arena: Arena): Finding | null {
  if (!isTimely(from) && !awaitsDecision(from)) return null;
  const start = isTimely(from) ? from : afterGst(from, drawCrashed(from.roles, attempt, arena));
  const views = new Game(attempt, start);
  const { period } = views;
  for (let played = views.explore(start); played !== null; played = views.repeat(played.next)) {
    const { next } = played;
    const isWon = played.ending === "failed";
    if (!isWon) return afterEnding(played, attempt, arena);
    const broken = arena.judge.invariants(attempt, next);
    if (broken !== null) return broken;
    const loop = loopIn(next, period);
    if (loop !== null || isBeyondPatience(next)) return suspectLivelock({ end: next, loop, period }, attempt, arena);
    if (viewsSinceGst(next) <= PERIODS_KEPT * period) attempt.stalled(next, failedLeadersIn(next), cellOf(next));
  }
  return null;
}

function afterEnding({ next, ending }: Played, attempt: PlainTry, arena: Arena): Finding | null {
  const { judge } = arena;
  if (ending === "fork" || ending === "broke") return judge.ending(attempt, ending, next);
  return judge.invariants(attempt, next) ?? checkRecovery(next, attempt, arena, next.synchrony?.down);
}

type Livelock = Readonly<{ end: Snapshot; loop: Loop | null; period: number }>;

/** A dead end is the simpler finding, so it is looked for first. Without a loop, the script has each view's moves. */
function suspectLivelock({ end, loop, period }: Livelock, attempt: PlainTry, arena: Arena): Finding | null {
  const script = () => loopScriptOf(end, loop?.moves ?? movesOf(end).flat());
  const confirm = () => (loop === null ? confirmOnSmallest(script()) : confirmLoop(end, loop, period));
  const deadEnd = checkRecovery(end, attempt, arena, end.synchrony?.down);
  return deadEnd ?? arena.judge.suspect(attempt, "livelock", end, confirm, { script });
}

function viewsSinceGst({ synchrony }: Snapshot): number {
  return synchrony?.plays.length ?? 0;
}

/** Whether the simulator would call the run a stall even without a loop. */
function isBeyondPatience(state: Snapshot): boolean {
  const { protocol, replicas } = state.roles.setting.plan;
  return viewsSinceGst(state) > viewsMaxOf(protocol, replicas) + replicas;
}
