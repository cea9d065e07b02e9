// Runs many copies of a JavaScript program in one process, because that is much faster than to start a process for each. That works if the
// program reads its lines as the starter does. host.py says what both hosts read and print.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import vm from "node:vm";

type Copy = (line: string) => string;

const file = process.argv[2] as string;
const program = vm.compileFunction(readFileSync(file, "utf8"), ["require", "module", "exports", "process", "console"]);
const load = createRequire(file);
const ownProcess = { ...process, argv: [], stdin: {}, stderr: { write() {} }, exit };

function exit(): never {
  throw new Error("the program has called exit");
}

function start(): Copy {
  let listener = (_line: string): void => {};
  let output = "";
  const on = (event: string, listen: typeof listener): void => {
    if (event === "line") listener = listen;
  };
  const write = (text: string): void => {
    output += text;
  };
  const module = { exports: {} };
  const modules = (name: string): unknown =>
    /^(?:node:)?readline$/.test(name) ? { createInterface: () => ({ on }) } : load(name);
  const console = { log: (text: string) => write(`${text}\n`), error() {}, warn() {} };
  const itsProcess = { ...ownProcess, stdout: { write }, getBuiltinModule: modules };
  program(Object.assign(modules, { main: module }), module, module.exports, itsProcess, console);
  return (line) => {
    output = "";
    listener(line);
    return output;
  };
}

const copies = new Map<string, Copy>();

/** @param line if it is empty, this copy has ended */
function answer(number: string, line: string): string {
  if (line === "") {
    copies.delete(number);
    return "";
  }
  try {
    const copy = copies.get(number) ?? start();
    if (number === "*") return createHash("sha256").update(line.split("\t").map(copy).join("")).digest("hex");
    copies.set(number, copy);
    return copy(line).trimEnd() || "ended";
  } catch {
    return "ended";
  }
}

createInterface({ input: process.stdin }).on("line", (text) => {
  const blank = text.indexOf(" ");
  process.stdout.write(`${answer(text.slice(0, blank), text.slice(blank + 1))}\n`);
});
