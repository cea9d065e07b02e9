import { objectOf } from "@bft/core";
import { type Changes, TABLE } from "./table.ts";

/** The numbers that switch an idea off. The compiler asks for each target; an empty group means that it has none. */
type Switch = Changes & Required<Pick<Changes, "machines" | "dag" | "programs">>;

const NO_OTHERS = { machines: {}, dag: {}, programs: {} };
const OFF = { beginning: 0, dangerous: 0, rare: 0, decided: 0, stalled: 0 };
const FROM_START = { beginning: 3, dangerous: 0, rare: 0 };

const allOnes = (weights: object) => objectOf(Object.keys(weights), () => 1);

/**
 * The ideas of the search. README.md says why each should help, and `npm run bench -- search --without <idea>` measures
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
    machines: { focus: 0 },
    dag: { endings: { outcast: 0 } },
    programs: { setting: { focus: [1] } },
  },
  endings: { ...NO_OTHERS, dag: { aims: { bivalence: 0 } } },
  "small-steps": { ...NO_OTHERS, adversaries: { smallSteps: OFF, falseFields: { rare: 0 } } },
  "shared-archive": {
    ...NO_OTHERS,
    adversaries: { smallSteps: FROM_START, swings: FROM_START, game: FROM_START, falseFields: { rare: 0 } },
  },
  "time-follows-yield": { ...NO_OTHERS, yields: { afterRecord: 1, least: 1 } },
  overturn: {
    ...NO_OTHERS,
    adversaries: { swings: OFF, overturn: OFF, falseFields: { decided: 0 } },
    overturn: { rewoundViews: 0 },
  },
  swings: { ...NO_OTHERS, adversaries: { swings: OFF } },
  latecomers: { ...NO_OTHERS, overturn: { hasLatecomers: false } },
  "false-memory": { ...NO_OTHERS, overturn: { falseMemories: [0] }, liars: { falseMemory: 0 } },
  "link-faults": {
    smallSteps: { splits: [[]] },
    machines: { faultRates: [0] },
    dag: { network: { allKindsLate: 0, stopsListening: 0 } },
    programs: { setting: { noise: [0] } },
  },
  partitions: {
    smallSteps: { cutOff: 0 },
    machines: { allPresent: 1 },
    dag: { network: { partition: 0 } },
    programs: { round: { voices: { split: 0 }, leaderVoices: { split: 0 }, split: { twinLeader: 0, correctLeader: 0 } } },
  },
  "lone-decision": {
    network: { isolateAhead: 0, firstReceiver: 0 },
    machines: { endsWithDecision: 0 },
    dag: { network: { loner: 0, isolation: 0 } },
    programs: { round: { muteDecider: 0 } },
  },
  "late-messages": {
    network: { delay: 0 },
    smallSteps: { pastTopic: 0 },
    machines: { lateArrival: 0 },
    dag: { network: { sleeper: 0, latestFirst: 0 } },
    programs: { setting: { late: [0] }, moves: { oldVotes: 0, mixedRounds: 0 } },
  },
  "skewed-timers": {
    smallSteps: { detours: ["missed topic", "lie"] },
    machines: { aloneTimeout: 0 },
    dag: {},
    programs: { round: { laggard: 0 }, moves: { earlyTimeout: 0 } },
  },
  crashes: {
    restarts: { between: 0, within: 0, interrupt: { tries: 0 } },
    smallSteps: { restart: { usually: 0 } },
    variants: { restarting: 0 },
    machines: { restart: 0, crash: 0, loseDisk: 0 },
    dag: {},
    programs: { setting: { restarts: [0] }, runs: { brief: { faults: [{ lies: 1, restarts: 0 }] } } },
  },
  "corrupt-twins": {
    ...NO_OTHERS,
    liars: { falseMemory: 0 },
    machines: { behaviour: 0 },
  },
  "copied-votes": {
    machines: { copies: 0 },
    dag: { liars: { copies: 0 } },
    programs: {},
  },
  "false-fields": { ...NO_OTHERS, adversaries: { falseFields: OFF }, falseFields: { extraSweeps: 0 } },
  forgeries: {
    adversaries: { falseFields: OFF },
    falseFields: { extraSweeps: 0 },
    smallSteps: { forgery: 0, lies: 0 },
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
    adversaries: { game: OFF },
    machines: { synchronous: 0 },
    dag: { aims: { livelock: 0 } },
    programs: {},
  },
  "timer-attacks": {
    ...NO_OTHERS,
    portfolio: { slowLinks: [] },
    timely: { darings: TABLE.timely.darings.slice(0, 3), openings: [] },
  },
  "larger-clusters": {
    variants: { spareReplicas: 0, twoLiars: 0 },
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
