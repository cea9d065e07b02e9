import { sizeOfProposal } from "../abci/messages.ts";
import type { AnswerTo } from "../abci/named.ts";
import type { EngineLine } from "./lines.ts";

// The list and the cache of CometBFT's mempool, with its default limits (mempool/clist_mempool.go).

const TXS_MAX = 5_000;
const CACHED_MAX = 10_000;

export const keyOfTx = (tx: Buffer) => tx.toString("latin1");

export class Mempool {
  readonly #waiting = new Map<string, Readonly<{ tx: Buffer; gas: bigint }>>();
  /**
   * The waiting transactions, and those that have succeeded in a block. The application isn't asked about them again.
   */
  readonly #cache = new Set<string>();

  get txs(): readonly Buffer[] {
    return Array.from(this.#waiting.values(), ({ tx }) => tx);
  }

  /**
   * Takes transactions from the front of `offered`, and returns those that get as far as CheckTx. It stops where that
   * depends on an answer, so the result is the same as if each call had waited for the one before it.
   */
  admit(offered: Buffer[], room: number, { txBytes }: EngineLine): readonly Buffer[] {
    const admitted = new Map<string, Buffer>();
    let taken = 0;
    for (const tx of offered) {
      const key = keyOfTx(tx);
      const mayBeFull = this.#waiting.size + admitted.size >= TXS_MAX;
      const mayBeCached = admitted.has(key) || this.#cache.has(key);
      const mayBeEvicted = this.#cache.size + admitted.size > CACHED_MAX;
      if (admitted.size > 0 && (mayBeFull || admitted.has(key) || (mayBeCached && mayBeEvicted))) break;
      if (!mayBeFull && !mayBeCached && tx.length <= txBytes && sizeOfProposal([tx]) <= room) admitted.set(key, tx);
      taken += 1;
    }
    offered.splice(0, taken);
    return [...admitted.values()];
  }

  /** Keeps or removes a transaction after CheckTx, be it the first call or a later one. */
  note(tx: Buffer, { code, gasWanted: gas }: AnswerTo<"CheckTx">, blockGas: bigint): void {
    const key = keyOfTx(tx);
    const isValid = code === 0 && (blockGas === -1n || (gas >= 0n && gas <= blockGas));
    if (!isValid) this.#waiting.delete(key);
    else if (!this.#waiting.has(key)) this.#waiting.set(key, { tx, gas });
    this.#remember(key, isValid);
  }

  noteExecuted(tx: Buffer, hasSucceeded: boolean): void {
    const key = keyOfTx(tx);
    this.#waiting.delete(key);
    this.#remember(key, hasSucceeded);
  }

  /** ReapMaxBytesMaxGas: the oldest transactions, up to the first that doesn't fit. -1 means no limit. */
  reap(bytesMax: number, gasMax: bigint): readonly Buffer[] {
    const txs: Buffer[] = [];
    const used = { bytes: 0, gas: 0n };
    for (const { tx, gas } of this.#waiting.values()) {
      used.bytes += sizeOfProposal([tx]);
      used.gas += gas;
      if ((bytesMax >= 0 && used.bytes > bytesMax) || (gasMax >= 0n && used.gas > gasMax)) break;
      txs.push(tx);
    }
    return txs;
  }

  #remember(key: string, isKept: boolean): void {
    if (isKept) this.#cache.add(key);
    else this.#cache.delete(key);
    if (this.#cache.size > CACHED_MAX) this.#cache.delete(this.#cache.values().next().value ?? "");
  }
}
