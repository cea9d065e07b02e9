import { ascending, distinct, groupBy, plural, range, truthy, viewName } from "@bft/core";
import type { RecordedExecution } from "../recording/notes.ts";
import { announcementsIn } from "./announcements.ts";
import { BoardColumn } from "./cells.ts";
import type { Chips } from "./chips.ts";
import { VIEWS_MAX } from "./cutoff.ts";
import { type Happened, incidentsOf } from "./incidents.ts";
import type { BoardPicture, BoardRow, Interlude, ViewRows } from "./picture.ts";
import { type BoardMessage, type BoardRun, heardAt } from "./run.ts";

export function viewsOf(run: BoardRun, chips: Chips): Pick<BoardPicture, "views" | "notes"> {
  const { protocol, lasso, seq, beginnings } = run;
  const incidents = groupBy(incidentsOf(run), ({ view }) => view);
  const messages = groupBy(run.shown, ({ row }) => row);
  const executions = groupBy(run.executions, (each) => run.viewOf(each));
  const lap = lasso?.kind === "views" ? lasso : null;
  const all = ascending(new Set([...beginnings.keys(), ...messages.keys(), ...executions.keys()])).filter(
    (view) => lap === null || view < lap.next,
  );
  const views = all.slice(0, VIEWS_MAX).map((view): Omit<ViewRows, "calmFrom"> => {
    const rows = rowsIn(run, chips, view, messages.get(view) ?? [], executions.get(view) ?? []);
    return {
      view,
      label: `${protocol.words.view} ${viewName(view)}`,
      leader: beginnings.get(view)?.leader ?? proposerIn(run, messages.get(view) ?? []),
      isInLoop: lap !== null && view >= lap.first,
      rows,
      interludes: interludesIn(run, view, rows, incidents.get(view) ?? []),
    };
  });
  const notes = truthy([
    run.hasOtherNumbers && `The board shows only what concerns ${protocol.words.seq} ${seq}.`,
    all.length > VIEWS_MAX && `It ends after ${VIEWS_MAX} ${plural(protocol.words.view)}.`,
    all.length <= VIEWS_MAX && lasso === null && (run.isCut || !run.recording.isWhole) && "The run goes on after its last row.",
    lasso !== null && "It shows one turn of the loop, which then repeats for ever.",
  ]);
  return { views: withCalm(views), notes };
}

/** In a chain, a later view matters although no replica has begun it with the board's number. */
function proposerIn({ correct }: BoardRun, shown: readonly BoardMessage[]): number | null {
  return shown.find(({ saying, letter }) => saying.phase === 0 && correct.includes(letter.from))?.letter.from ?? null;
}

/** The picture has no faults after its last row that begins before they end. */
function withCalm(views: readonly Omit<ViewRows, "calmFrom">[]): readonly ViewRows[] {
  const hasFaults = ({ isAfterFaults }: BoardRow) => !isAfterFaults;
  const last = views.findLastIndex(({ rows }) => rows.some(hasFaults));
  return views.map((view, index) => ({ ...view, calmFrom: index < last ? null : view.rows.findLastIndex(hasFaults) + 1 }));
}

/** What begins a view, then its phases even if nobody gets to them, then the rest. Evidence precedes its message. */
function kindsIn(run: BoardRun, view: number, shown: readonly BoardMessage[], hasBegun: boolean): readonly string[] {
  const phases: readonly string[] = run.protocol.plain?.module.phases ?? [];
  const table = [...(run.protocol.plain?.table?.keys() ?? [])];
  const byKind = groupBy(shown, ({ saying }) => run.slots.ownerOf(saying.kind) ?? saying.kind);
  const isCorrect = ({ letter }: BoardMessage) => !run.liars.includes(letter.from);
  const firstVote = shown.find((each) => phases.includes(each.saying.kind) && isCorrect(each));
  const firstPhase = table.findIndex((kind) => phases.includes(kind));
  function opensView(kind: string): boolean {
    const early = byKind.get(kind)?.filter(({ letter }) => letter.tick <= (firstVote?.letter.tick ?? run.end)) ?? [];
    const changesView = view > 0 && early.some(({ saying }) => saying.view !== null);
    // A liar can send anything first, and without a vote there is nothing to come before. Then the table decides.
    const isSentFirst =
      firstVote !== undefined && early.some((each) => isCorrect(each) && each.letter.tick < firstVote.letter.tick);
    const isDeclaredFirst = early.length > 0 && table.indexOf(kind) < firstPhase;
    return changesView || isSentFirst || isDeclaredFirst;
  }
  const others = [...byKind.keys()].filter((kind) => !phases.includes(kind));
  const announcements = hasBegun ? announcementsIn(run, view) : [];
  const opening = table.filter((kind) => others.includes(kind) && opensView(kind) && !announcements.includes(kind));
  const ofPhases = phases.filter((kind) => hasBegun || byKind.has(kind));
  return distinct([...opening, ...announcements, ...ofPhases, ...(run.guide.rows ?? []), ...others]).flatMap((kind) => {
    const sent = byKind.get(kind)?.map(({ saying }) => saying.kind) ?? [];
    return distinct([...sent.filter((each) => each !== kind), kind]);
  });
}

function rowsIn(
  run: BoardRun,
  chips: Chips,
  view: number,
  shown: readonly BoardMessage[],
  executions: readonly RecordedExecution[],
): readonly BoardRow[] {
  const beginning = run.beginnings.get(view);
  const columns = range(run.plan.replicas).map((replica) => new BoardColumn(run, chips, view, replica));
  let tick = beginning?.tick ?? 0;
  const rows = kindsIn(run, view, shown, beginning !== undefined).flatMap((message) => {
    const ofKind = run.inRow(view, message);
    const byLabel = groupBy(ofKind, ({ saying }) => truthy([message, run.slots.forwardedIn(saying)]).join(" "));
    return (ofKind.length === 0 ? [message] : [...byLabel.keys()]).map((label): BoardRow => {
      const inRow = byLabel.get(label) ?? [];
      tick = inRow[0]?.letter.tick ?? tick;
      const cells = columns.map((column) => column.add({ message, inRow, ofKind }));
      return { message, label, role: roleOf(run, view, message), isAfterFaults: tick > run.healed, cells };
    });
  });
  if (executions.length === 0) return rows;
  const isAfterFaults = executions.every((each) => each.tick > run.healed);
  const cells = columns.map((column) => column.addExecutions(executions));
  return [...rows, { message: null, label: "executes", role: "execution", isAfterFaults, cells }];
}

function roleOf(run: BoardRun, view: number, kind: string): BoardRow["role"] {
  const phases: readonly string[] = run.protocol.plain?.module.phases ?? [];
  if (kind === phases[0]) return "proposal";
  if (kind === phases[1]) return "first-vote";
  if (phases.includes(kind) || run.thresholds.some(({ of }) => of === kind)) return "vote";
  return announcementsIn(run, view).includes(kind) ? "announcement" : "other";
}

/** A timeout stands above the message that it causes, and a crash below the last row that the replica has reached. */
function interludesIn(
  run: BoardRun,
  view: number,
  rows: readonly BoardRow[],
  incidents: readonly Happened[],
): readonly Interlude[] {
  function placeOf({ kind, replica, sends, tick }: Happened): number {
    const isEarlier = (shown: BoardMessage) => (heardAt(shown, replica) ?? Number.NaN) < tick;
    const hasExecuted = run.executions.some((each) => each.replica === replica && each.tick < tick);
    const isReached = ({ message }: BoardRow) => (message === null ? hasExecuted : run.inRow(view, message).some(isEarlier));
    if (kind === "crash" || kind === "restart") return rows.findLastIndex(isReached) + 1;
    const index = sends === null ? -1 : rows.findIndex(({ message }) => message === sends);
    return index < 0 ? rows.length : index;
  }
  const timeouts = incidents.filter(({ kind, sends }) => kind === "timeout" && sends === null);
  // It is worth a word that a replica follows only where others leave on their timeouts.
  const isShown = ({ kind, replica }: Happened) =>
    kind !== "follows" || (timeouts.length > 0 && timeouts.every((each) => each.replica !== replica));
  return [...groupBy(incidents.filter(isShown), placeOf)].map(([before, all]) => ({
    before,
    incidents: all.map(({ kind, replica, text, timer, seconds }) => ({ kind, replica, text, timer, seconds })),
  }));
}
