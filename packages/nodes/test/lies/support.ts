import { range } from "@bft/core";
import { encodeCommit } from "../../src/abci/messages.ts";
import type { ExtendedCommit } from "../../src/interface.ts";
import { APP_LIES } from "../../src/lies/catalogue.ts";
import type { AppLie, Scene } from "../../src/lies/lie.ts";

export const bytesOf = (...texts: readonly string[]) => texts.map((text) => Buffer.from(text));
export const addressOf = (replica: number) => `A${replica}`.repeat(20);
export const OWN = addressOf(1);

export function commitAt(height: number): ExtendedCommit {
  const votes = range(4).map((id) => ({
    address: addressOf(id),
    power: 10n,
    extension: Buffer.from(`height ${height}, price ${100 + id}`),
    signature: Buffer.alloc(64, id + height),
    flag: "commit" as const,
  }));
  return { round: 0, votes };
}

export const injected = (commit: ExtendedCommit) => Buffer.concat([Buffer.from("\0v"), encodeCommit(commit)]);

/** It has material for every variant. */
export const SCENE: Scene = {
  height: 9,
  address: OWN,
  mempool: bytesOf("pay ann 5", "pay bob 7", "pay eve 900"),
  olderBlocks: [[injected(commitAt(4)), ...bytesOf("pay ann 1")]],
  executed: Buffer.from("pay ann 1"),
  refused: Buffer.from("pay nobody"),
  olderCommit: commitAt(4),
  olderExtension: Buffer.from("height 8, price 101"),
  othersExtension: Buffer.from("height 9, price 102"),
};

export function lieNamed(wanted: string): AppLie {
  const lie = APP_LIES.find(({ name }) => name === wanted);
  if (lie === undefined) throw new Error(`there is no lie ${wanted}`);
  return lie;
}
