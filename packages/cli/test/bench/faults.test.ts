import { withIds } from "@bft/sim/perf";
import { expect } from "chai";
import { parsePlannedFault } from "../../src/bench/faults.ts";

describe("the parser for planned faults", () => {
  for (const [text, atMs, expected] of [
    ["kill 0 @5s", 5_000, { kind: "kill", replicas: [0] }],
    ["  restart 0,2   @ 500ms ", 500, { kind: "restart", replicas: [0, 2] }],
    ["pause 1 @1m", 60_000, { kind: "pause", replicas: [1] }],
    ["resume 1@2s", 2_000, { kind: "resume", replicas: [1] }],
    ["byzantine 1 @2s", 2_000, { kind: "byzantine", replicas: [1], behaviour: "equivocate" }],
    ["byzantine 1 slow-primary @2s", 2_000, { kind: "byzantine", replicas: [1], behaviour: "slow-primary" }],
    ["byzantine 1 off @2s", 2_000, { kind: "byzantine", replicas: [1], behaviour: null }],
    [
      "partition 0,1 2,3 @2s",
      2_000,
      {
        kind: "partition",
        groups: [
          [0, 1],
          [2, 3],
        ],
      },
    ],
    ["partition 0 1,2 --one-way @2s", 2_000, { kind: "partition", groups: [[0], [1, 2]], oneWay: true }],
    [
      "link 0 2 --delay 50ms --drop 0.1 @2s",
      2_000,
      { kind: "link", from: [0], to: [2], impairment: { delayMs: 50, jitterMs: 0, drop: 0.1, duplicate: 0, reorder: 0 } },
    ],
    ["link 0 2 --one-way --off @2s", 2_000, { kind: "link", from: [0], to: [2], oneWay: true, impairment: null }],
    ["heal @2s", 2_000, { kind: "heal" }],
  ] as const)
    it(`accepts "${text.trim()}"`, () => {
      const planned = parsePlannedFault(text, { replicas: 4, faults: 1 });
      const fault = withIds(planned.fault, (selector) => selector.flatMap((each) => (each.kind === "id" ? [each.id] : [])));
      expect({ atMs: planned.atMs, fault }).to.deep.equal({ atMs, fault: expected });
      expect(planned.text).to.not.include("@");
    });

  it("accepts words for replicas, as scenarios do", () => {
    const { fault } = parsePlannedFault("kill primary @5s", { replicas: 4, faults: 1 });
    expect(fault).to.deep.equal({ kind: "kill", replicas: [{ kind: "set", set: "primary", count: null, from: "first" }] });
  });

  for (const [text, why] of [
    ["kill 0", "has no time"],
    ["kill 0 @5", "has no unit"],
    ["kill @5s", "needs the id of a replica"],
    ["kill zero @5s", '"zero" is not a replica'],
    ["kill 0 1 @5s", "needs the id of a replica"],
    ["byzantine @5s", "needs a replica and a behaviour"],
    ["byzantine 1 mute loudly @5s", "needs a replica and a behaviour"],
    ["partition @5s", "needs groups of replicas"],
    ["link 0 2 @5s", "link needs an option"],
    ["link 0 --drop 1 @5s", '"--drop" is not a replica'],
    ["link 0 2 --drop 2 @5s", '--drop: "2" is not a number from 0 to 1'],
    ["link 0 2 --delay 2m @5s", "a delay can be at most 60s"],
    ["link 0 2 --slow 2s @5s", "link has no option"],
    ["kill 0 --hard @5s", "kill has no option"],
    ["heal 0 @5s", "heal takes no arguments"],
    ["explode 0 @5s", "is not a fault; available faults: kill"],
    ["", "has no time"],
  ] as const)
    it(`explains why "${text}" is invalid`, () => {
      expect(() => parsePlannedFault(text, { replicas: 4, faults: 1 }))
        .to.throw(why)
        .with.property("exitCode", 2);
    });
});
