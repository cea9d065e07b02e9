import { PROTOCOL_NAMES } from "@bft/core/protocols";
import { expect } from "chai";
import { ruleLines, TraceTally } from "../../src/check/trace.ts";

const violation = { at: 1, what: "replicas 0 and 1 differ", replicas: [0, 1], seq: 4 };

describe("bft check", () => {
  it("applies only the rules of the cluster's protocol", () => {
    const namesOf = (protocol: (typeof PROTOCOL_NAMES)[number]) =>
      ruleLines(new TraceTally(), [], protocol).map(({ name }) => name);
    expect(namesOf("pbft")).to.include.members(["agreement", "certificates", "new-view", "broke"]);
    expect(namesOf("pbft")).not.to.include("one-leader");
    for (const protocol of PROTOCOL_NAMES.filter((name) => name !== "pbft"))
      expect(namesOf(protocol))
        .to.include.members(["agreement", "one-leader", "promises", "one-value", "broke"])
        .and.not.include.members(["certificates", "new-view", "carry-over"]);
  });

  it("lists every violated rule, including rules that are not in its built-in list", () => {
    for (const protocol of PROTOCOL_NAMES) {
      const violations = ["of-tomorrow", "agreement", "agreement"].map((checker) => ({ checker, ...violation }));
      const lines = ruleLines(new TraceTally(), violations, protocol);
      const violated = lines.filter(({ verdict }) => verdict === "violated");
      expect(violated.map(({ name }) => name)).to.deep.equal(["agreement", "of-tomorrow"]);
      expect(violated[0]).to.deep.include({ why: "replicas 0 and 1 differ (and 1 more)", replicas: [0, 1], seq: 4 });
    }
  });

  it("does not know why a convicted replica lied if its records are missing", () => {
    const accusation = { checker: "equivocation", ...violation };
    const judged = (silent: readonly number[]) =>
      ruleLines(new TraceTally(), [accusation], "pbft", silent).find(({ name }) => name === "equivocation");
    expect(judged([0])).to.include({ verdict: "violated" });
    expect(judged([1])?.verdict).to.equal("unknown");
    expect(judged([1])?.why).to.match(/^there is proof that replica 1 lied, but its records are missing/);
  });

  it("shows how many Raft acknowledgements and leaders it checked", () => {
    const tally = new TraceTally();
    const accepted = { kind: "accepted", view: 1, seq: 1, digest: "ab" } as const;
    tally.observe({ at: 0, kind: "sent", id: "ab12", replica: 1, to: [0], statement: accepted });
    tally.observe({ at: 1, kind: "view-entered", replica: 0, view: 1, primary: 0 });
    const looked = new Map(ruleLines(tally, [], "raft").map((line) => [line.name, line.looked]));
    expect(looked.get("promises")).to.equal("0 promises, 1 acknowledgement");
    expect(looked.get("one-leader")).to.equal("1 leadership");
  });
});
