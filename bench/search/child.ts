// Searches one case with one seed, and prints the result. Each search has a new process, as it has for a user.

import { FLAWED as PUBLISHED } from "@bft/core/flaws";
import type { CustomProtocol } from "@bft/core/protocols";
import { isLead } from "@bft/observe";
import type { Finding, Found, SearchOptions } from "@bft/search";
import type { Pins } from "@bft/sim";
import type { Program } from "@bft/sim/program";
import { stopwatch } from "@bft/testing/runner/clock";
import type * as Searches from "@bft/testing/simulated/searches";
import { FLAWS } from "../../packages/cli/src/flaws/catalogue.ts";
import type { Simulator } from "../../test/regression/mutants/modules.ts";
import { moduleIn } from "../checkout.ts";
import { type Case, FLAWED, type Flawed, moduleOf, PROGRAMS } from "./cases.ts";
import type { Result, Trial } from "./table.ts";

const { subject, contender, seed, limitMs, untilHarm, explores } = JSON.parse(process.argv[2] as string) as Trial;

function load<Module>(file: string): Promise<Module> {
  return moduleIn(contender.checkout, file);
}

const { SearchLoop } = await load<typeof import("@bft/testing/runner/loop")>("packages/testing/src/runner/loop.ts");
const { campaignOf, explorationOf, USUAL_BOUND } = await load<typeof Searches>("packages/testing/src/simulated/searches.ts");

/**
 * Runs the search of `bft test --jobs 1`, or of `bft sim explore --jobs 1`, with the classes of this simulator.
 * With a budget of CPU time, the searches share their time in the same way on a busy machine.
 */
function search(simulator: Simulator, pins: Pins, limits: Partial<SearchOptions>): Result {
  const usedMs = stopwatch("cpu");
  let result: Result = { ms: limitMs, found: null };
  const isOver = () => result.found !== null;

  function onFound({ violation: { checker }, by }: Finding & Partial<Pick<Found, "by">>): void {
    // A finding in the overtime counts as a miss.
    if (isOver() || usedMs() >= limitMs) return;
    if (untilHarm && isLead(checker)) result = { leadMs: usedMs(), ...result };
    else result = { ...result, ms: usedMs(), found: `${checker}, ${by}` };
  }

  const loop = new SearchLoop({ unit: "cpu", ms: limitMs });
  const thread = { ...loop, onFound, onLead: onFound };
  const order = { fixed: { f: 1, ...pins }, options: { seed, bound: USUAL_BOUND, withoutIdeas: contender.without, ...limits } };
  const stepped = explores ? explorationOf(order, thread, simulator) : campaignOf(order, thread, simulator);
  const slices = [...loop.slices<unknown>({ ...stepped, isOver })];
  const isUnconfirmed = slices.some(({ unconfirmed }) => unconfirmed.some(({ unjudged }) => unjudged !== undefined));
  return { ...result, overrunMs: Math.max(0, usedMs() - limitMs), isUnconfirmed: result.found === null && isUnconfirmed };
}

async function searchModule(module: unknown, pins: Pins, limits: Partial<SearchOptions>): Promise<Result> {
  const { addProtocol } = await load<typeof import("@bft/core/protocols")>("packages/core/src/protocols/index.ts");
  const protocol = `./${subject.name}.js`;
  addProtocol(protocol, module as CustomProtocol);
  return search(await loadSearch(), { protocol, ...pins }, limits);
}

const loadSearch = () => load<Simulator>("packages/search/src/index.ts");

/** These engines have no gossip, so they can stall without any mistake. */
async function searchProgram(): Promise<Result> {
  const { addSimProtocol, programProtocol } = await load<typeof import("@bft/sim/program")>(
    "packages/sim/src/program-runs/index.ts",
  );
  const protocol = `./${subject.name}`;
  addSimProtocol(programProtocol(protocol, PROGRAMS[subject.name] as () => Program));
  return search(await loadSearch(), { protocol, without: ["liveness"] }, { mayGrow: true });
}

/** Two of the published protocols have a second flaw, which `bft flaws` leaves out, too. */
function searchPublished(): Promise<Result> {
  const { only } = FLAWS.find(({ name }) => name === subject.name) ?? {};
  const module = PUBLISHED[subject.name]?.(false);
  if (only === "correct replicas") return searchModule(module, { replicas: 4 }, { liars: 0, crashes: 0 });
  return searchModule(module, only === "safety" ? { without: ["liveness"] } : {}, { mayGrow: true });
}

/** Ignores the options that test/regression/mutants pins for some bugs. Returns null if the checkout lacks this bug. */
async function searchPlanted(): Promise<Result | null> {
  const { Modules } = await load<typeof import("../../test/regression/mutants/modules.ts")>("test/regression/mutants/modules.ts");
  const { MUTANTS } = await load<typeof import("../../test/regression/mutants/catalogue/index.ts")>(
    "test/regression/mutants/catalogue/index.ts",
  );
  const mutant = MUTANTS.find(({ name }) => name === subject.name);
  if (mutant === undefined) return null;
  return (await Modules.read()).with(mutant, (simulator) => search(simulator, { protocol: mutant.protocol }, { mayGrow: true }));
}

function searchFlawed(): Promise<Result> {
  const flawed = FLAWED.find(({ name }) => name === subject.name) as Flawed;
  const { without, replicas } = flawed;
  const pins = { ...(without && { without }), ...(replicas !== undefined && { replicas }) };
  return searchModule(moduleOf(flawed, contender.checkout), pins, { mayGrow: replicas === undefined });
}

const searches: Partial<Record<Case["kind"], () => Promise<Result | null>>> = {
  published: searchPublished,
  programs: searchProgram,
  planted: searchPlanted,
};
process.stdout.write(JSON.stringify(await (searches[subject.kind] ?? searchFlawed)()));
