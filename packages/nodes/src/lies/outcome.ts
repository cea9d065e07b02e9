import { counted } from "@bft/basics/format";
import { attemptsOf, type LieOrder } from "./liar.ts";
import { type ChainFeature, partOf } from "./lie.ts";
import { fateOf, type ToldLie } from "./told.ts";

// When `bft byzantine` has waited enough. All limits count turns and blocks, so a slow host only takes longer.

/** A proposal can miss its round, and a vote can miss the moment at which it was meant to arrive. */
const ATTEMPTS = { proposal: 2, extension: 5 };
/** The next turn can have more transactions, but its commit will be much the same. */
const MISSED_TURNS = { transactions: 3, others: 1 };
const BLOCKS_WITHOUT_EXTENSION = 4;
const SPARE_TURNS = 4;

const WITHOUT: Readonly<Record<ChainFeature, string>> = {
  extensions: "CometBFT has asked it for no vote extension; the consensus parameters must enable them",
  injection: "its application adds no transaction of its own to its proposal",
};

/** What has come of a command to lie. Either `told` or `whyNot` is null. `lacking` would stop other lies too. */
export type LieResult = Readonly<{ told: ToldLie | null; whyNot: string | null; lacking?: ChainFeature }>;

/** What the chain has done since the command. */
export interface LieProgress {
  readonly blocks: number;
  /** The greatest height of an honest replica. */
  readonly top: number;
  /** The liar proposes once in so many blocks. */
  readonly blocksPerTurn: number;
  readonly seen: ReadonlySet<ChainFeature>;
}

/** Whether the lie has reached an honest application in the way that it was meant to. */
function hasArrived(told: ToldLie, { lie }: LieOrder): boolean {
  if (told.part === "proposal" || lie.isLate) return fateOf(told) !== "unanswered";
  return told.acceptedBy.length + told.refusedBy.length > 0 || fateOf(told) === "dropped";
}

/** Null while it is worth waiting. */
export function resultOf(order: LieOrder, { blocks, top, blocksPerTurn, seen }: LieProgress): LieResult | null {
  const { lie, missed } = order;
  const part = partOf(lie);
  // A decided block can do its harm only in the next one, which has the hash of its results.
  const settled = attemptsOf(order).filter(({ block, height }) => block !== "undecided" && top > height);
  const told = settled.find((each) => hasArrived(each, order)) ?? settled[ATTEMPTS[part] - 1];
  if (told !== undefined) return { told, whyNot: null };

  const turns = part === "extension" ? blocks : blocks / blocksPerTurn;
  if (turns > ATTEMPTS[part] + MISSED_TURNS.transactions + SPARE_TURNS)
    return resultAtEnd(order, `it has had no turn in ${counted(blocks, "block")}`);
  if (order.count > 0) return null;
  const lacking = lie.needs?.find((feature) => !seen.has(feature));
  const isSure = lacking === "extensions" ? blocks >= BLOCKS_WITHOUT_EXTENSION : missed > 0;
  if (lacking !== undefined) return isSure ? { told: null, whyNot: WITHOUT[lacking], lacking } : null;
  const missedMax = lie.proposal || lie.extension ? MISSED_TURNS.transactions : MISSED_TURNS.others;
  return missed >= missedMax ? resultAtEnd(order, lie.lacks) : null;
}

/** The result if the chain or the liar has stopped working. Even an extension that only prepares a lie can do that. */
export function resultAtObstacle(order: LieOrder, obstacle: string): LieResult {
  const told = resultAtEnd(order, obstacle).told ?? order.told.at(-1);
  return told === undefined ? resultAtEnd(order, obstacle) : { told, whyNot: null };
}

/** The result if the wait ends for another reason. `why` counts only if the liar has had no turn. */
export function resultAtEnd(order: LieOrder, why: string): LieResult {
  const attempts = attemptsOf(order);
  const told = attempts.find((each) => hasArrived(each, order)) ?? attempts.at(-1);
  return told === undefined ? { told: null, whyNot: order.whyMissed ?? why } : { told, whyNot: null };
}
