import { ascending, sum } from "../../base/collections.ts";
import type { Ports, Signed } from "../../base/messages.ts";
import { CHECKPOINTS_SHOWN, type MachineStatus, SLOTS_SHOWN, type SlotStatus } from "../../runtime/machine.ts";
import { carriedBatch, readBatch, slotOf } from "../../runtime/replication/batch.ts";
import type { CarriedBatch } from "../../runtime/replication/protocol.ts";
import type { Statement, ViewChangeClaim } from "../../runtime/trace/statements.ts";
import { tellingOf } from "../../runtime/trace/telling.ts";
import { matching, type Slot } from "./log.ts";
import type { Claimed, PbftMessage, ViewChange, Vote } from "./messages.ts";
import type { ReplicaState } from "./state.ts";

export function inspect(r: ReplicaState): MachineStatus {
  const status = r.inspect(r.view, r.primary);
  const slots = r.log.slots();
  const wants = [...r.viewChanges].map(([replica, { message }]) => ({ replica, view: message.newView }));
  return {
    ...status,
    viewChange: r.inView ? null : { view: r.view, votes: wants.flatMap((each) => (each.view === r.view ? each.replica : [])) },
    wants,
    checkpointVotes: [...r.checkpointVotes]
      .sort(([a], [b]) => a - b)
      .slice(-CHECKPOINTS_SHOWN)
      .map(([seq, votes]) => ({ seq, replicas: ascending(votes.keys()) })),
    slots: slots
      .filter((slot) => slot.prePrepare !== null || slot.committed !== null || slot.prepares.size + slot.commits.size > 0)
      .slice(-SLOTS_SHOWN)
      .map((slot) => slotStatus(r, slot)),
    retained: {
      ...status.retained,
      slots: slots.length,
      votes: sum(slots, ({ prepares, commits }) => prepares.size + commits.size),
      batches: sum(slots, ({ batches }) => batches.size),
      viewChanges: r.viewChanges.size,
    },
  };
}

/** PBFT's `Machine.memory` omits the votes of a complete quorum, because the next steps do not depend on who voted. */
export function memory(r: ReplicaState): unknown {
  const { view, inView, viewChanges, newView, lastAssigned, lastExecuted, checksAlone, preparedBefore, forgotten } = r;
  const slots = r.log.slots().map(({ phase, prepares, commits, committed, certificate, batches }) => ({
    ...{ phase, committed, certificate, batches: [...batches.keys()] },
    prepares: phase.name === "prepared" ? null : prepares,
    commits: committed === null ? commits : null,
  }));
  const views = { view, inView, viewChanges, newView };
  return { ...views, lastAssigned, lastExecuted, checksAlone, preparedBefore, forgotten, slots, waiting: r.pool.memory() };
}

function slotStatus(r: ReplicaState, slot: Slot): SlotStatus {
  const { committed } = slot;
  // Prefer the committed batch. A lying primary might have proposed another one to this replica.
  const digest = committed?.batch.digest ?? slot.digest ?? null;
  const batch = { digest, summary: digest === null ? undefined : slot.batchWith(digest)?.summary };
  // Show the votes from the view in which the batch committed. Later views can contain new votes for it (§4.4).
  const isEarlier = committed !== null && committed.view !== r.view;
  const proposal = isEarlier || slot.digest !== digest ? null : slot.prePrepare;
  // After a restart, only the certificate contains the other replicas' votes.
  const current = proposal !== null && slot.phase.name === "prepared" ? slot.certificate : null;
  const certificate = isEarlier ? committed.prepared : current;
  const certified = certificate === null ? [] : [certificate.prePrepare, ...certificate.prepares];
  const contrary = [slot.prePrepare, ...slot.prepares.values(), ...slot.commits.values()].filter(
    (vote) => digest !== null && vote?.message.digest !== digest,
  );
  return slotOf(slot.seq, committed?.view ?? r.view, batch, {
    prePrepared: certificate !== null || proposal !== null,
    prepares: isEarlier || certificate !== null ? idsOf(certified) : signersOf([proposal, ...matching(slot.prepares, digest)]),
    prepared: certificate !== null,
    commits: committed?.commits.length ? idsOf(committed.commits) : signersOf(matching(slot.commits, digest)),
    committed: committed !== null,
    executed: slot.seq <= r.lastExecuted,
    contrary: ascending(new Set(signersOf(contrary))),
  });
}

function idsOf(claims: readonly Claimed<Vote>[]): number[] {
  return claims.map(({ signerId }) => signerId);
}

function signersOf(votes: readonly (Signed<Vote> | null)[]): number[] {
  return votes.flatMap((vote) => vote?.signer.id ?? []);
}

function statementOf(message: PbftMessage): Statement {
  switch (message.kind) {
    case "pre-prepare":
    case "prepare":
    case "commit":
    case "checkpoint":
      return message;
    case "view-change":
      return { kind: "view-change", ...claimsOf(message) };
    case "new-view":
      return {
        kind: "new-view",
        view: message.view,
        viewChanges: message.viewChanges.map((each) => ({ replica: each.signerId, ...claimsOf(each.message) })),
        prePrepares: message.prePrepares.map((each) => ({ seq: each.message.seq, digest: each.message.digest })),
      };
    default:
      return { kind: "other", message: message.kind };
  }
}

function claimsOf({ newView, stableSeq, prepared }: ViewChange): ViewChangeClaim {
  const proposals = prepared.map(({ prePrepare }) => prePrepare.message);
  return { newView, stableSeq, prepared: proposals.map(({ view, seq, digest }) => ({ view, seq, digest })) };
}

/** A short new-view has only the digests of its view-changes, so their claims are left out. */
function standsFor(message: PbftMessage): Statement | null {
  if (message.kind !== "short-new-view") return null;
  const prePrepares = message.prePrepares.map((each) => ({ seq: each.message.seq, digest: each.message.digest }));
  return { kind: "new-view", view: message.view, viewChanges: [], prePrepares };
}

export const telling = tellingOf<PbftMessage>(statementOf, standsFor);

export function batchesIn({ message, attachment }: Signed<PbftMessage>, { hash }: Pick<Ports, "hash">): readonly CarriedBatch[] {
  if (attachment === null || (message.kind !== "pre-prepare" && message.kind !== "committed")) return [];
  const vote = message.kind === "committed" ? message.commits[0]?.message : message;
  if (vote === undefined) return [];
  const batches = carriedBatch(vote.seq, readBatch(attachment, vote.digest));
  if (hash(attachment) === vote.digest) return batches;
  // A liar has falsified either the digest or the batch. Commits leave no doubt that it was the batch.
  return message.kind === "committed" ? [] : batches.map((batch) => ({ ...batch, isUnproven: true }));
}
