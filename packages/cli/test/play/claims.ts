import { distinct } from "@bft/core";
import type { BoardPicture, BoardPosition, BoardRow, CellTally, PictureCell, ViewRows } from "@bft/counterexamples/board";
import { countText, notesOf, wordsBeside } from "@bft/play";
import { expect } from "chai";

// What the words on the board claim. Each claim compares a cell with other parts of the picture, or with the replica.

export type Located = Readonly<{ view: ViewRows; row: BoardRow; cell: PictureCell; replica: number; where: string }>;

export function cellsIn({ views, liars }: BoardPicture): readonly Located[] {
  const rows = views.flatMap((view) => view.rows.map((row) => ({ view, row })));
  const cells = rows.flatMap(({ view, row }) =>
    row.cells.map((cell, replica) => ({ view, row, cell, replica, where: `${view.label}, ${row.label}, replica ${replica}` })),
  );
  return cells.filter(({ replica }) => !liars.includes(replica));
}

export function isFull(tally: CellTally | null | undefined): boolean {
  return tally?.goals.some(({ needs }) => tally.has >= needs) === true;
}

export function hasOwn(cell: PictureCell | undefined): boolean {
  return cell?.chips.some(({ fate }) => fate === "own") === true;
}

/** The claims that hold for every protocol. */
export function checkClaims(position: BoardPosition): void {
  const { picture } = position;
  for (const located of cellsIn(picture)) {
    countIsThatOfTheSlots(located);
    idleMessagesSayWhy(picture, located);
    waitsAgreeWithTheCardAbove(position, located);
  }
  for (const view of picture.views) timeoutsStandAboveTheirMessages(picture, view);
}

function countIsThatOfTheSlots({ cell: { tally, chips }, where }: Located): void {
  const counted = chips.filter(({ isCounted }) => isCounted);
  if (tally === null) return void expect(counted, where).to.deep.equal([]);
  for (const { isInTime, why, fate } of counted)
    expect([isInTime, why === null || fate === "resent"], where).to.deep.equal([true, true]);
  if (tally.isStake) return;
  const needs = tally.goals.at(-1)?.needs ?? 0;
  const slots = needs - Number(tally.proposal !== null);
  const filled = Math.min(counted.length, slots) + Number(tally.proposal?.from != null);
  const ifFull = counted.length > slots ? "^enough$" : `^${needs} of ${needs}$`;
  expect(countText(tally), where).to.match(new RegExp(filled === needs ? ifFull : `^${filled} of \\d+ needed`));
}

function idleMessagesSayWhy(picture: BoardPicture, { cell, row, replica, where }: Located): void {
  if (cell.isOver) return void expect(picture.endings[replica]?.executed, where).not.to.be.empty;
  const isSlips = row.role === "proposal" || row.role === "announcement";
  const words = [cell.tally === null ? wordsBeside(picture, cell, isSlips) : "", ...notesOf(picture, cell, isSlips)].join("\n");
  const idle = cell.chips.filter(({ isInTime, isCounted }) => (cell.tally === null ? !isInTime : !isCounted));
  for (const { why, sentTo } of idle)
    expect(words, where).to.include(why ?? (sentTo === null ? expect.fail(`${where}: no reason`) : "sent to"));
}

/** A replica that has not restarted has heard every vote that fills a slot in this row or above it. */
function waitsAgreeWithTheCardAbove(position: BoardPosition, { view, row, cell, replica, where }: Located): void {
  const incidents = position.picture.views.flatMap(({ interludes }) => interludes.flatMap((each) => each.incidents));
  if (incidents.some((each) => each.replica === replica && each.kind === "restart")) return;
  const { waits } = position.inspect(replica, cell.tick, view.view);
  for (const above of view.rows.slice(0, view.rows.indexOf(row) + 1)) {
    const { tally = null, chips = [] } = above.cells[replica] ?? {};
    const name = position.picture.batches[tally?.batch ?? -1]?.name;
    const subject = `${above.message}${name === undefined ? "" : ` for ${name}`} in ${view.label}:`;
    const heard = waits
      .filter((text) => text.startsWith(subject))
      .flatMap((text) => text.split("heard only")[1]?.match(/\d+/g) ?? []);
    const voters = chips.flatMap(({ isCounted, fate, alias, from }) =>
      isCounted && fate !== "resent" ? `${alias ?? from}` : [],
    );
    const isOneBallot = chips.every(({ isCounted, isInTime }) => isCounted || !isInTime);
    if (heard.length > 0 && isOneBallot) expect(heard, `${where}: ${subject}`).to.include.members(distinct(voters));
  }
}

function timeoutsStandAboveTheirMessages({ viewWord }: BoardPicture, { interludes, rows, label }: ViewRows): void {
  for (const { before, incidents } of interludes)
    for (const { kind, text, replica, timer } of incidents) {
      const below = rows[before];
      expect(timer !== null, `${label}: ${text}`).to.equal(kind === "timeout");
      if (kind === "follows") expect(text).to.match(new RegExp(`^follows the others to ${viewWord} `));
      if (kind !== "timeout") continue;
      expect(text).to.equal(below === undefined ? `gives up on ${label}` : `sends its ${below.message}`);
      if (below !== undefined) expect(hasOwn(below.cells[replica]), `${label}: ${text}`).to.equal(true);
    }
}
