import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Counterexample } from "@bft/counterexamples";
import { drawPlan, type Plan } from "@bft/sim";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { codeAt } from "@bft/testing/user-code/slicer";
import { expect } from "chai";
import { storyFor, storyLines } from "../../src/sim/story.ts";
import { lineText } from "../../src/terminal/line.ts";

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
  let story: Counterexample;
  let calm: Plan;
  let forking: Plan;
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
    forking = { ...calm, actions: [cut, submit(0, "set x \u001b[2J"), submit(1, "set x b")] };
    story = storyFor(forking) as Counterexample;
  });
  after(() => rmSync(folder, { recursive: true }));

  it("quotes the condition in the user's file under which a replica has acted", () => {
    expect(storyLines(story).map(lineText).join("\n")).to.match(
      /hasty.js:8\n.*^> 8 \| if \(batch !== null\) …\n {4}\| → the condition is true$/ms,
    );
  });

  it("quotes the lines behind the execution that forks, if the same step has an earlier one", () => {
    const protocol = path.join(folder, "twice.js");
    const earlier = "if (replica.isBusy && replica.executed === 0) replica.execute(null);";
    writeFileSync(protocol, HASTY.replace("const batch", `${earlier}\n$&`));
    const lines = storyLines(storyFor({ ...forking, protocol }) as Counterexample).map(lineText);
    expect(lines.join("\n"))
      .to.include("> 9 | if (batch !== null) …\n    | → the condition is true")
      .and.not.include("executed === 0");
  });

  it("doesn't give the value of a field beside that of a variable with the same name", () => {
    const protocol = path.join(folder, "shadowed.js");
    const shadowed = STUBBORN.replace("{ hasSpoken: false }", "{ best: null }").replace(
      "if (my.hasSpoken) return;",
      "const best = { view: replica.executed };\nif (best.view <= (my.best?.view ?? 0)) return;",
    );
    writeFileSync(protocol, shadowed);
    const actions = [{ at: 5, kind: "submit", client: 0, operations: ["set x a"], readOnly: false }] as const;
    const heal = { at: 1, core: [0, 1, 2, 3], withinMs: 1_000, clients: "idle" } as const;
    const lines = storyLines(storyFor({ ...calm, protocol, clients: 1, actions, heal }) as Counterexample).map(lineText);
    expect(lines.join("\n")).to.include("best.view is 0").and.not.include("best = null");
  });

  it("quotes the early return at which stuck replicas stop, and names its field", () => {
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
      storyLines(stall as Counterexample)
        .map(lineText)
        .join("\n"),
    )
      .to.match(/Replica 0 does nothing more.*This line makes it skip a part of its rules/s)
      .and.to.include("> 9 | if (my.hasSpoken) return;\n    | → the condition is true")
      .and.to.include("It reads hasSpoken, which this line has set.");
  });

  it("quotes no early return that the stuck replicas have got past", () => {
    const protocol = path.join(folder, "past.js");
    writeFileSync(protocol, STUBBORN.replace("if (my.hasSpoken) return;", ""));
    const actions = [{ at: 5, kind: "submit", client: 0, operations: ["set x a"], readOnly: false }] as const;
    const heal = { at: 1, core: [0, 1, 2, 3], withinMs: 1_000, clients: "idle" } as const;
    const lines = storyLines(storyFor({ ...calm, protocol, clients: 1, actions, heal }) as Counterexample).map(lineText);
    expect(lines.join("\n")).to.include("has sent wait").and.not.include("isBusy");
  });

  it("quotes a statement that goes on in further lines as one", () => {
    const lines = ["const isSafe =", "  a &&", "  b;", "if (isSafe)", '  replica.tell({ kind: "vote" });'];
    expect([0, 3].map((index) => codeAt(lines, index))).to.deep.equal(["const isSafe = a && b;", "if (isSafe) replica.tell(…)"]);
  });

  it("lets no control character of a client through", () => {
    const text = storyLines(story).map(lineText).join("\n");
    expect(text).to.include("[2J").and.to.not.include("\u001b");
  });
});
