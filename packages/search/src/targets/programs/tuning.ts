// Every number by which the search for programs decides, with its reason. It shares those of the archive, of varied
// strategies and of link faults with the other searches (../tuning.ts), and is read in the same way.

import type { SpoilName } from "@bft/sim/program";

/** What the adversary wants from a round. */
type Aim = "nothing" | "hidden-quorum" | "lone-lock" | "many-locks" | "lone-decision" | "decision";

type Aims = Readonly<Record<Aim, number>>;

/** search.ts and run.ts: what the next run is. */
const runs = {
  /** To begin with a new cluster, and not to go back to a situation. That is certain until the archive knows some. */
  fresh: { share: 0.5, first: 15 },
  /** To play the situation's last round again, with a few choices changed. */
  vary: 0.25,
  /** The rounds with faults. Two locks and the choice between them take three. */
  rounds: { fresh: { engine: [3, 4, 5, 6], course: [3] }, further: [2, 3], max: 14 },
  /** A run gets so many more rounds while one replica has decided alone, or two values have had a quorum. */
  overtime: { engine: 3, course: 1 },
  /** That a student's run ends once most replicas have decided. Each later view repeats all earlier numbers. */
  endWhenSettled: 0.8,
  /** The inputs for checks that the cluster recovers, as a share of the others. Some programs recover slowly. */
  recovery: { engine: 0.35, course: 0.1 },
  /** That such a run of an engine is brief and rough. Most stalls and crashes take one lie or restart, and no locks. */
  brief: {
    share: 0.5,
    rounds: [1, 2],
    faults: [
      { lies: 1, restarts: 0 },
      { lies: 0, restarts: 1 },
      { lies: 0, restarts: 1, areLiarsSilent: true },
    ],
  },
  /** That the faults end, for such a check, when a round begins with rival locks. */
  deadlock: 0.25,
  /** That this check waits for all answers, and not only for new decisions. */
  wholeRecovery: 0.1,
  /** That the liars fall silent when the faults end, and that the stopped messages are then lost. */
  desertion: 0.7,
  loss: 0.5,
  /** After a run in lockstep: that the liars keep asking for their own views instead. */
  filibuster: 0.7,
  /** The faults end after the cluster was stuck so often. */
  helpsMax: 10,
  /** No round with faults begins after so many first timeouts. Timeouts that double would outgrow all limits. */
  timeoutsMax: 300,
  /** A run ends after so many inputs for each link. Only a flood needs more. */
  inputsPerLink: { faults: 120, recovery: 300 },
};

/** setting.ts: what stays the same in a run. Much of one fault and none of another finds more than an even mixture. */
const setting = {
  /** A flaw that needs no liar is worse. Seven replicas take four times as long as four, and seldom show more. */
  withoutLiars: 0.08,
  larger: 0.03,
  /** That a new run of a student's program is in lockstep. The others assume less about the program. */
  lockstep: 0.8,
  /** That the replicas have uneven stakes, if the program knows stakes. */
  stakes: 0.15,
  /** The power to which the weights of a round are raised. Rival locks take a dozen likely choices in a row. */
  focus: [1, 3],
  /** That a run with a high focus has no link faults and late messages, which would spoil its secrets. */
  undisturbed: 0.6,
  /** Decisions before the faults begin. What is left of one height can be in the way of the next. */
  calmDecisions: [0, 0, 0, 0, 1, 2],
  /** The probabilities of a lie, a restart, a link fault and late messages in each round. */
  lies: [0, 0, 0.3, 0.8],
  restarts: [0, 0, 0, 0.3, 0.8],
  noise: [0, 0, 0, 0.1, 0.3],
  late: [0, 0.3, 0.7],
  /** That messages outside the phases, such as certificates, can't pass a quorum on. A student's are seldom such. */
  discretion: { engine: [1, 1, 1, 0.5], course: [0, 0, 0, 1] },
  /** That all messages arrive twice. This doubles the time of a run. */
  duplicates: 0.08,
  /** That links lose what a student's program only repeats. Otherwise, that can be nine tenths of a run. */
  once: 0.92,
  /** Who hears which client. A student's leaders propose different values only if they know different requests. */
  clients: { engine: ["all", "all", "all", "own"], course: ["own", "own", "own", "own", "own", "own", "some", "all"] },
  /** How slowly decided blocks spread, in timeouts. They end the time in which the others can fork. */
  blockTimeouts: [2, 16, 16],
} as const;

/** round.ts: the weights of the aims, by what earlier rounds of the height have left. */
const aims = {
  /** No value has had a quorum. */
  open: { nothing: 0.5, "hidden-quorum": 1.5, "lone-lock": 4, "many-locks": 1, "lone-decision": 2.5, decision: 0.7 },
  /** Only this round's value has. A later leader might bring a rival. */
  same: { nothing: 3, "hidden-quorum": 0.5, "lone-lock": 2, "many-locks": 1, "lone-decision": 2, decision: 0.7 },
  /** Another value has. If this one is decided, the next round must choose between two locks. */
  rival: { nothing: 0.2, "hidden-quorum": 1, "lone-lock": 5, "many-locks": 1, "lone-decision": 6, decision: 0.5 },
  /** Several values have. */
  crowded: { nothing: 0.5, "hidden-quorum": 0.5, "lone-lock": 2, "many-locks": 1, "lone-decision": 6, decision: 0.5 },
  /** One replica has decided this value. The others must not, or the chance of a fork is over. */
  decided: { nothing: 6, "hidden-quorum": 0.5, "lone-lock": 1, "many-locks": 1, "lone-decision": 0, decision: 0.5 },
  /** One replica has decided, and the messages don't tell whether it was this value. */
  unknown: { nothing: 2, "hidden-quorum": 0, "lone-lock": 0.5, "many-locks": 0.5, "lone-decision": 0, decision: 7 },
} satisfies Readonly<Record<string, Aims>>;

/** round.ts: who hears whom. */
const round = {
  /** That a lock goes to replicas that have none yet, so that old locks survive beside it. */
  spreadLocks: 0.7,
  /** That a liar's copy gets a lone lock too. It then votes in the last phase, which leaves one vote to be found. */
  liarLocks: 0.75,
  /** That the replica which locks or decides alone is not the next leader. */
  spareNextLeader: 0.75,
  /** That the copies of a twin swap their roles. Usually, one learns of quorums, and the other has no lock to show. */
  swapCopies: 0.2,
  /** Who hears which copy: all the same one, each replica one of them, or everybody both. */
  voices: { one: 4, split: 1, both: 1 },
  /** The same if the twin leads. Two proposals are what a quorum is for. */
  leaderVoices: { one: 3, split: 2, both: 1 },
  /** That a split leaves one replica alone with one copy, so that the other side is a quorum. */
  loneSide: 0.5,
  /** Who misses the proposal. Where rounds end by votes for nil, somebody has to cast one. */
  blind: {
    withNil: { copy: 2, correct: 2, both: 3, nobody: 0.3 },
    withoutNil: { copy: 0, correct: 1, both: 0, nobody: 5 },
  },
  /** That such a replica still sees the quorum, and then the proposal too. Engines reach that lock by another path. */
  blindLocker: 0.2,
  proposalAfterNil: 0.6,
  /** That nobody gets the proposal. */
  noProposal: 0.05,
  /** That the others get all votes but one, and not none. That shows whether they count correctly. */
  nearMiss: 0.3,
  /** Whose round change is not heard: that of the latest lock, of any replica, or nobody's. */
  unheard: { latest: 4, any: 1, nobody: 1 },
  /** That round changes come in another order than they were sent. A wrong choice often takes the first or last. */
  shuffle: 0.6,
  /** That the votes overtake the proposal on their way to one replica. */
  lateProposal: 0.1,
  /** That one replica gets everything but lies so many timeouts late. It then has to catch up, or to skip a round. */
  laggard: 0.15,
  lagTimeouts: [0.5, 1.2, 1.2, 2.5],
  /** That a replica which has decided alone is not heard. */
  muteDecider: 0.92,
  /** That all hear a lie, and not only one replica. */
  lieToAll: 0.7,
} as const;

/** adversary.ts: what it does besides. */
const moves = {
  /** That the old votes for a value arrive when it is proposed again: if it rivals a decision, and otherwise. */
  oldVotes: { rival: 0.9, other: 0.8 },
  /** That a replica which may lock gets the same votes of earlier rounds too. */
  mixedRounds: 0.3,
  /** In a chain: that the others follow into the next view. They stay in theirs until they see its quorum. */
  follow: 0.6,
  /** Late messages come from one of the last so many rounds, or from all. They reach everybody, or one replica. */
  lateRounds: 4,
  lateForAll: 0.5,
  /** That they include those which spread a lone decision. */
  lateDecision: 0.15,
  /** How many lies are tried in one round. Most fit only one type of message. */
  liesAtOnce: [1, 1, 2, 3],
  /** That a liar lies about all its messages of a round, and not about one type. */
  lieThroughout: 0.6,
  /** That a liar which proposes after a lone decision tries all lies. Otherwise, its true proposal might be a rival. */
  challenge: 0.65,
  /** That it then brings back a value that was locked, if there is one, and not a new value. */
  oldLock: 0.75,
  /** That the victims restart after each of their steps in a round. */
  repeatedCrash: 0.2,
  /** Who restarts in a round. */
  victims: ["one", "one", "lockers", "lockers", "all", "all"],
  /** When, after the step that was chosen. A later crash lets the round reach its aim first. */
  crashHops: [0, 0, 8],
  /** After how many effects of its next step a replica dies. With 0, it dies between two steps. */
  crashEffects: [0, 0, 0, 1, 2, 3, 4],
  /** That a restarted replica then gets what was kept from it, such as a twin's second proposal. */
  temptation: 0.6,
  temptationHops: 7,
  /** A crash destroys up to so many records that are not yet safe. */
  tornRecords: 9,
  /** That a replica's last message dies with it. After its restart, it must know that, and send it again. */
  lostWords: 0.35,
  /** That an engine loses power, and with it what it has not synced. */
  powerCut: 0.3,
  /** That one replica's timers fire in the middle of a round. Only the course promises to bear that. */
  earlyTimeout: 0.12,
  /** The cluster is stuck after this many times its longest pause. Timeouts often double. */
  patience: 2.5,
  /** That the faults end when it is stuck. Otherwise, it gets some of the stopped messages. */
  giveUp: { afterRestart: 0.6, otherwise: 0.2 },
} as const;

/** The lies that are told together about one message. */
type Spoils = readonly (readonly SpoilName[])[];

/** lockstep.ts and lockstep-view.ts. Clusters with f > 1 are `large`: they are for thresholds, which show early. */
const lockstep = {
  /** The views before the one that decides. After two of them, a value can return that had lost to a rival. */
  lockViews: { small: [0, 0, 1, 1, 1, 2, 2, 2], large: [0, 0, 0, 1] },
  /** That their number is chosen so that a liar leads when it matters. */
  liarLeads: 0.3,
  /** The views after it. What the first one loses shows in the second. */
  challenges: { small: [1, 2, 2], large: [1, 1, 2] },
  viewsMax: 6,
  /** So many leaders in a row know different requests. The first one knows some more, to have several numbers open. */
  clients: 5,
  furtherRequests: [0, 1, 1, 2],
  /** With a single request, a new leader has nothing of its own. The spare clients ask after restarts. */
  audiences: { withRestarts: ["leaders", "leaders", "single"], otherwise: ["leaders"] },
  clientsMax: 8,
  /** That nothing strays from the plot until the decision, for each view before it. Long plots seldom survive that. */
  strictPerView: 0.35,
  /** How many sequence numbers come before the contested one. */
  place: [0, 0, 0, 1],
  /** That nobody gets a lock in a view that doesn't decide, and that some get one for a later number. */
  noLock: { before: 0.15, afterDecision: 0.85 },
  laterLocks: 0.45,
  /** That chance picks the lockers, or the leader's quorum. The plot can't foresee every mistake. */
  anyLockers: 0.1,
  anyQuorum: 0.12,
  /** That the quorum's complaints come in any order, and not the oldest lock first. */
  shuffle: 0.6,
  /** That the other copy of a twin helps to decide, so that the liar keeps an outdated proof. */
  swapCopies: 0.3,
  /** That f correct replicas don't hear the leader. They are free for the proposal of its other copy. */
  blind: { correctLeader: 0.15, twinLeader: 0.4 },
  /** That these then get the votes for what they have not accepted. */
  foreignVotes: 0.6,
  /** That proposals overtake the beginning of their view. */
  overtaking: 0.15,
  /** That the replicas get the rest of the last view, after their complaints or their votes. */
  late: 0.5,
  /** After which step replicas restart, and that all correct ones do. One that remembers can save the others. */
  restartMoments: ["complained", "voted", "locked", "locked"],
  restartAll: 0.8,
  /** A restarted replica needs its request again. Clients wait at most eight times as long as at first. */
  retry: { firstMs: 20, allWithinMs: 170 },
  /** That a replica which lacks commits asks the others. What they repeat can differ from what they had said. */
  help: 0.25,
  /** The factors for lies and restarts before the decision, which mostly spoil the plot. */
  earlyLies: 0.15,
  earlyRestarts: 0.4,
  /** A valid lie can hide an invalid one, so few are told together. The `other` messages include new views. */
  spoils: {
    proposal: [
      ["lower-number", "higher-number"],
      ["lower-number", "other-request"],
      ["lower-number", "higher-number", "no-request"],
    ],
    complaint: [
      ["other-request", "no-request", "filled-gap"],
      ["no-request", "other-request"],
      ["higher-number"],
      ["lower-number", "higher-number"],
    ],
    other: [
      ["older-line", "repeated-entry", "shorter-list"],
      ["other-request", "no-request", "filled-gap", "lower-number", "higher-number"],
    ],
  } satisfies Readonly<Record<string, Spoils>>,
  /** That the last view gets all its votes, which takes as long as two other views. */
  finish: 0.25,
  /** How often the adversary waits for complaints, and delivers the votes that votes have caused. */
  waitsMax: 12,
  wavesMax: 5,
} as const;

/** sight.ts: the factors by which a situation deserves more time. */
const weights = {
  loneDecision: 1.3,
  /** Two values have had a quorum, or are locked at correct replicas. */
  rivalQuorums: 2,
  rivalLocks: 1.5,
  /** After a lone decision, another value was proposed, or a correct replica voted for one. */
  challenge: 1.5,
  /** A correct replica has voted twice in one phase. */
  doubleVote: 4,
};

/** ../portfolio.ts: the runs of `bft sim run` are long, and have other faults. They get this share after this time. */
const randomPlans = { share: 0.12, fromMs: 20_000 };

export const PROGRAM_TUNING = { randomPlans, runs, setting, aims, round, moves, lockstep, weights };
