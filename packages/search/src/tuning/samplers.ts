import { ANY, HIGH, LOW, RARE } from "./rates.ts";

/** crash-points.ts: short runs, which are repeated with a crash after one of their events. */
export const crashPoints = {
  requests: [2, 4, 6],
  /** With the larger ones, some executed batches are after the latest checkpoint. */
  checkpointIntervals: [1, 2, 4, 8],
  /** How often links lose a kind of message, and how often they clog. Both cause view changes and state transfers. */
  linkFaults: [0, 0, 2, 4],
  /** That a member is replaced, so that disks have the logs of two clusters. */
  replace: LOW,
  /** The crashes for each kind of event in one run. */
  perKind: 2,
  /** That a crash hits all replicas, that it is a power failure, and that one replica also loses some of its files. */
  hitsAll: HIGH,
  powerFailure: HIGH,
  lostFiles: ANY,
};

/** walk.ts: random runs of single steps. */
export const walks = {
  /** In a round, each replica can take one turn. */
  rounds: [8, 16, 24, 40],
  /** No timer fires in the last view. */
  views: [2, 3, 4],
  /** That a replica takes its turn. Slow replicas fall behind. */
  activity: [0.1, 0.5, 0.9, 1],
  /** That a message is lost, if it is one of those that the view's target can miss. */
  misses: ANY,
  /** That a view's target hears all votes while the others miss some, instead of the reverse. */
  targetHearsAll: ANY,
  /** That a replica times out although it has messages. */
  earlyTimeouts: LOW,
  /** That each of its timers then fires, and that old messages can arrive again. */
  fire: HIGH,
  repeat: LOW,
  /** That a replica restarts in its turn. */
  restarts: [0, RARE],
  /** That a replica is cut off just after it has said or executed something, and for how many rounds. */
  cuts: [0, LOW],
  cutRounds: [2, 4, 8, Number.POSITIVE_INFINITY],
  /** That the messages on their way to the others are then lost, too. */
  cutLosesAll: HIGH,
  /** That a liar's second twin also shows one of the protocol's behaviours. */
  behaviour: ANY,
  /** To check that the cluster recovers after the run. */
  recovery: 0.1,
};

/** long-outages.ts: replicas that are left many views behind. */
export const longOutages = {
  /** More than the 128 certificates or messages that the runtime keeps of one kind. */
  views: 140,
  timeoutMs: 40,
  /** No outage is tried that might have more messages than this. */
  messagesMax: 40_000,
  /** The length of an outage. The next one aims at `surplus` times the wanted views, because views often get slower. */
  timeouts: { first: 100, most: 50_000, growthMax: 16, surplus: 1.3 },
};

/** one-way-links.ts: after how many timeouts a replica's links break. After five, a leader has usually settled in. */
export const oneWayLinks = [
  { becomes: "deaf", timeouts: 5 },
  { becomes: "deaf", timeouts: 0 },
  { becomes: "mute", timeouts: 5 },
] as const;
