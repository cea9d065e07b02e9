import { objectOf } from "@bft/core";
import { type Changes, TABLE } from "./table.js";

/** The numbers that switch an idea off. The compiler asks for each target; an empty group means that it has none. */
type Switch = Changes & Required<Pick<Changes, "machines" | "dag" | "programs">>;

const NO_OTHERS = { machines: {}, dag: {}, programs: {} };

const allOnes = (weights: object) => objectOf(Object.keys(weights), () => 1);

/**
 * The ideas of the search. README.md says why each should help, and `npm run bench:search -- --without <idea>` measures
 * whether it does.
 */
export const IDEAS = {
  // `Swarm` then takes the middle of each range.
  "drawn-rates": NO_OTHERS,
  "fork-score": {
    score: { ...allOnes(TABLE.score), doubt: 0 },
    machines: { score: allOnes(TABLE.machines.score) },
    dag: { score: { loneCommit: 1, undecidedMax: 0 } },
    programs: { weights: allOnes(TABLE.programs.weights) },
  },
  "focused-views": {
    tries: { focus: 0 },
    machines: { focus: 0 },
    dag: { endings: { outcast: 0 } },
    programs: { setting: { focus: [1] } },
  },
  endings: { ...NO_OTHERS, dag: { aims: { bivalence: 0 } } },
  overturn: { ...NO_OTHERS, overturn: { rate: 0, rewoundViews: 0, swings: { rate: 0, ofNewRun: 0 } } },
  swings: { ...NO_OTHERS, overturn: { swings: { rate: 0, ofNewRun: 0 } } },
  "false-memory": { ...NO_OTHERS, overturn: { falseMemories: [0] }, liars: { falseMemory: 0 } },
  "link-faults": {
    network: { faultRates: [0], faultRatesInPartition: [0] },
    machines: { faultRates: [0] },
    dag: { network: { allKindsLate: 0, stopsListening: 0 } },
    programs: { setting: { noise: [0] } },
  },
  partitions: {
    network: { split: { first: 0, later: 0 }, isolate: 0 },
    machines: { allPresent: 1 },
    dag: { network: { partition: 0 } },
    programs: { round: { voices: { split: 0 }, leaderVoices: { split: 0 }, split: { twinLeader: 0, correctLeader: 0 } } },
  },
  "lone-decision": {
    network: { isolateAhead: 0, lostAfterDecision: ["nothing"], firstReceiver: 0 },
    machines: { endsWithDecision: 0 },
    dag: { network: { loner: 0, isolation: 0 } },
    programs: { round: { muteDecider: 0 } },
  },
  "late-messages": {
    network: { delay: 0, lateArrival: 0 },
    machines: { lateArrival: 0 },
    dag: { network: { sleeper: 0, latestFirst: 0 } },
    programs: { setting: { late: [0] }, moves: { oldVotes: 0, mixedRounds: 0 } },
  },
  "skewed-timers": {
    timers: { onlyOne: { withLiars: 0, withoutLiars: 0 }, allButOne: 0, shortestFirst: 1, outOfOrder: 0 },
    machines: { aloneTimeout: 0 },
    dag: {},
    programs: { round: { laggard: 0 }, moves: { earlyTimeout: 0 } },
  },
  crashes: {
    restarts: { between: 0, within: 0 },
    variants: { restarting: 0 },
    machines: { restart: 0, crash: 0, loseDisk: 0 },
    dag: {},
    programs: { setting: { restarts: [0] }, runs: { brief: { faults: [{ lies: 1, restarts: 0 }] } } },
  },
  "corrupt-twins": {
    ...NO_OTHERS,
    liars: { imitate: { inStep: 0, outOfStep: 0 }, falseMemory: 0, hearsAll: 1 },
    machines: { behaviour: 0 },
  },
  "copied-votes": {
    liars: { sources: ["first", "first", "second", "second", "none"], eager: 0 },
    machines: { copies: 0 },
    dag: { liars: { copies: 0 } },
    programs: {},
  },
  forgeries: {
    forgeries: { rates: [0], ofProposals: 0, talkative: 0 },
    overturn: { forgeries: [0], hideOnlyBatch: 0 },
    machines: { forgeryRates: [0] },
    dag: { liars: { forges: 0, relinks: 0, relinksIfTempted: 0 } },
    programs: {
      setting: { lies: [0] },
      moves: { challenge: 0 },
      runs: { brief: { faults: [{ lies: 0, restarts: 1, aimedRestarts: 0 }] } },
    },
  },
  "timely-adversary": {
    tries: { synchronous: 0, livelocks: 0 },
    variants: { livelocksOfTwo: 0 },
    liars: { lateness: 0 },
    machines: { synchronous: 0 },
    dag: { aims: { livelock: 0 } },
    programs: {},
  },
  "timer-attacks": {
    ...NO_OTHERS,
    portfolio: { slowLinks: [] },
    timely: { darings: TABLE.timely.darings.slice(0, 3), openings: [] },
  },
  spreading: {
    ...NO_OTHERS,
    tries: { cuts: { rate: 0 } },
    variants: { deadEnds: 0 },
    spread: { ofKnown: 0, afterViews: 0, contests: { times: 0 } },
  },
  "larger-clusters": {
    variants: { spareReplicas: 0, twoLiars: 0, livelocksOfTwo: 0 },
    machines: { variants: { larger: 0 } },
    dag: { variants: { spareReplicas: 0, twoLiars: 0 } },
    programs: { setting: { larger: 0 } },
  },
  "later-heights": {
    variants: { pipelined: 0, secondHeight: 0 },
    machines: { variants: { checkpoints: 0 } },
    dag: {},
    programs: { setting: { calmDecisions: [0] } },
  },
  "single-steps": { ...NO_OTHERS, portfolio: { singleSteps: 0 } },
  "random-plans": { ...NO_OTHERS, portfolio: { wholeRuns: { oneFile: 0, machines: 0 } } },
} satisfies Record<string, Switch>;

/** The name of one of the `IDEAS`. */
export type Idea = keyof typeof IDEAS;
