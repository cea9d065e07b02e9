import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { isOwnModule } from "@bft/core";
import { sha256 } from "@bft/net";
import { builtModule, decodeText, shellWord } from "@bft/replica";
import { accept, type Parsed, refuse } from "@bft/sim/faults";
import { type Experiment, parseExperiment } from "@bft/sim/perf";
import { CliError, misuse, whyUnreadable } from "../command-line/errors.js";
import { allowOwnModules } from "../command-line/own-code.js";
import { problemText } from "../scenario/load.js";
import { explaining } from "../sim/subject.js";
import { counted } from "../terminal/text.js";

/** Everything that determines an experiment's results. It is saved with the results, so that others can repeat the experiment. */
export interface Sources {
  /** The version of bft. */
  readonly version: string;
  readonly source: string;
  /** The content of the files that the experiment names, such as a table of latencies. */
  readonly files: Readonly<Record<string, string>>;
  /** The SHA-256 digest of each module of the user's own, with everything that it imports. */
  readonly modules: Readonly<Record<string, string>>;
}

type Loaded = Readonly<{ experiment: Experiment; sources: Sources; notes: readonly string[] }>;

/** No table of latencies is this long. */
const FILE_BYTES_MAX = 1 << 20;
const PROBLEMS_MAX = 10;

/** Passes each problem to `report`. `notes` are warnings to show before the runs. @throws CliError if the file is not a valid experiment */
export function loadExperiment(file: string, version: string, report: (problem: string) => void): Loaded {
  const files: Record<string, string> = {};
  const read = (path: string): Parsed<string> => {
    const text = textOf(path);
    if (text.ok) files[path] = text.value;
    return text;
  };
  if (existsSync(join(file, "manifest.json")))
    throw misuse(
      `${file} has the results of an experiment; to repeat some of its runs: bft experiment verify ${shellWord(file)}`,
    );
  const source = textOf(file);
  if (!source.ok) throw new CliError("no-experiment", source.error, 2);
  const { experiment, notes } = parsed(file, source.value, read, report);
  const modules = explaining(file, () => modulesOf(experiment));
  return { experiment, notes, sources: { version, source: source.value, files, modules } };
}

/** Reads the experiment that was saved with the results in `folder`. @throws CliError if one of the user's modules is missing or has changed */
export function reloadExperiment(folder: string, { source, files, modules }: Sources): Experiment {
  const read = (path: string) => (Object.hasOwn(files, path) ? accept(files[path] ?? "") : refuse(`${path} is missing`));
  for (const name of Object.keys(modules))
    if (!existsSync(name))
      throw new CliError("no-module", `${folder} was made with ${name}, which is not here; put that file in its place`);
  const { experiment } = parsed(`the experiment in ${folder}`, source, read);
  for (const [name, digest] of Object.entries(modulesOf(experiment)))
    if (modules[name] !== digest)
      throw new CliError("module-changed", `${name} is not the module that ${folder} was made with; put that one in its place`);
  return experiment;
}

function parsed(name: string, source: string, read: (path: string) => Parsed<string>, report?: (problem: string) => void) {
  allowOwnModules();
  const found = explaining(name, () => parseExperiment(source, read));
  if (found.ok) return found;
  const { problems } = found;
  for (const problem of problems.slice(0, PROBLEMS_MAX)) report?.(problemText(name, problem));
  if (problems.length > PROBLEMS_MAX) report?.(`and ${counted(problems.length - PROBLEMS_MAX, "more problem")}`);
  const why = report === undefined ? problems[0]?.message : counted(problems.length, "problem");
  throw new CliError("bad-experiment", `${name} is not a valid experiment: ${why}; docs/experiments.md describes the format`, 2);
}

function textOf(path: string): Parsed<string> {
  try {
    const { size } = statSync(path);
    return size > FILE_BYTES_MAX ? refuse(`${path} is too large (${size} bytes)`) : accept(decodeText(readFileSync(path)));
  } catch (error) {
    return refuse(`${path} cannot be read: ${whyUnreadable(error)}`);
  }
}

function modulesOf({ protocols, service, faults }: Experiment): Readonly<Record<string, string>> {
  const lies = faults.flatMap((plan) => plan.faults.flatMap((fault) => fault.split(/\s+/)));
  const names = [...protocols, service, ...lies].filter(isOwnModule);
  return Object.fromEntries([...new Set(names)].sort().map((name) => [name, sha256(Buffer.from(builtModule(name)))]));
}
