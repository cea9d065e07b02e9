import { type Command, makeValue, type Ports, type Reply, requestText, type Value, without } from "@bft/core";
import { type Effects, hasFired } from "../../../byzantine/lie.js";
import { LatestMap } from "../../../collections.js";
import { executing, placeOf, REQUESTS_MAX, VALUES_MAX } from "./leader.js";
import { type Content, type CrashLiar, type CrashLies, clientRequest } from "./messages.js";

const TIMER = "lie: wait for another command";

/** The second half of the followers gets no snapshots, because those would contain the first half's state. */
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
    /** A message for the second half that waits until its replacement values are known. */
    let held: Content | null = null;
    let lied = false;

    /** The message for the second half: null stands for the true message, and "open" for a lie that is not known yet. */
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
      if (deceived.length === 0) return null;
      const rest = liar.send(without(to, ...second), signed);
      if (messages.isSnapshot(signed.message)) return lied ? rest : null;
      const lie = otherwise(signed);
      if (lie === null) return null;
      lied = true;
      if (lie !== "open") return [...rest, ...liar.tell(deceived, lie.message, lie.attachment)];
      held ??= signed;
      return rest;
    });

    const release = (): Effects => {
      const lie = held && otherwise(held);
      if (lie === "open") return [];
      held = null;
      return lie === null ? [] : liar.tell(second, lie.message, lie.attachment);
    };

    return (input, honest) => {
      const before = values.open;
      if (hasFired(input, TIMER)) values.giveUp();
      for (const own of liar.ownIn(honest))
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
  /** The replacements, by the place of the original value. */
  readonly #others = new LatestMap<string, Value>(VALUES_MAX);
  /** A single command that is waiting to swap places with the next value. */
  #waiting: { readonly place: string; readonly value: Value } | null = null;
  /** `command` was used early, so `instead` takes its place in the honest order. */
  #swapped: { readonly command: string; readonly instead: Command } | null = null;
  /** Commands that found no partner in time. They follow the commands of the next value. */
  #late: readonly Command[] = [];

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** The place of the value that still waits for a replacement. */
  get open(): string | null {
    return this.#waiting?.place ?? null;
  }

  note(seq: number, value: Value): void {
    const place = placeOf(seq, value.digest);
    const [waiting, swapped] = [this.#waiting, this.#swapped];
    if (value.commands.length === 0 || this.#others.has(place) || waiting?.place === place) return;
    if (swapped !== null && value.commands.some((command) => requestText(command) === swapped.command)) {
      const others = value.commands.map((command) => (requestText(command) === swapped.command ? swapped.instead : command));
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

  /** A client's new command swaps places with the waiting command. */
  offer(command: Command): void {
    const waiting = this.#waiting;
    const [instead] = waiting?.value.commands ?? [];
    if (waiting === null || instead === undefined || this.#swapped !== null || requestText(command) === requestText(instead))
      return;
    this.#replace(waiting.place, [command]);
    this.#swapped = { command: requestText(command), instead };
    this.#waiting = null;
  }

  isOpen(seq: number, digest: string): boolean {
    return this.open === placeOf(seq, digest);
  }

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
  /** Batches that the liar has executed in the honest order, but not yet in the other order. */
  const ahead: Extract<Effects[number], { readonly kind: "executed" }>[] = [];
  let rank = 0;
  let otherRank = 0;
  return {
    follow(effects: Effects): void {
      for (const effect of effects.filter((each) => each.kind === "executed")) {
        for (const request of effect.requests) ranks.set(requestText(request), rank++);
        ahead.push(effect);
      }
      const open = ahead.findIndex(({ seq, digest }) => values.isOpen(seq, digest));
      for (const { seq, digest, requests } of ahead.splice(0, open === -1 ? ahead.length : open))
        for (const command of values.insteadOf(seq, digest)?.commands ?? requests) {
          const results = execute(command, seq);
          if (results !== null) others.set(requestText(command), { rank: otherRank++, seq, results });
        }
    },
    hasExecuted: (request: Command) => ranks.has(requestText(request)),
    /** Each client gets the reply from the order in which its request comes earlier. */
    favour(reply: Reply): Reply {
      const { rank: other, ...answer } = others.get(requestText(reply)) ?? { rank: Number.POSITIVE_INFINITY };
      return other < (ranks.get(requestText(reply)) ?? 0) ? { ...reply, ...answer } : reply;
    },
  };
}
