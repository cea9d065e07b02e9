/**
 * Minimmit (Chou, Lewis-Pye, O'Grady, "Minimmit: Fast Finality with Even Faster Blocks", arXiv 2508.10862), with n = 5f+1 replicas. A view
 * ends with M = 2f+1 votes for a block, or with M replicas that give up (nullify). A block is final with L = n-f votes.
 *
 * @type {import("../own/interface.js").Protocol}
 */
export default {
  title: "Minimmit",
  tolerates: "lies",
  clientsAsk: "all",
  replicas: (faults) => 5 * faults + 1,
  phases: ["block", "vote"],
  words: { seq: "height" },
  skipsLateVotes: true,
  certificates: {
    notarization: { of: "vote", same: ["view", "height", "digest", "id"], votes: ({ faults }) => 2 * faults + 1 },
    nullification: { of: "nullify", same: ["view"], votes: ({ faults }) => 2 * faults + 1 },
    finalization: { of: "vote", same: ["view", "height", "digest", "id"], votes: ({ replicas, faults }) => replicas - faults },
  },

  start(replica) {
    const { id: self, replicas, faults } = replica;
    const M = 2 * faults + 1;
    const leaderOf = (view) => view % replicas;
    const viewOf = (certificate) => certificate?.view ?? 0;
    /** `notarization` proves the parent; before the first block, there is none. */
    const heightOf = (notarization) => notarization?.height ?? replica.origin;
    const idOf = ({ view, height, digest, notarization }) => replica.hash({ view, height, digest, notarization });

    /**
     * `parent` is the highest notarization. `skipped` has the nullifications of all later views, and this replica is in the view after those.
     * `final` proves the highest final block. `blocks` has the blocks that this replica has voted for, and copies of blocks that it missed.
     */
    const my = replica.remember({
      parent: null,
      skipped: [],
      final: null,
      finalView: 0,
      voted: 0,
      id: null,
      gaveUp: 0,
      blocks: [],
    });
    const viewAfter = (parent, skipped) => viewOf(parent) + skipped.length + 1;
    /** The paper's 2Δ. Unlike in the paper, Δ is not known, so it doubles whenever 2f+2 views in a row have made nothing final. */
    const patience = () =>
      (replica.timeout / 4) * 2 ** Math.min(8, Math.floor(Math.max(0, replica.view - my.finalView - 1) / (2 * faults + 2)));

    /** Enter: moves to a later view, or to a later parent in the same view. */
    function enter(parent, skipped) {
      const [now, next] = [viewAfter(my.parent, my.skipped), viewAfter(parent, skipped)];
      if (next > now || (next === now && viewOf(parent) > viewOf(my.parent))) Object.assign(my, { parent, skipped });
    }

    function onCertificates(message) {
      const notarization = replica.certificate("notarization", message);
      if (notarization && viewOf(notarization) > viewOf(my.parent)) {
        // The nullifications of the views after the new parent stay valid.
        enter(
          notarization,
          my.skipped.filter(({ nullification }) => nullification.view > notarization.view),
        );
      }
      const finalization = replica.certificate("finalization", message);
      if (finalization && finalization.height > replica.executed && viewOf(finalization) > viewOf(my.final))
        my.final = finalization;
    }

    function find({ view, id }) {
      const block = my.blocks.find((each) => each.id === id) ?? [...replica.heard({ kind: "block", id }).values()][0];
      if (block !== undefined) return block;
      const [copy] = replica.heard({ kind: "copy", id }).values();
      if (copy !== undefined) my.blocks = my.blocks.concat(copy);
      else if (replica.waited("copy", replica.timeout / 8, id)) replica.tell({ kind: "missing", view, id });
      return copy;
    }

    /** The blocks that are not executed, up to the one that the certificate names, oldest first. Null if a block is missing. */
    function chain(certificate) {
      const blocks = [];
      for (let last = certificate; heightOf(last) > replica.executed; last = blocks[0].notarization) {
        const block = find(last);
        if (block === undefined) return null;
        blocks.unshift(block);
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
      // All requests are in earlier blocks. If those blocks don't become final soon, an empty block on top of them helps.
      if (batch === null && !replica.waited("empty", patience() / 4, view)) return;
      const block = { view, height: heightOf(my.parent) + 1, digest: batch?.digest ?? null, notarization: my.parent };
      replica.tell({ kind: "block", ...block, id: idOf(block), batch, skipped: my.skipped });
    }

    /** 8.2: vote for the leader's block, once per view. */
    function vote() {
      const { view } = replica;
      if (my.voted >= view || my.gaveUp >= view) return;
      const block = replica.heard({ kind: "block", view }).get(leaderOf(view));
      if (block === undefined) return;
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
      const isLate = (isBusy() || others.size > faults) && replica.waited("view", patience(), view);
      // Other replicas might still be in an earlier view, even if this replica has voted.
      if (isLate) replica.tell({ kind: "new-view", view, notarization: my.parent, skipped: my.skipped });
      if (my.gaveUp < view && (hasVoted ? others.size >= M : isLate)) {
        my.gaveUp = view;
        replica.tell({ kind: "nullify", view });
      }
      const nullification = replica.certificate("nullification", { view });
      if (nullification) enter(my.parent, [...my.skipped, { nullification }]);
    }

    const isHeader = (block) =>
      block.id === idOf(block) &&
      block.height === heightOf(block.notarization) + 1 &&
      Number.isSafeInteger(block.view) &&
      block.view > viewOf(block.notarization);
    /** `valid_parent`: all views since the parent have been nullified. */
    const isLinked = ({ view, notarization, skipped }) =>
      Array.isArray(skipped) &&
      viewAfter(notarization, skipped) === view &&
      skipped.every(({ nullification }, i) => viewOf(nullification) === viewOf(notarization) + i + 1);

    return {
      accepts(message, from) {
        const { kind, view, height, digest, batch, headers, finalization } = message;
        if (kind === "block" || kind === "copy")
          return (
            (kind === "copy" || from === leaderOf(view)) &&
            isHeader(message) &&
            isLinked(message) &&
            digest === (batch?.digest ?? null)
          );
        if (kind === "new-view") return isLinked(message);
        if (kind !== "decided") return Number.isSafeInteger(view);
        return (
          headers[0].height === height &&
          headers[0].digest === (batch?.digest ?? null) &&
          headers.every((header, i) => isHeader(header) && header.id === (headers[i + 1]?.notarization ?? finalization).id)
        );
      },

      onMessage(message, from) {
        const { kind, notarization, skipped } = message;
        if (kind === "vote") onCertificates(message);
        if (kind === "block" || kind === "new-view") enter(notarization, skipped);
        const block = kind === "missing" && my.blocks.find(({ id }) => id === message.id);
        if (block) replica.tell({ ...block, kind: "copy" }, from);
      },

      advance() {
        const view = viewAfter(my.parent, my.skipped);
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
    };
  },
};
