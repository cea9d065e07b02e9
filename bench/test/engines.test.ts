import { lstatSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../test/support/lab.ts";
import { inManual, inProject } from "../../test/support/project.ts";

const { engines } = await import(inProject("scripts/lib/adapters.ts"));
const { tableOf, verdictOf } = await import(inProject("bench/engines/table.mjs"));

describe("the table of engines", () => {
  const search = (finding: string | null) => ({ seconds: 2, heights: 100, finding });

  it("counts only the finding that a bug describes, and none in a fixed version", () => {
    expect(verdictOf(search("a stall\nbad time"), "stall.*time")).to.eql({ text: "found in 2 s", isExpected: true });
    expect(verdictOf(search("a fork"), "stall")).to.eql({ text: "**another finding** after 2 s", isExpected: false });
    expect(verdictOf({ ...search("a stall"), afterFix: "failed" }, "stall").isExpected).to.equal(false);
    expect(verdictOf(search(null), "stall")).to.eql({ text: "**missed** in 2 s", isExpected: false });
    expect(verdictOf(search(null), null)).to.eql({ text: "nothing in 2 s", isExpected: true });
    expect(verdictOf(search("a fork"), null)).to.eql({ text: "**a finding** after 2 s", isExpected: false });
  });

  it("doesn't count the shared code as lines of an adapter", () => {
    const texts = ["adapter", "fields", "lies", "not_tested", "version"].map((name) =>
      readFileSync(inProject(`adapters/go-ibft/${name}.go`), "utf8"),
    );
    const table = tableOf([{ engine: { folder: "go-ibft", name: "x", version: "v1" }, pinned: search(null), bugs: [] }]);
    expect(table).to.include(`README.md#not-tested)) | ${texts.join("").match(/\n/g)?.length} | 50 |  | v1: nothing in 2 s |`);
    expect(readFileSync(inManual("results"), "utf8")).to.include(/\[not tested\]\S+/.exec(table)?.[0]);
  });

  for (const [afterFix, finding, text] of [
    ["passed", "a stall", "passes the bug's transcript"],
    ["stale", "a stall", "the bug's transcript no longer applies"],
    ["failed", "a stall", "**fails** the transcript too"],
    ["passed", "a fork", "no transcript of the bug"],
  ] as const)
    it(`says only "${text}" about an engine that gets no clean result`, () => {
      const engine = { folder: "go-ibft", name: "x", version: "v2", noCleanResult: true };
      const bugs = [{ bug: { after: "v2", shows: "stall" }, before: { ...search(finding), afterFix }, after: search(null) }];
      const table = tableOf([{ engine, pinned: search(null), bugs }]);
      expect(table).to.include("| v2: no clean result |").and.include(`| v2: ${text} |`).and.not.include("nothing");
    });

  it("gives CometBFT and go-ibft no clean result, also in the docs", () => {
    const parts = readFileSync(inManual("results"), "utf8").split(/^\| \*\*|\n\n/m);
    for (const name of ["CometBFT", "go-ibft"]) {
      expect(engines().find((each: { name: string }) => each.name === name).noCleanResult).to.equal(true);
      expect(parts.find((part) => part.startsWith(`${name}**`)))
        .to.include("no clean result")
        .and.not.include("nothing");
    }
  });

  for (const { folder, language, version, bugs } of engines())
    it(`names the versions of ${folder} that are built, and a source for each bug`, () => {
      const read = (file: string) => readFileSync(inProject("adapters", folder, file), "utf8");
      expect(read(language === "go" ? "go.mod" : "Cargo.toml")).to.include(version);
      for (const bug of bugs) {
        expect(bug.source).to.match(/^https:/);
        expect("any finding").to.not.match(new RegExp(bug.shows, "s"));
        const others = language === "rust" ? [bug.before, bug.after].filter((each) => each !== version) : [];
        for (const other of others) expect(read(`versions/${other}/Cargo.toml`)).to.include(other);
      }
    });
});

describe("the list of what an adapter doesn't test", () => {
  const pairs: [page: string, code: string][] = [["docs/examples/etcd-raft/README.md", "docs/examples/etcd-raft/main.go"]];
  for (const { folder, language } of engines())
    pairs.push([
      `adapters/${folder}/README.md`,
      `adapters/${folder}/${language === "go" ? "not_tested.go" : "src/not_tested.rs"}`,
    ]);
  const textAfter = (file: string, start: RegExp) => readFileSync(inProject(file), "utf8").split(start)[1] ?? "";

  for (const [page, code] of pairs)
    it(`is the same in ${page} and in the declaration`, () => {
      const declared = textAfter(code, /var notTested|const NOT_TESTED/).match(/(?<=^\s+").*(?=",$)/gm);
      expect(declared)
        .to.be.an("array")
        .and.eql(textAfter(page, /# Not tested\n/).match(/(?<=^- ).*/gm));
    });
});

describe("bft new adapter", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  it("copies an engine's adapter with the shared code, and without its other versions", async () => {
    const { files, next } = JSON.parse(await lab.ok("new", "adapter", "mine", "--like", "go-ibft", "--json"));
    expect(next).to.deep.equal(["cd mine", "./build.sh", "bft test ./replica"]);
    expect(files).to.include.members(["mine/lies.go", "mine/not_tested.go", "mine/go.sum", "mine/build.sh"]);
    expect(files.join()).to.not.match(/versions|engine\.json|replica/);
    expect(lstatSync(join(lab.dir, "mine/bft.go")).isFile()).to.equal(true);
  });

  for (const [words, message] of [
    ["adapter mine --like pbft", "pbft is a protocol; an adapter can be like: cometbft"],
    ["adapter mine --like cometbft --language rust", "is in Go"],
    ["protocol mine --like cometbft", "bft new adapter mine --like cometbft"],
    ["lie mine --language go", "only for adapters"],
  ] as const)
    it(`refuses ${words}`, async () => {
      expect((await lab.run("new", ...words.split(" "))).stderr).to.include(message);
    });
});
