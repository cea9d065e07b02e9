import { type Protocol, type QuorumSystem, type Retained, totalStake, votesNeeded } from "@bft/core";
import type { ClusterFacts } from "../checkers/checker.js";
import type { Knowledge } from "../checkers/knowledge.js";
import { LINK_CHECKERS } from "../checkers/links.js";
import { lostDisk } from "../checkers/lost-disk.js";
import { agreements, contradictions, decisions, finality, locks } from "../checkers/one-file.js";
import { failed } from "../checkers/state.js";
import type { ProtocolChecks } from "./protocol-checks.js";

/** HotStuff, Tendermint, and users' own protocols with certificates: the runtime runs them all. */
export function oneFileChecks(core: Protocol): ProtocolChecks {
  const own = core.name === "tendermint" ? [locks] : [];
  const decided = (knowledge: Knowledge) => decisions(knowledge, (cluster) => fastVotesOf(core, cluster));
  return {
    checkers: [failed, lostDisk, contradictions, agreements, decided, finality, ...own, ...(core.hasLinks ? LINK_CHECKERS : [])],
    bounds,
  };
}

/** A fast path is a certificate of the first round that the correct replicas can't form alone. */
function fastVotesOf(
  { plain, words }: Protocol,
  cluster: Pick<QuorumSystem, "replicas" | "faults" | "quorum" | "stakes">,
): number | null {
  const rules = Object.values(plain?.certificates ?? {}).filter(({ of }) => of === words.phases[1]?.name);
  const fast = rules.filter((rule) => votesNeeded({ ...rule, fewer: 0 }, cluster) > totalStake(cluster) - cluster.faults);
  return fast.length === 0 ? null : Math.min(...fast.map((rule) => votesNeeded(rule, cluster)));
}

/**
 * The limits of `core/src/runtime/one-file/replica`. Slots can exceed a window, because a chained protocol decides many
 * blocks at once.
 */
function bounds({ replicas, clients, checkpointInterval, clientWindow }: ClusterFacts): Retained {
  const slots = 8 * checkpointInterval + 256;
  return {
    slots,
    votes: 256 * replicas,
    requests: (clients * clientWindow + replicas) * replicas,
    batches: slots,
    viewChanges: 0,
    checkpointVotes: (2 + Math.ceil(16 / checkpointInterval)) * replicas,
    snapshots: 8 + Math.ceil(256 / checkpointInterval) + replicas,
  };
}
