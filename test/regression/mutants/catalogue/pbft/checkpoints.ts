import { mutantsOf } from "../../mutant.ts";
import { accepting, during, withQuorum } from "../../tools.ts";

/** §4.3: checkpoints and garbage collection. */
export const PBFT_CHECKPOINTS = mutantsOf("pbft", [
  {
    name: "stable-at-weak-quorum",
    section: "§4.3",
    what: "treats a checkpoint as stable after f+1 votes",
    breaks: {
      onCheckpoint: (onCheckpoint) => (r, signed, from) =>
        withQuorum(r, r.system.weakQuorum, () => onCheckpoint(r, signed, from)),
    },
  },
  {
    name: "stable-without-proof",
    section: "§4.3",
    what: "believes a stable checkpoint without checking its signatures",
    breaks: {
      checkCheckpoints: (checkCheckpoints) => (r, certificate) =>
        during(r, { ports: { ...r.ports, verify: () => true } }, () => checkCheckpoints(r, certificate)),
    },
  },
  {
    name: "log-kept",
    section: "§4.3",
    what: "keeps the log below a stable checkpoint",
    breaks: { Log: { discard: () => () => undefined } },
  },
  {
    name: "checkpoint-votes-without-window",
    section: "§4.3",
    what: "keeps votes for checkpoints far above the window",
    breaks: { reasonToDropCheckpoint: accepting("above-window") },
  },
  {
    name: "checkpoint-between-steps",
    section: "§4.3",
    what: "misses a checkpoint that falls between two batches of one step",
    breaks: {
      executeNext: (executeNext) => (r) => {
        const hasExecuted = executeNext(r);
        while (executeNext(r));
        return hasExecuted;
      },
    },
  },
  {
    name: "digest-of-a-later-state",
    section: "§4.3 (we differ)",
    what: "computes the digest of a checkpoint from a later state",
    breaks: {
      digestCheckpoints: (digestCheckpoints) => (r) => {
        r.undigested = r.undigested.map(({ seq }) => ({ seq, root: r.state.snapshot() }));
        return digestCheckpoints(r);
      },
    },
  },
  {
    name: "checkpoint-counts-contrary-votes",
    section: "§4.3",
    isBlind: true,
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
    name: "checkpoint-without-client-table",
    section: "§4.3",
    isBlind: true,
    what: "omits the client table from the state of a checkpoint",
    promise:
      "A client misses the replies, all replicas restart from the checkpoint, and the client's second asking is executed like a new request: exactly once breaks.",
    breaks: { ReplicatedState: { snapshot: () => (state) => state.tree.snapshot() } },
  },
  {
    name: "checkpoint-without-recent-replies",
    section: "§4.3",
    isBlind: true,
    what: "takes the snapshot for a checkpoint without writing the latest changes of the client table to it",
    promise:
      "A replica fetches the state at a checkpoint, but the state does not say which requests were executed. When a request is ordered a second time, this replica executes it again, and the others do not.",
    breaks: { ReplicatedState: { snapshot: () => (state) => state.tree.snapshot() } },
  },
  {
    name: "checkpoints-above-the-window-kept",
    section: "§4.3",
    isBlind: true,
    what: "stores checkpoint messages for sequence numbers above H",
    promise:
      "A liar sends a checkpoint message for every sequence number that exists. Each correct replica stores them all, so its memory grows without limit.",
    breaks: { reasonToDropCheckpoint: accepting("above-window") },
  },
  {
    name: "checkpoint-drops-batches-of-earlier-views",
    section: "§4.4",
    isBlind: true,
    what: "rewrites the log at a stable checkpoint without the batches of earlier views",
    promise:
      "During a view change, a checkpoint becomes stable on all replicas, and they restart. They still have the certificate for the next batch, but not the batch. Every new view proposes it again, nobody can send it, and the cluster stops.",
    breaks: { restate: (restate) => (r) => restate(r).filter(({ kind }) => kind !== "batch") },
  },
]);
