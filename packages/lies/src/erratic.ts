import { type Effect, loadAsAttachment, type MessageBase, type Signed } from "@bft/core";
import { EXCESS } from "./excess.ts";
import { type Behaviour, type Effects, inGroup, isMessage, type Liar, type Lie, startTimer } from "./lie.ts";

// These lies tell the truth, but vary their delay by a rhythm that the seed draws. A constant delay looks like a slow
// link. A rhythm aims at whatever adapts to the latency: a client's window, or its choice of the replicas that reply.

/** Of `period` messages in a row, the first `slow` ones wait for a share of the view timeout. */
export interface Rhythm {
  readonly period: number;
  readonly slow: number;
  readonly timeoutShare: number;
}

/** The messages that an erratic liar delays. */
export type Delayed = "proposals" | "votes" | "replies";

const RHYTHMS = {
  /** The longest period is that of a client's choice of repliers (core/src/runtime/replication/client-request.ts). */
  periods: [2, 4, 8, 32, 132],
  slowShares: [0.5, 0.75, 0.97],
  /** With the defaults of `bft up`: unnoticed, late for a client's window, just before its resend, and after that. */
  timeoutShares: [0.03, 0.17, 0.3, 0.6, 0.9],
} as const;

/** Further messages leave at once. */
const HELD_STEPS_MAX = 1024;

const FALSE_LOADS = [
  { clients: 1, othersBytes: 0 },
  { clients: 10_000, othersBytes: 1 << 25 },
];

const drawing = (what: Delayed) => (liar: Liar) => {
  const { random } = liar;
  const period = random.pick(RHYTHMS.periods);
  const slow = Math.floor(period * random.pick(RHYTHMS.slowShares));
  const delay = erratic(liar, what, { period, slow, timeoutShare: random.pick(RHYTHMS.timeoutShares) });
  const load = loadAsAttachment(random.pick(FALSE_LOADS));
  return (...step: Parameters<Behaviour>) => delay(...step).map((effect) => withLoad(effect, load));
};

export const ERRATIC: readonly Lie[] = inGroup(
  EXCESS,
  {
    "erratic-proposals": {
      summary: "as leader sends some proposals at once and others late, and misreports the number of active clients",
      holds: "a client keeps its share of open requests, so its backlog takes about as long as without pacing",
      occasion: { seat: 0, onlyLeaders: true },
      create: drawing("proposals"),
    },
    "erratic-votes": {
      summary: "sends some votes at once and others late, and misreports the number of active clients",
      holds: "the other replicas are a quorum, so requests wait for the liar only while it leads",
      create: drawing("votes"),
    },
    "erratic-replies": {
      summary: "sends some replies at once and others late, and misreports the number of active clients",
      holds: "a client asks f more replicas for a reply than it needs, so it never waits for the liar",
      create: drawing("replies"),
    },
  },
  { share: 0 },
);

/** Each step with new messages of this sort is one beat. A resent message has the delay of the latest beat. */
export function erratic(liar: Liar, what: Delayed, { period, slow, timeoutShare }: Rhythm): Behaviour {
  const held = new Map<string, Effects>();
  let beats = 0;
  let timers = 0;
  const isDelayed = (effect: Effect<MessageBase>) => {
    const signed = liar.own(effect);
    return signed !== null && sortOf(effect, signed) === what;
  };
  return (input, honest) => {
    if (input.kind === "start") held.clear();
    const due = input.kind === "timer-fired" ? (held.get(input.timer) ?? []) : [];
    if (input.kind === "timer-fired") held.delete(input.timer);
    const delayed = honest.filter(isDelayed);
    // Some protocols send their votes only to the leader, so every vote counts as new.
    if (delayed.some(({ kind }) => kind !== "send" || what === "votes")) beats += 1;
    const isSlow = (beats + period - 1) % period < slow;
    if (delayed.length === 0 || !isSlow || held.size >= HELD_STEPS_MAX) return [...due, ...honest];
    const timer = `lie: erratic ${timers++}`;
    held.set(timer, delayed);
    const wait = startTimer(timer, timeoutShare * liar.config.viewChangeTimeoutMs);
    return [...due, ...honest.filter((effect) => !isMessage(effect) || !delayed.includes(effect)), wait];
  };
}

function sortOf({ kind }: Effect<MessageBase>, { message, attachment }: Signed): Delayed | null {
  if (kind === "reply") return "replies";
  const { batches = [] } = message as { readonly batches?: readonly unknown[] };
  if (attachment !== null || batches.length > 0) return "proposals";
  return message.kind === "status" || message.kind === "request" ? null : "votes";
}

function withLoad(effect: Effect<MessageBase>, attachment: Uint8Array): Effect<MessageBase> {
  const hasLoad = effect.kind === "reply" && effect.signed.attachment !== null;
  return hasLoad ? { ...effect, signed: { ...effect.signed, attachment } } : effect;
}
