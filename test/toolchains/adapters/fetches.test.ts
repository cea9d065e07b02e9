import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";

/** Replica 0 decides a block as it starts. The others ask until they have it. */
const KITS = {
  go: {
    file: "adapter.go",
    change: (source) => `${source.replace("func start(", "func standIn(")}
      func init() { searchHints.AsksForBlocks, searchHints.DeliversOnce, searchHints.Fields, lies = true, true, false, nil }
      type idle struct{ Engine }
      func (idle) Request(string) {}
      func start(node *Node) Engine {
        if node.ID == 0 { node.Decide(Decision{Height: 1, Value: "v"}) }
        go func() {
          for node.Last().Value == "" {
            for _, block := range node.FetchBlocks() { node.Decide(block); if node.ID == 3 { node.Decide(block) } }
          }
        }()
        return idle{}
      }`,
  },
  rust: {
    file: "src/main.rs",
    change: () => `fn main() {
      bft::declare_asks_for_blocks();
      bft::declare_delivers_once();
      bft::serve(Default::default(), |node| {
        if node.id == 0 { node.decide(bft::Decision { height: 1, value: "v".into(), ..Default::default() }) }
        node.fetch_blocks();
        while let Some(event) = node.next() {
          if !matches!(event, bft::Event::Timer(name) if name == bft::FETCHED) { continue }
          for block in node.fetched() { node.decide(block.clone()); if node.id == 3 { node.decide(block) } }
          if node.last().is_none() { node.fetch_blocks() }
        }
      })
    }`,
  },
};

const PARTITION = `protocol: mine/replica
f: 1
replicas: 4
status interval: 10 ms

script:
  0 ms  partition 0,1,2 3
  1000 ms  end of faults; 0, 1, 2, 3 must finish within 1000 ms
`;

for (const [language, { file, change }] of Object.entries(KITS))
  describe(`an adapter in ${language} that asks for blocks`, function () {
    this.timeout(600_000);
    let lab: Lab;
    before(async () => {
      lab = await Lab.open();
    });
    after(() => lab.close());

    it("gets them only after its partition, and must deliver each once", async () => {
      await lab.ok("new", "adapter", "mine", "--language", language);
      const adapter = join(lab.dir, "mine", file);
      writeFileSync(adapter, change(readFileSync(adapter, "utf8")));
      writeFileSync(join(lab.dir, "run.txt"), PARTITION);
      execFileSync(join(lab.dir, "mine/build.sh"), { stdio: "pipe" });
      const { stdout } = await lab.run("sim", "replay", "run.txt", "--protocol", "mine/replica", "--json");
      const events = stdout
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line));
      const decidedAt = (id) => events.find(({ kind, replica }) => kind === "decided" && replica === id).at;
      expect(decidedAt(1)).to.be.below(1_000);
      expect(decidedAt(3)).to.be.at.least(1_000);
      expect(events.at(-1).violation).to.deep.include({ checker: "delivered-once", replicas: [3] });
    });
  });
