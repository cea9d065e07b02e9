import { setImmediate } from "node:timers/promises";
import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { shellWord } from "@bft/replica";
import { explore, type Plan, type Progress, simulate, tracedRun, type Violation, Walks, writeTranscript } from "@bft/sim";
import { faultsOf } from "@bft/sim/perf";
import { Flags } from "@oclif/core";
import { command } from "../../command-line/command.js";
import { durationFlag, numberFlag } from "../../command-line/flags.js";
import { outFlag, pinFlags } from "../../sim/flags.js";
import { ProgressLine, verdictLine } from "../../sim/lines.js";
import { ResultsFolder } from "../../sim/results.js";
import { explaining, pinsOf, pinTextsOf } from "../../sim/subject.js";
import { type Line, span } from "../../terminal/line.js";
import { compact, counted, timeSpan } from "../../terminal/text.js";

/** docs/explore.md says why the search can merge these cases. */
const MERGED =
  "merged: messages that nobody can tell apart, orders of votes that make no difference, and states that can do no more than earlier ones";

/** The share of the time for the complete search. If that is not enough, the rest goes to random runs. */
const FOR_EVERYTHING = 0.7;

export default command({
  summary: "try everything that can happen to a small cluster within a bound",
  description: [
    "Two clients submit one request each. Messages arrive late, twice or never, timers fire at any time, replicas restart, and some lie. The command runs the real code in all these cases, but assumes that most orders of votes make no difference (docs/explore.md). It looks only at the first sequence number: first within one view, then within two, and so on. If that takes too long, the last part of the time goes to random runs, which can be longer.",
    "If a rule is broken, it saves the run as a transcript for bft sim replay. It is the shortest one, unless a random run has found it. This works with pbft and with protocols that have certificates.",
    "With --json: {complete, interrupted, views, states, replicaStates, depth, unconfirmed, randomRuns, liars: [[id]], violation: {checker, what} | null, transcript}. Everything within that many views has been tried.",
    "Exit codes: 0 if no rule is broken within the bound; 1 for a violation; 2 for a usage error, or if the time was not enough; 130 if you interrupted it.",
  ],
  examples: [
    "bft sim explore --views 1 # everything that can happen in the first view of PBFT while one of four replicas lies",
    "bft sim explore --replicas 3 --views 1 # one replica too few: the shortest run in which replicas execute different requests",
    "bft sim explore --protocol ./mine.js --budget 1h # your own protocol, for up to an hour",
  ],
  flags: {
    views: numberFlag("number of views, with the first one", 1, 10, { default: 2 }),
    timeouts: numberFlag("let timers fire only in this many views (default: in all)", 0, 10),
    liars: numberFlag("number of replicas that lie", 0, 3, { default: 1 }),
    replicas: numberFlag("number of replicas, instead of as many as the protocol needs", 1, 7, { exclusive: ["f"] }),
    // Scripts for earlier versions use this flag, which has no effect.
    restarts: Flags.integer({ hidden: true }),
    budget: durationFlag("stop after this time", "5m"),
    protocol: pinFlags.protocol,
    f: pinFlags.f,
    out: outFlag,
  },
  async run({ flags, output, signals }) {
    const { protocol, f, replicas, liars, budget, out, views, timeouts = views } = flags;
    const given = { f: 1, ...(await pinsOf(pinTextsOf({ protocol, f }))) };
    // With --replicas, f is the most that so many replicas tolerate. So there can be more than f liars.
    const pins =
      replicas === undefined ? given : { ...given, replicas, f: faultsOf(given.protocol ?? DEFAULT_PROTOCOL, replicas) };
    const { stopped, dispose } = signals();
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
      while (elapsed() < FOR_EVERYTHING * budget && !stopped()) {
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
      while (walks !== null && found === null && elapsed() < budget && !stopped()) {
        found = walks.walk(++randomRuns);
        line.update(() => `${compact(randomRuns)} random runs`);
        await setImmediate();
      }
    } finally {
      line.clear();
      dispose();
    }
    const isComplete = reached.views === views;
    const interrupted = found === null && !isComplete && stopped();
    const isShortest = randomRuns === 0;
    const saved = found && save(found, out, isShortest ? "shortest.txt" : "random.txt");
    const summary = { complete: isComplete, interrupted, ...reached, randomRuns };
    output.object({ ...summary, violation: saved?.violation ?? null, transcript: saved?.file ?? null });
    if (saved !== null) {
      const file = shellWord(saved.file);
      output.lines([
        verdictLine(saved.violation),
        `${isShortest ? "the shortest run is saved; " : ""}replay it with: bft sim replay ${file}`,
        ...(isShortest ? [] : [`find a shorter one with: bft sim shrink ${file}`]),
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
  },
});

function progressText({ views, replicaStates, states }: Progress): string {
  return `${counted(views + 1, "view")} · ${compact(replicaStates)} states of single replicas · ${compact(states)} of the cluster`;
}

function save(plan: Plan, out: string, name: string) {
  const { report, trace } = tracedRun(plan, simulate);
  const violation = report.violation as Violation;
  const text = writeTranscript({ purpose: violation.what, plan, violated: violation.checker, trace });
  return { violation, file: new ResultsFolder(out).write(name, text) };
}
