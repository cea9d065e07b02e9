import type { BoardPicture, CellInspection, PictureCell } from "@bft/counterexamples/board";
import { personIn } from "../../board/captions.ts";
import type { Place } from "../../board/questions.ts";
import type { BoardState } from "../../board/state.ts";
import { Button } from "../drawing.tsx";

export type PanelProps = Readonly<{
  board: BoardState;
  picture: BoardPicture;
  place: Place;
  cell: PictureCell;
  inspection: CellInspection;
}>;

/** One replica at the moment of one cell, and what the player can do to it there. */
export function Inspector(props: PanelProps) {
  const { board, cell, inspection } = props;
  const { memory, waits, canAct } = inspection;
  const withFields = cell.chips.filter(({ fields }) => fields !== "");
  return (
    <>
      <p>{standingText(props)}</p>
      <List title="In this row" items={cell.chips.map(({ text }) => text)} />
      <List title="At this moment, it waits for" items={waits} />
      {canAct && board.offers("timeout") && <Disturbances {...props} />}
      <Fields summary="What it remembers, as variables of the code" fields={memory} />
      <Fields
        summary="The other fields of these messages"
        fields={withFields.map(({ from, fields }) => [`from ${from}`, fields])}
      />
    </>
  );
}

function standingText({ board, picture, inspection: { standing, position } }: PanelProps): string {
  if (position === null || "text" in board.subject.setup) return standing;
  if (position.executed === null)
    return position.isPast ? standing : `It is in ${position.view}, and has given the seat to nobody.`;
  const person = personIn(picture, position.executed);
  return person === null ? standing : `It is in ${position.view}, and has given the seat to ${person}.`;
}

function Disturbances({ board, cell: { moment }, inspection: { timers } }: PanelProps) {
  return (
    <div class="row actions">
      {timers.map((timer) => (
        <Button
          class="outlined"
          onClick={() => board.add([{ kind: "fire", timer, ...moment }])}
          text={timers.length === 1 ? "Time out now" : `Time out now (timer “${timer}”)`}
        />
      ))}
      <Button class="outlined" onClick={() => board.add([{ kind: "restart", ...moment }])} text="Restart it" />
    </div>
  );
}

function List({ title, items }: Readonly<{ title: string; items: readonly string[] }>) {
  if (items.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <ul>
        {items.map((text) => (
          <li>{text}</li>
        ))}
      </ul>
    </>
  );
}

function Fields({ summary, fields }: Readonly<{ summary: string; fields: CellInspection["memory"] }>) {
  if (fields.length === 0) return null;
  return (
    <details>
      <summary>{summary}</summary>
      <dl>
        {fields.map(([field, value]) => (
          <div>
            <dt>{field}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </details>
  );
}
