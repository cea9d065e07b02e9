// A subject for the search. A language model wrote it, and it was not checked against the paper.

/**
 * GossiPBFT, the leaderless protocol of Filecoin's fast finality (FIP-0086 of June 2025; L30 is line 30 of its pseudocode).
 * Where the text leaves a choice, this file does what go-f3 does. Unlike in the source:
 * - One replica per instance sends a `block`, in place of the chain that Filecoin's miners grow. So a value is either
 *   the base chain (the empty batch) or the base chain and one block. The digest null is ⊥.
 * - Tickets go round, and are not drawn. All replicas have the same power.
 * - The evidence of a `prepare` travels in a `justify`, because a signature covers a whole message.
 */

const ballot = { instance: "number", round: "number", digest: "digest" };
const evidence = { prepared: "prepared | null", committed: "committed | null" };
const table = {
  messages: {
    block: { instance: "number", batch: "batch" },
    quality: { instance: "number", digest: "digest" },
    converge: { ...ballot, ...evidence },
    prepare: ballot,
    justify: { ...ballot, ...evidence },
    commit: { ...ballot, digest: "digest | null", prepared: "prepared | null" },
    decide: { instance: "number", digest: "digest", committed: "committed" },
    decided: { instance: "number", batch: "batch", finality: "finality" },
  },
  certificates: {
    prepared: { of: "prepare", same: ["instance", "round", "digest"] },
    committed: { of: "commit", same: ["instance", "round", "digest"] },
    finality: { of: "decide", same: ["instance", "digest"] },
  },
};

export default {
  title: "GossiPBFT",
  tolerates: "lies",
  clientsAsk: "all",
  phases: ["converge", "prepare", "commit"],
  words: { seq: "instance", view: "round" },
  ...table,

  start(replica) {
    const { replicas, quorum, faults } = replica;
    const base = replica.nothing.digest;
    // L1 to L9
    const atFirst = { round: 0, phase: "initial", input: null, proposal: base, candidates: [base], sent: [] };
    const my = replica.remember({ instance: 0, ...atFirst });
    const leaderOf = (round, instance) => replica.leaderAt(instance + round);
    const ticketOf = (from) => (from + replicas - leaderOf(my.round, my.instance)) % replicas;
    let repeats = 0;

    function allow(value) {
      if (!my.candidates.includes(value)) my.candidates = [...my.candidates, value];
    }

    /** L61 to L64 */
    const mayHaveQuorum = (value, votes, liars) =>
      votes.filter(({ digest }) => digest === value).length + replicas - votes.length + liars >= quorum;

    /** L65 to L67 */
    function broadcast(message) {
      my.sent = [...my.sent.filter(({ round }) => round >= my.round - 1), message];
      replica.tell(message);
    }

    /** L19 to L21, after L45 to L49 or L95 to L102 */
    function converge(round, { prepared, committed }) {
      Object.assign(my, { round, phase: "converge", proposal: prepared?.digest ?? my.proposal });
      allow(my.proposal);
      replica.tell({ kind: "converge", instance: my.instance, round, digest: my.proposal, prepared, committed });
    }

    /** L29 */
    function prepare(digest, why) {
      Object.assign(my, { phase: "prepare", proposal: digest });
      allow(digest);
      const about = { instance: my.instance, round: my.round, digest };
      if (why) broadcast({ kind: "justify", ...about, prepared: why.prepared, committed: why.committed });
      broadcast({ kind: "prepare", ...about });
    }

    /** L42 and L59 */
    function decide(committed) {
      Object.assign(my, { phase: "decide", proposal: committed.digest });
      replica.tell({ kind: "decide", instance: my.instance, digest: my.proposal, committed });
    }

    /** After round 0, a prepare is valid only with evidence. */
    const isValid = ({ instance, round, digest }, from) =>
      round === 0 || replica.heard({ kind: "justify", instance, round, digest }).has(from);
    const preparesOf = (round) =>
      [...replica.heard({ kind: "prepare", instance: my.instance, round })]
        .filter(([from, vote]) => isValid(vote, from))
        .map(([, vote]) => vote);
    const commitsOf = (round) => [...replica.heard({ kind: "commit", instance: my.instance, round }).values()];

    return {
      // Valid and ValidEvidence
      accepts(message, from) {
        const { instance } = message;
        const proves = (proof, round, digest) => proof?.instance === instance && proof.round === round && proof.digest === digest;
        if (message.kind === "block") return from === leaderOf(0, instance);
        if (message.kind === "decided")
          return message.finality.instance === instance && message.finality.digest === message.batch.digest;
        if (message.kind === "decide") return proves(message.committed, message.committed.round, message.digest);
        if (message.kind === "commit")
          return message.digest === null ? !message.prepared : proves(message.prepared, message.round, message.digest);
        if (message.kind !== "converge" && message.kind !== "justify") return true;
        const { round, digest, prepared, committed } = message;
        return prepared ? !committed && proves(prepared, round - 1, digest) : proves(committed, round - 1, null);
      },

      advance() {
        const instance = replica.executed + 1;
        if (my.instance !== instance) Object.assign(my, atFirst, { instance });
        const { round, phase, proposal } = my;
        Object.assign(replica, { view: round, leader: leaderOf(round, instance) });
        const isOver = () => replica.waited(phase, (replica.timeout / 8) * 2 ** Math.min(round, 10), `${instance} ${round}`);
        for (const decided of replica.heard({ kind: "decided", instance }).values())
          return replica.execute(decided.batch, decided);

        // L53 and L54
        if (phase === "decide") {
          const finality = replica.certificate("finality", { instance, digest: proposal });
          const batch = finality && (proposal === base ? replica.nothing : replica.fetch(proposal));
          if (finality && batch) replica.execute(batch, { kind: "decided", instance, batch, finality });
          return;
        }

        // L58 to L60
        for (const { committed } of replica.heard({ kind: "decide", instance }).values()) return decide(committed);

        // L39 to L42, also for the commits of another round
        for (const commit of [...commitsOf(round), ...replica.heard({ kind: "commit", instance }).values()]) {
          const committed = commit.digest !== null && replica.certificate("committed", commit);
          if (committed) return decide(committed);
        }

        // L94 to L108
        for (const later of replica.heard({ kind: "converge", instance }).values())
          if (later.round > round && preparesOf(later.round).length > faults) return converge(later.round, later);

        // L70 to L89. `bft` itself repeats only the last message of each kind.
        if (round > 0 && replica.waited("repeat", replica.timeout, repeats)) {
          repeats += 1;
          for (const message of my.sent) replica.tell(message);
        }

        // In place of the miners, and L12
        if (phase === "initial") {
          const isBusy = replica.isBusy || replica.heard({ instance }).size > faults;
          const mined = replica.id === leaderOf(0, instance) ? replica.take({ orEmpty: isBusy }) : null;
          if (mined) replica.tell({ kind: "block", instance, batch: mined });
          const [block] = replica.heard({ kind: "block", instance }).values();
          const input = mined ?? block?.batch ?? (isBusy && isOver() ? replica.nothing : null);
          if (!input) return;
          Object.assign(my, { input, phase: "quality" });
          return replica.tell({ kind: "quality", instance, digest: input.digest });
        }

        // L14 to L17, and L55 to L57
        const input = my.input?.digest ?? base;
        const hasQuality = replica.heard({ kind: "quality", instance, digest: input }).size >= quorum;
        if (hasQuality) allow(input);
        if (phase === "quality" && (hasQuality || isOver())) return prepare(hasQuality ? input : base);

        // L22 to L28: the best ticket among the acceptable values
        if (phase === "converge" && isOver()) {
          const offers = [...replica.heard({ kind: "converge", instance, round })].sort(([a], [b]) => ticketOf(a) - ticketOf(b));
          for (const [, offer] of offers)
            if (
              my.candidates.includes(offer.digest) ||
              (offer.prepared && mayHaveQuorum(offer.digest, commitsOf(round - 1), faults))
            )
              return prepare(offer.digest, offer);
        }

        // Evidence counts as the votes in it.
        const commits = commitsOf(round);
        const next = [...replica.heard({ kind: "converge", instance, round: round + 1 }).values()];

        // L30 to L37
        if (phase === "prepare") {
          const prepares = preparesOf(round);
          const shown = [...commits, ...next].find((other) => other.prepared?.digest === proposal)?.prepared ?? null;
          const prepared = replica.certificate("prepared", { instance, round, digest: proposal }, isValid) ?? shown;
          if (prepared || !mayHaveQuorum(proposal, prepares, 0) || (isOver() && prepares.length >= quorum)) {
            my.phase = "commit";
            broadcast({ kind: "commit", instance, round, digest: prepared && proposal, prepared });
          }
        }

        // L38, and L43 to L49
        if (phase === "commit") {
          const shown = next.find((other) => other.committed)?.committed;
          const committed = replica.certificate("committed", { instance, round, digest: null }) ?? shown;
          if (committed) return converge(round + 1, { prepared: null, committed });
          const prepared = commits.find((commit) => commit.prepared)?.prepared;
          if (isOver() && commits.length >= quorum && prepared) converge(round + 1, { prepared, committed: null });
        }
      },
      leaderOf,
    };
  },
};
