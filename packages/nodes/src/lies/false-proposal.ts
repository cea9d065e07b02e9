import { counted } from "@bft/basics/format";
import { encodeCommit, sizeOfProposal } from "../abci/messages.ts";
import type { ExtendedCommit } from "../interface.ts";
import { type AppLie, areSame, type Falsehood, falsify, isAmong, type Scene } from "./lie.ts";
import { hasCommit, spliced } from "./splice.ts";

// A false commit must get into the proposal in the application's own format. There are two ways, and each finds bugs
// that the other misses:
// - The liar splices it into the honest proposal. That needs a form which bft knows, and leaves whatever the
//   application has derived from the true commit, such as a median.
// - The liar gives it to its application in a second PrepareProposal. But the application might repair or drop it, and
//   may even crash, because CometBFT never gives it such a commit.
// The seed decides which way comes first.

type Txs = readonly Buffer[];

/** A liar's turn to propose, after its application has made the honest proposal. */
export interface ProposalTurn {
  readonly scene: Scene;
  readonly seed: number;
  readonly honest: Txs;
  /** CometBFT panics at a larger proposal. */
  readonly bytesMax: number;
  /** The commit that the application has got. */
  readonly commit: ExtendedCommit;
  /** The commit as the engine has it, if that can differ: `commit` lacks a vote with the liar's false extension. */
  readonly signed?: ExtendedCommit;
  /** The signed commit, if the present lie has falsified that extension. */
  readonly tainted: FalseCommit | null;
}

/** Yields each commit for which it needs the application's proposal, and gets null if the application gives none. */
type Asking<Result> = Generator<ExtendedCommit, Result, Txs | null>;

export type FalseCommit = Falsehood<ExtendedCommit> & { readonly seed: number };

/** What the liar proposes instead. See `ToldLie` for the fields. */
export type FalseProposal = Falsehood<Txs> & Readonly<{ seed: number; isExact: boolean }>;

/** Returns why the lie has no chance, if it has none. */
export function* falseProposal(lie: AppLie, turn: ProposalTurn): Asking<FalseProposal | string> {
  const injected = lie.commit || lie.smuggles ? yield* withFalseCommit(lie, turn) : lie.lacks;
  const first = typeof injected === "string" ? null : injected;
  const truth = first?.value ?? (lie.proposal ? yield* trueProposal(lie, turn) : turn.honest);
  let tooLarge: string | null = null;
  function isUsable(txs: Txs): boolean {
    const size = sizeOfProposal(txs);
    if (size <= turn.bytesMax) return !areSame(txs, turn.honest) && (first !== null || !areSame(txs, truth));
    tooLarge = `its proposal of ${counted(size, "byte")} was too large; CometBFT takes at most ${counted(turn.bytesMax, "byte")} here`;
    return false;
  }
  const changed = falsify(lie.proposal ?? [], truth, isUsable, turn);
  if (changed !== null) return { ...changed, isExact: true };
  if (first !== null && isUsable(first.value)) return first;
  return tooLarge ?? (first === null ? injected : "the false commit has not changed the proposal");
}

/** `falseProposal` for a liar that waits for its application. */
export async function askForFalseProposal(
  lie: AppLie,
  turn: ProposalTurn,
  prepareWith: (commit: ExtendedCommit) => Promise<Txs | null>,
) {
  const asking = falseProposal(lie, turn);
  let step = asking.next();
  while (!step.done) step = asking.next(await prepareWith(step.value));
  return step.value;
}

/** A lie that signs a false extension builds on that vote. Without it, the others could refuse the wrong thing. */
function trueCommit(lie: AppLie, { commit, signed = commit }: ProposalTurn): ExtendedCommit {
  return lie.extension ? signed : commit;
}

function* trueProposal(lie: AppLie, turn: ProposalTurn): Asking<Txs> {
  const { honest, commit, scene } = turn;
  const truth = trueCommit(lie, turn);
  if (truth === commit || honest.every((tx) => isAmong(tx, scene.mempool))) return honest;
  return spliced(honest, commit, truth) ?? (yield truth) ?? honest;
}

function* withFalseCommit(lie: AppLie, turn: ProposalTurn): Asking<FalseProposal | string> {
  const { honest, commit, scene } = turn;
  const injects = (txs: Txs) => txs.some((tx) => !isAmong(tx, scene.mempool));
  if (!injects(honest)) return "its application adds no transaction of its own, and so injects no commit";
  const truth = trueCommit(lie, turn);
  const differs = (other: ExtendedCommit) => !encodeCommit(other).equals(encodeCommit(truth));
  const falsehood = lie.smuggles ? turn.tainted : falsify(lie.commit ?? [], truth, differs, turn);
  if (falsehood === null) return lie.smuggles ? "the commit had no false vote of its own" : "the lie has changed no vote";

  const { value, seed } = falsehood;
  const text = lie.smuggles ? `${falsehood.text}, and injected that vote` : `injected a commit in which it ${falsehood.text}`;
  const bySplicing = spliced(honest, commit, value);
  const splicesFirst = Math.floor(seed / (lie.commit ?? lie.extension ?? [null]).length) % 2 === 0;
  if (bySplicing && splicesFirst) return { value: bySplicing, text, seed, isExact: true };

  const written = yield value;
  if (written && hasCommit(written, value) && !areSame(written, honest)) return { value: written, text, seed, isExact: true };
  if (bySplicing) return { value: bySplicing, text, seed, isExact: true };
  if (!written || !injects(written)) return "its own application has refused the false commit, in a format that bft cannot write";
  if (areSame(written, honest))
    return "its application proposes the same with a false commit, so the commit seems not to be injected";
  return {
    value: written,
    text: `let its application propose from a commit in which it ${falsehood.text}`,
    seed,
    isExact: false,
  };
}
