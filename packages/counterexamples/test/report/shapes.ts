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
