/**
 * dBFT 2.0, the consensus of NEO since 2019. If one replica fails, the others can be stuck for ever: some have
 * committed, the rest want another view, and neither group is a quorum (neo-project/neo-modules, issue 792).
 * The repair is ours: it is the view change of PBFT.
 *
 * Unlike in NEO's node (commit 52894dbf1) and the Go library nspcc-dev/dbft (commit bccf73c), to keep this model short:
 * - A replica that wants to leave counts only commits. NEO adds the replicas that have been silent for a whole block,
 *   as failed, which doesn't help if one fails within a block. The library adds those that are silent in this view.
 * - A replica that wants to leave ignores a prepare-request, as NEO's node does. The library answers it.
 * - A replica always asks for the next view after a timeout. The originals don't if more than f replicas have committed
 *   or failed; they ask for a recovery message instead.
 * - A replica goes one view at a time. The originals jump to any view that a quorum asks for.
 * - Messages don't extend the timer, as they do in the library, and in NEO's node since pull request 704.
 * - The speaker proposes at once, and responds to its own request. Nobody proposes or waits without requests.
 * - `bft` resends lost messages, in place of recovery messages.
 */
import type { Batch, Declared, TypeOf } from "../../runtime/one-file/declared.ts";

const about = { height: "number", view: "number", digest: "digest" } as const;

const table = {
  messages: {
    "prepare-request": { ...about, batch: "batch", changes: "changes | null" },
    "prepare-response": about,
    commit: about,
    "change-view": { height: "number", view: "number", lock: "lock | null" },
    block: { height: "number", batch: "batch", commits: "commits" },
  },
  records: { lock: { batch: "batch", responses: "responses" } },
  certificates: {
    responses: { of: "prepare-response", same: ["height", "view", "digest"] },
    commits: { of: "commit", same: ["height", "view", "digest"] },
    changes: { of: "change-view", same: ["height", "view"] },
  },
} as const;

type Lock = TypeOf<typeof table, "lock">;
type Changes = TypeOf<typeof table, "changes">;
/** `batch` is the block to which this replica has responded in this view. */
type View = { batch: Batch | null; isChanging: boolean; hasCommitted: boolean };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "dBFT 2.0, repaired" : "dBFT 2.0",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["prepare-request", "prepare-response", "commit"],
    words: { seq: "height", leader: "speaker" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const speakerOf = (height: number, view: number) => (((height - view) % replicas) + replicas) % replicas;

      const inNewView: View = { batch: null, isChanging: false, hasCommitted: false };
      /** `lock` is the latest block that this replica has committed to. */
      const atFirst: View & { view: number; lock: Lock | null } = { ...inNewView, view: 0, lock: null };
      const my = replica.remember({ height: 0, ...atFirst });

      /** The block with the latest lock in these change-views. */
      function latestIn(changes: Changes | null) {
        const locks = (changes?.votes ?? []).flatMap(({ message }) => message.lock ?? []);
        return locks.sort((a, b) => b.responses.view - a.responses.view)[0]?.batch;
      }

      function askForNextView() {
        my.isChanging = true;
        replica.tell({ kind: "change-view", height: my.height, view: my.view + 1, lock: my.lock });
      }

      // Repair: a new speaker shows a quorum of change-views, and must repeat the latest block that they name.
      const needsChanges = (view: number) => isRepaired && view > 0;

      return {
        accepts(message, from) {
          if (message.kind === "block")
            return message.commits.height === message.height && message.commits.digest === message.batch.digest;
          const { height, view } = message;
          if (message.kind === "change-view" && message.lock) {
            const { batch, responses } = message.lock;
            return responses.height === height && responses.view < view && responses.digest === batch.digest;
          }
          if (message.kind !== "prepare-request") return true;
          const { digest, batch, changes } = message;
          if (needsChanges(view) && (changes?.height !== height || changes.view !== view)) return false;
          return from === speakerOf(height, view) && batch.digest === digest && (latestIn(changes) ?? batch).digest === digest;
        },

        advance() {
          if (my.height !== replica.executed + 1) Object.assign(my, atFirst, { height: replica.executed + 1 });
          const { height, view } = my;
          const speaker = speakerOf(height, view);
          Object.assign(replica, { view, leader: speaker });

          for (const block of replica.heard({ kind: "block", height }).values()) return replica.execute(block.batch, block);
          const about = my.batch && { height, view, digest: my.batch.digest };
          const commits = about && replica.certificate("commits", about);
          if (my.batch && commits) return replica.execute(my.batch, { kind: "block", height, batch: my.batch, commits });

          // Flaw: a replica that has committed never leaves its view, so the others can lack a quorum to leave it.
          // Repair: it leaves like any other replica, and its change-view names the block.
          if (my.hasCommitted && !isRepaired) return;

          // The next view begins once a quorum has asked for it, or for a later one.
          const asking = [...replica.heard({ kind: "change-view", height }).values()].filter((change) => change.view > view);
          if (asking.length >= quorum) return void Object.assign(my, inNewView, { view: view + 1 });

          // Repair: it follows f+1 replicas that want to leave, so a liar can't keep the replicas out of step.
          if (isRepaired && !my.isChanging && asking.length > faults) return askForNextView();

          // Repair: a replica that wants to leave no longer takes part, not even after f+1 commits.
          if (my.isChanging && (isRepaired || replica.heard({ kind: "commit", height }).size <= faults)) return;

          const isBusy = replica.isBusy || my.hasCommitted || replica.heard({ height }).size > faults;
          const request = replica.heard({ kind: "prepare-request", height, view }).get(speaker);
          if (self === speaker && !request) {
            const changes = needsChanges(view) ? replica.certificate("changes", { height, view }) : null;
            const batch = (changes || !needsChanges(view)) && (latestIn(changes) ?? replica.take({ orEmpty: isBusy }));
            if (batch) replica.tell({ kind: "prepare-request", height, view, digest: batch.digest, batch, changes });
          }

          if (request && my.batch === null) {
            my.batch = request.batch;
            replica.tell({ kind: "prepare-response", height, view, digest: request.digest });
          }

          const responses = about && !my.hasCommitted && replica.certificate("responses", about);
          if (responses && my.batch) {
            my.hasCommitted = true;
            my.lock = { batch: my.batch, responses };
            return replica.tell({ kind: "commit", ...about });
          }

          const timeout = (replica.timeout / 2) * 2 ** Math.min(view, 10);
          if (isBusy && !my.isChanging && replica.waited("view", timeout, `${height} ${view}`)) askForNextView();
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
