import { mutantsOf } from "../../mutant.ts";
import { sendFirst, withEffects } from "../../tools.ts";

/** What must be on disk before a message is sent, and what a restart makes of it. */
export const PBFT_STORAGE = mutantsOf("pbft", [
  {
    name: "proposal-sent-before-its-record",
    section: "§4.2",
    what: "sends a pre-prepare before writing it to disk",
    breaks: { propose: (propose) => (r) => withEffects(r, sendFirst, () => propose(r)) },
  },
  {
    name: "accepted-not-recorded",
    section: "§4.2",
    what: "doesn't write accepted pre-prepares to disk as a backup",
    breaks: {
      ReplicaState: {
        save: (save) => (r, record, options) => (record.kind !== "accepted" || r.isPrimary) && save(r, record, options),
      },
    },
  },
  {
    name: "prepared-not-recorded",
    section: "§4.4",
    what: "doesn't write prepared certificates to disk",
    breaks: { ReplicaState: { save: (save) => (r, record, options) => record.kind !== "prepared" && save(r, record, options) } },
  },
  {
    name: "executed-not-recorded",
    section: "§4.2",
    what: "doesn't write executed batches to disk",
    breaks: { ReplicaState: { save: (save) => (r, record, options) => record.kind !== "executed" && save(r, record, options) } },
  },
  {
    name: "view-change-not-recorded",
    section: "§4.4",
    what: "forgets after a restart that it has left a view",
    breaks: {
      ReplicaState: { save: (save) => (r, record, options) => record.kind !== "view-change" && save(r, record, options) },
    },
  },
  {
    name: "new-view-not-recorded",
    section: "§4.4",
    what: "doesn't write an accepted new-view to disk",
    breaks: {
      ReplicaState: {
        save: (save) => (r, record, options) => (record.kind !== "new-view" || r.isPrimary) && save(r, record, options),
      },
    },
  },
  {
    name: "view-not-restated",
    section: "§4.3",
    what: "loses the current view when it compacts its log",
    breaks: { restate: (restate) => (r) => restate(r).filter(({ kind }) => kind !== "new-view") },
  },
  {
    name: "votes-not-restated",
    section: "§4.3",
    what: "loses its latest votes when it compacts its log",
    breaks: { restate: (restate) => (r) => restate(r).filter(({ kind }) => kind !== "accepted") },
  },
  {
    name: "restatement-drops-older-certificates",
    section: "§4.3",
    isBlind: true,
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
    name: "view-change-sent-before-written",
    section: "§4.4",
    isBlind: true,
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
    isBlind: true,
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
    isBlind: true,
    what: "continues after the last committed number when it restarts as primary",
    promise:
      "It crashes with proposals under way and proposes other batches for the same numbers of the same view: a correct replica is accused.",
    breaks: {
      lastProposed: () => (slots) => Math.max(0, ...slots.map(({ seq, committed }) => (committed === null ? 0 : seq))),
    },
  },
  {
    name: "view-change-sent-before-it-is-saved",
    section: "§4.4",
    isBlind: true,
    what: "sends its view-change before the record is on disk",
    promise:
      "A replica sends a view-change, crashes, and restarts in the old view. There, it helps a liar and another replica to commit a batch. Its view-change does not mention this batch, so the new view replaces it: agreement breaks.",
    breaks: {
      startViewChange: (startViewChange) => (r, target, because) =>
        withEffects(r, sendFirst, () => startViewChange(r, target, because)),
    },
  },
  {
    name: "certificate-not-synced",
    section: "§4.2",
    isBlind: true,
    what: "sends its commit without waiting until the prepared certificate is safe from a power failure",
    promise:
      "A batch commits, a client gets its result, and all replicas lose power. They restart without certificates. If the view changes before the batch prepares again, no view-change mentions it, and the client's operation is lost.",
    breaks: {
      ReplicaState: {
        save: (save) => (r, record, options) => save(r, record, record.kind === "prepared" ? { sync: false } : options),
      },
    },
  },
  {
    name: "restart-forgets-certificates-of-earlier-views",
    section: "§4.4",
    isBlind: true,
    what: "restores a prepared certificate after a restart only if it is from the current view",
    promise:
      "A batch commits in view 0. View 1 begins, a checkpoint rewrites the log, and the replicas restart before the batch prepares again. Nobody mentions the batch in the change to view 2, which replaces it.",
    breaks: {
      voteAgain: (voteAgain) => (r, record) => {
        if (record.prePrepare.message.view === r.view) voteAgain(r, record);
      },
    },
  },
  {
    name: "restart-restores-the-first-certificate",
    section: "§4.4",
    isBlind: true,
    what: "restores the first certificate that its log has for a sequence number, not the one from the latest view",
    promise:
      "Safety. Replica 2 alone prepares batch a in view 0. In view 1, the liar 0 and replicas 1 and 2 commit batch b for the same number, and only replica 1 executes it. Replica 2 restarts and shows the certificate of a, so view 2 repeats a, and replicas 2 and 3 execute it.",
    breaks: {
      voteAgain: (voteAgain) => (r, record) => {
        const slot = r.log.peek(record.prePrepare.message.seq);
        const first = slot?.certificate ?? null;
        voteAgain(r, record);
        if (slot !== null && first !== null) slot.certificate = first;
      },
    },
  },
  {
    name: "power-failure-erases-only-known-votes",
    section: "§4.2",
    isBlind: true,
    what: "abstains after a power failure only up to the last number in its log, although the log can have lost later ones",
    promise:
      "Safety. The lying primary 0 proposes batch a for number 9 to replicas 2 and 3, and a prepares at 3. A power failure makes replica 2 forget its vote, so it also commits batch b for 9, and replica 1 executes b. The liar then shows the certificate of a, and the next view repeats a, because both certificates are from view 0.",
    breaks: {
      recover:
        (recover, { lastProposed }) =>
        (r, saved) => {
          recover(r, saved);
          if (saved.powerFailed !== true || r.forgotten === null || !r.inView) return;
          r.forgotten = { view: r.view, seq: lastProposed(r.log.slots()) };
          r.save({ kind: "prepares-forgotten", ...r.forgotten });
        },
    },
  },
]);
