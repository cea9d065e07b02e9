/**
 * Pipelined Fast-HotStuff, first version (Jalalzai, Niu, Feng, arXiv 2010.11454v1, 2020). It can fork without a liar
 * (Bano et al., "Twins: BFT Systems Made Robust", arXiv 2004.10617). The repair is the commit rule of HotStuff-2.
 *
 * The commit rule is that of the model in asonnino/twins-simulator (commit 3a3215a). The other rules were written
 * without the paper's text at hand. Unlike in that model:
 * - There are no locks, where the model has a preferred round. Instead, a block after a failed view carries a quorum of
 *   new-views (`aggQC`), to prove that its parent is the highest.
 * - New-views go to all replicas, and a replica follows f+1 replicas in later views. After a new-view, the timer starts
 *   when a quorum has reached the view, and it grows while views fail.
 * - Nobody proposes or waits without requests. An idle leader sends only its certificate.
 */
import type { Declared, MessageOf, TypeOf } from "../../runtime/one-file/declared.ts";

const header = { view: "number", height: "number", digest: "digest | null", id: "digest", qc: "qc | null" } as const;
const block = { ...header, batch: "batch | null" } as const;

const table = {
  messages: {
    block: { ...block, aggQC: "aggQC | null" },
    vote: { view: "number", height: "number", digest: "digest | null", id: "digest" },
    "new-view": { view: "number", qc: "qc | null" },
    certified: { view: "number", qc: "qc" },
    missing: { view: "number", id: "digest" },
    copy: block,
    decided: { height: "number", batch: "batch | null", headers: "header[100]", qc: "qc" },
  },
  records: { header, block },
  certificates: {
    qc: { of: "vote", same: ["view", "height", "digest", "id"] },
    aggQC: { of: "new-view", same: ["view"] },
  },
} as const;

type QC = TypeOf<typeof table, "qc">;
type Header = TypeOf<typeof table, "header">;
type Block = TypeOf<typeof table, "block">;
type Decided = MessageOf<typeof table, "decided">;
/** `qc` is the highest certificate. `asked` and `since` are the views of the latest new-view and decision. */
type Memory = { view: number; qc: QC | null; asked: number; since: number; blocks: Block[] };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "Fast-HotStuff, repaired" : "Fast-HotStuff",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["block", "vote"],
    words: { seq: "height" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const leaderOf = (view: number) => view % replicas;
      const viewOf = (qc: QC | null) => qc?.view ?? 0;
      const heightOf = (qc: QC | null) => qc?.height ?? replica.origin;
      const idOf = ({ view, height, digest, qc }: Omit<Header, "id">) => replica.hash({ view, height, digest, qc });
      const headerOf = ({ view, height, digest, id, qc }: Header) => ({ view, height, digest, id, qc });

      /** The commit rule: whether a certificate for the last of these blocks makes its parent final. */
      function hasFinal(blocks: readonly Header[]) {
        const [parent, child] = blocks.slice(-2);
        if (!parent || !child) return false;

        // Flaw: any certified child will do. But a view between the two can have certified a rival, which later wins.
        // Repair: the child must be from the very next view.
        return !isRepaired || child.view === parent.view + 1;
      }

      const my = replica.remember<Memory>({ view: 1, qc: null, asked: 0, since: 1, blocks: [] });
      const timeout = () => (replica.timeout / 4) * 2 ** Math.min((my.view - my.since) / 2, 10);

      function learn(qc: QC | null) {
        if (qc !== null && qc.view > viewOf(my.qc)) Object.assign(my, { qc, view: Math.max(my.view, qc.view + 1) });
      }

      function keep(block: Block) {
        const kept = { ...headerOf(block), batch: block.batch };
        my.blocks = [...my.blocks, kept];
        return kept;
      }

      function changeView(view: number) {
        Object.assign(my, { view, asked: view });
        replica.tell({ kind: "new-view", view, qc: my.qc });
      }

      /** Finds the block that a certificate names. If the block does not arrive, asks the others for a copy. */
      function find({ view, id }: QC) {
        const kept = my.blocks.find((block) => block.id === id);
        if (kept) return kept;
        const [heard] = [...replica.heard({ kind: "block", id }).values(), ...replica.heard({ kind: "copy", id }).values()];
        if (!heard && replica.waited("copy", replica.timeout / 8, id)) replica.tell({ kind: "missing", view, id });
        return heard && keep(heard);
      }

      /** The blocks that are certified but not executed, oldest first. Empty if one of them has not arrived. */
      function chain() {
        const blocks: Block[] = [];
        for (let { qc } = my; qc !== null && qc.height > replica.executed;) {
          const block = find(qc);
          if (!block) return [];
          blocks.unshift(block);
          qc = block.qc;
        }
        return blocks;
      }

      function execute(decided: Decided) {
        replica.execute(decided.batch, decided);
        Object.assign(my, { since: my.view, blocks: my.blocks.filter(({ height }) => height > replica.executed) });
      }

      /** Executes the oldest block if it is final, or if a later one is. */
      function commit(blocks: readonly Block[]) {
        const length = blocks.findIndex((_, i) => hasFinal(blocks.slice(0, i + 1))) + 1;
        const [oldest] = blocks;
        const qc = blocks[length]?.qc ?? my.qc;
        if (length === 0 || !oldest || !qc) return;
        execute({
          kind: "decided",
          height: oldest.height,
          batch: oldest.batch,
          headers: blocks.slice(0, length).map(headerOf),
          qc,
        });
      }

      /** The leader extends the certificate of the last view, or else the highest one in a quorum of new-views. */
      function propose(view: number, blocks: readonly Block[]) {
        const aggQC = viewOf(my.qc) === view - 1 ? null : replica.certificate("aggQC", { view });
        if (viewOf(my.qc) < view - 1 && aggQC === null) return;
        // A leader that lacks blocks would repeat their requests, and so keep the others busy for ever.
        const hasAll = replica.executed + blocks.length >= heightOf(my.qc);
        const batch = hasAll ? replica.take({ except: blocks.map((block) => block.batch) }) : null;
        const block = { view, height: heightOf(my.qc) + 1, digest: batch?.digest ?? null, qc: my.qc };
        replica.tell({ kind: "block", ...block, id: idOf(block), batch, aggQC });
      }

      function isJustified({ view, qc, aggQC }: MessageOf<typeof table, "block">) {
        if (aggQC === null) return view === viewOf(qc) + 1;
        return aggQC.view === view && aggQC.votes.every(({ message }) => viewOf(message.qc) <= viewOf(qc));
      }

      /** There are no locks: a replica votes for any valid block of its view or a later one, and leaves that view. */
      function vote(block: Block) {
        const { view, height, digest, id } = keep(block);
        my.view = view + 1;
        replica.tell({ kind: "vote", view, height, digest, id }, leaderOf(view + 1));
      }

      const isHeader = (block: Header) =>
        block.id === idOf(block) && block.height === heightOf(block.qc) + 1 && block.view > viewOf(block.qc);

      function isDecided({ height, batch, headers, qc }: Decided) {
        const isLinked = (header: Header, i: number) => isHeader(header) && header.id === (headers[i + 1] ?? { qc }).qc?.id;
        const isAbout = headers[0]?.height === height && headers[0].digest === (batch?.digest ?? null);
        return isAbout && headers.every(isLinked) && hasFinal(headers);
      }

      return {
        accepts(message, from) {
          if (message.kind === "decided") return isDecided(message);
          if (message.kind === "new-view" || message.kind === "certified") return viewOf(message.qc) < message.view;
          if (message.kind !== "block" && message.kind !== "copy") return true;
          if (!isHeader(message) || message.digest !== (message.batch?.digest ?? null)) return false;
          return message.kind === "copy" || (from === leaderOf(message.view) && isJustified(message));
        },

        onMessage(message, from) {
          if (message.kind === "vote") learn(replica.certificate("qc", message));
          else if (message.kind === "missing") {
            const block = my.blocks.find(({ id }) => id === message.id);
            if (block) replica.tell({ kind: "copy", ...block }, from);
          }
          // Only the leader reads the certificate in a new-view.
          else if (message.kind !== "new-view" || self === leaderOf(message.view)) learn(message.qc);
          if (message.kind === "block" && message.view >= my.view) vote(message);
        },

        advance() {
          const { view } = my;
          Object.assign(replica, { view, leader: leaderOf(view) });
          for (const decided of replica.heard({ kind: "decided", height: replica.executed + 1 }).values())
            return execute(decided);
          const blocks = chain();
          commit(blocks);

          // If f+1 replicas are in later views, one of them is correct.
          const views = [...replica.heard({ kind: "new-view" }).values()].map((message) => message.view);
          const later = views.filter((other) => other > view);
          if (later.length > faults) return changeView(Math.min(...later));

          const isBusy = replica.isBusy || blocks.some(({ batch }) => batch !== null);
          const hasProposed = replica.heard({ kind: "block", view }).has(self);
          if (self === leaderOf(view) && !hasProposed && (isBusy || my.asked === view)) propose(view, blocks);
          // Without requests, the leader sends only the certificate, which can make a block final.
          else if (self === leaderOf(view) && my.qc) replica.tell({ kind: "certified", view, qc: my.qc });

          // Repair: views in a row are rare, so a liar must not spoil the next one by leading only some replicas into
          // it.
          if (isRepaired && isBusy && my.asked < view && replica.waited("block", timeout() / 4, view)) return changeView(view);

          const hasBegun = my.asked < view || views.filter((other) => other >= view).length >= quorum;
          if (isBusy && hasBegun && replica.waited("view", timeout(), view)) changeView(view + 1);
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
