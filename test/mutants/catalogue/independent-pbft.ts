import { mutantsOf } from "../mutant.js";
import { during, sendFirst, withEffects, withQuorum } from "../tools.js";

/**
 * Bugs that were written from the papers and the core alone, without looking at the simulator or the rest of this catalogue. They
 * show how well the simulator finds bugs that it was not written for.
 */
export const INDEPENDENT_PBFT = mutantsOf("pbft", [
  // View changes and new-views
  {
    name: "new-view-takes-first-certificate",
    section: "§4.4",
    what: "puts the first certificate that it finds into a new-view, whatever its view",
    promise:
      "A batch prepares at one replica in view 0, another one commits at the same number in view 1, and view 2 orders the old one again: agreement breaks.",
    breaks: {
      computeO: (computeO) => (r, view, V) => {
        const found = new Set<number>();
        const isFirst = (seq: number) => !found.has(seq) && found.add(seq);
        const prepared = V.map(({ message }) => message.prepared.filter(({ prePrepare }) => isFirst(prePrepare.message.seq)));
        return computeO(
          r,
          view,
          V.map(({ message }, i) => ({ message: { ...message, prepared: prepared[i] ?? [] } })),
        );
      },
    },
  },
  {
    name: "new-view-leaves-gaps",
    section: "§4.4",
    what: "leaves gaps in a new-view instead of filling them with null requests",
    promise:
      "Number 6 prepares while the pre-prepare of 5 is lost, the view changes, and nobody ever orders 5: nothing is executed any more, so liveness breaks.",
    breaks: {
      computeO: (computeO) => (r, view, V) => {
        const prepared = V.flatMap(({ message }) => message.prepared).map(({ prePrepare }) => prePrepare.message.seq);
        return computeO(r, view, V).filter(({ seq }) => prepared.includes(seq));
      },
    },
  },
  {
    name: "primary-vouches-twice-in-certificate",
    section: "§4.2",
    what: "counts a prepare from the primary in a prepared certificate",
    promise:
      "A lying primary needs one deceived backup only to prove that a second batch prepared, and the new view takes it in the place of one that committed: agreement breaks.",
    breaks: {
      isPrepared:
        (_, { areFromQuorum, isProven, primaryOf }) =>
        (r, { prePrepare, prepares }) => {
          const { view, seq, digest } = prePrepare.message;
          const match = prepares.every(
            ({ message }) => message.view === view && message.seq === seq && message.digest === digest,
          );
          if (!match || prePrepare.signerId !== primaryOf(view, r.system) || !isProven(r, prePrepare)) return false;
          return withQuorum(r, r.system.quorum - 1, () => areFromQuorum(r, prepares));
        },
    },
  },
  {
    name: "certificate-with-prepares-of-another-view",
    section: "§4.4",
    what: "accepts a prepared certificate with prepares from another view",
    promise:
      "A lying primary of view 2 signs a pre-prepare for a batch that got prepares in view 0 only, and this certificate beats that of the batch that committed in view 1: agreement breaks.",
    breaks: {
      isPrepared:
        (isPrepared) =>
        (r, { prePrepare, prepares }) => {
          const { view } = prePrepare.message;
          return isPrepared(r, {
            prePrepare,
            prepares: prepares.map((claim) => ({ ...claim, message: { ...claim.message, view } })),
          });
        },
    },
  },
  {
    name: "new-view-counts-votes-for-later-views",
    section: "§4.4",
    what: "puts view-changes for later views into its new-view",
    promise:
      "A liar asks for a view far ahead, each new primary quotes this in its new-view, and the backups refuse every one of them: liveness breaks.",
    breaks: {
      votesForView: () => (r) => {
        const votes = [...r.viewChanges.values()].filter(({ message }) => message.newView >= r.view);
        return votes.sort((a, b) => a.signer.id - b.signer.id);
      },
    },
  },
  {
    name: "view-change-omits-what-was-executed",
    section: "§4.4",
    what: "omits certificates of executed batches from its view-changes",
    promise:
      "Those who executed a batch say nothing of it, and a new primary that lags behind gives its number to another batch and executes that one: agreement breaks.",
    breaks: {
      ReplicaState: {
        sign: (sign) => (r, message, attachment) => {
          if (message.kind !== "view-change") return sign(r, message, attachment);
          const prepared = message.prepared.filter(({ prePrepare }) => prePrepare.message.seq > r.lastExecuted);
          return sign(r, { ...message, prepared }, attachment);
        },
      },
    },
  },
  {
    name: "jump-into-view-keeps-old-votes",
    section: "§4.4",
    what: "keeps its old votes when it enters a view that it didn't ask for",
    promise:
      "It missed the view-changes and gets only the new-view, and then holds a backup's prepare of the old view against its prepare of the new one: a correct replica is accused.",
    breaks: {
      installNewView: (installNewView) => (r, signed) => {
        // The original clears the votes if the view changes.
        if (r.inView) r.view = signed.message.view;
        installNewView(r, signed);
      },
    },
  },
  {
    name: "joins-highest-view",
    section: "§4.5.2",
    what: "joins the highest view that f+1 others ask for, not the smallest",
    promise:
      "Whenever a correct replica times out, a liar names a later view of which it is the primary itself, all follow it there, and it stays silent: liveness breaks.",
    breaks: {
      laterViews: (laterViews) => (r) => {
        const later = laterViews(r);
        return later.map(() => Math.max(...later));
      },
    },
  },
  {
    name: "asks-again-for-the-same-view",
    section: "§4.5.2",
    what: "signs a second view-change for the same view when f+1 others ask for it",
    promise:
      "A checkpoint becomes stable between the two, so they differ, and together they prove that the replica told two stories: a correct replica is accused.",
    breaks: {
      laterViews: () => (r) => [...r.viewChanges.values()].map(({ message }) => message.newView).filter((view) => view >= r.view),
    },
  },

  // Timers
  {
    name: "new-view-resets-timeout",
    section: "§4.5.2",
    what: "resets the timeout as soon as a new view begins",
    promise:
      "On links so slow that a new-view arrives in time but no batch commits in time, the timeout never grows and one view change follows the other: liveness breaks.",
    breaks: {
      installNewView: (installNewView) => (r, signed) => {
        installNewView(r, signed);
        r.patience.failedViews = 0;
      },
    },
  },
  {
    name: "any-execution-restarts-timer",
    section: "§4.4",
    what: "restarts the timer whenever any request executes",
    promise:
      "A lying primary leaves out one client and serves the others without a pause, and no backup ever times out: fairness breaks.",
    breaks: {
      executeNext: (executeNext) => (r) => {
        const { hasWorked } = r.patience;
        r.patience.hasWorked = false;
        const hasExecuted = executeNext(r);
        if (r.patience.hasWorked) {
          r.patience.timedFor = null;
          r.pool.clearProposed();
        }
        r.patience.hasWorked ||= hasWorked;
        return hasExecuted;
      },
    },
  },

  // Checkpoints and garbage collection
  {
    name: "checkpoint-counts-contrary-votes",
    section: "§4.3",
    what: "treats a checkpoint as stable even if its votes name different states",
    promise:
      "A lying primary votes for another state and then falls silent, and the others refuse the view-change of a backup whose certificate is too small: liveness breaks.",
    breaks: {
      onCheckpoint: (onCheckpoint) => (r, signed, from) => {
        const { seq, stateDigest } = signed.message;
        const votes = [...(r.checkpointVotes.get(seq)?.values() ?? [])];
        const contrary = votes.filter(({ message }) => message.stateDigest !== stateDigest).length;
        withQuorum(r, r.system.quorum - contrary, () => onCheckpoint(r, signed, from));
      },
    },
  },
  {
    name: "restatement-drops-older-certificates",
    section: "§4.3",
    what: "loses certificates from earlier views when it compacts its log",
    promise:
      "A checkpoint becomes stable during a view change, the replica crashes, and its next view-change lacks a batch that had committed, so its number gets another one: agreement breaks.",
    breaks: {
      restate: (restate) => (r) =>
        restate(r).filter(
          (record) => record.kind !== "prepared" || r.log.peek(record.prePrepare.message.seq)?.phase.name === "prepared",
        ),
    },
  },
  {
    name: "checkpoint-without-client-table",
    section: "§4.3",
    what: "omits the client table from the state of a checkpoint",
    promise:
      "A client misses the replies, all replicas restart from the checkpoint, and the client's second asking is executed like a new request: exactly once breaks.",
    breaks: { ReplicatedState: { snapshot: () => (state) => state.tree.snapshot() } },
  },

  // State transfer
  {
    name: "state-asked-of-one-neighbour",
    section: "TOCS '02 §5.3.2",
    what: "always asks the same neighbour for the state, even if it never answers",
    promise:
      "A replica lags behind the others' checkpoint and its neighbour has crashed, so it never catches up and the rest are too few for a quorum: liveness breaks.",
    breaks: {
      byPatience: () => (r) => [(r.self + 1) % r.config.replicas],
    },
  },
  {
    name: "known-node-taken-for-complete",
    section: "TOCS '02 §5.3.2",
    what: "treats a partly fetched branch of the state as complete",
    promise:
      "The others move on to a later checkpoint in the middle of a transfer, and the replica stops with a broken invariant when it puts the state together: liveness breaks, for a correct replica is lost.",
    breaks: {
      StateFetch: {
        _want: (want) => (fetch, path, digest, local) => {
          const known = fetch._earlier.get(digest);
          if (known === undefined) want(fetch, path, digest, local);
          else fetch._nodes.set(digest, known);
        },
      },
    },
  },
  {
    name: "client-table-survives-state-transfer",
    section: "TOCS '02 §5.3.2",
    what: "keeps saved rows of its old client table after a state transfer",
    promise:
      "A replica catches up by state transfer, goes on from its old rows, and has another state than the others after the same batches: agreement breaks.",
    breaks: {
      ClientTable: {
        forget: () => (table) => {
          for (const client of table._changed) table._rows.delete(client);
          table._changed.clear();
        },
      },
    },
  },

  // Retransmission
  {
    name: "nothing-resent-within-a-view-change",
    section: "TOCS '02 §5.2",
    what: "resends view-changes and new-views only to replicas in an earlier view",
    promise:
      "The primary crashes, the others all ask for the next view, and the network loses these view-changes: nobody sends them again and no timer runs, so liveness breaks.",
    breaks: {
      onStatus: (onStatus) => (r, signed, from) => onStatus(r, { ...signed, message: { ...signed.message, inView: true } }, from),
    },
  },
  {
    name: "proof-of-commit-for-another-number",
    section: "§4.2",
    what: "accepts a proof of a committed batch with commits for another sequence number",
    promise:
      "A liar sends a replica that lags an old batch with its real commits as the proof for the next number, and the replica executes it there: agreement breaks.",
    breaks: {
      committedIn: (committedIn) => (r, commits, seq, digest) =>
        committedIn(
          r,
          commits.map((claim) => ({ ...claim, message: { ...claim.message, seq } })),
          seq,
          digest,
        ),
    },
  },
  {
    name: "budget-never-refilled",
    section: "§4.5.2",
    what: "never refills the budget of a peer",
    promise:
      "After a few view changes the replicas refuse each other's view-changes unread, and the next crash of a primary stops the service: liveness breaks.",
    breaks: {
      renewBudgets: (renewBudgets) => (r) => {
        const before = [...r.spent];
        renewBudgets(r);
        for (const [replica, cost] of before) r.spent.set(replica, cost);
      },
    },
  },

  // Persistence and recovery
  {
    name: "view-change-sent-before-written",
    section: "§4.4",
    what: "sends its view-change before writing it to disk",
    promise:
      "It crashes between the two, wakes up in the old view and commits a batch there that its view-change did not name, and the new view orders another one: agreement breaks.",
    breaks: {
      startViewChange: (startViewChange) => (r, target, because) =>
        withEffects(r, sendFirst, () => startViewChange(r, target, because)),
    },
  },
  {
    name: "certificate-not-synchronised",
    section: "§4.4",
    what: "sends its commit before the certificate is synchronized to the disk",
    promise:
      "The power fails after a batch was answered, the primary stays down, and the next view gives the number to another batch because the certificates are gone: durability breaks.",
    breaks: {
      ReplicaState: {
        save: (save) => (r, record, options) => save(r, record, record.kind === "prepared" ? { sync: false } : options),
      },
    },
  },
  {
    name: "restarted-primary-reuses-numbers",
    section: "§4.2",
    what: "continues after the last committed number when it restarts as primary",
    promise:
      "It crashes with proposals under way and proposes other batches for the same numbers of the same view: a correct replica is accused.",
    breaks: {
      lastProposed: () => (slots) => Math.max(0, ...slots.map(({ seq, committed }) => (committed === null ? 0 : seq))),
    },
  },

  // Reads
  {
    name: "restarted-replica-reads-too-early",
    section: "TOCS '02 §5.1.3",
    what: "answers reads after a restart before it has executed all prepared batches",
    promise:
      "It executed and answered a write, lost that record with the power, and now confirms the old value together with a slow replica and a liar: linearizability breaks.",
    breaks: {
      lastPrepared: () => (slots) => Math.max(0, ...slots.map(({ seq, committed }) => (committed === null ? 0 : seq))),
    },
  },
  {
    name: "writes-sure-at-weak-quorum",
    section: "TOCS '02 §5.1.3",
    what: "accepts a write after f+1 matching replies although reads are fast",
    promise:
      "One correct replica and a liar answer a write, then the liar and the replicas that are behind answer a later read with the old value: linearizability breaks.",
    breaks: {
      Client: {
        _accept: (accept) => (client, pending, reply) => {
          const { answers, liars } = client._config;
          const needed = pending.request.message.readOnly ? answers : liars + 1;
          during(client, { _config: { ...client._config, answers: needed } }, () => accept(client, pending, reply));
        },
      },
    },
  },

  // Client table and batches
  {
    name: "full-window-loses-oldest-reply",
    section: "§4.1",
    what: "discards a client's oldest reply one request too early",
    promise:
      "A client uses its whole window, the replies are lost, and nobody can answer when it asks for the oldest one again: a correct client is never answered, so liveness breaks.",
    breaks: {
      ClientTable: {
        record: (record) => (table, request, reply) =>
          during(table, { _window: table._window - 1 }, () => record(table, request, reply)),
      },
    },
  },
  {
    name: "largest-request-blocks-the-queue",
    section: "TOCS '02 §5.1.4",
    what: "cannot fit a request of the maximum size into any batch",
    promise:
      "One client sends such a request, and every primary in turn stops in front of it and proposes nothing that came later: liveness breaks for all clients.",
    breaks: {
      fillBatch: (fillBatch) => (waiting, config) => {
        const [first, ...others] = fillBatch(waiting, config);
        // With the overhead of a request, the first one alone can be too large.
        return first === undefined || first.request.payload.length + 80 > config.batchBytesMax ? [] : [first, ...others];
      },
    },
  },
  {
    name: "known-signature-is-enough",
    section: "§4.2",
    what: "accepts a request with a known signature without comparing its content",
    promise:
      "A client has sent its request to all, and a lying primary proposes other operations under the same signature: what nobody asked for is executed, so validity breaks.",
    breaks: {
      isChecked:
        (_, { isCopy, requestKey }) =>
        (r, claim) => {
          const known = r.pool.get(requestKey(claim.message))?.request;
          return isCopy(claim, known && { ...known, payload: claim.payload });
        },
    },
  },
  {
    name: "vote-for-another-batch-vouches",
    section: "§4.2",
    what: "counts a vote for another batch as a voucher for this one",
    promise:
      "A lying primary sends a good batch to the first backup and forged requests to the others, who take the first one's vote for a check: what nobody asked for is executed, so validity breaks.",
    breaks: {
      takeVouched: (takeVouched) => (r, slot) => {
        const { unproven, prepares, commits } = slot;
        if (unproven === null) return;
        const { digest } = unproven;
        const agreeing = <V extends { message: object }>(votes: Map<number, V>) =>
          new Map([...votes].map(([replica, vote]) => [replica, { ...vote, message: { ...vote.message, digest } }]));
        during(slot, { prepares: agreeing(prepares), commits: agreeing(commits) }, () => takeVouched(r, slot));
      },
    },
  },

  // Evidence
  {
    name: "later-certificate-counts-as-hidden",
    section: "§4.4",
    what: "accuses a replica whose view-change shows a later certificate for the same batch",
    promise:
      "A batch prepares again in a later view, and the replica rightly shows the later certificate only: a correct replica is accused.",
    breaks: {
      hiddenCertificate: (hiddenCertificate) => (a, b) => {
        if (a.kind !== "commit" || b.kind !== "view-change") return hiddenCertificate(a, b);
        return hiddenCertificate(a, { ...b, prepared: b.prepared.filter(({ view }) => view <= a.view) });
      },
    },
  },
]);
