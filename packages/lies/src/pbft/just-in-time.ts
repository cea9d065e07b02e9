import type { Random } from "@bft/basics/random";
import { getOrCreate, LatestMap, type ReplicaId, range, requestText, type SeqNum, type Signed, type View } from "@bft/core";
import { type Checkpoint, type Claimed, claimOf, makeBatch, type PrePrepare, type Request } from "@bft/core/pbft";
import { hasFired, startTimer } from "../lie.ts";
import { batchOf, type PbftBehaviour, type PbftEffects, type PbftInput, type PbftLiar, type PbftLie } from "./tools.ts";

/** How a primary delays requests for as long as it can without being replaced. */
export interface Tactics {
  /** The client whose requests the primary delays most, if any. */
  readonly victim: number | null;
  /** The reaction to a new request from any client but the victim. */
  readonly onArrival: "order it" | "wait";
  /** The reactions shortly before a backup's timer fires for a request of the victim, or of another client. */
  readonly onVictimsExpiry: Reaction;
  readonly onExpiry: Reaction;
  /** How long before that timer the primary reacts, as a fraction of the timeout. */
  readonly lead: number;
  /** The content of batches that the primary orders just to look busy. */
  readonly filler: "empty batches" | "old requests" | "waiting requests";
  /**
   * The pause between fillers, in status intervals.
   * With null, the primary orders them only when it leaves out a backup.
   */
  readonly fillsEvery: number | null;
  /**
   * If true, the primary orders a client's second request before its first one.
   * The replicas then skip the second request.
   */
  readonly ordersTooEarly: boolean;
  /** The primary orders all waiting requests once a backup has held one of them for so many timeouts. */
  readonly ordersAllAfter: number;
}

/**
 * "leave it out" sends the backup no batches until its timer has fired.
 * The backup is then behind, so it doesn't blame the primary (docs/start/guarantees.md).
 */
type Reaction = "order the request" | "order everything" | "leave it out" | "nothing";

/** Just within the backups' rule of fairness, or their limit (pbft/hardening/view-change-timer.ts), or never. */
const LAST_MOMENTS = [0.65, 3.8, Number.POSITIVE_INFINITY];
/** A backup counts the primary as idle only after two whole status intervals. */
const RAREST_FILLERS = 1.8;

function drawTactics(random: Random): Tactics {
  const hasVictim = random.chance(0.7);
  const leavesOutEachInTurn = hasVictim && random.chance(0.5);
  const reaction = (inTurn: Reaction, others: readonly Reaction[]) => (leavesOutEachInTurn ? inTurn : random.pick(others));
  const tactics = {
    victim: hasVictim ? 0 : null,
    onArrival: leavesOutEachInTurn ? "wait" : random.pick(["order it", "wait"] as const),
    onVictimsExpiry: reaction("leave it out", ["leave it out", "order the request", "nothing"]),
    onExpiry: reaction("order the request", ["order the request", "order everything", "leave it out"]),
    lead: random.pick([0.04, 0.1, 0.2]),
    filler: random.pick(["empty batches", "old requests", "waiting requests"] as const),
    fillsEvery: random.pick([null, 0.4, 0.8]),
    ordersTooEarly: random.chance(0.3),
  } as const;
  const crawls = random.chance(0.5) && ({ victim: null, onArrival: "wait", filler: "waiting requests" } as const);
  return { ...tactics, ...(crawls && { ...crawls, fillsEvery: RAREST_FILLERS }), ordersAllAfter: random.pick(LAST_MOMENTS) };
}

/**
 * Estimates when backups will give up on the primary.
 * A backup's timer restarts when any request that it has relayed is executed.
 */
export function backupTimers(timeoutMs: number) {
  /** The requests that each backup waits for, oldest first, and when its timer started. */
  const timers = new Map<ReplicaId, { readonly requests: Set<string>; since: number }>();
  return {
    relayed(backup: ReplicaId, request: string, now: number): void {
      getOrCreate(timers, backup, () => ({ requests: new Set<string>(), since: now })).requests.add(request);
    },

    served(request: string, now: number): void {
      for (const [backup, timer] of timers) {
        if (timer.requests.has(request)) timer.since = now;
        timer.requests.delete(request);
        if (timer.requests.size === 0) timers.delete(backup);
      }
    },

    /** A backup restarts its timer if the timer fires without a view change. */
    restarted(backup: ReplicaId, now: number): void {
      const timer = timers.get(backup);
      if (timer !== undefined) timer.since = now;
    },

    dueBy(time: number) {
      return [...timers].flatMap(([backup, { requests, since }]) => {
        const at = since + timeoutMs;
        const [request] = requests;
        return request === undefined || at > time ? [] : [{ backup, request, at }];
      });
    },
  };
}

/**
 * The primary of one view. It can order anything at any time, but sends only what a correct primary could also send.
 */
function steeredPrimary(liar: PbftLiar, view: View, next: number) {
  /** K in TOCS '02 §4.4. The window is 2K. */
  const interval = liar.config.checkpointInterval;
  const proposals = new LatestMap<number, Signed<PrePrepare>>(2 * interval);
  const checkpointVotes = new LatestMap<number, Set<number>>(4);
  let stable = Math.floor((next - 1) / interval) * interval;
  return {
    view,
    proposals,
    acrossCheckpoint: () => interval - ((next - 1) % interval) + 1,

    /** Does nothing if the window is full. */
    order(requests: readonly Claimed<Request>[], to: readonly ReplicaId[]): PbftEffects {
      if (next > stable + 2 * interval) return [];
      const { digest, bytes } = makeBatch(requests, liar.ports);
      const slot = { view, seq: next++ as SeqNum, digest };
      const proposal = liar.sign<PrePrepare>({ kind: "pre-prepare", ...slot }, bytes);
      proposals.set(slot.seq, proposal);
      return [...liar.send(to, proposal), ...liar.tell(liar.others, { kind: "commit", ...slot })];
    },

    onCheckpoint(checkpoint: Checkpoint, from: ReplicaId): PbftEffects {
      const votes = getOrCreate(checkpointVotes, checkpoint.seq, () => new Set<number>());
      const isFirst = votes.size === 0;
      votes.add(from);
      if (votes.size + 1 >= liar.quorums.quorum) stable = Math.max(stable, checkpoint.seq);
      return isFirst ? liar.tell(liar.others, checkpoint) : [];
    },
  };
}

const TICK = "lie: tick";
const TICKS_PER_TIMEOUT = 50;
const REQUESTS_MAX = 256;
/**
 * A primary drops the relayed copy of a known request before its lie can see it. So the liar assumes that the client
 * asks the backups after this share of the timeout.
 */
const RESEND_SHARE = 0.3;
const SIGNATURE_AND_ID_BYTES = 80;
/**
 * With endless fillers, new checkpoints would keep replacing old ones, and a replica might never finish fetching a
 * state.
 */
const FILLERS_MAX = 1000;
/**
 * A left-out backup does not get these messages. It can tell that the others make progress, but not what they execute.
 */
const NEWS: ReadonlySet<string> = new Set(["pre-prepare", "committed", "batch", "state-nodes"]);

export const justInTime: PbftLie = {
  summary: "as primary orders requests just before the backups would replace it, leaves out a backup, or looks busy",
  holds: "no client waits longer than the bound that follows from f and the timeout",
  occasion: { share: 0 },
  create: (liar) => delaying(liar, drawTactics(liar.random)),
};

export function delaying(liar: PbftLiar, tactics: Tactics): PbftBehaviour {
  const { viewChangeTimeoutMs, statusIntervalMs, faults } = liar.config;
  const tickMs = Math.max(1, Math.round(viewChangeTimeoutMs / TICKS_PER_TIMEOUT));
  let now = 0;
  let ticking = false;
  /** Null until the liar's honest replica makes its first proposal in the current view. */
  let primary: ReturnType<typeof steeredPrimary> | null = null;
  const newTimers = () => backupTimers(viewChangeTimeoutMs);
  let timers = newTimers();
  /** When the backups probably got each request that is not ordered yet, oldest first. */
  const relayedAt = new LatestMap<string, number>(REQUESTS_MAX);
  /** Requests that the liar has not ordered yet, oldest first. */
  const held = new LatestMap<string, Claimed<Request>>(REQUESTS_MAX);
  const ordered = new LatestMap<string, Claimed<Request>>(REQUESTS_MAX);
  /** When the timer of each left-out backup fires. */
  const leftOut = new Map<ReplicaId, number>();
  let nextFiller = 0;
  let fillers = 0;

  const isVictims = (name: string) => tactics.victim !== null && name.startsWith(`${tactics.victim}:`);
  const waiting = () => [...held.keys()].filter((name) => !isVictims(name));
  const present = (replicas: readonly ReplicaId[]) => replicas.filter((replica) => !leftOut.has(replica));
  const propose = (requests: readonly Claimed<Request>[]) => primary?.order(requests, present(liar.others)) ?? [];

  const replaceOwn = liar.replacing((signed, to, toAll) => {
    if (signed.kind !== "pre-prepare" || signed.message.view !== primary?.view)
      return leftOut.size > 0 && NEWS.has(signed.kind) ? liar.send(present(to), signed) : null;
    // Drop the honest proposals. If the honest replica resends one, resend the liar's own proposal instead.
    const proposal = toAll ? undefined : primary.proposals.get(signed.message.seq);
    return proposal === undefined ? [] : liar.send(present(to), proposal);
  });

  return (input, honest) => {
    for (const effect of honest) follow(effect);
    const effects = replaceOwn(input, [...honest, ...onMessage(input)]);
    const isTick = hasFired(input, TICK);
    if (isTick) now += tickMs;
    if (!isTick && ticking && input.kind !== "start") return effects;
    ticking = true;
    return [...effects, startTimer(TICK, tickMs), ...onTick()];
  };

  function follow(effect: PbftEffects[number]): void {
    if (effect.kind === "view-entered" || effect.kind === "view-change-started") {
      primary = null;
      leftOut.clear();
      timers = newTimers();
      for (const name of [...relayedAt.keys()]) relayedAt.delete(name);
      return;
    }
    const own = effect.kind === "broadcast" ? liar.own(effect) : null;
    if (own?.kind !== "pre-prepare") return;
    primary ??= steeredPrimary(liar, own.message.view, own.message.seq);
    for (const request of batchOf(own)?.requests ?? []) hold(request);
  }

  function onMessage(input: PbftInput): PbftEffects {
    if (input.kind !== "message") return [];
    const { signed, via } = input;
    if (signed.kind === "checkpoint" && via.role === "replica") return primary?.onCheckpoint(signed.message, via.id) ?? [];
    if (signed.kind !== "request" || signed.message.readOnly) return [];
    const request = claimOf(signed);
    const name = requestText(request.message);
    if (via.role === "replica" && !ordered.has(name)) timers.relayed(via.id, name, now);
    hold(request);
    const { client, previous } = request.message;
    if (tactics.ordersTooEarly && previous !== null && held.has(requestText({ client, timestamp: previous }))) {
      timers.served(name, now);
      return propose([request]);
    }
    return primary !== null && tactics.onArrival === "order it" && !isVictims(name) ? order([name]) : [];
  }

  function hold(request: Claimed<Request>): void {
    const name = requestText(request.message);
    if (held.has(name) || ordered.has(name)) return;
    held.set(name, request);
    const resentAt = now + RESEND_SHARE * viewChangeTimeoutMs;
    relayedAt.set(name, resentAt);
    for (const backup of liar.others) timers.relayed(backup, name, resentAt);
  }

  function onTick(): PbftEffects {
    if (primary === null) return [];
    for (const [backup, firesAt] of leftOut) {
      if (firesAt + 2 * tickMs > now) continue;
      leftOut.delete(backup);
      timers.restarted(backup, firesAt);
    }
    const [longestSince = now] = relayedAt.values();
    const timeoutsLeft = tactics.ordersAllAfter - (now - longestSince) / viewChangeTimeoutMs;
    if (timeoutsLeft <= 0) return orderAll();
    // A filler just before that would only give the backups a reason to complain.
    if (timeoutsLeft * viewChangeTimeoutMs < statusIntervalMs) return [];
    const reactions = timers.dueBy(now + tactics.lead * viewChangeTimeoutMs).flatMap(({ backup, request, at }) => {
      if (leftOut.has(backup)) return [];
      switch (isVictims(request) ? tactics.onVictimsExpiry : tactics.onExpiry) {
        case "order the request":
          return order([request]);
        case "order everything":
          return order([...waiting(), request]);
        case "leave it out":
          // If the liar left out more than f backups, there would be no quorum.
          if (leftOut.size >= faults) return [];
          leftOut.set(backup, at);
          // Order fillers until the other replicas have passed a checkpoint.
          // Then the left-out backup knows that it is behind.
          return Array.from({ length: primary?.acrossCheckpoint() ?? 0 }, fill).flat();
        default:
          return [];
      }
    });
    if (tactics.fillsEvery === null || now < nextFiller || fillers >= FILLERS_MAX) return reactions;
    fillers += 1;
    nextFiller = now + tactics.fillsEvery * statusIntervalMs;
    return [...reactions, ...fill()];
  }

  /** Uses as many batches as the requests need. */
  function orderAll(): PbftEffects {
    const names = [...held.keys()];
    const largest = Math.max(1, ...[...held.values()].map(({ payload }) => payload.length));
    const perBatch = Math.max(1, Math.floor(liar.config.batchBytesMax / (largest + SIGNATURE_AND_ID_BYTES)));
    for (const name of [...relayedAt.keys()]) relayedAt.delete(name);
    return range(Math.ceil(names.length / perBatch)).flatMap((i) => order(names.slice(i * perBatch, (i + 1) * perBatch)));
  }

  function fill(): PbftEffects {
    const [next] = tactics.filler === "waiting requests" ? waiting() : [];
    if (next !== undefined) return order([next]);
    const [old] = tactics.filler === "old requests" ? ordered.values() : [];
    return propose(old === undefined ? [] : [old]);
  }

  function order(names: readonly string[]): PbftEffects {
    const requests = new Set(names.flatMap((name) => held.get(name) ?? []));
    const effects = requests.size === 0 ? [] : propose([...requests]);
    if (effects.length === 0) return [];
    for (const request of requests) {
      const name = requestText(request.message);
      held.delete(name);
      relayedAt.delete(name);
      ordered.set(name, request);
      timers.served(name, now);
    }
    return effects;
  }
}
