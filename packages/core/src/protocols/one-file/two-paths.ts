/**
 * A protocol with a fast and a slow path, after Abraham, Efron, Nayak and Ren, "Concurrent 2-round and 3-round
 * Simplex-style BFT" (Decentralized Thoughts, 29 July 2025, with its later corrections). U1 to U8 are its rules.
 *
 * It has n = 3f+2p+1 replicas. If at most p are faulty, n-p votes decide a batch in two rounds. Otherwise, n-f-p finals
 * decide it in three. The digest null is the source's ⊥. The source decides once, so this file runs it for each number.
 *
 * Unlike the source, a replica doesn't need the certificates of all earlier views, because `bft` keeps and resends only
 * the latest ones. It sums them up in one lock, which it reports. A replica that is far behind follows f+1 reports.
 */
import type { Declared, TypeOf } from "../../runtime/one-file/declared.ts";

const P = 1;
/** Up to this view, the certificates that `bft` resends reach back to view 0, so nobody needs a report. */
const FEW_VIEWS = 8;
type Cluster = { replicas: number; faults: number };
const small = ({ replicas, faults }: Cluster) => replicas - 2 * faults - P;
const medium = ({ replicas, faults }: Cluster) => replicas - faults - P;
const large = ({ replicas }: Cluster) => replicas - P;

const ballot = { seq: "number", view: "number", digest: "digest | null" } as const;
const same = ["seq", "view", "digest"] as const;
const locks = { fast: "fast | null", slow: "slow | null" } as const;

const table = {
  messages: {
    propose: { seq: "number", view: "number", digest: "digest", batch: "batch", ...locks },
    // A replica can vote for a batch and then for ⊥ (U7).
    vote: { signed: ballot, counts: "each" },
    final: ballot,
    entered: { seq: "number", view: "number", ...locks },
  },
  certificates: {
    // These two lock a batch: `fast` if the fast path might have decided it, and `slow` if the slow path might.
    fast: { of: "vote", same, votes: small, forward: true },
    slow: { of: "vote", same, votes: medium, forward: true },
    fastCommit: { of: "vote", same, votes: large },
    finals: { of: "final", same, votes: medium, forward: true },
  },
  // U4
  decides: ["fastCommit", "finals"],
} as const;

type Lock = { fast: TypeOf<typeof table, "fast"> | null; slow: TypeOf<typeof table, "slow"> | null };

const NO_LOCK: Lock = { fast: null, slow: null };

/** Locks rank by their views. Within a view, `slow` ranks above `fast`. If a liar shows both, only `fast` counts. */
const rankOf = ({ fast, slow }: Lock) => (fast ? 2 * fast.view : 2 * (slow?.view ?? -1) + 1);
const higher = (a: Lock, b: Lock): Lock => (rankOf(b) > rankOf(a) ? { fast: b.fast, slow: b.fast ? null : b.slow } : a);

export default {
  title: "Two paths",
  tolerates: "lies",
  clientsAsk: "all",
  replicas: (faults) => 3 * faults + 2 * P + 1,
  phases: ["propose", "vote", "final"],
  ...table,

  start(replica) {
    const { replicas, faults } = replica;
    // Neither path has decided anything that ranks above `lock` in a view before `summed`. That is `view`, unless an
    // earlier version of this file has entered the view.
    const atFirst = { view: 0, proposed: -1, voted: -1, finaled: -1, lock: NO_LOCK, summed: 0 };
    const my = replica.remember({ seq: 0, ...atFirst });
    const leaderOf = (view: number, seq: number) => replica.leaderAt(seq + view);
    const isForBatch = ({ digest }: { digest: string | null }) => digest !== null;
    const hasNil = (name: "fast" | "finals", view: number) =>
      replica.certificate(name, { seq: my.seq, view, digest: null }) !== null;

    /** The certificate for a batch in this view. */
    function lockIn(view: number): Lock {
      const slow = replica.certificates("slow", { seq: my.seq, view }).find(isForBatch) ?? null;
      const fast = replica.certificates("fast", { seq: my.seq, view }).find(isForBatch) ?? null;
      return { slow, fast: slow ? null : fast };
    }

    /** U2: certificates for ⊥ must show that neither path has decided anything above the proposal's lock. */
    function isSafe({ fast, slow }: Lock) {
      if (my.summed === my.view && rankOf({ fast, slow }) >= rankOf(my.lock)) return true;
      if (fast && !hasNil("finals", fast.view)) return false;
      for (let view = ((fast ?? slow)?.view ?? -1) + 1; view < my.view; view++)
        if (!hasNil("fast", view) || !hasNil("finals", view)) return false;
      return true;
    }

    function send(kind: "vote" | "final", digest: string | null) {
      my[kind === "vote" ? "voted" : "finaled"] = my.view;
      replica.tell({ kind, seq: my.seq, view: my.view, digest });
    }

    function enter(view: number, lock: Lock, isSummed: boolean) {
      Object.assign(my, { view, lock: higher(my.lock, lock), summed: isSummed ? view : my.summed });
      if (isSummed && view > FEW_VIEWS) replica.tell({ kind: "entered", seq: my.seq, view, ...my.lock });
    }

    return {
      leaderOf,

      accepts(message, from) {
        if (message.kind === "entered")
          return [message.fast, message.slow].every((lock) => !lock || (lock.seq === message.seq && isForBatch(lock)));
        if (message.kind !== "propose") return true;
        const { seq, view, digest, batch, fast, slow } = message;
        const lock = fast ?? slow;
        if (lock && (lock.seq !== seq || lock.view >= view || lock.digest !== digest)) return false;
        return from === leaderOf(view, seq) && digest === batch.digest;
      },

      advance() {
        const seq = replica.executed + 1;
        if (my.seq !== seq) Object.assign(my, atFirst, { seq });
        const { view } = my;
        const leader = leaderOf(view, seq);
        Object.assign(replica, { view, leader });
        const isBusy = replica.isBusy || replica.heard({ seq }).size > faults;
        const known = replica.certificates(["fast", "slow"], { seq });
        const reports = [...replica.heard({ kind: "entered", seq }).values()];

        // U1: the leader proposes the batch of its highest lock, or else a new one.
        if (replica.id === leader && my.proposed < view) {
          const latest = lockIn(known.findLast((each) => each.view < view && isForBatch(each))?.view ?? -1);
          const lock = [my.lock, ...reports].filter((each) => rankOf(each) < 2 * view).reduce<Lock>(higher, latest);
          const locked = (lock.slow ?? lock.fast)?.digest;
          const batch = locked ? replica.fetch(locked) : replica.take({ orEmpty: isBusy });
          if (batch) {
            my.proposed = view;
            replica.tell({ kind: "propose", seq, view, digest: batch.digest, batch, ...lock });
          }
        }

        // U2
        const proposal = replica.heard({ kind: "propose", seq, view }).get(leader);
        if (proposal && my.voted < view && isSafe(proposal)) return send("vote", proposal.digest);

        // U3
        const { fast, slow } = lockIn(view);
        if (slow && my.finaled < view) return send("final", slow.digest);

        // U5 and U6. Unlike in the source, Δ grows, because it is unknown, and a replica that is behind doesn't wait.
        const delta = (replica.timeout / 8) * 2 ** Math.min(8, Math.floor(view / 2));
        const isBehind = known.some((each) => each.view > view);
        const isOver = (name: string, deltas: number) =>
          isBehind || (isBusy && replica.waited(name, deltas * delta, `${seq} ${view}`));
        if (my.voted < view && isOver("vote", 2)) send("vote", null);
        if (my.finaled < view && isOver("final", 3)) send("final", null);

        // U7: n-f votes without a lock show that the fast path can't decide in this view.
        if (!fast && !slow && replica.heard({ kind: "vote", seq, view }).size >= replicas - faults) send("vote", null);

        // U8
        const hasEnded = slow || (hasNil("finals", view) && (fast || hasNil("fast", view)));
        if (hasEnded && my.voted === view && my.finaled === view) return enter(view + 1, { fast, slow }, my.summed === view);

        // One of f+1 reports is true, so their highest lock is safe in the earliest of their views. This replica first
        // waits for the certificates of its own view, because the others might need its final.
        const ahead = reports.filter((each) => each.view > view).sort((a, b) => b.view - a.view);
        const earliest = ahead[faults];
        if (earliest && replica.waited("behind", 3 * delta, `${seq} ${view}`))
          enter(earliest.view, ahead.slice(0, faults + 1).reduce<Lock>(higher, NO_LOCK), true);
      },
    };
  },
} satisfies Declared<typeof table>;
