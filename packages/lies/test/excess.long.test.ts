import type { TraceEvent } from "@bft/core";
import { addProtocol, protocolNamed, registerProtocol } from "@bft/core/protocols";
import { CALM, drawPlan, type Pins, simulate } from "@bft/sim";
import { expect } from "chai";
import { inProject } from "../../../test/support/project.ts";

const SHORT: Pins = { ...CALM, scene: "none", f: 1, replicas: 4, clients: 2, requests: 8, trouble: 1_200, "delay-ms": 2 };
const USUAL: Pins = { service: "kv", bursts: 0, checkpoint: 4, "timeout-ms": 1_000, "retry-ms": 300, healed: "few", steps: 0 };

function run(pins: Pins) {
  const events: TraceEvent[] = [];
  const report = simulate(drawPlan(1, { ...SHORT, ...USUAL, ...pins }), (event) => void events.push(event));
  expect(report.violation).to.equal(null);
  return { ...report, events };
}

const epochsIn = (events: readonly TraceEvent[]) =>
  events.flatMap((event) => (event.kind === "epoch-began" ? [event.epoch] : []));

describe("a liar that keeps joining", () => {
  for (const protocol of ["pbft", "hotstuff"])
    it(`begins a few epochs, and clients get their answers (${protocol})`, () => {
      const { events, stats } = run({ protocol, liars: 1, behaviour: "join" });
      expect(Math.max(...epochsIn(events))).to.be.within(1, 4);
      expect(stats.answered).to.be.at.least(8);
    });
});

describe("a cluster of an earlier release", () => {
  for (const protocol of ["pbft", "raft", "multipaxos", "tendermint"])
    it(`changes to the later rules by itself, so that a used-up identity works again (${protocol})`, () => {
      const thief = { "lying-clients": 1, "client-behaviour": "use-up-timestamps", requests: 16 };
      const { events, stats } = run({ protocol, began: "earlier", ...thief });
      expect(stats.clientLies).to.be.above(0);
      expect(epochsIn(events)).to.not.deep.equal([]);
      expect(
        events.some((event) => event.kind === "answered" && event.timestamp > 2 ** 51 && event.timestamp < 2 ** 52),
      ).to.equal(true);
    });

  for (const name of ["hotstuff", "tendermint"])
    it(`keeps working while two replicas still have the rules of that release's ${name}`, async () => {
      const [path, today] = [inProject("test", "releases", "3", "modules", `${name}.js`), protocolNamed(name)];
      addProtocol(path, (await import(path)).default);
      const replica: typeof today.replica = (config, ...rest) =>
        (config.self < 2 ? today : protocolNamed(path)).replica(config, ...rest);
      registerProtocol({ ...today, name: `mixed ${name}`, replica });
      const { events, stats } = run({ protocol: `mixed ${name}`, crashes: 3, losses: 2, "timeout-ms": 200 });
      expect([stats.crashes > 0, stats.answered >= 8]).to.deep.equal([true, true]);
      expect(events.filter((event) => event.kind === "dropped" && event.reason === "malformed")).to.deep.equal([]);
    });
});
