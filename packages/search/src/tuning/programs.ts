import { ANY, type Changed, HIGH, LOW, RARE } from "./rates.ts";

/** What the adversary wants from a round. */
export const AIMS = ["nothing", "hidden-quorum", "lone-lock", "many-locks", "lone-decision", "decision"] as const;

export type Aims = Readonly<Record<(typeof AIMS)[number], number>>;

/** target.ts and run.ts: what the next run is. */
const runs = {
  /** To begin with a new cluster, and not to go back to a situation. */
  fresh: 0.5,
  /** The tries of the attacks that need fields or parents, for each usual try. */
  attacks: { chain: 2, fields: 1.5, "lasting-lie": 0.5 },
  /** To play the situation's last round again, with a few choices changed. */
  vary: LOW,
  /** The rounds with faults. Two locks and the choice between them take three. */
  rounds: { fresh: { engine: [3, 4, 5, 6], course: [3] }, further: [2, 3], max: 14 },
  /** A run gets so many more rounds while one replica has decided alone, or two values have had a quorum. */
  overtime: { engine: 3, course: 1 },
  /** That a student's run ends once most replicas have decided. Each later view repeats all earlier numbers. */
  endWhenSettled: HIGH,
  /** The inputs for checks that the cluster recovers, as a share of the others. Some programs recover slowly. */
  recovery: { engine: 0.35, course: 0.1 },
  /** Half of those runs of an engine are brief and rough. Most stalls and crashes take one lie or restart. */
  brief: {
    rounds: [1, 2],
    faults: [
      { lies: 1, restarts: 0 },
      { lies: 0, restarts: 1, aimedRestarts: 0 },
      { lies: 0, restarts: 1, aimedRestarts: 0, areLiarsSilent: true },
    ],
  },
  /** That the faults end, for such a check, when a round begins with rival locks. */
  deadlock: LOW,
  /** That this check waits for all answers, and not only for new decisions. */
  wholeRecovery: RARE,
  /** That the liars fall silent when the faults end, or others stop in their place; and that held messages are lost. */
  desertion: HIGH,
  loss: ANY,
  /** After a run in lockstep: that the liars keep asking for their own views instead. */
  filibuster: HIGH,
  /** The faults end after the cluster was stuck so often. */
  helpsMax: 10,
  /** No round with faults begins after so many first timeouts. Timeouts that double would outgrow all limits. */
  timeoutsMax: 300,
  /** A run ends after so many inputs for each link. Only a flood needs more. */
  inputsPerLink: { faults: 120, recovery: 300 },
  /** After the short limit, an engine's recovery gets so many for each link. So a quiet engine gets the full limit. */
  inputsUntilSuspicion: 40,
};

/** setting.ts: what stays the same in a run. Much of one fault and none of another finds more than an even mixture. */
const setting = {
  /** A flaw that needs no liar is worse. Seven replicas take four times as long as four, and seldom show more. */
  withoutLiars: RARE,
  larger: 0.03,
  /** That a new run of a student's program is in lockstep. The others assume less about the program. */
  lockstep: HIGH,
  /** That such a run has a split view, if it has twins and restarts. */
  splits: ANY,
  /** That the replicas have uneven stakes, if the program knows stakes. */
  stakes: LOW,
  /** The power to which the weights of a round are raised. Rival locks take a dozen likely choices in a row. */
  focus: [1, 3],
  /** That a run with a high focus has no link faults and late messages, which would spoil its secrets. */
  undisturbed: ANY,
  /** Decisions before the faults begin. What is left of one height can be in the way of the next. */
  calmDecisions: [0, 0, 0, 0, 1, 2],
  /** The probabilities of a lie, a restart, a link fault and late messages in each round. */
  lies: [0, ANY],
  restarts: [0, 0, ANY],
  noise: [0, RARE],
  late: [0, ANY, ANY],
  /** That the restarts of a run come just after promises. The others come at any step, and find more stalls. */
  aimedRestarts: HIGH,
  /** That messages outside the phases, such as certificates, can't pass a quorum on. A student's are seldom such. */
  discretion: { engine: [1, 1, 1, 0.5], course: [0, 0, 0, 1] },
  /** That all messages arrive twice. This doubles the time of a run. */
  duplicates: RARE,
  /** That links lose what a student's program only repeats. Otherwise, that can be nine tenths of a run. */
  once: 0.92,
  /** Who hears which client. A student's leaders propose different values only if they know different requests. */
  clients: { engine: ["all", "all", "all", "own"], course: ["own", "own", "own", "own", "own", "own", "some", "all"] },
  /** How slowly decided blocks spread, in timeouts. They end the time in which the others can fork. */
  blockTimeouts: [2, 16, 16],
} as const;

/** round.ts: the weights of the aims, by what earlier rounds of the height have left. The others have `otherAim`. */
const aims = {
  /** No value has had a quorum. */
  open: { "hidden-quorum": LOW, "lone-lock": HIGH, "lone-decision": ANY },
  /** Only this round's value has. A later leader might bring a rival. */
  same: { nothing: ANY, "lone-lock": ANY, "lone-decision": ANY },
  /** Another value has. If this one is decided, the next round must choose between two locks. */
  rival: { "lone-lock": HIGH, "lone-decision": HIGH },
  /** Several values have, or the run aims at a forgotten lock, which needs no rival lock. */
  ripe: { "lone-lock": LOW, "lone-decision": HIGH },
  /** One replica has decided this value. The others must not, or the chance of a fork is over. */
  decided: { nothing: HIGH, "lone-decision": 0 },
  /** One replica has decided, and the messages don't tell whether it was this value. */
  unknown: { nothing: LOW, "hidden-quorum": 0, "lone-decision": 0, decision: HIGH },
} satisfies Readonly<Record<string, Changed<Aims>>>;

/** round.ts: who hears whom. */
const round = {
  /** That a lock goes to replicas that have none yet, so that old locks survive beside it. */
  spreadLocks: HIGH,
  /** That a liar's copy gets a lone lock too. It then votes in the last phase, which leaves one vote to be found. */
  liarLocks: HIGH,
  /** That the replica which locks or decides alone is not the next leader. */
  spareNextLeader: HIGH,
  /** That the copies of a twin swap their roles. Usually, one learns of quorums, and the other has no lock to show. */
  swapCopies: LOW,
  /** Who hears which copy: all the same one, each replica one of them, or everybody both. */
  voices: { one: HIGH, split: LOW, both: LOW },
  /** The same if the twin leads. Two proposals are what a quorum is for. */
  leaderVoices: { one: HIGH, split: ANY, both: LOW },
  /** That a split leaves one replica alone with one copy, so that the other side is a quorum. */
  loneSide: ANY,
  /** In a run with aimed restarts: that the round has two sides, between which one replica restarts. */
  split: { twinLeader: HIGH, correctLeader: LOW },
  /** Who misses the proposal. Where rounds end by votes for nil, somebody has to cast one. */
  blind: {
    withNil: { copy: ANY, correct: ANY, both: HIGH, nobody: RARE },
    withoutNil: { copy: 0, correct: LOW, both: 0, nobody: HIGH },
  },
  /** That such a replica still sees the quorum, and then the proposal too. Engines reach that lock by another path. */
  blindLocker: LOW,
  proposalAfterNil: ANY,
  /** That nobody gets the proposal. */
  noProposal: RARE,
  /** That the others get all votes but one, and not none. That shows whether they count correctly. */
  nearMiss: LOW,
  /** Whose round change is not heard: that of the latest lock, of any replica, or nobody's. */
  unheard: { latest: HIGH, any: LOW, nobody: LOW },
  /** That round changes come in another order than they were sent. A wrong choice often takes the first or last. */
  shuffle: ANY,
  /** That the votes overtake the proposal on their way to one replica. */
  lateProposal: RARE,
  /** That one replica gets everything but lies so many timeouts late. It then has to catch up, or to skip a round. */
  laggard: LOW,
  lagTimeouts: [0.5, 1.2, 1.2, 2.5],
  /** That a replica which has decided alone is not heard. */
  muteDecider: 0.92,
  /** That all hear a lie, and not only one replica. */
  lieToAll: HIGH,
  /** The weight of an aim that `aims` does not name. */
  otherAim: 0.1,
} as const;

/** adversary.ts: what it does besides. */
const moves = {
  /** That the old votes for a value arrive when it is proposed again. */
  oldVotes: HIGH,
  /** That a replica which may lock gets the same votes of earlier rounds too. */
  mixedRounds: LOW,
  /** In a chain: that the others follow into the next view. They stay in theirs until they see its quorum. */
  follow: ANY,
  /** Late messages come from one of the last so many rounds, or from all. They reach everybody, or one replica. */
  lateRounds: 4,
  lateForAll: ANY,
  /** That they include those which spread a lone decision. */
  lateDecision: LOW,
  /** How many lies are tried in one round. Most fit only one type of message. */
  liesAtOnce: [1, 1, 2, 3],
  /** That a liar lies about all its messages of a round, and not about one type. */
  lieThroughout: ANY,
  /** That a liar which proposes after a lone decision tries all lies. Otherwise, its true proposal might be a rival. */
  challenge: HIGH,
  /** That it then brings back a value that was locked, if there is one, and not a new value. */
  oldLock: HIGH,
  /** That the victims restart after each of their steps in a round. */
  repeatedCrash: LOW,
  /** Who restarts in a round. */
  victims: ["one", "lockers", "all"],
  /** When, after the step that was chosen. A later crash lets the round reach its aim first. */
  crashHops: [0, 0, 8],
  /** After how many effects of its next step a replica dies. With 0, it dies between two steps. */
  crashEffects: [0, 0, 0, 1, 2, 3, 4],
  /** That a restarted replica then gets what was kept from it, such as a twin's second proposal. */
  temptation: ANY,
  temptationHops: 7,
  /** That a replica's last message dies with it. After its restart, it must know that, and send it again. */
  lostWords: ANY,
  /** That an engine loses power, and with it what it has not synced. */
  powerCut: LOW,
  /** That one replica's timers fire in the middle of a round. Only the course promises to bear that. */
  earlyTimeout: LOW,
  /** The cluster is stuck after this many times its longest pause. Timeouts often double. */
  patience: 2.5,
  /** That the faults end when it is stuck. Otherwise, it gets some of the stopped messages. */
  giveUp: { afterRestart: ANY, otherwise: LOW },
} as const;

/** inventor.ts: which fields a liar changes. */
const invention = {
  /** A change has a weight of 1, plus these if a replica has reacted to it, and for each reaction that was new. */
  reaction: 3,
  newReaction: 8,
  /** The weight is divided by this power of its tries. */
  fatigue: 2,
  /** The factor while no correct replica has received a lie about the field. Fatigue ends it if none can be told. */
  untriedField: 8,
  /** The factor for each finding that has needed the change. */
  afterFinding: 0.05,
  /** That a lie has two changes. Another block often needs a false proof too. */
  pair: { rival: ANY, otherwise: LOW },
  /** That the old signature stays. Few engines forget that check. */
  unsigned: RARE,
};

/** field-fuzzer.ts */
const fuzzer = {
  /** The rounds with lies. In five rounds, each of four replicas leads once. */
  rounds: [2, 3, 5, 7],
  /** The lies about one message. Many cost little, but a replica might accept only the first. */
  liesAtOnce: [1, 2, 4, 8],
  /** The lies about one type of message that go on after the faults. */
  lastingLies: [0, 2, 8],
  /** That a round loses its proposal. */
  failedRound: LOW,
  /** That only one replica hears the lies of a round, and that the deceived replicas never get the true message. */
  oneVictim: ANY,
  noTruth: ANY,
  /** That the liars vote for their false proposals. */
  support: HIGH,
  /** That the liars' links are faster. Otherwise, a false vote often comes after the quorum, and is ignored. */
  fastLiars: HIGH,
};

/** chains/chain-adversary.ts */
const chains = {
  /** The rounds with faults. Each of two branches needs up to four, and a liar leads only every fourth. */
  rounds: { fresh: [5, 8, 11], further: [4, 7], max: 24 },
  /**
   * Who gets a proposal while there is no rival branch: everybody; nobody; nobody, and its certificate stays secret
   * too; a single replica; or each replica that of one copy of a twin.
   */
  aims: { grow: 2, gap: LOW, secret: LOW, single: RARE, split: LOW },
  /** That a decision is hidden although its block has no rival. */
  hideAnyDecision: LOW,
  /** That one correct replica and one copy of each twin are cut off until a decision. */
  dark: LOW,
  /** That a liar shows another certificate, by the adversary's goal. */
  lie: { diverge: ANY, decide: HIGH, overturn: HIGH },
  /** How many certified blocks a liar passes over to begin a branch. Locks forbid more. */
  stepsBack: [1, 1, 2],
  /** That it invents ancestors for its proposal, how many, and that it dates them up to its next turn. */
  invent: ANY,
  inventedBlocks: [1, 3, 3],
  nextTurn: ANY,
  /** That it changes one more field instead, such as the view of the old certificate. */
  changedField: LOW,
};

/** sight.ts and chains/: the factors by which a situation deserves more time. */
const weights = {
  loneDecision: 1.3,
  /** Two values have had a quorum, or are locked at correct replicas. */
  rivalQuorums: 2,
  rivalLocks: 1.5,
  /** After a lone decision, another value was proposed, or a correct replica voted for one. */
  challenge: 1.5,
  /** A decided block has a certified rival that is no older. */
  rivalBranch: 8,
  /** A correct replica has voted twice in one phase. */
  doubleVote: 4,
};

export const programs = { runs, setting, aims, round, moves, invention, fuzzer, chains, weights };
