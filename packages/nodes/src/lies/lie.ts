import { Random } from "@bft/basics/random";
import type { ExtendedCommit } from "../interface.ts";

/** What a liar has seen when it lies. It knows nothing about the application's formats. */
export interface Scene {
  readonly height: number;
  /** The address of its own validator. */
  readonly address: string;
  /** The transactions that CometBFT has offered for this proposal. Any other one is the application's own. */
  readonly mempool: readonly Buffer[];
  /** The latest decided blocks that had transactions and no lie, the newest last. */
  readonly olderBlocks: readonly (readonly Buffer[])[];
  /** The latest transaction of a client in those blocks, and the latest one that CheckTx has refused. */
  readonly executed: Buffer | null;
  readonly refused: Buffer | null;
  /** From its previous turn to propose. */
  readonly olderCommit: ExtendedCommit | null;
  readonly olderExtension: Buffer | null;
  readonly othersExtension: Buffer | null;
  /** Which field a lie changes, counted round the fields that it can change. Without this number, the seed chooses. */
  readonly field?: number;
}

/** A false value. `text` says what the liar did, such as "left out all transactions". */
export type Falsehood<Value> = Readonly<{ value: Value; text: string }>;

/** One way to tell a lie. It is a pure function, and returns null if the scene lacks what it needs. */
export type LieVariant<Value> = (honest: Value, random: Random, scene: Scene) => Falsehood<Value> | null;

/** Not every chain has vote extensions, or an application that injects transactions of its own into proposals. */
export type ChainFeature = "extensions" | "injection";

/** A lie to the application: a built-in one, or a user's file. */
export interface AppLie {
  readonly name: string;
  readonly summary: string;
  readonly needs?: readonly ChainFeature[];
  /** Why none of the variants might apply. */
  readonly lacks: string;
  readonly proposal?: readonly LieVariant<readonly Buffer[]>[];
  /** The previous block's votes, which the application injects into its proposal. */
  readonly commit?: readonly LieVariant<ExtendedCommit>[];
  readonly extension?: readonly LieVariant<Buffer>[];
  /** The false extension comes only after the others have decided, so that nobody verifies it. */
  readonly isLate?: boolean;
  /** The liar injects the commit with its own false extension, which it otherwise leaves out. */
  readonly smuggles?: boolean;
  readonly mustBeRefused?: boolean;
}

/** The message whose fate decides what has become of the lie. */
export function partOf({ proposal, commit, smuggles }: AppLie): "proposal" | "extension" {
  return proposal || commit || smuggles ? "proposal" : "extension";
}

export function countVariants({ proposal, commit, extension }: AppLie): number {
  return (proposal ?? commit ?? extension ?? []).length;
}

/**
 * The seed chooses the variant, and all its details. If that variant changes nothing here, the next seeds are tried.
 * The result has the seed that has worked, so that a scenario can repeat it.
 */
export function falsify<Value>(
  variants: readonly LieVariant<Value>[],
  honest: Value,
  isUsable: (value: Value) => boolean,
  { seed: first, scene }: Readonly<{ seed: number; scene: Scene }>,
): (Falsehood<Value> & { readonly seed: number }) | null {
  for (let seed = first; seed < first + variants.length; seed++) {
    const falsehood = variants[seed % variants.length]?.(honest, new Random(seed, "lie"), scene);
    if (falsehood && isUsable(falsehood.value)) return { ...falsehood, seed };
  }
  return null;
}

/** A vote must fit into a message of 1 MiB, or the liar's engine panics when it writes its own log. */
const EXTENSION_BYTES_MAX = 900_000;

export function falseExtension({ extension = [] }: AppLie, honest: Buffer, turn: Readonly<{ seed: number; scene: Scene }>) {
  return falsify(extension, honest, (other) => !other.equals(honest) && other.length <= EXTENSION_BYTES_MAX, turn);
}

export function isAmong(tx: Buffer, txs: readonly Buffer[]): boolean {
  return txs.some((other) => other.equals(tx));
}

export function areSame(some: readonly Buffer[], others: readonly Buffer[]): boolean {
  return some.length === others.length && some.every((tx, index) => others[index]?.equals(tx));
}
