import { CLIENTS_TURN_MS, getOrCreate } from "@bft/core";
import { Queue } from "./computer.ts";

/** A client's message: about how much time it needs, and a function that hands it to the replica's computer. */
type Unread = Readonly<{ us: number; read: (onHandled: () => void) => void }>;

/**
 * As in a real replica (net/src/client-turns.ts), a vote or a timer waits for at most one turn of the clients.
 * Their further messages stay in their connections, which are read one after the other.
 */
export class SimulatedTurns {
  /** In the order in which the clients are served. */
  readonly #unread = new Map<number, Queue<Unread>>();
  #handedUs = 0;

  add(client: number, message: Unread): void {
    getOrCreate(this.#unread, client, () => new Queue<Unread>()).push(message);
    this.#read();
  }

  #read(): void {
    while (this.#handedUs < 1000 * CLIENTS_TURN_MS) {
      const [next] = this.#unread;
      if (next === undefined) return;
      const [client, messages] = next;
      const { us, read } = messages.shift() as Unread;
      this.#unread.delete(client);
      if (messages.length > 0) this.#unread.set(client, messages);
      this.#handedUs += us;
      read(() => {
        this.#handedUs -= us;
        this.#read();
      });
    }
  }
}
