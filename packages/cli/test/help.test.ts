import { type Command, Config, loadHelpClass } from "@oclif/core";
import { expect } from "chai";
import { inProject } from "../../../test/support/project.js";

const COLUMNS = 80;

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

  it("shows the summary once, and the whole description", async () => {
    const pages = await helpPages();
    expect(pages.size).to.be.at.least(30);
    for (const [{ id, summary = "", description = "" }, page] of pages) {
      expect(words(page).split(words(summary)), id).to.have.length(2);
      expect(description, id).to.not.equal("");
      expect(words(page), id).to.include(words(description));
    }
  });
});

describe("bft --help", () => {
  it("fits one screen, begins with the first steps, and names each command once", async () => {
    const lines = (await rootHelp()).split("\n");
    expect(lines.length).to.be.below(24);
    for (const line of lines) expect(line.length, line).to.be.at.most(COLUMNS);
    const first = lines.flatMap((line) => /^ {2}bft (\w+)/.exec(line)?.[1] ?? []);
    expect(first).to.deep.equal(["up", "submit", "kill", "restart", "byzantine"]);
    const others = lines.flatMap((line) => /^ {2}(?!bft).+ {2}(.+)$/.exec(line)?.[1]?.split(", ") ?? []);
    const names = new Set([...(await helpPages()).keys()].map(({ id }) => id.split(":")[0]));
    expect([...first, ...others]).to.have.members([...names]);
  });

  it("describes every command with --all", async () => {
    const text = words(await rootHelp("--all"));
    for (const { id, summary } of (await helpPages()).keys()) expect(text).to.include(`${id.replace(":", " ")} ${summary}`);
  });
});
