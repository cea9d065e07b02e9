import type { Checker, Plan, Violation } from "@bft/sim";
import { MUTANTS } from "./catalogue/index.js";
import { UNJUDGED } from "./catalogue/unjudged.js";
import { type Order, type Report, SHORT_MS } from "./hunt.js";
import { Modules } from "./modules.js";

/**
 * A cluster must recover within this time after the last fault. A healthy one rarely needs more than ten seconds. The simulator's own limit
 * is much higher. With that limit, a mutant that blocks the cluster would keep the simulator busy for too long.
 */
const HEALED_WITHIN_MS = 15_000;
/** The limit grows by this many milliseconds for each millisecond that a message can take. */
const HEALED_WITHIN_DELAYS = 40;
/** Clusters with slower links keep the simulator's own limit. */
const DELAY_MS_MAX = 500;

const modules = Modules.read();
const report = (what: Report) => process.send?.(what);

/** Runs the seeds of each order until one catches the mutant. This is a separate process, because a mutant can loop forever. */
process.on("message", async ({ mutant, ...order }: Order) => {
  const mutated = [...MUTANTS, ...UNJUDGED].find(({ name }) => name === mutant) ?? null;
  try {
    const sampled = order.isSearch ? firstInViews : order.isWalk ? firstWalk : firstCatch;
    const search = order.everything !== null ? explored : sampled;
    report((await modules).with(mutated, (simulator) => search(simulator, order)));
  } catch (error) {
    report({ kind: "failed", why: String(error) });
  }
});

function firstCatch(
  { drawPlan, simulate }: typeof import("@bft/sim"),
  { seeds, pins, plan, ...limits }: Omit<Order, "mutant">,
): Report {
  for (const seed of seeds) {
    report({ kind: "running", seed });
    const beganMs = usedMs();
    const { violation } = simulate(hurried(plan ?? drawPlan(seed, pins)), null, [() => ending(limits)]);
    if (violation === null || violation.checker === END) continue;
    return { kind: "caught", by: { ...caughtBy(seed, violation), isLong: usedMs() - beganMs > SHORT_MS } };
  }
  return { kind: "survived" };
}

/** Tries the random runs of `bft sim explore` with these numbers. */
function firstWalk({ Walks, simulate }: typeof import("@bft/sim"), { seeds, pins }: Omit<Order, "mutant">): Report {
  const walks = new Walks({ f: 1, ...pins });
  for (const seed of seeds) {
    report({ kind: "running", seed });
    const found = walks.walk(seed);
    // The walk has confirmed the violation with the simulator's own limit. This run only describes it.
    const violation = found && (simulate(hurried(found)).violation ?? simulate(found).violation);
    if (violation !== null) return { kind: "caught", by: caughtBy(seed, violation) };
  }
  return { kind: "survived" };
}

/** A limit in views, unlike one in seconds, gives the same result on every machine. */
const VIEWS_MAX = 15_000;

function firstInViews({ viewSearchFor }: typeof import("@bft/sim"), { seeds, pins }: Omit<Order, "mutant">): Report {
  for (const seed of seeds) {
    report({ kind: "running", seed });
    const search = viewSearchFor({ f: 1, ...pins }, { seed });
    while (search.views < VIEWS_MAX) {
      const found = search.next();
      if (found !== null) return { kind: "caught", by: { ...caughtBy(seed, found.violation), isLong: true } };
    }
  }
  return { kind: "survived" };
}

const usedMs = () => process.cpuUsage().user / 1000;

const caughtBy = (seed: number, { checker, what, at }: Violation) => ({ seed, checker, what, atMs: at });

/** Tries everything within the bound, as `bft sim explore` does. */
function explored({ explore, simulate }: typeof import("@bft/sim"), { pins, everything }: Omit<Order, "mutant">): Report {
  const { ms, ...bound } = everything as NonNullable<typeof everything>;
  const endMs = usedMs() + ms;
  const search = explore({ f: 1, ...pins }, { ...bound, liars: 1 });
  let step = search.next();
  while (step.done !== true && usedMs() < endMs) step = search.next();
  if (step.done !== true) process.stdout.write(`the time was enough only for ${step.value.views} of ${bound.views} views\n`);
  const violation = step.done === true && step.value !== null ? simulate(step.value).violation : null;
  return violation === null ? { kind: "survived" } : { kind: "caught", by: caughtBy(0, violation) };
}

const END = "end";

/** The simulator ends a run at the first violation. */
function ending({ endMs, messagesMax }: Pick<Order, "endMs" | "messagesMax">): Checker {
  let messages = 0;
  return {
    name: END,
    interests: ["replied", "retained", "sent"],
    observe(event) {
      if (event.kind === "sent") messages += event.to.length;
      const { at } = event;
      return at > endMs || messages > messagesMax ? { checker: END, at, what: "", replicas: [], seq: null } : null;
    },
    finish: () => null,
  };
}

function hurried(plan: Plan): Plan {
  const { delayMsMax } = plan.network;
  if (delayMsMax > DELAY_MS_MAX) return plan;
  const withinMs = Math.min(plan.heal.withinMs, HEALED_WITHIN_MS + HEALED_WITHIN_DELAYS * delayMsMax);
  return { ...plan, heal: { ...plan.heal, withinMs } };
}
