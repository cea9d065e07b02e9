import { ANY, HIGH, LOW, RARE } from "./rates.js";

/** plain/target.ts: what the next try is. */
export const tries = {
  /** The most views before GST. Published flaws need up to eight. */
  depthMax: 14,
  /** To begin a new run. Otherwise, the first views would all be alike. */
  newRun: 0.1,
  /** The same in the variants that look for livelocks. Many need no way in, above all those that need two liars. */
  newLoop: { livelocks: 0.25, livelocksOfTwo: 0.7 },
  /** That a view is `FOCUSED`. */
  focus: ANY,
  /** That a view is `UNDISTURBED`, if its variant is about a later height. */
  undisturbed: ANY,
  /** That an adversary delays a timely cluster. A livelock needs a dozen such views in a row. */
  synchronous: 0.12,
  /** The same in the variant that looks for livelocks. */
  livelocks: 0.6,
  /** That a view varies a strategy that has stalled a leader, or broken a promise. Few new strategies do. */
  reuse: ANY,
  /** That a varied strategy draws one of its choices anew. Most must stay, or it loses what made it work. */
  redraw: 0.2,
  /** To check that the cluster recovers from a snapshot. A new one is far more likely to be a stall. */
  recovery: { ofNew: 0.35, ofKnown: 0.03 },
  /** To check that from the middle of a view instead. Of so many cuts, the rarest kind is taken. */
  cuts: { rate: 0.1, drawn: 6 },
  /** That correct replicas stop for good at GST. A silent liar already has that effect. */
  stopForGood: ANY,
  /** The checkers see one run in so many views, but none in the beginning, when a fork would tell more. */
  inspect: { every: 1_500, after: 15_000 },
  /** Each refuted suspicion pauses its kind for this many more views. The simulator is far slower than a view. */
  pauseViews: 300,
  /** A run in which more correct leaders have failed than in any other gets this many tries at once. */
  burst: 100,
  /** The shares of clusters with stakes or two liars grow during so many views, because few flaws need them. */
  slowStart: 1_500,
  /** Most forks show early. During so many views, the share of the search for livelocks grows by this factor. */
  lateLivelocks: { views: 8_000, factor: 4 },
  /** That a try looks whether the protocol keeps something outside of `remember()`. */
  probe: 0.01,
};

/** plain/target.ts: the clusters' shares of the time. Each has its own archive. */
export const variants = {
  /** The fewest replicas, f of which lie. Most flaws show here. */
  smallest: 4,
  /** The same cluster, without focused views. Stalls that begin after those seldom last. */
  livelocks: 2,
  /** The same cluster again, in short runs that drive the replicas apart. */
  deadEnds: 1.5,
  /** A flaw that needs no liar is worse, and its run is shorter. */
  withoutLiars: 1,
  /** One or two replicas more, because a wrong quorum can be right for the smallest size. */
  spareReplicas: 1,
  /** Two numbers in progress at once, for protocols with a window. */
  pipelined: 1,
  /** A third request, so that two batches can compete after the first decision. */
  secondHeight: 2,
  /** Only for protocols that accept stakes. With equal ones, it makes no difference if a rule counts heads. */
  unevenStakes: 1,
  /** f = 2, with liars that work together. */
  twoLiars: 2,
  /** The same cluster, for livelocks. Two liars can reach a threshold that one can't. */
  livelocksOfTwo: 1,
  /** Only for a protocol that keeps something outside of `remember()`: replicas restart in every view. */
  restarting: 10,
};

/** plain/score.ts: the weights of snapshots. They multiply. */
export const score = {
  /** Another height than the one that this variant is about, or several replicas have executed the batch. */
  settled: 0.5,
  /** The same, but with suspicious votes. */
  settledButSuspicious: 8,
  /** Two batches have had enough votes for one number. A fork needs that. */
  contested: 3,
  /** A batch has had enough votes, but no replica has executed it. A later view may still replace it. */
  undecided: 2,
  /** Only the next leader can prove those votes. */
  leadersSecret: 4,
  /** A second batch has a few votes. It can come back in a view change. */
  dissent: 1.5,
  /** Two batches have votes, but neither has enough. That is common. */
  weaklyContested: 0.5,
  /** Three batches make a run longer, but no more dangerous. */
  crowded: 0.2,
  /** One replica has executed a batch. Only a rival is missing for a fork. */
  ahead: 4,
  /** The power of (1 + the others that remember a rival) / (1 + those that can prove the batch). */
  doubt: 1,
  /** A liar leads the next view, so it can propose that rival. */
  liarsTurn: 2,
  /** For each time that a rival of the executed batch, or a block after that rival, has got enough votes since. */
  undermined: 6,
  /** The votes seem to break a rule already. */
  suspicious: 6,
  /** A decision needs the vote of a replica that has promised the opposite before its restart. */
  brokenPromise: 16,
};

/** plain/overturn: the adversary that plays against one decision. */
export const overturn = {
  /** That a try is of this kind. It takes as long as three or four other ones. */
  rate: 0.25,
  /** Rewinding replays a run. So a run of more views than this is rewound less often. */
  rewoundViews: 1,
  /** Factors of a decision's weight, for each kind of message in which all dissent, or all support it. */
  dissent: 1.2,
  /** The power of the fork score in that weight. A few tries exhaust a decision, so weights stay close. */
  forkScore: 0.2,
  /** That at first no replica learns more about the decision. Then only the ignorant may get ahead. */
  keepIgnorant: ANY,
  /** That replicas may learn later certificates for the decision than any of them has, if nothing else helps. */
  disclose: LOW,
  /** That the replica that has decided still takes part. With uneven stakes, a quorum can need it. */
  deciderStays: LOW,
  /** That it hides only the batch. Few mistakes need that, and they then show at once. */
  hideOnlyBatch: 0.12,
  /** That replicas in a swing time out before each vote that they would still cast afterwards. */
  impatient: ANY,
  /** That the liars answer each vote for the batch with one against it. */
  liarsDissent: ANY,
  swings: {
    /** That a try from an undecided state swings the votes, until a replica decides. */
    rate: 0.12,
    /** After how many quorums a swing ends. */
    quorums: [1, 1, 2, Number.POSITIVE_INFINITY],
    /** The last of so many swings goes on to a decision. */
    most: 3,
    /** That only as many replicas take part as some certificate needs. */
    leaveOut: HIGH,
    /** That a swing helps the favourite. */
    support: LOW,
    /** That a new run begins with them. */
    ofNewRun: 0.4,
  },
  /** It gives up after so many turns of the leaders, unless replicas vote against the decision. */
  turns: [0.5, 1],
  /** That a class of messages gets any urgency, instead of its usual one. A mistake can need an unlikely message. */
  anyUrgency: LOW,
  /** That a report that shows the decision arrives before the next timeout. Some leaders wait for those, some don't. */
  earlyReport: ANY,
  /** How many forgeries the liars try whenever nothing else is on its way, and how often they do so in one view. */
  forgeries: [0, 2, 6],
  temptationsMax: 2,
  /** A lying leader tries so many times as many. */
  ofLeader: 3,
  /** That a forgery begins with a claim against the decision, and not with a true message. */
  justify: ANY,
  /** That they send a forgery that wins no vote at once. It can count later, or tip a threshold. */
  anyway: ANY,
  /** With how many false memories a twin repeats a step in which it has spoken. */
  falseMemories: [0, 3, 8],
};

/** plain/timely/spread.ts: the adversary that drives the replicas apart. */
export const spread = {
  /** That it begins a run of the variant `deadEnds`, which otherwise swings the votes, and that a liar leads first. */
  ofNewRun: 0.5,
  liarFirst: 0.5,
  /** That it goes on from any known state, and that it comes before the check of a recovery. */
  ofKnown: 0.03,
  afterViews: ANY,
  /** A kind of contest gets so many tries for each of its first times. Later, it gets ever fewer. */
  contests: { tries: 4, times: 8 },
  /** In a round, each replica gets what was said before that round. */
  rounds: [1, 1, 2, 3, 5, 8],
  camps: [2, 3, 3, 4],
  /** That each replica's camp is the batch for which it has spoken last. */
  loyal: ANY,
  /** For each kind of message: that it arrives if it speaks for no batch, and that the liars copy it. */
  neutral: ANY,
  copies: ANY,
  /** That a replica gets such a copy only if it answers at once. */
  justInTime: HIGH,
  /** How many lies are tried on a replica that has nothing to say, and that its timer then fires. */
  lies: [0, 1, 3],
  timeouts: ANY,
};

type Darings = readonly Readonly<Record<string, readonly number[]>>[];

/** plain/timely: the adversary after GST. */
export const timely = {
  /** Without an adversary, a cluster must decide before each replica has had this many turns as the leader. */
  turnsMax: 4,
  /** How often a try plays its view before it gives up. */
  plays: 3,
  /** That a play is one of the view before instead, with further moves. */
  redo: LOW,
  /** That it begins with the moves that have won an earlier view, and that it then changes one of them. */
  reuse: ANY,
  vary: LOW,
  /**
   * The new moves of a play, as chances. A lie can come at any moment (`lies`), as soon as the view begins (`hurries`),
   * just before a timer fires (`beforeTimers`), or to put that timer off (`holds`). Slow can be one kind of message on
   * some links (`delays`), all messages of one replica, or the proposal.
   */
  darings: [
    // Most livelocks need one or two lies in a view, each at the right moment.
    { lies: [0.1, 0.25, 0.5], beforeTimers: [0, 0.2, 0.6] },
    { lies: [0, 0.1, 0.25], beforeTimers: [0, 0.2, 0.6], delays: [0.15, 0.4] },
    // Hiding what one replica knows, while the liars fill the quorums.
    { slowReplica: [1], beforeTimers: [0, 0.6, 1] },
    // Ending a view before its proposal arrives, and keeping a view from ending.
    { hurries: [1], slowProposals: [0, 1, 1] },
    { holds: [1] },
    // Timing out first, with whatever the liar has kept from the others.
    { quits: [1] },
    // Completing a certificate first, with a vote that claims what the liar can't prove. Only for files with evidence.
    { boasts: [1] },
  ] as Darings,
  /** Further ones for a run without a way in, in which only timers can be attacked. */
  openings: [
    { hurries: [1], slowProposals: [0, 1, 1] },
    { hurries: [1], slowProposals: [1] },
    { holds: [1] },
    { quits: [1] },
  ] as Darings,
  /** That liars who hurry a view first try what they would say after a timeout. */
  earlyTimeout: HIGH,
  /** That a liar sends a slow kind at once. */
  replace: ANY,
  /** Where a lie comes from (repertoire.ts). */
  sources: ["copy", "copy", "changed", "ahead", "certificate", "certificate", "timeout", "unasked"] as const,
  /** A copy is one of so many latest messages for each replica, and probably one about the receiver's view. */
  recent: 6,
  thisView: HIGH,
  viewsAhead: [0, 1, 1, 2],
  /** How many lies the liars try on a copy of a replica, until one has an effect. */
  attempts: 12,
  /** That they tell the first one anyway. It can count later. */
  forLater: RARE,
};
