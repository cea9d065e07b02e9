import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { templateOf } from "@bft/testing/mutants/usual-mistakes";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { matrix } from "../../support/profile.ts";
import { inProject } from "../../support/project.ts";

/** Dolev-Strong, but the sender also signs the other value as a decoy, which must convince nobody. */
const DECOY = templateOf("dolev-strong", "ts")
  .replace('signatures: "signatures"', 'isReal: "boolean", signatures: "signatures for isReal"')
  .replace("sign(value)", "sign(value, true)")
  .replaceAll('kind: "chain", value', "$&, isReal: true")
  .replace(
    "my.news = [];",
    `$& const value = 1 - Number(replica.input);
    if (replica.id === SENDER) replica.tell({ kind: "chain", value, isReal: false, signatures: [replica.sign(value, false)] });`,
  );

/** The sender tells its input as the number of its messages. */
const LIST = `import type { Classic } from "bft-cli/protocol";
const messages = { item: { value: "value" } } as const;
export default {
  problem: "broadcast", values: [0, 1], replicas: () => 2, rounds: () => 1, messages,
  start: (replica) => ({
    send() { for (const value of [0, replica.input]) replica.tell({ kind: "item", value }); },
    receive() { replica.output([...replica.heardAll({ kind: "item" })].filter(([from]) => from === 0).length === 2 ? 1 : 0); },
  }),
} satisfies Classic<typeof messages>;`;

/** Each replica relies on having n-f votes. This keeps validity, but not agreement. */
const VOTES = `import type { Classic } from "bft-cli/protocol";
const messages = { vote: {}, other: {} } as const;
export default {
  problem: "agreement", values: [0, 1], replicas: () => 3, rounds: () => 1, messages,
  waitsFor: () => 2, waitsForKind: () => "vote",
  start: (replica) => ({
    send() { replica.tell({ kind: "vote" }); },
    receive() { replica.output(replica.heard({ kind: "vote" }).size === 2 ? replica.input : null); replica.stop(); },
  }),
} satisfies Classic<typeof messages>;`;

const UNSCOPED = DECOY.replace(" for isReal", "");
const CASES = {
  heardAll: { right: LIST, naive: LIST.replace("heardAll", "heard"), flags: [], inputs: "1", lie: "equivocate" },
  "signatures for isReal": {
    right: DECOY,
    naive: UNSCOPED.replace(/sign\(value, \w+\)/g, "sign(value)"),
    flags: [],
    inputs: "1",
    lie: "wrong-value",
  },
  waitsForKind: {
    right: VOTES,
    naive: VOTES.replace(/waitsForKind.*/, ""),
    flags: ["--without=agreement"],
    inputs: "1 1 1",
    lie: "./other.js",
  },
};

describe("the law that a classic in a textbook's words passes, or is told what to write", () => {
  let lab: Lab;
  const write = (file: string, text: string) => writeFileSync(join(lab.dir, file), text);
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  for (const [way, { right, naive, flags, inputs, lie }] of matrix(Object.entries(CASES), (_, index) => index === 0)) {
    it(`holds for ${way}, in the search, a replay and real processes`, async () => {
      const hint = new RegExp(`hint: .*${way.replaceAll(" ", "\\s+")}`, "s");
      const test = ["test", "./mine.ts", "--budget=9m", ...flags];
      write("mine.ts", naive);
      const [{ story, file }] = JSON.parse((await lab.run(...test, "--json")).stdout).findings;
      expect(story.join("\n")).to.match(hint);
      expect((await lab.run("sim", "replay", file)).stdout).to.match(hint);

      write("mine.ts", right);
      expect(await lab.ok(...test)).to.match(/holds .*validity.*exhaustive for/s);
      write("other.js", 'export default () => [{ kind: "other" }];');
      await lab.ok("up", "--detach", "--protocol", "./mine.ts", "--round", "10m");
      await lab.ok("byzantine", "1", lie);
      expect(await lab.ok("submit", inputs)).to.include("termination hold");
    });
  }

  it("holds for a scope that the table doesn't declare", async () => {
    write("mine.ts", UNSCOPED);
    const { code, stderr } = await lab.run("test", "./mine.ts", "--budget=9m");
    expect([code, stderr.includes("messages declares no scope")]).to.eql([2, true]);
  });

  it("holds for a waitsForKind that names the kind of another round", async () => {
    write("mine.ts", VOTES.replace('() => "vote"', '() => "other"'));
    const { code, stdout } = await lab.run("test", "./mine.ts", "--budget=9m");
    const text = stdout.replace(/\s+/g, " ");
    expect(code, stdout).to.equal(1);
    expect(text).to.contain('hint: in round 1, waitsForKind waits for "other", but correct replicas tell only "vote"');
    expect(text, "more phases don't help replicas that are stuck").not.to.contain("--phases");
  });

  it("has types for each way", async () => {
    await lab.ok("new", "protocol", "mine.ts", "--like", "dolev-strong");
    write(
      "mine.ts",
      readFileSync(join(lab.dir, "mine.ts"), "utf8").replace("replica.sign(value)", "...[value].map(replica.sign)"),
    );
    for (const [index, { right }] of Object.values(CASES).entries()) write(`${index}.ts`, right);
    const tsc = inProject("node_modules/typescript/bin/tsc");
    expect(await lab.node(tsc, "--ignoreConfig", "--strict", "--noEmit", "mine.ts", "0.ts", "1.ts", "2.ts")).to.include({
      code: 0,
      stdout: "",
    });
  });
});
