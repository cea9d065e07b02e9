/**
 * A published protocol with a flaw. Its file is core/src/protocols/flaws/<name>.ts, and docs/flaws.md names the
 * sources.
 */
export interface Flaw {
  readonly name: string;
  readonly protocol: string;
  /** When the protocol was published or released. */
  readonly year: number;
  readonly harm: "fork" | "stall" | "livelock";
  readonly foundBy: string;
  readonly foundIn: number;
  /** How the protocol decides, for a reader who has never seen it. */
  readonly rules: string;
  readonly about: string;
  /** The repair in words, for a screen that has no room for its code. */
  readonly repair: string;
  /** What has become of the real protocol. */
  readonly since: string;
  /** Set if the protocol also has a stall, which would hide the published harm or blame its repair. */
  readonly only?: "safety" | "safety before the repair" | "correct replicas";
}

/** In the order in which the protocols appeared. */
export const FLAWS: readonly Flaw[] = [
  {
    name: "fab",
    protocol: "FaB Paxos",
    year: 2005,
    harm: "stall",
    foundBy: "Abraham et al.",
    foundIn: 2017,
    rules:
      "A leader proposes, and the replicas vote. The votes of all replicas decide at once. The votes of a quorum are a commit proof, which decides once a quorum has it. A new leader first collects the latest votes and proofs.",
    about: "A new leader must respect two kinds of evidence. If they name different batches, it can't propose anything.",
    repair: "Only the evidence from the latest view binds a new leader. Within a view, the commit proof does.",
    since: "Abraham et al. repaired it in 2018.",
  },
  {
    name: "zyzzyva",
    protocol: "Zyzzyva",
    year: 2007,
    harm: "fork",
    foundBy: "Abraham et al.",
    foundIn: 2017,
    rules:
      "A primary proposes, and the replicas respond. The responses of all replicas decide at once: the fast path. Those of a quorum are a commit certificate, which decides once a quorum has it. A new primary first collects the latest responses and certificates.",
    about: "In a view change, an old commit certificate overrules a later decision on the fast path.",
    repair: "The evidence from the latest view wins. Within a view, the commit certificate does.",
    since: "Abraham et al. repaired it in 2018.",
  },
  {
    name: "dbft",
    protocol: "dBFT 1.0",
    year: 2016,
    harm: "fork",
    foundBy: "NEO's developers",
    foundIn: 2018,
    rules:
      "In each view, a speaker proposes a block, and the replicas respond. A quorum of responses decides. The next view begins once a quorum has asked for it.",
    about: "One round of votes decides a block, but a replica can vote for another block in the next view.",
    repair: "A replica commits after a quorum of responses, and then never leaves its view. Only a quorum of commits decides.",
    since: "NEO repaired it in 2019, with dBFT 2.0.",
    only: "safety",
  },
  {
    name: "ibft",
    protocol: "IBFT 1.0",
    year: 2017,
    harm: "stall",
    foundBy: "a user of Quorum",
    foundIn: 2018,
    rules:
      "In each round, a proposer sends a block. A replica that has a quorum of prepares for it locks it, and commits. A quorum of commits decides.",
    about: "Replicas never give up their locks. Two different locks and one failed replica leave no quorum for any block.",
    repair: "The latest lock in a quorum of round-changes counts, and not a replica's own one.",
    since: "IBFT 2.0 and QBFT have repaired it.",
  },
  {
    name: "ibft-quorum",
    protocol: "IBFT 1.0",
    year: 2017,
    harm: "fork",
    foundBy: "Saltini, Hyland-Wood",
    foundIn: 2019,
    rules:
      "In each round, a proposer sends a block. A replica that has a quorum of prepares for it locks it, and commits. A quorum of commits decides.",
    about: "A quorum has 2f+1 replicas. Among five, two such quorums can share only a liar.",
    repair: "A quorum has two thirds of the replicas, rounded up.",
    since: "The Ethereum client Quorum has repaired it, with the setting ceil2Nby3Block.",
  },
  {
    name: "ibft-seal",
    protocol: "IBFT 1.0",
    year: 2017,
    harm: "fork",
    foundBy: "Saltini, Hyland-Wood",
    foundIn: 2019,
    rules:
      "In each round, a proposer sends a block. A replica that has a quorum of prepares for it locks it, and commits. A quorum of commits decides. Each commit carries a signature of the block, its seal.",
    about: "A commit with a malformed seal makes replicas give up their lock on a block that is already final.",
    repair: "A commit counts only if its seal is valid.",
    since: "IBFT 2.0 has repaired it.",
    only: "safety before the repair",
  },
  {
    name: "tendermint-draft",
    protocol: "Tendermint, draft",
    year: 2018,
    harm: "stall",
    foundBy: "Amoussou-Guenou et al.",
    foundIn: 2018,
    rules:
      "In each round, a proposer sends a value. A quorum of prevotes for it is a polka: a replica that has it locks the value, and precommits. A quorum of precommits decides. A locked replica should prevote another value only for a later polka.",
    about: "Two rules can apply to a proposal. The one that does nothing can keep a replica from giving up its lock.",
    repair: "The rule for new values applies only to proposals without a polka, so the two rules exclude each other.",
    since: "The authors repaired the paper within six weeks.",
  },
  {
    name: "two-phase-hotstuff",
    protocol: "two-phase HotStuff",
    year: 2018,
    harm: "livelock",
    foundBy: "its authors",
    foundIn: 2019,
    rules:
      "A leader collects the replicas' locks, and proposes the latest. With a quorum of votes (a QC), the replicas lock it and vote again, and a second QC decides. A locked replica votes for another batch only if that has a later QC.",
    about: "Each new leader misses the latest lock, although all messages arrive in time.",
    repair: "A new leader waits until the locks of all correct replicas must have arrived.",
    since: "This variant is a warning in the paper. HotStuff has three phases, and HotStuff-2 waits.",
  },
  {
    name: "chained-hotstuff",
    protocol: "Chained HotStuff",
    year: 2018,
    harm: "stall",
    foundBy: "Giridharan et al.",
    foundIn: 2022,
    rules:
      "Each view has one block, which carries a quorum of votes (a QC) for its parent. The votes go to the next leader. A block is final once it, its child and its grandchild are from views in a row, and all have a QC.",
    about: "A decision needs four correct leaders in a row. If four replicas take turns, one crash is enough.",
    repair: "All replicas get the votes, so three correct leaders in a row are enough.",
    since: "The paper doesn't prescribe that leaders take turns. BeeGees needs no leaders in a row.",
  },
  {
    name: "dbft-lock",
    protocol: "dBFT 2.0",
    year: 2019,
    harm: "stall",
    foundBy: "NEO's developers",
    foundIn: 2019,
    rules:
      "In each view, a speaker proposes a block, and the replicas respond. A replica that has a quorum of responses commits, and a quorum of commits decides. The next view begins once a quorum has asked for it.",
    about: "A replica that has committed never leaves its view. If another one fails, the rest can't leave it either.",
    repair:
      "A replica that has committed can leave, and names its block. A new speaker repeats the latest block that a quorum names. Replicas follow f+1 that want to leave, and then stop voting in that view.",
    since: "We know of no release of NEO that repairs it. The repair here is ours.",
  },
  {
    name: "dbft-four",
    protocol: "dBFT 2.0, in Go",
    year: 2019,
    harm: "stall",
    foundBy: "Shaleva",
    foundIn: 2023,
    rules:
      "In each view, a speaker proposes a block, and the replicas respond. A replica that has a quorum of responses commits, and a quorum of commits decides. The next view begins once a quorum has asked for it.",
    about: "Two replicas commit in different views, and the other two wait for ever, although all four are correct.",
    repair: "A replica that wants to leave takes part again after f+1 commits, and also counts those of earlier views.",
    since: "The Go library repaired it in 2023. NEO's node in C# did not have it.",
    only: "correct replicas",
  },
  {
    name: "fast-hotstuff",
    protocol: "Fast-HotStuff",
    year: 2020,
    harm: "fork",
    foundBy: "Bano et al.",
    foundIn: 2020,
    rules:
      "Each view has one block, which carries a quorum of votes (a QC) for its parent. After a failed view, a leader extends the latest QC in a quorum of reports. A block is final once it and a child have a QC.",
    about: "A block is final once any child has a certificate, although a view between the two can have certified a rival.",
    repair: "A block is final only if its child is from the very next view.",
    since: "The flaw is in the first version of the paper, which its authors have revised.",
  },
  {
    name: "aleo-commit",
    protocol: "Aleo's Bullshark",
    year: 2023,
    harm: "fork",
    foundBy: "zkSecurity",
    foundIn: 2023,
    rules:
      "In each round, each replica gets a block certified that links to a quorum of the round before. In even rounds, the leader's block is the anchor. If f+1 blocks link to it, it is committed, and its history is executed.",
    about:
      "A replica that has missed the votes for an anchor executes it only as a part of the next one, and so in another order.",
    repair: "Before an anchor, a replica commits the latest earlier anchor to which that one has a path.",
    since: "Aleo repaired it by February 2024. Bullshark's paper does not have it.",
  },
  {
    name: "mysticeti-jump",
    protocol: "Mysticeti",
    year: 2023,
    harm: "livelock",
    foundBy: "Qiu, Xiao, Shao",
    foundIn: 2025,
    rules:
      "In each round, each replica makes a block that links to a quorum of the round before. A link to the leader's block is a vote, and a block that links to a quorum of votes is a certificate. A quorum of those commits the leader.",
    about:
      "A correct replica that jumps over a round makes no certificate in it. Leader after leader stays undecided, although all messages arrive in time.",
    repair: "A replica leaves out round r only if round r-2 is decided.",
    since: "Qiu et al. have proved the repair correct, and have reported the flaw to Sui's developers.",
  },
];

export const FLAW_NAMES: readonly string[] = FLAWS.map(({ name }) => name);
