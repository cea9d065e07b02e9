import { simulate } from "@bft/sim";
import { at, clog, cut, kill, pause, restart, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { protocolOf } from "./support.ts";

const DECIDE = { do: "decide", height: 1, value: "v" };
const TICK = { do: "timer", name: "tick", ms: 100 };
const HOLDERS = [0, 1, 2];
let count = 0;

function run(declares, react, trouble) {
  const { core } = protocolOf(`with blocks ${count++}`, () => {
    let id = 0;
    const ask = (text) => {
      const line = JSON.parse(text);
      if (line.type === "init") id = line.id;
      const declare = { do: "declare", tolerates: "lies", uses: ["time", "blocks"], ...declares };
      return JSON.stringify([...({ init: [declare, TICK], timer: [TICK] }[line.type] ?? []), ...react(line, id)]);
    };
    return { ask, end() {} };
  });
  return simulate(worldOf(core.name, 1, { endsAt: 3_000, withinMs: 500, requests: 0, ...trouble }));
}

describe("a program that asks for blocks", () => {
  /** When replica 3 first gets the block that the others decide at 100 ms. */
  function arrival(trouble, { asksForBlocks = true, asks = asksForBlocks } = {}) {
    let first = null;
    const react = ({ type, now, blocks }, id) => {
      if (id !== 3) return type === "timer" && now === 100 ? [DECIDE] : [];
      if (type === "block" || blocks?.length > 0) first ??= now;
      return type === "timer" && asks ? [{ do: "fetch" }] : [];
    };
    run({ asksForBlocks }, react, { core: [0, 1, 2, 3], ...trouble });
    return first;
  }

  it("gets them after a round trip, and only if it asks", () => {
    expect(arrival({})).to.equal(110);
    expect(arrival({}, { asks: false })).to.equal(null);
  });

  const OBSTACLES = {
    "its requests are lost": cut([3], HOLDERS),
    "the answers are lost": cut(HOLDERS, [3]),
    "its links lose every message": { kind: "lose", message: "message", from: HOLDERS, to: [3] },
    "the answers wait": clog(HOLDERS, [3]),
    "the others are down": HOLDERS.map((id) => kill(id)),
    "the others are paused": HOLDERS.map((id) => pause(id)),
  };
  for (const [name, fault] of Object.entries(OBSTACLES))
    it(`gets none while ${name}`, () => expect(arrival({ happens: at(105, fault) })).to.equal(3_010));

  it("needs one correct replica within reach", () => {
    const happens = at(0, cut([0, 1], [3]));
    expect(arrival({ happens })).to.equal(110);
    expect(arrival({ happens, twins: [2], core: [0, 1, 3] })).to.equal(3_010);
  });

  it("must declare that; otherwise, blocks come unasked, and cross partitions", () => {
    expect(arrival({ happens: at(0, cut(HOLDERS, [3])) }, { asksForBlocks: false })).to.be.within(100, 2_000);
    expect(run({}, () => [{ do: "fetch" }], {}).violation.what).to.include('"asksForBlocks":true');
  });
});

describe("a decided block whose parent the program reports", () => {
  function violationWith(parent) {
    const proposal = (vote, parent) => ({ do: "send", to: [1], body: { type: "proposal", vote, parent } });
    const blocks = [
      proposal("a", "genesis"),
      proposal("b", parent),
      { ...DECIDE, value: "a" },
      { ...DECIDE, height: 2, value: "b" },
    ];
    return run({}, ({ type, now }, id) => (id === 0 && type === "timer" && now === 100 ? blocks : []), { core: [] }).violation;
  }

  it("must extend the block before it", () => {
    expect(violationWith("a")).to.equal(null);
    expect(violationWith("genesis")).to.include({ checker: "chain", height: 2, at: 100 });
  });
});

describe("a block that is delivered twice", () => {
  const twice = ({ type, now }, id) => (id === 1 && type === "timer" && now <= 200 ? [DECIDE] : []);

  it("is a violation if the program declares so, and the replica is correct", () => {
    expect(run({ deliversOnce: true }, twice, { core: [] }).violation).to.include({ checker: "delivered-once", at: 200 });
    expect(run({}, twice, { core: [] }).violation).to.equal(null);
    expect(run({ deliversOnce: true }, twice, { core: [], twins: [1] }).violation).to.equal(null);
  });

  it("counts after a restart only if the first delivery had reached the disk", () => {
    const afterCrash = (crash) => {
      const react = ({ type, now }, id) => (id === 1 && type === "timer" && [100, 500].includes(now) ? [DECIDE] : []);
      return run({ deliversOnce: true }, react, { core: [], happens: [...crash, ...at(400, restart(1))] }).violation;
    };
    expect(afterCrash(at(300, kill(1))).what).to.include("restarted in between");
    // The second effect is the decision, and the third would be its record.
    expect(afterCrash(at(50, { ...kill(1), effects: 2 }))).to.equal(null);
  });
});
