import { affectsKind, CUT, kindsOf, type LinkImpairment } from "@bft/basics/faults";
import { LinkEffects } from "@bft/basics/pass/fault-watch";
import { Random } from "@bft/basics/random";
import { getOrCreate, type Signed } from "@bft/core";
import type { UntimedAction } from "../plan/plan.ts";
import type { Scheduler } from "../world/scheduler.ts";
import type { Computer } from "./computer.ts";
import type { Setting } from "./setting.ts";
import { Connection, PACKET_BYTES } from "./tcp.ts";

/** What a packet needs besides its data: 32 bytes for TCP, 20 for IP, and 38 for Ethernet with its preamble and gap. */
const HEADER_BYTES = 90;
/** The signature, the signer and the lengths that come with each payload (docs/design/messages.md#wire-format). */
const ENVELOPE_BYTES = 79;
/** Replicas on several machines use TLS 1.3, which adds a header, a type and a tag to each record (RFC 8446 §5.2). */
const RECORD_BYTES = 16_384;
const RECORD_HEADER_BYTES = 22;

export function bytesOf({ payload, attachment }: Pick<Signed, "payload" | "attachment">): number {
  return payload.length + (attachment?.length ?? 0) + ENVELOPE_BYTES;
}

/** What the network of a run depends on. */
export type Network = Pick<Setting, "roundTripMs" | "jitter" | "loss" | "seed">;

/** The TCP connections between all computers. */
export interface Links {
  /** How many messages were sent so far. */
  readonly messages: number;
  readonly effects: LinkEffects;
  /**
   * The messages from one computer to another arrive in the order of these calls.
   * But if a fault delays only some kinds of message, the other kinds overtake those.
   */
  send(from: Computer, to: Computer, bytes: number, notBefore: number, arrive: () => void, kind?: string): void;
  /** Ends the connections of a program that has crashed, with the messages that wait in them. */
  disconnect(computer: number): void;
  obey(action: UntimedAction): void;
}

/**
 * Data waits for the sender's link, travels, and waits for the receiver's link.
 * Without loss, TCP's window never limits a connection, so a message travels as a whole. With loss, each packet counts.
 */
export function linksOf({ roundTripMs, jitter, loss, seed }: Network, computers: number, scheduler: Scheduler): Links {
  const random = new Random(seed, "links");
  /** For each link, when its latest data arrives, and when its latest message is given to TCP. */
  const arrives = new Float64Array(computers ** 2);
  const leaves = new Float64Array(computers ** 2);
  /** For each link, when the latest message leaves that a fault has delayed because of its kind. */
  const releases = new Map<number, number>();
  const connections = new Map<number, Connection>();
  const parted = new Set<number>();
  const impaired = new Map<number, LinkImpairment | null>();
  const effects = new LinkEffects();
  let messages = 0;

  const linkOf = (from: Computer, to: Computer) => from.hardware.index * computers + to.hardware.index;
  const tripMs = (from: Computer, to: Computer) => roundTripMs[from.hardware.region]?.[to.hardware.region] as number;

  /** Returns the size on the wire. */
  function occupySender(from: Computer, bytes: number, notBefore: number): number {
    const size = bytes + Math.ceil(bytes / PACKET_BYTES) * HEADER_BYTES;
    from.occupyLink(size, notBefore);
    return size;
  }

  function travel(from: Computer, to: Computer, size: number, heldMs: number, arrive: () => void): void {
    const link = linkOf(from, to);
    const delayMs = heldMs + (tripMs(from, to) / 2) * (1 + jitter * random.next());
    const due = Math.max(from.outFree + delayMs, arrives[link] as number);
    arrives[link] = due;
    if (to.hardware.msPerByte === 0) return scheduler.at(due, arrive);
    // The receiver takes the first packets of a message while the sender still sends the last ones.
    const headStartMs = Math.max(0, size - PACKET_BYTES - HEADER_BYTES) * from.hardware.msPerByte;
    scheduler.at(due, () => {
      to.inFree = Math.max(to.inFree, scheduler.now - headStartMs) + size * to.hardware.msPerByte;
      scheduler.at(to.inFree, arrive);
    });
  }

  function connect(from: Computer, to: Computer): Connection {
    const transmit = (bytes: number, arrive: () => void) => {
      const size = occupySender(from, bytes, 0);
      if (random.chance(loss)) return false;
      travel(from, to, size, 0, arrive);
      return true;
    };
    return new Connection(scheduler, { roundTripMs: tripMs(from, to), loss, transmit });
  }

  /** As in real clusters, the faults of a link hold messages back or drop them (null) before TCP gets them. */
  function heldMsOn(link: number, kind: string): number | null {
    if (parted.has(link)) return null;
    const impairment = impaired.get(link);
    if (!impairment || !affectsKind(impairment, kind)) return 0;
    return random.chance(impairment.drop) ? null : impairment.delayMs + impairment.jitterMs * random.next();
  }

  /** Gives a message to TCP. All later messages on the link wait while this one is held. */
  function write(from: Computer, to: Computer, bytes: number, notBefore: number, heldMs: number, arrive: () => void): void {
    const link = linkOf(from, to);
    const encrypted = bytes + Math.ceil(bytes / RECORD_BYTES) * RECORD_HEADER_BYTES;
    if (loss === 0) return travel(from, to, occupySender(from, encrypted, notBefore), heldMs, arrive);
    const connection = getOrCreate(connections, link, () => connect(from, to));
    const atMs = Math.max(Math.max(notBefore, scheduler.now) + heldMs, leaves[link] as number);
    leaves[link] = atMs;
    scheduler.at(atMs, () => connection.write(encrypted, arrive));
  }

  return {
    effects,
    get messages() {
      return messages;
    },
    send(from, to, bytes, notBefore, arrive, kind = "") {
      messages += 1;
      const link = linkOf(from, to);
      const heldMs = heldMsOn(link, kind);
      if (heldMs !== 0) effects.add(from.hardware.index, to.hardware.index, kind);
      if (heldMs === null) return;
      const isOvertaken = heldMs > 0 && kindsOf(impaired.get(link) ?? {}) !== null;
      if (!isOvertaken) return write(from, to, bytes, notBefore, heldMs, arrive);
      const atMs = Math.max(Math.max(notBefore, scheduler.now) + heldMs, releases.get(link) ?? 0);
      releases.set(link, atMs);
      scheduler.at(atMs, () => write(from, to, bytes, atMs, 0, arrive));
    },
    disconnect(computer) {
      for (const [link, connection] of connections) {
        if (link % computers !== computer && Math.floor(link / computers) !== computer) continue;
        connection.close();
        connections.delete(link);
      }
    },
    obey(action) {
      if (action.kind === "mend") {
        parted.clear();
        impaired.clear();
      }
      if (action.kind !== "cut" && action.kind !== "impair") return;
      const impairment = action.kind === "cut" ? CUT : action.impairment;
      for (const link of action.from.flatMap((from) => action.to.map((to) => from * computers + to))) {
        if (action.kind === "cut" && action.partition) parted.add(link);
        else impaired.set(link, impairment);
        if (impairment === null) parted.delete(link);
      }
    },
  };
}
