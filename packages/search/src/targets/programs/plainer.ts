import { type Action, type Plan, withBriefLimit } from "@bft/sim";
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
  let best = whole;
  const isEarly = whole.violation.at < whole.plan.heal.at;
  const isStall = whole.violation.checker === "liveness";
  const shortened = (plan: Plan) => {
    if (isStall) return withBriefLimit(plan);
    return isEarly ? withoutRecovery(plan) : plan;
  };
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
  if (!isStall || best === whole) return best;
  const lasting = failing(best.plan);
  return lasting?.violation.checker === "liveness" ? lasting : whole;
}
