/**
 * Chained HotStuff with leaders in turn (Yin et al., "HotStuff: BFT Consensus in the Lens of Blockchain", arXiv
 * 1803.05069, §5). A decision needs four correct leaders in a row, so four replicas never decide if one has crashed
 * (Giridharan et al., "BeeGees: stayin' alive in chained BFT", arXiv 2205.11652). The repair is not that of BeeGees,
 * which needs no leaders in a row, but a simpler one that costs n² messages per view.
 *
 * The paper leaves the pacemaker open. Here, new-views go to all replicas and not only to the leader, a replica follows
 * f+1 replicas in later views, and a view's timer starts when a quorum has sent one. A replica also sends one for its
 * current view if the block is late. Unlike in Algorithm 3, to keep this model short:
 * - There are no blank nodes for failed views. So the commit rule compares views, and a height is not a view.
 * - The lock and the highest certificate also advance over gaps, as in the paper's §6.
 * - A lock is only a view, and safeNode only compares views. For that, a vote names the view of the block's parent.
 * - A certificate is a list of signatures, and not a threshold signature. Nobody proposes or waits without requests. An
 *   idle leader sends only its certificate.
 */
import type { Declared, MessageOf, TypeOf } from "../../runtime/one-file/declared.ts";

const header = { view: "number", height: "number", digest: "digest | null", id: "digest", qc: "qc | null" } as const;
const block = { ...header, batch: "batch | null" } as const;

const table = {
  messages: {
    block,
    vote: { view: "number", height: "number", digest: "digest | null", id: "digest", parentView: "number" },
    "new-view": { view: "number", qc: "qc | null" },
    certified: { view: "number", qc: "qc" },
    missing: { view: "number", id: "digest" },
    copy: block,
    decided: { height: "number", batch: "batch | null", headers: "header[100]", qc: "qc" },
  },
  records: { header, block },
  certificates: {
    qc: { of: "vote", same: ["view", "height", "digest", "id", "parentView"] },
  },
} as const;

type QC = TypeOf<typeof table, "qc">;
type Header = TypeOf<typeof table, "header">;
type Block = TypeOf<typeof table, "block">;
type Decided = MessageOf<typeof table, "decided">;
/** `qc` is the highest certificate. `asked` and `since` are the views of the latest new-view and decision. */
type Memory = { view: number; qc: QC | null; lockedView: number; asked: number; since: number; blocks: Block[] };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "Chained HotStuff, repaired" : "Chained HotStuff",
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

      /** The commit rule: a certificate for the last of three blocks from views in a row makes the first one final. */
      function hasFinal(blocks: readonly Header[]) {
        const [first, , third] = blocks.slice(-3);
        return first !== undefined && third?.view === first.view + 2;
      }

      const my = replica.remember<Memory>({ view: 1, qc: null, lockedView: 0, asked: 0, since: 1, blocks: [] });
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

      /** The leader extends the certificate of the last view, or else the highest one after a quorum of new-views. */
      function propose(view: number, blocks: readonly Block[]) {
        if (viewOf(my.qc) < view - 1 && replica.heard({ kind: "new-view", view }).size < quorum) return;
        // A leader that lacks blocks would repeat their requests, and so keep the others busy for ever.
        const hasAll = replica.executed + blocks.length >= heightOf(my.qc);
        const batch = hasAll ? replica.take({ except: blocks.map((block) => block.batch) }) : null;
        const block = { view, height: heightOf(my.qc) + 1, digest: batch?.digest ?? null, qc: my.qc };
        replica.tell({ kind: "block", ...block, id: idOf(block), batch });
      }

      /** safeNode: the parent must not be older than the lock. A vote locks the grandparent, and ends the view. */
      function vote(block: Block) {
        if (block.view !== my.view || viewOf(block.qc) < my.lockedView) return;
        const { view, height, digest, id, qc } = keep(block);
        my.view = view + 1;
        my.lockedView = Math.max(my.lockedView, qc?.parentView ?? 0);

        // Flaw: only the next leader gets the votes. So the third block in a row needs a fourth correct leader.
        // Repair: all replicas get the votes. Among 3f+1 leaders, there are always three correct ones in a row.
        const collector = isRepaired ? undefined : leaderOf(view + 1);

        replica.tell({ kind: "vote", view, height, digest, id, parentView: viewOf(qc) }, collector);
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
          return message.kind === "copy" || from === leaderOf(message.view);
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

          // A liar can lead some replicas into this view by a block or a certificate. The next leader needs them, too.
          if (isBusy && my.asked < view && replica.waited("block", timeout() / 4, view)) return changeView(view);
          const hasBegun = views.filter((other) => other >= view).length >= quorum;
          if (isBusy && hasBegun && replica.waited("view", timeout(), view)) changeView(view + 1);
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
