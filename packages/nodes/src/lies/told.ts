import { replicasNamed } from "@bft/basics/format";
import { truthy } from "@bft/core";
import type { AppLie } from "./lie.ts";

/** One false proposal or vote extension, and what has been seen of it since. */
export interface ToldLie {
  readonly replica: number;
  readonly lie: string;
  /** With this seed, the lie has the same variant again. */
  readonly seed: number;
  readonly part: "proposal" | "extension";
  readonly height: number;
  /** What the liar did, and how the bytes differ. */
  readonly change: string;
  readonly bytes: string;
  /** False if the liar's application has written a false commit in its own format, and might have repaired it. */
  readonly isExact: boolean;
  readonly mustBeRefused: boolean;
  /** For an extension: all honest replicas had decided before it was sent. */
  wasLate: boolean;
  /** For a proposal: an honest engine has found the block invalid, and so has not asked its application. */
  wasInvalid: boolean;
  /** The honest replicas whose logs show a refusal, and those that have verified an extension and kept its vote. */
  refusedBy: readonly number[];
  acceptedBy: readonly number[];
  /** Those that have decided without the vote. They have refused it, unless it has come too late. */
  droppedBy: readonly number[];
  /**
   * Whether the block at that height is the false proposal, or whether the next block's commit has the false vote.
   * The liar's `own` commit always has its vote, which says nothing about the others. Nor does any commit if the liar
   * has `replaced` the vote in a later round.
   */
  block: "undecided" | "has it" | "lacks it" | "own" | "replaced";
}

/** What a liar knows of its lie when it tells it. */
export type NewLie = Pick<ToldLie, "part" | "height" | "change" | "seed" | "isExact" | "bytes">;

export function toldLie(replica: number, { name, mustBeRefused = false }: AppLie, what: NewLie): ToldLie {
  const verdicts = { refusedBy: [], acceptedBy: [], droppedBy: [] };
  return { replica, lie: name, ...what, mustBeRefused, wasLate: false, wasInvalid: false, ...verdicts, block: "undecided" };
}

/** What the others have made of a lie, in one word. */
export type LieFate = "decided" | "accepted" | "refused" | "dropped" | "unanswered";

export function fateOf({ block, acceptedBy, refusedBy, droppedBy }: ToldLie): LieFate {
  if (block === "has it") return "decided";
  if (acceptedBy.length > 0) return "accepted";
  if (refusedBy.length > 0) return "refused";
  // A vote that had only been late would be in the next commit.
  return droppedBy.length > 0 && block === "lacks it" ? "dropped" : "unanswered";
}

/** Whether an honest application has certainly agreed to the lie. A late vote gets into a commit without that. */
export function wasAgreedTo({ part, block, acceptedBy }: ToldLie): boolean {
  return part === "proposal" ? block === "has it" : acceptedBy.length > 0;
}

/** Such as `at height 9, replica 1 added an empty transaction`. */
export function toldText({ replica, height, change, wasLate }: ToldLie): string {
  return `at height ${height}, replica ${replica} ${change}${wasLate ? ", and held its vote back until the others had decided" : ""}`;
}

export function fateText(told: ToldLie): string {
  const { part, refusedBy, acceptedBy } = told;
  const facts = truthy([
    refusedBy.length > 0 && `${replicasNamed(refusedBy)} refused the ${part}`,
    acceptedBy.length > 0 && `${replicasNamed(acceptedBy)} accepted the ${part}`,
    part === "proposal" ? blockText(told) : commitText(told),
  ]);
  return facts.join("; ");
}

function blockText({ block, height, refusedBy, wasInvalid }: ToldLie): string | null {
  if (block === "has it") return `the proposal was decided as block ${height}`;
  if (refusedBy.length > 0) return null;
  if (wasInvalid)
    return "CometBFT itself found the block invalid; the liar's cometbft might have another version than the others";
  if (block === "undecided") return `the liar has seen no decision at height ${height}`;
  return "another block was decided, but no log shows a refusal; the proposal might have come too late";
}

function commitText(told: ToldLie): string | null {
  const { block, height, wasLate, refusedBy, droppedBy } = told;
  if (fateOf(told) === "dropped")
    return `${replicasNamed(droppedBy)} decided without that vote, and block ${height + 1} lacks it too, as after a refusal`;
  if (block === "has it") return `the vote is in the commit of block ${height + 1}${wasLate ? ", unverified" : ""}`;
  if (refusedBy.length + told.acceptedBy.length > 0) return null;
  if (block === "replaced") return "the liar has voted again in a later round, so the commit says nothing about this vote";
  if (block === "own") return `the liar itself made block ${height + 1}, so its commit says nothing about the others`;
  if (block === "undecided") return `the liar has seen no block ${height + 1}, whose commit would have the vote`;
  return `the commit of block ${height + 1} lacks the vote`;
}
