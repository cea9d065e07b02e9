import { missesFor, type Unmet, unexcused, unmetIn } from "@bft/basics/pass/judge";
import type { Observed } from "@bft/basics/pass/requirements";
import type { Pins, SimulationReport, Transcript } from "@bft/sim";
import { isUnconfirmedStall, reasonOfReplay, type StaleScript } from "@bft/testing/simulated/replay";
import { NamedEffects } from "./observed.ts";

/** One run of `bft sim replay`. A seed has `pins`, and no transcript. */
export interface ReplayedRun {
  readonly report: SimulationReport;
  readonly stale: StaleScript | null;
  readonly transcript: Transcript | null;
  readonly pins?: Pins;
  /** What a program did differently in a second run. */
  readonly different?: string | null;
}

const NO_TRANSCRIPTS = "there is no transcript (*.txt), so nothing was tested";
const NOTHING_EXECUTED = "no replica has executed a batch, so nothing was tested; try more requests or fewer faults";
const NOTHING_SCRIPTED = "nothing happens in this script, so nothing was tested; let a client submit a request";

function observedIn({ report, stale, transcript, pins = {}, different }: ReplayedRun): Observed<"replay"> {
  const { instance, plan, serviceAnswers = [] } = report;
  const isOpenStall = transcript !== null && isUnconfirmedStall(transcript, report);
  // A script can end before any execution, because the fix has made the replicas refuse its attack.
  const isEmpty = instance === undefined && report.stats.executed === 0 && (transcript === null || plan.actions.length === 0);
  const named = serviceAnswers.length > 0 ? { ...pins, service: plan.service } : pins;
  return {
    subject: "replay",
    counts: {
      runs: [{ seen: Number(!isEmpty), why: transcript === null ? NOTHING_EXECUTED : NOTHING_SCRIPTED }],
      verdicts: missesFor([reasonOfReplay({ report, stale })], !isOpenStall),
      determinism: missesFor([different], true),
      assumptions: missesFor([instance?.verdict.kind === "assumption-broken" && instance.verdict.sentence]),
      ...new NamedEffects().add(report).countsFor(named),
    },
  };
}

/** What keeps these runs from passing, apart from violations. `--no-strict` excuses a run that was not judged. */
export function unmetByReplays(runs: readonly ReplayedRun[], isStrict: boolean): readonly Unmet[] {
  const none = { runs: [{ seen: 0, why: NO_TRANSCRIPTS }], verdicts: [], determinism: [], assumptions: [] };
  if (runs.length === 0) return unmetIn([{ subject: "replay", counts: { ...none, fault: [], lie: [], service: [] } }]);
  const open = runs.filter(({ report }) => report.violation === null);
  return unexcused(
    open.flatMap((run) => unmetIn([observedIn(run)])),
    isStrict,
  );
}
