/**
 * Basic HotStuff without its third phase. It can go through view after view without a decision, although all messages
 * arrive in time. The authors show this to explain why they need three phases (Yin et al., "HotStuff: BFT Consensus in
 * the Lens of Blockchain", arXiv 1803.05069, §4.4). The repair is the wait of Tendermint and HotStuff-2.
 *
 * The paper leaves the pacemaker open. Here, new-views go to all replicas and not only to the leader, a replica follows
 * f+1 replicas in later views, and a view's timer starts when a quorum has reached the view. Unlike in the paper, to
 * keep this model short:
 * - Each height is decided on its own, and begins in view 0, without new-views. So a leader proposes the batch of the
 *   highest lock again, where the paper extends its branch.
 * - A certificate is a list of signatures, and not a threshold signature. Nobody proposes or waits without requests.
 */
import type { Batch, Declared, TypeOf } from "../../runtime/one-file/declared.ts";

const about = { height: "number", view: "number", digest: "digest" } as const;

const table = {
  messages: {
    prepare: { ...about, batch: "batch", prepareQC: "prepareQC | null" },
    "prepare-vote": about,
    commit: { height: "number", view: "number", batch: "batch", prepareQC: "prepareQC" },
    "commit-vote": about,
    decide: { height: "number", batch: "batch", commitQC: "commitQC" },
    "new-view": { height: "number", view: "number", lock: "lock | null" },
  },
  records: { lock: { batch: "batch", prepareQC: "prepareQC" } },
  certificates: {
    prepareQC: { of: "prepare-vote", same: ["height", "view", "digest"] },
    commitQC: { of: "commit-vote", same: ["height", "view", "digest"] },
  },
} as const;

type QC = TypeOf<typeof table, "prepareQC" | "commitQC">;
/** `voted` is the batch for which this replica has voted in this view. */
type Height = { view: number; voted: Batch | null; lock: TypeOf<typeof table, "lock"> | null };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "Two-phase HotStuff, repaired" : "Two-phase HotStuff",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["prepare", "prepare-vote", "commit-vote"],
    words: { seq: "height" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const leaderOf = (height: number, view: number) => (height + view) % replicas;
      const viewOf = (qc?: QC | null) => qc?.view ?? -1;

      const atFirst: Height = { view: 0, voted: null, lock: null };
      const my = replica.remember({ height: 0, ...atFirst });
      const timeout = () => (replica.timeout / 2) * 2 ** Math.min(my.view, 10);

      function nextView(view: number) {
        Object.assign(my, { view, voted: null });
        replica.tell({ kind: "new-view", height: my.height, view, lock: my.lock });
      }

      function propose(isBusy: boolean) {
        const { height, view } = my;
        const newViews = [...replica.heard({ kind: "new-view", height, view }).values()];

        // Flaw: a new leader proposes once a quorum has sent its locks. So it can miss the highest lock, whose owner
        // then refuses to vote. A liar's late vote makes a new lock that only one replica knows, and so on.
        if (view > 0 && newViews.length < quorum) return;
        // Repair: it also waits until the locks of all correct replicas must have arrived.
        if (view > 0 && isRepaired && !replica.waited("locks", timeout() / 4, `${height} ${view}`)) return;

        const [highest] = newViews.flatMap(({ lock }) => lock ?? []).sort((a, b) => b.prepareQC.view - a.prepareQC.view);
        const batch = highest?.batch ?? replica.take({ orEmpty: isBusy });
        if (batch)
          replica.tell({ kind: "prepare", height, view, digest: batch.digest, batch, prepareQC: highest?.prepareQC ?? null });
      }

      /** The leader collects the votes of each phase, and sends their certificate to all. */
      function collect(batch: Batch) {
        const { height, view } = my;
        const prepareQC = replica.certificate("prepareQC", { height, view, digest: batch.digest });
        if (prepareQC) replica.tell({ kind: "commit", height, view, batch, prepareQC });
        const commitQC = replica.certificate("commitQC", { height, view, digest: batch.digest });
        if (commitQC) replica.tell({ kind: "decide", height, batch, commitQC });
      }

      return {
        accepts(message, from) {
          const { height } = message;
          const proves = (qc: QC, batch: Batch) => qc.height === height && qc.digest === batch.digest;
          if (message.kind === "decide") return proves(message.commitQC, message.batch);
          const { view } = message;
          const isEarlier = (qc: QC | null, batch: Batch) => qc === null || (proves(qc, batch) && qc.view < view);
          if (message.kind === "new-view") return message.lock === null || isEarlier(message.lock.prepareQC, message.lock.batch);
          if (message.kind === "prepare-vote" || message.kind === "commit-vote") return true;
          if (from !== leaderOf(height, view)) return false;
          if (message.kind === "commit") return proves(message.prepareQC, message.batch) && message.prepareQC.view === view;
          return message.batch.digest === message.digest && isEarlier(message.prepareQC, message.batch);
        },

        advance() {
          if (my.height !== replica.executed + 1) Object.assign(my, atFirst, { height: replica.executed + 1 });
          const { height, view, lock } = my;
          const leader = leaderOf(height, view);
          Object.assign(replica, { view, leader });
          for (const decide of replica.heard({ kind: "decide", height }).values()) return replica.execute(decide.batch, decide);

          // If f+1 replicas are in later views, one of them is correct.
          const views = [...replica.heard({ kind: "new-view", height }).values()].map((message) => message.view);
          const later = views.filter((other) => other > view);
          if (later.length > faults) return nextView(Math.min(...later));

          // safeNode: a locked replica votes only for its own batch, or for one with a later certificate.
          const prepare = replica.heard({ kind: "prepare", height, view }).get(leader);
          const isSafe =
            prepare && (lock === null || lock.batch.digest === prepare.digest || viewOf(prepare.prepareQC) > lock.prepareQC.view);
          if (isSafe && my.voted === null) {
            my.voted = prepare.batch;
            replica.tell({ kind: "prepare-vote", height, view, digest: prepare.digest }, leader);
          }

          const commit = replica.heard({ kind: "commit", height, view }).get(leader);
          if (commit && viewOf(lock?.prepareQC) < view) {
            my.lock = { batch: commit.batch, prepareQC: commit.prepareQC };
            replica.tell({ kind: "commit-vote", height, view, digest: commit.batch.digest }, leader);
          }

          const isBusy = replica.isBusy || replica.heard({ height }).size > faults;
          if (self === leader) {
            const proposed = replica.heard({ kind: "prepare", height, view }).get(self);
            if (proposed) collect(proposed.batch);
            else propose(isBusy);
          }
          const hasBegun = view === 0 || views.filter((other) => other >= view).length >= quorum;
          if (isBusy && hasBegun && replica.waited("view", timeout(), `${height} ${view}`)) nextView(view + 1);
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
