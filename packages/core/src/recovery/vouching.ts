import type { ReplicaId } from "../ids.js";
import type { Batch } from "../replication/batch.js";
import { authorOf, isKnownAuthor } from "../replication/epochs.js";
import { type Claimed, isCopy, type Request } from "../replication/messages.js";
import { requestKey } from "../replication/request-pool.js";
import type { Checkpointing } from "./replica.js";

/**
 * Makes sure that clients signed the requests in a proposal. As in Castro's BFT (TOCS '02), a replica accepts a batch when f+1
 * replicas vouch for it. At least one of these replicas is correct, and the first correct replica to vote has checked every
 * signature.
 *
 * Unlike in Castro's BFT, only the first f replicas after the proposer check immediately. The other replicas wait briefly for votes, because
 * checking signatures is most of their work.
 */

type Vote = Readonly<{ from: number; message: object }>;

/** With fewer signatures than this, checking is faster than waiting. */
const WORTH_WAITING = 2;

/** Whether this replica has already checked the same request with the same signature. */
function isChecked({ pool }: Checkpointing, claim: Claimed<Request>): boolean {
  return isCopy(claim, pool.get(requestKey(claim.message))?.request);
}

export function requestsAreProven(r: Checkpointing, batch: Batch, verify = r.ports.verify): boolean {
  const isSigned = ({ message, payload, signature }: Claimed<Request>) =>
    isKnownAuthor(r.config, message) && verify(authorOf(message), payload, signature);
  return batch.requests.every((claim) => isChecked(r, claim) || isSigned(claim));
}

/** Starts the timer that limits the wait for vouchers for `batch`. Returns false if this replica should instead check the batch at once. */
export function waitForVouchers(r: Checkpointing, proposer: ReplicaId, batch: Batch): boolean {
  const { faults, replicas, viewChangeTimeoutMs } = r.config;
  if (r.waitedInVain || (r.self - proposer + replicas) % replicas <= faults) return false;
  if (batch.requests.filter((claim) => !isChecked(r, claim)).length < WORTH_WAITING) return false;
  // Wait about ten times as long as the check takes. With a longer wait, a silent replica could get the leader replaced.
  const delayMs = Math.min(20 + batch.requests.length, Math.ceil(viewChangeTimeoutMs / 2));
  r.emit({ kind: "start-timer", timer: r.rules.timers.vouch, delayMs });
  return true;
}

/** The proposer vouches for its batch, and so does each replica that has voted for it. */
export function areEnoughVouchers(r: Checkpointing, proposer: number, { digest }: Batch, votes: Iterable<Vote>): boolean {
  const vouching = new Set([proposer]);
  for (const { from, message } of votes) if ("digest" in message && message.digest === digest) vouching.add(from);
  return vouching.size > r.config.faults;
}
