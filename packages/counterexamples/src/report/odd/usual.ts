import { groupBy, range, type Signed } from "@bft/core";
import { ask, at, cut, type Flight, HEAL_LINKS, kill, type Plan, quietPlan, type Step, World } from "@bft/sim";
import { keyOf } from "../../recording/recording.ts";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { type Traits, traitsOf } from "./traits.ts";

/** A finding is short, so further runs show what is usual. In each, this share of the messages misses a timeout. */
const LATE_SHARES = [0.15, 0.4];
const STEPS_MAX = 700;
const REQUESTS = 12;
/** The latest messages of a long run are enough. */
const MESSAGES_MAX = 600;

/** What correct replicas send, in the report's run and in a few without liars, by the kind of message. */
export function usualMessages(slice: TraceSlice): ReadonlyMap<string, readonly Traits[]> {
  const here = slice.letters.map(({ signed }) => signed);
  const all = [...here.slice(-MESSAGES_MAX), ...ordinaryPlansOf(slice).flatMap(samplesIn)];
  const own = new Map(
    all.filter(({ kind, signer }) => kind === "own" && !slice.lies(signer.id)).map((signed) => [keyOf(signed), signed]),
  );
  return groupBy(
    [...own.values()].map((signed) => traitsOf(slice.protocol, slice.plan, signed)),
    ({ kind }) => kind,
  );
}

/** The same cluster without liars: with late messages, with a replica that is behind, and with one that is down. */
export function ordinaryPlansOf({ plan, liars }: TraceSlice): readonly Plan[] {
  const calm = withoutLiars(plan, 0);
  return [...LATE_SHARES.map((late) => withoutLiars(plan, late)), withLaggard(calm), withOneDown(calm, liars[0] ?? 0)];
}

function withoutLiars(plan: Plan, late: number): Plan {
  const quiet = quietPlan({ ...plan, service: "kv" });
  const timeout = quiet.settings.viewChangeTimeoutMs;
  // Repetitions would use up the steps.
  const rarely = { statusIntervalMs: 20 * timeout, clientRetryMs: 20 * timeout };
  return {
    ...quiet,
    replicas: plan.replicas,
    clients: 2,
    settings: { ...quiet.settings, ...rarely, batchOperationsMax: 1, clockRates: range(plan.replicas).map(() => 1) },
    network: { ...quiet.network, late, lateMsMax: 3 * timeout, reorder: true },
    actions: range(REQUESTS).flatMap((i) => at(i * timeout, ask(i % 2, `set x ${i}`))),
    heal: { at: 5 * REQUESTS * timeout, core: [], withinMs: 0 },
  };
}

/** Only a replica that is behind gets the proofs of decisions. */
function withLaggard(plan: Plan): Plan {
  const timeout = plan.settings.viewChangeTimeoutMs;
  const requests = range(4).map((i) => ask(i % 2, `set x ${i}`));
  const actions = [...at(0, cut(range(plan.replicas - 1, 1), [0]), requests), ...at(3 * timeout, HEAL_LINKS)];
  return { ...plan, settings: { ...plan.settings, statusIntervalMs: timeout }, actions };
}

/** The others must pass over this replica whenever it leads. */
function withOneDown(plan: Plan, replica: number): Plan {
  return { ...plan, actions: [...at(0, kill(replica)), ...plan.actions] };
}

function samplesIn(plan: Plan): readonly Signed[] {
  const sent: Signed[] = [];
  const onStep = ({ honest }: Step) => {
    for (const effect of honest) if (effect.kind === "told-itself") sent.push(effect.own);
  };
  runBriefly(plan, onStep, ({ signed }) => sent.push(signed));
  return sent;
}

/** The finding has never run these plans. If the simulator refuses one, the report does without it. */
export function runBriefly(plan: Plan, onStep: (step: Step) => void, onFlight?: (flight: Flight) => void): void {
  try {
    const world = new World(plan, () => {}, false, onFlight);
    let steps = 0;
    world.onStep = (step) => {
      onStep(step);
      if (++steps === STEPS_MAX) world.end();
    };
    world.run(() => world.end());
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
}
