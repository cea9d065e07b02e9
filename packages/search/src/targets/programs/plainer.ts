import { type Action, endingSoonAfter, type Plan, unlessCut, withBriefProgramLimit, withShortLimit } from "@bft/sim";
import { isInvented } from "@bft/sim/program";
import { doing } from "../../driver/activity.ts";
import { type Finding, failing } from "../../driver/finding.ts";
import { withoutRecovery } from "../../driver/plan.ts";

export function isLiarsCrash({ plan, violation }: Finding): boolean {
  return violation.checker === "broke" && violation.replicas.some((id) => plan.twins.includes(id));
}

/** Leaves out each kind of fault that the finding doesn't need, so that its story blames no bystander. */
export function plainer(whole: Finding, leftOut: readonly string[]): Finding {
  const isEarly = whole.violation.at < whole.plan.heal.at;
  return (
    unlessCut(() => withFewerFaults(whole, leftOut, isEarly ? withoutRecovery : endingSoonAfter(whole.plan, whole.violation))) ??
    whole
  );
}

/**
 * Takes a run that was stuck for a part of its limit, and returns what the full limit shows. It leaves out the needless
 * faults first, so that usually only one run has to wait that long.
 */
export function lastingStall(suspected: Finding, leftOut: readonly string[]): Finding | null {
  let other: Finding | null = null;
  // Within a short limit, a slow recovery looks like a stall. So if the result recovers, a longer limit gets its turn.
  for (const shortened of [withShortLimit, withBriefProgramLimit, null]) {
    const guess = shortened === null ? suspected : withFewerFaults(suspected, leftOut, shortened);
    const found = failing(guess.plan);
    if (found?.violation.checker === "liveness") return found;
    if (found !== null && !isLiarsCrash(found)) other = found;
    if (guess === suspected) break;
  }
  return other && plainer(other, leftOut);
}

/** @param shortened gives the plan that is run to try a change */
function withFewerFaults(whole: Finding, leftOut: readonly string[], shortened: (plan: Plan) => Plan): Finding {
  let best = whole;
  const attempt = (change: (plan: Plan) => Plan) => {
    const plan = change(best.plan);
    const found =
      JSON.stringify(plan) === JSON.stringify(best.plan) ? null : doing("simplifying", () => failing(shortened(plan)));
    if (found?.violation.checker === whole.violation.checker && !isLiarsCrash(found)) best = { ...found, plan };
  };
  const omitting = (isOmitted: (action: Action) => boolean) => (plan: Plan) => ({
    ...plan,
    actions: plan.actions.filter((action) => !isOmitted(action)),
  });
  attempt((plan) => ({ ...plan, network: { ...plan.network, duplicate: 0 } }));
  attempt(omitting(({ kind }) => kind === "crash" || kind === "power-cut" || kind === "restart"));
  attempt(omitting(({ kind }) => kind === "behave"));
  attempt((plan) => omitting(({ kind }) => kind === "cue")({ ...plan, liars: [] }));
  attempt(({ network: { fastLiars: _, ...network }, ...plan }) => ({ ...plan, network }));
  // A run can have dozens of invented lies, of which usually one matters.
  const omitNeedless = (cues: readonly Action[]) => {
    if (cues.length < 2) return;
    for (const half of [cues.slice(0, cues.length / 2), cues.slice(cues.length / 2)]) {
      const before = best;
      attempt(omitting((action) => half.includes(action)));
      if (best === before) omitNeedless(half);
    }
  };
  omitNeedless(best.plan.actions.filter((action) => action.kind === "cue" && isInvented(action.behaviour)));
  attempt(({ without: _, ...plan }) => (leftOut.length === 0 ? plan : { ...plan, without: leftOut }));
  return best;
}
