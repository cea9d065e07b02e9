import { runInNewContext } from "node:vm";
import { systemCode } from "@bft/basics/errors";
import { exact } from "@bft/basics/format";
import { Random } from "@bft/basics/random";
import { getOrCreate, range } from "@bft/core";
import { type Classic, type ClassicSize, hasInput, MAX_TOLD, play, timingOf } from "@bft/core/classics";

// A classic doesn't declare what it costs. So a trial without liars counts its messages, and ends at the first limit.

/** What a size is for: single instances, or a search, which needs thousands of them. */
type Purpose = "run" | "search";

/** The time of a round grows with the square of what one replica tells in it. */
const TOLD_MAX: Readonly<Record<Purpose, number>> = { run: MAX_TOLD, search: 256 };
const MESSAGES_MAX = 100_000;
/** Even a message for each path through the replicas is cheap in a smaller cluster. */
const REPLICAS_MIN = 7;
/** Ends the trial of rules that compute a lot, or loop. */
const TRIAL_MS = 3_000;

const OUTLOOKS: Readonly<Record<Purpose, string>> = {
  run: "an instance might not finish",
  search: "the search might not finish enough runs",
};

class TooLarge extends Error {}

/** Null if nothing suggests that the size is too large. */
export function sizeWarning(classic: Classic, size: ClassicSize, purpose: Purpose, trialMs = TRIAL_MS): string | null {
  const { replicas, faults } = size;
  const why = replicas < REPLICAS_MIN ? null : whyTooLarge(classic, size, TOLD_MAX[purpose], trialMs);
  return (
    why &&
    `warning: with ${replicas} replicas and f = ${faults}, ${why}, so ${OUTLOOKS[purpose]}; use a lower f, or fewer replicas`
  );
}

function whyTooLarge(classic: Classic, { replicas, faults }: ClassicSize, toldMax: number, trialMs: number): string | null {
  const inputs = range(replicas).map((id) => (hasInput(classic.problem, id) ? (classic.values[id % 2] ?? null) : null));
  const attack = { replicas, faults, inputs, liars: [], script: [], missed: [], coins: [], lastRound: null };
  const trial = () => play(limited(classic, toldMax), attack);
  const before = process.cpuUsage();
  try {
    runInNewContext("trial()", { trial }, { timeout: trialMs });
    return null;
  } catch (error) {
    if (error instanceof TooLarge) return error.message;
    // The command itself reports mistakes in the rules. A busy computer says nothing about the size.
    const hasComputed = process.cpuUsage(before).user / 1000 > trialMs / 2;
    const isSlow = systemCode(error) === "ERR_SCRIPT_EXECUTION_TIMEOUT" && hasComputed;
    return isSlow ? `a trial without liars took more than ${trialMs / 1000} s` : null;
  }
}

/** Returns the classic with fair coins, and with a `tell` that throws TooLarge. */
function limited(classic: Classic, toldMax: number): Classic {
  const hasRounds = timingOf(classic) !== "no rounds";
  const toldSoFar = new Map<number, Set<string>>();
  const random = new Random(1);
  let messages = 0;
  return {
    ...classic,
    start(replica) {
      // `start` runs before each step. Without rounds, a step can repeat what earlier ones have told.
      const told = hasRounds ? new Set<string>() : getOrCreate(toldSoFar, replica.id, () => new Set<string>());
      return classic.start({
        ...replica,
        tell(message, to) {
          const key = JSON.stringify([message, to]);
          if (!told.has(key)) messages += to === undefined ? replica.replicas - 1 : 1;
          told.add(key);
          if (told.size > toldMax)
            throw new TooLarge(`one replica sends more than ${exact(toldMax)} messages${hasRounds ? " in a round" : ""}`);
          if (messages > MESSAGES_MAX)
            throw new TooLarge(`a trial without liars needed more than ${exact(MESSAGES_MAX)} messages`);
          replica.tell(message, to);
        },
        coin() {
          // Unless `play` sees the toss, it takes a repeated phase for a loop.
          replica.coin();
          return random.pick(classic.values);
        },
      });
    },
  };
}
