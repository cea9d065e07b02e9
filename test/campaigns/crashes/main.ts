import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { reasonOf } from "@bft/basics/errors";
import { KILLS, kindOf } from "./plan.ts";
import { nameOf, planLine, readLog, resultLine, type Series, seriesOf, type Trial } from "./queue.ts";
import { Rehearsal } from "./rehearsal.ts";
import type { Step } from "./step.ts";
import { STEPS } from "./steps.ts";
import { type Outcome, tryOut } from "./trial.ts";

/** The command `npm run campaign -- sweep` (docs/maintainers/campaigns.md#the-crash-sweep). */
const { values } = parseArgs({
  options: {
    step: { type: "string", default: Object.keys(STEPS).join(",") },
    kill: { type: "string", default: KILLS.join(",") },
    at: { type: "string", default: "" },
    after: { type: "string" },
    failed: { type: "string" },
    jobs: { type: "string", default: "2" },
    minutes: { type: "string", default: "600" },
    every: { type: "boolean", default: false },
    list: { type: "boolean", default: false },
  },
});

/** On a disk, the clusters would spend much of their time waiting for writes. */
const MEMORY = "/dev/shm";
if (existsSync(MEMORY)) process.env["TMPDIR"] ??= MEMORY;

const endMs = performance.now() + Number(values.minutes) * 60_000;
const print = (line: string) => process.stdout.write(`${line}\n`);
const unknown = values.step.split(",").find((name) => STEPS[name] === undefined);
if (unknown !== undefined) {
  process.stderr.write(`there is no step "${unknown}"; choose from: ${Object.keys(STEPS).join(", ")}\n`);
  process.exit(2);
}
const after = values.after === undefined ? null : readLog(values.after);
const failed = values.failed === undefined ? null : readLog(values.failed);

/** If somebody interrupts the sweep, all processes end (scripts/lib/leftovers.ts). The trials that then fail prove nothing. */
let isInterrupted = false;
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
  process.on(signal, () => {
    isInterrupted = true;
  });

const failures: Trial[] = [];
let passed = 0;
let left = 0;
const waiting = Object.entries(STEPS).filter(([name]) => values.step.split(",").includes(name));
/** All trials but the cuts. */
const others: Trial[] = [];
await Promise.all(Array.from({ length: Number(values.jobs) }, work));

for (const { step, kill, points, at } of failures)
  print(`repeat: npm run campaign -- sweep --step ${step} --kill ${kill} --at "${points[at]}"`);
if (left > 0) print(`${left} trials or steps are left; continue with --after and the file with this output`);
print(`${passed} trials passed, ${failures.length} failed`);
process.exit(failures.length > 0 ? 1 : 0);

async function work(): Promise<void> {
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await begin(...next);
  for (let trial = others.shift(); trial !== undefined; trial = others.shift()) {
    const step = STEPS[trial.step] as Step;
    const plan = { ...trial, countsWrites: step.countsWrites ?? false };
    await run(trial, () => tryOut(step, plan));
  }
}

/** Lists the trials of a step. Makes all cuts, because they continue from the same rehearsal. */
async function begin(name: string, step: Step): Promise<void> {
  const known = after?.series.filter((each) => each.step === name) ?? [];
  const isRehearsed = known.length > 0 && !wantedIn(known).some(({ kill }) => kill === "cut");
  if (!isRehearsed && performance.now() > endMs) {
    left += 1;
    return;
  }
  const rehearsal = isRehearsed ? null : await Rehearsal.of(step);
  for (const problem of rehearsal?.problems ?? []) print(`without a crash, ${name} fails: ${problem}`);
  const series = known.length > 0 ? known : seriesOf(name, step, rehearsal?.changes ?? [], values.every);
  if (known.length === 0) for (const each of series) print(planLine(each));
  const trials = values.list ? [] : wantedIn(series);
  others.push(...trials.filter(({ kill }) => kill !== "cut"));
  // If the time does not suffice for all, every part gets its share.
  others.sort((a, b) => spread(a) - spread(b));
  if (rehearsal === null) return;
  for (const trial of trials.filter(({ kill }) => kill === "cut"))
    await run(trial, () => rehearsal.cutBefore(({ text }) => kindOf(text) === trial.points[trial.at]));
  await rehearsal.close();
}

async function run(trial: Trial, tryIt: () => Promise<Outcome>): Promise<void> {
  const beganMs = performance.now();
  if (beganMs > endMs) {
    left += 1;
    return;
  }
  const outcome = await tryIt().catch((error: unknown): Outcome => ({ crashes: [], problems: [reasonOf(error)], notes: [] }));
  if (isInterrupted) return;
  print(resultLine(trial, outcome, (performance.now() - beganMs) / 1000));
  if (outcome.problems.length > 0) failures.push(trial);
  else passed += 1;
}

function wantedIn(series: readonly Series[]): readonly Trial[] {
  return (
    series
      .filter(({ kill }) => values.kill.split(",").includes(kill))
      .flatMap((each) => each.points.map((_, at): Trial => ({ ...each, at })))
      // If nothing has crashed, nothing was tried.
      .filter((trial) => isChosen(trial) && (after?.verdicts.get(nameOf(trial)) ?? "none") === "none")
      .filter((trial) => failed === null || failed.verdicts.get(nameOf(trial)) === "FAIL")
  );
}

/** `--at` names places in the list of changes, or parts of their text. */
function isChosen({ points, at }: Trial): boolean {
  return values.at.split(",").some((wanted) => (/^\d+$/.test(wanted) ? Number(wanted) === at : points[at]?.includes(wanted)));
}

function spread({ at }: Trial): number {
  return (at * 7919) % 101;
}
