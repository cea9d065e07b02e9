import { ANY, HIGH, LOW } from "./rates.ts";
import type { Changes } from "./table.ts";

/**
 * The numbers of a focused view: its main fault is a barrier, and the liars help with their votes. A long fork needs
 * several views in a row that get as far as a lock, and with all faults at once, few do (swarm testing).
 */
export const FOCUSED: Changes = {
  network: { barrier: HIGH },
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

/** The numbers for a DAG that keeps something outside of `remember()`. */
export const RESTARTING: Changes = { restarts: { within: HIGH, all: HIGH } };

/** For machines, which have no variant for restarts. */
export const FOCUSED_WITH_RESTARTS: Changes = { ...FOCUSED, restarts: { within: LOW } };

const onlyPartitions = { faultRates: [0], lateArrival: 0, retransmission: 0, restart: 0, crash: 0 };

/** For machines: long forks need many views in a row that no link fault, late message or crash spoils. */
export const ONLY_PARTITIONS: Changes = { machines: onlyPartitions, restarts: { within: 0 } };
export const FOCUSED_PARTITIONS: Changes = {
  ...FOCUSED,
  machines: { ...FOCUSED.machines, ...onlyPartitions },
};

/** The numbers of a swing that brings about the decision of the favourite. */
export const SUPPORTING: Changes = { overturn: { swings: { support: 1 } } };

/** The numbers of a swing that tests whether a restart erases a timeout. */
export const WITH_LATECOMERS: Changes = { overturn: { impatient: 1, hasLatecomers: true } };
