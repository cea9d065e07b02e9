import { type Changes, TUNING, type Tuning } from "./tuning.js";

const NEVER = { share: 0, from: 0 };

function withoutSearch(...searches: readonly (keyof Tuning["portfolio"]["oneFile"])[]): (tuning: Tuning) => Changes {
  const shares = Object.fromEntries(searches.map((search) => [search, 0]));
  return ({ portfolio: { oneFile, machines } }) => ({
    portfolio: { oneFile: { ...oneFile, ...shares }, machines: { ...machines, ...shares } },
  });
}

const allOnes = <T extends object>(weights: T) => Object.fromEntries(Object.keys(weights).map((name) => [name, 1])) as T;

/**
 * The ideas of the search, each with the numbers that switch it off. README.md says why each should help, and
 * `npm run yardstick -- --without <idea>` measures whether it does.
 */
export const IDEAS = {
  "fork-score": ({ score, machines }) => ({
    score: { ...allOnes(score), doubt: 0 },
    machines: { score: allOnes(machines.score) },
  }),
  "focused-views": () => ({ tries: { focus: 0 }, machines: { focus: 0 } }),
  lookahead: () => ({ lookahead: { rate: 0 } }),
  "link-faults": () => ({ network: { faultRates: [0], faultRatesInPartition: [0] }, machines: { faultRates: [0] } }),
  partitions: () => ({ network: { split: { first: 0, later: 0 }, isolate: 0 }, machines: { allPresent: 1 } }),
  "lone-decision": () => ({
    network: { isolateAhead: 0, lostAfterDecision: ["nothing"], firstReceiver: 0 },
    machines: { isolateAhead: 0, endsWithDecision: 0, firstReceiver: 0 },
  }),
  "late-messages": () => ({ network: { delay: 0, lateArrival: 0 }, machines: { lateArrival: 0 } }),
  "skewed-timers": () => ({
    timers: { onlyOne: { withLiars: 0, withoutLiars: 0 }, allButOne: 0, shortestFirst: 1, outOfOrder: 0 },
    machines: { aloneTimeout: 0 },
  }),
  crashes: () => ({ timers: { restart: 0, restartAll: 0 }, machines: { restart: 0, crash: 0, loseDisk: 0 } }),
  "corrupt-twins": () => ({
    liars: { imitate: { inStep: 0, outOfStep: 0 }, forget: 0, substitute: 0, hearsAll: 1 },
    machines: { behaviour: 0 },
  }),
  "copied-votes": () => ({
    liars: { sources: ["first", "first", "second", "second", "none"], eager: 0 },
    machines: { copies: 0 },
  }),
  forgeries: () => ({ forgeries: { rates: [0], ofProposals: 0, talkative: 0 }, machines: { forgeryRates: [0] } }),
  "timely-adversary": () => ({
    tries: { synchronous: 0 },
    liars: { lateness: { asynchronous: [0], synchronous: [0] } },
    machines: { synchronous: 0 },
  }),
  "timer-attacks": (tuning) => ({ ...withoutSearch("slowLinks")(tuning), tries: { postpone: 0, hurry: 0 } }),
  "larger-clusters": ({ machines }) => ({
    variants: { spareReplicas: NEVER, twoLiars: NEVER },
    machines: { variants: { ...machines.variants, larger: 0 } },
  }),
  "later-heights": ({ machines }) => ({
    variants: { pipelined: NEVER, secondHeight: NEVER },
    machines: { variants: { ...machines.variants, checkpoints: 0 } },
  }),
  "single-steps": withoutSearch("singleSteps"),
  "random-plans": withoutSearch("randomPlans", "mixedPlans", "crashPoints"),
} satisfies Record<string, (tuning: Tuning) => Changes>;

/** The name of one of the `IDEAS`. */
export type Idea = keyof typeof IDEAS;

/** @param style other numbers for some views. They can't switch an idea on again. */
export function tuningWithout(ideas: readonly Idea[] = [], style: Changes = {}): Tuning {
  return ideas.reduce((tuning, idea) => changed(tuning, IDEAS[idea](tuning)), changed(TUNING, style));
}

function changed(tuning: Tuning, changes: Changes): Tuning {
  const groups = Object.entries(changes).map(([group, numbers]) => [group, { ...tuning[group as keyof Tuning], ...numbers }]);
  return { ...tuning, ...Object.fromEntries(groups) };
}
