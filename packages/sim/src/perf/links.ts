import type { Signed } from "@bft/core";
import { CUT, type LinkImpairment } from "../faults.js";
import type { Deed } from "../plan/plan.js";
import { Random } from "../random.js";
import type { Scheduler } from "../world/scheduler.js";
import type { Computer } from "./computer.js";
import type { Setting } from "./setting.js";

/** A packet carries this many bytes of a message. TCP, IP and Ethernet add their headers. */
const PACKET_BYTES = 1_448;
const HEADER_BYTES = 66;
/** The signature, the signer and the lengths that come with each payload. */
const ENVELOPE_BYTES = 88;

export function bytesOf({ payload, attachment }: Signed): number {
  return payload.length + (attachment?.length ?? 0) + ENVELOPE_BYTES;
}

/**
 * Models the TCP connections between all computers.
 * A message waits for the sender's link, travels, and waits for the receiver's link.
 * Messages stay in order. A lost packet arrives two round trips late, because the sender first has to notice the loss.
 */
export function linksOf({ roundTripMs, jitter, loss, replicas, load, seed }: Setting, scheduler: Scheduler) {
  const random = new Random(seed, "links");
  const computers = replicas + load.clients;
  const latest = new Float64Array(computers ** 2);
  const parted = new Set<number>();
  const impaired = new Map<number, LinkImpairment | null>();

  function delayOf(link: number, tripMs: number, packets: number): number | null {
    let delayMs = (tripMs / 2) * (1 + jitter * random.next());
    if (loss > 0) while (random.chance(1 - (1 - loss) ** packets)) delayMs += 2 * tripMs;
    const impairment = impaired.get(link);
    if (parted.has(link) || (impairment && random.chance(impairment.drop))) return null;
    return impairment ? delayMs + impairment.delayMs + impairment.jitterMs * random.next() : delayMs;
  }

  return {
    messages: 0,
    send(from: Computer, to: Computer, bytes: number, notBefore: number, arrive: () => void): void {
      const [sender, receiver] = [from.hardware, to.hardware];
      const packets = Math.ceil(bytes / PACKET_BYTES);
      const size = bytes + packets * HEADER_BYTES;
      this.messages += 1;
      from.bytesOut += size;
      from.outFree = Math.max(from.outFree, notBefore, scheduler.now) + size * sender.msPerByte;
      const link = sender.index * computers + receiver.index;
      const delayMs = delayOf(link, roundTripMs[sender.region]?.[receiver.region] as number, packets);
      if (delayMs === null) return;
      const due = Math.max(from.outFree + delayMs, latest[link] as number);
      latest[link] = due;
      if (receiver.msPerByte === 0) return scheduler.at(due, arrive);
      scheduler.at(due, () => {
        to.inFree = Math.max(to.inFree, scheduler.now) + size * receiver.msPerByte;
        scheduler.at(to.inFree, arrive);
      });
    },
    obey(deed: Deed): void {
      if (deed.kind === "mend") {
        parted.clear();
        impaired.clear();
      }
      if (deed.kind !== "cut" && deed.kind !== "impair") return;
      const impairment = deed.kind === "cut" ? CUT : deed.impairment;
      for (const link of deed.from.flatMap((from) => deed.to.map((to) => from * computers + to))) {
        if (deed.kind === "cut" && deed.partition) parted.add(link);
        else impaired.set(link, impairment);
        if (impairment === null) parted.delete(link);
      }
    },
  };
}
