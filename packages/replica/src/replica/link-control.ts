import { EVERY_KIND, kindsOf } from "@bft/basics/faults";
import { groupBy, type ReplicaId, range, replicaId, without } from "@bft/core";
import { type DriverStats, type LinkFault, LinkFaults, type OutgoingFilter, SOUND_LINK, sameFault } from "@bft/net";
import type { LinkChange } from "../admin/protocol.ts";
import type { ReplicaEvent, ReplicaStatus } from "../admin/status.ts";
import type { Regions } from "../cluster/config.ts";
import type { TracedFault } from "../trace/replica-trace.ts";

type LinkFaultEvent = Extract<ReplicaEvent["event"], { kind: "link-fault" }>;

export class LinkControl extends LinkFaults {
  readonly #self: number;
  readonly #others: readonly ReplicaId[];
  readonly #report: (event: LinkFaultEvent) => void;

  constructor(self: number, replicas: number, report: (event: LinkFaultEvent) => void) {
    super();
    this.#self = self;
    this.#others = without(range(replicas), self).map(replicaId);
    this.#report = report;
  }

  /** Applies the whole change or none of it. */
  apply(change: LinkChange): void {
    for (const id of change.towards)
      if (!this.#others.some((other) => other === id)) throw new RangeError(`replica ${this.#self} has no link to replica ${id}`);
    const changed = this.#others.filter((id) => {
      const before = this.faultOf(id);
      this.set(id, changedFault(before ?? SOUND_LINK, id, change));
      return !sameFault(before, this.faultOf(id));
    });
    const firstAlike = (id: ReplicaId) => changed.find((other) => sameFault(this.faultOf(other), this.faultOf(id)));
    for (const replicas of groupBy(changed, firstAlike).values())
      this.#report({ kind: "link-fault", replicas, fault: this.faultOf(replicas[0]) });
  }

  get hasFaults(): boolean {
    return this.#others.some((id) => this.faultOf(id) !== null);
  }

  copy(before: LinkControl): void {
    for (const id of this.#others) this.set(id, before.faultOf(id));
  }

  describe(links: DriverStats["links"]): ReplicaStatus["links"] {
    return links.map((link) => {
      const id = replicaId(link.replica);
      const affected = this.affectedOf(id);
      const faults = { fault: this.faultOf(id), faultCounts: this.countsOf(id) };
      return { ...link, ...faults, ...(Object.keys(affected).length > 0 && { affected }) };
    });
  }
}

export function changedFault(before: LinkFault, id: number, change: LinkChange): LinkFault | null {
  const named = change.towards.includes(id);
  switch (change.kind) {
    case "cut":
      return { ...before, cut: named };
    case "impair":
      return named ? { ...change.impairment, cut: before.cut } : before;
    case "clear":
      return named ? null : before;
  }
}

/** What a trace records about a link's fault, or about its repair (null). */
export function tracedFault(fault: LinkFault | null): TracedFault {
  if (fault === null) return { fault };
  if (fault.cut) return { fault: faultText(fault), drops: [EVERY_KIND] };
  return { fault: faultText(fault), ...(fault.drop === 1 && { drops: kindsOf(fault) ?? [EVERY_KIND] }) };
}

/** cli/src/chart reads this text back. */
function faultText({ cut, kind, ...impairment }: LinkFault): string {
  if (cut) return "cut";
  const wrong = Object.entries(impairment).filter(([, value]) => value > 0);
  const only = kind === undefined ? "" : ` of ${kind}`;
  return wrong.map(([name, value]) => `${name} ${value}${only}`).join(", ");
}

/**
 * Delays each message by half a round trip.
 * An answer to a client waits a whole round trip, because nobody delays the request.
 */
export function withDistance({ names, roundTripMs }: Regions, self: number, filter: OutgoingFilter): OutgoingFilter {
  return (to, frame, deliver, kind) => {
    const bothWays = roundTripMs[self % names.length]?.[to.id % names.length] ?? 0;
    const delayMs = Math.round(to.role === "client" ? bothWays : bothWays / 2);
    // Timers with equal delays fire in order, so messages keep their order.
    filter(to, frame, delayMs === 0 ? deliver : () => void setTimeout(deliver, delayMs), kind);
  };
}
