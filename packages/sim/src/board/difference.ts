import { distinct, listed, truthy, viewName } from "@bft/core";
import type { Difference } from "./picture.js";
import type { BoardRun } from "./run.js";
import { waitsOf } from "./standing.js";

/** Something that a correct replica sends or executes. */
type Act = Pick<Difference, "view" | "message" | "replica"> &
  Readonly<{ tick: number; what: string; phase: number | null; digest: string | null }>;

function actsOf(run: BoardRun): readonly Act[] {
  const sent = run.shown.flatMap(({ letter: { from: replica, tick }, saying, row: view }) =>
    run.correct.includes(replica)
      ? { ...saying, replica, tick, view, message: saying.kind, what: `send ${run.says(saying)}` }
      : [],
  );
  const executed = run.executions.map((each) => {
    const { replica, tick, digest } = each;
    const what = `execute ${run.batches.nameOf(digest)}`;
    return { replica, tick, view: run.viewOf(each), message: null, what, digest, phase: Number.POSITIVE_INFINITY };
  });
  return [...executed, ...sent].sort((a, b) => a.tick - b.tick);
}

/** The first thing that a correct replica does in `one` but not in `other`, and how it stands there instead. */
export function differenceOf(one: BoardRun, other: BoardRun): Difference | null {
  const others = actsOf(other);
  const inPlaceOf = (act: Act) =>
    others.filter(({ replica, view, message }) => replica === act.replica && view === act.view && message === act.message);
  const act = actsOf(one).find((each) => !inPlaceOf(each).some(({ what }) => what === each.what));
  if (act === undefined) return null;
  const { replica, view, message, what } = act;
  const start = `In ${other.protocol.words.view} ${viewName(view)}, replica ${replica}`;
  const common = { replica, view, message, batch: act.digest === null ? null : one.batches.nameOf(act.digest) };
  const instead = inPlaceOf(act)[0]?.what.replace(" ", "s ");
  if (instead !== undefined) return { ...common, text: `${start} now ${instead}.` };
  return {
    ...common,
    text: `${start} doesn't ${what}.${refusalsBy(other, act)}${unvotedBy(other, act)}${lackOf(other, act)}`,
  };
}

function refusalsBy({ shown, protocol }: BoardRun, { replica, view }: Act): string {
  const refused = shown.filter(({ letter: { dropped, taken }, row }) => {
    const isFault = protocol.explanations.reasons[dropped.get(replica) ?? ""]?.kind === "fault";
    return row === view && isFault && !taken.has(replica);
  });
  const texts = distinct(refused.map(({ saying, letter }) => `the ${saying.kind} from ${letter.from}`));
  return texts.length === 0 ? "" : ` It refuses ${listed(texts)}.`;
}

/** The proposal that the replica has but doesn't follow, and what it remembers about other batches at that moment. */
function unvotedBy(run: BoardRun, { replica, view, digest }: Act): string {
  const proposal = run.shown.find((each) => each.row === view && each.saying.digest === digest && run.isUnvoted(each, replica));
  const state = proposal && run.recording.stateAt(replica, proposal.letter.taken.get(replica) ?? 0);
  if (proposal === undefined || state?.view !== view) return "";
  const isRival = (value: unknown) => typeof value === "string" && value !== digest && run.slots.reader.batches.has(value);
  const rivals = Object.entries(state.memory).filter(([, value]) => [value].flat().some(isRival));
  const memory = listed(rivals.map(([name, value]) => `${name} = ${run.batches.textOf(value)}`));
  const parts = truthy([`It has the ${run.says(proposal.saying)}`, rivals.length > 0 && `but remembers ${memory}`]);
  return ` ${parts.join(", ")}.`;
}

/** The first earlier phase in which the replica has too few votes for that batch. */
function lackOf(run: BoardRun, { replica, view, digest, phase }: Act): string {
  const last = run.recording.statesOf(replica).findLast((state) => state.view === view && state.executed < run.seq);
  const waits = last === undefined ? [] : waitsOf(run, replica, last);
  const earlier = waits.filter((each) => each.digest === digest && (each.phase ?? 0) < (phase ?? 0));
  const [first] = earlier.sort((a, b) => (a.phase ?? 0) - (b.phase ?? 0));
  return first === undefined ? "" : ` It waits for ${first.text}.`;
}
