import { ascending, sum, truthy } from "../../base/collections.ts";
import type { SeqNum } from "../../base/ids.ts";
import type { ProtocolStatus } from "../../runtime/crash-tolerant/replica.ts";
import { SLOTS_SHOWN } from "../../runtime/machine.ts";
import { slotOf } from "../../runtime/replication/batch.ts";
import { tellingOf } from "../../runtime/trace/telling.ts";
import type { PaxosMessage } from "./messages.ts";
import { type Instance, ownerOf, type PaxosState } from "./state.ts";

export function inspect(r: PaxosState): ProtocolStatus {
  const instances = r.instances.from((Math.max(r.low, r.keptForFetching) + 1) as SeqNum);
  const hidden = r.instances.size - instances.length;
  return {
    viewChange: r.entered === null && r.hasSteppedDown ? { view: r.promised, votes: promisesFor(r) } : null,
    transfer: r.transfer && { seq: r.transfer.seq, fetched: r.transfer.state.next, missing: null },
    slots: instances.slice(-SLOTS_SHOWN).map(({ seq, accepted, chosen, acceptors }) => {
      const proposal = chosen ?? accepted;
      return slotOf(seq, (accepted ?? proposal)?.ballot ?? r.promised, proposal?.value ?? null, {
        prePrepared: accepted !== null,
        prepared: accepted !== null,
        commits: [...acceptors],
        committed: chosen !== null,
        executed: seq <= r.lastExecuted,
      });
    }),
    retained: {
      slots: instances.length,
      votes: sum(instances, ({ acceptors }) => acceptors.size),
      requests: r.pool.size,
      batches: sum(instances, valuesIn) + (r.leading?.inherited.size ?? 0) + hidden,
      viewChanges: r.candidacy?.promises.size ?? 0,
      checkpointVotes: 0,
      snapshots: 1 + r.cursors.size,
    },
  };
}

function valuesIn({ accepted, chosen }: Instance): number {
  return new Set(truthy([accepted?.value.digest, chosen?.value.digest])).size;
}

function promisesFor(r: PaxosState): number[] {
  // A restarted leader never asks for its old ballot again.
  if (r.candidacy === null && ownerOf(r.promised, r.system.replicas) === r.self) return [];
  const others = [...(r.candidacy?.promises ?? [])].filter(([, { next }]) => next === null).map(([id]) => id);
  const known = new Set([ownerOf(r.promised, r.system.replicas), ...others]);
  if (r.standing === "voting") known.add(r.self);
  return ascending(known);
}

export const telling = tellingOf<PaxosMessage>((message, { replicas }) => {
  switch (message.kind) {
    case "prepare":
      return { kind: "candidate", view: message.ballot };
    case "promise": {
      const accepted = message.accepted.map(({ ballot, seq, digest }) => ({ view: ballot, seq, digest }));
      return { kind: "promise", view: message.ballot, candidate: ownerOf(message.ballot, replicas), accepted };
    }
    case "accept":
      return { kind: "accept", view: message.ballot, values: [{ seq: message.seq, digest: message.digest }] };
    case "accepted":
      return { kind: "accepted", view: message.ballot, seq: message.seq, digest: message.digest };
    case "heartbeat":
      return { kind: "chosen", view: message.ballot, upTo: message.chosen };
    default:
      return { kind: "other", message: message.kind };
  }
});
