import { ANY, HIGH, LOW, RARE } from "./rates.js";
import type { Changes } from "./table.js";

/**
 * The numbers of a focused view: its main fault is a barrier, and the liars help with their votes. A long fork needs
 * several views in a row that get as far as a lock, and with all faults at once, few do (swarm testing).
 */
export const FOCUSED: Changes = {
  network: {
    barrier: HIGH,
    unheard: LOW,
    split: { first: 0.25, later: 0.03 },
    faultRates: [0],
    faultRatesInPartition: [0],
    lateArrival: 0.03,
    release: 1,
  },
  timers: { interrupt: 0, outOfOrder: 0, allButOne: RARE },
  liars: {
    sources: ["first", "second"],
    oneSourceEach: 1,
    eager: HIGH,
    hearsAll: 1,
    lateness: 0,
  },
  forgeries: { rates: [0, LOW], ofProposals: 0, talkative: 0 },
  restarts: { within: 0 },
  machines: {
    faultRates: [0],
    writes: [1_000],
    endsWithDecision: LOW,
    faultsByNumber: LOW,
    retransmission: 0,
    timeOut: { first: 0, later: 0.9 },
    requests: 1,
    requestCounts: [2],
    allPresent: ANY,
    copies: 0.9,
    forgeryRates: [0, 1, 1],
    disruptiveForgeries: ANY,
  },
};

/** The numbers of a view in which all replicas usually decide. With faults, few runs would get to a later height. */
export const UNDISTURBED: Changes = {
  ...FOCUSED,
  network: {
    split: { first: 0, later: 0 },
    isolate: 0,
    isolateAhead: 1,
    faultRatesInPartition: [0],
    faultRates: [0],
    lostAfterDecision: ["nothing"],
  },
};

/** The numbers for a protocol that keeps something outside of `remember()`. */
export const RESTARTING: Changes = {
  ...FOCUSED,
  forgeries: { ...FOCUSED.forgeries, replay: ANY },
  restarts: { within: HIGH, all: HIGH },
};

/** The numbers for binding each replica to the batch for which it has spoken. */
export const LOYAL: Changes = { spread: { loyal: 1, copies: HIGH, rounds: [1, 2, 3] } };

/** For machines, which have no variant for restarts. */
export const FOCUSED_WITH_RESTARTS: Changes = { ...FOCUSED, restarts: { within: LOW } };

const onlyPartitions = { faultRates: [0], lateArrival: 0, retransmission: 0, restart: 0, crash: 0 };

/** For machines: long forks need many views in a row that no link fault, late message or crash spoils. */
export const ONLY_PARTITIONS: Changes = { machines: onlyPartitions, restarts: { within: 0 } };
export const FOCUSED_PARTITIONS: Changes = {
  ...FOCUSED,
  machines: { ...FOCUSED.machines, ...onlyPartitions },
};
