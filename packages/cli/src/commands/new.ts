import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Args } from "@oclif/core";
import { bundled, command } from "../command-line/command.js";
import { CliError, misuse } from "../command-line/errors.js";
import { choiceFlag, requiredArg } from "../command-line/flags.js";
import { TEMPLATES } from "../new/templates.js";
import { span } from "../terminal/line.js";

const KINDS = Object.keys(TEMPLATES);

/** True if the nearest package.json says `"type": "commonjs"`, as after `npm init`. */
function isCommonJs(folder: string): boolean {
  const file = join(folder, "package.json");
  if (existsSync(file)) return /"type"\s*:\s*"commonjs"/.test(readFileSync(file, "utf8"));
  return dirname(folder) !== folder && isCommonJs(dirname(folder));
}

export default command({
  summary: "create a small example of a service, protocol, scenario, lie or experiment, for you to change",
  description: [
    "The command writes the example, with a test if it is code, to the current folder, and shows how to try it.",
    "With --json: {files, next}.",
  ],
  examples: [
    "bft new lie attack",
    "bft new service votes",
    "bft new protocol paxos",
    "bft new protocol pbft --tolerates lies",
    "bft new protocol mine --like hotstuff # copies a built-in protocol",
    "bft new scenario crash",
    "bft new experiment geo",
  ],
  args: {
    kind: Args.string({ required: true, options: KINDS, description: "what to write" }),
    name: requiredArg("its name: letters, digits and hyphens"),
  },
  flags: {
    tolerates: choiceFlag(
      ["crashes", "lies"],
      "for a protocol: the kind of fault to tolerate in up to f replicas (default: crashes)",
    ),
    like: choiceFlag(["pbft", "hotstuff", "tendermint", "minimmit"], "for a protocol: copy this one", {
      exclusive: ["tolerates"],
    }),
  },
  async run({ args, flags, output, root }) {
    const { name } = args;
    const kind = args.kind as keyof typeof TEMPLATES;
    if (!/^[a-z][a-z0-9-]{0,39}$/i.test(name))
      throw misuse(`"${name.slice(0, 40)}" can't be a name; use letters, digits and hyphens, such as: bft new ${kind} mine`);
    for (const flag of ["tolerates", "like"] as const)
      if (flags[flag] !== undefined && kind !== "protocol") throw misuse(`--${flag} is only for protocols`);
    const like = flags.like ?? (flags.tolerates === "lies" ? "pbft" : "paxos");
    // The bundled protocols use only the public interface, so only their import path changes.
    const source = readFileSync(bundled(root, `protocols/${like}.js`), "utf8");
    const examples = TEMPLATES[kind].files(name, source.replace("../own/interface.js", "bft-cli/protocol"));
    // In a CommonJS project, Node.js runs ES modules only if their names end with .mjs.
    const named = (text: string) =>
      isCommonJs(process.cwd())
        ? text.replaceAll(`${name}.js`, `${name}.mjs`).replaceAll(`${name}.test.js`, `${name}.test.mjs`)
        : text;
    const texts = Object.fromEntries(Object.entries(examples).map(([file, text]) => [named(file), named(text)]));
    const files = Object.keys(texts);
    const taken = files.find((file) => existsSync(file));
    if (taken !== undefined) throw new CliError("file-exists", `${taken} exists; choose another name, or delete it first`);
    for (const [file, text] of Object.entries(texts)) writeFileSync(file, text, { flag: "wx" });
    const next = TEMPLATES[kind].next(name).map(named);
    output.answer({ files, next }, [
      [span("wrote "), span(files.join(" and "), "strong")],
      ...next.map((command, index) => [span(index === 0 ? "try   " : "      ", "dim"), span(command)]),
    ]);
  },
});
