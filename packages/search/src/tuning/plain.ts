import type { Shares } from "./driver.ts";
import { ANY, HIGH, LOW, RARE, Rate } from "./rates.ts";

/** plain/target.ts: what the next try is. */
export const tries = {
  /** The most views before GST. Published flaws need up to eight. */
  depthMax: 14,
  /** The most tries in one run. With heartbeats or restarts, a run could otherwise grow for ever within one view. */
  triesMax: 24,
  /** Each height after the one that a variant is about counts as so many more views. It mostly repeats the first. */
  viewsPerHeight: 3,
  /** That a liar leads the first view of a new run, besides by chance. Only a leader can split the votes at once. */
  liarFirst: 0.3,
  /** For DAGs and programs: that a varied strategy draws one of its choices anew. Most must stay, or it fails. */
  redraw: 0.2,
  /** That a check of recovery waits for all requests. Otherwise, one more is enough, which takes half as long. */
  wholeRecovery: 0.25,
  /** That correct replicas stop for good at GST. A silent liar already has that effect. */
  stopForGood: ANY,
  /** The checkers see one run in so many views, but none in the beginning, when a fork would tell more. */
  inspect: { every: 1_500, after: 15_000 },
  /** Each refuted suspicion pauses its kind for this many more views. The simulator is far slower than a view. */
  pauseViews: 300,
  /** A run in which more correct leaders have failed than in any other gets so many of the next tries from stalls. */
  burst: 100,
  /** A cluster waits for so many views for each replica beyond the fewest, because its findings are harder to read. */
  viewsPerReplica: 100,
  /** That a try looks whether the protocol keeps something outside of `remember()`. */
  probe: 0.03,
};

/** plain/adversaries: the adversaries' shares of the work, and where their tries begin. */
export const adversaries = {
  smallSteps: { beginning: 1.5, dangerous: 1, rare: 1.5 },
  swings: { beginning: 2, dangerous: 1.5, rare: 1 },
  overturn: { decided: 2 },
  recovery: { unchecked: 3 },
  /** Many livelocks need no way in, above all those that need two liars. */
  game: { beginning: 2, dangerous: 0.5, rare: 1, stalled: 3 },
  /** Rare states have the rare kinds of messages. A missing check needs few tries, so the shares are small. */
  falseFields: { rare: 0.6, decided: 0.6 },
} satisfies Record<string, Shares>;

/** plain/false-fields: lies about one field. */
export const falseFields = {
  /** That a lie is made from the latest message of its kind. Replicas ignore most older ones. */
  latest: 0.6,
  /** That ids and signatures are made to fit the false value. Otherwise, the lie tests whether they are compared. */
  refit: 0.75,
  /** How many values are drawn until one differs from the truth. */
  values: 3,
  /** How many accepted lies of a sweep are told. Many cover more fields, but one lie can spoil the next. */
  told: [1, 4, Number.POSITIVE_INFINITY],
  /** While a field is untried, sweeps take over so many tries whose states have that field. */
  extraSweeps: 6,
  /** So many of the latest proposals are moved to a false branch. */
  grafts: 2,
};

/** plain/target.ts: the clusters' shares of the time. Each has its own archive. */
export const variants = {
  /** The fewest replicas, f of which lie. Most flaws show here. */
  smallest: 7,
  /** A flaw that needs no liar is worse, and its run is shorter. */
  withoutLiars: 1,
  /** One or two replicas more, because a wrong quorum can be right for the smallest size. */
  spareReplicas: 1,
  /** Two numbers in progress at once, for protocols with a window. */
  pipelined: 1,
  /** A third request, so that two batches can compete after the first decision. */
  secondHeight: 3,
  /** Only for protocols that accept stakes. With equal ones, it makes no difference if a rule counts heads. */
  unevenStakes: 1,
  /** f = 2, with liars that work together. */
  twoLiars: 2,
  /** Only for a protocol that keeps something outside of `remember()`: replicas restart before each try. */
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
  /** A second batch has a few votes. It can come back in a view change. */
  dissent: 1.5,
  /** Two batches have votes, but neither has enough. That is common. */
  weaklyContested: 0.5,
  /** Three batches make a run longer, but no more dangerous. */
  crowded: 0.2,
  /** The power of (1 + the others that remember a rival) / (1 + those that can prove the batch). */
  doubt: 1,
  /** A liar leads the next view, so it can propose that rival. */
  liarsTurn: 2,
  /** For each time that a rival of the executed batch, or a block after that rival, has got enough votes since. */
  undermined: 6,
  /** The votes seem to break a rule already. */
  suspicious: 6,
  /** For each replica that has left a view in which a batch can be decided, and does not remember that batch. */
  unaware: 6,
  /** A replica has not yet reached that view, and might skip it. */
  skipping: 2,
  /** For each replica that has left a view whose quorum only the next leader knows, if restarts can erase reports. */
  secrecy: 4,
};

/** plain/overturn: the adversary that plays against one decision. */
export const overturn = {
  /** Rewinding replays a run. So a run of more views than this is rewound less often. */
  rewoundViews: 1,
  /** That it goes on from an archived state as it is. Rewinding would undo what has happened since the decision. */
  asItIs: 0.6,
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
  deciderStaysIfInterrupting: HIGH,
  /** That it hides only the batch. Few mistakes need that, and they then show at once. */
  hideOnlyBatch: 0.12,
  /** That replicas in a swing time out before each vote that they would still cast afterwards. */
  impatient: ANY,
  /** Whether all but the leader then also enter each view by timeouts (latecomers.ts). */
  hasLatecomers: false,
  /** That the liars answer each vote for the batch with one against it. */
  liarsDissent: ANY,
  swings: {
    /** After how many quorums a swing ends. */
    quorums: [1, 1, 2, Number.POSITIVE_INFINITY],
    /** The last of so many swings goes on to a decision. */
    most: 3,
    /** That only as many replicas take part as some certificate needs. */
    leaveOut: HIGH,
    /** That a swing helps the favourite. */
    support: LOW,
    /** That a state whose votes allow a decision is rewound to those votes, and all replicas play against them. */
    possibleDecision: 0.5,
    /** That the favourite of a state from the archive is decided at once, while that state still matters. */
    finish: 0.3,
    /** That the first swing ends with the votes of all phases, before any replica has seen the last ones. */
    secretDecision: 0.45,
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

/**
 * What a camp of replicas hears about a topic. Except with `all`, a replica gets messages only until it reacts.
 * `any quorum` has them in random order. The last two have only equal messages: those of an opinion that is drawn for
 * the camp, or those that agree with the replica's own.
 */
export type Hearing = "all" | "nothing" | "any quorum" | "one opinion" | "own opinion";

type Splits = readonly (readonly Hearing[])[];

/** plain/small-steps: the general adversary before GST. */
export const smallSteps = {
  /** The moves of one try. A view takes about five. */
  moves: { ofNewRun: [2, 3, 6, 12, 20], later: [2, 3, 6, 12] },
  /** A try can end with an outage of the network, in which so many timers fire at each replica. */
  outage: [0, 0, 2, 3],
  /** In the variant for the second height, a run first gets so many moves with faults, and then calm ones. */
  beforeHeight: { disturbed: [0, 6, 12, 20], calmMax: 30 },
  /** That a topic is split, or that only some of the due timers fire. */
  disturb: new Rate(0.3, 1),
  splits: [
    // A few replicas get past a phase, and the others don't.
    ["all", "nothing"],
    ["all", "nothing"],
    ["all", "any quorum"],
    // The phase fails, so that the next leader gets its turn.
    ["nothing"],
    ["any quorum"],
    // The replicas are driven apart.
    ["own opinion"],
    ["own opinion", "nothing"],
    ["any quorum", "nothing"],
    ["one opinion", "one opinion"],
  ] as Splits,
  /** That replicas which disagree about a topic each hear only their own opinion. */
  deepen: ANY,
  /** That a split has the same camps as the one before. Faults that add up at one replica let it know more, or less. */
  sameCamps: ANY,
  /** That a lying leader's message gets one of the following splits instead. */
  equivocate: HIGH,
  equivocations: [
    ["one opinion"],
    ["one opinion", "one opinion"],
    ["one opinion", "one opinion", "one opinion"],
    ["one opinion", "one opinion", "one opinion"],
    ["one opinion", "one opinion", "nothing"],
  ] as Splits,
  /** That the liars contradict the correct replicas in `any quorum`. A quorum with one such vote often ends a view. */
  dissent: HIGH,
  /** That the timers of a camp fire after its messages. Many rules wait for both. */
  thenTimer: 0.35,
  /** That the twins hear only some quorum of a split topic. A lying leader can choose among the reports. */
  choosyTwins: ANY,
  /** That two camps are equally large. Otherwise, one has a single replica. */
  balanced: 0.4,
  /** That the liars' opinion has changed fields, and is not just about another batch or none. */
  forgery: new Rate(0, 0.6),
  /** That a move departs from the order of the protocol, and how. */
  detour: new Rate(0, 0.7),
  detours: ["timer", "missed topic", "lie"] as readonly ("timer" | "missed topic" | "lie")[],
  /** How many lies a detour tries, until one has an effect. */
  lies: 4,
  /** That a missed topic can be one of a view that the replica has left. */
  pastTopic: ANY,
  /** That up to f replicas are cut off, and that a move draws them anew. */
  cutOff: 0.45,
  regroup: 0.1,
  /** How many batches a replica may execute. A view that decides leaves little for later views to get wrong. */
  executions: [0, 0, 0, 0, 1, 1, 3],
  /** That messages without an effect are taken back. */
  sparing: HIGH,
  /** That replicas get the batches that they ask for, and that they don't get forwarded certificates. */
  fetches: HIGH,
  lostForwards: HIGH,
  /** That the next leaders first get another request than the one with the latest votes. */
  rivalRequest: HIGH,
  /** That replicas restart after a move. Each restart loses the votes that a replica has heard. */
  restart: { usually: 0.01, withHiddenState: LOW },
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
    // Proposing a digest whose batch nobody has. Only for protocols that would vote for it (withholder.ts).
    { withholds: [1] },
  ] as Darings,
  /** Further ones for a run without a way in, in which only timers can be attacked. */
  openings: [
    { hurries: [1], slowProposals: [0, 1, 1] },
    { hurries: [1], slowProposals: [1] },
    { holds: [1] },
    { quits: [1] },
  ] as Darings,
  /** That a liar who leads the first view begins with such a digest, if the replicas would vote for it. */
  withholdsAtOnce: 0.5,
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
