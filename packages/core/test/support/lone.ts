import type { Digest, ReplicaConfig, SavedState, Service, Signed, View } from "@bft/core";
import { type DropReason, PBFT, type PbftMessage, type ViewChange } from "@bft/core/pbft";
import type { PbftEffect } from "./cluster.ts";
import { batchNamed, newViewOf, slotOf, viewChangeOf } from "./forge.ts";
import { effectsIn, LoneReplica, messagesIn as messagesOf } from "./lone-replica.ts";

/** A real PBFT replica. Replica 0 is the primary of view 0. */
export class Lone extends LoneReplica<PbftMessage> {
  constructor(self: number, config: Partial<ReplicaConfig> = {}, saved?: SavedState, service?: Service) {
    super(PBFT, self, { replicas: 4, ...config }, saved, service);
  }

  override restarted(): Lone {
    return new Lone(this.config.self, this.config, { state: this.state, records: this.records, lost: false });
  }

  /** Delivers the new-view for `view`. `order` lists the pre-prepares in its set O (§4.4). */
  enter(
    view: number,
    order: Parameters<typeof newViewOf>[2] = [],
    viewChanges?: readonly Signed<ViewChange>[],
  ): readonly PbftEffect[] {
    const others = [0, 1, 2, 3].filter((id) => id !== this.config.self);
    return this.deliver(newViewOf(view, viewChanges ?? others.map((id) => viewChangeOf(id, view)), order));
  }

  /** Makes this replica execute batches 1 to `count` in view 0. Returns the digest of its latest checkpoint. */
  execute(count: number): Digest {
    for (let seq = 1; seq <= count; seq++) this.deliver(...slotOf(0, seq, batchNamed(`k${seq}`, seq), this.config.self));
    return this.said("checkpoint").at(-1)?.stateDigest as Digest;
  }

  get view(): View {
    return this.status.view as View;
  }
}

export function messagesIn<K extends PbftMessage["kind"]>(effects: readonly PbftEffect[], kind: K) {
  return messagesOf<PbftMessage, K>(effects, kind);
}

export function droppedIn(effects: readonly PbftEffect[]): DropReason[] {
  return effectsIn<PbftMessage, "dropped">(effects, "dropped").map(({ reason }) => reason as DropReason);
}
