import { ascending, capital, distinct, groupBy, listed, replicasDo } from "@bft/core";
import { harmOf } from "@bft/observe";
import type { RecordedExecution } from "../recording/notes.ts";
import { headlineOf } from "../report/headline.ts";
import { ReportNames } from "../report/names.ts";
import type { BoardVerdict } from "./picture.ts";
import type { BoardRun } from "./run.ts";

/** The sentence above the board. */
export function verdictOf(run: BoardRun): BoardVerdict {
  const { violation, slice, executions, correct, seq, protocol } = run;
  const sides = sidesOf(run);
  const at = seq === 1 ? "" : ` at ${protocol.words.seq} ${seq}`;
  const checker = violation?.checker ?? null;
  const common = { checker, violation: checker && violationName(checker), isPending: run.judgement === undefined, isDrawn: true };
  if (violation !== null && sides.length > 1) return { ...common, text: `A fork${at}: ${sides.join(", but ")}.` };
  if (violation !== null) {
    const harm = harmOf(violation.checker);
    if (harm === "stall" && slice !== null)
      return { ...common, isDrawn: false, text: headlineOf(slice, new ReportNames(slice), {}) };
    const start = harm === null ? `The rule ${violation.checker} is broken` : `A ${harm}`;
    return { ...common, isDrawn: false, text: `${start}: ${violation.what}` };
  }
  const unconfirmed = run.judgement?.unconfirmed;
  if (unconfirmed !== undefined) return { ...common, unconfirmed, text: `A stall is unconfirmed. ${unconfirmed}` };
  const idle = correct.filter((id) => executions.every(({ replica }) => replica !== id));
  if (sides.length === 0) return { ...common, text: `No replica executes anything${at}${common.isPending ? " yet" : ""}.` };
  const others = idle.length === 0 ? "" : `, and ${replicasDo(idle, "execute")} nothing yet`;
  return { ...common, text: `${capital(listed(sides))}${at}${others}.` };
}

/** For example `fork`, `stall`, or `violation of finality`. */
export function violationName(checker: string): string {
  return harmOf(checker)?.replace("-", " ") ?? `violation of ${checker}`;
}

/** Who executes which batch. A replica is on two sides if it forgets what it has executed. */
function sidesOf({ executions, batches }: BoardRun): readonly string[] {
  const isFirst = ({ replica, digest }: RecordedExecution) =>
    executions.find((each) => each.replica === replica)?.digest === digest;
  return [...groupBy(executions, ({ digest }) => digest)].map(([digest, all]) => {
    const replicas = ascending(distinct(all.map(({ replica }) => replica)));
    return `${all.some(isFirst) ? "" : "later "}${replicasDo(replicas, "execute")} ${batches.longNameOf(digest)}`;
  });
}
