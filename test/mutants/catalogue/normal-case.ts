import { mutantsOf } from "../mutant.js";
import { accepting, withQuorum } from "../tools.js";

/** §4.2: the three phases of the normal case, and execution in order. */
export const NORMAL_CASE = mutantsOf("pbft", [
  {
    name: "quorum-is-a-majority",
    section: "§4.2",
    what: "uses majorities as quorums",
    breaks: {
      quorumsOf: (quorumsOf) => (config) => ({ ...quorumsOf(config), quorum: Math.floor(config.replicas / 2) + 1 }),
    },
  },
  {
    name: "quorum-of-2f+1-for-any-n",
    section: "§4.2",
    what: "uses quorums of 2f+1 even if n is larger than 3f+1",
    breaks: {
      quorumsOf: (quorumsOf) => (config) => ({ ...quorumsOf(config), quorum: 2 * config.faults + 1 }),
    },
  },
  {
    name: "prepared-at-weak-quorum",
    section: "§4.2",
    what: "treats a batch as prepared after one vote too few",
    breaks: {
      prepared: (prepared) => (slot, quorum) => prepared(slot, quorum - 1),
    },
  },
  {
    name: "committed-at-weak-quorum",
    section: "§4.2",
    what: "treats a batch as committed after one commit too few",
    breaks: {
      committedBy: (committedBy) => (slot, digest, quorum) => committedBy(slot, digest, quorum - 1),
    },
  },
  {
    name: "executed-when-prepared",
    section: "§4.2",
    what: "executes a prepared batch without waiting for commits",
    breaks: {
      enterCommitted: (enterCommitted) => (r, slot, batch) => withQuorum(r, 0, () => enterCommitted(r, slot, batch)),
    },
  },
  {
    name: "prepares-of-any-digest",
    section: "§4.2",
    what: "counts prepares for other batches",
    breaks: {
      prepared:
        (_, { claimOf }) =>
        ({ prePrepare, prepares }, quorum) => {
          if (prePrepare === null || 1 + prepares.size < quorum) return null;
          return { prePrepare: claimOf(prePrepare), prepares: [...prepares.values()].map(claimOf) };
        },
    },
  },
  {
    name: "prepares-counted-by-message",
    section: "§4.2",
    what: "counts prepares by message, not by sender",
    breaks: {
      onVote: (onVote) => (r, signed, from) => {
        onVote(r, signed, from);
        const slot = r.log.peek(signed.message.seq);
        if (signed.kind !== "prepare" || slot?.prepares.delete(from) !== true) return;
        slot.prepares.set(r.config.replicas + slot.prepares.size, signed);
      },
    },
  },
  {
    name: "primarys-prepare-counts",
    section: "§4.2",
    what: "counts a prepare from the primary in addition to its pre-prepare",
    breaks: { reasonToDropVote: accepting("prepare-from-primary") },
  },
  {
    name: "second-pre-prepare-accepted",
    section: "§4.2",
    what: "replaces an accepted pre-prepare with a second one, and votes for it",
    breaks: {
      onPrePrepare: (onPrePrepare) => (r, signed, from) => {
        const slot = r.log.peek(signed.message.seq);
        if (slot !== null) slot.phase = { name: "empty" };
        onPrePrepare(r, signed, from);
      },
    },
  },
  {
    name: "old-votes-count",
    section: "§4.2",
    what: "counts votes from earlier views",
    breaks: {
      reasonToDropVote: (reasonToDropVote) => (r, vote, from) =>
        reasonToDropVote(r, vote.kind !== "pre-prepare" && vote.view < r.view ? { ...vote, view: r.view } : vote, from),
    },
  },
  {
    name: "batch-digest-unchecked",
    section: "§4.2",
    what: "doesn't compare a batch with the digest in its pre-prepare",
    breaks: {
      readableBatch:
        (readableBatch, { Batch }) =>
        (r, digest, attachment) => {
          const batch = readableBatch(r, attachment === null ? digest : r.ports.hash(attachment), attachment);
          return typeof batch === "string" ? batch : new Batch(batch.requests, batch.bytes, digest);
        },
    },
  },
  {
    name: "no-high-water-mark",
    section: "§4.2",
    what: "has no high water mark, for sequence numbers, checkpoints or catching up",
    breaks: { ReplicaState: { high: () => () => Number.MAX_SAFE_INTEGER } },
  },
  {
    name: "gaps-jumped",
    section: "§4.2",
    what: "executes a committed batch before earlier ones",
    breaks: {
      executeNext: (executeNext) => (r) => {
        const next = r.log.slots().find(({ seq, committed }) => seq > r.lastExecuted && committed !== null);
        if (next !== undefined) r.lastExecuted = next.seq - 1;
        return executeNext(r);
      },
    },
  },
  {
    name: "false-accusation",
    section: "§4.2",
    what: "accuses a primary that only repeats its pre-prepare",
    breaks: {
      onPrePrepare: (onPrePrepare) => (r, signed, from) => {
        const first = r.log.peek(signed.message.seq)?.prePrepare ?? null;
        if (first === null) onPrePrepare(r, signed, from);
        else r.accuse(from, first, signed);
      },
    },
  },
  {
    name: "pre-prepare-from-anyone",
    section: "§4.2",
    what: "accepts pre-prepares from backups",
    breaks: {
      reasonToDropVote: (reasonToDropVote) => (r, vote, from) =>
        reasonToDropVote(r, vote, vote.kind === "pre-prepare" ? r.primary : from),
    },
  },
]);
