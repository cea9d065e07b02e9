import type { ExtendedCommit } from "../interface.ts";
import type { Scene } from "./lie.ts";

const BLOCKS_MAX = 4;
const CHECKED_MAX = 2_000;
/** A liar remembers no larger transaction, so that it needs little memory. */
const BYTES_MAX = 1 << 16;

/** What a liar remembers of the calls between its engine and its application, as material for lies. */
export class LiarMemory {
  olderCommit: ExtendedCommit | null = null;
  olderExtension: Buffer | null = null;
  othersExtension: Buffer | null = null;
  /** How many transactions of clients the latest block had. */
  traffic = 0;
  #olderBlocks: readonly (readonly Buffer[])[] = [];
  #executed: Buffer | null = null;
  #refused: Buffer | null = null;
  /** The transactions that CheckTx has accepted. Only those are certainly a client's. */
  readonly #checked = new Set<string>();

  noteCheck(tx: Buffer, isRefused: boolean): void {
    if (tx.length > BYTES_MAX) return;
    if (isRefused) this.#refused = tx;
    else this.#checked.add(tx.toString("latin1"));
    if (this.#checked.size > CHECKED_MAX) this.#checked.delete(this.#checked.values().next().value ?? "");
  }

  noteBlock(txs: readonly Buffer[]): void {
    const ofClients = txs.filter((tx) => tx.length <= BYTES_MAX && this.#checked.delete(tx.toString("latin1")));
    this.traffic = ofClients.length;
    this.#executed = ofClients.at(-1) ?? this.#executed;
    if (txs.length > 0) this.#olderBlocks = [...this.#olderBlocks, txs].slice(-BLOCKS_MAX);
  }

  sceneOf(now: Pick<Scene, "height" | "address" | "mempool">): Scene {
    const { olderCommit, olderExtension, othersExtension } = this;
    const transactions = { olderBlocks: this.#olderBlocks, executed: this.#executed, refused: this.#refused };
    return { ...now, ...transactions, olderCommit, olderExtension, othersExtension };
  }
}
