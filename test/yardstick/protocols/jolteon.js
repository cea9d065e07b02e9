// Jolteon (Gelashvili et al., FC '22) with stakes, as a subject for the search.
// A language model wrote it, and it was not checked against the paper.

const header = { round: "number", seq: "number", digest: "digest", parent: "digest | null", parentRound: "number" };
const table = {
  records: { header },
  messages: {
    propose: { ...header, batch: "batch", qc: "qc | null", tc: "tc | null" },
    vote: header,
    timeout: { round: "number", qc: "qc | null" },
    sync: { round: "number", qc: "qc | null", tc: "tc | null" },
    missing: { id: "digest" },
    copy: { qc: "qc" },
    decided: { seq: "number", batch: "batch", chain: "header[64]", qc: "qc" },
  },
  certificates: {
    qc: { of: "vote", same: ["round", "seq", "digest", "parent", "parentRound"] },
    tc: { of: "timeout", same: ["round"] },
  },
};
const headerOf = ({ round, seq, digest, parent, parentRound }) => ({ round, seq, digest, parent, parentRound });
const roundOf = (thing) => thing?.round ?? 0;

export default {
  title: "Jolteon",
  tolerates: "lies",
  stakes: true,
  clientsAsk: "all",
  phases: ["propose", "vote"],
  words: { view: "round" },
  ...table,

  start(replica) {
    const my = replica.remember({
      proposed: 0,
      voted: 0,
      timedOut: 0,
      high: null,
      tc: null,
      final: null, // certifies the direct child of the last final block
      blocks: [],
      batches: [],
    });
    // A commit needs two good rounds in a row.
    const ids = Array.from({ length: replica.replicas }, (_, id) => id);
    const turns = ids.flatMap((id) => (replica.stakeOf([id]) * ids.length > replica.totalStake ? [id, id] : [id]));
    const leaderOf = (round) => turns[round % turns.length];
    const idOf = (block) => block && replica.hash(headerOf(block));
    const seqOf = (block) => block?.seq ?? replica.origin;
    const blockOf = (id) => my.blocks.find((block) => idOf(block) === id) ?? null;
    const childOf = (block) => ({ seq: seqOf(block) + 1, parent: idOf(block), parentRound: roundOf(block) });
    const follows = (block, parent) =>
      block.parent === idOf(parent) &&
      block.seq === seqOf(parent) + 1 &&
      block.parentRound === roundOf(parent) &&
      block.round > block.parentRound;
    const commitsParent = (qc) => qc.parent !== null && qc.round === qc.parentRound + 1;

    function learnQc(qc) {
      if (!qc) return;
      if (qc.round > roundOf(my.high)) my.high = qc;
      if (commitsParent(qc) && qc.round > roundOf(my.final)) my.final = qc;
      if (qc.seq > replica.executed && !my.blocks.some(({ round }) => round === qc.round)) my.blocks = [...my.blocks, qc];
    }

    function learnTc(tc) {
      if (!tc || tc.round <= roundOf(my.tc)) return;
      my.tc = tc;
      for (const { message } of tc.votes) learnQc(message.qc);
    }

    function chainTo(last) {
      const chain = [];
      for (let block = last; block && block.seq > replica.executed; block = blockOf(block.parent)) chain.unshift(headerOf(block));
      return chain;
    }

    function execute() {
      const seq = replica.executed + 1;
      if (my.blocks.some((each) => each.seq < seq)) my.blocks = my.blocks.filter((each) => each.seq >= seq);
      if (my.batches.some((each) => each.seq < seq)) my.batches = my.batches.filter((each) => each.seq >= seq);
      for (const [from, { id }] of replica.heard({ kind: "missing" })) {
        const qc = blockOf(id);
        if (qc) replica.tell({ kind: "copy", qc }, from);
      }
      const [decided] = replica.heard({ kind: "decided", seq }).values();
      if (decided) return replica.execute(decided.batch, decided);
      if (!my.final || my.final.seq <= seq) return;
      const chain = chainTo(my.final);
      if (chain[0].parent && chain[0].seq > seq) return replica.tell({ kind: "missing", id: chain[0].parent });
      const batch = replica.fetch(chain[0].digest);
      if (batch) replica.execute(batch, { kind: "decided", seq, batch, chain: chain.slice(0, -1), qc: my.final });
    }

    function isSafe({ round, qc, tc }) {
      if (round === roundOf(qc) + 1) return true;
      if (!tc || tc.round + 1 !== round) return false;
      return tc.votes.every(({ message }) => roundOf(message.qc) <= roundOf(qc));
    }

    return {
      accepts(message, from) {
        if (message.kind === "timeout") return roundOf(message.qc) < message.round;
        if (message.kind === "propose")
          return (
            from === leaderOf(message.round) &&
            message.digest === message.batch.digest &&
            follows(message, message.qc) &&
            isSafe(message)
          );
        if (message.kind !== "decided") return true;
        const { seq, batch, chain, qc } = message;
        if (chain[0]?.seq !== seq || chain[0].digest !== batch.digest || !commitsParent(qc)) return false;
        return chain.every((block, i) => follows(chain[i + 1] ?? qc, block));
      },
      onMessage(message) {
        if ("qc" in message) learnQc(message.qc);
        if ("tc" in message) learnTc(message.tc);
        if (message.kind === "vote" && message.round > roundOf(my.high)) learnQc(replica.certificate("qc", message));
        if (message.kind === "timeout") learnTc(replica.certificate("tc", { round: message.round }));
      },
      advance() {
        execute();
        const round = Math.max(roundOf(my.high), roundOf(my.tc)) + 1;
        const leader = leaderOf(round);
        Object.assign(replica, { view: round, leader });
        const tc = roundOf(my.high) + 1 < round ? my.tc : null;
        if (round > 1 && !replica.heard({ kind: "sync", round }).has(replica.id))
          replica.tell({ kind: "sync", round, qc: my.high, tc });
        const open = chainTo(my.high);
        const isBusy = replica.isBusy || open.some(({ digest }) => digest !== replica.nothing.digest);

        if (leader === replica.id && my.proposed < round) {
          const batch = replica.take({ except: open.map(({ digest }) => replica.fetch(digest)), orEmpty: isBusy });
          if (batch) {
            my.proposed = round;
            replica.tell({ kind: "propose", round, ...childOf(my.high), digest: batch.digest, batch, qc: my.high, tc });
          }
        }

        const proposal = replica.heard({ kind: "propose", round }).get(leader);
        if (proposal && my.voted < round && my.timedOut < round) {
          my.voted = round;
          my.batches = [...my.batches, { seq: proposal.seq, batch: proposal.batch }];
          replica.tell({ kind: "vote", ...headerOf(proposal) });
        }

        if (my.timedOut >= round) return;
        const patience = replica.timeout * 2 ** Math.min(10, Math.floor((round - roundOf(my.final) - 1) / 3));
        const others = replica.heard({ kind: "timeout", round });
        const mustJoin = replica.stakeOf(others.keys()) > replica.faults;
        if (mustJoin || (isBusy && replica.waited("round", patience, round))) {
          my.timedOut = round;
          replica.tell({ kind: "timeout", round, qc: my.high });
        }
      },
    };
  },
};
