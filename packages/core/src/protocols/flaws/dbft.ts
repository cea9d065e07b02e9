/**
 * dBFT 1.0, the consensus of NEO until 2019. It can fork, even without a liar (neo-project/neo, pull request 320).
 * The repair is the commit phase of dBFT 2.0, which can be stuck instead (dbft-lock).
 *
 * Unlike in NEO's node before pull request 547 (commit e86a8b63f), to keep this model short:
 * - A replica asks only for the next view, and counts requests for later ones, too. NEO's node asks for one view more
 *   at each timeout, and jumps to a view once a quorum asks for exactly that one.
 * - The speaker proposes at once, and responds to its own request. Nobody proposes or waits without requests.
 * - `bft` resends lost messages.
 * The repaired protocol differs from dBFT 2.0 in the same ways as dbft-lock.
 */
import type { Batch, Declared } from "../../runtime/one-file/declared.ts";

const about = { height: "number", view: "number", digest: "digest" } as const;

const table = {
  messages: {
    "prepare-request": { ...about, batch: "batch" },
    "prepare-response": about,
    commit: about,
    "change-view": { height: "number", view: "number" },
    block: { height: "number", batch: "batch", responses: "responses | null", commits: "commits | null" },
  },
  certificates: {
    responses: { of: "prepare-response", same: ["height", "view", "digest"] },
    commits: { of: "commit", same: ["height", "view", "digest"] },
  },
} as const;

/** `batch` is the block to which this replica has responded in this view. */
type View = { batch: Batch | null; isChanging: boolean; hasCommitted: boolean };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "dBFT 1.0, repaired" : "dBFT 1.0",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["prepare-request", "prepare-response", ...(isRepaired ? (["commit"] as const) : [])],
    words: { seq: "height", leader: "speaker" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const speakerOf = (height: number, view: number) => (((height - view) % replicas) + replicas) % replicas;

      const inNewView: View = { batch: null, isChanging: false, hasCommitted: false };
      const my = replica.remember({ height: 0, view: 0, ...inNewView });

      // Flaw: a quorum of responses makes a block final, but a replica can respond again in the next view.
      // Repair: only a quorum of commits makes a block final.
      const proof = isRepaired ? "commits" : "responses";

      return {
        accepts(message, from) {
          if (message.kind === "block")
            return message[proof]?.height === message.height && message[proof].digest === message.batch.digest;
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
          const signatures = about && replica.certificate(proof, about);
          if (my.batch && signatures)
            return replica.execute(my.batch, {
              kind: "block",
              height,
              batch: my.batch,
              responses: null,
              commits: null,
              [proof]: signatures,
            });
          if (my.hasCommitted) return;

          // The next view begins once a quorum has asked for it, or for a later one.
          const changes = [...replica.heard({ kind: "change-view", height }).values()].filter((change) => change.view > view);
          if (changes.length >= quorum) return void Object.assign(my, inNewView, { view: view + 1 });

          // Repair: a replica that wants to leave takes part only if so many have committed that the view can't change.
          if (isRepaired && my.isChanging && replica.heard({ kind: "commit", height }).size <= faults) return;

          const isBusy = replica.isBusy || replica.heard({ height }).size > faults;
          const request = replica.heard({ kind: "prepare-request", height, view }).get(speaker);
          const batch = self === speaker && !request && replica.take({ orEmpty: isBusy });
          if (batch) replica.tell({ kind: "prepare-request", height, view, digest: batch.digest, batch });

          if (request && my.batch === null) {
            my.batch = request.batch;
            replica.tell({ kind: "prepare-response", height, view, digest: request.digest });
          }

          // Repair: a replica commits after a quorum of responses, and then never leaves its view.
          if (isRepaired && about && replica.heard({ kind: "prepare-response", ...about }).size >= quorum) {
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
