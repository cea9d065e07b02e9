import { type Action, type Plan, withBriefProgramLimit } from "@bft/sim";
import { isInvented } from "@bft/sim/program";
import { type Finding, failing } from "../../driver/finding.js";

export function isLiarsCrash({ plan, violation }: Finding): boolean {
  return violation.checker === "broke" && violation.replicas.some((id) => plan.twins.includes(id));
}

export function withoutRecovery(plan: Plan): Plan {
  return { ...plan, heal: { ...plan.heal, core: [] } };
}

/** Leaves out each kind of fault that the finding doesn't need, so that its story blames no bystander. */
export function plainer(whole: Finding, leftOut: readonly string[]): Finding {
  const asItIs = (plan: Plan) => plan;
  const isEarly = whole.violation.at < whole.plan.heal.at;
  if (whole.violation.checker !== "liveness") return withFewerFaults(whole, leftOut, isEarly ? withoutRecovery : asItIs);
  const guess = withFewerFaults(whole, leftOut, withBriefProgramLimit);
  const lasting = guess === whole ? whole : failing(guess.plan);
  // Within the brief limit, a slow recovery looks like a stall. Then only tries with the full limit can tell.
  return lasting?.violation.checker === "liveness" ? lasting : withFewerFaults(whole, leftOut, asItIs);
}

/** @param shortened gives the plan that is run to try a change */
function withFewerFaults(whole: Finding, leftOut: readonly string[], shortened: (plan: Plan) => Plan): Finding {
  let best = whole;
  const attempt = (change: (plan: Plan) => Plan) => {
    const plan = change(best.plan);
    const found = JSON.stringify(plan) === JSON.stringify(best.plan) ? null : failing(shortened(plan));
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
