import type { SeqNum } from "@bft/core";
import {
  type Claimed,
  type Commit,
  type Committed,
  claimOf,
  makeBatch,
  type PbftMessage,
  type PbftSigned,
  type PrePrepare,
  type Prepare,
} from "@bft/core/pbft";
import { commonLies } from "../../../byzantine/common.js";
import { getOrCreate, LatestMap } from "../../../collections.js";
import { SecondBatches } from "./equivocate.js";
import { batchOf, later, otherDigest, type PbftLies, slotName } from "./tools.js";

/** Messages that a replica sends only after a batch is prepared. */
const AFTER_PREPARE: ReadonlySet<PbftMessage["kind"]> = new Set(["commit", "reply", "checkpoint", "committed"]);

export const BACKUP: PbftLies = {
  "double-vote": {
    summary: "sends all replicas two prepares and two commits for each slot, in a different order to each half",
    holds: "only the first vote of a replica counts in each phase, and the second one is evidence against it",
    create(liar) {
      const [first] = liar.halves;
      return liar.replacing((signed, to) => {
        if (signed.kind !== "prepare" && signed.kind !== "commit") return null;
        const lie = liar.sign({ ...signed.message, digest: otherDigest(signed.message.digest) });
        return to.flatMap((id) => (first.includes(id) ? liar.send([id], signed, lie) : liar.send([id], lie, signed)));
      });
    },
  },
  "prepare-as-primary": {
    summary: "as primary also sends a prepare for its own proposal",
    holds: "the primary counts once: its prepare is refused, and a quorum of different replicas is still needed",
    // The pre-prepare already counts as the primary's vote (§4.2).
    create: (liar) => liar.rewriting({ "pre-prepare": (truth) => [truth, { ...truth, kind: "prepare" }] }),
  },
  "commit-early": {
    summary: "sends its commit together with its pre-prepare or prepare, before anything prepared",
    holds: "a batch commits only with a quorum of commits, and the correct replicas among them hold a prepared certificate",
    create(liar) {
      const withCommit = (truth: PrePrepare | Prepare): readonly PbftMessage[] => [truth, { ...truth, kind: "commit" }];
      return liar.rewriting({ "pre-prepare": withCommit, prepare: withCommit });
    },
  },
  "vote-to-one": {
    summary: "sends its prepares and commits to one replica only",
    holds: "the others reach a quorum without it, perhaps a little later",
    create(liar) {
      const receiver = liar.random.pick(liar.others);
      return liar.replacing((signed, to) => {
        if (signed.kind !== "prepare" && signed.kind !== "commit") return null;
        return to.includes(receiver) ? liar.send([receiver], signed) : [];
      });
    },
  },
  "mute-after-prepare": {
    summary: "proposes and prepares, but sends no commits, replies or checkpoints",
    holds: "a quorum of the others commits, answers and takes checkpoints without it",
    create: (liar) => (_input, honest) =>
      honest.filter((effect) => {
        const signed = liar.own(effect);
        return signed === null || !AFTER_PREPARE.has(signed.kind);
      }),
  },
  ...commonLies<PbftMessage>({
    "stale-replay":
      "replicas recognize old messages by their view, sequence number or timestamp, so nothing counts or executes twice",
    amnesia: "a forgetful replica is no worse than any other liar: the others still agree",
    twin: "one key has one vote, so the two together can do no more than one liar can",
  }),
  "thin-proof": {
    summary:
      "answers status messages with false proofs that a batch committed: only its own commit, or the commits for another number",
    holds: "a proof needs a quorum of commits for this very number, so the others refuse it and execute nothing",
    create(liar) {
      const batches = new LatestMap<string, Uint8Array>(64);
      const votes = new LatestMap<string, Map<number, Claimed<Commit>>>(64);
      const note = ({ signer, kind, message, payload, signature, attachment }: PbftSigned): void => {
        if (kind === "pre-prepare" && attachment !== null) batches.set(message.digest, attachment);
        if (kind !== "commit") return;
        const same = getOrCreate(votes, `${slotName(message)} ${message.digest}`, () => new Map<number, Claimed<Commit>>());
        same.set(signer.id, { signerId: signer.id, message, payload, signature });
      };
      const another = (seq: SeqNum) => {
        const committed = [...votes.values()].flatMap((each) => {
          const commits = [...each.values()];
          const [{ message } = { message: null }] = commits;
          const bytes = batches.get(message?.digest ?? "");
          return message?.seq === seq || bytes === undefined || commits.length < liar.quorums.quorum ? [] : { commits, bytes };
        });
        return committed.length > 0 && liar.random.chance(0.5) ? liar.random.pick(committed) : null;
      };
      return (input, honest) => {
        for (const own of honest.flatMap((effect) => liar.own(effect) ?? [])) note(own);
        if (input.kind !== "message") return honest;
        note(input.signed);
        if (input.signed.kind !== "status" || input.via.role !== "replica") return honest;
        const { view, lastExecuted } = input.signed.message;
        if (input.via.id === liar.config.self || lastExecuted >= Number.MAX_SAFE_INTEGER) return honest;
        const seq = later(lastExecuted, 1);
        const { digest, bytes } = makeBatch([], liar.ports);
        const commits = [claimOf(liar.sign<Commit>({ kind: "commit", view, seq, digest }))];
        const proof = another(seq) ?? { commits, bytes };
        const lie = liar.sign<Committed>({ kind: "committed", seq, commits: proof.commits, last: true }, proof.bytes);
        return [...honest, ...liar.send([input.via.id], lie)];
      };
    },
  },
  usurp: {
    summary: "as backup proposes batches in the current view, for the same or the next sequence number",
    holds: "only the primary of the view may propose, so the others refuse its pre-prepares",
    /** Answers each proposal from the primary by proposing a different batch of valid client requests. */
    create(liar) {
      const { replicas, self } = liar.config;
      const answered = new LatestMap<string, true>(64);
      const second = new SecondBatches();
      return (input, honest) => {
        if (input.kind !== "message" || input.signed.kind !== "pre-prepare") return honest;
        const { signer, message } = input.signed;
        const primary = message.view % replicas;
        // The liar answers only the primary's proposals. If two liars answered each other's proposals, they would never stop.
        if (signer.role !== "replica" || signer.id !== primary || primary === self) return honest;
        const batch = batchOf(input.signed);
        if (batch === null || answered.has(slotName(message))) return honest;
        answered.set(slotName(message), true);
        const { digest, bytes } = makeBatch(second.of(batch), liar.ports);
        const lie = { ...message, seq: later(message.seq, liar.random.below(2)), digest };
        return [...honest, ...liar.send(liar.others, liar.sign<PrePrepare>(lie, bytes))];
      };
    },
  },
};
