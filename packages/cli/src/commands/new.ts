import { writeFileSync } from "node:fs";
import path from "node:path";
import { CliError, misuse } from "@bft/basics/cli-error";
import { bft, PROGRAM } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { isPresent } from "@bft/basics/own-files";
import { distinct, listed } from "@bft/core";
import { CLASSIC_NAMES } from "@bft/core/classics";
import { packageTypeIn } from "@bft/modules";
import { NODE_NAMES } from "@bft/nodes";
import { RULE_LESSONS } from "@bft/play";
import { MISTAKE_NAMES, templateOf } from "@bft/testing/mutants/usual-mistakes";
import { Args } from "@oclif/core";
import { command } from "../command-line/command.ts";
import { choiceFlag, requiredArg, switchFlag } from "../command-line/flags.ts";
import type { Output } from "../command-line/output.ts";
import { FLAW_NAMES } from "../flaws/catalogue.ts";
import { ADAPTER_LANGUAGES, ENGINE_NAMES, newAdapter } from "../new/adapter.ts";
import { newNode } from "../new/node.ts";
import { classicTemplate, type Kind, TEMPLATES } from "../new/templates.ts";
import { typeCheckOf, withTypes } from "../new/typescript.ts";
import { newValidatorLie } from "../new/validator-lie.ts";
import { span } from "../terminal/line.ts";

export default command({
  summary: "create a small example of a service, protocol, scenario, lie, experiment, node or adapter, for you to change",
  description: [
    "The command writes the example, with a test if it is code, to the current folder, and shows how to try it.",
    "With --json: {files, next}.",
  ],
  examples: [
    "bft new lie attack",
    "bft new lie mine --node # a lie of a CometBFT validator to your application",
    "bft new service votes",
    "bft new protocol paxos",
    "bft new protocol mine.ts # in TypeScript",
    "bft new protocol pbft --tolerates lies",
    "bft new protocol mine --like hotstuff # copies a built-in protocol",
    "bft new protocol mine.ts --like zyzzyva # copies a protocol of bft flaws, with its flaw and its fix",
    "bft new protocol mine.ts --like dolev-strong # copies a single-shot protocol, which decides once and has no log",
    "bft new scenario crash",
    "bft new experiment geo",
    "bft new node mine.ts --like cometbft # describes an unchanged program for bft up --node",
    "bft new adapter mine # runs your own BFT engine in Go in the simulator",
    "bft new adapter mine --language rust",
    "bft new adapter mine --like go-ibft # copies the adapter for a real engine",
    "bft new adapter mine --like go-chained # a skeleton for an engine with chained blocks, such as HotStuff",
  ],
  args: {
    kind: Args.string({ required: true, options: ["adapter", "node", ...Object.keys(TEMPLATES)], description: "what to write" }),
    name: requiredArg("its name: letters, digits and hyphens; for a protocol in TypeScript, add .ts"),
  },
  flags: {
    tolerates: choiceFlag(
      ["crashes", "lies"],
      "for a protocol: the kind of fault to tolerate in up to f replicas (default: crashes)",
    ),
    like: choiceFlag(
      distinct([
        "pbft",
        "hotstuff",
        "tendermint",
        "minimmit",
        "two-paths",
        "simplex",
        "bullshark",
        "mysticeti",
        ...CLASSIC_NAMES,
        ...RULE_LESSONS.map(({ name }) => name),
        ...FLAW_NAMES,
        ...MISTAKE_NAMES,
        ...ENGINE_NAMES,
        ...NODE_NAMES,
      ]),
      "for a protocol, a node or an adapter: copy this one",
      {
        exclusive: ["tolerates"],
        helpValue: "<name>",
      },
    ),
    language: choiceFlag(ADAPTER_LANGUAGES, "for an adapter: the language of your engine (default: go)"),
    node: switchFlag("for a lie: one that a validator of bft up --node tells to your application", {
      exclusive: ["tolerates", "like", "language"],
    }),
  },
  async run({ args, flags, output }) {
    const kind = args.kind as Kind;
    refuseFolderIn(args.name, process.argv.slice(2));
    const [, name = "", ending] = /^(?:\.\/)?(.*?)(?:\.(ts|js|yaml))?$/s.exec(args.name) ?? [];
    if (!/^[a-z][a-z0-9-]{0,39}$/i.test(name))
      throw misuse(
        `"${args.name.slice(0, 40)}" can't be a name; use letters, digits and hyphens, such as: ${bft`new ${kind} mine`}`,
      );
    if (flags.node && kind !== "lie") throw misuse("--node is only for lies");
    if (flags.node) return write(newValidatorLie(name, ending), output);
    if (ending !== undefined && !endingsOf(args.kind).includes(ending))
      throw misuse(`bft new ${kind} writes no .${ending} file; omit .${ending}`);
    if (flags.tolerates !== undefined && kind !== "protocol") throw misuse("--tolerates is only for protocols");
    if (flags.like === "etcd" && args.kind !== "node")
      throw misuse(`etcd is a node; try: ${bft`new node ${name}.ts --like etcd`}`);
    if (args.kind === "adapter") return newAdapter(name, flags, output);
    if (flags.language !== undefined) throw misuse("--language is only for adapters");
    if (args.kind === "node") return write(newNode(name, ending, flags.like), output);
    if (flags.like !== undefined && kind !== "protocol") throw misuse("--like is only for protocols, nodes and adapters");
    if (ENGINE_NAMES.some((engine) => engine === flags.like))
      throw misuse(`${flags.like} is an engine; copy its adapter with: ${bft`new adapter ${name} --like ${flags.like}`}`);
    const isTypeScript = ending === "ts";
    const like = flags.like ?? (flags.tolerates === "lies" ? "pbft" : "paxos");
    const source = templateOf(like, isTypeScript ? "ts" : "js");
    const isClassic = [...CLASSIC_NAMES, ...MISTAKE_NAMES].includes(like);
    // In a CommonJS project, Node.js runs ES modules only if their names end with .mjs or .mts.
    const code = `${packageTypeIn(process.cwd()) === "commonjs" ? "m" : ""}${ending ?? "js"}`;
    const file = `${name}.${kind === "experiment" || kind === "scenario" ? "yaml" : code}`;
    const { text, test, next } = (isClassic ? classicTemplate : TEMPLATES[kind])({ name, file, source, isTypeScript });
    const texts = isTypeScript ? withTypes(file, text) : { [file]: text };
    if (isTypeScript) next.push(typeCheckOf(file));
    if (test !== undefined) {
      texts[`${name}.test.${code}`] = `import assert from "node:assert/strict";\nimport test from "node:test";\n${test}`;
      next.push(`node --test ${name}.test.${code}`);
    }
    write({ texts, next }, output);
  },
});

function endingsOf(kind: string): readonly string[] {
  if (kind === "protocol" || kind === "node") return ["js", "ts"];
  if (kind === "experiment" || kind === "scenario") return ["yaml"];
  return kind === "adapter" ? [] : ["js"];
}

/** The examples name each other, and the commands to try, by paths from the current folder. */
function refuseFolderIn(name: string, typed: readonly string[]): void {
  const folder = path.dirname(name);
  if (folder === ".") return;
  const words = typed.map((word) => shellWord(word === name ? path.basename(name) : word));
  const create = isPresent(folder) ? "" : `mkdir -p ${shellWord(folder)} && `;
  // In the other folder, ./bft would lead nowhere.
  const program = PROGRAM.startsWith(".") ? shellWord(path.resolve(PROGRAM)) : PROGRAM;
  throw misuse(`bft new writes into the current folder; try: ${create}cd ${shellWord(folder)} && ${program} ${words.join(" ")}`);
}

function write({ texts, next }: { texts: Record<string, string>; next: readonly string[] }, output: Output): void {
  const files = Object.keys(texts);
  const taken = files.find(isPresent);
  if (taken !== undefined) throw new CliError("file-exists", `${taken} exists; choose another name, or delete it first`);
  for (const [file, text] of Object.entries(texts)) writeFileSync(file, text, { flag: "wx" });
  output.answer({ files, next }, [
    [span("wrote "), span(listed(files), "strong")],
    ...next.map((command, index) => [span(index === 0 ? "try   " : "      ", "dim"), span(command)]),
  ]);
}
