import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { causeOf, hidesCause } from "@bft/cluster/loop/cause";
import { failureIn, symptomOf } from "@bft/cluster/loop/symptom";
import { withoutDetails } from "@bft/counterexamples";
import { pathsIn } from "../folder/files.ts";
import { SYMPTOM_MARK } from "../folder/saved.ts";
import { readLog } from "./logs.ts";
import type { FailedRun } from "./one-run.ts";

/** A crash that release 0.8.0 has saved. Its id says nothing about the cause. */
export interface FormerCrash {
  readonly id: string;
  readonly file: string;
  readonly what: string;
  /** That of the failed replica. Empty in a clone, because git ignores logs. */
  readonly log: string;
}

export function formerCrashIn(
  folder: string,
  file: string,
  { name, about, text }: Readonly<Record<"name" | "about" | "text", string>>,
): FormerCrash | null {
  if (!/^crash-[\da-f]{8}$/.test(name) || text.includes(SYMPTOM_MARK)) return null;
  const what = about.replace(/\. The replicas part .*/s, "");
  const replica = /^replica (\d+)/.exec(what)?.[1];
  const log = orNull(() => readLog(path.join(pathsIn(folder).logs, name, `replica-${replica}.log`))) ?? "";
  return { id: name, file, what, log };
}

/**
 * Whether the run has the same cause, as far as the former finding tells.
 * @param replayed the file that the run has played, if any
 */
export function isSameCrash(
  { file, what, log }: FormerCrash,
  run: Pick<FailedRun, "checker" | "symptom" | "failure">,
  replayed: string | null,
): boolean {
  if (run.checker !== "broke") return false;
  const symptomIn = (text: string, output = "") =>
    symptomOf({ checker: "broke", what: text, replicas: [], height: null, cause: causeOf(failureIn(text), output) });
  const failure = failureIn(what);
  if (causeOf(failure, log) !== null) return symptomIn(what, log) === run.symptom;
  if (!hidesCause(failure)) return symptomIn(what) === symptomIn(run.failure);
  const lastLine = /after the line "(.*)"$/.exec(failure)?.[1] ?? "";
  if (/^[\w.]*(Error|Exception|fatal)\b/i.test(lastLine)) return run.symptom.includes(withoutDetails(lastLine));
  // Only its own scenario can tell what it was.
  return replayed === file && hidesCause(run.failure);
}
