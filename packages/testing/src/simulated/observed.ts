import type { NamedFault } from "@bft/basics/pass/faults";
import { missesFor } from "@bft/basics/pass/judge";
import type { Count, CountsOf } from "@bft/basics/pass/requirements";
import { listed, sum, truthy } from "@bft/core";
import type { Freedom, Survey } from "@bft/search";
import { ANY, type Pins, simulate } from "@bft/sim";
import { familyOf, type ProgramProtocol } from "@bft/sim/program";
import type { Timetable } from "../runner/timetable.ts";
import { faultlessPlans } from "./faultless.ts";
import type { FaultLimits, ThreadProgress } from "./searches.ts";

// What a search of a protocol or an engine has seen. `bft test` and `bft sim explore` count alike.

const SEARCH_LONGER = "search longer, or omit that flag";
const NO_EXECUTION = "not even a run without faults executes a request, so check when your replicas decide";

/**
 * Whether a correct replica executes anything. The search notices that only in some kinds of protocols. For the others,
 * a run without faults tells.
 */
export function hasDecided(threads: readonly ThreadProgress[], fixed: Pins, timetable: Timetable): boolean {
  const hasSeenIt = ({ unusedCode, statistics }: ThreadProgress) =>
    unusedCode?.hasExecuted === true || statistics.complete.decided + (statistics.program?.heights ?? 0) > 0;
  if (threads.some(hasSeenIt)) return true;
  const plans = faultlessPlans({ ...fixed, behaviour: ANY });
  return timetable.within("reporting", () => plans.some((plan) => simulate(plan).stats.executed > 0)) === true;
}

export function protocolCounts(
  { used }: Survey,
  { liars = 0, crashes = 0 }: FaultLimits,
  decides: boolean,
): CountsOf<"protocol"> {
  const countOf = (name: NamedFault, freedom: Freedom): Count<NamedFault> => ({
    name,
    seen: Number(used.includes(freedom)),
    why: `no run has had one; ${SEARCH_LONGER}`,
    lacksTime: true,
  });
  return {
    decision: [{ seen: Number(decides), why: NO_EXECUTION }],
    fault: truthy([liars > 0 && countOf("liars", "liars"), crashes > 0 && countOf("crashes", "stops-for-good")]),
  };
}

/** What an engine must show beyond that. */
export function engineCounts(
  { core }: ProgramProtocol,
  { program: tested }: Survey,
  { behaviour = ANY, liars }: Pick<Pins, "behaviour"> & FaultLimits,
): Omit<CountsOf<"engine">, keyof CountsOf<"protocol">> {
  const told = Object.entries(tested?.lies ?? {}).filter(([name]) => [ANY, name, familyOf(name)].includes(behaviour));
  const wantsLies = behaviour !== ANY || (core.toleratesLies && liars !== 0);
  const why = `${behaviour === ANY ? "no lie" : `the lie ${behaviour}`} has ${behaviour === ANY ? "" : "never "}taken effect; search longer`;
  const unbuilt = (tested?.fieldGaps ?? []).flatMap(({ kind, type }) => (kind === "not-rebuilt" ? type : []));
  const noLies = `no lie about ${listed(unbuilt.toSorted())} could be told, because the adapter can't rebuild such a message from its fields; show a struct with plainer types, or no fields`;
  return {
    determinism: missesFor([tested?.different]),
    lie: wantsLies ? [{ seen: sum(told, ([, runs]) => runs), why, lacksTime: true }] : [],
    message: unbuilt.length > 0 ? [{ seen: 0, why: noLies }] : [],
  };
}
