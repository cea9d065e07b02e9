import { smallerPlans } from "@bft/cluster/loop/shrink";
import type { Plan } from "@bft/cluster/loop/steps";
import { type Examination, type LiveFinding, liveFinding } from "./finding.ts";
import type { FailedRun, LiveRun } from "./one-run.ts";

const REPETITIONS = 3;
/** The rest of a finding's time is for its repetitions. */
const SHRINKING_SHARE = 0.7;

/** What an examination needs from its test. */
export interface Examiner {
  /** Plays a plan on a new cluster. Null if `limit` has ended it. */
  play(plan: Plan, doing: string, limit: AbortSignal | null): Promise<LiveRun | null>;
  /** Gets the finding after each change. */
  onChange(finding: LiveFinding): void;
  /** Gets a run that has shown another finding. */
  onOther(run: FailedRun): void;
}

/**
 * Drops faults as long as the finding still shows, and then repeats it.
 *
 * Real processes never repeat a run exactly, so a smaller plan that holds might only have been lucky. Each is still
 * tried only once, because it needs a new cluster. The repetitions tell how well the scenario shows the bug. Each
 * one saves every later replay several runs (pipeline/luck.ts), so they are played even if the time is up.
 */
export async function examine(first: LiveFinding, ms: number, examiner: Examiner): Promise<void> {
  const { id } = first;
  const beganMs = performance.now();
  const hasTime = (share: number) => performance.now() - beganMs < share * ms;
  const limit = AbortSignal.timeout(Math.max(0, Math.ceil(ms)));
  let finding = first;

  function update(changes: Partial<Examination>, run = finding.run): void {
    finding = liveFinding(run, { ...finding.examination, ...changes });
    examiner.onChange(finding);
  }

  function showsIt(run: LiveRun | null): run is FailedRun {
    if (run?.kind !== "violated") return false;
    if (run.id !== id) examiner.onOther(run);
    return run.id === id;
  }

  const tried = new Set<string>();
  for (;;) {
    const smaller = [...smallerPlans(finding.run.plan, finding.run.replicas)].find((plan) => !tried.has(JSON.stringify(plan)));
    update({ mightBeSmaller: smaller !== undefined });
    if (smaller === undefined || !hasTime(SHRINKING_SHARE)) break;
    const run = await examiner.play(smaller, `shrinking ${id}`, limit);
    if (run !== null) tried.add(JSON.stringify(smaller));
    if (showsIt(run)) update({}, run);
  }

  for (let { repeated } = finding.examination; repeated < REPETITIONS; repeated++) {
    const run = await examiner.play(finding.run.plan, `repeating ${id}`, null);
    if (run === null) return;
    update({ repeated: repeated + 1, shownAgain: finding.examination.shownAgain + Number(showsIt(run)) });
  }
}
