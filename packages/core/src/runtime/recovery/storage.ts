import type { SeqNum } from "../../base/ids.ts";
import type { MessageBase } from "../../base/messages.ts";
import type { MessageCodec } from "../../base/wire/schema.ts";
import { RecoveryError, type SavedState } from "../replication/replica-base.ts";
import { refuseUnknownKind } from "../start-up/releases.ts";
import { adoptStable, installState } from "./checkpoint.ts";
import type { CheckpointVotes, StableCheckpoint } from "./messages.ts";
import type { Checkpointing } from "./replica.ts";
import { fetchFirstState } from "./state-transfer.ts";

/** Earlier versions of bft wrote a fetched state to the log, as `leaves` records and then an `installed` record. */
type CheckpointRecord = Readonly<{ kind: "stable" | "installed"; checkpoints: CheckpointVotes }>;
type LeavesRecord = Readonly<{ kind: "leaves"; seq: SeqNum; leaves: readonly Uint8Array[] }>;

/** Call this before you replay the records. @throws RecoveryError or NewerError */
export function beginWith(r: Checkpointing, saved: SavedState, codec: MessageCodec<MessageBase>): void {
  for (const bytes of saved.records) {
    // A later release might prove its state in another way, so this comes before the state is checked.
    refuseUnknownKind(bytes, codec);
    const decoded = codec.kindOf(bytes) === "stable" ? codec.decode(bytes) : null;
    if (!decoded?.ok) continue;
    const checkpoint = checkpointOf(r, (decoded.message as CheckpointRecord).checkpoints);
    r.logged.set(checkpoint.seq, checkpoint);
  }
  const state = r.provenState(saved, ({ seq }) => r.logged.get(seq)?.stateDigest);
  if (state !== null) return installState(r, state.root, { ...state, certificate: r.logged.get(state.seq)?.certificate ?? [] });
  if (saved.state === null) return;
  // No quorum has signed this state.
  // That means a damaged disk, unless a new member has copied it from a liar (replication/reconfiguration.ts).
  if (r.config.start === undefined || r.logged.has(saved.state.seq)) throw unproven("saved", saved.state.seq);
  r.copy = saved.state.root;
}

function unproven(how: "saved" | "fetched", seq: SeqNum): RecoveryError {
  return new RecoveryError(`the ${how} state at sequence number ${seq} does not match the one that a quorum signed`);
}

/** An empty certificate stands for the state with which the cluster began. */
function checkpointOf({ config }: Checkpointing, certificate: CheckpointVotes): StableCheckpoint {
  const first = certificate[0]?.message ?? config.start;
  if (first === undefined) throw new RecoveryError("a stable checkpoint in the log has no certificate");
  return { seq: first.seq, stateDigest: first.stateDigest, certificate };
}

export function replayState(r: Checkpointing, record: CheckpointRecord | LeavesRecord): void {
  if (record.kind === "leaves") return r.readLeaves(record.seq, record.leaves);
  const checkpoint = checkpointOf(r, record.checkpoints);
  const { seq, stateDigest } = checkpoint;
  if (seq <= r.stable.seq) return;
  if (record.kind === "stable") {
    if (r.snapshots.get(seq)?.digest !== stateDigest) throw unproven("saved", seq);
    return adoptStable(r, checkpoint);
  }
  const state = r.readState(seq, stateDigest);
  if (state === null) throw unproven("fetched", seq);
  installState(r, state.root, checkpoint);
}

export function endRecovery(r: Checkpointing): void {
  r.logged.clear();
  r.stableIsNew = false;
  if (r.lacksFirstState) fetchFirstState(r);
}
