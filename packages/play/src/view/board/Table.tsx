import { capital, distinct, range, truthy } from "@bft/core";
import type { BoardPicture, BoardRow, Incident, Interlude, ViewRows } from "@bft/counterexamples/board";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { personIn } from "../../board/captions.ts";
import type { BoardState, Drawn } from "../../board/state.ts";
import { BoardCell, colourOf } from "./Cell.tsx";

/** More replicas than this get narrow columns. */
const ROOMY_REPLICAS = 5;

type TableProps = Readonly<{ board: BoardState; drawn: Drawn }>;
type ViewProps = TableProps & Readonly<{ view: ViewRows }>;

/** Each replica has a column, and in it one card for each view. */
export function Table({ board, drawn }: TableProps) {
  const { replicas, liars, views } = drawn.picture;
  const table = useKeptFocus();
  useEffect(() => table.current?.querySelector(".marked")?.scrollIntoView({ block: "center" }), [drawn.isWhole]);
  return (
    <table
      ref={table}
      class={`cells ${replicas > ROOMY_REPLICAS ? "crowded" : ""}`}
      aria-busy={board.isBusy}
      onKeyDown={moveFocus}
    >
      <thead>
        <tr>
          <td />
          {range(replicas).map((id) => (
            <th scope="col" class={liars.includes(id) ? "liar" : ""}>
              <Head board={board} drawn={drawn} id={id} />
            </th>
          ))}
        </tr>
      </thead>
      {views.map((view) => (
        <View key={view.view} board={board} drawn={drawn} view={view} />
      ))}
    </table>
  );
}

/** A replica, and how it ends. So a fork stays in sight while the views scroll. */
function Head({ board, drawn: { picture }, id }: TableProps & Readonly<{ id: number }>) {
  const { executed = [], isDown = false } = picture.endings[id] ?? {};
  const isLiar = picture.liars.includes(id);
  const hasSeat = !("text" in board.subject.setup);
  const isForked = picture.verdict.checker === "agreement" && picture.verdict.isDrawn && executed.length > 0;
  return (
    <div class={`head ${isForked ? "forked" : ""}`}>
      <b class="disc">{id}</b>
      <div>
        <b>{isLiar ? "Liar" : `Replica ${id}`}</b>
        {executed.map((batch) => (
          <small>
            {hasSeat && personIn(picture, batch) !== null ? "seat to " : "executes "}
            <b class={`executed ${colourOf(picture, batch)}`}>{picture.batches[batch]?.name}</b>
          </small>
        ))}
        {!isLiar && executed.length === 0 && !isDown && <small>has not decided</small>}
        {isDown && <small class="alarm">is down</small>}
      </div>
    </div>
  );
}

function View(props: ViewProps) {
  const { view, drawn } = props;
  const interludeAt = (index: number) => {
    const interlude = view.interludes.find(({ before }) => before === index);
    return interlude && <Incidents key={`before ${index}`} picture={drawn.picture} view={view} interlude={interlude} />;
  };
  return (
    <tbody class={view.isInLoop ? "loop" : ""}>
      <tr>
        <th scope="rowgroup" colSpan={drawn.picture.replicas + 1}>
          {capital(view.label)} <span class="muted">{aboutView(drawn.picture, view)}</span>
        </th>
      </tr>
      {view.rows.flatMap((row, index) => [interludeAt(index), <Row key={row.label} {...props} row={row} />])}
      {interludeAt(view.rows.length)}
    </tbody>
  );
}

function aboutView({ leaderWord, liars }: BoardPicture, { leader, isInLoop, rows, calmFrom }: ViewRows): string {
  const first = calmFrom ?? rows.length;
  const calm = first === 0 ? "after the faults" : `the faults end before “${rows[first]?.label}”`;
  const role = leaderWord === "leader" ? "" : `, the ${leaderWord}`;
  const led = leader !== null && `led by ${liars.includes(leader) ? "liar" : "replica"} ${leader}${role}`;
  return truthy([led, first < rows.length && calm, isInLoop && "part of a loop that repeats for ever"]).join(" · ");
}

function Row(props: ViewProps & Readonly<{ row: BoardRow }>) {
  const { view, row, drawn } = props;
  // Rows are in the order of views, so one that is sent after the faults can stand above losses.
  const isAboveFaults = view.rows.indexOf(row) < (view.calmFrom ?? view.rows.length);
  const proposal = view.rows.find(({ role }) => role === "proposal")?.label;
  return (
    <tr data-row={`${view.view} ${row.label}`}>
      <th scope="row">
        {row.label}
        {row.cells.some(({ tally }) => tally?.proposal) && <small>{proposal} counts</small>}
        {row.isAfterFaults && isAboveFaults && <small>after the faults</small>}
      </th>
      {row.cells.map((cell, replica) =>
        drawn.picture.liars.includes(replica) ? <td class="liar" /> : <BoardCell {...props} cell={cell} replica={replica} />,
      )}
    </tr>
  );
}

type IncidentsProps = Readonly<{ picture: BoardPicture; view: ViewRows; interlude: Interlude }>;

function Incidents({ picture: { replicas, liars }, view, interlude: { incidents } }: IncidentsProps) {
  const label = distinct(incidents.flatMap(({ kind }) => (kind === "follows" ? [] : kind))).join(", ");
  return (
    <tr class="incidents" data-row={`${view.view} ${label}`}>
      <th scope="row">{label}</th>
      {range(replicas).map((id) => (
        <td class={liars.includes(id) ? "liar" : ""} data-replica={id}>
          {incidentsAt(incidents, id).map(({ kind, text, timer, seconds }) => (
            <p
              class={`incident ${kind}`}
              title={truthy([timer !== null && `timer “${timer}”`, `at ${seconds.toFixed(2)} s`]).join(", ")}
            >
              {kind === "timeout" && <small class="phase">timeout</small>}
              <span>{text}</span>
            </p>
          ))}
        </td>
      ))}
    </tr>
  );
}

/** A timer that fires again with the same effect is drawn once. */
function incidentsAt(incidents: readonly Incident[], id: number): readonly Incident[] {
  const own = incidents.filter(({ replica }) => replica === id);
  return own.filter(({ text }, index) => text !== own[index - 1]?.text);
}

/** A message that leaves its slot becomes another element. This gives it the focus back. */
function useKeptFocus() {
  const table = useRef<HTMLTableElement>(null);
  const focused = (document.activeElement as HTMLElement | null)?.dataset["message"];
  useLayoutEffect(() => {
    if (focused === undefined) return;
    table.current?.querySelector<HTMLElement>(`[data-message="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
  });
  return table;
}

/** The arrow keys lead from cell to cell, so that nobody needs a hundred Tabs. */
function moveFocus(event: KeyboardEvent): void {
  const cell = (event.target as Element).closest("td, th") as HTMLTableCellElement | null;
  const rows = [...(event.currentTarget as Element).querySelectorAll("tr")].filter((row) => row.querySelector("button"));
  const row = rows.indexOf(cell?.parentElement as HTMLTableRowElement);
  const buttons = [...(rows[row]?.querySelectorAll("button") ?? [])];
  const inRow = (step: number) => rows[row + step]?.cells[cell?.cellIndex ?? 0]?.querySelector("button");
  const beside = (step: number) => buttons[buttons.indexOf(event.target as HTMLButtonElement) + step];
  const next = { ArrowUp: inRow(-1), ArrowDown: inRow(1), ArrowLeft: beside(-1), ArrowRight: beside(1) }[event.key];
  if (next == null) return;
  event.preventDefault();
  next.focus();
}
