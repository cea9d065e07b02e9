// All numbers from which the loop draws its faults and its load. Times are in milliseconds.

/** How often each fault is drawn, relative to the others. Most bugs of applications need a process to end. */
export const WEIGHTS = {
  kill: 5,
  /** No replica can help another one, and each dies at another point of the same block. */
  "kill-all": 2,
  "kill-at-height": 2,
  "kill-at-log": 1,
  /** A commit takes so little time that other kills seldom fall into it. */
  "kill-at-write": 4,
  /** With SIGTERM, which runs the code that shuts down. */
  restart: 2,
  pause: 3,
  partition: 5,
  "slow-link": 3,
  "lossy-link": 2,
  "slow-disk": 2,
  "power-failure": 2,
  wipe: 1,
  "state-sync": 1.5,
  upgrade: 3,
  /** It is rare because the checks ignore a liar for the rest of the run. */
  lie: 0.5,
  /** Each draw is a whole series of lies, which then takes about a third of a test. */
  "app-lie": 8,
  /** The application keeps what it has in memory, such as a block that it has executed but not committed. */
  "kill-engine": 4,
  "kill-app": 1,
  /** It is rare because it takes long. */
  outage: 0.7,
} as const;

/** A fault as `--faults` and the verdict name it. */
export type FaultName = keyof typeof WEIGHTS;
export const FAULT_NAMES = Object.keys(WEIGHTS) as readonly FaultName[];

/** The least and the greatest value. Small values are drawn more often. */
export type Span = readonly [number, number];

export const RATES = {
  /** A short run gives a short scenario, and a long one reaches snapshots and pruning. */
  episodesPerRun: [3, 12],
  /** More than fit into a scenario, so that the budget or the steps end such a run. */
  episodesPerLongRun: [1_000, 1_000],
  /** After this share of the budget, each new cluster lives on. */
  youngClusters: 0.25,
  /** After this share of the budget, a test that has had no `lie` yet causes one, on whatever cluster it has. */
  lieIsDue: 0.6,
  movesPerEpisode: [2, 7],
  /** A fault that has not come yet has so many times its weight, so that a short search tries most of them. */
  untried: 3,
  /** The share of episodes whose faults can hit any number of replicas. */
  beyondF: 0.7,
  /** The share of episodes that begin with the faults that need new blocks. After others, they often wait in vain. */
  sorted: 0.85,
  /** While f replicas stay down, the vote of each other one is needed. */
  stayDown: 0.5,
  /** Episodes without load have empty blocks. */
  idle: 0.1,
  /** The share of faults that stay until the episode ends, so that later ones add to them. */
  overlap: 0.4,
  /** The share of starts that a further kill interrupts. */
  killInRecovery: 0.25,
  /** The same for a state sync, which has more stages. */
  killInJoin: 0.6,
  /** The share of partitions that cut off a single replica. */
  isolation: 0.6,
  oneWay: 0.4,
  holdMs: [100, 4_000],
  gapMs: [0, 2_000],
  linkDelayMs: [20, 1_000],
  /** The share of messages that a lossy link drops, duplicates and reorders. */
  loss: 0.1,
  diskDelayMs: [10, 50],
  /** A slow disk needs a start. So the start after a kill at a write prepares the next such kill. */
  killsAtWrites: [2, 5],
  /** From the first answer of a tracked cluster until its power fails, and the longest wait for that answer. */
  trackedMs: [200, 3_000],
  answerMs: 10_000,
  /** The share of power failures that hit all replicas. Otherwise, the others still have what one has lost. */
  blackout: 0.7,
  /** Fewer matching lines or writes than this pass before a kill. Replacing one file safely takes three writes. */
  skips: { log: 3, write: 7 },
  /** If its moment has not come by then, a kill happens anyway. */
  momentMs: 4_000,
  momentInJoinMs: 12_000,
  /** The share of kills of one part that are aimed, on a slow disk. Others seldom fall between two calls of a block. */
  aimedAtPart: 0.7,
  /** The share of those that are aimed at a line. An engine prints lines between its calls of the application. */
  partAtLine: 0.75,
  /** The blocks that a replica misses in an outage. With fewer than the least, it counts only as a kill. */
  outageBlocks: [20, 1_000],
  /** An outage ends sooner after this long, or if no block comes for this long. */
  outageMs: 30_000,
  outageQuietMs: 6_000,
  /** The lies to the application in one episode. A check and a wipe after each one would take most of the time. */
  liesPerEpisode: [5, 9],
  /** The number of seeds for each variant of such a lie. */
  lieSeeds: 1_000,
  /** After so many draws in a row without a chance, a lie waits until all variants of the others were drawn. */
  missesOfLie: 2,
  /** A client rests between two requests, so that a check still covers all requests of its episode. */
  restMs: [20, 600],
  /** The share of operations about which another replica is asked first. */
  query: 0.2,
  /** The share of operations that write one of a few keys again. */
  hotKey: 0.6,
  hotKeys: 8,
  coldKeys: 2_000,
  /** The shares of unusual values. All others are numbers that seldom repeat. */
  emptyValue: 0.05,
  smallValue: 0.1,
  longValue: 0.1,
  longValueLength: [20, 2_000],
} as const;
