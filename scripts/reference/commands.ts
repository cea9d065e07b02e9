import { readFileSync } from "node:fs";
import { inRoot } from "../lib/paths.ts";

type Word = {
  name: string;
  char?: string;
  summary?: string;
  description?: string;
  helpValue?: string | string[];
  options?: string[];
  type?: string;
  default?: unknown;
  required?: boolean;
  hidden?: boolean;
  env?: string;
  helpGroup?: string;
};

type Command = {
  id: string;
  summary: string;
  description?: string;
  examples?: (string | { command: string; description: string })[];
  hidden?: boolean;
  args: Record<string, Word>;
  flags: Record<string, Word>;
};

/** Returns a page in Markdown with the help of every command. */
export function commandsPage() {
  const { commands }: { commands: Record<string, Command> } = JSON.parse(
    readFileSync(inRoot("packages", "cli", "oclif.manifest.json"), "utf8"),
  );
  const shown = Object.values(commands).filter(({ hidden }) => hidden !== true);
  const common = commonRows(shown);
  const sections = shown.sort((a, b) => a.id.localeCompare(b.id)).map((command) => sectionOf(command, common));
  return [
    "# Commands\n",
    "The same texts appear with `bft <command> --help`, except that only this page has the fields of `--json`.\n",
    "Many commands have the following flags. A command that has one shows it in its first line.\n",
    tableOf([...common]),
    ...sections,
  ].join("\n");
}

/** A flag that this many commands describe in the same words is explained only once. */
const COMMON_FROM = 20;

function commonRows(commands: readonly Command[]) {
  const rows = commands.flatMap(({ flags }) => Object.values(flags).map(flagRow));
  return new Set(rows.filter((each) => rows.filter((other) => other === each).length >= COMMON_FROM));
}

function tableOf(rows: readonly string[]) {
  return `| | |\n|---|---|\n${rows.join("\n")}\n`;
}

function sectionOf({ id, summary, description = "", examples = [], args, flags }: Command, common: ReadonlySet<string>) {
  const name = `bft ${id.replaceAll(":", " ")}`;
  const words = Object.values(args).map((arg) => (arg.required === true ? `<${arg.name}>` : `[${arg.name}]`));
  const shown = Object.values(flags).filter(({ hidden }) => hidden !== true);
  const own = shown.filter((flag) => !common.has(flagRow(flag)));
  const shared = shown.filter((flag) => !own.includes(flag)).map((flag) => `[--${flag.name}]`);
  const uses = examples.map((each) => (typeof each === "string" ? each : `${each.command}  # ${each.description}`));
  const rows = [...Object.values(args).map((arg) => row(`<${arg.name}>`, arg)), ...flagRows(own)];
  return [
    `## ${name}\n`,
    `${summary[0]?.toUpperCase()}${summary.slice(1)}.\n`,
    `\`\`\`\n${[name, ...words, ...shared].join(" ")}\n\`\`\`\n`,
    `${plain(description)}\n`,
    ...(uses.length === 0 ? [] : [`\`\`\`\n${uses.join("\n")}\n\`\`\`\n`]),
    ...(rows.length === 0 ? [] : [tableOf(rows)]),
  ].join("\n");
}

/** Returns the rows of the flags without a help group, and then each group below its title. */
function flagRows(flags: Word[]) {
  const groups = new Map([["GLOBAL", [] as string[]]]);
  for (const flag of flags) {
    const { helpGroup = "GLOBAL" } = flag;
    const rows = groups.get(helpGroup) ?? [`| **for ${helpGroup}** | |`];
    groups.set(helpGroup, [...rows, flagRow(flag)]);
  }
  return [...groups.values()].flat();
}

function flagRow(flag: Word) {
  return row(flag.type === "option" ? `--${flag.name} ${placeholderOf(flag)}` : `--${flag.name}`, flag);
}

function placeholderOf({ helpValue, options }: Word) {
  return String(helpValue ?? `<${options?.join("|") ?? "value"}>`);
}

function row(word: string, { summary, description, default: preset, env, options, helpValue }: Word) {
  const choices = options !== undefined && helpValue !== undefined ? `; one of: ${options.join(", ")}` : "";
  const text = plain((summary ?? description ?? "") + choices);
  const usual = preset === undefined || preset === false ? "" : ` (default: ${preset})`;
  return `| \`${word.replaceAll("|", "\\|")}\` | ${text}${usual}${env === undefined ? "" : ` (variable: \`${env}\`)`} |`;
}

/** Help texts are not Markdown. */
function plain(text: string) {
  return text.replace(/[\\`*_<>[\]|]/g, "\\$&");
}
