// Every number by which the searches that sample decide, with its reason. ideas.ts switches them off in groups, and
// `npm run yardstick` measures what that costs (docs/maintainers/yardstick.md).
// A number between 0 and 1 is a probability, unless it is a share or a weight. From a list, one item is drawn.

/** portfolio.ts: how the searches share the time. The search view by view has the share 1. */
const portfolio = {
  /** The search view by view finds the most, and its runs are the easiest to read. So it begins alone. */
  headStartMs: 4_000,
  /** For protocols of one file, random plans and slow links begin even later. Their first runs are slow. */
  simulationsFromMs: 12_000,
  /** After this time, quick findings have become unlikely, and a proof is worth more. */
  quickMs: 60_000,
  /** Shares for protocols of one file. Plain nodes are so fast that the other searches only fill their gaps. */
  oneFile: {
    singleSteps: 0.1,
    slowLinks: 0.1,
    randomPlans: 0.15,
    mixedPlans: 0.2,
    crashPoints: 0.05,
    completeAtFirst: 0.12,
    complete: 1,
  },
  /** A DAG has no complete search, and only whole runs reach its epochs. So mixed plans get this many shares. */
  mixedPlansWithLinks: 8,
  /** Shares for other protocols. Here, all searches run the same machines. */
  machines: {
    singleSteps: 0.1,
    slowLinks: 0,
    randomPlans: 0.35,
    mixedPlans: 0.2,
    crashPoints: 0.3,
    completeAtFirst: 0.12,
    complete: 2,
  },
  /** If other threads sample, the complete search gets most of its own thread, and gets it sooner. */
  withHelp: { quickMs: 15_000, completeAtFirst: 0.25, complete: 2 },
  /** The delays of the runs with slow links, in timeouts. From 1 on, no view succeeds until the timeouts have grown. */
  slowLinks: [0.3, 0.6, 1, 2.5],
  /** A small random plan has a quarter of the messages of a full one, and reveals most bugs as often. */
  smallPlan: 0.75,
};

/** archive.ts: from which snapshot the next view is played. */
const archive = {
  /** The most snapshots of one group and depth. This bounds the memory. */
  bucketMax: 150,
  /** To pass over the snapshots of one depth, for deeper ones. Below one half, findings stay short. */
  deeper: 0.45,
  /** To replace a snapshot by a similar one. They differ in what the liars know, and in the messages on their way. */
  replace: 0.3,
  /** A group's share is divided by (this + its depth)². A larger number favours groups that take many views. */
  depthOffset: 2,
  /** A new group counts as tried this often, so it doesn't take all of the time at once. */
  triesAtFirst: 10,
};

/** views/search.ts and machines/search.ts: what the next try is. */
const tries = {
  /** The most views before GST. Published flaws need up to eight. */
  depthMax: 14,
  /** To begin a new run. That is more likely in the first views, while the archive knows few first views. */
  newRun: { early: 0.15, late: 0.05, earlyViews: 10_000 },
  /** That a view is `FOCUSED`. */
  focus: 0.5,
  /** That a view is `UNDISTURBED`, if its variant is about a later height. */
  undisturbed: 0.6,
  /** That so many such views follow a collision (views/lookahead.ts). It does its harm only at the decision. */
  rollouts: { rate: 0.7, views: 3 },
  /** That an adversary delays a timely cluster. A livelock needs a dozen such views in a row. */
  synchronous: 0.12,
  /** That such a view varies a strategy that has stalled a leader. Fewer than one new strategy in a hundred does. */
  reuseStall: 0.6,
  /** That a varied strategy draws one of its choices anew. Most must stay, or it loses what made it work. */
  redraw: 0.2,
  /** That the liars try, from a new snapshot, to keep a view that one of them leads, or to end any other one early. */
  postpone: 0.25,
  hurry: 0.06,
  /** To check that the cluster recovers from a snapshot. A new one is far more likely to be a stall. */
  recovery: { ofNew: 0.25, ofKnown: 0.03 },
  /** That correct replicas stop for good at GST. A silent liar already has that effect. */
  stopForGood: 0.5,
  /** The checkers see one run in so many views, but none in the beginning, when a fork would tell more. */
  inspect: { every: 1_500, after: 15_000 },
  /** Each refuted suspicion pauses its kind for this many more views. The simulator is far slower than a view. */
  pauseViews: 300,
};

/** views/search.ts: the shares of the clusters. Each has its own archive, and begins after `from` views. */
const variants = {
  /** The fewest replicas, f of which lie. Most flaws show here. */
  smallest: { share: 0.55, from: 0 },
  /** The same cluster with the numbers of `LIVELOCKS`. */
  livelocks: { share: 0.4, from: 0 },
  /** A flaw that needs no liar is worse, and its run is shorter. */
  withoutLiars: { share: 0.2, from: 0 },
  /** One or two replicas more, because a wrong quorum can be right for the smallest size. */
  spareReplicas: { share: 0.2, from: 0 },
  /** Two numbers in progress at once, for protocols with a window. */
  pipelined: { share: 0.2, from: 0 },
  /** A third request, so that two batches can compete after the first decision. */
  secondHeight: { share: 0.2, from: 200 },
  /** Only for protocols that accept stakes. With equal ones, it makes no difference if a rule counts heads. */
  unevenStakes: { share: 0.15, from: 1_000 },
  /** f = 2, with liars that work together. Its views cost the most, so it begins last. */
  twoLiars: { share: 0.12, from: 300 },
  /** All replicas restart before each view. Only for a protocol that keeps something outside of `remember()`. */
  restarting: { share: 1, from: 0 },
};

/** views/score.ts: the weights of snapshots. They multiply. */
const score = {
  /** Another height than the one that this variant is about, or several replicas have executed the batch. */
  settled: 0.5,
  /** The same, but with suspicious votes. */
  settledButSuspicious: 8,
  /** Two batches have had enough votes for one number. A fork needs that. */
  contested: 3,
  /** A batch has had enough votes, but no replica has executed it. A later view may still replace it. */
  undecided: 2,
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
};

/** link-faults.ts, views/network-faults.ts and views/asynchronous.ts: the network in a view before GST. */
const network = {
  /** That a kind of message has a link fault. Faults hit whole kinds, because a single lost message changes little. */
  faultRates: [0, 0.15, 0.3, 0.45, 0.6],
  /** That a view stops at one of its phases (barrier.ts), and how many replicas get past that phase. */
  barrier: 0,
  barrierPassedBy: ["none", "one", "one", "some"] as readonly ("none" | "one" | "some")[],
  /** That this phase is the proposal. Such a view changes little, but passes the lead on. */
  barrierAtProposal: 0.2,
  /** That the next leaders first get another request than the one with the latest votes. */
  rivalRequest: 0.7,
  /** That the leader doesn't learn of the locks of some replicas, although they take part. */
  unheard: 0,
  /** The same in a partition, where any further loss usually prevents all quorums. */
  faultRatesInPartition: [0, 0, 0.3],
  /** Below this rate, replicas get the batches that they lack only from liars, who can hold them back. */
  mildRate: 0.2,
  /** That a link fault singles out the view's target. Faults that add up at one replica let it know more, or less. */
  hitsTarget: 0.6,
  /** That a link fault delays messages instead of losing them: on plain nodes, until the receiver's next timeout. */
  delay: 0.25,
  /** That the lost messages of one kind arrive in this later view. More would undo the losses. */
  lateArrival: 0.1,
  /** To split the cluster into two sides, each with its own twin. The first view has no lock that would stop them. */
  split: { first: 0.35, later: 0.15 },
  /** To cut off up to f replicas, so that the quorums change from view to view. */
  isolate: 0.4,
  /** To cut off the replica that has executed a batch. In a fork, the others decide without it. */
  isolateAhead: 0.7,
  /** What is lost as soon as the first replica executes a batch, so that it stays the only one. */
  lostAfterDecision: ["nothing", "that kind", "that kind", "everything"] as readonly ("nothing" | "that kind" | "everything")[],
  /** That one replica gets each message first. The others then know as little as possible when it decides. */
  firstReceiver: 0.35,
  /** That messages arrive in the order of sending. Any order is more general, but rarely completes a phase first. */
  fifo: 0.4,
  /** That lost messages arrive after all if the view can't end otherwise. Without that, most views would be stuck. */
  release: 0.85,
};

/** views/asynchronous.ts and views/network-faults.ts: timers and restarts before GST. */
const timers = {
  /** That only one replica times out. Without liars, one can begin a view; if all did, only the latest would count. */
  onlyOne: { withLiars: 0.05, withoutLiars: 0.6 },
  /** That one replica doesn't time out, and so stays in an old view. */
  allButOne: 0.15,
  /** That the shortest timer of all fires next, as it would with exact clocks. */
  shortestFirst: 0.8,
  /** That a replica's timers fire out of order. */
  outOfOrder: 0.1,
  /** That a timer fires while the effects of a last-moment lie are still on their way. */
  despiteLie: 0.5,
  /** That a view is interrupted at one of its first `interruptWithin` events, by a timeout or a restart. */
  interrupt: 0.2,
  interruptWithin: 40,
  /** That such an interruption is a restart. */
  restart: 0.25,
  /** That all replicas restart before a view. Each restart loses the votes that a replica has heard. */
  restartAll: 0.04,
};

/**
 * Whose words a liar uses: those of its first or second twin, a copy of what the receiver itself or one other replica
 * says, all of these, or none.
 */
export type Source = "first" | "second" | "mirror" | "echo" | "any" | "none";

/** views/liars.ts and views/twins.ts: what the liars say in a view. */
const liars = {
  /** Twins give lies that fit each other. Copies complete the quorums for proposals that no twin has seen. */
  sources: ["first", "first", "second", "second", "mirror", "mirror", "echo", "any", "any", "none"] as readonly Source[],
  /** That each receiver has one source for all kinds of messages. A decision often needs all of a liar's votes. */
  oneSourceEach: 0.4,
  /** That this source is the same twin for all receivers. */
  oneTwin: 0.5,
  /** That all receivers get the same treatment for one kind of message. */
  sameForAll: 0.5,
  /** That the liars second each vote of a correct replica, even for a forged proposal. */
  eager: 0.25,
  /** That a twin gets all messages of one kind. One that misses some reports less than it could. */
  hearsAll: 0.75,
  /** That votes wait for the receiver's timer, before GST and after it. After GST, timing is the liars' only weapon. */
  lateness: { asynchronous: [0, 0, 0.3], synchronous: [0.4, 0.8] },
  /** The share of that for other messages. A late proposal is only a missing one. */
  latenessOfOthers: 1 / 3,
  /** That a late lie comes just before the timeout, and not just after it. Only then can it still change a lock. */
  beforeTimer: 0.75,
  /** That a twin takes the memory of a correct replica. One that is at another height would only be ignored. */
  imitate: { inStep: 0.1, outOfStep: 0.8 },
  /** That a twin forgets a part of its memory, such as its lock. */
  forget: 0.15,
  /** That it then forgets one field. A counter from 0 is often the view, without which its messages are ignored. */
  forgetField: { counter: 0.1, other: 0.7 },
  /** That a twin takes another certificate for each one of some name that it forms. */
  substitute: 0.15,
};

/** views/liars.ts and views/forger.ts: messages that no twin would send. */
const forgeries = {
  /** That a kind of vote is forged in this view. Half of the views have none, because most forgeries end a view. */
  rates: [0, 0, 0.2, 0.4],
  /** Other messages have more to lie about, so their rate is this many times as high. */
  ofOthers: 2,
  /** This is added for proposals, on which all votes build. */
  ofProposals: 0.15,
  /** That a receiver gets the forgery, and not the truth. */
  deceive: 0.8,
  /** The share of the rate for messages that no rule has asked for. */
  unasked: 0.8,
  /** That such messages also come at the beginning of a view, before any replica has voted. */
  unaskedFirst: 0.3,
  /** That they come throughout a view, and so reach replicas in any phase; and that one then follows an event. */
  talkative: 0.1,
  afterEvent: 0.1,
  /** That such a message is the proof of a decision, which is the shortest way to a fork. */
  proof: 0.5,
  /** That it goes to all correct replicas. */
  toAll: 0.6,
  /** How many views ahead it is. Later ones make replicas jump. */
  viewsAhead: [0, 0, 1, 2],
  /** How often the forger tries until the protocol accepts a lie. */
  attempts: 6,
  /** Values come from this many of the latest messages of each kind. Older ones are mostly refused. */
  recent: 8,
  /** That a lie is an earlier message with this view's number, and that it then also gets the next sequence number. */
  replay: 0.25,
  renumber: 0.5,
  /** That such a replay also has a changed field. */
  changeReplay: 0.3,
  /** That a proof or an unasked message is only moved to another place, and otherwise stays true. */
  onlyMove: 0.3,
  /** That a lie is about another batch in all of its fields. */
  otherBatch: 0.2,
  /** That a lie keeps its view and number. A message about another place is usually just ignored. */
  keepPlace: 0.85,
  /** How many fields change. Few flaws need more than one. */
  fields: [1, 1, 2],
  /** That only the chosen field changes, because the protocol might fail to compare it with those that depend on it. */
  alone: 0.25,
  /** That another field follows a change from or to null, where nothing shows whether the two belong together. */
  followNull: 0.55,
  /** That a liar's own vote in a certificate is a lie, too. */
  insideVote: 0.5,
};

/** views/lookahead.ts: liars that try their lies on copies of the replicas. */
const lookahead = {
  /** That they do so in a view. It then takes about twice as long. */
  rate: 0,
  /** How many forgeries they try for one kind of message. A leader's messages decide what the others vote for. */
  forgeries: { ofLeader: 12, ofOthers: 2, unasked: 4 },
  /** That one replica gets a forgery if none does harm at once, if possible one that it takes for the truth. */
  anyway: 0.4,
  /** On how many replicas they try each. */
  replicas: 3,
  /**
   * The worth of a replica that executes another batch, or votes against an executed one, or against the latest quorum.
   */
  harm: { fork: 16, againstDecision: 4, againstQuorum: 1 },
};

/** views/synchronous.ts, views/stalls.ts and views/postponer.ts: the adversary after GST. */
const synchrony = {
  /** A timely cluster must decide before each replica has had this many turns as the leader. */
  turnsMax: 4,
  /** That the liars speak in a view. */
  liarsSpeak: 0.9,
  /** That the twins time out at once, and so often. Early timeouts can pull correct replicas out of a good view. */
  earlyTimers: 0.2,
  earlyFirings: [2, 4],
  /** That a last-moment lie comes before an earlier one of the receiver's timers. */
  beforeEarlierTimer: 0.5,
  /** How many lies against its timers the liars try on a copy of a replica. */
  attempts: 16,
  /** After so many restarts of one timer, the liars seem able to go on for ever. Old certificates allow far fewer. */
  postponementsMax: 32,
  /** A stall that has led nowhere in this many tries makes room for others. */
  triesMax: 200,
  /** A run in which more correct leaders have failed than in any other gets this many tries at once. */
  burst: 100,
  /** That such a try takes the longest run, and not a shorter one. The latest view can have lost what stalls it. */
  burstLongest: 0.55,
  /** That another try takes one of the longest runs. */
  longest: 0.5,
  /** To begin a new stall. That is more likely while no correct leader has failed. */
  newStall: { atFirst: 0.7, later: 0.25 },
};

/** machines/: the search view by view on real machines. */
const machines = {
  /** A machine can't be copied, so each try first repeats the earlier views. It then plays this many new ones. */
  viewsPerTry: 3,
  /** To begin a new run. */
  newRun: 0.2,
  /** That the ordinary simulator repeats a run. It also stops replicas for good, and sees those that stay behind. */
  recovery: 0.02,
  /** That a view is `FOCUSED`, if the protocol tolerates lies. The others have too few phases for a barrier. */
  focus: 0.7,
  /** That a run goes on after GST. Only that shows a stall, such as one after a restart that has lost a batch. */
  synchronous: 0.2,
  /** A run with longer timers doesn't, because it would spend its time on status reports. */
  longestTimerMs: 40_000,
  /** That an adversary then orders the messages and speaks for the liars, and that a kind of message is slow. */
  adversaryAfterGst: 0.6,
  slowKinds: 0.5,
  /** With two requests, none might be left to make the replicas change the view. */
  clients: [2, 3, 4],
  /** In the variants that have checkpoints within reach. */
  checkpointIntervals: [1, 1, 2],
  /** The shares of the kinds of runs. Each has its own archive. */
  variants: {
    /** No link faults, late messages or crashes. Long forks need many views in a row that no such fault spoils. */
    partitions: 0.35,
    /** All faults but lost disks. */
    crashes: 0.25,
    /** The same with checkpoints within reach. */
    checkpoints: 0.3,
    /** No liars, so that f replicas can lose their disks or stop for good. */
    lostDisks: 0.1,
    /** Like `partitions`, but with f = 2. Its views cost three times as much. */
    larger: 0.03,
  },
  /** Without liars, a fork takes more views. So the share of `partitions` is then this many times as large. */
  partitionsWithoutLiars: 3,
  /** That a liar is made the first leader. Its best lies then need no view change. */
  liarLeads: 0.4,
  /** That requests are so large that a message holds only one. A log is then repeated in parts (Raft, figure 8). */
  largeRequests: 0.5,
  /** That all correct replicas take part in a view, and not just a quorum. */
  allPresent: 0.3,
  /** To leave out the replicas that have executed the most. In a fork, the others decide without them. */
  isolateAhead: 0.5,
  /** That a kind of message has a link fault. The end of a view already loses much, so many views have none. */
  faultRates: [0, 0, 0.2, 0.4],
  /** That each sequence number has its own link faults, so that one batch commits and the next one doesn't. */
  faultsByNumber: 0.5,
  /** That status reports arrive. They make replicas repeat lost messages, which undoes the faults. */
  retransmission: 0.12,
  /** That the lost messages of one kind arrive in this view: before, during or after its timeouts. */
  lateArrival: 0.25,
  /** That one replica gets each message first. */
  firstReceiver: 0.5,
  /** The network fails after up to this many writes for each replica. Writes mark the steps of any protocol. */
  writes: [2, 4, 8, 16],
  /** That the network also fails as soon as a replica executes a batch. */
  endsWithDecision: 0.45,
  /** That the replicas give up on a leader. The first one should usually get its chance. */
  timeOut: { first: 0.2, later: 0.6 },
  /** That one correct replica times out alone, where it takes many to change the view. Liars can add the rest. */
  aloneTimeout: 0.15,
  /** That new requests arrive after the timeouts, and how many. */
  requests: 0.7,
  requestCounts: [1, 2, 2],
  /** That a replica gets them in reverse order. As the next leader, it then proposes another batch. */
  reversed: 0.35,
  /** That a liar's second twin also shows one of the protocol's behaviours (docs/byzantine.md). */
  behaviour: 0.4,
  /** That all replicas hear the same twin. */
  oneTwin: 0.5,
  /** That the liars repeat what correct replicas say, so that any proposal gets their votes. */
  copies: 0.6,
  /** That a kind of message is forged in a view. */
  forgeryRates: [0, 0.3, 0.7],
  /** The share of that for proposals and unasked messages. Most of those forgeries end the view. */
  disruptiveForgeries: 1,
  /** That all receivers get the forgery. Otherwise, one gets the truth. */
  deceiveAll: 0.35,
  /** That a forged certificate contradicts a batch that has prepared. Others rarely change the next view. */
  contradict: 0.8,
  /** That a forged proposal has requests that no client has signed. Correct replicas refuse most of these. */
  inventedRequests: 0.5,
  /** How many requests it has. No twin proposes none, or two. */
  forgedBatchSizes: [0, 1, 2, 2, 2],
  /** That replicas restart before a view, and that each one then takes part. Any survivor can repair the others. */
  restart: 0.2,
  restartEach: [0.7, 1],
  /** That a view has a crash at a vulnerable moment, and that it hits each replica that reaches the moment. */
  crash: 0.25,
  crashAll: 0.3,
  /** Where it strikes: after a step, between two effects of a step, or between two changes to the disk. */
  crashPoints: ["step", "step", "effect", "disk"] as readonly ("step" | "effect" | "disk")[],
  /** It comes within so many writes or effects, which is about one batch. */
  crashAfter: { writes: 3, effects: 10 },
  /** How many records it can destroy, if they are not safe yet. */
  tornRecords: [0, 1, 100, 100],
  /** That a crash is a power failure, which also destroys what is not synced. */
  powerFailure: 0.5,
  /** That a replica loses its disk before a view, if one more fault is allowed. */
  loseDisk: 0.2,
  /** Weights of snapshots (machines/score.ts). They multiply. */
  score: {
    /** Two batches have votes for one number. */
    contested: 4,
    /** A batch has votes, and not all replicas have executed it. Only then can a view change lose something. */
    undecided: 3,
    /** The older one is in the logs of a quorum, so it might count as decided. */
    outranked: 2,
    /** An executed batch has a rival in a later view. */
    undermined: 32,
    /** For each vote for a rival of an executed batch. A liar could make a certificate of them. */
    rivalled: 2,
    /** For each replica that has rewritten its log with a vote of an earlier view, and if one is about to. */
    compacted: 2,
  },
};

/** crash-points.ts: short runs, which are repeated with a crash after one of their events. */
const crashPoints = {
  requests: [2, 4, 6],
  /** With the larger ones, some executed batches are after the latest checkpoint. */
  checkpointIntervals: [1, 2, 4, 8],
  /** How often links lose a kind of message, and how often they clog. Both cause view changes and state transfers. */
  linkFaults: [0, 0, 2, 4],
  /** That a member is replaced, so that disks have the logs of two clusters. */
  replace: 0.3,
  /** The crashes for each kind of event in one run. */
  perKind: 2,
  /** That a crash hits all replicas, that it is a power failure, and that one replica also loses some of its files. */
  hitsAll: 0.8,
  powerFailure: 0.8,
  lostFiles: 0.4,
};

/** machines/walk.ts: random runs of single steps. Each run draws from the lists, or all runs would be alike. */
const walks = {
  /** In a round, each replica can take one turn. */
  rounds: [8, 16, 24, 40],
  /** No timer fires in the last view. */
  views: [2, 3, 4],
  /** That a replica takes its turn. Slow replicas fall behind. */
  activity: [0.1, 0.5, 0.9, 1],
  /** That a message is lost, if it is one of those that the view's target can miss. */
  misses: [0.3, 0.6, 1],
  /** That a view's target hears all votes while the others miss some, instead of the reverse. */
  targetHearsAll: 0.5,
  /** That a replica times out although it has messages. */
  earlyTimeouts: [0.02, 0.1, 0.3],
  /** That each of its timers then fires, and that old messages can arrive again. */
  fire: 0.7,
  repeat: 0.3,
  /** That a replica restarts in its turn. */
  restarts: [0, 0, 0.02, 0.1],
  /** That a replica is cut off just after it has said or executed something, and for how many rounds. */
  cuts: [0, 0.1, 0.3],
  cutRounds: [2, 4, 8, Number.POSITIVE_INFINITY],
  /** That the messages on their way to the others are then lost, too. */
  cutLosesAll: 0.7,
  /** That a liar's second twin also shows one of the protocol's behaviours. */
  behaviour: 0.5,
  /** To check that the cluster recovers after the run. */
  recovery: 0.1,
};

export const TUNING = {
  portfolio,
  archive,
  tries,
  variants,
  score,
  network,
  timers,
  liars,
  forgeries,
  lookahead,
  synchrony,
  machines,
  crashPoints,
  walks,
};

/** The numbers of one search. Only measurements use others than `TUNING`. */
export type Tuning = Readonly<typeof TUNING>;

/** Some numbers that replace those of a `Tuning`. */
export type Changes = { readonly [Group in keyof Tuning]?: Partial<Tuning[Group]> };

/**
 * The numbers of a focused view: its main fault is a barrier, and the liars help with their votes. A long fork needs
 * several views in a row that get as far as a lock, and with all faults at once, few do (swarm testing).
 */
export const FOCUSED: Changes = {
  network: {
    barrier: 0.7,
    unheard: 0.3,
    split: { first: 0.25, later: 0.03 },
    faultRates: [0],
    faultRatesInPartition: [0],
    lateArrival: 0.03,
    release: 1,
  },
  timers: { interrupt: 0, outOfOrder: 0, allButOne: 0.05 },
  liars: {
    sources: ["first", "second"],
    oneSourceEach: 1,
    eager: 0.8,
    hearsAll: 1,
    lateness: { asynchronous: [0], synchronous: [0] },
    forget: 0.3,
  },
  forgeries: { rates: [0, 0, 0, 0.3], ofProposals: 0, talkative: 0 },
  lookahead: { rate: 0.5 },
  machines: {
    faultRates: [0],
    writes: [1_000],
    endsWithDecision: 0.2,
    faultsByNumber: 0.3,
    retransmission: 0,
    timeOut: { first: 0, later: 0.9 },
    requests: 1,
    requestCounts: [2],
    allPresent: 0.5,
    copies: 0.9,
    forgeryRates: [0, 1, 1],
    disruptiveForgeries: 0.4,
  },
};

/** The numbers of a view in which all replicas usually decide. With faults, few runs would get to a later height. */
export const UNDISTURBED: Changes = {
  ...FOCUSED,
  network: {
    split: { first: 0, later: 0 },
    isolate: 0,
    isolateAhead: 1,
    faultRatesInPartition: [0],
    faultRates: [0],
    lostAfterDecision: ["nothing"],
  },
  lookahead: { rate: 0 },
};

/** The numbers of the variant that looks for livelocks. Stalls that begin after focused views seldom last. */
export const LIVELOCKS: Changes = { tries: { focus: 0, synchronous: 0.6 } };
