import { mutantsOf } from "../mutant.js";
import { accepting, during, withQuorum } from "../tools.js";

/** §4.3: checkpoints and garbage collection. */
export const CHECKPOINT = mutantsOf("pbft", [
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
]);
