import { distinct, groupBy, idList, truthy } from "@bft/core";
import type { BoardPicture, CellTally, Chip, PictureCell } from "@bft/counterexamples/board";

// The words in a cell. With them, no colour or shape needs a legend.

/** The number of slots: those of the largest certificate. */
export function slotsOf({ goals }: CellTally): number {
  return goals.at(-1)?.needs ?? 0;
}

/** For example `2 of 3 needed`, `3 of 3` once the slots are full, or `enough` if more votes lie beside them. */
export function countText(tally: CellTally): string {
  const { has, goals, isStake } = tally;
  const next = goals.find(({ needs }) => has < needs);
  const unit = isStake ? "stake " : "";
  if (next !== undefined) return `${unit}${has} of ${next.needs} needed${goals.length > 1 ? ` for “${next.name}”` : ""}`;
  if (isStake) return `stake ${has}, enough`;
  return has > slotsOf(tally) ? "enough" : `${has} of ${has}`;
}

/** What the votes are for, unless that is the one proposal which the replica has above them. */
export function subjectText(
  { batches }: BoardPicture,
  { batch, isNil, has }: CellTally,
  proposed: readonly (number | null)[],
): string | null {
  if (isNil) return "nil";
  const isObvious = has === 0 || batch === null || (proposed.length === 1 && proposed[0] === batch);
  return isObvious ? null : (batches[batch]?.name ?? null);
}

/** The words beside messages that have no slots. `isSlips` if each message shows its batch by name. */
export function wordsBeside(picture: BoardPicture, { chips }: PictureCell, isSlips: boolean): string {
  const [first] = chips;
  if (first === undefined) return "";
  if (!isToldBeside(chips, isSlips)) {
    const had = chips.filter(({ isInTime, sentTo }) => isInTime && sentTo === null);
    return isSlips ? `from ${idList(sendersOf(chips))}` : `${sendersOf(had).length} in all`;
  }
  if (first.fate !== "own") return `from ${first.from}: ${first.why}`;
  const sends = first.sentTo === null ? "sends it" : `sends it to ${idList(first.sentTo)}`;
  const isNamed = isSlips || picture.batches[first.batch ?? -1]?.isEmpty;
  return truthy([!isNamed && contentOf(picture, first), sends]).join(", ");
}

function sendersOf(chips: readonly Chip[]): readonly number[] {
  return distinct(chips.map(({ from }) => from));
}

/** A cell with only the replica's own message, or with one lost slip, needs no note. */
function isToldBeside(chips: readonly Chip[], isSlips: boolean): boolean {
  return chips.length === 1 && chips.every(({ fate }) => fate === "own" || (isSlips && fate === "lost"));
}

/** The lines below a cell's messages. */
export function notesOf(picture: BoardPicture, cell: PictureCell, isSlips: boolean): readonly string[] {
  const { chips, tally, remark, isOver } = cell;
  if (isOver) return [];
  const carried = isSlips ? carriedIn(chips) : [];
  if (tally === null && isToldBeside(chips, isSlips)) return carried;
  const reached = tally?.goals.findLast(({ needs }) => tally.has >= needs);
  const enough = tally !== null && tally.goals.length > 1 && reached !== undefined && `enough for “${reached.name}”`;
  const byNote = groupBy(chips, (chip) => noteOn(picture, cell, chip, isSlips));
  const lines = [...byNote].map(([note, all]) => {
    // The words beside a single slip name its sender.
    const isClear = note === "" || (isSlips && chips.length === 1);
    const senders = sendersOf(all);
    return isClear ? note : `from ${idList(senders)}: ${noteOn(picture, cell, all[0], isSlips, senders.length)}`;
  });
  return truthy([enough, remark, ...carried, ...lines]);
}

/** A slip without a request, such as a new-view, matters for the signed messages in it. */
function carriedIn(chips: readonly Chip[]): readonly string[] {
  return distinct(chips.flatMap(({ carries, fate }) => (carries === null || fate === "lost" ? [] : `with ${carries}`)));
}

/** A circle has no room for a name. So it gets a note, unless the slots say what it is for. */
function noteOn(picture: BoardPicture, { tally, chips }: PictureCell, chip: Chip, isSlips: boolean, senders = 1): string {
  const { alias, unsignedName, why, fate, sentTo, isReport, batch } = chip;
  const isNamed = isSlips ? why === null || chips.length === 1 : fate === "lost" || (!isReport && tally?.batch === batch);
  const parts = truthy([
    alias !== null && `in the name of ${alias}`,
    !isNamed && contentOf(picture, chip, senders),
    why,
    unsignedName !== null && fate !== "refused" && unsignedText(unsignedName),
    sentTo !== null && !chip.isCounted && `sent to ${idList(sentTo)}`,
  ]);
  return distinct(parts).join(", ");
}

/** What becomes of a vote in another replica's name, once votes are signed. */
export function unsignedText(name: number): string {
  return `doesn't count for replica ${name}, whose signature it lacks`;
}

function contentOf({ batches }: BoardPicture, { batch, isReport }: Chip, senders = 1): string | null {
  const named = batches[batch ?? -1];
  if (named === undefined) return null;
  const reports = senders === 1 ? "reports" : "each reports";
  return `${isReport ? reports : "for"} ${nameInSentence(named)}`;
}

export function nameInSentence({ name, operations, isEmpty }: BoardPicture["batches"][number]): string {
  return isEmpty ? operations : name;
}
