import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { type Plan, parseTranscript } from "@bft/sim";
import { expect } from "chai";

export interface Habits {
  readonly msIn?: (view: number) => number;
  /** If true, no memory comes twice. */
  readonly counts?: boolean;
  /** If true, each new `hint` of replica 3 restarts the timer. */
  readonly trusts?: boolean;
  /** From this view on, the replicas execute what they have. */
  readonly decidesIn?: number;
  /** They also do so once they have been busy for so long. */
  readonly decidesAfterMs?: number;
  /** Or once they have counted so many ticks of 10 ms. */
  readonly decidesAfterTicks?: number;
  readonly tickMs?: number;
  /** At every so many ticks, they send a message that they have sent before. */
  readonly resendsAfter?: number;
  /** A second timer of this length runs for ever, and does nothing. */
  readonly idleMs?: number;
  /** A view ends after so many firings of its timer. */
  readonly ticksInView?: number;
  /** Or once they have counted so many ticks in `remember()`. Each tick sends its number. */
  readonly decidesAfterBeats?: number;
  /** They go on to the next view if they hear no beat for so long. */
  readonly suspectsAfterMs?: number;
  /** If true, replicas 0 and 1 answer each other's numbered messages for ever. */
  readonly echoes?: boolean;
  /** If true, nobody says that it has entered a view. */
  readonly isSilent?: boolean;
  /** If true, replica 3 leads all views. */
  readonly isLedByLiar?: boolean;
  /** In this view, they stop for good. */
  readonly restsIn?: number;
}

/** Its replicas go from view to view, and one tells another so. */
function turning(habits: Habits): CustomProtocol {
  const { msIn = () => 1_000, counts = false, trusts = false, decidesIn = Number.POSITIVE_INFINITY, decidesAfterMs } = habits;
  return {
    tolerates: "lies",
    clientsAsk: "all",
    messages: { next: { view: "number" }, hint: { view: "number" }, beat: { count: "number" } },
    certificates: {},
    start(replica) {
      const my = replica.remember({ view: 0, sum: 0 });
      let [ticks, idled, waits] = [0, 0, 0];
      function hasTicked(count: number): boolean {
        const { tickMs = 10, resendsAfter, idleMs } = habits;
        while (idleMs && replica.waited("idle", idleMs, idled)) idled += 1;
        while (replica.waited("tick", tickMs, ticks)) {
          ticks += 1;
          if (resendsAfter && ticks % resendsAfter === 0) replica.tell({ kind: "next", view: (ticks / resendsAfter) % 2 });
        }
        return ticks >= count;
      }
      const pulse = habits.decidesAfterBeats === undefined ? null : replica.remember({ beats: 0 });
      function hasBeaten(): boolean {
        if (pulse === null) return false;
        const { tickMs = 10, suspectsAfterMs, decidesAfterBeats = 0 } = habits;
        if (replica.waited("beat", tickMs, pulse.beats)) replica.tell({ kind: "beat", count: ++pulse.beats });
        const latest = replica.heard({ kind: "beat" }).get((replica.id + 1) % 3)?.["count"];
        if (suspectsAfterMs && replica.waited("silence", suspectsAfterMs, `${my.view} ${latest}`)) my.view += 1;
        return pulse.beats >= decidesAfterBeats;
      }
      let hasCalled = false;
      return {
        onMessage(message, from) {
          if (habits.echoes && message.kind === "beat") replica.tell({ kind: "beat", count: message["count"] + 1 }, from);
        },
        advance() {
          if (habits.echoes && replica.id === 0 && !hasCalled) replica.tell({ kind: "beat", count: 0 }, 1);
          hasCalled = true;
          replica.view = my.view;
          if (habits.isLedByLiar) replica.leader = 3;
          if (!replica.isBusy) return;
          const isLate = hasBeaten() || (decidesAfterMs !== undefined && replica.waited("patience", decidesAfterMs, 0));
          const batch =
            my.view >= decidesIn || isLate || (habits.decidesAfterTicks && hasTicked(habits.decidesAfterTicks))
              ? replica.take()
              : null;
          if (batch !== null) return replica.execute(batch);
          const hint = trusts && replica.heard({ kind: "hint" }).get(3)?.["view"];
          const hasWaited = () => replica.waited("view", msIn(my.view), `${my.view} ${hint} ${waits}`);
          if (my.view === habits.restsIn || !hasWaited()) return;
          waits += 1;
          if (waits % (habits.ticksInView ?? 1) !== 0) return void hasWaited();
          Object.assign(my, { view: my.view + 1, sum: counts ? my.sum + 1_000 : 0 });
          // One voice is enough, and keeps the test quick.
          if (replica.id === 0 && !habits.isSilent) replica.tell({ kind: "next", view: my.view }, 1);
        },
      };
    },
  };
}

let protocols = 0;

export function planWith(habits: Habits, moves = "", settings = "", deadline = ""): Plan {
  const name = `./turning-${protocols++}.js`;
  addProtocol(name, turning(habits));
  const parsed = parseTranscript(`protocol: ${name}
liars: 3 silent
${settings}
script:
  0 ms  client 0 submits "set x a"
  5 ms  end of faults; 0, 1, 2 must finish${deadline}; clients are idle
${moves}
expect: liveness violated`);
  return parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error);
}
