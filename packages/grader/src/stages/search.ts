import { getOrCreate } from "@bft/core";
import { harmOf } from "@bft/observe";
import { type ProgramOptions, programSearchFor } from "@bft/search";
import { judge, type Plan, type ProgramProtocol, worldOf } from "@bft/sim/program";

/** What the search may do in a stage: only what the course has taught by then. */
export interface Freedoms extends Pick<ProgramOptions, "liars" | "lies" | "restarts" | "lockstep" | "splits"> {
  /** A number, and not a time, so that points repeat. */
  readonly runs: number;
  readonly f?: number;
}

const known = new WeakMap<ProgramProtocol, Map<string, Plan>>();

/**
 * Lets the search of `bft sim explore` play against the program. Returns a run that ends in harm, or a harmless one.
 */
export function searchedPlan(protocol: ProgramProtocol, freedoms: Freedoms, seed: number): Plan {
  const plans = getOrCreate(known, protocol, () => new Map<string, Plan>());
  return getOrCreate(plans, JSON.stringify([freedoms, seed]), () => {
    const { name, toleratesLies } = protocol.core;
    // The search aims at the phases and locks of protocols for liars.
    return (toleratesLies && search(protocol, freedoms, seed)) || worldOf(name, seed, {});
  });
}

function search(protocol: ProgramProtocol, { runs, f = 1, ...freedoms }: Freedoms, seed: number): Plan | null {
  // The other worlds check the inner rules. Here, only harm counts.
  const without = ["too-early", "equivocation"];
  const adversary = programSearchFor(
    protocol,
    { without, f },
    { lockstep: 1, splits: 0, ...freedoms, seed, needsReliableLinks: true },
  );
  while (adversary.target.runs < runs) {
    const found = adversary.next();
    if (found === null || harmOf(found.violation.checker) === null) continue;
    // Whether a program reaches a limit of time or memory can depend on the computer.
    if (!found.violation.isAtLimit) return found.plan;
  }
  const last = adversary.target.latestPlan;
  return last !== null && judge(last, {}).failure === null ? last : null;
}
