import { ascending, distinct } from "@bft/core";
import { Random } from "@bft/lies";
import { isLead } from "@bft/observe";
import type { Action, Pins, Plan } from "@bft/sim";
import type { ProgramProtocol } from "@bft/sim/program";
import { Archive } from "../../driver/archive.js";
import { type Finding, failing } from "../../driver/finding.js";
import type { Freedom } from "../../driver/freedoms.js";
import { Strategy } from "../../driver/strategy.js";
import { TUNING } from "../../driver/tuning.js";
import { Run, type Situation } from "./run.js";
import { drawSetting, type ProgramOptions } from "./setting.js";
import { PROGRAM_TUNING } from "./tuning.js";

/** This checker needs the detailed events, which take time. It shows no harm, either. */
const TOO_EARLY = "too-early";

/** What the search has really tested in a program. */
export interface ProgramSurvey {
  readonly runs: number;
  /** The heights that correct replicas have decided, in all runs. */
  readonly heights: number;
  /** For each lie, the number of runs in which it has taken effect. */
  readonly lies: Readonly<Record<string, number>>;
  /** What the program did differently when a run was repeated. */
  readonly different: string | null;
}

/** The search round by round for programs in other languages (../README.md). */
export class ProgramSearch {
  runs = 0;
  /** The rounds of all runs, and of the longest one. */
  views = 0;
  deepest = 0;
  sizes: readonly number[] = [];
  /** Runs that broke a rule, but not when the simulator repeated them. */
  unconfirmed = 0;
  readonly used = new Set<Freedom>();
  #latest: Run | null = null;
  #heights = 0;
  #different: string | null = null;
  readonly #lies = new Map<string, number>();
  readonly #program: ProgramProtocol;
  readonly #pins: Pins;
  readonly #options: ProgramOptions;
  readonly #random: Random;
  readonly #archive: Archive<Situation>;
  /** The inner rules that a finding has broken. Later runs go on past them. */
  readonly #leads: string[] = [];
  /** The inputs that checks of the recovery may still use. */
  #recoveryCredit = 0;

  constructor(program: ProgramProtocol, pins: Pins, options: ProgramOptions) {
    this.#program = program;
    this.#pins = pins;
    this.#options = options;
    this.#random = new Random(options.seed, "programs");
    this.#archive = new Archive(this.#random, TUNING);
  }

  get survey(): ProgramSurvey {
    return { runs: this.runs, heights: this.#heights, lies: Object.fromEntries(this.#lies), different: this.#different };
  }

  /** The faults of the latest run. */
  get latestPlan(): Plan | null {
    return this.#latest && withoutRecovery(this.#latest.plan);
  }

  /** Plays one run. */
  next(): Finding | null {
    const without = [...(this.#pins.without ?? []), ...this.#leads, TOO_EARLY];
    const { needsReliableLinks = false } = this.#options;
    const checksRecovery = this.#recoveryCredit >= 0 && !without.includes("liveness");
    const onSituation = this.#archive.add.bind(this.#archive);
    const run = new Run(
      this.#program,
      { ...this.#start(checksRecovery), without, checksRecovery, needsReliableLinks, onSituation },
      this.#random,
    );
    run.play();
    this.#count(run);
    // The user should soon learn if the program doesn't repeat. The second run is the first with used processes.
    if (run.suspicion === null && this.runs === 2 && !needsReliableLinks) this.#confirm(withoutRecovery(run.plan), without);
    if (run.suspicion === null) return null;
    const found = this.#confirm(run.plan, without);
    // A slow recovery is no error of the search.
    if (found === null && run.suspicion !== "liveness") this.unconfirmed += 1;
    if (found !== null && isLead(found.violation.checker)) this.#leads.push(found.violation.checker);
    return found && plainer(found, this.#pins.without ?? []);
  }

  #start(checksRecovery: boolean): Situation & { readonly rounds: number } {
    const random = this.#random;
    const { fresh, vary, rounds, brief } = PROGRAM_TUNING.runs;
    if (checksRecovery && this.#program.declared !== null && random.chance(brief.share)) {
      const setting = drawSetting(this.#program, this.#pins, { ...random.pick(brief.faults), ...this.#options }, random);
      return { setting, strategies: new Map(), rounds: random.pick(brief.rounds) };
    }
    const known = this.runs < fresh.first || random.chance(fresh.share) ? null : this.#archive.pick();
    if (known === null) {
      const setting = drawSetting(this.#program, this.#pins, this.#options, random);
      return { setting, strategies: new Map(), rounds: random.pick(rounds.fresh[setting.kind]) };
    }
    const strategies = new Map(known.strategies);
    const last = [...strategies].at(-1);
    if (last !== undefined && random.chance(vary)) strategies.set(last[0], new Strategy(random, last[1]));
    return { setting: known.setting, strategies, rounds: strategies.size + random.pick(rounds.further) };
  }

  #count(run: Run): void {
    const { twins, plan } = run.setting;
    this.#latest = run;
    this.#heights += run.sight.decisions;
    for (const [name, times] of Object.entries(this.#program.journal().effects.counts))
      if (times > 0) this.#lies.set(name, (this.#lies.get(name) ?? 0) + 1);
    this.runs += 1;
    this.#recoveryCredit += PROGRAM_TUNING.runs.recovery[run.setting.kind] * run.inputs.faults - run.inputs.recovery;
    this.views += run.rounds;
    this.deepest = Math.max(this.deepest, run.rounds);
    this.sizes = ascending(new Set([...this.sizes, plan.replicas]));
    if (twins.length > 0) this.used.add("liars");
    if (twins.length > 1) this.used.add("liars-together");
    if (run.hasRestarted) this.used.add("restarts");
  }

  /** Repeats the run in the ordinary simulator, with new processes. */
  #confirm(plan: Plan, without: readonly string[]): Finding | null {
    let found = null as Finding | null;
    const difference = this.#program.whyDifferent(() => {
      found = failing({ ...plan, without: distinct(without) });
    });
    this.#different ??= difference;
    return found && !isLiarsCrash(found) ? found : null;
  }
}

function isLiarsCrash({ plan, violation }: Finding): boolean {
  return violation.checker === "broke" && violation.replicas.some((id) => plan.twins.includes(id));
}

function withoutRecovery(plan: Plan): Plan {
  return { ...plan, heal: { ...plan.heal, core: [] } };
}

/** Leaves out each kind of fault that the finding doesn't need, so that its story blames no bystander. */
function plainer(whole: Finding, leftOut: readonly string[]): Finding {
  let best = whole;
  const isEarly = whole.violation.at < whole.plan.heal.at;
  const attempt = (change: (plan: Plan) => Plan) => {
    const plan = change(best.plan);
    const found = JSON.stringify(plan) === JSON.stringify(best.plan) ? null : failing(isEarly ? withoutRecovery(plan) : plan);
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
  attempt(({ without: _, ...plan }) => (leftOut.length === 0 ? plan : { ...plan, without: leftOut }));
  return best;
}
