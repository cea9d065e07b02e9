import type { SpoilName } from "@bft/sim/program";

// `bft grade` has only a few runs for each check, so these numbers are fixed, and not drawn.

/** The lies that are told together about one message. */
type Spoils = readonly (readonly SpoilName[])[];

/** lockstep.ts and lockstep-view.ts. Clusters with f > 1 are `large`: they are for thresholds, which show early. */
export const LOCKSTEP = {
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
