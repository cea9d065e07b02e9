import { mergedHeaderLine } from "@bft/replica";
import { differenceFrom, formatterFor, simulate, tracedRun, whyDifferent } from "@bft/sim";
import { command } from "../../command-line/command.js";
import { fileFlag } from "../../command-line/flags.js";
import { LineWriter, saveFile } from "../../command-line/output.js";
import { isProgram, listenToPrograms } from "../../command-line/own-code.js";
import { programRunPage } from "../../grade/chart.js";
import { writeRunPage } from "../../play/page.js";
import { pinFlags, seedFlag, transcriptArg } from "../../sim/flags.js";
import { neverHappened, panicLines, statsLine, verdictLine } from "../../sim/lines.js";
import { explaining, subjectOf } from "../../sim/subject.js";
import { span } from "../../terminal/line.js";

export default command({
  summary: "run one seed or transcript again, and print every event",
  description: [
    "The same seed and flags, or the same transcript, always give exactly the same output.",
    'With --json, the command prints one event per line, and {kind: "verdict", violated, violation, undecided, missing, different, stats} at the end.',
    "Exit codes: 0 if there was no violation; 1 if there was one; 2 for a usage error, or if a lie or a crash that you asked for never happened.",
  ],
  examples: [
    "bft sim replay --seed 7",
    "bft sim replay --seed 7 --f 1 --liars 2 --behaviour collude # repeat the flags of the search; bft sim run prints the whole command",
    "bft sim replay .bft-sim/latest/seed-7.txt # run a transcript",
    "bft sim replay --seed 7 --out trace.txt # write the events to a file, and print only the verdict",
    "bft sim replay --seed 7 --trace run.jsonl # save the events for charts, such as: bft trace --file run.jsonl --view 1",
  ],
  args: { transcript: transcriptArg },
  flags: {
    seed: seedFlag,
    out: fileFlag("write the events to this file"),
    trace: fileFlag("write the events to this file in the format of bft trace --file"),
    page: fileFlag("write a page that shows the end of the run, or where it went wrong; no trace here then"),
    ...pinFlags,
  },
  async run({ args, flags, output }) {
    const { name, plan, transcript, pins } = await subjectOf(args.transcript, flags);
    const { out, trace, page } = flags;
    const events = trace === undefined ? null : new LineWriter(trace, "--trace");
    events?.write(mergedHeaderLine(plan));
    const isSaved = out === undefined && (trace !== undefined || page !== undefined);
    const lines = isSaved ? null : new LineWriter(out ?? null, "--out");
    const format = output.json ? JSON.stringify : formatterFor(plan.protocol);
    let now = 0;
    if (!output.json)
      listenToPrograms((replica, text) => lines?.write(`${String(now).padStart(9)} ms  replica ${replica}   writes: ${text}`));
    const run = explaining(name, () =>
      tracedRun(plan, simulate, (event) => {
        now = Math.round(event.at);
        const line = format(event);
        if (line !== null) lines?.write(line);
        events?.write(JSON.stringify(event));
      }),
    );
    listenToPrograms(null);
    lines?.flush();
    events?.flush();
    const { violation, undecided, stats } = run.report;
    if (page !== undefined) {
      if (isProgram(plan.protocol)) saveFile(page, "--page", programRunPage(plan, violation));
      else writeRunPage(page, plan, violation, (observe) => void simulate(plan, observe));
      output.hint(`written to ${page}; open it in a browser`);
    }
    const different = whyDifferent(plan);
    const missing = violation === null ? neverHappened(pins, stats) : null;
    const judged = { violated: violation?.checker ?? null, violation, undecided, missing };
    output.object({ kind: "verdict", ...judged, ...(different && { different }), stats });
    const verdict = [span("verdict: ", "strong"), ...verdictLine(violation, undecided, missing)];
    output.lines([verdict, ...panicLines(violation), statsLine(stats, isProgram(plan.protocol))]);
    output.warn(different, transcript && differenceFrom(transcript, run));
    if (violation !== null) return 1;
    return missing === null ? 0 : 2;
  },
});
