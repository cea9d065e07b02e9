import { capital, range, truthy } from "@bft/core";
import type { Passage } from "@bft/core/classics";
import {
  type Cell,
  type Picture,
  type PicturePair,
  passageKey,
  type Row,
  type Sheet,
  SIGNS,
  type Word,
} from "@bft/observe/picture";

/** Orange for the first value and blue for the second, as in the terminal. */
const COLOURS = [1, 0, 2, 3, 4, 5];

/** The messages that the reader can change. */
interface Choices {
  readonly turns: readonly Passage[];
  change(turn: Passage): void;
}

interface RoundsProps {
  readonly picture: Picture;
  readonly title?: string;
  /** The column that gets a frame. */
  readonly boxed?: number;
  readonly choices?: Choices | undefined;
}

/** The picture of one instance of a classic. */
export function Rounds({ picture, title, boxed, choices }: RoundsProps) {
  const { columns, rows, layout, legend } = picture;
  const classOf = (id: number) => truthy([id === boxed && "boxed", columns[id]?.fault]).join(" ");
  return (
    <figure class={`rounds by-${layout}`} tabIndex={choices === undefined ? 0 : -1}>
      {title !== undefined && <figcaption>{title}</figcaption>}
      <table>
        <tr>
          <td />
          {columns.map(({ title: name, fault }, id) => (
            <th scope="col" class={classOf(id)}>
              {name}
              <small>
                {fault !== null && choices !== undefined ? "you" : fault}
                {id === boxed && "all it sees"}
              </small>
            </th>
          ))}
        </tr>
        {rows.map((row, index) => (
          <tr class={`${row.kind} ${row.label === "" ? "" : "first"}`} style={{ "--row": index }}>
            <th scope="row">
              {row.label} <small>{row.topic}</small>
            </th>
            {range(columns.length).map((id) => (
              <td class={classOf(id)}>
                <Content picture={picture} row={row} id={id} choices={choices} />
              </td>
            ))}
          </tr>
        ))}
      </table>
      <p class="hint legend">
        {[...(layout === "grid" ? ["small numbers: the senders"] : []), ...legend].map((item) => (
          <span>{item}</span>
        ))}
      </p>
    </figure>
  );
}

type ContentProps<Shown extends Row = Row> = RoundsProps & Readonly<{ row: Shown; id: number }>;

function Content({ row, id, ...others }: ContentProps) {
  if (row.kind === "arrow") return <ArrowPart row={row} id={id} {...others} />;
  if (row.kind !== "grid") return <Said cell={row.cells[id] ?? []} />;
  return (
    <div class="places">
      {row.places[id]?.map((cell, from) => (
        <span>
          <small>{from}</small>
          <Said cell={cell.length === 0 ? [{ text: SIGNS.nothing }] : cell} />
        </span>
      ))}
    </div>
  );
}

/** What one column has of an arrow: its start, a piece of its shaft, or its tip and the message. */
function ArrowPart({ picture: { columns }, row: { passage, cell }, id, choices }: ContentProps<Row & { kind: "arrow" }>) {
  const { round, from, to } = passage;
  const isOpen = choices?.turns.some((turn) => passageKey(turn) === passageKey(passage)) === true;
  if (id < Math.min(from, to) || id > Math.max(from, to) || (cell.length === 0 && !isOpen)) return null;
  const isLie = cell.some((word) => word.isLie);
  const isLate = cell.some((word) => word.isLate);
  const style = truthy(["way", from > to && "leftwards", isLie && "lie"]).join(" ");
  if (id === from) return <div class={`${style} start`}>{isLie ? <b class="lying">{SIGNS.lie} lie</b> : <i />}</div>;
  if (id !== to) return <div class={`${style} shaft`} />;
  // Only the sender knows that it lies, so the receiver's column has no mark.
  const words: Cell = cell.length === 0 ? [{ text: "nothing" }] : cell.map((word) => ({ ...word, isLie: false }));
  const text = words.map((word) => truthy([word.text, word.detail]).join(", ")).join(" and ");
  const label = `Round ${round}, ${columns[from]?.title} to ${columns[to]?.title}: ${text}${isLie ? " (a lie)" : ""}${isLate ? " (late)" : ""}`;
  const hint = columns[from]?.fault === null ? "Delay this message, or let it arrive in time" : "Say something else";
  return (
    <div class={`${style} tip`}>
      <i />
      {isOpen ? (
        <button type="button" class="turn" aria-label={label} title={hint} onClick={() => choices?.change(passage)}>
          <Said cell={words} />
        </button>
      ) : (
        <span role="img" aria-label={label}>
          <Said cell={words} />
        </span>
      )}
    </div>
  );
}

function Said({ cell }: { readonly cell: Cell }) {
  return <span class="said">{cell.map(wordChip)}</span>;
}

function wordChip({ text, detail, colour, isLie, isLate, isWrong }: Word) {
  const shade = isLate ? undefined : COLOURS[colour ?? -1];
  const style = shade === undefined ? {} : { background: `var(--v${shade})`, color: shade % 2 === 0 ? "var(--paper)" : "#000" };
  return (
    <b class={`chip ${isLie || isWrong ? "marked" : ""} ${isLie ? "lie" : ""}`} style={style}>
      {truthy([isLie && SIGNS.lie, isLate && SIGNS.late, text, isWrong && ` ${SIGNS.wrong}`]).join("")}
      {detail !== undefined && <small>{detail}</small>}
    </b>
  );
}

export function TwoRuns({ pair: { runs, witness, premise, choices } }: { readonly pair: PicturePair }) {
  return (
    <>
      <div class="two-runs">
        {runs.map(({ title, picture }) => (
          <Rounds picture={picture} title={title} boxed={witness} />
        ))}
      </div>
      <div class="explanation dilemma" role="status">
        <p>{premise}</p>
        {choices.map((choice) => (
          <p>
            <b>{choice}</b>
          </p>
        ))}
      </div>
    </>
  );
}

/** A page with recorded instances. */
export function RoundsPage({ sheet: { title, parts } }: { readonly sheet: Sheet }) {
  return (
    <main class="board sheet">
      <h1>{title}</h1>
      {parts.map(({ verdict, drawing }) => (
        <>
          <p class="caption">{capital(verdict)}</p>
          {"runs" in drawing ? <TwoRuns pair={drawing} /> : <Rounds picture={drawing} />}
        </>
      ))}
    </main>
  );
}
