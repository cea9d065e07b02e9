import { protocolNamed } from "@bft/core/protocols";
import type { Pins } from "@bft/sim";
import type { ProgramProtocol } from "@bft/sim/program";
import { GuidedSearch } from "../driver/guided.js";
import { allowedBy, type SampleOptions } from "../driver/options.js";
import { planFor } from "../driver/plan.js";
import { DagTarget } from "./dag/target.js";
import { MachineTarget } from "./machines/target.js";
import { PlainTarget } from "./plain/target.js";
import type { Situation } from "./programs/run.js";
import type { ProgramOptions } from "./programs/setting.js";
import { ProgramTarget } from "./programs/target.js";

/** The search view by view for a protocol in JavaScript. @throws RangeError if the options are invalid */
export function viewSearchFor(pins: Pins, options: SampleOptions): GuidedSearch {
  const { usesRuntime, hasLinks } = protocolNamed(planFor(pins, []).protocol);
  const allowed = allowedBy(pins, options);
  return new GuidedSearch<unknown>(options, (common) => {
    if (hasLinks === true) return new DagTarget(pins, allowed, common);
    return usesRuntime === true ? new PlainTarget(pins, allowed, common) : new MachineTarget(pins, allowed, common);
  });
}

/** The same for a program that tolerates lies. */
export function programSearchFor(program: ProgramProtocol, pins: Pins, options: ProgramOptions) {
  return new GuidedSearch<Situation, ProgramTarget>(options, (common) => new ProgramTarget(program, pins, options, common));
}
