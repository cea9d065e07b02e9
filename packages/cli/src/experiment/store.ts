import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { CliError, misuse, whyUnreadable, writingTo } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { decodeText } from "@bft/basics/decode";
import { orNull } from "@bft/basics/errors";
import { ensureFolder, namesIn, readUpTo } from "@bft/basics/files";
import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import { distinct, isCustomModule, isObject, objectOf } from "@bft/core";
import { comparableCode } from "@bft/modules";
import { sha256 } from "@bft/net";
import {
  type Experiment,
  type Figures,
  type Part,
  parseExperiment,
  partsOf,
  type ReadFile,
  type Run,
  settingOf,
  visitRuns,
} from "@bft/sim/perf";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { FILE_BYTES_MAX, invalidFile, type Report, reported } from "../scenario/load.ts";
import { explaining } from "../sim/subject.ts";
import type { Measured } from "./pool.ts";
import type { Row } from "./summary.ts";

export const MANIFEST = "manifest.json";
const RUN_FILE = /^[0-9a-f]{20}\.json$/;

/**
 * Everything that determines an experiment's results. `manifest.json` contains it, so that others can repeat the runs.
 */
interface Sources {
  readonly version: string;
  readonly source: string;
  /** The content of the files that the experiment names, such as a table of latencies. */
  readonly files: Readonly<Record<string, string>>;
  /** The SHA-256 digest of each of the user's modules, together with its imports. */
  readonly modules: Readonly<Record<string, string>>;
}

type Manifest = Sources & { readonly experiment: Experiment };

export function loadExperiment(file: string, version: string, report: Report): { manifest: Manifest; notes: readonly string[] } {
  const files: Record<string, string> = {};
  const read = (name: string): Parsed<string> => {
    const text = textOf(name);
    if (text.ok) files[name] = text.value;
    return text;
  };
  if (existsSync(path.join(file, MANIFEST)))
    throw misuse(`${file} has the results of an experiment; to repeat some of its runs: ${bft`experiment verify ${file}`}`);
  const source = textOf(file);
  if (!source.ok) throw new CliError("no-experiment", source.error, 2);
  const { experiment, notes } = parsed(file, source.value, read, report);
  const modules = explaining(file, () => modulesOf(experiment));
  return { manifest: { version, source: source.value, files, modules, experiment }, notes };
}

export function reopenStore(folder: string, sources: Sources): Store {
  const { source, files, modules } = sources;
  const read = (name: string) => (Object.hasOwn(files, name) ? accept(files[name] ?? "") : refuse(`${name} is missing`));
  for (const name of Object.keys(modules))
    if (!existsSync(name))
      throw new CliError("no-module", `${folder} was made with ${name}, which is not here; put that file in its place`);
  const { experiment } = parsed(`the experiment in ${folder}`, source, read);
  for (const [name, digest] of Object.entries(modulesOf(experiment)))
    if (modules[name] !== digest)
      throw new CliError("module-changed", `${name} is not the module that ${folder} was made with; put that one in its place`);
  return storeIn(folder, { ...sources, experiment });
}

function parsed(name: string, source: string, read: ReadFile, report?: Report) {
  allowCustomModules();
  const found = explaining(name, () => parseExperiment(source, read, report === undefined));
  if (found.ok) return found;
  const { problems } = found;
  throw invalidFile("experiment", name, report === undefined ? `${problems[0]?.message}` : reported(name, problems, report));
}

function textOf(file: string): Parsed<string> {
  try {
    const bytes = readUpTo(file, FILE_BYTES_MAX);
    return bytes === null ? refuse(`${file} is too large (the limit is ${FILE_BYTES_MAX} bytes)`) : accept(decodeText(bytes));
  } catch (error) {
    return refuse(`${file} cannot be read: ${whyUnreadable(error)}`);
  }
}

function modulesOf({ protocols, service, faults }: Experiment): Readonly<Record<string, string>> {
  const lies = faults.flatMap((plan) => plan.faults.flatMap((fault) => fault.split(/\s+/)));
  const names = [...protocols, service, ...lies].filter(isCustomModule);
  return objectOf(distinct(names).sort(), (name) => sha256(Buffer.from(comparableCode(name))));
}

/**
 * The search for the highest load has no fixed number of runs.
 * To estimate it, assume this limit in requests per second.
 */
const TYPICAL_RATE = 2_000;

/** The folder with the results of an experiment. */
export interface Store {
  readonly folder: string;
  readonly experiment: Experiment;
  write(name: string, content: string | Uint8Array): void;
  writeManifest(): void;
  save(run: Run, measured: Measured): void;
  runsLeft(part: Part): readonly Run[];
  /** The finished runs. */
  rows(parts?: readonly Part[]): readonly Row[];
  /** The parts that have runs left. */
  missing(): readonly Part[];
  /** Copies the finished runs from another folder. */
  take(other: string): void;
}

/**
 * The name of a run's file is a hash of everything that determines the run.
 * So an interrupted command can find its finished runs, and two commands can safely do the same run.
 */
export function storeIn(folder: string, manifest: Manifest, isLive = false): Store {
  const { version, modules, experiment } = manifest;

  function fileNameOf(run: Run): string {
    const of = [version, modules, experiment.operations, settingOf(experiment, run), ...(isLive ? ["live"] : [])];
    return path.join("runs", `${sha256(Buffer.from(JSON.stringify(of))).slice(0, 20)}.json`);
  }

  function read(run: Run): Figures | null {
    const { run: done, figures } = jsonIn(path.join(folder, fileNameOf(run)));
    // Plans with the same faults share their files, so the plan's name can differ.
    const isSame = JSON.stringify({ ...done, faults: run.faults }) === JSON.stringify(run);
    if (!isSame || !Array.isArray(figures?.timeline)) return null;
    // Before the figures had a `model`, the simulator's model of loss was wrong. So such a run is left to do.
    return !isLive && figures.model === undefined && experiment.common.loss > 0 ? null : figures;
  }

  /** Replaces a file as a whole, so that nobody ever sees half of it. */
  function write(name: string, content: string | Uint8Array): void {
    const file = path.join(folder, name);
    writingTo(file, "--out", () => {
      ensureFolder(path.dirname(file));
      const unfinished = `${file}.${randomUUID()}.tmp`;
      writeFileSync(unfinished, content);
      renameSync(unfinished, file);
    });
  }

  /** `rows` are the saved runs of one protocol, size and seed. `left` are the runs that will probably follow. */
  function runsIn(part: Part) {
    const rows: Row[] = [];
    const left: Run[] = [];
    visitRuns(experiment, part, (run) => {
      const figures = left.length > 0 ? null : read(run);
      if (figures === null) left.push(run);
      else rows.push({ run, figures });
      return figures?.keptUp ?? ("rate" in run.load && run.load.rate <= TYPICAL_RATE);
    });
    return { rows, left };
  }

  return {
    folder,
    experiment: experiment as Experiment,
    write,
    writeManifest: () => write(MANIFEST, `${JSON.stringify(manifest, null, 2)}\n`),
    save: (run: Run, { figures, tookMs }: Measured) => write(fileNameOf(run), `${JSON.stringify({ run, figures, tookMs })}\n`),
    runsLeft: (part: Part): readonly Run[] => runsIn(part).left,
    rows: (parts = partsOf(experiment)): readonly Row[] => parts.flatMap((part) => runsIn(part).rows),
    missing: (): readonly Part[] => partsOf(experiment).filter((part) => runsIn(part).left.length > 0),
    take(other: string): void {
      for (const name of namesIn(path.join(other, "runs")))
        if (RUN_FILE.test(name)) write(path.join("runs", name), readFileSync(path.join(other, "runs", name)));
    },
  };
}

function jsonIn(file: string) {
  return Object(orNull(() => JSON.parse(readFileSync(file, "utf8"))));
}

function sourcesIn(folder: string): Sources | null {
  const { version, source, files, modules } = jsonIn(path.join(folder, MANIFEST));
  const areTexts = (record: unknown) => isObject(record) && Object.values(record).every((value) => typeof value === "string");
  return areTexts({ version, source }) && areTexts(files) && areTexts(modules) ? { version, source, files, modules } : null;
}

export function hasManifest(folder: string): boolean {
  return sourcesIn(folder) !== null;
}

export function readManifest(folder: string): Sources {
  const sources = sourcesIn(folder);
  if (sources !== null) return sources;
  const advice = "name the folder that bft experiment run has written";
  throw new CliError("no-results", `${folder} has no results of an experiment; ${advice}`, 2);
}
