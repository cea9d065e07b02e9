/**
 * A published protocol with a flaw. Its file is core/src/protocols/flaws/<name>.ts, and docs/learn/play.md names the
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
  /** Why the protocol forks or stalls. It introduces each word that the lesson's diagram uses. */
  readonly about: string;
  /** The fix in words. */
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
    about:
      "A new leader must repeat any request that might already be decided, such as one with two votes in the reports. If two requests qualify, it can't propose at all.",
    repair: "A new leader follows only one request, the one with the latest votes.",
    since: "Abraham et al. fixed it in 2018.",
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
    about:
      "Four votes decide at once; three are only kept as proof, called a certificate. But a new primary repeats an old certificate's request, and ignores newer votes.",
    repair: "The evidence from the latest view wins, whether votes or a certificate.",
    since: "Abraham et al. fixed it in 2018.",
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
    about:
      "It has no commit phase: one round of votes decides. If only one replica gets those votes, the others can vote for another request in the next view.",
    repair: "A replica commits after a quorum of votes, and then never leaves its view. Only a quorum of commits decides.",
    since: "NEO fixed it in 2019, with dBFT 2.0.",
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
    about:
      "A replica that gets a quorum of votes locks that request, and never votes for another. Two different locks and one crash leave no quorum for any request.",
    repair: "A replica follows the latest lock that a quorum reports, not its own.",
    since: "IBFT 2.0 and QBFT have fixed it.",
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
    about:
      "With f = 1 liar, its quorum is 2f+1 = 3 votes, however many replicas there are. Among five replicas, two such quorums may have only the liar in common.",
    repair: "A quorum has two thirds of the replicas, rounded up.",
    since: "The Ethereum client Quorum has fixed it, with the setting ceil2Nby3Block.",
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
    about:
      "A replica that gets a quorum of votes locks that request, and commits. Each commit has a signature, its seal. A bad seal makes replicas drop their lock, although the liar can still prove that the request is decided.",
    repair: "A commit counts only if its seal is valid.",
    since: "IBFT 2.0 has fixed it.",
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
    about:
      "A replica that gets a quorum of votes locks that request. It should vote for another request if that one gets a quorum in a later round. But the draft has two rules for this case, and the first one lets the replica refuse.",
    repair: "That rule applies only to new requests, which have had no quorum.",
    since: "The authors fixed the paper within six weeks.",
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
    about:
      "A replica with a quorum of votes locks that proposal. A new leader awaits only 3 reports, so it can miss the latest lock, whose owner then refuses to vote.",
    repair: "A new leader waits for the reports of all correct replicas.",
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
    about:
      "Each leader extends a chain by one block, and only the next leader gets the votes that certify it. A decision needs three certified blocks from views in a row, and so four correct leaders in a row. Among four, one crash prevents that.",
    repair: "All replicas get the votes, so three correct leaders in a row suffice.",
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
    about:
      "A replica that has sent its commit never leaves its view. If another one crashes, the last two are too few to begin a new view, and they send no commit.",
    repair:
      "A replica that has committed can leave its view, and names its request. A new speaker repeats the latest request that a quorum names.",
    since: "We know of no release of NEO that fixes it. The fix here is ours.",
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
    about:
      "A replica that has committed never leaves its view, and one that wants to leave stops voting. If two commit in different views, nobody gets a quorum again.",
    repair: "A replica that wants to leave takes part again after two commits, even if they are from different views.",
    since: "The Go library fixed it in 2023. NEO's node in C# did not have it.",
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
    about:
      "Each leader extends a chain by one block, and the next leader certifies it with three votes. A block is executed once it and any child are certified. But a view between the two can have certified a rival, which then gets a child, too.",
    repair: "A block is executed only if its child is from the very next view.",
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
      "Blocks link to earlier blocks. Committing a leader's block, an anchor, executes all blocks that it reaches. A replica that skips an anchor gets another order.",
    repair: "Before an anchor, a replica commits any earlier one that it reaches.",
    since: "Aleo fixed it by February 2024. Bullshark's paper does not have it.",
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
      "A block votes by linking to the leader's block, and is a certificate if it links to three votes. Three certificates commit the leader's block. But a replica that is behind jumps over a round, and so makes no certificate in it.",
    repair: "A replica jumps over a round only if no leader needs its certificate.",
    since: "Qiu et al. have proved the fix correct, and have reported the flaw to Sui's developers.",
  },
];

export const FLAW_NAMES: readonly string[] = FLAWS.map(({ name }) => name);
