import type { Lie, Message } from "../../../lies/src/lie-interface.ts";

/** A run that shows a flaw. It is a fixed script, so it doesn't depend on any search. */
export interface Proof {
  /** The script of a transcript. Messages take 1 ms, and the first view lasts 250 or 500 ms. */
  readonly script: string;
  readonly replicas?: number;
  readonly twin?: number;
  /** Replica 0 tells this lie. */
  readonly lie?: () => Lie;
}

/** `a` reaches the replicas before `b` does. So a leader proposes `b` only if client 0 is cut off from it. */
const REQUESTS = `
  0 ms  client 0 submits "set x a"
  10 ms  client 1 submits "set x b"`;

/** Two correct replicas execute different batches. */
export const FORKS: Readonly<Record<string, Proof>> = {
  // Only replica 2 sees the quorum for `a`. The others respond to `b` in view 1.
  dbft: {
    script: `
      0 ms  cut client 0 off from 0
      0 ms  lose every prepare-response of view 0 from 0, 1, 2, 3 to 0, 1, 3
      0 ms  isolate for 3000 ms whoever first executes 1 ${REQUESTS}
      2000 ms  end of faults; none must finish within 20000 ms`,
  },

  // The liar proposes `a` to replicas 0 and 2, and `b` to replicas 3 and 4.
  "ibft-quorum": {
    replicas: 5,
    twin: 1,
    script: `
      0 ms  part 0, 1, 2 from 3, 4, 5
      0 ms  part 3, 4, 5 from 0, 1, 2
      0 ms  cut client 0 off from 3, 4, 5 ${REQUESTS}
      2000 ms  end of faults; 0, 2, 3, 4 must finish within 20000 ms`,
  },

  // Only replica 3 gets a valid seal from the liar. Replicas 1 and 2 give up `a`, and decide `b` with the liar.
  "ibft-seal": {
    lie: () => (message, to) => {
      if (message.kind === "commit" && message["round"] === 0) return { ...message, malformedSeal: to !== 3 };
      return message.kind === "round-change" ? { ...message, lock: null } : undefined;
    },
    script: `
      0 ms  cut client 0 off from 2
      0 ms  lose every commit of view 0 from 1, 2, 3 to 0
      0 ms  lose every commit of view 0 from 3 to 1, 2
      0 ms  isolate for 3000 ms whoever first executes 1 ${REQUESTS}
      2000 ms  end of faults; 1, 2, 3 must finish within 20000 ms`,
  },

  // View 0: only replica 3 gets a commit certificate for `a`. View 1: the primary doesn't hear of it, and all vote
  // for `b`, which replica 1 executes. View 2: replica 3 leads, and its certificate overrules the votes for `b`.
  zyzzyva: {
    lie: () => (message) => (message.kind === "view-change" ? { ...message, voted: null } : undefined),
    script: `
      0 ms  cut client 0 off from 2
      0 ms  lose every order-request of view 0 from 1 to 2
      0 ms  lose every response of view 0 from 0, 1, 3 to 0, 1, 2
      0 ms  lose every view-change of view 1 from 3 to 2
      0 ms  lose every response of view 1 from 0, 1, 2, 3 to 0, 2, 3
      0 ms  isolate for 5000 ms whoever first executes 1 ${REQUESTS}
      4000 ms  end of faults; 1, 2, 3 must finish within 20000 ms`,
  },

  // Only replicas 1 and 3 can lead, and each certifies the blocks of its own branch.
  "fast-hotstuff": {
    script: `
      0 ms  cut client 0 off from 3
      0 ms  lose every block from 0, 2 to 0, 1, 2, 3
      0 ms  isolate for 20000 ms whoever first executes 1 ${REQUESTS}
      15000 ms  end of faults; 0, 1, 2, 3 must finish within 240000 ms`,
  },
};

/** After the faults, the correct replicas never decide, although all messages arrive. */
export const STALLS: Readonly<Record<string, Proof>> = {
  "chained-hotstuff": {
    script: `
      0 ms  kill 0 ${REQUESTS}
      20 ms  end of faults; 1, 2, 3 must finish within 30000 ms`,
  },

  // Replica 2 commits in view 0, and replica 3 in view 1. The other two want view 2.
  "dbft-four": {
    script: `
      0 ms  lose every prepare-response of view 0 from 0, 1, 2, 3 to 0, 1, 3
      0 ms  lose every prepare-response of view 1 from 0, 1, 2, 3 to 0, 1 ${REQUESTS}
      2000 ms  end of faults; 0, 1, 2, 3 must finish within 30000 ms`,
  },

  // Replica 2 commits, replica 3 stops, and the other two want view 1.
  "dbft-lock": {
    script: `
      0 ms  lose every prepare-response of view 0 from 0, 1, 2, 3 to 0, 1, 3 ${REQUESTS}
      100 ms  kill 3
      1000 ms  end of faults; 0, 1, 2 must finish within 30000 ms`,
  },

  // View 0: only replica 3 gets a commit proof for `a`. View 1: all vote for `b`. Then the liar falls silent.
  fab: {
    lie: () => (message) => {
      if (Number(message["view"]) > 1 || message["seq"] !== 1) return null;
      return message.kind === "report" ? { ...message, voted: null } : undefined;
    },
    script: `
      0 ms  cut client 0 off from 2
      0 ms  lose every propose of view 0 from 1 to 2
      0 ms  lose every accepted of view 0 from 0, 1, 3 to 0, 1, 2
      0 ms  lose every report of view 1 from 3 to 2
      0 ms  lose every accepted of view 1 from 0, 1, 2, 3 to 0, 1, 2, 3 ${REQUESTS}
      2000 ms  end of faults; 1, 2, 3 must finish within 30000 ms`,
  },

  // Replica 1 locks `a` in round 0, replica 2 locks `b` in round 1, and replica 0 stops.
  ibft: {
    script: `
      0 ms  cut client 0 off from 2
      0 ms  lose every prepare of view 0 from 0, 1, 2, 3 to 0, 2, 3
      0 ms  lose every round-change of view 1 from 1 to 2
      0 ms  lose every prepare of view 1 from 0, 1, 2, 3 to 0, 1, 3 ${REQUESTS}
      1000 ms  end of faults; 1, 2, 3 must finish within 30000 ms`,
  },

  // The same locks. Replica 1 then gets `b` with a later polka, but doesn't prevote it.
  "tendermint-draft": {
    script: `
      0 ms  cut client 0 off from 2
      0 ms  lose every proposal of view 0 from 1 to 2
      0 ms  lose every prevote of view 0 from 3 to 0, 2
      0 ms  lose every prevote of view 0 from 0 to 3
      0 ms  lose every valid from 1 to 2
      0 ms  lose every prevote of view 1 from 3 to 0, 1
      0 ms  lose every prevote of view 1 from 0 to 3 ${REQUESTS}
      1500 ms  end of faults; 1, 2, 3 must finish within 30000 ms`,
  },
};

/**
 * The network stays an adversary, but from view 1 on, it loses nothing, and no message takes more than 91 ms.
 * Each leader gets the new-view of the previous one last, and the liar's vote just before it gives up.
 */
export const LIVELOCK: Proof = {
  lie() {
    const held = new Map<unknown, Message>();
    return (message, to) => {
      if (message.kind === "prepare-vote") held.set(to, message);
      if (message.kind !== "new-view") return null;
      const vote = held.get(to);
      const late = vote?.["view"] === Number(message["view"]) - 1 ? [vote] : [];
      return [...late, { ...message, lock: null }];
    };
  },
  script: `
    0 ms  cut client 0 off from 2
    0 ms  lose every prepare of view 0 from 1 to 2
    0 ms  pause 1
    0 ms  link 1,2,3 1,2,3 --delay 30ms
    0 ms  link 1 2 --delay 90ms --one-way
    0 ms  link 2 3 --delay 90ms --one-way
    0 ms  link 3 1 --delay 90ms --one-way
    0 ms  link 1,2,3 0 --delay 10ms --one-way
    0 ms  link 0 1,2,3 --delay 1ms --one-way ${REQUESTS}
    15 ms  resume 1
    260000 ms  end of faults; none must finish within 30000 ms`,
};
