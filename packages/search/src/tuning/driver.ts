/** portfolio.ts: how the searches share the time. The search view by view has the share 1. */
export const portfolio = {
  /** The search view by view finds the most, and its runs are the easiest to read. So it begins alone. */
  headStartMs: 4_000,
  /** For programs and protocols of one file, whole runs begin even later. Their first runs are slow. */
  simulationsFromMs: 12_000,
  /** After this time, quick findings have become unlikely, and a proof is worth more. */
  quickMs: { alone: 60_000, withHelp: 15_000 },
  /** The delays of the runs with slow links, in timeouts. From 1 on, no view succeeds until the timeouts have grown. */
  slowLinks: [0.3, 0.6, 1, 2.5],
  /** A small random plan has a quarter of the messages of a full one, and reveals most bugs as often. */
  smallPlan: 0.75,
  /** Some flaws need an order of single messages that no view has. The few runs with slow links get as much. */
  singleSteps: 0.1,
  /** Each kind of whole run: random plans, mixed plans and crash points. Beside plain nodes, they only fill gaps. */
  wholeRuns: { oneFile: 0.12, machines: 0.3 },
  /** `yields.halfLifeMs` for single steps and whole runs, of which one can take a second. */
  halfLifeMs: 1_000,
  /** The long outages end after a few runs, and only the last of these can find anything. */
  longOutages: 1,
  /** These end after three short runs for each replica. */
  oneWayLinks: 0.5,
  /** A whole run that looks like a stall. It needs a hundred views to show that, and is the best lead that there is. */
  stalling: 1,
  /** A DAG has no complete search, and only whole runs reach its epochs. So mixed plans get this many shares. */
  mixedPlansWithLinks: 13,
  /** The complete search, before `quickMs` and after it. */
  complete: { atFirst: 0.12, later: 2 },
};

/** archive.ts: from which snapshot the next view is played. */
export const archive = {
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
  /** Only a group after so many others can set a record. */
  groupsAtFirst: 15,
  /** After so many tries without a better group, a group has only the square root of its weight. */
  patience: 100,
  /** That a run goes on with the rates that have brought it so far. Its next step might need others. */
  sameRates: 0.5,
  /** The factor for the weight of a run that has broken a user's invariant: its author expects harm from there. */
  brokenInvariant: 8,
};

/** rarities.ts: which states count as rare. */
export const rarities = {
  /** The most features of one family. This bounds the memory. */
  familyMax: 1_500,
  /** To replace a feature's example by one of the same depth. They differ in everything else. */
  replace: 0.3,
  /** A pick takes the best of so many features. With few, common features get some tries, too. */
  compared: [4, 16, 64],
  /** How much a try from a feature adds to the square root of the times that it was seen. */
  triesWeight: 0.5,
  /** So many states wait for a check of their recovery. The last state of a try is this many times as urgent. */
  uncheckedMax: 32,
  lastState: 2,
};

/** yield.ts and schedule.ts: the factor by which a part's share of the time follows its discoveries. */
export const yields = {
  afterNewKind: 1,
  /** A bug shows as one record after the other, and a correct protocol allows only a few records. */
  afterRecord: 4,
  least: 0.4,
  /** After so much work of its own without a discovery, a part is halfway down to the least factor. */
  halfLifeMs: 200,
  usualTryMs: 10,
  /** A try costs at least this much, even if there was no state for it. */
  leastTryMs: 1,
};

/**
 * Where a try begins: in a new run, close to a fork, in a state with a rare feature, in a kind of state from which
 * recovery has not been checked, after a lone decision, or in a timely run whose leaders have failed.
 */
export type Start = "beginning" | "dangerous" | "rare" | "unchecked" | "decided" | "stalled";

/** An adversary's shares of the work for the tries from each start, before its yield changes them. */
export type Shares = Readonly<Partial<Record<Start, number>>>;

/** stalls.ts: which timely run without a decision goes on. */
export const stalls = {
  /** A stall that has led nowhere in this many tries makes room for others. */
  triesMax: 200,
  /** To leave the turn to a new stall. That is more likely while no correct leader has failed. */
  newStall: { atFirst: 0.7, later: 0.25 },
  /** That a try takes one of the longest runs. Not always, as the latest view can have lost what stalls it. */
  longest: 0.5,
};

/** routes.ts: how `bft test` searches from the findings whose scripts no longer apply. */
export const stale = {
  /** That a try is near such a finding, while some wait. The rest is for new runs, however slow the protocol is. */
  recall: 0.5,
  /** The tries near each finding whose script no longer applies. */
  triesNearLead: 200,
  /** samplers/nearby.ts: the share of a script's lines that a run omits, and of its random losses that remain. */
  nearby: { omitted: [0, 0.03, 0.15], lost: [1, 0.9, 0.7, 0.4] },
};

/** campaign.ts: how `bft test` goes on after a finding. */
export const campaign = {
  /** repeats.ts: the time for suspicions that look like a finding, for each second of searching. They can differ. */
  repeats: 0.5,
  /** judging-share.ts: enough to confirm a stall of a template. Beyond that, suspected stalls get this share. */
  stallsAtOnceMs: 6_000,
  suspectedStalls: 0.5,
  /** The share of the search that goes to stalls once the first one is confirmed. */
  furtherStalls: 0.2,
  shares: {
    /** The search that has begun. It keeps all that it has learnt. */
    main: 1,
    /** A search that begins anew after each of its findings, so that it comes upon other ones. */
    fresh: 0.5,
    /** Variations of scripts that no longer apply. */
    nearby: 0.25,
  },
};

/** confirmations.ts. A piece is the simulator's work between two pauses: a few hundred messages. */
export const confirmations = {
  /** Enough for a hundred views of seven replicas, so that most stalls are reported at once. */
  piecesAtOnce: 400,
  /** A piece takes about as long as this many tries. */
  triesPerPiece: 3,
  /** urgency.ts: a suspected stall keeps the search from going on for at most this long. */
  urgentMs: 45_000,
  /** A further long run is saved as unconfirmed. */
  pausedMax: 3,
};
