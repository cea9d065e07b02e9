import { lstatSync, statSync } from "node:fs";
import path from "node:path";
import { CliError, misuse } from "@bft/basics/cli-error";
import { bft, shellOperation, shellWord } from "@bft/basics/commands";
import { orNull } from "@bft/basics/errors";
import { namesIn } from "@bft/basics/files";
import { printable } from "@bft/basics/format";
import { getOrCreate } from "@bft/core";
import { commandFor, directCommand } from "@bft/testing/user-code/program-command";

/** The shell command of a program, and the folder in which it runs. */
export type Launch = Readonly<Record<"command" | "cwd", string>>;

/** What a student has handed in: a file, a folder with a program, or the command of `--run`. */
export interface Submission {
  /** Names the submission in reports. */
  readonly name: string;
  /** Selects the submission in a suggested `bft grade` command. */
  readonly typed: string;
  /** The same on the student's computer, which doesn't have the absolute paths of a grading service. */
  readonly typedAtHome: string;
  /** Other names of the same program, under which an earlier grading can have listed it. */
  readonly aliases: readonly string[];
  /** Names of what the same student has handed in instead. Its results don't apply to this program. */
  readonly replaces: readonly string[];
  /** Nothing has this name, so it is probably mistyped. */
  readonly isMissing: boolean;
  /** An error says why there is nothing to run. */
  readonly launch: Launch | CliError;
}

const PROGRAM = /^replica(\.\w+)?$/i;
const NAMES_SHOWN = 5;

/** @param listed the programs that the table of `--csv` has already */
export function submissionsOf(
  names: readonly string[],
  command: string | undefined,
  listed: readonly string[],
): readonly Submission[] {
  if (process.platform === "win32") throw misuse("bft grade needs Linux or macOS; on Windows, run it in WSL");
  if (names.length > 0 && command !== undefined) throw misuse("name a program or use --run, not both");
  if (command !== undefined) {
    const typed = `--run ${shellOperation(command)}`;
    const launch = { command: directCommand(command), cwd: process.cwd() };
    return [{ name: command, typed, typedAtHome: typed, aliases: [], replaces: [], isMissing: false, launch }];
  }
  if (names.length === 0)
    throw misuse(
      `name your program, for example: ${bft`grade replica.py`}; to begin one: ${bft`grade --starter python > replica.py`}`,
    );
  const listedIn = Map.groupBy(listed, (name) => path.resolve(name, ".."));
  // The files of a whole class can be in one folder.
  const usual = new Map<string, string | CliError>();
  const usualIn = (folder: string) => getOrCreate(usual, folder, () => programIn(folder));
  const submissions = names.map((name) =>
    isFolder(name) ? submissionIn(name, listedIn.get(path.resolve(name)) ?? []) : submissionOf(name, usualIn),
  );
  return [...new Map(submissions.map((each) => [path.resolve(each.name), each])).values()];
}

/** If the teacher has named a file of this folder before, that file stays its program until it has a better one. */
function submissionIn(folder: string, listed: readonly string[]): Submission {
  const file = programIn(folder);
  const inside = listed.filter((name) => !isFolder(name));
  const [chosen] = inside.length === 1 ? inside : [];
  if (file instanceof CliError && chosen !== undefined && exists(chosen)) return submissionOf(chosen);
  const aliases = file instanceof CliError ? [] : [file];
  return { ...submissionAt(folder, file), aliases, replaces: chosen === undefined ? [] : [chosen] };
}

function submissionOf(file: string, usualIn = programIn): Submission {
  const folder = path.dirname(file);
  const usual = usualIn(folder);
  const isUsual = !(usual instanceof CliError) && isSamePath(usual, file);
  return { ...submissionAt(file, file), aliases: isUsual ? [folder] : [], replaces: isUsual ? [] : [folder] };
}

function submissionAt(name: string, file: string | CliError): Omit<Submission, "aliases" | "replaces"> {
  const program = file instanceof CliError ? null : file;
  const atHome = program === null ? "." : `./${path.basename(program)}`;
  return {
    name,
    typed: typedPath(name),
    typedAtHome: typedPath(path.isAbsolute(name) ? atHome : name),
    isMissing: !exists(name),
    launch: file instanceof CliError ? file : launchOf(file),
  };
}

/** A path as a word for a shell, which is no flag, and which a terminal and a spreadsheet leave as it is. */
function typedPath(name: string): string {
  const word = name.startsWith("-") ? `./${name}` : name;
  if (printable(word) === word && !word.includes(";")) return shellWord(word);
  const escaped = (character: string) => Buffer.from(character).toString("hex").replace(/../g, "\\x$&");
  return `$'${word.replace(/[^\w./-]/gu, escaped)}'`;
}

function isSamePath(one: string, other: string): boolean {
  return path.resolve(one) === path.resolve(other);
}

/** Also true for a broken link, and for a path that we may not look at. */
function exists(name: string): boolean {
  return orNull(() => lstatSync(name, { throwIfNoEntry: false })) !== undefined;
}

function isFolder(name: string): boolean {
  return orNull(() => statSync(name))?.isDirectory() === true;
}

function launchOf(file: string): Launch | CliError {
  try {
    return { command: commandFor(file), cwd: path.dirname(path.resolve(file)) };
  } catch (error) {
    if (error instanceof CliError) return error;
    throw error;
  }
}

/** A built program goes before its sources, and any file that can run goes before one that can't. */
function programIn(folder: string): string | CliError {
  const names = namesIn(folder).toSorted();
  const files = names.flatMap((name) => (PROGRAM.test(name) ? path.join(folder, name) : [])).filter((file) => !isFolder(file));
  const runnable = files.filter((file) => !(launchOf(file) instanceof CliError));
  const built = runnable.find((file) => path.extname(file) === "");
  if (built === undefined && runnable.length > 1)
    return misuse(`${folder} has several programs; name one of them: ${runnable.map(typedPath).join(" ")}`);
  const found = built ?? runnable[0] ?? files[0];
  if (found !== undefined) return found;
  if (names.length === 0) return misuse(`${folder} is empty, or cannot be read`);
  const others = [...names.slice(0, NAMES_SHOWN), ...(names.length > NAMES_SHOWN ? ["more"] : [])].join(", ");
  return misuse(`${folder} has no file named replica, such as replica.py, but ${others}; name the program itself`);
}
