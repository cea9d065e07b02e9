/**
 * dBFT 2.0, as the Go library nspcc-dev/dbft had it until 2023. Four correct replicas can be stuck for ever
 * (neo-project/neo-modules, issue 792, first case). The repair is half of the library's pull request 70, and the rule
 * of NEO's node in C#. If a replica fails, the others can still be stuck (dbft-lock).
 *
 * Unlike in the library (commit bccf73c), to keep this model short:
 * - A replica that wants to leave counts only commits. The library adds the replicas that it hasn't heard in this view,
 *   as failed (`MoreThanFNodesCommittedOrLost`). So the repair lacks the other half of pull request 70, which stops
 *   `CountFailed` from counting a replica that has committed.
 * - A replica that wants to leave ignores a prepare-request. The library answers it, and ignores only responses.
 * - A replica always asks for the next view after a timeout. The library (`sendChangeView`) doesn't if more than f
 *   replicas have committed or failed; it asks for a recovery message instead.
 * - A replica goes one view at a time. The library (`checkChangeView`) jumps to any view that a quorum asks for.
 * - Messages don't extend the timer, as they do in the library (`extendTimer`).
 * - The speaker proposes at once, and responds to its own request. Nobody proposes or waits without requests.
 * - `bft` resends lost messages, in place of recovery messages.
 */
import type { Batch, Declared } from "../../runtime/one-file/declared.ts";

const about = { height: "number", view: "number", digest: "digest" } as const;

const table = {
  messages: {
    "prepare-request": { ...about, batch: "batch" },
    "prepare-response": about,
    commit: about,
    "change-view": { height: "number", view: "number" },
    block: { height: "number", batch: "batch", commits: "commits" },
  },
  certificates: { commits: { of: "commit", same: ["height", "view", "digest"] } },
} as const;

/** `batch` is the block to which this replica has responded in this view. */
type View = { batch: Batch | null; isChanging: boolean; hasCommitted: boolean };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "dBFT 2.0 until 2023, repaired" : "dBFT 2.0 until 2023",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["prepare-request", "prepare-response", "commit"],
    words: { seq: "height", leader: "speaker" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const speakerOf = (height: number, view: number) => (((height - view) % replicas) + replicas) % replicas;

      const inNewView: View = { batch: null, isChanging: false, hasCommitted: false };
      const my = replica.remember({ height: 0, view: 0, ...inNewView });

      return {
        accepts(message, from) {
          if (message.kind === "block")
            return message.commits.height === message.height && message.commits.digest === message.batch.digest;
          if (message.kind !== "prepare-request") return true;
          return from === speakerOf(message.height, message.view) && message.batch.digest === message.digest;
        },

        advance() {
          if (my.height !== replica.executed + 1) Object.assign(my, inNewView, { height: replica.executed + 1, view: 0 });
          const { height, view } = my;
          const speaker = speakerOf(height, view);
          Object.assign(replica, { view, leader: speaker });

          for (const block of replica.heard({ kind: "block", height }).values()) return replica.execute(block.batch, block);
          const about = my.batch && { height, view, digest: my.batch.digest };
          const commits = about && replica.certificate("commits", about);
          if (my.batch && commits) return replica.execute(my.batch, { kind: "block", height, batch: my.batch, commits });
          // A replica that has committed never leaves its view.
          if (my.hasCommitted) return;

          // The next view begins once a quorum has asked for it, or for a later one.
          const changes = [...replica.heard({ kind: "change-view", height }).values()].filter((change) => change.view > view);
          if (changes.length >= quorum) return void Object.assign(my, inNewView, { view: view + 1 });

          // Flaw: a replica that wants to leave takes part again after f+1 commits, but counts only those of its view.
          // Repair: it also counts those of earlier views, because their senders will never ask for a view either.
          const committed = replica.heard(isRepaired ? { kind: "commit", height } : { kind: "commit", height, view });
          if (my.isChanging && committed.size <= faults) return;

          const isBusy = replica.isBusy || replica.heard({ height }).size > faults;
          const request = replica.heard({ kind: "prepare-request", height, view }).get(speaker);
          const batch = self === speaker && !request && replica.take({ orEmpty: isBusy });
          if (batch) replica.tell({ kind: "prepare-request", height, view, digest: batch.digest, batch });

          if (request && my.batch === null) {
            my.batch = request.batch;
            replica.tell({ kind: "prepare-response", height, view, digest: request.digest });
          }

          if (about && replica.heard({ kind: "prepare-response", ...about }).size >= quorum) {
            my.hasCommitted = true;
            return replica.tell({ kind: "commit", ...about });
          }

          const timeout = (replica.timeout / 2) * 2 ** Math.min(view, 10);
          if (isBusy && !my.isChanging && replica.waited("view", timeout, `${height} ${view}`)) {
            my.isChanging = true;
            replica.tell({ kind: "change-view", height, view: view + 1 });
          }
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
