import { groupBy, truthy } from "@bft/core";
import { timeText } from "@bft/sim";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { draft, type GridMark, type SourceQuestion, WEIGHTS } from "../drafts.ts";
import { countText, ids, type ReportNames } from "../names.ts";
import type { Tracer } from "../tracer.ts";
import type { StallSection } from "./at-rest.ts";
import { deadEndOf } from "./dead-end.ts";
import type { Standstill } from "./lasso.ts";
import { liesOf, lieText } from "./moves.ts";
import { wayInText } from "./way-in.ts";

/** A loop within one view. The replicas wait as in a dead end, and messages put off the timer that would free them. */
export function standstillOf(
  slice: TraceSlice,
  names: ReportNames,
  core: readonly number[],
  lasso: Standstill,
  tracer: Tracer | undefined,
): StallSection {
  const { restarts, moves, ms, turns, hasFired } = lasso;
  const [first] = restarts;
  const view = slice.standingOf(first.replica);
  const rest = deadEndOf(slice, names, core, tracer);
  const restarted = [...groupBy(restarts, ({ cause }) => cause).values()].map((all) => {
    const [{ cause, tick, timer }] = all;
    const lie = lieText(slice, names, cause, view);
    const saying = slice.reader.read(cause.signed, slice.seq);
    const [kind, shownIn] = [saying?.kind ?? cause.signed.kind, saying?.view ?? view];
    const marks = [
      { replica: cause.from, text: `sends ${kind}`, tone: slice.lies(cause.from) ? "lie" : "plain" } as const,
      ...all.map((each): GridMark => ({ replica: each.replica, text: `restarts "${each.timer}"`, tone: "fatal" })),
    ];
    const sender = `${slice.lies(cause.from) ? "liar" : "replica"} ${cause.from}`;
    const receivers = all.filter((each) => each.timer === timer).map(({ replica }) => replica);
    const text = `The ${lie} from ${sender} restarts the timer "${timer}" of ${ids(receivers)}.`;
    const arrows = receivers.map((to) => ({ from: cause.from, to, kind, view: shownIn, batch: null, isInTime: true }));
    return { ...draft(text, "fatal", WEIGHTS.vital, tick, arrows), marks, view };
  });
  const again = `${timeText(ms)} later, the replicas remember the same, and the next turn begins.`;
  const count = `The run has ${countText(turns)} such turns${hasFired ? "" : `, and the timer "${first.timer}" of ${first.replica} fires in none of them`}.`;
  const question: SourceQuestion = {
    why: `replica ${first.replica} restarts its timer "${first.timer}"`,
    replica: first.replica,
    tick: first.tick,
    did: "wait",
    name: first.timer,
  };
  const steps = [...liesOf(slice, names, moves, view), ...restarted].sort((a, b) => a.tick - b.tick);
  return {
    ...rest,
    drafts: truthy([
      ...rest.drafts,
      ...steps.map((each) => ({ ...each, isDrawn: true as const })),
      draft(count, "fatal", WEIGHTS.vital, slice.end),
    ]),
    questions: [question, ...rest.questions],
    turn: { wayIn: wayInText(slice, names, []), steps, same: again },
  };
}
