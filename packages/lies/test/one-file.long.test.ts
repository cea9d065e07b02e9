import type { TraceEvent } from "@bft/core";
import { behavioursOf } from "@bft/lies";
import { CALM, drawPlan, simulate } from "@bft/sim";
import { expect } from "chai";

function run(protocol: string, behaviour: string) {
  const short = { f: 1, replicas: 4, clients: 2, requests: 20, bursts: 0, trouble: 800, "timeout-ms": 100, "delay-ms": 5 };
  const calm = { ...CALM, scene: "none", service: "kv", checkpoint: 8, batch: 4, "retry-ms": 300, healed: "few" } as const;
  const plan = { ...drawPlan(1, { ...calm, ...short, protocol, liars: 1, behaviour }), liars: [{ replica: 1, behaviour }] };
  const refused: string[] = [];
  const report = simulate({ ...plan, heal: { ...plan.heal, core: [0, 2, 3] } }, (event: TraceEvent) => {
    if (event.kind === "dropped" && event.from === "replica 1") refused.push(event.reason);
  });
  return { ...report, refused };
}

describe("lies in protocols with certificates", () => {
  const lies = behavioursOf("hotstuff").filter(({ group }) => group === "leaders, votes and certificates");

  it("the same lies work in every such protocol", () => {
    expect(lies.length).to.be.at.least(7);
    expect(behavioursOf("tendermint")).to.deep.equal(behavioursOf("hotstuff"));
  });

  for (const { name, summary } of [...lies, ...behavioursOf("hotstuff").filter((each) => /-(?:few|one|moment)$/.test(each.name))])
    it(`a replica that ${summary} breaks nothing`, () => {
      const { violation, stats } = run("hotstuff", name);
      expect(violation).to.equal(null);
      expect(stats.lies).to.be.greaterThan(0);
    });

  it("a second proposal is as well-formed as the first, with the right id of its block", () => {
    expect(run("hotstuff", "equivocate").refused).to.not.include("refused");
    expect(run("hotstuff", "wrong-requests").refused).to.include("refused");
  });
});
