import type { ExecutedRequest } from "@bft/core";
import { expect } from "chai";
import { addSimProtocol, simProtocolNamed } from "../../src/protocols/registry.ts";
import { drawPlan } from "../../src/random-plans/draw.ts";
import { CALM } from "../../src/random-plans/options.ts";
import { simulate } from "../../src/run/simulate.ts";
import { adapted, LAST_RELEASE, protocolIn } from "./releases.ts";

describe("shared requests in a cluster that is half upgraded", () => {
  const release = LAST_RELEASE;

  for (const protocol of ["pbft", "raft"])
    it(`give the same results and states in ${protocol} of ${release} as today`, () => {
      const simulated = simProtocolNamed(protocol);
      const [today, earlier] = [simulated.core, protocolIn(release, protocol, release)];
      const replica: typeof today.replica = (config, ...rest) =>
        config.self % 2 === 0 ? today.replica(config, ...rest) : adapted(earlier.replica(config, ...rest), earlier, today, false);
      const name = `${protocol}, half of ${release}`;
      addSimProtocol({ ...simulated, core: { ...today, name, replica } });
      const load = { calls: "shared", requests: 80, bursts: 4, batch: 16, steps: 0, checkpoint: 2 } as const;
      const plan = drawPlan(1, { ...CALM, ...load, protocol, f: 1, reads: "ordered" });
      const executed: ExecutedRequest[] = [];
      const { violation } = simulate({ ...plan, protocol: name }, (event) => {
        if (event.kind === "executed") executed.push(...event.requests);
      });
      expect(violation).to.equal(null);
      expect(executed.filter(({ shared }) => shared)).to.not.deep.equal([]);
    });
});
