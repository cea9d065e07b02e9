import { setImmediate } from "node:timers/promises";
import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { shellWord } from "@bft/replica";
import { explore, type Plan, type Progress, simulate, tracedRun, type Violation, Walks, writeTranscript } from "@bft/sim";
import { faultsOf } from "@bft/sim/perf";
import type { Output } from "../command-line/output.js";
import { type Line, span } from "../terminal/line.js";
import { catchSignals } from "../terminal/signals.js";
import { compact, counted, timeSpan } from "../terminal/text.js";
import { ProgressLine, verdictLine } from "./lines.js";
import { ResultsFolder } from "./results.js";
import { explaining, type PinFlags, pinsOf, pinTextsOf } from "./subject.js";

type Flags = {
  readonly views: number;
  readonly liars: number;
  readonly timeouts: number | undefined;
  readonly budget: number;
  readonly out: string;
  readonly replicas: number | undefined;
} & Pick<PinFlags, "protocol" | "f">;

/** The last line of the output. docs/explore.md says why the search can merge these cases. */
const MERGED =
  "merged: messages that nobody can tell apart, orders of votes that make no difference, and states that can do no more than earlier ones";

/** The share of the time for the complete search. If that is not enough, the rest goes to random runs. */
const FOR_EVERYTHING = 0.7;

/** Returns the exit code. @throws CliError */
export async function exploreAll(flags: Flags, output: Output): Promise<number> {
  const { protocol, f, replicas, liars, budget, out, views, timeouts = views } = flags;
  const given = { f: 1, ...(await pinsOf(pinTextsOf({ protocol, f }))) };
  // With --replicas, f is the most that so many replicas tolerate. So there can be more than f liars.
  const pins = replicas === undefined ? given : { ...given, replicas, f: faultsOf(given.protocol ?? DEFAULT_PROTOCOL, replicas) };
  const signals = catchSignals();
  const line = new ProgressLine();
  const began = performance.now();
  const elapsed = () => performance.now() - began;
  /** The progress at the moment when the search last completed a view. */
  let reached: Progress = { views: 0, states: 0, replicaStates: 0, depth: 0, unconfirmed: 0, liars: [] };
  let found: Plan | null = null;
  let randomRuns = 0;
  try {
    const search = explore(pins, { views, liars, timeouts });
    let latest = reached;
    while (elapsed() < FOR_EVERYTHING * budget && !signals.stopped()) {
      const step = explaining("the search", () => search.next());
      if (step.done === true) {
        found = step.value;
        reached = latest;
        break;
      }
      latest = step.value;
      reached = latest.views > reached.views ? { ...latest } : { ...reached, unconfirmed: latest.unconfirmed };
      line.update(() => progressText(latest));
      await setImmediate();
    }
    const walks = found === null && reached.views < views ? new Walks(pins, liars) : null;
    while (walks !== null && found === null && elapsed() < budget && !signals.stopped()) {
      found = walks.walk(++randomRuns);
      line.update(() => `${compact(randomRuns)} random runs`);
      await setImmediate();
    }
  } finally {
    line.clear();
    signals.dispose();
  }
  const isComplete = reached.views === views;
  const interrupted = found === null && !isComplete && signals.stopped();
  const isShortest = randomRuns === 0;
  const saved = found && save(found, out, isShortest ? "shortest.txt" : "random.txt");
  const summary = { complete: isComplete, interrupted, ...reached, randomRuns };
  output.object({ ...summary, violation: saved?.violation ?? null, transcript: saved?.file ?? null });
  if (saved !== null) {
    const file = shellWord(saved.file);
    output.lines([
      verdictLine(saved.violation),
      [span(`${isShortest ? "the shortest run is saved; " : ""}replay it with: bft sim replay ${file}`)],
      ...(isShortest ? [] : [[span(`find a shorter one with: bft sim shrink ${file}`)]]),
    ]);
    return 1;
  }
  const size = `${counted(reached.states, "state")} in ${timeSpan(elapsed())}`;
  const random = counted(randomRuns, "random run");
  const timers = timeouts === 0 ? " without timers" : ` with timers only in ${counted(timeouts, "view")}`;
  const within = `within ${counted(reached.views, "view")}${timeouts < reached.views ? timers : ""}`;
  const tried = reached.views === 0 ? `in ${random}` : `${within}, nor in ${random}`;
  const verdict: Line = isComplete
    ? [span("everything within the bound", "good"), span(`: no rule is broken ${within}; ${size}`)]
    : [span(interrupted ? "interrupted" : "the time was not enough", "warn"), span(`: no rule is broken ${tried}; ${size}`)];
  const doubts = `${counted(reached.unconfirmed, "run")} looked wrong, but the simulator could not repeat them`;
  output.lines([verdict, ...(reached.unconfirmed > 0 ? [[span(doubts, "warn")]] : []), [span(MERGED, "dim")]]);
  if (interrupted) return 130;
  return isComplete ? 0 : 2;
}

function progressText({ views, replicaStates, states }: Progress): string {
  return `${counted(views + 1, "view")} · ${compact(replicaStates)} states of single replicas · ${compact(states)} of the cluster`;
}

function save(plan: Plan, out: string, name: string) {
  const { report, trace } = tracedRun(plan, simulate);
  const violation = report.violation as Violation;
  const text = writeTranscript({ purpose: violation.what, plan, violated: violation.checker, trace });
  return { violation, file: new ResultsFolder(out, new Date()).write(name, text) };
}
