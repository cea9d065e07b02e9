import { distinct, range, truthy } from "@bft/core";
import type { BoardPicture, BoardRow, CellTally, Chip, PictureCell, ViewRows } from "@bft/counterexamples/board";
import { personIn } from "../../board/captions.ts";
import { countText, nameInSentence, notesOf, slotsOf, subjectText, wordsBeside } from "../../board/cell-words.ts";
import type { BoardState, Drawn, OpenPlace } from "../../board/state.ts";

const COLOURS = 6;

type Props = Readonly<{ board: BoardState; drawn: Drawn; view: ViewRows; row: BoardRow; cell: PictureCell; replica: number }>;

/** What names no request is grey. */
export function colourOf({ batches }: BoardPicture, batch: number | null): string {
  return batch === null || batches[batch]?.isEmpty ? "" : `v${batch % COLOURS}`;
}

/** What one replica gets in one row: slips or votes, a few words, and a note on each message that doesn't count. */
export function BoardCell(props: Props) {
  const { drawn, view, row, cell, replica } = props;
  const { picture, difference, place } = drawn;
  const isChosen = place?.view === view.view && place.label === row.label && place.replica === replica;
  // If the other run has a row that this one lacks, the last row of the view gets the mark.
  const markedRow = view.rows.find(({ message }) => message === difference?.message) ?? view.rows.at(-1);
  const isMarked = difference?.view === view.view && difference.replica === replica && markedRow === row;
  return (
    <td class={`${isChosen ? "chosen" : ""} ${isMarked ? "marked" : ""}`} data-replica={replica}>
      {view.rows[0] === row && <b class="phase">Replica {replica}</b>}
      {(row.role !== "execution" || cell.executed.length > 0) && <small class="phase">{row.label}</small>}
      <div class="line">
        {cell.executed.map((batch) => (
          <Execution {...props} batch={batch} />
        ))}
        {cell.tally === null ? <Messages {...props} /> : <Slots {...props} tally={cell.tally} />}
        <Words {...props} />
      </div>
      {notesOf(picture, cell, hasSlips(row)).map((note) => (
        <small class="note">{note}</small>
      ))}
    </td>
  );
}

function toggle({ board, view, row, replica }: Props, panel: OpenPlace["panel"]): void {
  const here = { view: view.view, message: row.message, label: row.label, replica, panel };
  board.select(JSON.stringify(board.place) === JSON.stringify(here) ? null : here);
}

/** As in the chapters, a proposal is a slip of paper, and a vote is a circle. So is what many replicas send at once. */
function hasSlips(row: BoardRow): boolean {
  if (row.role !== "other") return isForLeader(row);
  return row.cells.every(({ chips }) => distinct(chips.map(({ from }) => from)).length <= 1);
}

function isForLeader({ role }: BoardRow): boolean {
  return role === "proposal" || role === "announcement";
}

/** A liar can send anything. But a cell offers a leader's message only if the liar leads this view. */
function canLie({ board, drawn: { picture }, view, row, cell }: Props): boolean {
  const hasSender = isForLeader(row) && view.leader !== null ? picture.liars.includes(view.leader) : picture.liars.length > 0;
  return hasSender && board.offers("lie") && row.role !== "execution" && !row.isAfterFaults && !cell.isOver;
}

function Execution({ board, drawn: { picture }, batch }: Props & Readonly<{ batch: number }>) {
  const person = "text" in board.subject.setup ? null : personIn(picture, batch);
  const named = picture.batches[batch];
  const text = person === null ? `executes ${named && nameInSentence(named)}` : `${person} gets the seat`;
  return <b class={`executed ${colourOf(picture, batch)}`}>{text}</b>;
}

function Messages(props: Props) {
  const { cell, row } = props;
  return (
    <>
      {cell.chips.map((chip) => (
        <Message {...props} chip={chip} />
      ))}
      {canLie(props) && <LieButton {...props} hasWord={hasSlips(row) && cell.chips.length === 0} />}
    </>
  );
}

/** The votes that count fill the slots. A lost vote lies in a slot that it leaves empty, and all others lie outside. */
function Slots(props: Props & Readonly<{ tally: CellTally }>) {
  const { tally, cell, view } = props;
  const { proposal, isStake, has } = tally;
  const counted = cell.chips.filter(({ isCounted }) => isCounted);
  const isFull = has >= slotsOf(tally);
  // Stakes differ, so nobody can say how many more votes it takes.
  const room = isStake ? counted.length + Number(!isFull) : slotsOf(tally) - Number(proposal !== null);
  const lost = cell.chips.filter(({ fate, isCounted }) => !isCounted && (fate === "lost" || fate === "resent"));
  const inside = [...counted, ...lost].slice(0, room);
  const isLieInside = canLie(props) && inside.length < room;
  const proposalRow = view.rows.find(({ role }) => role === "proposal");
  return (
    <>
      <span class={`slots ${isFull ? "full" : ""}`}>
        {proposal !== null && (
          <i
            class={`proposal ${proposal.from === null ? "socket" : colourOf(props.drawn.picture, tally.batch)}`}
            title={`The ${proposalRow?.label} counts as a vote`}
          >
            {proposal.from}
          </i>
        )}
        {inside.map((chip) => (
          <Message {...props} chip={chip} />
        ))}
        {isLieInside && <LieButton {...props} hasWord={false} />}
        {range(room - inside.length - Number(isLieInside)).map(() => (
          <i class="socket" />
        ))}
      </span>
      {cell.chips.map((chip) => !inside.includes(chip) && <Message {...props} chip={chip} />)}
      {canLie(props) && !isLieInside && <LieButton {...props} hasWord={false} />}
    </>
  );
}

/** The count of the votes, or where a slip comes from. A click on these words shows the replica. */
function Words(props: Props) {
  const { cell, view, row, replica } = props;
  const { tally } = cell;
  const words = tally === null ? wordsOf(props) : countOf(props, tally);
  const tone = tally === null || tally.has === 0 ? "" : tally.has >= slotsOf(tally) ? "full" : "short";
  return (
    <button
      type="button"
      class={`open ${tone}`}
      aria-label={`Replica ${replica} at ${row.label} of ${view.label}: ${words}`}
      title="Look into this replica"
      onClick={() => toggle(props, "replica")}
    >
      {words}
    </button>
  );
}

function countOf({ drawn: { picture }, view, replica }: Props, tally: CellTally): string {
  const proposals = view.rows.find(({ role }) => role === "proposal")?.cells[replica]?.chips ?? [];
  const proposed = proposals.flatMap(({ fate, batch }) => (fate === "lost" ? [] : [batch]));
  const subject = subjectText(picture, tally, proposed);
  return `${subject === null ? "" : `${subject}: `}${countText(tally)}${tally.has >= slotsOf(tally) ? " ✓" : ""}`;
}

function wordsOf({ drawn, cell, row, view, replica }: Props): string {
  const above = view.rows[view.rows.indexOf(row) - 1]?.cells[replica];
  const isLost = cell.chips.every(({ fate }) => fate === "lost");
  if (cell.isOver && cell.chips.length > 0) return isLost ? "lost, but it has decided" : "too late: it has decided";
  if (cell.isOver) return above?.isOver ? "" : "has already decided";
  if (cell.chips.length > 0 || !isForLeader(row)) return wordsBeside(drawn.picture, cell, hasSlips(row));
  return view.leader === replica ? "sends none" : "gets none";
}

function LieButton(props: Props & Readonly<{ hasWord: boolean }>) {
  const { replica, row, view, hasWord } = props;
  return (
    <button
      type="button"
      class={`add-lie ${hasWord ? "slip" : ""}`}
      aria-label={`Lie to replica ${replica}: ${row.label} of ${view.label}`}
      title={`Send replica ${replica} a lie`}
      onClick={() => toggle(props, "lie")}
    >
      {hasWord ? "+ lie" : "+"}
    </button>
  );
}

function Message({ board, drawn: { picture }, view, row, cell, replica, chip }: Props & Readonly<{ chip: Chip }>) {
  const { from, fate, click, isLie, isInTime } = chip;
  const about = truthy([chip.text, chip.carries !== null && `It carries ${chip.carries}.`, promiseOf(chip)]).join(" ");
  const isSlip = hasSlips(row);
  const shape = isSlip ? "slip" : row.role === "first-vote" ? "ring" : "disc";
  const isPointed = board.pointed.some(
    (each) => each.view === view.view && each.kind === row.message && each.from === from && each.to === replica,
  );
  const isIdle = cell.tally === null ? !isInTime || cell.isOver : !chip.isCounted;
  const point = () => board.set({ about });
  return (
    <button
      type="button"
      class={`message ${shape} ${fate} ${colourOf(picture, chip.batch)} ${isIdle ? "idle" : ""} ${isLie ? "lie" : ""} ${isPointed ? "pointed" : ""}`}
      data-from={from}
      data-message={`${view.view} ${row.label} ${replica} ${cell.chips.indexOf(chip)}`}
      aria-label={about}
      aria-disabled={click === null}
      onClick={() => (click === null ? point() : board.click(click))}
      onMouseEnter={point}
      onMouseLeave={() => board.set({ about: "" })}
      onFocus={point}
    >
      {isSlip ? (picture.batches[chip.batch ?? -1]?.name ?? row.message) : (chip.alias ?? from)}
    </button>
  );
}

function promiseOf({ click, isLie, others, fate }: Chip): string {
  if (click === null) return fate === "own" ? "" : "It is sent after the faults have ended, so a click doesn't change it.";
  const together = others === 0 ? "" : `, and ${others} more of this kind from the same sender`;
  if ("add" in click && click.add.kind !== "omit") return `Click to ${click.add.kind} it${together}.`;
  if (isLie) return "Click to take it back.";
  return "Click to take back your move.";
}
