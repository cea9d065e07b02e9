// A subject for the search. A language model wrote it, and it was not checked against the paper.

/**
 * The merged protocol of Abraham, Efron, Nayak and Ren, "Concurrent 2-round and 3-round Simplex-style BFT"
 * (Decentralized Thoughts, 29 July 2025, with its later corrections). U1 to U8 are its rules.
 * It has n = 3f+2p+1 replicas. A batch is decided by n-p votes, or by n-f-p finals. The digest null is ⊥.
 * The source decides once, so this file runs it once for each sequence number.
 */

const p = (faults) => faults;
const small = ({ replicas, faults }) => replicas - 2 * faults - p(faults);
const medium = ({ replicas, faults }) => replicas - faults - p(faults);
const large = ({ replicas, faults }) => replicas - p(faults);

const ballot = { seq: "number", view: "number", digest: "digest | null" };
const same = ["seq", "view", "digest"];
const known = { fast: "fast | null", slow: "slow | null", fastNil: "fastNil | null", slowNil: "slowNil | null" };
const table = {
  messages: {
    propose: { seq: "number", view: "number", digest: "digest", batch: "batch", fast: known.fast, slow: known.slow },
    vote: ballot,
    final: ballot,
    forward: { seq: "number", view: "number", ...known },
    want: { seq: "number", view: "number" },
    decided: { seq: "number", batch: "batch", fastCommit: "fastCommit | null", slowCommit: "slowCommit | null" },
  },
  certificates: {
    fast: { of: "vote", same, votes: small },
    slow: { of: "vote", same, votes: medium },
    fastNil: { of: "vote", same, votes: small },
    slowNil: { of: "final", same, votes: medium },
    fastCommit: { of: "vote", same, votes: large },
    slowCommit: { of: "final", same, votes: medium },
  },
};
const none = { fast: null, slow: null, fastNil: null, slowNil: null };
const names = ["fast", "slow", "fastNil", "slowNil"];

export default {
  title: "Two and three rounds",
  tolerates: "lies",
  clientsAsk: "all",
  replicas: (faults) => 3 * faults + 2 * p(faults) + 1,
  phases: ["propose", "vote", "final"],
  ...table,

  start(replica) {
    const { replicas, faults } = replica;
    const atFirst = { view: 0, proposed: -1, voted: -1, finaled: -1, certs: [], batches: [] };
    const my = replica.remember({ seq: 0, ...atFirst });
    const leaderOf = (view, seq) => replica.leaderAt(seq + view);

    const certsOf = (view) => my.certs.find((each) => each.view === view) ?? { view, ...none };
    function keep(view, more) {
      for (const name of names)
        if (more[name] && !certsOf(view)[name])
          my.certs = [...my.certs.filter((each) => each.view !== view), { ...certsOf(view), [name]: more[name] }];
    }

    /** A certificate for any batch. `heard` shows only a sender's last vote, so the digests come from `seen`. */
    let seen = [];
    function some(name, view) {
      for (const about of seen) {
        const found = about.seq === my.seq && about.view === (view ?? about.view) && replica.certificate(name, about);
        if (found) return found;
      }
      return null;
    }

    /** U2: the first view that lacks a certificate for ⊥ above the one in the proposal. Within a view, fast < slow. */
    function gapAbove({ fast, slow }) {
      if (fast && !certsOf(fast.view).slowNil) return fast.view;
      for (let view = ((fast ?? slow)?.view ?? -1) + 1; view < my.view; view++)
        if (!certsOf(view).fastNil || !certsOf(view).slowNil) return view;
      return null;
    }

    function send(kind, digest) {
      my[kind === "vote" ? "voted" : "finaled"] = my.view;
      replica.tell({ kind, seq: my.seq, view: my.view, digest });
    }

    return {
      accepts(message, from) {
        if (message.kind === "propose") {
          const { seq, view, digest, batch, fast, slow } = message;
          const cert = fast ?? slow;
          if (cert && (cert.seq !== seq || cert.view >= view || cert.digest !== digest)) return false;
          return from === leaderOf(view, seq) && digest === batch.digest;
        }
        if (message.kind === "forward")
          return names.every((name) => {
            const cert = message[name];
            return (
              !cert || (cert.seq === message.seq && cert.view === message.view && (cert.digest === null) === name.endsWith("Nil"))
            );
          });
        if (message.kind !== "decided") return true;
        const proof = message.fastCommit ?? message.slowCommit;
        return proof?.seq === message.seq && proof.digest === message.batch.digest;
      },

      onMessage(message) {
        if (message.kind === "forward" && message.seq === my.seq) keep(message.view, message);
        if ((message.kind !== "vote" && message.kind !== "final") || message.digest === null) return;
        const { seq, view, digest } = message;
        seen = seen.filter((old) => old.seq >= my.seq && (old.seq !== seq || old.view !== view || old.digest !== digest));
        seen.push({ seq, view, digest });
      },

      advance() {
        const seq = replica.executed + 1;
        if (my.seq !== seq) Object.assign(my, atFirst, { seq });
        const { view } = my;
        const leader = leaderOf(view, seq);
        Object.assign(replica, { view, leader });
        const isBusy = replica.isBusy || replica.heard({ seq }).size > faults;

        // Not in the source: collect certificates, and hand them to replicas that have missed them.
        const nil = { seq, view, digest: null };
        keep(view, { fast: some("fast", view), slow: some("slow", view) });
        keep(view, { fastNil: replica.certificate("fastNil", nil), slowNil: replica.certificate("slowNil", nil) });
        for (const forward of replica.heard({ kind: "forward", seq }).values()) keep(forward.view, forward);
        for (const [from, want] of replica.heard({ kind: "want", seq }))
          if (want.view < view && from !== replica.id) replica.tell({ kind: "forward", seq, ...certsOf(want.view) }, from);
        const { fast, slow, fastNil, slowNil } = certsOf(view);
        const isBehind = my.certs.some((each) => each.view > view);

        // U4
        for (const decided of replica.heard({ kind: "decided", seq }).values()) return replica.execute(decided.batch, decided);
        const fastCommit = some("fastCommit");
        const slowCommit = fastCommit ? null : some("slowCommit");
        const digest = (fastCommit ?? slowCommit)?.digest;
        const chosen = digest && replica.fetch(digest);
        if (chosen) return replica.execute(chosen, { kind: "decided", seq, batch: chosen, fastCommit, slowCommit });

        // U1
        if (replica.id === leader && my.proposed < view) {
          const [best = none] = my.certs
            .filter((each) => each.view < view && (each.fast || each.slow))
            .sort((a, b) => b.view - a.view);
          const locked = (best.slow ?? best.fast)?.digest;
          const batch = locked ? replica.fetch(locked) : replica.take({ orEmpty: isBusy });
          if (batch) {
            my.proposed = view;
            replica.tell({
              kind: "propose",
              seq,
              view,
              digest: batch.digest,
              batch,
              slow: best.slow,
              fast: best.slow ? null : best.fast,
            });
          }
        }

        // U2
        const proposal = replica.heard({ kind: "propose", seq, view }).get(leader);
        const gap = proposal && my.voted < view ? gapAbove(proposal) : null;
        if (proposal && my.voted < view && gap === null) {
          if (!my.batches.some((batch) => batch.digest === proposal.digest)) my.batches = [...my.batches, proposal.batch];
          return send("vote", proposal.digest);
        }
        if (isBehind || gap !== null) replica.tell({ kind: "want", seq, view: gap ?? view });

        // U3
        if (slow && my.finaled < view) return send("final", slow.digest);

        // U5 and U6. Unlike in the source, Δ grows, and a replica that is behind doesn't wait.
        const delta = (replica.timeout / 8) * 2 ** Math.min(8, Math.floor(view / 2));
        const isOver = (name, deltas) => isBehind || (isBusy && replica.waited(name, deltas * delta, `${seq} ${view}`));
        if (my.voted < view && isOver("vote", 2)) send("vote", null);
        if (my.finaled < view && isOver("final", 3)) send("final", null);

        // U7
        if (!fast && replica.heard({ kind: "vote", seq, view }).size >= replicas - faults) send("vote", null);

        // U8. A slow certificate for a batch contains a fast one.
        if ((slow || (slowNil && (fast || fastNil))) && my.voted === view && my.finaled === view) {
          replica.tell({ kind: "forward", seq, ...certsOf(view) });
          my.view = view + 1;
        }
      },
      leaderOf,
    };
  },
};
