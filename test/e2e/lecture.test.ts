import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";
import { inManual, inProject } from "../support/project.ts";

/** A fenced code block of the document. */
interface Block {
  readonly kind: string;
  readonly text: string;
  /** The title of its section. */
  readonly section: string;
}

interface DocumentedCommand {
  readonly line: string;
  /** The expected exit code: 0, unless the line ends with a comment such as `# exit code 1`. */
  readonly expected: number;
  readonly words: readonly string[];
}

const FILE = inManual("lecture");

function blocksOf(text: string): readonly Block[] {
  const blocks: Block[] = [];
  let section = "";
  let open: { readonly kind: string; readonly lines: string[] } | null = null;
  for (const line of text.split("\n")) {
    const fence = /^```(\w*)$/.exec(line);
    if (fence !== null && open === null) open = { kind: fence[1] ?? "", lines: [] };
    else if (fence !== null && open !== null) {
      blocks.push({ kind: open.kind, text: open.lines.join("\n"), section });
      open = null;
    } else if (open !== null) open.lines.push(line);
    else section = /^## (.*)$/.exec(line)?.[1] ?? section;
  }
  if (open !== null) throw new Error(`a block in "${section}" does not end`);
  return blocks;
}

function commandOf(line: string): DocumentedCommand {
  const [command = "", comment = ""] = line.split(/\s+#\s*/);
  const said = /^exit code (\d+)$/.exec(comment)?.[1];
  if (comment !== "" && said === undefined) throw new Error(`comment without an exit code: ${line}`);
  const [bft, ...words] = [...command.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? "");
  if (bft !== "bft") throw new Error(`not a command of bft: ${line}`);
  return { line, expected: Number(said ?? 0), words };
}

/** Replaces line breaks with spaces, because only the words matter. */
function squeezed(text: string): string {
  return text.replaceAll(/\s+/g, " ").trim();
}

const blocks = blocksOf(readFileSync(FILE, "utf8"));

describe("docs/learn/lecture.md", () => {
  let lab: Lab;

  // All sections run in the same folder, as they do for a reader.
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  for (const section of new Set(blocks.map((block) => block.section)))
    it(`the commands in the section "${section}" have the documented output and exit codes`, async () => {
      let output = "";
      for (const block of blocks.filter((each) => each.section === section)) {
        switch (block.kind) {
          case "yaml":
            writeFileSync(join(lab.dir, `${/^name: (\S+)$/m.exec(block.text)?.[1]}.yaml`), block.text);
            break;
          case "sh":
            output = await runAll(block.text);
            break;
          case "text":
            for (const part of block.text.split(/\n|…/)) expect(squeezed(output)).to.include(squeezed(part));
            break;
          default:
            throw new Error(`a block of an unknown kind: "${block.kind}"`);
        }
      }
    });

  /** @returns what the commands of a block printed, one after the other */
  async function runAll(text: string): Promise<string> {
    const outputs: string[] = [];
    for (const { line, expected, words } of text.split("\n").map(commandOf)) {
      // A reader is slower than the liar's last vote.
      if (words[0] === "evidence") await until("there is a proof", async () => /^convicted: /m.test(await lab.ok("evidence")));
      // The reader is told to wait for the view change, for which a test needs less time.
      if (words[0] === "heal") expect(await lab.leader()).not.to.equal(0);
      const hurried = words.map((word, index) => (words[index - 1] === "--view-timeout" ? "8s" : word));
      // The test of bft compare runs the same comparison on real processes.
      const isReal = words[0] === "compare" && !words.includes("--sim");
      const { code, stdout, stderr } = await lab.run(...hurried, ...(isReal ? ["--sim"] : []));
      expect(code, `${line}\n${stdout}\n${stderr}`).to.equal(expected);
      outputs.push(stdout);
    }
    return outputs.join("\n");
  }

  it("README.md shows the same result as section 3", () => {
    const shown = blocksOf(readFileSync(inProject("README.md"), "utf8")).find(({ text }) => text.includes("BROKEN"));
    const section = blocks.filter((block) => block.section.startsWith("3.")).map(({ text }) => text);
    for (const line of shown?.text.split("\n") ?? ["no result"]) expect(section.join("\n").split("\n")).to.include(line);
  });

  it("the parser that these tests use rejects invalid commands and unclosed code blocks", () => {
    expect(commandOf('bft submit "set x 3" --timeout 2s     # exit code 1')).to.deep.include({
      expected: 1,
      words: ["submit", "set x 3", "--timeout", "2s"],
    });
    expect(() => commandOf("bft down # it stops")).to.throw("comment without an exit code");
    expect(() => commandOf("rm -r .bft")).to.throw("not a command of bft");
    expect(() => blocksOf("## A\n```sh\nbft down")).to.throw('a block in "A" does not end');
    expect(blocksOf("## A\n```sh\nbft down\n```\n```text\nstopped\n```")).to.deep.equal([
      { kind: "sh", text: "bft down", section: "A" },
      { kind: "text", text: "stopped", section: "A" },
    ]);
  });

  it("has a question and an exercise in each of its nine sections", () => {
    const sections = readFileSync(FILE, "utf8")
      .split(/^## /m)
      .filter((each) => /^\d\. /.test(each));
    expect(sections).to.have.length(9);
    for (const each of sections)
      for (const part of ["**Question.**", "**Run.**", "```sh", "**What to look for.**", "**Why.**", "§", "**Exercise.**"])
        expect(each, each.slice(0, 30)).to.include(part);
  });
});
