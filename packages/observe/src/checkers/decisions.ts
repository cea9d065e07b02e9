import { getOrCreate } from "@bft/core";
import { type Checker, checkerOf, type EventOf } from "./checker.ts";

/** Shows the beginnings of two values, and enough of them to see where they differ. */
function apart(one: string, other: string): readonly [string, string] {
  const common = [...one].findIndex((letter, index) => letter !== other[index]);
  const length = Math.max(12, (common < 0 ? one.length : common) + 4);
  const cut = (value: string) => (value.length > length ? `${value.slice(0, length)}…` : value);
  return [cut(one), cut(other)];
}

/**
 * Correct replicas decide the same value at each height.
 * Executed requests don't show that: two different blocks can have the same requests, or none.
 */
export function sameDecisions(): Checker {
  const firsts = new Map<number, { readonly event: EventOf<"decided">; readonly round: string }>();
  const rounds = new Map<number, EventOf<"round-entered">>();
  const roundOf = ({ replica, height }: EventOf<"decided">) => {
    const entered = rounds.get(replica);
    return entered?.height === height ? ` in round ${entered.round}` : "";
  };
  return checkerOf("agreement", {
    "round-entered": (event) => void rounds.set(event.replica, event),
    decided(event) {
      const { replica, height, value } = event;
      const { event: first, round } = getOrCreate(firsts, height, () => ({ event, round: roundOf(event) }));
      if (first.value === value) return null;
      const [now, before] = apart(value, first.value);
      const earlier = `replica ${first.replica} had decided ${before}${round} at ${Math.round(first.at)} ms`;
      const what = `a fork at height ${height}: replica ${replica} decided ${now}${roundOf(event)}, but ${earlier}.`;
      return { what, replicas: [first.replica, replica], seq: null, height };
    },
  });
}

/** An application that trusts its engine would apply a block twice. bft itself skips the requests the second time. */
export function deliveredOnce(): Checker {
  const latest = new Map<string, number>();
  const starts = new Map<number, number>();
  return checkerOf("delivered-once", {
    started: ({ replica, at }) => void starts.set(replica, at),
    decided({ replica, height, at, again }) {
      const before = latest.get(`${replica} ${height}`) ?? at;
      latest.set(`${replica} ${height}`, at);
      if (again !== true) return null;
      const restart = (starts.get(replica) ?? 0) > before ? " It was restarted in between, with the block on its disk." : "";
      const times = `at ${Math.round(before)} ms, and again at ${Math.round(at)} ms`;
      const what = `replica ${replica} delivered a block for height ${height} twice: ${times}.${restart}`;
      return { what, replicas: [replica], seq: null, height };
    },
  });
}

/** A correct replica votes for one value in each phase of a round. Without that, two quorums can differ. */
export function singleVotes(): Checker {
  const firsts = new Map<string, EventOf<"voted">>();
  const starts = new Map<number, number>();
  return checkerOf("equivocation", {
    started: ({ replica, at }) => void starts.set(replica, at),
    voted(event) {
      const { replica, height, round, phase, value } = event;
      const first = getOrCreate(firsts, `${replica} ${height} ${round} ${phase}`, () => event);
      if (first.value === value) return null;
      const [before, now] = apart(first.value, value);
      const restart = (starts.get(replica) ?? 0) > first.at ? " It was restarted in between." : "";
      const votes = `a ${phase} for ${before} at ${Math.round(first.at)} ms, and now one for ${now}`;
      const what = `replica ${replica} is correct, but voted twice in round ${round} of height ${height}: it sent ${votes}.${restart}`;
      return { what, replicas: [replica], seq: null, height };
    },
  });
}
