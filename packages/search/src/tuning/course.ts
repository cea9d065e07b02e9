import type { SpoilName } from "@bft/sim/program";

// `bft grade` has only a few runs for each check, so these numbers are fixed, and not drawn.
const SELDOM = 0.15;
const SOMETIMES = 0.35;
const HALF = 0.5;
const MOSTLY = 1 - SELDOM;

/** The lies that are told together about one message. */
type Spoils = readonly (readonly SpoilName[])[];

/** lockstep.ts and lockstep-view.ts. Clusters with f > 1 are `large`: they are for thresholds, which show early. */
export const LOCKSTEP = {
  /** The views before the one that decides. After two of them, a value can return that had lost to a rival. */
  lockViews: { small: [0, 0, 1, 1, 1, 2, 2, 2], large: [0, 0, 0, 1] },
  /** That their number is chosen so that a liar leads when it matters. */
  liarLeads: SOMETIMES,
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
  strictPerView: SOMETIMES,
  /** How many sequence numbers come before the contested one. */
  place: [0, 0, 0, 1],
  /** That nobody gets a lock in a view that doesn't decide, and that some get one for a later number. */
  noLock: { before: SELDOM, afterDecision: MOSTLY },
  laterLocks: HALF,
  /** That chance picks the lockers, or the leader's quorum. The plot can't foresee every mistake. */
  anyLockers: SELDOM,
  anyQuorum: SELDOM,
  /** That the quorum's complaints come in any order, and not the oldest lock first. */
  shuffle: HALF,
  /** That the other copy of a twin helps to decide, so that the liar keeps an outdated proof. */
  swapCopies: SOMETIMES,
  /** That f correct replicas don't hear the leader. They are free for the proposal of its other copy. */
  blind: { correctLeader: SELDOM, twinLeader: SOMETIMES },
  /** That these then get the votes for what they have not accepted. */
  foreignVotes: HALF,
  /** That proposals overtake the beginning of their view. */
  overtaking: SELDOM,
  /** That the replicas get the rest of the last view, after their complaints or their votes. */
  late: HALF,
  /** After which step replicas restart, and that all correct ones do. One that remembers can save the others. */
  restartMoments: ["complained", "voted", "locked", "locked"],
  restartAll: MOSTLY,
  /** That the pivot of a split view gets a lock before it restarts. */
  pivotLocks: SELDOM,
  /** A restarted replica needs its request again. Clients wait at most eight times as long as at first. */
  retry: { firstMs: 20, allWithinMs: 170 },
  /** That a replica which lacks commits asks the others. What they repeat can differ from what they had said. */
  help: SOMETIMES,
  /** The factors for lies and restarts before the decision, which mostly spoil the plot. */
  earlyLies: SELDOM,
  earlyRestarts: SOMETIMES,
  /** A valid lie can hide an invalid one, so few are told together. The `other` messages include new views. */
  spoils: {
    proposal: [
      ["lower-number", "higher-number"],
      ["lower-number", "other-request", "recycle"],
      ["lower-number", "higher-number", "no-request"],
    ],
    complaint: [
      ["other-request", "no-request", "filled-gap"],
      ["no-request", "other-request"],
      ["higher-number", "recycle"],
      ["lower-number", "higher-number"],
    ],
    other: [
      ["older-line", "repeated-entry", "shorter-list", "recycle"],
      ["other-request", "no-request", "filled-gap", "lower-number", "higher-number"],
    ],
  } satisfies Readonly<Record<string, Spoils>>,
  /** That the last view gets all its votes, which takes as long as two other views. */
  finish: SOMETIMES,
  /** How often the adversary waits for complaints, and delivers the votes that votes have caused. */
  waitsMax: 12,
  wavesMax: 5,
} as const;
