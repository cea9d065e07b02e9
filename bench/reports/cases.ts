import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { range } from "@bft/core";
import { ONE_FILE } from "../../test/regression/mutants/catalogue/one-file.ts";
import type { Edit } from "../../test/regression/mutants/mutant.ts";
import { inProject } from "../../test/support/project.ts";
import { FLAWED } from "../search/cases.ts";

/** Nobody may look at the reports about these protocols while changing how suspects are chosen. */
const HELD_OUT = ["tendermint", "fast-tendermint", "monad", "votor", "qbft", "twothree", "sailfish"];

const RUNS = inProject("bench", "reports", "runs");

/** A protocol with one planted mistake, and the transcript with which the search has shown it. */
export interface ReportCase {
  readonly name: string;
  /** Such as `pbft.ts`. */
  readonly file: string;
  readonly source: string;
  readonly transcript: string;
  /** The numbers of the lines that hold the mistake. */
  readonly faulty: readonly number[];
  /** Any violation of safety counts as a fork. */
  readonly harm: "forks" | "stalls";
  readonly isHeldOut: boolean;
}

/** The lines of `changed` that differ from `original`. If lines are only missing, the two beside the gap. */
export function changedLines(original: string, changed: string): readonly number[] {
  const [before, after] = [codeLinesOf(original), codeLinesOf(changed)];
  const shorter = Math.min(before.length, after.length);
  const head = range(shorter).find((i) => before[i]?.text !== after[i]?.text) ?? shorter;
  const tail = range(shorter - head).find((i) => before.at(-1 - i)?.text !== after.at(-1 - i)?.text) ?? shorter - head;
  const removed = before.slice(head, before.length - tail).map(({ text }) => text);
  const added = after.slice(head, after.length - tail);
  if (added.length === 0) return after.slice(Math.max(0, head - 1), head + 1).map(({ line }) => line);
  const fresh = added.filter(({ text }) => !removed.includes(text));
  return (fresh.length > 0 ? fresh : added).map(({ line }) => line);
}

function codeLinesOf(source: string) {
  const all = source.split("\n").map((text, index) => ({ text: text.trim(), line: index + 1 }));
  return all.filter(({ text }) => !/^($|\/\/|\/\*|\*)/.test(text));
}

function editOf(name: string): Edit {
  const edit = FLAWED.find((each) => each.name === name) ?? ONE_FILE.find((each) => each.name === name)?.edits?.[0];
  if (edit === undefined) throw new RangeError(`${name} is neither a case of the search's benchmark nor a planted bug`);
  return edit;
}

function caseOf(name: string): ReportCase {
  const transcript = readFileSync(join(RUNS, `${name}.txt`), "utf8");
  const [, file = "", protocol = ""] = /^protocol: \.\/((.*)\.[jt]s)$/m.exec(transcript) ?? [];
  const fixture = inProject("test", "fixtures", "protocols", file);
  const template = inProject("packages", "core", "src", "protocols", "one-file", file);
  const original = readFileSync(existsSync(fixture) ? fixture : template, "utf8");
  const { find, replace } = editOf(name);
  if (original.split(find).length !== 2) throw new RangeError(`${file} must contain this text once: ${find}`);
  const source = original.replace(find, () => replace);
  const harm = /^expect: liveness/m.test(transcript) ? "stalls" : "forks";
  return { name, file, source, transcript, faulty: changedLines(original, source), harm, isHeldOut: HELD_OUT.includes(protocol) };
}

export const REPORT_CASES: readonly ReportCase[] = readdirSync(RUNS).map((file) => caseOf(basename(file, ".txt")));

/** Writes the protocol into the folder. Returns its path, and the transcript that names this path. */
export function writeCase({ file, source, transcript }: ReportCase, folder: string) {
  const protocol = join(folder, file);
  writeFileSync(protocol, source);
  return { protocol, transcript: transcript.replace(/^protocol: .*/m, () => `protocol: ${protocol}`) };
}
