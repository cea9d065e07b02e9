import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { distinct, isOwnModule } from "@bft/core";
import { sha256 } from "@bft/net";
import { builtModule, decodeText, shellWord } from "@bft/replica";
import { accept, type Parsed, refuse } from "@bft/sim/faults";
import { type Experiment, parseExperiment, type ReadFile } from "@bft/sim/perf";
import { CliError, misuse, whyUnreadable } from "../command-line/errors.js";
import { allowOwnModules } from "../command-line/own-code.js";
import { FILE_BYTES_MAX, invalidFile, type Report, reported } from "../scenario/load.js";
import { explaining } from "../sim/subject.js";

/** Everything that determines an experiment's results. `manifest.json` contains it, so that others can repeat the runs. */
export interface Sources {
  readonly version: string;
  readonly source: string;
  /** The content of the files that the experiment names, such as a table of latencies. */
  readonly files: Readonly<Record<string, string>>;
  /** The SHA-256 digest of each of the user's modules, including its imports. */
  readonly modules: Readonly<Record<string, string>>;
}

type Loaded = Readonly<{ experiment: Experiment; sources: Sources; notes: readonly string[] }>;

/** `notes` are warnings to show before the runs. @throws CliError if the file is not a valid experiment */
export function loadExperiment(file: string, version: string, report: Report): Loaded {
  const files: Record<string, string> = {};
  const read = (path: string): Parsed<string> => {
    const text = textOf(path);
    if (text.ok) files[path] = text.value;
    return text;
  };
  const verify = `bft experiment verify ${shellWord(file)}`;
  if (existsSync(join(file, "manifest.json")))
    throw misuse(`${file} has the results of an experiment; to repeat some of its runs: ${verify}`);
  const source = textOf(file);
  if (!source.ok) throw new CliError("no-experiment", source.error, 2);
  const { experiment, notes } = parsed(file, source.value, read, report);
  const modules = explaining(file, () => modulesOf(experiment));
  return { experiment, notes, sources: { version, source: source.value, files, modules } };
}

/** @throws CliError if one of the user's modules is missing or has changed */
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

function parsed(name: string, source: string, read: ReadFile, report?: Report) {
  allowOwnModules();
  const found = explaining(name, () => parseExperiment(source, read));
  if (found.ok) return found;
  const { problems } = found;
  throw invalidFile("experiment", name, report === undefined ? `${problems[0]?.message}` : reported(name, problems, report));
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
  return Object.fromEntries(
    distinct(names)
      .sort()
      .map((name) => [name, sha256(Buffer.from(builtModule(name)))]),
  );
}
