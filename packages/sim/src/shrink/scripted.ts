import { groupBy } from "@bft/core";
import { type Action, type Carry, NO_FAULTS, type Plan } from "../plan/plan.ts";
import { simulate } from "../run/simulate.ts";
import type { Drawn } from "../world/passages.ts";

/** More lines than this would use up the runs of any search. */
const LINES_MAX = 4_000;
/** In a script, messages that arrive at the same moment must still keep their order, whatever the rounding. */
const APART_MS = 1e-7;
/** A transcript can't name other kinds, which only liars make up. */
const KIND = /^\S{1,100}$/;

export function hasRandomNetwork({ network }: Plan): boolean {
  const { delayMsMin, delayMsMax, late, drop, duplicate, echo } = network;
  return drop < 1 && (delayMsMin < delayMsMax || late + drop + duplicate + echo > 0);
}

export function isCarry(action: Action): action is Action & Carry {
  return action.kind === "carry" || action.kind === "carry-request" || action.kind === "carry-reply";
}

/**
 * Runs the plan, and writes into its script what the network has drawn for each message. Returns plans without a random
 * network that probably break the same rule, the plainest first.
 *
 * A script names a message by its link, kind, view and position among those that share all three, so changing one line
 * leaves most others valid. A signature, which `deliver` uses, would change with each batch.
 */
export function scriptedPlans(plan: Plan): readonly Plan[] {
  const drawn: Drawn[] = [];
  let firstClient = 0;
  const { violation } = simulate(plan, null, [], {
    onWorld({ network, clients }) {
      network.passages.drawn = drawn;
      firstClient = clients[0]?.process ?? Number.POSITIVE_INFINITY;
    },
  });
  if (violation === null) return [];
  for (const link of groupBy(drawn, ({ from, to }) => `${from} ${to}`).values()) keepApart(link);
  const { delayMsMin, delayMsMax } = plan.network;
  const usualMs = delayMsMin === delayMsMax ? delayMsMin : 1;
  const network = { ...plan.network, ...NO_FAULTS, delayMsMin: usualMs, delayMsMax: usualMs };
  const scripted = (until: number, change: (ms: number) => number): Plan[] => {
    const fates = drawn
      .filter(({ at, message }) => at <= until && KIND.test(message))
      .map((each) => ({ ...each, ms: each.ms.map(change) }));
    const lines = fates.filter(({ ms }) => ms.length !== 1 || ms[0] !== usualMs).map((each) => actionFor(each, firstClient));
    return lines.length > LINES_MAX ? [] : [{ ...plan, network, actions: [...lines, ...plan.actions] }];
  };
  const onlyOutliers = (ms: number) => (ms > delayMsMax ? Math.round(ms) : usualMs);
  const ends = violation.at > plan.heal.at ? [plan.heal.at, violation.at] : [violation.at];
  return ends.flatMap((until) => [onlyOutliers, Math.round, (ms: number) => ms].flatMap((change) => scripted(until, change)));
}

function keepApart(link: readonly Drawn[]): void {
  let before = { due: -1, ties: 0 };
  for (const { at, ms } of link)
    for (const [copy, delay] of ms.entries()) {
      const due = at + delay;
      before = { due, ties: Math.abs(due - before.due) < APART_MS / 10 && !Number.isInteger(due) ? before.ties + 1 : 0 };
      ms[copy] = delay + before.ties * APART_MS;
    }
}

function actionFor({ from, to, message, view, nth, ms }: Drawn, firstClient: number): Action {
  const fate = { at: 0, message, ...(view !== undefined && { view }), nth, delays: ms };
  if (from >= firstClient) return { ...fate, kind: "carry-request", client: from - firstClient, receiver: to };
  if (to >= firstClient) return { ...fate, kind: "carry-reply", replica: from, client: to - firstClient };
  return { ...fate, kind: "carry", replica: from, receiver: to };
}

/** Changes that remove many scripted messages at once: by their kind, their link, or their view. */
export function* fewerCarried(best: { readonly plan: Plan }): Iterable<Partial<Plan>> {
  const linkOf = (each: Carry) => JSON.stringify({ ...each, message: "", view: 0, nth: 0, delays: [] });
  const ways: readonly ((each: Carry) => string)[] = [
    ({ message }) => message,
    ({ view }) => `${view}`,
    linkOf,
    ({ message, view }) => `${message} ${view}`,
    (each) => `${each.message} ${linkOf(each)}`,
  ];
  for (const keyOf of ways) {
    const groups = [...groupBy(best.plan.actions.filter(isCarry), keyOf)].sort(([, a], [, b]) => b.length - a.length);
    for (const [key, { length }] of groups)
      if (length > 1) yield { actions: best.plan.actions.filter((each) => !isCarry(each) || keyOf(each) !== key) };
  }
}

/** Changes that give a scripted message a plainer fate: it is lost, or arrives once, after a round time. */
export function* plainerCarried(best: { readonly plan: Plan }): Iterable<Partial<Plan>> {
  for (const index of best.plan.actions.keys()) {
    const before = best.plan;
    const action = before.actions[index];
    if (action === undefined || !isCarry(action) || action.delays.length === 0) continue;
    const rounded = [1000, 100, 10, 1].map((unit) => action.delays.map((ms) => Math.max(1, Math.round(ms / unit) * unit)));
    const single = action.delays.length > 1 ? action.delays.map((ms) => [ms]) : [];
    for (const delays of [[], ...single, ...rounded]) {
      if (best.plan !== before || `${delays}` === `${action.delays}`) break;
      yield { actions: before.actions.with(index, { ...action, delays }) };
    }
  }
}
