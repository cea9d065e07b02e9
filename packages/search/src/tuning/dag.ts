import { ANY, HIGH, LOW } from "./rates.ts";

/** The numbers of the search round by round. */
export const dag = {
  /** Shares of the tries. A threshold can be right for four equal replicas, and wrong for others. */
  variants: { smallest: 12, withoutLiars: 2, spareReplicas: 1, unevenStakes: 3, twoLiars: 0.5 },
  /** Shares of each cluster's tries. They give each aim about the same time, because a try with endings is long. */
  aims: { disorder: 0.3, bivalence: 0.2, livelock: 0.5 },

  tries: {
    /** Begins a new run, because the archive's first rounds might all be alike. */
    fresh: 0.05,
    /** Keeps most choices of the last round. A replica must often miss the same blocks for several rounds. */
    sameStrategy: ANY,
    /** Lets the simulator check that the cluster recovers. That costs as much as a hundred rounds. */
    inspect: 0.004,
    /** Rounds in a row. The effect of a choice shows only some rounds later. */
    rounds: 3,
    /** Keeps one strategy for so many rounds: enough for each side of a lasting partition to commit. */
    steady: LOW,
    steadyRounds: 6,
    /** Enough for three leaders that depend on each other, after a first commit. */
    roundsMax: 12,
    /** Each refuted suspicion pauses its kind for this many more rounds. A real replica often recovers by resending. */
    pauseRounds: 100,
  },

  endings: {
    /** In the round before the endings, only one replica is late, and liars lie only as leaders. */
    outcast: HIGH,
    /** With four replicas, each one is unheard in one ending. */
    most: 4,
    /** Enough to skip one leader and to commit the next, with waves of three rounds. */
    roundsMax: 9,
  },

  network: {
    /** One replica hears all, and nobody gets its block. So it alone can have enough votes for a leader. */
    loner: LOW,
    /** Nobody hears the replicas that have committed more. Their next blocks would show the others why. */
    isolation: HIGH,
    /**
     * One author's blocks are late for some replicas. Usually, that is the leader, whose votes then are just too few.
     */
    leaderIsLate: ANY,
    /** Two groups hear each other last. Quorums that don't intersect need that. */
    partition: LOW,
    /** Also delays the messages that lead to a block, such as headers and acks. */
    allKindsLate: LOW,
    /** A replica gets nothing more once it has moved on. So it can miss a commit that another one sees. */
    stopsListening: ANY,
    /** A replica gets nothing in this round, and is behind in the next one. */
    sleeper: ANY,
    /**
     * For a replica that is behind, children arrive before their parents, so that several rounds reach the rules at
     * once.
     */
    latestFirst: HIGH,
    /** A replica gets a new request for its next block. Different orders of empty blocks would harm nobody. */
    request: 0.9,
  },

  outcast: {
    /** The outcast is the leader, if the round has one. That sets the number of its votes. */
    isLeader: ANY,
    /** Or else it stays the same, so that later leaders have no path to its vote. */
    stays: ANY,
    /** Unless it leads, nobody at all hears it. */
    forAll: ANY,
  },

  liars: {
    /** Runs twice, and so makes two blocks. */
    twin: LOW,
    /** Keeps its blocks of this round from a replica. */
    mute: LOW,
    /** What a replica has moved on without stays hidden from it, unless it must fetch that. */
    hidesOldBlocks: HIGH,
    /** Changes the links of a block in the ways below. Mostly it doesn't, because a fork also needs its votes. */
    relinks: ANY,
    /** The same as a leader, whose history decides about earlier leaders, and after GST. */
    relinksIfTempted: 0.9,
    /** Links to as few blocks as `accepts` allows. */
    fewLinks: HIGH,
    /** Drops its link to the leader first. */
    noVote: ANY,
    /**
     * Tries links that no correct replica would choose, and certificates for another block. That finds missing checks.
     */
    oddLinks: ANY,
    /** Such links can be this many rounds too old, and so pass by a leader and its votes. */
    roundsBackMax: 3,
    /** Fills a field that is no link with another value of its type. */
    forges: LOW,
    /** Also says whatever a correct replica says outside of blocks, so that any vote has the liars' too. */
    copies: LOW,
  },

  score: {
    /** A replica has committed what another one has not. Each further round gives the other a chance to disagree. */
    loneCommit: 4,
    /** The rules for undecided leaders are the subtle ones, so the weight grows with their number, up to this. */
    undecidedMax: 7,
  },

  timely: {
    /** The time of a round, and the age at which a message must arrive. Their sum is below `DELAY_MS_MAX`. */
    roundMs: 10,
    overdueMs: 30,
    /** So many rounds for each replica without a commit are a livelock. Correct protocols need about two. */
    turns: 8,
    /** The factor for a run's weight with each further round. */
    growth: 1.25,
  },
};
