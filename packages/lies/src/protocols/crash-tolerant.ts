import { COMMON_LIES, commonLies } from "../common.ts";
import { ELECTIONS, FOLLOWER } from "../crash-tolerant/elections.ts";
import { equivocate, leaderLies } from "../crash-tolerant/leader.ts";
import { CrashLiar, type CrashMessages, MULTIPAXOS, RAFT } from "../crash-tolerant/messages.ts";
import { excessLies } from "../excess.ts";
import { inGroup, type Lie } from "../lie.ts";

export const MULTIPAXOS_LIES = [...liesIn(MULTIPAXOS), ...excesses()];
export const RAFT_LIES = [...liesIn(RAFT), ...excesses()];

/** Replicas that trust each other have no budgets, and no limit for joins. */
function excesses(): readonly Lie[] {
  const holds: Readonly<Record<string, string>> = {
    pad: "nothing: replicas ignore the padding, as in PBFT",
    flood: "speed: replicas read every message; in PBFT each sender has a budget",
    join: "speed: each join causes an election; in PBFT a replica can join only once in a number of batches",
  };
  return excessLies({}).map((lie) => ({ ...lie, holds: holds[lie.name] ?? lie.holds }));
}

/**
 * Lies are named as in PBFT; protocols/pbft.ts says how to add one.
 * `holds` says what each lie breaks, and how PBFT prevents that.
 */
function liesIn(messages: CrashMessages): readonly Lie[] {
  const silent = "nothing: it looks like a crash; the others continue, and elect another leader if necessary";
  const asLeader = { seat: 0, onlyLeaders: true } as const;
  return [
    ...inGroup("leader", { equivocate }, asLeader),
    ...inGroup("leader", commonLies({ silent }), { seat: 0 }),
    ...inGroup("leader", leaderLies(messages.leaderCompares), asLeader),
    ...inGroup("follower", {
      ...FOLLOWER,
      ...commonLies({
        amnesia: "agreement: the leader counted values that are now lost; in PBFT it is no worse than any other liar",
        "stale-replay": "nothing: a slow network can do the same, so every replica is prepared for it, as in PBFT",
      }),
    }),
    ...inGroup("elections", ELECTIONS),
    ...inGroup("replies", {
      "wrong-reply": {
        ...COMMON_LIES["wrong-reply"],
        summary: "executes correctly, but as leader sends the client another result",
        holds: "what the client is told: it believes the single answer that it gets; in PBFT it waits for f+1 equal ones",
        occasion: { onlyLeaders: true },
      },
    }),
    ...inGroup(
      "edges and fuzz",
      commonLies({
        "edge-values":
          "anything: replicas believe every readable number, though none crashes; PBFT checks what the number stands for",
        "fuzz-small":
          "anything: replicas believe a slightly wrong number; in PBFT up to f such replicas cannot make correct ones disagree",
        "fuzz-any": "anything: replicas refuse only unreadable messages; in PBFT invalid ones do not count",
      }),
    ),
  ].map((lie) => ({ ...lie, create: (liar) => lie.create(new CrashLiar(liar, messages)) }));
}
