import { execFileSync } from "node:child_process";
import { accessSync, constants, statSync } from "node:fs";
import path from "node:path";
import { orNull, shellWord } from "@bft/replica";
import { misuse, reasonOf } from "../command-line/errors.js";
import { textIn } from "./notes.js";

const PYTHON = /^python[\d.]*(?=\s|$)/;

/** For programs without a usable `#!` line. */
const INTERPRETERS: Readonly<Record<string, () => string>> = {
  ".py": () => directPython("python3"),
  ".js": () => shellWord(process.execPath),
  ".mjs": () => shellWord(process.execPath),
  ".cjs": () => shellWord(process.execPath),
  ".pl": () => "perl",
  ".rb": () => "ruby",
  ".sh": () => "sh",
};

const BUILDS: Readonly<Record<string, (file: string, name: string) => readonly [build: string, grade: string]>> = {
  ".c": (file) => [`cc -o replica ${file}`, "bft grade replica"],
  ".go": (file) => [`go build -o replica ${file}`, "bft grade replica"],
  ".java": (file, name) => [`javac -d out ${file}`, `bft grade --run "java -cp out ${name}"`],
  ".rs": (file) => [`rustc -o replica ${file}`, "bft grade replica"],
};

/** Returns the shell command that runs this file. @throws CliError if it cannot be run */
export function commandFor(file: string): string {
  const program = shellWord(path.resolve(file));
  const firstLine = firstLineOf(file);
  const isExecutable = canExecute(file);
  const isScript = isExecutable && firstLine.startsWith("#!");
  const isFromWindows = firstLine.endsWith("\r");
  if (isScript && !isFromWindows) return program;
  const interpreter = INTERPRETERS[path.extname(file).toLowerCase()];
  if (interpreter !== undefined) return `${interpreter()} ${program}`;
  if (isScript)
    throw misuse(
      `${file} has the line ends of Windows, so its first line names no program; to fix it: sed -i 's/\\r$//' ${file}`,
    );
  if (isExecutable) return program;
  const [build, grade] = BUILDS[path.extname(file)]?.(shellWord(file), path.parse(file).name) ?? [];
  if (build !== undefined) throw misuse(`build ${file} first: ${build}; then: ${grade}`);
  throw misuse(
    `bft does not know how to run ${file}; say how, for example: bft grade --run "java -cp out Replica"; or, if it is a program: chmod +x ${file}`,
  );
}

/** Bypasses the Python shims of pyenv and asdf, which take much longer to start than Python itself. */
export function directCommand(command: string): string {
  return command.replace(PYTHON, directPython);
}

function directPython(name: string): string {
  const options = { encoding: "utf8", stdio: "pipe" } as const;
  const found = orNull(() => execFileSync(name, ["-c", "import sys; print(sys.executable)"], options).trim());
  // If the lookup fails, keep the name. Starting the program then fails too, and the shell reports why.
  return found ? shellWord(found) : name;
}

const FIRST_LINE_BYTES = 256;

function firstLineOf(file: string): string {
  if (orNull(() => statSync(file))?.isDirectory()) throw misuse(`${file} is a folder; name the program in it`);
  try {
    return textIn(file, 0, FIRST_LINE_BYTES).split("\n", 1)[0] ?? "";
  } catch (error) {
    throw misuse(`${file} cannot be read: ${reasonOf(error)}`);
  }
}

function canExecute(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
