/**
 * Minimmit (Chou, Lewis-Pye, O'Grady, "Minimmit: Fast Finality with Even Faster Blocks", arXiv 2508.10862), with n =
 * 5f+1 replicas. A view ends with M = 2f+1 votes for a block, or with M replicas that give up (nullify). A block is
 * final with L = n-f votes.
 *
 * This file follows Commonware's specification of it: pipeline/minimmit/minimmit.md in commonwarexyz/monorepo, commit
 * 7e2c9e55. `valid_parent` and numbers such as 8.1 are from there. Unlike in the specification:
 * - Replicas don't broadcast each certificate (8.4, 8.5), because that would cost n² certificates per view.
 *   Certificates travel in a block, or in a `new-view` after a timeout. So a replica that has missed votes can enter a
 *   view later than the others, and the specification's bounds on latency (9.3) don't carry over.
 * - The leader sends a vote besides its block (8.1), because a certificate consists of messages of one kind.
 * - Nobody proposes without requests, and the timer runs only if requests wait or f+1 replicas object, because empty
 *   blocks would fill the disk. An empty block waits for a quarter of the timeout.
 * - A replica fetches the blocks that it lacks, with `missing` and `copy`.
 * - `voteLate`, `viewTimeout` and `hasValidParent` differ as their comments say.
 */
import type { CertificateRule, Declared, MessageOf, TypeOf } from "../../runtime/one-file/declared.ts";

/** A message proves at most this many skipped views. */
const SKIPPED_MAX = 32;

const about = { view: "number", height: "number", digest: "digest | null", id: "digest" } as const;
const header = { ...about, notarization: "notarization | null" } as const;
const block = { ...header, batch: "batch | null", skipped: `skip[${SKIPPED_MAX}]` } as const;

const mini: Votes = ({ faults }) => 2 * faults + 1;
const large: Votes = ({ replicas, faults }) => replicas - faults;

const table = {
  messages: {
    block,
    vote: about,
    nullify: { view: "number" },
    "new-view": { view: "number", notarization: "notarization | null", skipped: block.skipped },
    missing: { view: "number", id: "digest" },
    copy: block,
    // If more blocks are undecided than this list holds, `bft` convinces late replicas in another way.
    decided: { height: "number", batch: "batch | null", headers: "header[100]", finalization: "finalization" },
  },
  records: { header, skip: { nullification: "nullification" } },
  certificates: {
    notarization: { of: "vote", same: ["view", "height", "digest", "id"], votes: mini },
    nullification: { of: "nullify", same: ["view"], votes: mini },
    finalization: { of: "vote", same: ["view", "height", "digest", "id"], votes: large },
  },
} as const;

type Votes = NonNullable<CertificateRule["votes"]>;
type Notarization = TypeOf<typeof table, "notarization">;
type Finalization = TypeOf<typeof table, "finalization">;
type Header = TypeOf<typeof table, "header">;
type Skip = TypeOf<typeof table, "skip">;
type Block = MessageOf<typeof table, "block" | "copy">;
type Entry = MessageOf<typeof table, "block" | "copy" | "new-view">;
type Memory = {
  view: number;
  parent: Notarization | null;
  skipped: Skip[];
  final: Finalization | null;
  finalView: number;
  voted: number;
  id: string | null;
  gaveUp: number;
  blocks: Block[];
};

export default {
  title: "Minimmit",
  tolerates: "lies",
  clientsAsk: "all",
  replicas: (faults) => 5 * faults + 1,
  phases: ["block", "vote"],
  words: { seq: "height" },
  skipsLateVotes: true,
  ...table,

  start(replica) {
    const { id: self, replicas, faults } = replica;
    const M = 2 * faults + 1;
    const leaderOf = (view: number) => view % replicas;
    const viewOf = (certificate: { view: number } | null) => certificate?.view ?? 0;
    /** `notarization` proves the parent; before the first block, there is none. */
    const heightOf = (notarization: Notarization | null) => notarization?.height ?? replica.origin;
    const idOf = ({ view, height, digest, notarization }: Omit<Header, "id">) =>
      replica.hash({ view, height, digest, notarization });

    /**
     * `parent` is the highest notarization. All views between it and `view` have been nullified, and `skipped` proves
     * the latest of those.
     * `final` proves the highest final block. `blocks` has the blocks that this replica has voted for, and copies of
     * blocks that it missed.
     */
    const my = replica.remember<Memory>({
      view: 1,
      parent: null,
      skipped: [],
      final: null,
      finalView: 0,
      voted: 0,
      id: null,
      gaveUp: 0,
      blocks: [],
    });
    /**
     * 2Δ. Unlike in the specification, Δ is not known, so it doubles whenever 2f+2 views in a row have made nothing
     * final.
     */
    const viewTimeout = () =>
      (replica.timeout / 4) * 2 ** Math.min(8, Math.floor(Math.max(0, replica.view - my.finalView - 1) / (2 * faults + 2)));

    /**
     * A replica that leaves a view on its notarization votes for that block, unless it has voted or given up.
     * Otherwise, M quick votes could end each view before L replicas have voted.
     * The specification lacks this rule. The paper has it (version 7, Algorithm 1, line 20; proof of Lemma 5.6).
     */
    function voteLate({ view, height, digest, id }: Notarization) {
      if (view < my.view || view <= my.voted || view <= my.gaveUp) return;
      Object.assign(my, { voted: view, id });
      replica.tell({ kind: "vote", view, height, digest, id });
    }

    /** Enter: moves to a later view, or to a later parent in the same view. */
    function enter(view: number, parent: Notarization | null, skipped: readonly Skip[]) {
      if (parent !== null) voteLate(parent);
      if (view > my.view || (view === my.view && viewOf(parent) > viewOf(my.parent)))
        Object.assign(my, { view, parent, skipped });
    }

    /**
     * `valid_parent`: all views since the parent have been nullified. Unlike in the specification, a message proves
     * only the latest of them, because a long outage would otherwise make it too large. This replica must know about
     * the earlier ones itself, or from f+1 replicas.
     */
    function hasValidParent({ view, notarization, skipped }: Entry) {
      const [parentView, proven] = [viewOf(notarization), view - skipped.length];
      const knows = (other: { view: number; notarization: Notarization | null }) =>
        viewOf(other.notarization) <= parentView && other.view >= proven;
      if (proven === parentView + 1 || knows({ view: my.view, notarization: my.parent })) return true;
      return [...replica.heard({ kind: "new-view" }).values()].filter(knows).length > faults;
    }

    /** A liar can shorten its list. So this replica keeps its own proofs, which late replicas might need. */
    function withOwnProofs({ view, notarization, skipped }: Entry) {
      const proven = view - skipped.length;
      const isEarlier = ({ nullification }: Skip) => nullification.view > viewOf(notarization) && nullification.view < proven;
      return my.view < proven ? skipped : [...my.skipped.filter(isEarlier), ...skipped].slice(-SKIPPED_MAX);
    }

    function onCertificates(message: MessageOf<typeof table, "vote">) {
      const notarization = replica.certificate("notarization", message);
      if (notarization && viewOf(notarization) > viewOf(my.parent)) {
        // The nullifications of the views after the new parent stay valid.
        const skipped = my.skipped.filter(({ nullification }) => nullification.view > notarization.view);
        enter(Math.max(my.view, notarization.view + 1), notarization, skipped);
      }
      const finalization = replica.certificate("finalization", message);
      if (finalization && finalization.height > replica.executed && viewOf(finalization) > viewOf(my.final))
        my.final = finalization;
    }

    function find({ view, id }: Notarization | Finalization): Block | undefined {
      const block = my.blocks.find((each) => each.id === id) ?? [...replica.heard({ kind: "block", id }).values()][0];
      if (block !== undefined) return block;
      const [copy] = replica.heard({ kind: "copy", id }).values();
      if (copy !== undefined) my.blocks = my.blocks.concat(copy);
      else if (replica.waited("copy", replica.timeout / 8, id)) replica.tell({ kind: "missing", view, id });
      return copy;
    }

    /**
     * The blocks that are not executed, up to the one that the certificate names, oldest first. Null if a block is
     * missing.
     */
    function chain(certificate: Notarization | Finalization | null) {
      const blocks: Block[] = [];
      for (let last = certificate; last !== null && last.height > replica.executed;) {
        const block = find(last);
        if (block === undefined) return null;
        blocks.unshift(block);
        last = block.notarization;
      }
      return blocks;
    }

    const isBusy = () => replica.isBusy;

    /** Finalize: n-f votes make a block and all earlier blocks final. */
    function finalize() {
      const { final: finalization } = my;
      const blocks = chain(finalization);
      if (finalization === null || blocks === null) return;
      const headers = blocks.map(({ view, height, digest, id, notarization }) => ({ view, height, digest, id, notarization }));
      blocks.forEach(({ height, batch }, i) => {
        replica.execute(batch, { kind: "decided", height, batch, headers: headers.slice(i), finalization });
      });
      my.finalView = finalization.view;
      my.final = null;
      my.blocks = my.blocks.filter((block) => block.height > replica.executed);
    }

    /** 8.1: the leader proposes a block on top of `parent`. */
    function propose() {
      const { view } = replica;
      if (self !== leaderOf(view) || my.voted >= view || my.gaveUp >= view || !isBusy()) return;
      const undecided = chain(my.parent);
      if (undecided === null) return;
      const batch = replica.take({ except: undecided.map((block) => block.batch) });
      // All requests are in earlier blocks. If those blocks don't become final soon, an empty block on top of them
      // helps.
      if (batch === null && !replica.waited("empty", viewTimeout() / 4, view)) return;
      const block = { view, height: heightOf(my.parent) + 1, digest: batch?.digest ?? null, notarization: my.parent };
      replica.tell({ kind: "block", ...block, id: idOf(block), batch, skipped: my.skipped });
    }

    /** 8.2: vote for the leader's block, once per view. */
    function vote() {
      const { view } = replica;
      if (my.voted >= view || my.gaveUp >= view) return;
      const block = replica.heard({ kind: "block", view }).get(leaderOf(view));
      if (block === undefined || !hasValidParent(block)) return;
      const { height, digest, id } = block;
      Object.assign(my, { voted: view, id, blocks: [...my.blocks, block] });
      replica.tell({ kind: "vote", view, height, digest, id });
    }

    /** 8.3, 8.5 and 8.6: give up on a view after a timeout, or if M replicas contradict this replica's vote. */
    function nullify() {
      const { view } = replica;
      const hasVoted = my.voted === view;
      const others = new Set(replica.heard({ kind: "nullify", view }).keys());
      if (hasVoted) for (const [from, { id }] of replica.heard({ kind: "vote", view })) if (id !== my.id) others.add(from);
      const isLate = (isBusy() || others.size > faults) && replica.waited("view", viewTimeout(), view);
      // Other replicas might still be in an earlier view, even if this replica has voted.
      if (isLate) replica.tell({ kind: "new-view", view, notarization: my.parent, skipped: my.skipped });
      if (my.gaveUp < view && (hasVoted ? others.size >= M : isLate)) {
        my.gaveUp = view;
        replica.tell({ kind: "nullify", view });
      }
      const nullification = replica.certificate("nullification", { view });
      if (nullification) enter(view + 1, my.parent, [...my.skipped, { nullification }].slice(-SKIPPED_MAX));
    }

    const isHeader = (block: Header) =>
      block.id === idOf(block) && block.height === heightOf(block.notarization) + 1 && block.view > viewOf(block.notarization);
    /** The nullifications are those of the views just before `view`, and after the parent's. */
    const isLinked = ({ view, notarization, skipped }: Entry) =>
      view - skipped.length > viewOf(notarization) &&
      skipped.every(({ nullification }, i) => nullification.view === view - skipped.length + i);
    const isBlock = (block: Block) => isHeader(block) && isLinked(block) && block.digest === (block.batch?.digest ?? null);

    return {
      accepts(message, from) {
        if (message.kind === "block") return from === leaderOf(message.view) && isBlock(message);
        if (message.kind === "copy") return isBlock(message);
        if (message.kind === "new-view") return isLinked(message);
        if (message.kind !== "decided") return true;
        const { height, batch, headers, finalization } = message;
        return (
          headers[0]?.height === height &&
          headers[0].digest === (batch?.digest ?? null) &&
          headers.every((header, i) => isHeader(header) && header.id === (headers[i + 1]?.notarization ?? finalization).id)
        );
      },

      onMessage(message, from) {
        if (message.kind === "vote") onCertificates(message);
        if ((message.kind === "block" || message.kind === "new-view") && hasValidParent(message))
          enter(message.view, message.notarization, withOwnProofs(message));
        const block = message.kind === "missing" && my.blocks.find(({ id }) => id === message.id);
        if (block) replica.tell({ ...block, kind: "copy" }, from);
      },

      advance() {
        const { view } = my;
        Object.assign(replica, { view, leader: leaderOf(view) });
        // This replica has missed a decision.
        const [decided] = replica.heard({ kind: "decided", height: replica.executed + 1 }).values();
        if (decided !== undefined) {
          my.finalView = Math.max(my.finalView, decided.finalization.view);
          return replica.execute(decided.batch, decided);
        }
        finalize();
        vote();
        propose();
        nullify();
      },
      leaderOf,
    };
  },
} satisfies Declared<typeof table>;
