// Explains one case with the code of one checkout, in the current folder. Each case has a new process, as for a user.

import { join } from "node:path";
import type { Counterexample, Quote, Technique } from "@bft/counterexamples";
import { stopwatch } from "@bft/testing/runner/clock";
import { lineText } from "../../packages/cli/src/terminal/line.ts";
import { moduleIn } from "../checkout.ts";
import { REPORT_CASES, type ReportCase, writeCase } from "./cases.ts";

/** Each entry of `without` asks for one report, with these techniques switched off. */
export type ReportTrial = Readonly<{ name: string; checkout: string; without: readonly (readonly Technique[])[] }>;

export interface ReportScore {
  readonly isQuoted: boolean;
  readonly isTop: boolean;
  readonly hasPicture: boolean;
  /** How many statements the report quotes. */
  readonly quotes: number;
  /** The CPU time of explaining. */
  readonly ms: number;
  /** The report as `bft test` prints it. */
  readonly lines: readonly string[];
}

const COLUMNS = 100;

const { name, checkout, without } = JSON.parse(process.argv[2] as string) as ReportTrial;
const subject = REPORT_CASES.find((each) => each.name === name) as ReportCase;

function load<Module>(file: string): Promise<Module> {
  return moduleIn(checkout, `packages/${file}`);
}

const sim = await load<typeof import("@bft/sim")>("sim/src/index.ts");
const reports = await load<typeof import("@bft/counterexamples")>("counterexamples/src/index.ts");
const code = await load<typeof import("@bft/testing/user-code/custom-code")>("testing/src/user-code/custom-code.ts");
const { storyLines } = await load<typeof import("../../packages/cli/src/sim/story.ts")>("cli/src/sim/story.ts");
const files = await load<typeof import("@bft/testing/base/bundled")>("testing/src/base/bundled.ts");
files.findFilesWith((file) => join(checkout, "packages", "cli", "bundle", file));

/** The quote of a statement goes on into its further lines. */
function isFaulty(quote: Quote): boolean {
  const source = subject.source.split("\n").map((text) => text.trim());
  const reaches = (line: number) => quote.code.includes(source.slice(quote.line - 1, line).join(" "));
  return subject.faulty.some((line) => line === quote.line || (line > quote.line && reaches(line)));
}

/** The main line of each suspect has rank 0. */
function scoreOf(report: Counterexample, ms: number): ReportScore {
  const lines = storyLines(report, COLUMNS).map(lineText);
  const isPrinted = ({ line }: Quote) => lines.some((text) => new RegExp(`^[ >]+(\\S+:)?${line} [ |]`).test(text));
  const quotes = report.scenes.flatMap(({ beats }) => beats.flatMap(({ quote }) => quote ?? []));
  const best = quotes.filter(({ rank }) => rank === 0);
  const printed = quotes.filter(isPrinted);
  // The heading of a picture has the titles of its columns, and nothing else.
  const titles = report.grid.columns.map(({ title }) => title).join("");
  const hasPicture = titles !== "" && lines.some((text) => text.replaceAll(" ", "") === titles.replaceAll(" ", ""));
  return {
    isQuoted: printed.some(isFaulty),
    isTop: best.filter(isPrinted).some(isFaulty),
    hasPicture,
    quotes: printed.length,
    ms,
    lines,
  };
}

const { protocol, transcript } = writeCase(subject, process.cwd());
code.loadOwnProtocol(protocol);
const parsed = sim.parseTranscript(transcript);
if (!parsed.ok) throw new RangeError(parsed.error);
const { plan } = parsed.transcript;
const recording = new reports.RunRecording();
const { violation } = sim.simulate(plan, recording.observe, [], recording);
if (violation === null) throw new RangeError(`the transcript of ${name} shows no violation`);
const scores = without.map((off) => {
  const usedMs = stopwatch("cpu");
  const report = reports.explainRecording(plan, recording, violation, code.tracerFor(protocol), off);
  return scoreOf(report, usedMs());
});
process.stdout.write(JSON.stringify(scores));
