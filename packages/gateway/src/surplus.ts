import type { Socket } from "node:net";

/** Each of these connections costs a file descriptor and a timer, but keeps none of its data. */
const SURPLUS_MAX = 1024;
const PATIENCE_MS = 10_000;
/** More than the largest request. */
const DISCARDED_BYTES_MAX = 1 << 20;

/** The refusal for a connection whose first bytes are given, or null if it has sent none. */
type Refusal = (beginning: Buffer | null) => string;

/**
 * The connections beyond a port's limit. Each gets a refusal, and stays open until its program has read that: closing
 * a socket with unread data would reset the connection, and the program would see only the reset.
 */
export class SurplusConnections {
  readonly #refusal: Refusal;
  readonly #when: "at-once" | "after-request";
  readonly #max: number;
  /** Ends each connection, the oldest first. */
  readonly #ends = new Set<() => void>();

  /** @param when HTTP clients take an answer before their request for a broken connection */
  constructor(refusal: Refusal, when: "at-once" | "after-request", max = SURPLUS_MAX) {
    this.#refusal = refusal;
    this.#when = when;
    this.#max = max;
  }

  refuse(socket: Socket): void {
    const answer = (beginning: Buffer | null) => {
      if (socket.writable) socket.end(this.#refusal(beginning));
    };
    const end = () => {
      this.#ends.delete(end);
      clearTimeout(timer);
      answer(null);
      // The system has taken so short an answer at once.
      socket.destroy();
    };
    const timer = setTimeout(end, PATIENCE_MS).unref();
    const [endOldest] = this.#ends;
    if (this.#ends.size >= this.#max) endOldest?.();
    this.#ends.add(end);
    for (const event of ["end", "error", "close"]) socket.on(event, end);
    socket.on("data", (bytes: Buffer) => (socket.bytesRead > DISCARDED_BYTES_MAX ? end() : answer(bytes)));
    if (this.#when === "at-once") answer(null);
  }

  close(): void {
    for (const end of this.#ends) end();
  }
}
