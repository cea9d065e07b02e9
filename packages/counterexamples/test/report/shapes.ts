import type { CustomProtocol } from "@bft/core/protocols";

// Small protocols that look unlike the templates: they have no phases, and count by rules of their own.

const BARE = { tolerates: "lies", clientsAsk: "all", certificates: {} } as const;

/** Replica 0 seals the first block. Then 1 and 2 both seal a second one, and each waits for the other to extend it. */
export const RIVALS: CustomProtocol = {
  ...BARE,
  messages: { block: { height: "number", author: "number", batch: "batch" } },
  certificates: { seal: { of: "block", same: ["height", "author"], votes: () => 1 } },
  start: (replica) => ({
    advance() {
      const { id: author } = replica;
      const hasParent = author === 0 || (author < 3 && replica.heard({ kind: "block", height: 1 }).size > 0);
      const batch = author === 0 ? replica.take() : replica.nothing;
      if (hasParent && batch !== null) replica.tell({ kind: "block", height: author === 0 ? 1 : 2, author, batch });
    },
  }),
};

/** A replica echoes the first offer, and executes it after a wait. If it `listens`, a different echo stops it. */
export function waiting(listens: boolean): CustomProtocol {
  return {
    ...BARE,
    messages: { offer: { batch: "batch" }, echo: { value: "digest" } },
    start: (replica) => ({
      advance() {
        const batch = replica.heard({ kind: "offer" }).get(0)?.["batch"];
        if (batch === undefined || replica.executed > 0) return;
        replica.tell({ kind: "echo", value: batch.digest });
        const isDisputed = [...replica.heard({ kind: "echo" }).values()].some(({ value }) => value !== batch.digest);
        if (!(listens && isDisputed) && replica.waited("calm", 2_000)) replica.execute(batch);
      },
    }),
  };
}

/** The rounds go on, and in each the rules ask for a batch that nobody has. */
export const BLIND: CustomProtocol = {
  ...BARE,
  words: { view: "round" },
  messages: { next: { round: "number" } },
  start(replica) {
    const my = replica.remember({ round: 0 });
    return {
      advance() {
        replica.view = my.round;
        replica.fetch("ab".repeat(32));
        replica.tell({ kind: "next", round: my.round });
        if (replica.waited("round", 1_000, my.round)) my.round += 1;
      },
    };
  },
};

/** Only replica 0 opens the next round. No rule reads its message. */
export const DEAF: CustomProtocol = {
  ...BARE,
  messages: { open: { round: "number" } },
  start: (replica) => ({ advance: () => replica.tell({ kind: "open", round: replica.id === 0 ? 1 : 0 }) }),
};

/** All vote, but only replica 0 executes, once it has `needed` votes. */
export function lonely(needed: (replica: Readonly<{ quorum: number }>) => number): CustomProtocol {
  return {
    ...BARE,
    messages: { ballot: { slot: "number", batch: "batch" } },
    start: (replica) => ({
      advance() {
        const batch = replica.executed === 0 ? replica.take() : null;
        if (batch === null) return;
        replica.tell({ kind: "ballot", slot: 1, batch });
        if (replica.id === 0 && replica.heard({ kind: "ballot", slot: 1 }).size >= needed(replica)) replica.execute(batch);
      },
    }),
  };
}

/**
 * Replica 0 collects the votes, its own too, and announces the result. Nobody checks that result. With `stalls`,
 * nobody executes it either, and replica 2 votes only after a wait.
 */
export function collected(stalls: boolean): CustomProtocol {
  return {
    ...BARE,
    messages: { offer: { batch: "batch" }, ack: { hash: "digest" }, done: { acks: "acks | null", batch: "batch" } },
    certificates: { acks: { of: "ack", same: ["hash"] } },
    start: (replica) => ({
      advance() {
        if (replica.executed > 0) return;
        const own = replica.id === 0 ? replica.take() : null;
        if (own !== null) replica.tell({ kind: "offer", batch: own });
        const batch = replica.heard({ kind: "offer" }).get(0)?.["batch"];
        const isReady = !stalls || replica.id !== 2 || replica.waited("slow", 3_000);
        if (batch !== undefined && isReady) replica.tell({ kind: "ack", hash: batch.digest }, 0);
        const done = replica.heard({ kind: "done" }).get(0);
        if (done !== undefined && !stalls) replica.execute(done["batch"]);
      },
    }),
  };
}

/** A replica keeps the first offer in two fields, and echoes it. A start clears one field, so it takes another offer. */
export const FORGETFUL: CustomProtocol = {
  ...BARE,
  messages: { offer: { batch: "batch" }, echo: { value: "digest" } },
  certificates: { echoes: { of: "echo", same: ["value"] } },
  start(replica) {
    const my = replica.remember({ first: null, lock: null });
    let isNew = true;
    return {
      advance() {
        if (isNew) my.lock = null;
        isNew = false;
        const batch = replica.heard({ kind: "offer" }).get(0)?.["batch"];
        if (batch === undefined || replica.executed > 0) return;
        my.first ??= batch;
        if (my.lock === null) replica.tell({ kind: "echo", value: batch.digest });
        my.lock ??= batch;
        if (replica.id !== 2 && replica.certificate("echoes", { value: batch.digest })) replica.execute(batch);
      },
    };
  },
};

/** The views go on without end, in a field whose name a report doesn't know. */
export const RESTLESS: CustomProtocol = {
  ...BARE,
  messages: { next: { lap: "number" } },
  start(replica) {
    const my = replica.remember({ view: 0 });
    return {
      advance() {
        replica.view = my.view;
        replica.tell({ kind: "next", lap: my.view });
        if (replica.waited("lap", 1_000, my.view)) my.view += 1;
      },
    };
  },
};

/** Enough wishes open a round. All wish for round 1, but only 0 and 1 for round 2. */
export const WISHFUL: CustomProtocol = {
  ...BARE,
  words: { view: "round" },
  messages: { wish: { round: "number" } },
  certificates: { wishes: { of: "wish", same: ["round"] } },
  start(replica) {
    const my = replica.remember({ round: 0 });
    return {
      advance() {
        replica.view = my.round;
        if (my.round < (replica.id < 2 ? 2 : 1)) replica.tell({ kind: "wish", round: my.round + 1 });
        if (replica.certificate("wishes", { round: my.round + 1 })) my.round += 1;
      },
    };
  },
};

/** The replicas go through ten rounds, which all but replica 1 announce. */
export const PARTLY_MUTE: CustomProtocol = {
  ...BARE,
  messages: { next: { round: "number" } },
  start(replica) {
    const my = replica.remember({ round: 0 });
    return {
      advance() {
        replica.view = my.round;
        if (replica.id !== 1) replica.tell({ kind: "next", round: my.round });
        if (my.round < 9 && replica.waited("round", 1_000, my.round)) my.round += 1;
      },
    };
  },
};
