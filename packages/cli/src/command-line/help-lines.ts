import { PROGRAM } from "@bft/basics/commands";
import { widthOf } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { groupBy, truthy } from "@bft/core";
import type { Command } from "@oclif/core";
import { type Line, paragraph, span } from "../terminal/line.ts";
import { MANUAL } from "./bundled.ts";

type Row = readonly [name: string, text: string];
type Commands = readonly Command.Loadable[];

/** Typed in this order, these never cause more than one fault. */
const FIRST_STEPS: readonly Row[] = [
  ["up --f 1", "start four replicas, and watch them live"],
  ['submit "set x 1"', "in a second terminal: let them agree on an operation"],
  ["kill 0", "crash replica 0"],
  ["restart 0", "bring it back"],
  ["byzantine 1", "make replica 1 lie"],
  ["test pbft", "search a protocol, an engine or real nodes for bugs"],
];
const FIRST = FIRST_STEPS.map(([words]) => words.replace(/ .*/, ""));

/** Every other command and topic, by what people want to do. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  "see what happens": ["dashboard", "status", "explain", "trace", "replay"],
  "judge a run": ["check", "evidence"],
  "break it, or stop it": ["pause", "resume", "partition", "link", "heal", "down"],
  "learn and teach": ["play", "compare", "scenario", "flaws", "grade"],
  "write and simulate": ["new", "sim"],
  measure: ["bench", "experiment"],
  "run a service": ["gateway", "service", "client", "backup", "restore"],
  "change the replicas": ["grow", "shrink", "replace", "init", "run"],
  "set up bft for you": ["complete", "allow"],
};

const heading = (text: string): Line => [span(text, "strong")];

/** The path has a line of its own, so that people can copy it. */
const MANUAL_LINES: readonly Line[] = [
  [span("The manual and its examples are in this folder; begin with README.md:")],
  [span(`  ${MANUAL}`)],
];

/** A longer name gets a line of its own. */
const NAME_WIDTH_MAX = 30;

function table(rows: readonly Row[], columns: number, nameWidthMax = NAME_WIDTH_MAX): readonly Line[] {
  const widths = rows.flatMap(([name, text]) => (text === "" || widthOf(name) > nameWidthMax ? [] : widthOf(name)));
  const width = Math.max(2, ...widths);
  return rows.flatMap(([name, text]) => {
    const label = (shown: string) => span(`  ${shown.padEnd(width)}  `, "primary");
    if (widthOf(name) <= width) return paragraph(text, columns, "plain", label(name));
    return [[label(name)], ...(text === "" ? [] : paragraph(text, columns, "plain", label("")))];
  });
}

/** `bft --help`, which fits a terminal of 80 by 24 characters. */
export function overviewLines(columns: number): readonly Line[] {
  const steps = FIRST_STEPS.map(([words, text]): Row => [`${PROGRAM} ${words}`, text]);
  const groups = Object.entries(GROUPS).map(([purpose, names]): Row => [purpose, names.join(", ")]);
  return [
    heading("A test bench for Byzantine fault tolerance, with a search for bugs. Start with:"),
    ...table(steps, columns, Number.POSITIVE_INFINITY),
    [],
    heading("More commands, if you want to:"),
    ...table(groups, columns),
    [],
    [span(`Each command has --help. To see what all of them do: ${PROGRAM} help --all`)],
    ...MANUAL_LINES,
  ];
}

const GENERAL =
  "Every command has --help, and --json for programs. Exit code 0 means success, 1 means failure, and 2 means a usage error or an inconclusive result.";

/** `bft help --all`. */
export function allCommandsLines(commands: Commands, columns: number): readonly Line[] {
  const named = (name: string) => commands.filter(({ id }) => id.split(":")[0] === name);
  const groups = Object.entries({ "first steps": FIRST, ...GROUPS });
  return [
    ...groups.flatMap(([purpose, names]) => [heading(purpose), ...commandTable(names.flatMap(named), columns), []]),
    ...paragraph(GENERAL, columns),
    ...MANUAL_LINES,
  ];
}

const nameOfCommand = ({ id }: Command.Loadable) => id.replaceAll(":", " ");

function commandTable(commands: Commands, columns: number): readonly Line[] {
  const rows = commands.map((each): Row => [nameOfCommand(each), each.summary ?? ""]);
  return table(rows, columns);
}

export function topicLines(description: string, commands: Commands, columns: number): readonly Line[] {
  return [...paragraph(description, columns), ...section("COMMANDS", commandTable(commands, columns))];
}

function section(title: string, lines: readonly Line[]): readonly Line[] {
  return lines.length === 0 ? [] : [[], heading(title), ...lines];
}

/** Returns the paragraphs of the description. A pointer to the reference replaces those on the fields of the JSON. */
function paragraphsOf(command: Command.Loadable): readonly string[] {
  const all = (command.description ?? "").split("\n\n");
  const shown = all.filter((text) => !text.startsWith("With --json"));
  if (shown.length === all.length) return all;
  const anchor = `bft-${command.id.replaceAll(":", "-")}`;
  return [...shown, `For the fields of --json, see ${manualPage("commands")}#${anchor}`];
}

/** Returns the arguments and flags by their headings. The first list has the ungrouped and the global flags. */
function flagListsOf(command: Command.Loadable): readonly (readonly [title: string, rows: readonly Row[]])[] {
  const args = Object.values(command.args).map(({ name, description = "" }): Row => [`<${name}>`, description]);
  const flags = Object.values(command.flags).filter(({ hidden }) => hidden !== true);
  const byGroup = groupBy(flags, ({ helpGroup = "NONE" }) => helpGroup.toUpperCase());
  const { NONE: common = [], GLOBAL: global = [], ...groups } = Object.fromEntries(byGroup);
  return [
    [args.length === 0 ? "FLAGS" : "ARGUMENTS AND FLAGS", [...args, ...common.map(flagRow), ...global.map(flagRow)]],
    ...Object.entries(groups).map(([purpose, members]) => [`FLAGS FOR ${purpose}`, members.map(flagRow)] as const),
  ];
}

/** `bft <command> --help`. Flags and groups keep the order of their declaration, so declare the common ones first. */
export function commandLines(command: Command.Loadable, subcommands: Commands, columns: number): readonly Line[] {
  const { summary = "", examples = [] } = command;
  const words = Object.values(command.args).map(({ name, required }) => (required ? `<${name}>` : `[${name}]`));
  const flagLists = flagListsOf(command);
  const paragraphs = paragraphsOf(command);
  const prose = paragraphs.flatMap((text) => [[], ...paragraph(text, columns, "plain", span("  "))]);
  const texts = [...paragraphs, ...flagLists.flat(3), ...examples.flatMap(exampleRow)];
  const namesPage = texts.some((text) => text.includes("docs/"));
  return [
    ...paragraph(summary, columns, "strong"),
    ...section("USAGE", [[span(`  ${[PROGRAM, nameOfCommand(command), ...words, "[flags]"].join(" ")}`)]]),
    ...section("EXAMPLES", table(examples.map(exampleRow), columns, columns / 2)),
    ...flagLists.flatMap(([title, rows]) => section(title, table(rows, columns, columns / 4))),
    ...section("DESCRIPTION", prose.slice(1)),
    ...section("COMMANDS", commandTable(subcommands, columns)),
    ...section("MANUAL", namesPage ? [[span(`  ${MANUAL}`)]] : []),
  ];
}

function exampleRow(example: Command.Example): Row {
  const { command, description } = typeof example === "string" ? { command: example, description: "" } : example;
  const [program, ...words] = command.split(" ");
  return [program === "bft" ? [PROGRAM, ...words].join(" ") : command, description];
}

function flagRow(flag: Command.Flag.Cached): Row {
  const name = `${flag.char === undefined ? "" : `-${flag.char}, `}--${flag.type === "boolean" && flag.allowNo ? "[no-]" : ""}${flag.name}`;
  const summary = flag.summary ?? flag.description ?? "";
  if (flag.type === "boolean") return [name, summary];
  const { options, helpValue } = flag;
  const value = [helpValue ?? `<${options?.join("|") ?? "value"}>`].flat().join(" ");
  // A flag with many options has a `helpValue`, and lists them in its text, which can be wrapped.
  const text = options !== undefined && helpValue !== undefined ? `${summary}; one of: ${options.join(", ")}` : summary;
  const notes = truthy([
    flag.required === true && "required",
    flag.default !== undefined && `default: ${flag.default}`,
    flag.env !== undefined && `variable: ${flag.env}`,
  ]);
  return [`${name} ${value}`, notes.length === 0 ? text : `${text} (${notes.join("; ")})`];
}
