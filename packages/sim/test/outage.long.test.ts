import { SOUND } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import { ALL_PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { scaled, seeds } from "../../../test/support/profile.ts";
import { addSimProtocol, simProtocolNamed } from "../src/protocols/registry.ts";
import { adapted, protocolIn } from "./releases/releases.ts";
import { OUTAGES, Outage, waitAfter } from "./support/outage.ts";

/** The default of `bft submit` and `connect()`. */
const ANSWER_TIMEOUT_MS = 10_000;
const OUTAGE_MS_MAX = 600_000;

describe("after an outage of up to ten minutes, an answer comes within the client's default timeout", () => {
  for (const protocol of ALL_PROTOCOL_NAMES)
    for (const outage of Object.keys(OUTAGES))
      it(`in ${protocol}, if ${outage}`, () => {
        // These protocols take little time to simulate, and their elections depend on luck.
        const hasElections = !protocolNamed(protocol).toleratesLies;
        for (const seed of hasElections ? seeds(4, 40) : seeds(1, 6)) {
          const outageMs = OUTAGE_MS_MAX * (1 - new Random(seed, outage).next() ** 2);
          const faults = scaled(hasElections, true) && seed % 2 === 0 ? 2 : 1;
          const { ms, down, cluster } = waitAfter(protocol, outage, outageMs, seed, faults);
          // In turn, each replica that stays down might lead, and each costs its timeout.
          if (hasElections || down.length === 0 || faults === 1) expect(ms, `seed ${seed}`).to.be.below(ANSWER_TIMEOUT_MS);
          expect(cluster.judge().violations, `seed ${seed}`).to.deep.equal([]);
        }
      });

  it("Raft of release 0.13.0 breaks this law", () => {
    const simulated = simProtocolNamed("raft");
    const [today, earlier] = [simulated.core, protocolIn("0.13.0", "raft", "0.13.0")];
    const replica: typeof today.replica = (...parts) => adapted(earlier.replica(...parts), earlier, today, false);
    addSimProtocol({ ...simulated, core: { ...today, name: "raft of 0.13.0", replica } });
    const { ms } = waitAfter("raft of 0.13.0", "a follower is cut off and misses a write, and the leader crashes", 300_000, 1);
    expect(ms).to.be.above(ANSWER_TIMEOUT_MS);
  });
});

describe("on links that are slower than the timeout, timeouts grow until the cluster answers", () => {
  const DELAY_MS = 5_000;

  for (const protocol of ALL_PROTOCOL_NAMES)
    it(`in ${protocol}, also after its leader has crashed`, () => {
      for (const seed of seeds(protocolNamed(protocol).toleratesLies ? 1 : 4, 10)) {
        const cluster = new Outage(protocol, seed);
        const { ids, leader } = cluster;
        cluster.obey({ kind: "link", from: ids, to: ids, impairment: { ...SOUND, delayMs: DELAY_MS } });
        cluster.obey({ kind: "kill", replicas: [leader] });
        for (const write of [1, 2])
          expect(cluster.write(), `seed ${seed}, write ${write}`).to.be.within(DELAY_MS, 100 * DELAY_MS);
      }
    });
});
