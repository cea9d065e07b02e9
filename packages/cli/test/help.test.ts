import { type Command, Config, loadHelpClass } from "@oclif/core";
import { expect } from "chai";
import { inProject } from "../../../test/support/project.ts";

const COLUMNS = 80;

/** If a list grows longer, divide it with `flagsFor`. */
const FLAGS_PER_LIST_MAX = 12;

/** Returns the words of a text, without its line breaks. */
function words(text: string): string {
  return text.split(/\s+/).join(" ").trim();
}

/** Returns what `bft --help` prints with these words. */
async function rootHelp(...argv: readonly string[]): Promise<string> {
  const config = await Config.load(inProject("packages", "cli"));
  const help = new (await loadHelpClass(config))(config, { maxWidth: COLUMNS });
  let text = "";
  Object.assign(help, { log: (page: string) => (text = page) });
  await help.showHelp(["--help", ...argv]);
  return text;
}

/** Returns the help page of each command, as `bft <command> --help` prints it. */
async function helpPages(): Promise<ReadonlyMap<Command.Loadable, string>> {
  const config = await Config.load(inProject("packages", "cli"));
  const BftHelp = await loadHelpClass(config);
  const pages = new Map<Command.Loadable, string>();
  for (const command of config.commands) {
    const lines: string[] = [];
    const help = new BftHelp(config, { maxWidth: COLUMNS });
    Object.assign(help, { log: (...args: readonly string[]) => lines.push(args.join(" ")) });
    await help.showCommandHelp(command, config.topics);
    pages.set(command, lines.join("\n"));
  }
  return pages;
}

describe("bft <command> --help", () => {
  it("wraps the many values of a flag", async () => {
    const [, page = ""] = [...(await helpPages())].find(([{ id }]) => id === "new") ?? [];
    expect(page.split("\n").filter(({ length }) => length > COLUMNS)).to.eql([]);
    expect(words(page)).to.contain("one of: pbft, hotstuff,").and.contain("etcd");
  });

  it("shows the summary once, and all of the description but the fields of the JSON", async () => {
    const pages = await helpPages();
    expect(pages.size).to.be.at.least(30);
    for (const [{ id, summary = "", description = "" }, page] of pages) {
      expect(words(page).split(words(summary)), id).to.have.length(2);
      expect(description, id).to.not.equal("");
      const prose = description.split("\n\n").filter((text) => !text.startsWith("With --json"));
      expect(words(page), id).to.include(words(prose.join(" ")));
    }
  });

  it("lists each flag once, in groups that are short enough to scan", async () => {
    for (const [{ id, flags }, page] of await helpPages()) {
      const sections = page.split("\n\n").filter((text) => /^[A-Z ]*FLAGS/.test(text));
      const lists = sections.map((text) => [...text.matchAll(/^ {2}(?:-\w, )?--(?:\[no-\])?([\w-]+)/gm)]);
      const declared = Object.keys(flags).filter((name) => flags[name]?.hidden !== true);
      const listed = lists.flat().map(([, name]) => name);
      expect(listed, id).to.have.members(declared);
      for (const list of lists) expect(list.length, id).to.be.at.most(FLAGS_PER_LIST_MAX);
    }
  });

  it("leaves the fields of the JSON to the reference, and points there", async () => {
    for (const [{ id, description = "" }, page] of await helpPages()) {
      const [, prose] = page.split("\nDESCRIPTION\n");
      expect(prose, id).to.not.match(/\{\w+[,:}]/);
      if (description.includes("With --json")) expect(prose, id).to.include(`commands.md#bft-${id.replace(":", "-")}\n`);
    }
  });
});

describe("bft --help", () => {
  it("fits one screen, begins with the first steps, and names each command once", async () => {
    const lines = (await rootHelp()).split("\n");
    expect(lines.length).to.be.below(24);
    for (const line of lines) expect(line.length, line).to.be.at.most(COLUMNS);
    const first = lines.flatMap((line) => /^ {2}bft (\w+)/.exec(line)?.[1] ?? []);
    expect(first).to.deep.equal(["up", "submit", "kill", "restart", "byzantine", "test"]);
    const others = lines.flatMap((line) => /^ {2}(?!bft).+ {2}(.+)$/.exec(line)?.[1]?.split(", ") ?? []);
    const names = new Set([...(await helpPages()).keys()].map(({ id }) => id.split(":")[0]));
    expect([...first, ...others]).to.have.members([...names]);
  });

  it("describes every command with --all", async () => {
    const text = words(await rootHelp("--all"));
    for (const { id, summary } of (await helpPages()).keys()) expect(text).to.include(`${id.replace(":", " ")} ${summary}`);
  });
});
