// The file of `bft sim replay --save-inputs` has the lines that one process has read, each with its answer in a further
// field. So any program can read it on standard input. A restart is a new process, whose `init` line has all that was
// on its disk, so a file has only one start.

import { mkdirSync } from "node:fs";
import path from "node:path";
import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { orNull, shellWord } from "@bft/basics/errors";
import { counted } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { refuseUnlessOwn } from "@bft/basics/own-files";
import { groupBy, jsonIn, truthy } from "@bft/core";
import type { DecisiveStep } from "@bft/counterexamples";
import type { Plan } from "@bft/sim";
import type { ProgramExchange } from "@bft/sim/program";
import { isProgram } from "@bft/testing/user-code/custom-code";
import { commandToType } from "@bft/testing/user-code/program-command";
import { fileFlag, flagsFor, NUMBER_MAX, numberFlag } from "../command-line/flags.ts";
import { LineWriter } from "../command-line/output.ts";

const INIT = '{"type":"init"';
/** The kits for Go and Rust look for this beginning too. */
const BEGINNING = `${INIT},"savedBy":"bft"`;

const needsFile = { dependsOn: ["save-inputs"] };

export const savedInputsFlags = flagsFor("debugging a program", {
  "save-inputs": fileFlag("write what one replica of a program has read to this file, on which the program runs alone"),
  replica: numberFlag("the replica for --save-inputs; by default, the decisive one", 0, NUMBER_MAX, needsFile),
  start: numberFlag("which start of a restarted replica; by default, the decisive or last one", 1, NUMBER_MAX, needsFile),
});

type Choice = Readonly<Record<"replica" | "start", number | undefined>>;

/** What a file of inputs contains. `decisive` are the lines of the decisive step, if the file has them. */
export type SavedInputs = Readonly<Record<"replica" | "start" | "starts" | "inputs", number>> &
  Readonly<{ file: string; decisive: DecisiveStep["inputs"] | null }>;

/** The row that follows `replay it`, if the subject is a program. */
export function debugRows(protocol: string, replayArguments: string, name: string): readonly string[] {
  return isProgram(protocol) ? [`  debug it   ${bft`sim replay`} ${replayArguments} --save-inputs testdata/${name}.jsonl`] : [];
}

export function debugHint({ replica }: DecisiveStep): string {
  return `add --save-inputs testdata/finding.jsonl to run replica ${replica} alone, with breakpoints or in a test`;
}

/** Refuses what can be refused before the run. */
export function checkInputsChoice(file: string, { replica = 0 }: Choice, { protocol, replicas, twins }: Plan): void {
  if (!isProgram(protocol)) throw misuse(`--save-inputs needs a program, such as --protocol ./replica, but ${protocol} is none`);
  if (replica >= replicas + twins.length) {
    const copies = twins.map((twin, index) => `, and ${replicas + index} is the second copy of ${twin}`).join("");
    throw misuse(`replica ${replica} does not exist; this run has replicas 0 to ${replicas - 1}${copies}`);
  }
  refuseUnlessOwn(file, new RegExp(`^\\${BEGINNING}`), "give --save-inputs another name");
}

export function saveInputs(
  file: string,
  choice: Choice,
  exchanges: readonly ProgramExchange[],
  step: DecisiveStep | undefined,
): SavedInputs {
  const replica = choice.replica ?? step?.replica;
  if (replica === undefined) throw misuse("this run has no decisive replica; choose one for --save-inputs, as in --replica 0");
  const own = exchanges.filter(({ start }) => start.process === replica);
  const starts = [...groupBy(own, ({ start }) => start).values()];
  const ownStep = step?.replica === replica ? step : undefined;
  const start = choice.start ?? ownStep?.start ?? starts.length;
  const chosen = starts[start - 1];
  if (starts.length === 0) throw misuse(`replica ${replica} never starts in this run; choose another --replica`);
  if (chosen === undefined)
    throw misuse(`replica ${replica} has only ${counted(starts.length, "start")} in this run; choose a lower --start`);

  // If this fails, the writer says why.
  orNull(() => mkdirSync(path.dirname(file), { recursive: true }));
  const writer = new LineWriter(file, "--save-inputs");
  for (const exchange of chosen) writer.write(savedLineOf(exchange));
  writer.flush();
  const decisive = ownStep?.start === start ? ownStep.inputs : null;
  return { file, replica, start, starts: starts.length, inputs: chosen.length, decisive };
}

/** This joins strings, because parsing would round large numbers. */
function savedLineOf({ line, answer }: ProgramExchange): string {
  const marked = line.startsWith(INIT) ? BEGINNING + line.slice(INIT.length) : line;
  const recorded = answer !== null && Array.isArray(jsonIn(answer)) ? answer.trim() : "null";
  return `${marked.slice(0, -1)},"recorded":${recorded}}`;
}

export function savedInputsRows({ file, replica, start, starts, inputs, decisive }: SavedInputs, program: string) {
  const step = decisive === null ? "" : `; the decisive step begins with input ${decisive.first}`;
  return truthy([
    `saved ${counted(inputs, "input")} of replica ${replica} to ${file}${step}`,
    starts > 1 && `that is start ${start} of ${starts}; choose another with --start`,
    `  run it     ${commandToType(program)} < ${shellWord(file)}`,
    `  debug it   see ${manualPage("engine-debug")}`,
  ]);
}
