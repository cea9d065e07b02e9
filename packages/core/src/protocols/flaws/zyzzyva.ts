/**
 * Zyzzyva (Kotla et al., SOSP '07). One liar can make it fork (Abraham et al., "Revisiting Fast Practical Byzantine
 * Fault Tolerance", arXiv 1712.01367, §2). The repair follows "Thelma, Velma, and Zelma" (arXiv 1801.10022).
 *
 * This is a model of the flaw, written from descriptions of the paper. Unlike in the paper, to keep it short:
 * - There is one sequence number at a time, each with its own views and first primary. So there are no histories to
 *   compare and no holes to fill, and the second fork of §2, which needs logs of different lengths, can't happen.
 * - Nothing is executed speculatively. Each replica does the client's part: it collects the responses, and executes a
 *   batch only once that is decided.
 * - A replica leaves a view on its own timeout, without f+1 accusations or a proof of misbehaviour. The first
 *   order-request of a view stands for new-view, and there is no view-confirm.
 * - A view's timer starts when a quorum has reached the view. Nobody proposes or waits without requests.
 */
import type { Batch, Declared, MessageOf, TypeOf } from "../../runtime/one-file/declared.ts";

const about = { seq: "number", view: "number", digest: "digest" } as const;

const table = {
  messages: {
    "order-request": { ...about, batch: "batch", changes: "changes | null" },
    response: about,
    "local-commit": about,
    "view-change": { seq: "number", view: "number", voted: "voted | null", certified: "certified | null" },
    decided: { seq: "number", batch: "batch", all: "all | null", commits: "commits | null" },
  },
  records: {
    voted: { view: "number", batch: "batch" },
    certified: { batch: "batch", certificate: "certificate" },
  },
  certificates: {
    all: { of: "response", same: ["seq", "view", "digest"], votes: ({ replicas }: { replicas: number }) => replicas },
    certificate: { of: "response", same: ["seq", "view", "digest"] },
    commits: { of: "local-commit", same: ["seq", "view", "digest"] },
    changes: { of: "view-change", same: ["seq", "view"] },
  },
} as const;

type Changes = TypeOf<typeof table, "changes">;
type Voted = TypeOf<typeof table, "voted">;
/** `voted` is this replica's latest vote, and `certified` its latest commit certificate. */
type Slot = { view: number; voted: Voted | null; certified: TypeOf<typeof table, "certified"> | null };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "Zyzzyva, repaired" : "Zyzzyva",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["order-request", "response", "local-commit"],
    words: { leader: "primary" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const primaryOf = (seq: number, view: number) => (seq + view) % replicas;

      const atFirst: Slot = { view: 0, voted: null, certified: null };
      const my = replica.remember({ seq: 0, ...atFirst });

      function changeView(view: number) {
        my.view = view;
        replica.tell({ kind: "view-change", seq: my.seq, view, voted: my.voted, certified: my.certified });
      }

      /** The batches that a new primary must propose, because an earlier view might have decided them. */
      function required(changes: Changes | null): Batch[] {
        const reports = (changes?.votes ?? []).map(({ message }) => message);
        const latestFirst = (all: Voted[]) => all.toSorted((a, b) => b.view - a.view);
        const certified = reports.flatMap(({ certified }) => certified ?? []);
        const slow = latestFirst(certified.map(({ batch, certificate }) => ({ view: certificate.view, batch })));
        const votes = latestFirst(reports.flatMap(({ voted }) => voted ?? []));
        // For each batch with f+1 votes, the latest view that f+1 of them have reached.
        const fast = votes.filter((vote) => votes.filter(({ batch }) => batch.digest === vote.batch.digest)[faults] === vote);

        // Flaw: any commit certificate beats f+1 votes, even if those are from a later view that has decided fast.
        // Repair: the evidence from the latest view wins. Within a view, the commit certificate does.
        const binding = (isRepaired ? latestFirst([...slow, ...fast]) : [...slow, ...fast]).slice(0, 1);

        return binding.map(({ batch }) => batch);
      }
      const isSafe = (digest: string, changes: Changes | null) => required(changes).every((batch) => batch.digest === digest);

      function isReport({ seq, view, voted, certified }: MessageOf<typeof table, "view-change">) {
        if (voted !== null && voted.view >= view) return false;
        if (certified === null) return true;
        const { batch, certificate } = certified;
        return certificate.seq === seq && certificate.view < view && certificate.digest === batch.digest;
      }

      return {
        accepts(message, from) {
          if (message.kind === "view-change") return isReport(message);
          if (message.kind === "decided") {
            const proof = message.all ?? message.commits;
            return proof?.seq === message.seq && proof.digest === message.batch.digest;
          }
          if (message.kind !== "order-request") return true;
          const { seq, view, digest, batch, changes } = message;
          if (view > 0 && (changes?.seq !== seq || changes.view !== view)) return false;
          return from === primaryOf(seq, view) && batch.digest === digest && isSafe(digest, changes);
        },

        advance() {
          if (my.seq !== replica.executed + 1) Object.assign(my, atFirst, { seq: replica.executed + 1 });
          const { seq, view } = my;
          const primary = primaryOf(seq, view);
          Object.assign(replica, { view, leader: primary });

          // A batch is decided if all replicas have voted for it, or if a quorum has its commit certificate.
          for (const decided of replica.heard({ kind: "decided", seq }).values()) return replica.execute(decided.batch, decided);
          const batch = my.voted?.view === view ? my.voted.batch : null;
          const about = batch && { seq, view, digest: batch.digest };
          const all = about && replica.certificate("all", about);
          const commits = about && !all ? replica.certificate("commits", about) : null;
          if (batch && (all || commits)) return replica.execute(batch, { kind: "decided", seq, batch, all, commits });

          // If f+1 replicas are in later views, one of them is correct.
          const views = [...replica.heard({ kind: "view-change", seq }).values()].map((change) => change.view);
          const later = views.filter((other) => other > view);
          if (later.length > faults) return changeView(Math.min(...later));

          const isBusy = replica.isBusy || replica.heard({ seq }).size > faults;
          const proposal = replica.heard({ kind: "order-request", seq, view }).get(primary);
          if (self === primary && !proposal) {
            const changes = replica.certificate("changes", { seq, view });
            const next = (view === 0 || changes) && (required(changes)[0] ?? replica.take({ orEmpty: isBusy }));
            if (next && isSafe(next.digest, changes))
              replica.tell({ kind: "order-request", seq, view, digest: next.digest, batch: next, changes });
          }

          if (proposal && !batch) {
            my.voted = { view, batch: proposal.batch };
            replica.tell({ kind: "response", seq, view, digest: proposal.digest });
          }

          const timeout = (replica.timeout / 2) * 2 ** Math.min(view, 10);
          const certificate = about && my.certified?.certificate.view !== view && replica.certificate("certificate", about);
          // The slow path begins if the last responses are late.
          if (certificate && replica.waited("fast", timeout / 8, `${seq} ${view}`)) {
            my.certified = { batch, certificate };
            replica.tell({ kind: "local-commit", ...about });
          }

          const hasBegun = view === 0 || views.filter((other) => other >= view).length >= quorum;
          if (isBusy && hasBegun && replica.waited("view", timeout, `${seq} ${view}`)) changeView(view + 1);
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
