import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { drawPlan, type Plan, type Story } from "@bft/sim";
import { expect } from "chai";
import { allowCustomModules } from "../../src/command-line/custom-code.js";
import { statementAt } from "../../src/sim/rules.js";
import { storyFor, storyLines } from "../../src/sim/story.js";
import { lineText } from "../../src/terminal/line.js";

/** Each replica executes the first request that it gets. */
const HASTY = `export default {
  tolerates: "lies",
  clientsAsk: "all",
  certificates: {},
  start: (replica) => ({
    advance() {
      const batch = replica.take();
      if (batch !== null) {
        replica.execute(batch);
      }
    },
  }),
};
`;

/** Each replica announces once that it waits, and then does nothing more. */
const STUBBORN = `export default {
  tolerates: "lies",
  clientsAsk: "all",
  certificates: {},
  start(replica) {
    const my = replica.remember({ hasSpoken: false });
    return {
      advance() {
        if (my.hasSpoken) return;
        if (!replica.isBusy) return;
        my.hasSpoken = true;
        replica.tell({ kind: "wait", view: 0 });
      },
    };
  },
};
`;

describe("a story in the terminal", () => {
  let folder: string;
  let story: Story;
  let calm: Plan;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-story-"));
    const protocol = path.join(folder, "hasty.js");
    writeFileSync(protocol, HASTY);
    allowCustomModules();
    const drawn = drawPlan(1, { protocol, f: 1, liars: 0, clients: 2, "lying-clients": 0, service: "kv", mode: "random" });
    const submit = (client: number, operation: string) =>
      ({ at: 0, kind: "submit", client, operations: [operation], readOnly: false }) as const;
    const cut = { at: 0, kind: "cut-client", client: 0, replicas: [1] } as const;
    const network = { ...drawn.network, delayMsMin: 1, delayMsMax: 1, drop: 0, late: 0 };
    calm = { ...drawn, network };
    story = storyFor({ ...calm, actions: [cut, submit(0, "set x \u001b[2J"), submit(1, "set x b")] }) as Story;
  });
  after(() => rmSync(folder, { recursive: true }));

  it("quotes the line of the user's file, with its condition", () => {
    expect(readFileSync(path.join(folder, "hasty.js"), "utf8").split("\n")[8]).to.include("replica.execute");
    expect(storyLines(story).map(lineText).join("\n")).to.include("hasty.js:9: if (batch !== null) … replica.execute(…)");
  });

  it("quotes the early return at which stuck replicas stop, and explains its field", () => {
    const protocol = path.join(folder, "stubborn.js");
    writeFileSync(protocol, STUBBORN);
    const actions = [{ at: 5, kind: "submit", client: 0, operations: ["set x a"], readOnly: false }] as const;
    const stall = storyFor({
      ...calm,
      protocol,
      clients: 1,
      actions,
      heal: { at: 1, core: [0, 1, 2, 3], withinMs: 1_000, clients: "idle" },
    });
    expect(
      storyLines(stall as Story)
        .map(lineText)
        .join("\n"),
    )
      .to.include("The last check of 0, 1, 2 and 3, stubborn.js:9: if (my.hasSpoken) return;")
      .and.to.include("hasSpoken is set when a replica sends wait");
  });

  it("quotes an early return before a line, if it is the only one", () => {
    const lines = ["function f() {", "  if (a) return;", "  tell();", "  if (b) return;", "  execute();", "}"];
    expect([2, 4].map((index) => statementAt(lines, index).code)).to.deep.equal(["if (a) return; … tell();", "execute();"]);
  });

  it("lets no control character of a client through", () => {
    const text = storyLines(story).map(lineText).join("\n");
    expect(text).to.include("[2J").and.to.not.include("\u001b");
  });

  it("takes no condition from a block that has already ended", () => {
    const lines = ["function f() {", "  if (a) {", "    g();", "  }", "  tell();", "}"];
    expect(statementAt(lines, 4)).to.deep.equal({ code: "tell();", isConditional: false });
  });
});
