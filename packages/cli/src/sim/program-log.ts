import { counted } from "@bft/basics/format";
import type { Counterexample } from "@bft/counterexamples";
import type { Plan } from "@bft/sim";
import type { ProgramExchange, ProgramStart } from "@bft/sim/program";
import { type Line, paragraph, span } from "../terminal/line.ts";

/** What a program has logged, in the format of the events. */
export function logEventLines(plan: Plan, at: number, { start, log }: ProgramExchange): readonly string[] {
  const time = String(Math.round(at)).padStart(9);
  return (log ?? []).map((text) => `${time} ms  replica ${start.replica}   ${copyText(plan, start)}writes: ${text}`);
}

function copyText({ twins }: Plan, { replica, process }: ProgramStart): string {
  if (process === null) return "(a liar's extra copy) ";
  if (process !== replica) return `(second copy, ${process}) `;
  return twins.includes(replica) ? "(first copy) " : "";
}

/** The quotation at the end of a report. */
export function quotedLogLines({ decisiveStep, harm }: Counterexample, width: number): readonly Line[] {
  if (decisiveStep === undefined || decisiveStep.log.length === 0) return [];
  const { replica, at, log, omitted, isLogOfStep } = decisiveStep;
  const step = `the decisive step, at ${Math.round(at)} ms`;
  const latest = harm === "stall" ? "last logged, without repeats" : `logged before ${step}`;
  const heading = `Replica ${replica} ${isLogOfStep ? `logged in ${step}` : latest}:`;
  const digits = String(Math.round(at)).length;
  const quoted = log.map((line) => {
    const time = isLogOfStep ? "" : `${String(Math.round(line.at)).padStart(digits)} ms `;
    return paragraph(line.text, width, "plain", span(`  ${time}| `, "dim"));
  });
  const gap = omitted === 0 ? [] : [[span(`  … ${counted(omitted, "more line")}; see --events`, "dim")]];
  return [[], ...paragraph(heading, width, "strong"), ...quoted.toSpliced(log.length / 2, 0, gap).flat()];
}
