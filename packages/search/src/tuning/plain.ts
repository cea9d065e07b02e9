import { ANY, HIGH, LOW, RARE } from "./rates.js";

/** plain/target.ts: what the next try is. */
export const tries = {
  /** The most views before GST. Published flaws need up to eight. */
  depthMax: 14,
  /** To begin a new run. Otherwise, the first views would all be alike. */
  newRun: 0.1,
  /** That a view is `FOCUSED`. */
  focus: ANY,
  /** That a view is `UNDISTURBED`, if its variant is about a later height. */
  undisturbed: ANY,
  /** That so many such views follow a collision (plain/lookahead.ts), or a quorum against an executed batch. */
  rollouts: { rate: HIGH, views: 3 },
  /** That an adversary delays a timely cluster. A livelock needs a dozen such views in a row. */
  synchronous: 0.12,
  /** The same in the variant that looks for livelocks. */
  livelocks: 0.6,
  /** That a view varies a strategy that has stalled a leader, or broken a promise. Few new strategies do. */
  reuse: ANY,
  /** That a varied strategy draws one of its choices anew. Most must stay, or it loses what made it work. */
  redraw: 0.2,
  /** That the liars try, from a new snapshot, to keep a view that one of them leads, or to end any other one early. */
  postpone: LOW,
  hurry: RARE,
  /** The same for several liars, which can pass a threshold that one can't. */
  hurryTogether: ANY,
  /** The liars take this many first chances for each of these attacks. Most flaws of timers show in any view. */
  firstAttacks: 16,
  /** To check that the cluster recovers from a snapshot. A new one is far more likely to be a stall. */
  recovery: { ofNew: 0.25, ofKnown: 0.03 },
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
  /** That a try looks whether the protocol keeps something outside of `remember()`. */
  probe: 0.01,
};

/** plain/target.ts: the shares of the clusters. Each has its own archive. */
export const variants = {
  /** The fewest replicas, f of which lie. Most flaws show here. */
  smallest: 4,
  /** The same cluster, without focused views. Stalls that begin after those seldom last. */
  livelocks: 2,
  /** A flaw that needs no liar is worse, and its run is shorter. */
  withoutLiars: 1,
  /** One or two replicas more, because a wrong quorum can be right for the smallest size. */
  spareReplicas: 1,
  /** Two numbers in progress at once, for protocols with a window. */
  pipelined: 1,
  /** A third request, so that two batches can compete after the first decision. */
  secondHeight: 1,
  /** Only for protocols that accept stakes. With equal ones, it makes no difference if a rule counts heads. */
  unevenStakes: 1,
  /** f = 2, with liars that work together. */
  twoLiars: 1,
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

/** plain/lookahead.ts: liars that try their lies on copies of the replicas. */
export const lookahead = {
  /** That they do so in a view. It then takes about twice as long. */
  rate: 0,
  /** How many forgeries they try for one kind of message. A leader's messages decide what the others vote for. */
  forgeries: { ofLeader: 12, ofOthers: 2, unasked: 4 },
  /** That one replica gets a forgery if none does harm at once, if possible one that it takes for the truth. */
  anyway: ANY,
  /** On how many replicas they try each. */
  replicas: 3,
  /**
   * The worth of a replica that executes another batch, or votes against an executed one, or against the latest quorum.
   */
  harm: { fork: 16, againstDecision: 4, againstQuorum: 1 },
};
