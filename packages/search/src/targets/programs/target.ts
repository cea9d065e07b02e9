import type { Random } from "@bft/basics/random";
import { distinct, truthy } from "@bft/core";
import { isLead } from "@bft/observe";
import { type Pins, type Plan, unlessCut, withBriefProgramLimit } from "@bft/sim";
import { familyOf, type ProgramProtocol, RECYCLE } from "@bft/sim/program";
import { doing } from "../../driver/activity.ts";
import type { Target, Try, Variant } from "../../driver/contract.ts";
import { type Finding, failing } from "../../driver/finding.ts";
import { ALL_LINKS_HEAL, type Freedoms, NO_COPIES, ONLY_IN_WHOLE_RUNS } from "../../driver/freedoms.ts";
import { withoutRecovery } from "../../driver/plan.ts";
import { judged, workingOn } from "../../driver/referee.ts";
import { Strategy } from "../../driver/strategy.ts";
import type { Survey } from "../../driver/survey.ts";
import type { Tuning } from "../../tuning/table.ts";
import { Inventor } from "./inventor.ts";
import { isLiarsCrash, lastingStall, plainer } from "./plainer.ts";
import { Run, type Situation } from "./run.ts";
import { drawSetting, liesOf, type ProgramAttack, type ProgramOptions, type Setting } from "./setting.ts";

/** This checker needs the detailed events, which take time. It shows no harm, either. */
const TOO_EARLY = "too-early";

function freedomsOf(program: ProgramProtocol, pins: Pins): Freedoms {
  const { declared } = program;
  const canEdit = declared?.fields === true || [{}, pins].some((each) => liesOf(program, each).edited.includes(RECYCLE));
  const restarts = declared?.restarts === false ? { never: "the program declares that it can't restart" } : "drawn";
  return {
    liars: "drawn",
    "stops-for-good": "drawn",
    "one-way-links": ALL_LINKS_HEAL,
    "timely-order": { never: "it orders messages only until the faults end" },
    "liars-together": "drawn",
    "uneven-stakes": declared?.stakes === true ? "drawn" : { never: "the program declares no stakes" },
    "postponed-timers": NO_COPIES,
    "hurried-views": NO_COPIES,
    "reused-values": canEdit
      ? "drawn"
      : { never: "only the adapter changes the messages of a program that signs or offers lies" },
    restarts,
    "restarts-after-promises": restarts,
    "crashes-within-steps": restarts,
    "power-failures":
      declared === null ? { never: "the course promises that what is saved before a message survives" } : restarts,
    "lost-disks": { never: "a program has no rule for a replica without its disk" },
    "more-requests": "drawn",
    checkpoints: { never: "it can't see a program's checkpoints" },
    "lying-clients": ONLY_IN_WHOLE_RUNS,
    "new-members": ONLY_IN_WHOLE_RUNS,
  };
}

/** Plays programs in other languages round by round. Their memory is hidden, so each try is a whole run. */
export class ProgramTarget implements Target<Situation> {
  readonly freedoms: Freedoms;
  readonly variants: readonly Variant<Situation>[];
  readonly pauseViews = 0;
  runs = 0;
  #latest: Run | null = null;
  #heights = 0;
  #reportsVotes = false;
  #different: string | null = null;
  readonly #lies = new Map<string, number>();
  readonly #program: ProgramProtocol;
  readonly #pins: Pins;
  readonly #options: ProgramOptions;
  readonly #inventor = new Inventor();
  /** The inner rules that a finding has broken. Later runs go on past them. */
  readonly #leads: string[] = [];
  /** The inputs that checks of the recovery may still use. */
  #recoveryCredit = 0;
  /** Doubles with each slow recovery that was taken for a stall, so that a correct engine raises few suspicions. */
  #waitFactor = 1;

  constructor(program: ProgramProtocol, pins: Pins, options: ProgramOptions, { programs: { runs } }: Tuning) {
    this.freedoms = freedomsOf(program, pins);
    this.#program = program;
    this.#pins = pins;
    this.#options = options;
    const beginningWith = (faults: readonly Partial<ProgramOptions>[]) => (random: Random, tuning: Tuning) => ({
      setting: drawSetting(program, pins, { ...random.pick(faults), ...options }, random, tuning),
      strategies: new Map(),
    });
    const briefShare = () => Number(program.declared !== null && this.#checksRecovery);
    const canInvent = liesOf(program, pins).areInvented && options.liars !== 0;
    const attacks = truthy<keyof typeof runs.attacks>([
      program.declared !== null && "chain",
      canInvent && "fields",
      canInvent && pins.without?.includes("liveness") !== true && "lasting-lie",
    ]);
    this.variants = [
      { name: "usual", share: () => 1, newRun: runs.fresh, livelocks: 0, begin: beginningWith([{}]) },
      { name: "brief", share: briefShare, newRun: 1, livelocks: 0, begin: beginningWith(runs.brief.faults) },
      ...attacks.map((attack) => ({
        name: attack,
        share: () => (this.#isPointless(attack) ? 0 : runs.attacks[attack]),
        newRun: attack === "chain" ? runs.fresh : 1,
        begin: beginningWith([{ attack, lies: 1, restarts: 0 }]),
      })),
    ];
  }

  get counts(): Required<Pick<Survey, "program" | "fields">> {
    return {
      fields: this.#inventor.fields.rows,
      program: {
        runs: this.runs,
        heights: this.#heights,
        lies: Object.fromEntries(this.#lies),
        different: this.#different,
        reportsVotes: this.#reportsVotes,
        fieldGaps: [...this.#inventor.gaps],
      },
    };
  }

  /** The faults of the latest run. */
  get latestPlan(): Plan | null {
    return this.#latest && withoutRecovery(this.#latest.plan);
  }

  #isPointless(attack: ProgramAttack): boolean {
    if (attack === "chain") return !this.#program.habits().isChained;
    return attack === "lasting-lie" && !this.#seeksStalls;
  }

  get #seeksStalls(): boolean {
    return this.#pins.without?.includes("liveness") !== true && this.#options.stalls?.allowsWaiting !== false;
  }

  get #checksRecovery(): boolean {
    return this.#recoveryCredit >= 0 && this.#seeksStalls;
  }

  play(from: Situation, attempt: Try<Situation>): Finding | null {
    const without = distinct([...(this.#pins.without ?? []), ...this.#leads, TOO_EARLY]);
    const { needsReliableLinks = false } = this.#options;
    const order = {
      without: this.#seeksStalls ? without : [...without, "liveness"],
      checksRecovery: isFuzzing(from.setting) ? this.#seeksStalls : this.#checksRecovery,
      waitFactor: this.#waitFactor,
      needsReliableLinks,
      inventor: this.#inventor,
      onSituation: attempt.reached,
    };
    const run = new Run({ ...continued(from, attempt), ...order }, attempt.random);
    workingOn({ script: () => run.plan, isStall: false }, () => run.play());
    this.#count(run, attempt);
    // The user should soon learn if the program doesn't repeat. The second run is the first with used processes.
    if (run.suspicion === null && this.runs === 2 && !needsReliableLinks)
      this.#repeat(run, { ...withoutRecovery(run.plan), without });
    const found = this.#judge(run, without, attempt);
    if (found !== null && isLead(found.violation.checker)) this.#leads.push(found.violation.checker);
    for (const action of found?.plan.actions ?? [])
      if (action.kind === "cue") this.#inventor.noteFinding(action.message, action.behaviour);
    return found;
  }

  /** Returns the finding that the ordinary simulator makes of the run's suspicion, without needless faults. */
  #judge(run: Run, without: readonly string[], attempt: Try<Situation>): Finding | null {
    const { suspicion } = run;
    if (suspicion === null) return null;
    const plan = { ...run.plan, without };
    const suspected = { script: () => run.plan, isStall: suspicion === "liveness" };
    if (!suspected.isStall) {
      const found = attempt.suspect(suspicion, () => workingOn(suspected, () => this.#repeat(run, plan)), suspected);
      return found && plainer(found, this.#pins.without ?? []);
    }
    if (this.#options.stalls?.suspect(run.lookOfStall) === false) return null;
    // A slow recovery is no error of the search.
    return attempt.doubt(suspicion, () => workingOn(suspected, () => doing("confirming", () => this.#confirmStall(run, plan))));
  }

  /** Most slow recoveries end within the brief limit, so that one comes first. */
  #confirmStall(run: Run, plan: Plan): Finding | null {
    const brief = this.#repeat(run, withBriefProgramLimit(plan));
    const leftOut = this.#pins.without ?? [];
    if (brief !== null && brief.violation.checker !== "liveness") {
      // The limit can shift the clients' last requests, so the violation might need the brief one.
      const inFull = unlessCut(() => failing(plan));
      return plainer(inFull?.violation.checker === brief.violation.checker ? inFull : brief, leftOut);
    }
    const found = brief && lastingStall({ ...brief, plan }, leftOut);
    if (found === null) this.#waitFactor *= 2;
    return found;
  }

  #count(run: Run, attempt: Try<Situation>): void {
    const { twins, plan, tuning } = run.setting;
    this.#latest = run;
    this.#inventor.noteRun(run.journal);
    this.#reportsVotes ||= run.journal.hasReportedVotes;
    this.#heights += run.sight.decisions;
    const lies = distinct(
      Object.entries(run.journal.effects.counts).flatMap(([name, times]) => (times > 0 ? familyOf(name) : [])),
    );
    for (const name of lies) this.#lies.set(name, (this.#lies.get(name) ?? 0) + 1);
    this.runs += 1;
    if (!isFuzzing(run.setting))
      this.#recoveryCredit += tuning.programs.runs.recovery[run.setting.kind] * run.inputs.faults - run.inputs.recovery;
    attempt.played(run.rounds, { depth: run.rounds, replicas: plan.replicas });
    const hasCopied = Object.keys(run.journal.effects.counts).some((name) => name.includes("copy("));
    attempt.used([
      ...run.crashes.used,
      lies.length > 0 && "liars",
      lies.length > 0 && twins.length > 1 && "liars-together",
      (lies.includes(RECYCLE) || hasCopied) && this.freedoms["reused-values"] === "drawn" && "reused-values",
      new Set(plan.stakes).size > 1 && "uneven-stakes",
      plan.actions.filter(({ kind }) => kind === "submit").length > 2 && "more-requests",
    ]);
  }

  /** Repeats the run in the ordinary simulator, with new processes. */
  #repeat(run: Run, plan: Plan): Finding | null {
    let found = null as Finding | null;
    const difference = run.program.whyDifferent(() => {
      const { violation, programRun } = judged(plan);
      found = violation && { plan, violation };
      return programRun;
    });
    this.#different ??= difference;
    return found && !isLiarsCrash(found) ? found : null;
  }
}

/** How many rounds the next run has. It can also vary the last round that has led to the situation. */
function continued(
  { setting, strategies }: Situation,
  { random, variant }: Try<Situation>,
): Situation & { readonly rounds: number } {
  const { runs, chains, fuzzer } = setting.tuning.programs;
  const { vary, brief } = runs;
  const usual = { ...runs.rounds, fresh: variant === "brief" ? brief.rounds : runs.rounds.fresh[setting.kind] };
  const rounds = setting.attack === "chain" ? chains.rounds : usual;
  const last = [...strategies].at(-1);
  if (last === undefined) return { setting, strategies, rounds: random.pick(isFuzzing(setting) ? fuzzer.rounds : rounds.fresh) };
  const varied = new Map(strategies);
  if (random.chance(vary)) varied.set(last[0], new Strategy(random, last[1], setting.tuning));
  return { setting, strategies: varied, rounds: strategies.size + random.pick(rounds.further) };
}

/** These runs are short, and look mostly for stalls. So each of them checks the recovery. */
function isFuzzing({ attack }: Setting): boolean {
  return attack === "fields" || attack === "lasting-lie";
}
