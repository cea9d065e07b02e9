import { counted } from "@bft/basics/format";
import { range } from "@bft/core";
import { NO_BYTES } from "../abci/protobuf.ts";
import { isAmong, type LieVariant, type Scene } from "./lie.ts";
import {
  type Mutation,
  PLAUSIBLE_NUMBERS,
  padBy,
  padded,
  randomBytes,
  SMALL_MUTATIONS,
  siblingsOf,
  stretch,
} from "./mutations.ts";

// The variants of the lies about a proposal's transactions. Most mistakes that they find have the same cause: the
// application expects of each block what only its own CheckTx and PrepareProposal ensure.
//
// Many applications put a transaction of their own first, and refuse a block without it. So a variant that aims at the
// clients' transactions leaves that one alone.

type Txs = readonly Buffer[];
type Variants = readonly LieVariant<Txs>[];

const GARBAGE_BYTES = 40;
const FLOOD = 1_000;
/** Above 16 bits, and above the 1 MiB that CometBFT's mempool admits. */
const LARGE_BYTES = 70_000;
const HUGE_BYTES = 1_100_000;

const ofClients = (txs: Txs, { mempool }: Scene) => txs.filter((tx) => isAmong(tx, mempool));
const ofApplication = (txs: Txs, { mempool }: Scene) => txs.filter((tx) => !isAmong(tx, mempool));

function adding(txs: Txs, more: Buffer | null | undefined, text: string) {
  return more ? { value: [...txs, more], text } : null;
}

export const OMISSIONS: Variants = [
  () => ({ value: [], text: "left out all transactions" }),
  (txs) => (txs.length > 1 ? { value: txs.slice(1), text: "left out the first transaction" } : null),
  (txs) => (txs.length > 1 ? { value: txs.slice(0, -1), text: "left out the last transaction" } : null),
];

export const REORDERINGS: Variants = [
  (txs) => ({ value: [...txs.slice(1), ...txs.slice(0, 1)], text: "moved the first transaction to the end" }),
  (txs, _, scene) => ({
    value: [...ofApplication(txs, scene), ...ofClients(txs, scene).reverse()],
    text: "reversed the order of the clients' transactions",
  }),
];

export const REPETITIONS: Variants = [
  (txs, _, scene) => adding(txs, ofClients(txs, scene).at(-1), "repeated a client's transaction in the same block"),
  (txs, _, { executed }) => adding(txs, executed, "added a transaction that an earlier block has executed"),
  (txs, _, { executed }) =>
    adding(txs, executed && padded(executed, 1), "added an executed transaction again, with padding that changes its hash"),
  (txs, _, scene) => adding(txs, ofApplication(txs, scene)[0], "repeated the application's own transaction at the end"),
  (txs, _, scene) => {
    const [older] = scene.olderBlocks[0] ?? [];
    const isInjected = txs[0] !== undefined && !isAmong(txs[0], scene.mempool);
    return older && isInjected ? { value: txs.with(0, older), text: "took the first transaction from an earlier block" } : null;
  },
  (_, __, { olderBlocks: [oldest] }) => (oldest ? { value: oldest, text: "proposed an earlier block again" } : null),
];

export const INVALID_TRANSACTIONS: Variants = [
  (txs, random) => adding(txs, randomBytes(GARBAGE_BYTES, random), `added a transaction of ${GARBAGE_BYTES} random bytes`),
  (txs) => adding(txs, NO_BYTES, "added an empty transaction"),
  (txs, random) => ({ value: [randomBytes(1, random), ...txs], text: "put a transaction of one random byte first" }),
  (txs, _, { refused }) => adding(txs, refused, "added a transaction that CheckTx has refused"),
  (txs, _, { mempool }) => {
    const left = mempool.filter((tx) => !isAmong(tx, txs));
    return { value: [...txs, ...left], text: `added ${counted(left.length, "transaction")} that PrepareProposal had left out` };
  },
];

/** If the proposal has no transaction of a client, an earlier one serves. */
function ofClient(mutation: Mutation): LieVariant<Txs> {
  return (txs, random, scene) => {
    const index = txs.findLastIndex((tx) => isAmong(tx, scene.mempool));
    const original = txs[index] ?? scene.executed;
    const changed = original && mutation(original, random, scene.field);
    if (!changed) return null;
    if (index < 0) return adding(txs, changed.value, `${changed.text} a copy of an earlier transaction, and added it`);
    return { value: txs.with(index, changed.value), text: `${changed.text} a client's transaction` };
  };
}

export const MUTATIONS: Variants = SMALL_MUTATIONS.map(ofClient);

export const EXCESSES: Variants = [
  ofClient(padBy(LARGE_BYTES)),
  ofClient(padBy(HUGE_BYTES)),
  ofClient(stretch),
  (txs, _, scene) => {
    const tx = ofClients(txs, scene).at(-1) ?? scene.executed;
    if (tx === null) return null;
    const count = Math.min(FLOOD, Math.ceil(HUGE_BYTES / (tx.length + FLOOD / 2)));
    const copies = range(count, 1).map(siblingsOf(tx));
    return {
      value: [...txs, ...copies],
      text: `added ${counted(count, "copy", "copies")} of a transaction, each slightly changed`,
    };
  },
];

function ofInjected(mutation: Mutation): LieVariant<Txs> {
  return (txs, random, scene) => {
    const own = ofApplication(txs, scene);
    const tx = own.length > 0 ? random.pick(own) : null;
    const changed = tx && mutation(tx, random, scene.field);
    return (
      changed && { value: txs.with(txs.indexOf(tx), changed.value), text: `${changed.text} the application's own transaction` }
    );
  };
}

export const INJECTED_MUTATIONS: Variants = [...SMALL_MUTATIONS, padBy(LARGE_BYTES)].map(ofInjected);

export const PLAUSIBLE_TRANSACTIONS: Variants = PLAUSIBLE_NUMBERS.flatMap((mutation) => [
  ofClient(mutation),
  ofInjected(mutation),
]);
