import type { Checker, Violation } from "@bft/observe";
import type { Pins, Plan } from "@bft/sim";
import { MUTANTS } from "./catalogue/index.ts";
import { UNJUDGED } from "./catalogue/unjudged.ts";
import type { Ground, Limits, Order, Report, Search } from "./hunt.ts";
import { Modules, type Simulator } from "./modules.ts";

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

/** Carries out each order. This is a separate process, because a mutant can loop forever. */
process.on("message", async ({ mutant, ground, limits }: Order) => {
  const mutated = [...MUTANTS, ...UNJUDGED].find(({ name }) => name === mutant) ?? null;
  try {
    report((await modules).with(mutated, (simulator) => hunted(simulator, ground, limits)));
  } catch (error) {
    report({ kind: "failed", why: String(error) });
  }
});

function hunted(simulator: Simulator, ground: Ground, limits: Limits): Report {
  if (ground.kind === "complete") return explored(simulator, ground);
  if ("text" in ground) {
    const parsed = simulator.parseTranscript(ground.text);
    if (!parsed.ok) return { kind: "failed", why: parsed.error };
    const { plan } = parsed.transcript;
    report({ kind: "running", seed: plan.seed });
    // A hunt has already chosen the time limit of its transcript.
    return simulated(simulator, plan.seed, ground.kind === "scenario" ? hurried(plan) : plan, limits);
  }
  const { kind, seeds, pins } = ground;
  for (const seed of seeds) {
    report({ kind: "running", seed });
    const result =
      kind === "random-plans" ? drawn(simulator, seed, pins, limits) : searched(simulator, seed, kind, { f: 1, ...pins });
    if (result.kind === "caught") return result;
  }
  return { kind: "survived" };
}

function simulated({ simulate }: Simulator, seed: number, plan: Plan, limits: Limits): Report {
  const { violation } = simulate(plan, null, [() => ending(limits)]);
  if (violation === null || violation.checker === END) return { kind: "survived" };
  return { kind: "caught", by: caughtBy(seed, violation) };
}

function drawn(simulator: Simulator, seed: number, pins: Pins, limits: Limits): Report {
  const plan = hurried(simulator.drawPlan(seed, pins));
  const result = simulated(simulator, seed, plan, limits);
  if (result.kind !== "caught") return result;
  const purpose = "The mutants that name this plan in seeds.json break a rule in it.";
  const transcript = simulator.writeTranscript({ purpose, plan, violated: null, trace: null });
  return { kind: "caught", by: { ...result.by, transcript } };
}

function searched(simulator: Simulator, seed: number, search: Search, pins: Pins): Report {
  const plan = SEARCHES[search](simulator, seed, pins);
  if (plan === null) return { kind: "survived" };
  const result = simulated(simulator, seed, plan, {});
  if (result.kind !== "caught") return result;
  const purpose = "The unchanged core breaks no rule in this run, but the mutant with the name of this file does.";
  const transcript = simulator.writeTranscript({ purpose, plan, violated: null, trace: null });
  return { kind: "caught", by: { ...result.by, search, transcript } };
}

/** A limit in views, unlike one in seconds, gives the same result on every machine. */
const VIEWS_MAX = 15_000;

function planInViews({ viewSearchFor }: Simulator, seed: number, pins: Pins): Plan | null {
  const search = viewSearchFor(pins, { seed });
  while (search.views < VIEWS_MAX) {
    const found = search.next();
    if (found !== null) return found.plan;
  }
  return null;
}

const CRASH_RUNS_MAX = 300;

function planWithCrash({ CrashPoints }: Simulator, seed: number, pins: Pins): Plan | null {
  const search = new CrashPoints(pins, { seed });
  while (search.runs < CRASH_RUNS_MAX) {
    const found = search.next();
    if (found !== null) return found.plan;
  }
  return null;
}

const SEARCHES: Readonly<Record<Search, typeof planInViews>> = {
  "single-steps": ({ Walks }, seed, pins) => new Walks(pins).walk(seed),
  "view-by-view": planInViews,
  "crash-points": planWithCrash,
};

const usedMs = () => process.cpuUsage().user / 1000;

const caughtBy = (seed: number, { checker, what, at }: Violation) => ({ seed, checker, what, atMs: at });

/** Tries everything within the bound, as `bft sim explore` does. */
function explored({ explore, simulate }: Simulator, { pins, ms, views, timeouts }: Ground & { kind: "complete" }): Report {
  const endMs = usedMs() + ms;
  const search = explore({ f: 1, ...pins }, { views, timeouts, liars: 1 });
  let step = search.next();
  while (step.done !== true && usedMs() < endMs) step = search.next();
  if (step.done !== true) process.stdout.write(`the time was enough only for ${step.value.views} of ${views} views\n`);
  const violation = step.done === true && step.value !== null ? simulate(step.value).violation : null;
  return violation === null ? { kind: "survived" } : { kind: "caught", by: caughtBy(0, violation) };
}

const END = "end";

/** The simulator ends a run at the first violation. */
function ending({ endMs = Number.MAX_VALUE, messagesMax = Number.MAX_VALUE }: Limits): Checker {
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
  // One-file protocols get this deadline too, because some of their mutants only recover far too slowly.
  const withinMs = Math.min(plan.heal.withinMs ?? Number.POSITIVE_INFINITY, HEALED_WITHIN_MS + HEALED_WITHIN_DELAYS * delayMsMax);
  return { ...plan, heal: { ...plan.heal, withinMs } };
}
