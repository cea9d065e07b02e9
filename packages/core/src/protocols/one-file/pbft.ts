/**
 * PBFT (Castro and Liskov, "Practical Byzantine Fault Tolerance", OSDI '99) on one page. The comments name the sections
 * of the paper. They say "Unlike in the paper" where this page differs. `--protocol pbft` has the same phases and
 * view change, but other timers, which also replace a primary that is slow on purpose.
 *
 * `bft` runs this code, and guarantees the following:
 * - What the code assigns to `my` and `log` is on disk before its messages are sent. So a replica never contradicts
 *   itself, even after a crash.
 * - §4.3: `bft` takes checkpoints. `low` is the latest checkpoint that a quorum has signed, and `high` is a few hundred
 *   numbers later. `bft` discards everything outside this window, so nobody can fill up the memory. `take` limits the
 *   batches that are in progress.
 * - §4.1: Each request executes once, even if several batches contain it. A client asks all replicas if it must, and
 *   believes f+1 equal answers. All replicas begin with the same state, and services are deterministic (§4.6).
 * - `bft` relays requests to the primary, and repeats lost messages. Replicas that are behind get `decided` messages,
 *   or a later state.
 * - All messages are signed, and have exactly the fields in `table`. A certificate contains the votes of a quorum, and
 *   `accepts` has checked each vote, too. `stable` is the certificate of a checkpoint.
 */
import type { Batch, Declared, MessageOf, TypeOf } from "../../runtime/one-file/declared.ts";

const table = {
  messages: {
    "pre-prepare": { view: "number", seq: "number", digest: "digest", batch: "batch | null" },
    prepare: { view: "number", seq: "number", digest: "digest" },
    commit: { view: "number", seq: "number", digest: "digest" },
    decided: { seq: "number", batch: "batch", committed: "committed" },
    "view-change": { view: "number", stable: "stable | null", proofs: "proof[window]" },
    "new-view": { view: "number", viewChanges: "viewChanges" },
  },
  records: { proof: { prepared: "prepared" } },
  certificates: {
    // The primary's pre-prepare counts as its vote.
    prepared: { of: "prepare", same: ["view", "seq", "digest"], fewer: 1 },
    committed: { of: "commit", same: ["view", "seq", "digest"] },
    viewChanges: { of: "view-change", same: ["view"] },
  },
} as const;

type ViewChange = MessageOf<typeof table, "view-change">;
type ViewChanges = TypeOf<typeof table, "viewChanges">;
type Prepared = TypeOf<typeof table, "prepared">;
type Slot = { view: number; digest: string | null; batch: Batch | null; proof: { prepared: Prepared; batch: Batch } | null };

export default {
  title: "PBFT on one page",
  tolerates: "lies",
  phases: ["pre-prepare", "prepare", "commit"],
  window: true,
  ...table,

  start(replica) {
    const { id, replicas, faults, quorum, origin } = replica;
    const primaryOf = (view: number) => view % replicas;
    /**
     * The primary sends no prepares, unless it is the only replica. Then no other replica could prepare its proposals.
     */
    const isBackup = (from: number, view: number) => replicas === 1 || from !== primaryOf(view);

    /**
     * `isActive` is false during a view change. Batches up to number `min` were decided in earlier views. This view
     * begins with the batches whose digests are in `repeated`. `assigned` is the primary's last number. `judged` is the
     * value of `executed` when `failedViews` last changed.
     */
    const repeated: string[] = [];
    const my = replica.remember({ view: 0, isActive: true, min: origin, repeated, assigned: origin, failedViews: 0, judged: 0 });
    /** This replica has accepted the proposals of this view up to this sequence number. */
    const progress = replica.remember({ accepted: 0 });
    /**
     * For each number, the proposal that this replica has accepted. `proof` has the latest prepared batch and its
     * certificate.
     */
    const log = replica.rememberEach<Slot>({ view: -1, digest: null, batch: null, proof: null });

    // §4.2: the normal case

    /** The primary assigns the next number to a batch of requests. */
    function propose() {
      const inProgress = [];
      for (let seq = replica.executed + 1; seq <= my.assigned; seq++) inProgress.push(log(seq).batch);
      const batch = replica.take({ except: inProgress });
      if (batch === null) return;
      my.assigned = replica.executed + inProgress.length + 1;
      replica.tell({ kind: "pre-prepare", view: my.view, seq: my.assigned, digest: batch.digest, batch });
    }

    /**
     * Accepts one pre-prepare for `seq` in this view. A backup then votes for it. Returns whether this replica has
     * accepted a pre-prepare.
     */
    function prepare(seq: number) {
      if (!my.isActive) return false;
      const { view, min, repeated } = my;
      const slot = log(seq);
      if (slot.view === view) return true;
      const proposal = replica.heard({ kind: "pre-prepare", view, seq }).get(primaryOf(view));
      if (proposal === undefined || seq <= min) return false;
      const { digest } = proposal;
      const earlier = repeated[seq - min - 1];
      if (earlier !== undefined && earlier !== digest) return false;
      // §4.4: a repeated proposal names its batch only by the digest. A replica that lacks the batch gets it from
      // another one.
      const batch = earlier === undefined ? proposal.batch : replica.fetch(digest, primaryOf(view));
      if (batch === null) return false;
      Object.assign(slot, { view, digest, batch });
      progress.accepted = seq;
      if (isBackup(id, view)) replica.tell({ kind: "prepare", view, seq, digest });
      return true;
    }

    /**
     * `prepared(m, v, n, i)`: a quorum has accepted the pre-prepare. From now on, this replica asks later views to
     * repeat the batch.
     */
    function commit(seq: number) {
      const { view, digest, batch, proof } = log(seq);
      if (digest === null || batch === null || proof?.prepared.view === view) return;
      const prepared = replica.certificate("prepared", { view, seq, digest });
      if (prepared === null) return;
      log(seq).proof = { prepared, batch };
      replica.tell({ kind: "commit", view, seq, digest });
    }

    /**
     * `committed-local(m, v, n, i)`: executes the next batch once a quorum has committed it, or another replica proves
     * that it committed.
     */
    function execute() {
      const seq = replica.executed + 1;
      const [decided] = replica.heard({ kind: "decided", seq }).values();
      if (decided !== undefined) return replica.execute(decided.batch, decided);
      const { proof } = log(seq);
      const committed = proof && replica.certificate("committed", proof.prepared);
      if (committed) replica.execute(proof.batch, { kind: "decided", seq, batch: proof.batch, committed });
    }

    // §4.4: view changes

    /**
     * <VIEW-CHANGE, v+1, n, C, P, i>: this replica votes for nothing more in earlier views. `stable` is n and C.
     * `proofs` is P.
     * Unlike in the paper, P has no pre-prepares, because 2f prepares are proof enough.
     */
    function startViewChange(view: number) {
      Object.assign(my, { view, isActive: false, failedViews: Math.min(my.failedViews + 1, 8), judged: replica.executed });
      const proofs = [];
      for (let seq = replica.low + 1; seq <= replica.high; seq++) {
        const { proof } = log(seq);
        if (proof !== null) proofs.push({ prepared: proof.prepared });
      }
      replica.tell({ kind: "view-change", view, stable: replica.stable, proofs });
    }

    /**
     * A valid view-change lists batches that prepared in earlier views, after its checkpoint and in order of their
     * numbers.
     */
    const isViewChange = ({ view, stable, proofs }: ViewChange) =>
      proofs.every(({ prepared }, i) => prepared.view < view && prepared.seq > (proofs[i - 1]?.prepared.seq ?? stable?.seq ?? 0));

    /**
     * A liar can name a batch that nobody else has. So the next primary uses a view-change only once it has, or has
     * executed, all its batches.
     */
    const canRepeat = ({ proofs }: ViewChange, from: number) =>
      proofs.every(({ prepared: { seq, digest } }) => seq <= replica.executed || replica.fetch(digest, from) !== null);

    /**
     * O: what the new primary must propose again. For each number after the latest checkpoint in V, that is the batch
     * that prepared in the latest view, or an empty batch if none prepared.
     */
    function beginningOf(V: ViewChanges) {
      const changes = V.votes.map(({ message }) => message);
      const min = Math.max(origin, ...changes.map(({ stable }) => stable?.seq ?? 0));
      const proofs = changes.flatMap((change) => change.proofs).sort((a, b) => b.prepared.view - a.prepared.view);
      const max = Math.max(min, ...proofs.map(({ prepared }) => prepared.seq));
      const repeated = Array.from({ length: max - min }, (_, i) => {
        const latest = proofs.find(({ prepared }) => prepared.seq === min + 1 + i);
        return (latest?.prepared ?? replica.nothing).digest;
      });
      return { min, repeated };
    }

    /**
     * Unlike in the paper, O is not in the new-view, because each replica computes O itself, and checks the primary's
     * pre-prepares against it.
     */
    function enter(view: number, V: ViewChanges) {
      Object.assign(my, { view, isActive: true, ...beginningOf(V) });
      progress.accepted = 0;
      if (id !== primaryOf(view)) return;
      my.assigned = my.min + my.repeated.length;
      for (const [i, digest] of my.repeated.entries())
        replica.tell({ kind: "pre-prepare", view, seq: my.min + 1 + i, digest, batch: null });
    }

    function changeViews() {
      // If f+1 replicas want later views, one of them is correct (§4.5.2).
      const later = wanted().filter((view) => view > my.view);
      if (later.length > faults) startViewChange(Math.min(...later));
      const { view, isActive } = my;
      const V = isActive || id !== primaryOf(view) ? null : replica.certificate("viewChanges", { view }, canRepeat);
      if (V !== null) replica.tell({ kind: "new-view", view, viewChanges: V });
      for (const begun of replica.heard({ kind: "new-view" }).values())
        if (begun.view > my.view || (begun.view === my.view && !my.isActive)) enter(begun.view, begun.viewChanges);
    }

    /**
     * The latest view that each replica has asked for. A replica resends only its latest view-change, which also counts
     * for earlier views.
     */
    const wanted = () => [...replica.heard({ kind: "view-change" }).values()].map((change) => change.view);

    /**
     * §4.5.2: gives up on a view if a request waits too long, or if the new-view is late after a quorum has asked for
     * this or a later view.
     * The timeout doubles with each failed view. Unlike in the paper, it doubles at most 8 times, and is halved after
     * every 8 batches, because one long outage would otherwise slow down all later view changes. Unlike in the paper,
     * the timer runs for the oldest request, because a primary could otherwise ignore one client. A longer timer
     * runs for the whole backlog, because a primary could otherwise execute just one request per timeout.
     * `waited` also returns true if the primary is about to stop, even with `Infinity`.
     */
    function watch() {
      const { oldest, backlog, executed } = replica;
      if (my.failedViews > 0 && executed >= my.judged + 8)
        Object.assign(my, { failedViews: my.failedViews - 1, judged: executed });
      const { view, isActive, failedViews } = my;
      const hasQuorum = () => wanted().filter((other) => other >= view).length >= quorum;
      const viewTimeout = replica.timeout * 2 ** failedViews;
      const isLate = isActive
        ? replica.waited("request", replica.isBusy ? viewTimeout : Infinity, `${view} ${oldest}`) ||
          (replica.isBusy && backlog !== null && replica.waited("backlog", 4 * viewTimeout, `${view} ${backlog}`))
        : hasQuorum() && replica.waited("new-view", viewTimeout, view);
      if (isLate) startViewChange(view + 1);
    }

    return {
      accepts(message, from) {
        switch (message.kind) {
          case "pre-prepare":
            return from === primaryOf(message.view) && (message.batch === null || message.batch.digest === message.digest);
          case "prepare":
            return isBackup(from, message.view);
          case "commit":
            return true;
          case "decided":
            return message.committed.seq === message.seq && message.committed.digest === message.batch.digest;
          case "view-change":
            return isViewChange(message);
          case "new-view":
            return from === primaryOf(message.view) && message.viewChanges.view === message.view;
        }
      },

      /** A vote concerns only its own sequence number, however many are in progress. */
      onMessage(message) {
        const isOpen = "digest" in message && message.seq > replica.executed && message.seq <= progress.accepted;
        if (isOpen && prepare(message.seq)) commit(message.seq);
      },

      /** Called after every event, and again until it changes nothing. */
      advance() {
        execute();
        changeViews();
        Object.assign(replica, { view: my.view, leader: primaryOf(my.view) });
        // Unlike in the paper, replicas do not vote again for batches that they have executed, because they can prove
        // that those are decided.
        for (let seq = Math.max(replica.executed, progress.accepted) + 1; seq <= replica.high && prepare(seq); seq++) commit(seq);
        if (my.isActive && id === primaryOf(my.view)) propose();
        watch();
      },
    };
  },
} satisfies Declared<typeof table>;
