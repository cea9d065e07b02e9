import { range, requestText } from "@bft/core";
import { claimOf, makeBatch } from "@bft/core/pbft";
import type { Lie } from "@bft/lies";

const TICK_MS = 25;
/** Each execution restarts the backups' timer of 1.5 s. */
const STEP_MS = 1_100;
const HALF_BATCH_BYTES = 132_000;
const WINDOW = 256;

/**
 * A primary of PBFT that proposes each request at once, but behind a gate: a number whose batch it holds back. It opens
 * one gate now and then, and each gate after `holdMs`. With "header", the gate's pre-prepare leaves at once, without its
 * batch. With "padding", it leaves late, and copies of an old request make its batch half full.
 */
export const gating =
  (trick: "header" | "padding", holdMs: number): Lie["create"] =>
  (liar) => {
    const seen = new Set<string>();
    const [fresh, gates] = [[], []];
    let [now, openedAt, paddedAt, stable] = [0, 0, 0, 0];
    let [next, old, isTicking, isDeposed] = [null, null, false, false];
    const propose = (seq, { digest }, bytes) => liar.tell(liar.others, { kind: "pre-prepare", view: 0, seq, digest }, bytes);

    function order(request) {
      old ??= request;
      const [gate, own] = [makeBatch([old], liar.ports), makeBatch([request], liar.ports)];
      const seq = next;
      next += 2;
      gates.push({ seq, gate, at: now });
      return [...(trick === "header" ? propose(seq, gate, null) : []), ...propose(seq + 1, own, own.bytes)];
    }

    function open({ seq, gate }) {
      openedAt = now;
      if (trick === "header") return liar.tell(liar.others, { kind: "batch", seq, digest: gate.digest }, gate.bytes);
      const copies = now - paddedAt < 400 ? 0 : Math.min(513, Math.ceil(HALF_BATCH_BYTES / old.payload.length));
      if (copies > 0) paddedAt = now;
      const padded = makeBatch(Array(copies).fill(old), liar.ports);
      return propose(seq, padded, padded.bytes);
    }

    function tick() {
      now += TICK_MS;
      const room = next === null ? 0 : Math.floor((stable + WINDOW - next + 1) / 2);
      const effects = fresh.splice(0, Math.max(0, room)).flatMap(order);
      const overdue = gates.filter(({ at }) => now - at >= holdMs).length;
      const isTime = gates.length > 0 && now - Math.max(openedAt, gates[0].at) >= STEP_MS;
      return [...effects, ...range(overdue || Number(isTime)).flatMap(() => open(gates.shift()))];
    }

    return (input, honest) => {
      isDeposed ||= honest.some(({ kind, view }) => kind === "view-entered" && view > 0);
      if (isDeposed) return honest;
      next ??= honest.map((effect) => liar.own(effect)).find((own) => own?.kind === "pre-prepare")?.message.seq ?? null;
      const kept = honest.filter((effect) => !["pre-prepare", "batch"].includes(liar.own(effect)?.kind));
      const { signed } = input;
      if (signed?.kind === "checkpoint") stable = Math.max(stable, signed.message.seq);
      if (signed?.kind === "request" && !seen.has(requestText(signed.message))) {
        seen.add(requestText(signed.message));
        fresh.push(claimOf(signed));
      }
      const isTick = input.timer === "lie: gate";
      if (isTicking && !isTick) return kept;
      isTicking = true;
      return [...kept, { kind: "start-timer", timer: "lie: gate", delayMs: TICK_MS }, ...tick()];
    };
  };
