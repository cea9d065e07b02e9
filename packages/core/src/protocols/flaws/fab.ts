/**
 * Parameterized FaB Paxos with 3f+1 replicas (Martin, Alvisi, "Fast Byzantine Consensus", DSN '05). It can be stuck
 * for ever (Abraham et al., "Revisiting Fast Practical Byzantine Fault Tolerance", arXiv 1712.01367, §3). The repair
 * follows "Thelma, Velma, and Zelma" (arXiv 1801.10022).
 *
 * This is a model of the flaw, written without the paper's text at hand. `changes` is the paper's progress certificate.
 * Unlike in the paper, to keep it short:
 * - Each replica is proposer, acceptor and learner. Leaders take turns, also from one sequence number to the next.
 * - A replica leaves a view on its own timeout, and reports to all without being asked. It follows f+1 replicas in
 *   later views. A view's timer starts when a quorum has reached the view.
 * - The fast path needs all replicas (t = 0). Nobody proposes or waits without requests.
 */
import type { Batch, Declared, MessageOf, TypeOf } from "../../runtime/one-file/declared.ts";

const about = { seq: "number", view: "number", digest: "digest" } as const;

const table = {
  messages: {
    propose: { ...about, batch: "batch", changes: "changes | null" },
    accepted: about,
    "commit-proof": about,
    report: { seq: "number", view: "number", voted: "voted | null", certified: "certified | null" },
    decided: { seq: "number", batch: "batch", all: "all | null", commits: "commits | null" },
  },
  records: {
    voted: { view: "number", batch: "batch" },
    certified: { batch: "batch", certificate: "certificate" },
  },
  certificates: {
    all: { of: "accepted", same: ["seq", "view", "digest"], votes: ({ replicas }: { replicas: number }) => replicas },
    certificate: { of: "accepted", same: ["seq", "view", "digest"] },
    commits: { of: "commit-proof", same: ["seq", "view", "digest"] },
    changes: { of: "report", same: ["seq", "view"] },
  },
} as const;

type Changes = TypeOf<typeof table, "changes">;
type Voted = TypeOf<typeof table, "voted">;
/** `voted` is this replica's latest vote, and `certified` its latest commit proof. */
type Slot = { view: number; voted: Voted | null; certified: TypeOf<typeof table, "certified"> | null };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "FaB Paxos, repaired" : "FaB Paxos",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["propose", "accepted", "commit-proof"],
    words: { leader: "leader" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const leaderOf = (seq: number, view: number) => (seq + view) % replicas;

      const atFirst: Slot = { view: 0, voted: null, certified: null };
      const my = replica.remember({ seq: 0, ...atFirst });

      function changeView(view: number) {
        my.view = view;
        replica.tell({ kind: "report", seq: my.seq, view, voted: my.voted, certified: my.certified });
      }

      /** The batches that a new leader must propose, because an earlier view might have decided them. */
      function required(changes: Changes | null): Batch[] {
        const reports = (changes?.votes ?? []).map(({ message }) => message);
        const latestFirst = (all: Voted[]) => all.toSorted((a, b) => b.view - a.view);
        const certified = reports.flatMap(({ certified }) => certified ?? []);
        const slow = latestFirst(certified.map(({ batch, certificate }) => ({ view: certificate.view, batch })));
        const votes = latestFirst(reports.flatMap(({ voted }) => voted ?? []));
        // For each batch with f+1 votes, the latest view that f+1 of them have reached.
        const fast = votes.filter((vote) => votes.filter(({ batch }) => batch.digest === vote.batch.digest)[faults] === vote);

        // Flaw: a leader must respect each commit proof, and also f+1 equal votes. If they differ, it can't propose.
        // Repair: only the evidence from the latest view binds it. Within a view, the commit proof does.
        const binding = isRepaired ? latestFirst([...slow, ...fast]).slice(0, 1) : [...slow, ...fast];

        return binding.map(({ batch }) => batch);
      }
      const isSafe = (digest: string, changes: Changes | null) => required(changes).every((batch) => batch.digest === digest);

      function isReport({ seq, view, voted, certified }: MessageOf<typeof table, "report">) {
        if (voted !== null && voted.view >= view) return false;
        if (certified === null) return true;
        const { batch, certificate } = certified;
        return certificate.seq === seq && certificate.view < view && certificate.digest === batch.digest;
      }

      return {
        accepts(message, from) {
          if (message.kind === "report") return isReport(message);
          if (message.kind === "decided") {
            const proof = message.all ?? message.commits;
            return proof?.seq === message.seq && proof.digest === message.batch.digest;
          }
          if (message.kind !== "propose") return true;
          const { seq, view, digest, batch, changes } = message;
          if (view > 0 && (changes?.seq !== seq || changes.view !== view)) return false;
          return from === leaderOf(seq, view) && batch.digest === digest && isSafe(digest, changes);
        },

        advance() {
          if (my.seq !== replica.executed + 1) Object.assign(my, atFirst, { seq: replica.executed + 1 });
          const { seq, view } = my;
          const leader = leaderOf(seq, view);
          Object.assign(replica, { view, leader: leader });

          // A batch is decided if all replicas have voted for it (fast), or if a quorum has its commit proof (slow).
          for (const decided of replica.heard({ kind: "decided", seq }).values()) return replica.execute(decided.batch, decided);
          const batch = my.voted?.view === view ? my.voted.batch : null;
          const about = batch && { seq, view, digest: batch.digest };
          const all = about && replica.certificate("all", about);
          const commits = about && !all ? replica.certificate("commits", about) : null;
          if (batch && (all || commits)) return replica.execute(batch, { kind: "decided", seq, batch, all, commits });

          // If f+1 replicas are in later views, one of them is correct.
          const views = [...replica.heard({ kind: "report", seq }).values()].map((change) => change.view);
          const later = views.filter((other) => other > view);
          if (later.length > faults) return changeView(Math.min(...later));

          const isBusy = replica.isBusy || replica.heard({ seq }).size > faults;
          const proposal = replica.heard({ kind: "propose", seq, view }).get(leader);
          if (self === leader && !proposal) {
            const changes = replica.certificate("changes", { seq, view });
            const next = (view === 0 || changes) && (required(changes)[0] ?? replica.take({ orEmpty: isBusy }));
            if (next && isSafe(next.digest, changes))
              replica.tell({ kind: "propose", seq, view, digest: next.digest, batch: next, changes });
          }

          if (proposal && !batch) {
            my.voted = { view, batch: proposal.batch };
            replica.tell({ kind: "accepted", seq, view, digest: proposal.digest });
          }

          const timeout = (replica.timeout / 2) * 2 ** Math.min(view, 10);
          const certificate = about && my.certified?.certificate.view !== view && replica.certificate("certificate", about);
          if (certificate) {
            my.certified = { batch, certificate };
            replica.tell({ kind: "commit-proof", ...about });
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
