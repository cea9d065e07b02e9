import { pinsOf } from "./catalogue/index.ts";
import { Modules } from "./modules.ts";
import type { Mutant } from "./mutant.ts";

/** A few runs show most failures. Rules for rare situations get more runs, until the core has called them. */
const RUNS_MIN = 5;
const RUNS_MAX = 40;

/** Runs a new mutant, and says whether its code works. Does not say what the simulator thinks of it. */
export async function tryOut(mutant: Mutant): Promise<string> {
  const modules = await Modules.read();
  const names = Object.entries(mutant.breaks).flatMap(([name, replacement]) =>
    typeof replacement === "function" ? name : Object.keys(replacement).map((member) => `${name}.${member}`),
  );
  return modules.with(mutant, ({ drawPlan, simulate }) => {
    let runs = 0;
    while (runs < RUNS_MIN || (runs < RUNS_MAX && names.some((name) => !modules.calls.has(name)))) {
      runs += 1;
      const { violation } = simulate(drawPlan(runs, pinsOf(mutant)));
      // The core throws other errors itself, for example because the mutant has broken an invariant.
      if (violation?.checker === "broke" && /\b(?:Type|Reference|Range)Error\b/.test(violation.what))
        return `${mutant.name} fails: ${violation.what}`;
    }
    const calls = names.map((name) => `${name} was called ${modules.calls.get(name) ?? 0} times`);
    return `${mutant.name} works. In ${runs} runs, ${calls.join(", and ")}.`;
  });
}
