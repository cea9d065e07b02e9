import type { ReplicaId } from "../../../base/ids.ts";
import type { Signed } from "../../../base/messages.ts";
import { intervalsToWait } from "../../../runtime/recovery/asking.ts";
import { wholeNewViewBytes } from "../../../runtime/replication/config.ts";
import { claimOf, type NewView, pbftCodec } from "../messages.ts";
import type { ReplicaState } from "../state.ts";

// With 32 replicas, a new-view can take megabytes, and the next timeout would come before all replicas have it.
// So most replicas get only the digests of its view-changes, as in TOCS '02.
// They rebuild it from the view-changes that they have received.

export function sendNewView(r: ReplicaState, signed: Signed<NewView>): void {
  if (!isLarge(r, signed)) return r.broadcast(signed);
  // One replica gets the whole new-view, so that it can relay the message if this primary crashes.
  r.send(((r.self + 1) % r.config.replicas) as ReplicaId, signed);
  const { view, viewChanges, prePrepares } = signed.message;
  const named = viewChanges.map(({ signerId, payload }) => ({ signerId, digest: r.ports.hash(payload) }));
  const { signature } = signed;
  r.broadcast(r.sign({ kind: "short-new-view", view, viewChanges: named, prePrepares, signature }));
}

export function wholeNewView(r: ReplicaState): Signed<NewView> | null {
  const short = r.shortNewView;
  if (short === null) return null;
  const { view, viewChanges: named, prePrepares, signature } = short.message;
  const known = named.map(({ signerId }) => r.viewChanges.get(signerId as ReplicaId));
  const viewChanges = known.flatMap((each) => (each?.message.newView === view ? claimOf(each) : []));
  if (viewChanges.length < named.length) return null;
  r.shortNewView = null;
  if (viewChanges.some(({ payload }, i) => r.ports.hash(payload) !== named[i]?.digest)) return null;
  const message: NewView = { kind: "new-view", view, viewChanges, prePrepares };
  const payload = pbftCodec.encode(message);
  // This fails if a liar gave the primary another signature for its view-change.
  // The whole new-view then comes in answer to a status.
  if (!r.ports.verify(short.signer, payload, signature)) return null;
  return { kind: "new-view", signer: short.signer, message, payload, signature, attachment: null };
}

/**
 * Whether to resend a view-change or new-view.
 * One copy of a large message is enough, and that copy might still be on its way.
 * So the replicas take turns: first the signer, then the next replica, then the next two, the next four and so on.
 */
export function isTurnToRepeat(r: ReplicaState, to: ReplicaId, announcement: Signed): boolean {
  if (!isLarge(r, announcement)) return true;
  const asked = r.askedForView;
  const times = (asked.get(to) ?? 0) + 1;
  asked.set(to, times);
  const turn = times / (2 * intervalsToWait(r)) - 1;
  if (!Number.isInteger(turn)) return false;
  const { replicas } = r.config;
  const distance = (r.self - announcement.signer.id + replicas) % replicas;
  // Nobody else relays this replica's own view-change, so there are no turns.
  return !r.inView || bitsOf(distance) === turn % (bitsOf(replicas - 1) + 1);
}

function isLarge({ config }: ReplicaState, { payload }: Signed): boolean {
  return payload.length > wholeNewViewBytes(config);
}

function bitsOf(number: number): number {
  return 32 - Math.clz32(number);
}
