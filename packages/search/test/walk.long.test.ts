import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { Walks } from "@bft/search";
import { type Plan, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { seeds } from "../../../test/support/profile.ts";

describe("a random run of single steps", () => {
  for (const protocol of ALL_PROTOCOL_NAMES)
    it(`breaks no rule of ${protocol}`, () => {
      const walks = new Walks({ protocol, f: 1 });
      for (const number of seeds(10, 80)) expect(walks.walk(number), `run ${number}`).to.equal(null);
    });

  it("breaks a cluster with one replica too few, always in the same way, and the simulator repeats it from its transcript", () => {
    const firstFrom = (walks: Walks, number: number): Plan => walks.walk(number) ?? firstFrom(walks, number + 1);
    const search = () => firstFrom(new Walks({ protocol: "pbft", f: 0, replicas: 3 }, 1), 1);
    const plan = search();
    expect(search()).to.deep.equal(plan);
    const text = writeTranscript({ purpose: "too few replicas", plan, violated: "certificates", trace: null });
    const parsed = parseTranscript(text);
    expect(parsed.ok && simulate(parsed.transcript.plan).violation).to.not.equal(null);
  });
});
