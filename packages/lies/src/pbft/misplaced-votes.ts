import type { Random } from "@bft/basics/random";
import { getOrCreate, LatestMap, type MessageBase, type SeqNum, type Signed } from "@bft/core";
import { claimsIn } from "@bft/core/evidence";
import {
  type Batch,
  type Claimed,
  claimOf,
  type PbftMessage,
  type PbftSigned,
  type PrePrepare,
  type Prepare,
  type Status,
  type ViewChange,
  type Vote,
} from "@bft/core/pbft";
import { equivocate } from "./equivocate.ts";
import { batchOf, type PbftLie } from "./tools.ts";

/** The limit for each kind of message: enough for four replicas and twelve slots. */
const CLAIMS_MAX = 48;
/** The kinds of messages in certificates and in V. */
const CLAIMED: ReadonlySet<string> = new Set(["pre-prepare", "prepare", "commit", "checkpoint", "view-change"]);

class SeenVotes {
  readonly #claims = new Map<PbftMessage["kind"], LatestMap<string, Claimed<PbftMessage>>>();
  readonly batches = new LatestMap<string, Batch>(16);

  of<K extends PbftMessage["kind"]>(kind: K): readonly Claimed<Extract<PbftMessage, { kind: K }>>[] {
    return [...(this.#claims.get(kind)?.values() ?? [])] as unknown as ReturnType<typeof this.of<K>>;
  }

  note(signed: PbftSigned): void {
    if (signed.kind === "pre-prepare" && !this.batches.has(signed.message.digest)) {
      const batch = batchOf(signed);
      if (batch !== null) this.batches.set(batch.digest, batch);
    }
    for (const claim of claimsIn(claimOf<PbftMessage>(signed)) as Iterable<Claimed<PbftMessage>>) {
      if (!CLAIMED.has(claim.message.kind)) continue;
      const { view, newView = view, seq } = claim.message as Partial<Vote & ViewChange>;
      const claims = getOrCreate(this.#claims, claim.message.kind, () => new LatestMap<string, typeof claim>(CLAIMS_MAX));
      claims.set(`${claim.signerId} ${newView}/${seq}`, claim);
    }
  }
}

/** Picks genuine votes of `size` replicas, of which at least one doesn't match the fields in `place`. */
export function misplaced<V extends MessageBase, F extends keyof V>(
  votes: readonly Claimed<V>[],
  place: Pick<V, F>,
  size: number,
  random: Random,
): readonly Claimed<V>[] | null {
  const fields = Object.keys(place) as F[];
  const differsIn = ({ message }: Claimed<V>) => fields.filter((field) => message[field] !== place[field]);
  const right = votes.filter((vote) => differsIn(vote).length === 0);
  const wrong = votes.filter((vote) => differsIn(vote).length > 0);
  const [other] = random.sample(wrong, 1);
  if (other !== undefined && random.chance(0.3)) {
    const elsewhere = wrong.filter(({ message }) => fields.every((field) => message[field] === other.message[field]));
    const whole = oneOfEachSigner(elsewhere, size);
    if (whole !== null) return whole;
  }
  const almostRight = random
    .sample(fields, fields.length)
    .map((field) => wrong.filter((vote) => differsIn(vote).join() === String(field)));
  for (const some of [...almostRight, wrong]) {
    const mixed = some.length === 0 ? null : oneOfEachSigner([...random.sample(some, 1), ...right, ...some], size);
    if (mixed !== null) return mixed;
  }
  return null;
}

function oneOfEachSigner<V extends MessageBase>(votes: readonly Claimed<V>[], size: number): readonly Claimed<V>[] | null {
  const chosen = new Map<number, Claimed<V>>();
  for (const vote of votes) if (chosen.size < size && !chosen.has(vote.signerId)) chosen.set(vote.signerId, vote);
  return chosen.size < size ? null : [...chosen.values()];
}

/**
 * All signatures are valid, and all quorums complete. So a replica must check what each vote was for (§4.2 to §4.4).
 */
export const misplacedVotes: PbftLie = {
  summary:
    "supports false claims with genuine votes for something else, in view-changes, in new-views, and to replicas that are behind",
  holds: "a replica checks the view, sequence number and digest of each vote in a proof, so it refuses these",
  occasion: { share: 0.1 },
  create(liar) {
    const { random, config, quorums } = liar;
    const { replicas, checkpointInterval } = config;
    const seen = new SeenVotes();
    /** The liar keeps sending its first version of each node of the state tree, even if it is outdated. */
    const nodes = new LatestMap<string, Uint8Array>(256);
    // Votes for other batches exist only if some replicas get another proposal.
    const propose = random.chance(0.5) ? equivocate.create(liar) : null;
    const replaceOwn = liar.rewriting({
      "view-change": falseViewChange,
      "new-view"(truth) {
        const others = seen.of("view-change").filter(({ message }) => message.newView !== truth.view);
        const [other] = random.chance(0.5) ? random.sample(others, 1) : [];
        if (other === undefined) return liar.withFalseViewChange(truth, falseViewChange);
        const rest = truth.viewChanges.filter(({ signerId }) => signerId !== other.signerId).slice(1 - quorums.quorum);
        return liar.newViewOf(truth.view, [...rest, other]);
      },
      "state-nodes": (truth) => ({
        ...truth,
        nodes: truth.nodes.map(({ path, bytes }) => ({ path, bytes: getOrCreate(nodes, path, () => bytes) })),
      }),
    });
    return (input, honest) => {
      const proposed = propose?.(input, honest) ?? honest;
      for (const signed of liar.seen(input, proposed)) seen.note(signed);
      const effects = replaceOwn(input, proposed);
      const status = liar.statusOfOther(input);
      if (status === null) return effects;
      const proof = falseProof(status);
      // The lie must arrive before the truth, because a replica ignores a proof of something that it already knows.
      return proof === null ? effects : [...liar.send([status.from], proof), ...effects];
    };

    /** Falsely proves that the receiver's next batch is committed, or that a later checkpoint is stable. */
    function falseProof({ view, lastExecuted, stableSeq }: Status): Signed<PbftMessage> | null {
      if (random.chance(0.5)) {
        const checkpoints = falseCheckpoints(stableSeq);
        return checkpoints && liar.sign({ kind: "stable-checkpoint", checkpoints });
      }
      const [batch] = random.sample([...seen.batches.values()], 1);
      const seq = (lastExecuted + 1) as SeqNum;
      const commits = batch && misplaced(seen.of("commit"), { view, seq, digest: batch.digest }, quorums.quorum, random);
      return commits ? liar.sign({ kind: "committed", seq, commits, last: true }, batch.bytes) : null;
    }

    /** Returns a quorum of checkpoint messages that disagree, or that all belong to another checkpoint. */
    function falseCheckpoints(above: SeqNum): ViewChange["checkpoints"] | null {
      const all = seen.of("checkpoint");
      const laterOnes = all.filter(({ message }) => message.seq > above);
      const [later] = random.sample(laterOnes, 1);
      if (later === undefined) return null;
      const { seq, stateDigest } = later.message;
      const proof = misplaced(all, { seq, stateDigest }, quorums.quorum, random);
      // Put the highest sequence number first, because a replica ignores the proof unless its first message is about a
      // new checkpoint.
      return proof?.toSorted((a, b) => b.message.seq - a.message.seq) ?? null;
    }

    /** Adds a false certificate to P, or claims a later stable checkpoint with a false proof C (§4.4). */
    function falseViewChange(truth: ViewChange): ViewChange | null {
      if (truth.checkpoints.length > 0 && random.chance(0.3))
        return { ...liar.oneCheckpointLater(truth), checkpoints: falseCheckpoints(truth.stableSeq) ?? truth.checkpoints };
      // If the liar proposed a prepared batch itself, it can sign a null request for that slot, and show the true
      // prepares with it.
      const own = truth.prepared
        .map(({ prePrepare }) => prePrepare.message)
        .filter(({ view }) => liar.leads(view))
        .map(({ view, seq }) => liar.proposal(view, seq, liar.nullDigest));
      const isPossible = ({ message: { view, seq } }: Claimed<PrePrepare>) =>
        view < truth.newView && seq > truth.stableSeq && seq <= truth.stableSeq + 2 * checkpointInterval;
      const [prePrepare] = random.sample([...seen.of("pre-prepare"), ...own].filter(isPossible), 1);
      if (prePrepare === undefined) return null;
      const { view, seq, digest } = prePrepare.message;
      const fromBackups = seen.of("prepare").filter(({ signerId }) => signerId !== view % replicas);
      const prepares =
        withLocalPrepare(prePrepare, fromBackups) ?? misplaced(fromBackups, { view, seq, digest }, quorums.quorum - 1, random);
      if (prepares === null) return null;
      const prepared = [...truth.prepared.filter((each) => each.prePrepare.message.seq !== seq), { prePrepare, prepares }];
      return { ...truth, prepared: prepared.sort((a, b) => a.prePrepare.message.seq - b.prePrepare.message.seq) };
    }

    /**
     * Adds the liar's prepare for its own proposal.
     * Replicas must not count it, because the pre-prepare is the primary's vote (§4.2).
     */
    function withLocalPrepare({ message }: Claimed<PrePrepare>, prepares: readonly Claimed<Prepare>[]) {
      if (!liar.leads(message.view) || random.chance(0.5)) return null;
      const right = prepares.filter(({ message: vote }) => vote.view === message.view && vote.digest === message.digest);
      if (right.length !== quorums.quorum - 2) return null;
      return [...right, claimOf(liar.sign<Prepare>({ ...message, kind: "prepare" }))];
    }
  },
};
