import type { ReplicaId } from "../../base/ids.ts";
import { moreThanFaulty } from "../../base/quorum.ts";
import { mostVoters, stakeOf } from "../../base/stakes.ts";
import type { Batch } from "../replication/batch.ts";
import { authorOf, isKnownAuthor } from "../replication/epochs.ts";
import { type Claimed, isCopy, type Request } from "../replication/messages.ts";
import { requestKey } from "../replication/request-pool.ts";
import type { Checkpointing } from "./replica.ts";

// Clients must have signed the requests in a batch.
// A replica vouches for these signatures by proposing the batch or voting for it.
// As in TOCS '02, a replica trusts a batch once f+1 replicas vouch for it, because a correct replica has then checked
// the signatures.
// Unlike in that paper, only f replicas check at once: the next ids after the proposer.
// Checks are slow, so the others wait for votes.

type Vote = Readonly<{ from: number; message: object }>;

/** With fewer signatures than this, checking is faster than waiting. */
const WORTH_WAITING = 2;
/** How many batches a replica checks after a late vote, and how many timely batches halve a longer span. */
const SPAN = { first: 4, halvedAfter: 8 } as const;

/** A request in the pool was checked when it arrived. */
function isChecked({ pool }: Checkpointing, claim: Claimed<Request>): boolean {
  return isCopy(claim, pool.get(requestKey(claim.message))?.request);
}

export function requestsAreProven(r: Checkpointing, batch: Batch, verify = r.ports.verify): boolean {
  const isSigned = ({ message, payload, signature }: Claimed<Request>) =>
    isKnownAuthor(r.config, message) && verify(authorOf(message), payload, signature);
  return batch.requests.every((claim) => isChecked(r, claim) || isSigned(claim));
}

/** Returns false if this replica should check the signatures at once instead. */
export function waitForVouchers(r: Checkpointing, proposer: ReplicaId, batch: Batch): boolean {
  const { replicas, viewChangeTimeoutMs } = r.config;
  const checking = mostVoters(r.system, moreThanFaulty(r.config));
  if (r.lastExecuted < r.checksAlone.until || (r.self - proposer + replicas) % replicas < checking) return false;
  if (batch.requests.filter((claim) => !isChecked(r, claim)).length < WORTH_WAITING) return false;
  // The wait is about ten times as long as the check would take.
  // With a longer wait, a silent voter could get the leader replaced.
  const delayMs = Math.min(20 + batch.requests.length, Math.ceil(viewChangeTimeoutMs / 2));
  r.emit({ kind: "start-timer", timer: r.rules.timers.vouch, delayMs });
  return true;
}

/**
 * Too few replicas have voted in time, so this replica checks the next batches itself. On a busy host, a single late
 * vote is normal, so it does that for only a few batches. Their number doubles with each late vote, up to the
 * checkpoint interval, so a silent voter soon causes only one wait in each interval.
 */
export function noteLateVouchers(r: Checkpointing): void {
  const { checkpointInterval } = r.config;
  const timelyBatches = Math.max(0, r.lastExecuted - r.checksAlone.until);
  const remembered = Math.floor(r.checksAlone.span / 2 ** Math.floor(timelyBatches / SPAN.halvedAfter));
  const span = Math.min(Math.max(SPAN.first, 2 * remembered), checkpointInterval);
  r.checksAlone = { until: r.lastExecuted + span, span };
}

export function areEnoughVouchers(r: Checkpointing, proposer: number, { digest }: Batch, votes: Iterable<Vote>): boolean {
  const vouching = new Set([proposer]);
  for (const { from, message } of votes) if ("digest" in message && message.digest === digest) vouching.add(from);
  return stakeOf(r.system, vouching) >= moreThanFaulty(r.config);
}
