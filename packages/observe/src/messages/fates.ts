import { EVERY_KIND } from "@bft/basics/faults";
import { getOrCreate, LatestMap, type ProtocolWords, replicaIn, type Statement, type TraceEvent } from "@bft/core";
import { isDroppedBy, type LinksOfReplica, linksAfter, NO_LINK_FAULTS } from "./links.ts";
import { isTooLate } from "./reading.ts";

// A trace tells of a message twice: its sender writes `sent`, and its receiver writes `took` or `dropped`. A real
// network writes nothing about what it loses. This file pairs those events, and decides what has become of a message.
// Charts word its result. Accounts (account/post.ts) add fates, and `bft explain` and the board have their own.
//
// A message keeps its id if it is sent again or passed on, so each way over one link is a *copy*. An arrival belongs to
// the oldest copy that is still under way on its link. A copy counts as lost only if the simulator says so, or if its
// link or its receiver certainly couldn't take it. Any other copy without an arrival stays "unknown".

type EventOf<Kind> = Extract<TraceEvent, { kind: Kind }>;

/** Why a copy can't arrive: its link drops everything, its link drops that kind, or its receiver is down. */
export type Obstacle = "cut" | "kind" | "down";

/** One way of a message over one link. The reader changes it as later events tell more. */
export interface MessageCopy {
  readonly id: string;
  /** Such as `replica 2` or `client 0`. The sender is null if a drop in a trace of an earlier release doesn't tell. */
  readonly from: string | null;
  readonly to: string;
  /** Null if the trace lacks the sending. Clients record none, and a killed replica loses the end of its trace. */
  readonly sentAt: number | null;
  readonly arrivedAt: number | null;
  readonly fate: "unknown" | "taken" | "dropped" | "lost";
  /** The receiver's reason for a drop, or the cause of a loss. For an unknown fate, it can name a faulty link. */
  readonly because: string | null;
  /** What was in its way when it was sent. */
  readonly obstacle: Obstacle | null;
  /** True once the receiver's machine has got it. The machine can still drop it. */
  readonly wasRead: boolean;
  /**
   * A link can keep a message while its receiver is down. The copy that arrives after the restart names the lost one.
   */
  readonly continues?: MessageCopy;
}

type Copy = { -readonly [Field in keyof MessageCopy]: MessageCopy[Field] };

const MESSAGES_MAX = 1 << 14;
/** A replica can send one message again and again to a receiver that never answers. */
const COPIES_MAX = 1 << 9;
/** A replica that takes a message and then finds it needless does both within this time. */
const ONE_STEP_MS = 5;
const NONE: readonly never[] = [];

/** Follows each copy of each message, in bounded memory. */
export class FateReader {
  readonly #words: ProtocolWords;
  /** By id, the copies that can still arrive, or be reported as lost. */
  readonly #open = new LatestMap<string, Copy[]>(MESSAGES_MAX, MESSAGES_MAX / 2);
  /** The copy that each replica's machine is handling. */
  readonly #inHand = new Map<number, Copy>();
  readonly #links = new Map<number, LinksOfReplica>();
  readonly #down = new Set<number>();

  constructor(words: ProtocolWords) {
    this.#words = words;
  }

  linksOf(replica: number): LinksOfReplica {
    return this.#links.get(replica) ?? NO_LINK_FAULTS;
  }

  /** Call this where events are missing. */
  forgetMessages(): void {
    this.#open.clear();
    this.#inHand.clear();
  }

  /** Returns the copies that the event is about. A sending has one for each receiver, in the order of `to`. */
  observe(event: TraceEvent): readonly MessageCopy[] {
    switch (event.kind) {
      case "sent":
      case "relayed":
        // The replica has acted on the message in its hand, so a later drop is about another copy.
        if (event.kind === "sent" && event.statement.kind !== "other") this.#inHand.delete(event.replica);
        return event.to.map((to) => this.#keepOpen(this.#sentCopy(event, to)));
      case "replied":
        return [this.#keepOpen(newCopy(event.id, `replica ${event.replica}`, `client ${event.client}`, event.at))];
      case "took":
        return [this.#onTook(event)];
      case "dropped":
        return event.id === null ? NONE : [this.#onDropped(event, event.id)];
      case "delivered":
        // At a replica, `took` or `dropped` follows.
        if (replicaIn(event.to) !== null) return NONE;
        return [Object.assign(this.#arriving(event.id, event.from, event.to), { arrivedAt: event.at, fate: "taken" })];
      case "lost":
        return this.#onLost(event);
      default:
        this.#noteStanding(event);
        return NONE;
    }
  }

  #noteStanding(event: TraceEvent): void {
    if (event.kind === "link-fault" || event.kind === "started")
      this.#links.set(event.replica, linksAfter(this.linksOf(event.replica), event));
    if (event.kind === "crashed" || event.kind === "broke") this.#down.add(event.replica);
    // The beginning of a trace can be missing, and with it the start.
    if (event.kind === "started" || event.kind === "executed" || event.kind === "view-entered") this.#down.delete(event.replica);
  }

  #sentCopy(event: EventOf<"sent" | "relayed">, to: number): Copy {
    const copy = newCopy(event.id, `replica ${event.replica}`, `replica ${to}`, event.at);
    const link = this.linksOf(event.replica).get(to);
    const lost = (obstacle: Obstacle, because: string) => Object.assign(copy, { fate: "lost", obstacle, because });
    if (link?.drops.includes(EVERY_KIND))
      return lost("cut", link.fault === "cut" ? "its link is cut" : "its link drops everything");
    const statement: Statement = event.kind === "sent" ? event.statement : { kind: "other", message: event.message };
    if (isDroppedBy(link?.drops, statement, this.#words)) return lost("kind", "its link drops this kind of message");
    if (this.#down.has(to)) return lost("down", `${copy.to} is down`);
    if (link !== undefined) copy.because = `its link has faults (${link.fault})`;
    return copy;
  }

  #onTook({ id, at, replica, via }: EventOf<"took">): Copy {
    const copy = Object.assign(this.#arriving(id, via, `replica ${replica}`), { arrivedAt: at, fate: "taken", wasRead: true });
    this.#inHand.set(replica, copy);
    return copy;
  }

  #onDropped(event: EventOf<"dropped">, id: string): Copy {
    const { at, replica, via, isUnread, reason } = event;
    const latest = this.#inHand.get(replica);
    const inHand = latest?.id === id && isUnread !== true ? latest : undefined;
    const copy =
      via === undefined ? this.#likelyDropped(event, id, inHand) : (inHand ?? this.#arriving(id, via, `replica ${replica}`));
    if (copy === inHand) this.#inHand.delete(replica);
    return Object.assign(copy, { arrivedAt: copy.arrivedAt ?? at, fate: "dropped", because: reason });
  }

  /**
   * Before release 0.13.0, a drop named neither its link, nor whether the machine had got the message. A copy that is
   * chosen here stays open, so that a later `took` can correct the choice.
   */
  #likelyDropped({ at, replica, reason }: EventOf<"dropped">, id: string, inHand: Copy | undefined): Copy {
    if (inHand !== undefined && !isTooLate(reason)) return inHand;
    const to = `replica ${replica}`;
    const underWay = this.#open.get(id)?.find((each) => each.to === to && each.fate === "unknown");
    const isSameStep = inHand !== undefined && at - (inHand.arrivedAt ?? at) < ONE_STEP_MS;
    return underWay ?? (isSameStep ? inHand : newCopy(id, null, to, null));
  }

  #onLost({ id, from, to, because }: EventOf<"lost">): readonly Copy[] {
    const copy = this.#close(id, (each) => each.from === from && each.to === to);
    return copy === undefined ? NONE : [Object.assign(copy, { fate: "lost", because })];
  }

  /** The copy that arrives over this link now. Nothing crosses a link that drops it. */
  #arriving(id: string, from: string, to: string): Copy {
    const isOnLink = (copy: Copy) => copy.from === from && copy.to === to;
    const underWay = this.#close(id, (copy) => isOnLink(copy) && copy.obstacle === null);
    if (underWay !== undefined) return Object.assign(underWay, { because: null });
    const kept = this.#close(id, (copy) => isOnLink(copy) && copy.obstacle === "down");
    return kept === undefined ? newCopy(id, from, to, null) : { ...newCopy(id, from, to, kept.sentAt), continues: kept };
  }

  #keepOpen(copy: Copy): Copy {
    const copies = getOrCreate(this.#open, copy.id, (): Copy[] => []);
    if (copies.push(copy) > COPIES_MAX) copies.splice(0, COPIES_MAX / 2);
    return copy;
  }

  /** Takes the oldest such copy out of the open ones. */
  #close(id: string, isWanted: (copy: Copy) => boolean): Copy | undefined {
    const copies = this.#open.get(id) ?? [];
    const index = copies.findIndex(isWanted);
    if (index < 0) return undefined;
    if (copies.length === 1) this.#open.delete(id);
    return copies.splice(index, 1)[0];
  }
}

function newCopy(id: string, from: string | null, to: string, sentAt: number | null): Copy {
  return { id, from, to, sentAt, arrivedAt: null, fate: "unknown", because: null, obstacle: null, wasRead: false };
}
