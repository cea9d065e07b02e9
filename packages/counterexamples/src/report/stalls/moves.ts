import { capital, distinct, groupBy, listed, viewInEpoch } from "@bft/core";
import { type Occasion, timeText, turnAt } from "@bft/sim";
import type { Letter, ToldMove } from "../../recording/notes.ts";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { draft, type PlacedDraft, type TurnStep, WEIGHTS } from "../drafts.ts";
import { ids, type ReportNames } from "../names.ts";
import { extrasOf } from "../talk.ts";
import type { Lap } from "./lasso.ts";

// What the adversary does in one turn of a loop. These are the lines of the transcript that the run has carried out.

/** Each sentence belongs to the view of its occasion. */
export function movesIn(slice: TraceSlice, names: ReportNames, { first, next, moves }: Lap): readonly TurnStep[] {
  const epochBegins = first - viewInEpoch(first);
  const viewOf = ({ move: { occasion }, turn }: ToldMove) => epochBegins + occasion.view.first + turn * occasion.view.step;
  const told = moves.filter((each) => viewOf(each) >= first && viewOf(each) < next);
  const lies = [...groupBy(told, viewOf)].flatMap(([view, all]) => liesOf(slice, names, all, view));
  return [...lies, ...delaysIn(slice, first, next)];
}

/** One sentence for each occasion. @param view that of the replicas */
export function liesOf(slice: TraceSlice, names: ReportNames, moves: readonly ToldMove[], view: number): readonly TurnStep[] {
  return [...groupBy(moves, ({ move, turn }) => `${occasionText(slice, move.occasion)} ${turn}`).values()].map((all) => {
    const parts = [...groupBy(all, ({ letter }) => lieText(slice, names, letter, view))].map(
      ([text, some]) => `${text} to ${ids(some.map(({ receiver }) => receiver))}`,
    );
    const liars = names
      .subject(
        all.map(({ letter }) => letter.from),
        "send",
      )
      .toLowerCase();
    const text = `${capital(occasionText(slice, all[0].move.occasion))}, ${liars} ${parts.join(", and ")}.`;
    // The lie comes before the step that takes it.
    return { ...draft(text, "lie", WEIGHTS.vital, all[0].tick - 0.5), view, lies: all.map(({ letter }) => letter.signed) };
  });
}

function occasionText({ protocol }: TraceSlice, occasion: Occasion): string {
  const { replica } = occasion;
  if (occasion.kind === "enters") return `when ${replica} enters this ${protocol.words.view}`;
  if (occasion.kind === "sends") return `when ${replica} sends ${occasion.name}`;
  return `just ${occasion.kind === "before-timer" ? "before" : "after"} ${replica}'s timer "${occasion.name}" fires`;
}

/** It names the message's view only if that is another one. */
export function lieText(slice: TraceSlice, names: ReportNames, { signed }: Letter, view: number): string {
  const said = slice.reader.read(signed, slice.seq);
  if (said === null) return signed.kind;
  const other = said.view === null || said.view === view ? "" : ` of ${names.view(said.view)}`;
  return `${said.kind}${other}${names.forBatch(said)}${extrasOf(slice, names, said)}`;
}

function delaysIn(slice: TraceSlice, first: number, next: number): readonly PlacedDraft[] {
  const delays = (slice.plan.heal.moves ?? []).filter((move) => move.kind === "delay");
  const delayed = slice.messages.flatMap((message) => {
    const { kind, view, from, to } = message;
    const lines = delays.filter(
      (each) => each.message === kind && each.from.includes(from) && turnAt(each.view, viewInEpoch(view)) !== null,
    );
    const receivers = view >= first && view < next ? [...to].filter((id) => id !== from) : [];
    return receivers.flatMap((id) =>
      lines
        .filter((each) => each.to.includes(id))
        .slice(0, 1)
        .map(({ ms }) => ({ message, id, ms })),
    );
  });
  return [...groupBy(delayed, ({ message, ms }) => `${message.view} ${message.kind} ${ms}`).values()].map((all) => {
    const links = [...groupBy(all, ({ message }) => message.from)].map(
      ([from, some]) => `from ${from} to ${ids(some.map(({ id }) => id))}`,
    );
    const [{ message, ms }] = all;
    const text = `Every ${message.kind} ${listed(distinct(links))} takes ${timeText(ms)}.`;
    return { ...draft(text, "fault", WEIGHTS.vital, message.tick + 0.1), view: message.view };
  });
}
