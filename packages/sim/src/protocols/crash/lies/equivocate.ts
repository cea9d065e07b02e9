import { type Command, makeValue, type Ports, type Reply, type Value } from "@bft/core";
import { LatestMap } from "../../../collections.js";
import { executing, nameOf, placeOf, REQUESTS_MAX, VALUES_MAX } from "./leader.js";
import { type Content, type CrashEffect, type CrashLiar, type CrashLies, clientRequest } from "./messages.js";

const TIMER = "lie: wait for another command";

/** Each half of the followers forms a majority with the liar. The second half gets no snapshots, which would contain the first half's state. */
export const equivocate: CrashLies[string] = {
  summary:
    "as leader orders commands one way for half of the others and another way for the rest, and tells each client that it came first",
  holds:
    "agreement: each half forms a majority with the liar and executes its own order; in PBFT two quorums share a correct replica, which votes once",
  create(liar) {
    const { messages } = liar;
    const values = new OtherValues(liar.ports);
    const results = otherResults(liar, values);
    const [, second] = liar.halves;
    /** Holds a message for the second half until the replacement values are known. */
    let held: Content | null = null;
    let lied = false;

    /** Returns the message for the second half. Null means that this half gets the true message, and "open" that the lie is not known yet. */
    const otherwise = (content: Content): Content | "open" | null => {
      let isOpen = false;
      const lie = liar.replaceValues(content, (value, seq) => {
        isOpen ||= values.isOpen(seq, value.digest);
        return values.insteadOf(seq, value.digest) ?? value;
      });
      return isOpen ? "open" : lie;
    };

    const splitHalves = liar.replacing((signed, to) => {
      const deceived = to.filter((id) => second.includes(id));
      const others = to.filter((id) => !second.includes(id));
      if (deceived.length === 0) return null;
      const rest = liar.send(others, signed);
      if (messages.isSnapshot(signed.message)) return lied ? rest : null;
      const lie = otherwise(signed);
      if (lie === null) return null;
      lied = true;
      if (lie !== "open") return [...rest, ...liar.send(deceived, liar.sign(lie.message, lie.attachment))];
      held ??= signed;
      return rest;
    });

    const release = (): readonly CrashEffect[] => {
      const lie = held === null ? null : otherwise(held);
      if (lie === "open") return [];
      held = null;
      return lie === null ? [] : liar.send(second, liar.sign(lie.message, lie.attachment));
    };

    return (input, honest) => {
      const before = values.open;
      if (input.kind === "timer-fired" && input.timer === TIMER) values.giveUp();
      for (const own of honest.flatMap((effect) => liar.own(effect) ?? []))
        if (messages.isLeaders(own.message))
          liar.replaceValues(own, (value, seq) => {
            values.note(seq, value);
            return value;
          });
      results.follow(honest);
      const command = clientRequest(input);
      if (command !== null && !results.hasExecuted(command)) values.offer(command);
      const effects = splitHalves(input, liar.changeReplies(honest, results.favour));
      const first = release();
      const isWaiting = values.open !== null && values.open !== before;
      const delayMs = liar.config.viewChangeTimeoutMs;
      return [...first, ...effects, ...(isWaiting ? [{ kind: "start-timer", timer: TIMER, delayMs } as const] : [])];
    };
  },
};

/** Swaps neighbouring commands. The new order contains only real client commands, each of them once. */
export class OtherValues {
  readonly #ports: Ports;
  /** The replacement values, by the place of the original value. */
  readonly #others = new LatestMap<string, Value>(VALUES_MAX);
  /** A single command that is waiting to swap places with the next value. */
  #waiting: { readonly place: string; readonly value: Value } | null = null;
  /** Two commands that swap places. `command` was used early, so `instead` takes its place in the honest order. */
  #swapped: { readonly command: string; readonly instead: Command } | null = null;
  /** Commands that could not be swapped in time. In the second half's order, they come after the next value's commands. */
  #late: readonly Command[] = [];

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** The sequence number and digest of the value that still waits for a replacement, or null. */
  get open(): string | null {
    return this.#waiting?.place ?? null;
  }

  /** Learns the honest value at `seq`, and finds a replacement if possible. A no-op is never replaced. */
  note(seq: number, value: Value): void {
    const place = placeOf(seq, value.digest);
    const [waiting, swapped] = [this.#waiting, this.#swapped];
    if (value.commands.length === 0 || this.#others.has(place) || waiting?.place === place) return;
    if (swapped !== null && value.commands.some((command) => nameOf(command) === swapped.command)) {
      const others = value.commands.map((command) => (nameOf(command) === swapped.command ? swapped.instead : command));
      this.#replace(place, others);
      this.#swapped = null;
    } else if (waiting !== null) {
      this.#others.set(waiting.place, value);
      this.#others.set(place, waiting.value);
      this.#waiting = null;
    } else if (value.commands.length > 1 || this.#late.length > 0) {
      this.#replace(place, [...value.commands.toReversed(), ...this.#late]);
      this.#late = [];
    } else this.#waiting = { place, value };
  }

  /** Puts the client's new command in the place of the waiting command. Later, the waiting command takes the new command's place. */
  offer(command: Command): void {
    const waiting = this.#waiting;
    const [instead] = waiting?.value.commands ?? [];
    if (waiting === null || instead === undefined || this.#swapped !== null || nameOf(command) === nameOf(instead)) return;
    this.#replace(waiting.place, [command]);
    this.#swapped = { command: nameOf(command), instead };
    this.#waiting = null;
  }

  isOpen(seq: number, digest: string): boolean {
    return this.open === placeOf(seq, digest);
  }

  /** Returns null if the value does not change. */
  insteadOf(seq: number, digest: string): Value | null {
    return this.#others.get(placeOf(seq, digest)) ?? null;
  }

  /** Leaves the open place empty, because no other command arrived in time. */
  giveUp(): void {
    if (this.#waiting === null) return;
    this.#replace(this.#waiting.place, []);
    this.#late = this.#waiting.value.commands;
    this.#waiting = null;
  }

  #replace(place: string, commands: readonly Command[]): void {
    this.#others.set(place, makeValue(commands, this.#ports));
  }
}

function otherResults(liar: CrashLiar, values: OtherValues) {
  const execute = executing(liar);
  /** The position of each request in the honest replica's order. */
  const ranks = new LatestMap<string, number>(REQUESTS_MAX);
  const others = new LatestMap<string, { readonly rank: number } & Pick<Reply, "seq" | "results">>(REQUESTS_MAX);
  /** Batches that the honest replica has already executed. They still have to be executed in the other order. */
  const ahead: Extract<CrashEffect, { readonly kind: "executed" }>[] = [];
  let rank = 0;
  let otherRank = 0;
  return {
    follow(effects: readonly CrashEffect[]): void {
      for (const effect of effects) {
        if (effect.kind !== "executed") continue;
        for (const request of effect.requests) ranks.set(nameOf(request), rank++);
        ahead.push(effect);
      }
      const open = ahead.findIndex(({ seq, digest }) => values.isOpen(seq, digest));
      for (const { seq, digest, requests } of ahead.splice(0, open === -1 ? ahead.length : open))
        for (const command of values.insteadOf(seq, digest)?.commands ?? requests) {
          const results = execute(command, seq);
          if (results !== null) others.set(nameOf(command), { rank: otherRank++, seq, results });
        }
    },
    hasExecuted: (request: Command) => ranks.has(nameOf(request)),
    /** Returns the reply from the order in which the request comes earlier, so each client believes that it came first. */
    favour(reply: Reply): Reply {
      const { rank: other, ...answer } = others.get(nameOf(reply)) ?? { rank: Number.POSITIVE_INFINITY };
      return other < (ranks.get(nameOf(reply)) ?? 0) ? { ...reply, ...answer } : reply;
    },
  };
}
