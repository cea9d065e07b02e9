import type { Random } from "@bft/basics/random";
import type { CustomProtocol } from "@bft/core/protocols";
import type { Edit } from "../../../regression/mutants/mutant.ts";

// Changes to a one-file protocol that make no difference to whether it stalls.

// biome-ignore lint/suspicious/noExplicitAny: the wrappers pass on whatever a protocol uses
type Loose = any;
type Wrapper = (protocol: Loose) => Loose;

export interface Variant {
  readonly title: string;
  /** Of the source, for the order of leaders. */
  readonly editsOf?: (source: string) => readonly Edit[];
  readonly wrap?: (protocol: CustomProtocol) => CustomProtocol;
}

function withMembers(replica: Loose, members: Readonly<Record<string, unknown>>): Loose {
  return new Proxy(replica, {
    get(target, name: string) {
      const value = Object.hasOwn(members, name) ? members[name] : target[name];
      return typeof value === "function" ? value.bind(target) : value;
    },
    set: (target, name, value) => Reflect.set(target, name, value),
  });
}

/** Adds the messages `ping` and `pong`, which the protocol's own rules never see. */
function withSideRules(sideRulesOf: (replica: Loose) => Loose): Wrapper {
  const isSide = ({ kind }: Loose) => kind === "ping" || kind === "pong";
  return (protocol) => ({
    ...protocol,
    messages: { ...protocol.messages, ping: { beat: "number" }, pong: { beat: "number" } },
    start(replica: Loose) {
      const side = sideRulesOf(replica);
      const rules = protocol.start(replica);
      return {
        ...rules,
        accepts: (message: Loose, ...rest: unknown[]) => isSide(message) || (rules.accepts?.(message, ...rest) ?? true),
        onMessage: (message: Loose, ...rest: unknown[]) => (isSide(message) ? side : rules).onMessage?.(message, ...rest),
        advance() {
          side.advance();
          rules.advance?.();
        },
      };
    },
  });
}

function heartbeats(random: Random): Variant {
  const ms = random.pick([100, 1_000, 60_000]);
  const style = random.pick(["numbered", "equal", "answered", "watched"] as const);
  const wrap = withSideRules((replica) => {
    const pulse = replica.remember({ beat: 0 });
    return {
      onMessage({ kind, beat }: Loose, from: number) {
        if (style === "answered" && kind === "ping" && from !== replica.id) replica.tell({ kind: "pong", beat }, from);
      },
      advance() {
        if (replica.waited("heartbeat", ms, pulse.beat)) {
          pulse.beat += 1;
          replica.tell({ kind: "ping", beat: style === "equal" ? pulse.beat % 2 : pulse.beat });
        }
        // A failure detector, which only the heartbeats of the others keep from firing.
        const others = [...replica.heard({ kind: "ping" })].filter(([from]) => from !== replica.id);
        if (style === "watched") replica.waited("silence", 3 * ms, others.map(([, { beat }]) => beat).join());
      },
    };
  });
  return { title: `${style} heartbeats every ${ms} ms`, wrap };
}

function announcements(): Variant {
  const wrap = withSideRules((replica) => {
    const said = replica.remember({ announcements: 0, announced: "" });
    return {
      advance() {
        const place = `${replica.executed} ${replica.view}`;
        if (place === said.announced) return;
        Object.assign(said, { announcements: said.announcements + 7, announced: place });
        replica.tell({ kind: "ping", beat: said.announcements });
      },
    };
  });
  return { title: "a numbered side message in each view", wrap };
}

/** One short timer counts, and each timeout is a number of its ticks. */
function ticks(random: Random): Variant {
  const ms = random.pick([100, 500]);
  const [isRemembered, sends] = [random.chance(0.5), random.chance(0.5)];
  const counting: Wrapper = (protocol) => ({
    ...protocol,
    start(replica: Loose) {
      const clock = isRemembered ? replica.remember({ ticks: 0 }) : { ticks: 0 };
      let timers = new Map<string, { key: unknown; since: number }>();
      let asked = new Map(timers);
      function waited(name: string, timeoutMs: number, key: unknown): boolean {
        const known = timers.get(name);
        const timer = known !== undefined && known.key === key ? known : { key, since: clock.ticks + 1 };
        if (Number.isFinite(timeoutMs)) asked.set(name, timer);
        return (clock.ticks - timer.since) * ms >= timeoutMs;
      }
      const rules = protocol.start(withMembers(replica, { waited }));
      return {
        ...rules,
        advance() {
          while (replica.waited("tick", ms, clock.ticks)) {
            clock.ticks += 1;
            if (sends) replica.tell({ kind: "ping", beat: clock.ticks });
          }
          asked = new Map();
          rules.advance?.();
          timers = asked;
        },
      };
    },
  });
  const title = `${sends ? "sending" : "silent"} ticks of ${ms} ms, counted in ${isRemembered ? "remember()" : "a variable"}`;
  return { title, wrap: (protocol) => withSideRules(() => ({ advance() {} }))(counting(protocol)) };
}

function scaledTimeouts(random: Random): Variant {
  const factor = random.pick([0.25, 3, 16, 100, 10_000]);
  const wrap: Wrapper = (protocol) => ({
    ...protocol,
    start(replica: Loose) {
      const waited = (name: string, ms: number, key: unknown) => replica.waited(name, factor * ms, key);
      return protocol.start(withMembers(replica, { waited }));
    },
  });
  return { title: `timeouts times ${factor}`, wrap };
}

/** Each turns the number of a view into that of a turn, so that all replicas lead equally often. */
const ORDERS: Readonly<Record<string, string>> = {
  "leaders that stay for 2 views": "(turn) => Math.floor(turn / 2)",
  "leaders that stay for 8 views": "(turn) => Math.floor(turn / 8)",
  "leaders in reverse": "(turn) => 1_000_000_001 - turn",
  "leaders by hash":
    "(turn) => { const mixed = Math.imul(turn + 1, 0x9e3779b1); return Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b) >>> 16; }",
};

function otherLeaders(random: Random): Variant {
  const title = random.pick(Object.keys(ORDERS));
  const editsOf = (source: string) => {
    const [inTurn, turn] = /=> replica\.leaderAt\((.*)\);/.exec(source) ?? [];
    const [byRemainder] = /=> view % (replica\.)?replicas;/.exec(source) ?? [];
    if (inTurn !== undefined) return [{ find: inTurn, replace: `=> replica.leaderAt((${ORDERS[title]})(${turn}));` }];
    if (byRemainder !== undefined) return [{ find: byRemainder, replace: `=> (${ORDERS[title]})(view) % replica.replicas;` }];
    throw new RangeError("this protocol chooses its leaders in an unknown way");
  };
  return { title, editsOf };
}

/** A leader proposes after `blockMs`, and each timeout is `timeoutMs`. One of the two is counted in ticks of 10 ms. */
export function racingClocks(blockMs: number, timeoutMs: number, ticked: "block" | "timeouts"): Variant {
  const wrap: Wrapper = (protocol) => ({
    ...protocol,
    start(replica: Loose) {
      const clock = replica.remember({ ticks: 0, since: {} });
      function hasTicked(name: string, ms: number, key: unknown): boolean {
        if (clock.since[name]?.key !== `${key}`) clock.since = { ...clock.since, [name]: { key: `${key}`, at: clock.ticks } };
        return 10 * (clock.ticks - clock.since[name].at) >= ms;
      }
      const hasWaited = (name: string, ms: number, key: unknown) => replica.waited(name, ms, key);
      const [block, timeout] = ticked === "block" ? [hasTicked, hasWaited] : [hasWaited, hasTicked];
      const rules = protocol.start(
        withMembers(replica, {
          waited: (name: string, _ms: number, key: unknown) => timeout(name, timeoutMs, key),
          take: (options: Loose) => (block("block", blockMs, replica.view) ? replica.take(options) : null),
        }),
      );
      return {
        ...rules,
        advance() {
          while (replica.waited("tick", 10, clock.ticks)) clock.ticks += 1;
          rules.advance();
        },
      };
    },
  });
  return { title: `a block time of ${blockMs} ms, timeouts of ${timeoutMs} ms, and ticks for the ${ticked}`, wrap };
}

/** It looks at its count only when a tick fires, and does nothing before it has counted more than can be played. */
export const LONG_COUNT: Variant = {
  title: "a long count of ticks",
  wrap: (protocol: Loose) => ({
    ...protocol,
    start(replica: Loose) {
      const clock = replica.remember({ ticks: 0, isOver: false });
      const rules = protocol.start(replica);
      return {
        ...rules,
        advance() {
          while (!clock.isOver && replica.waited("tick", 10, clock.ticks)) clock.isOver = ++clock.ticks >= 50_000;
          if (clock.isOver) rules.advance();
        },
      };
    },
  }),
};

export const CHANGES = { heartbeats, announcements, ticks, scaledTimeouts, otherLeaders };
