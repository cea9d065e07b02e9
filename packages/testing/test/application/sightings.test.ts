import { expect } from "chai";
import type { ChainScript } from "../../src/application/run.ts";
import { Sightings } from "../../src/application/sightings.ts";
import type { Sending } from "../../src/application/step.ts";

const [OPEN, BID, CLOSE] = ["toy.v1.MsgOpen", "toy.v1.MsgBid", "toy.v1.MsgClose"] as const;

const tx = (kind: string, more: Partial<Sending> = {}): Sending => ({
  from: 0,
  gas: 9,
  messages: [{ "@type": `/${kind}` }],
  ...more,
});
const chain = (...signed: Sending[]): ChainScript => ({
  origin: { genesis: "", keys: [] },
  conditions: { startMs: 0 },
  steps: [{}, { signed }],
});

function after(first: ChainScript, needs: readonly string[]): Sightings {
  const sightings = new Sightings();
  expect(sightings.add("a wrong hash", first)).to.deep.equal({ count: 1, isNew: true });
  sightings.explain("a wrong hash", first, needs);
  return sightings;
}

describe("a chain that ends like an earlier one", () => {
  it("is new if it has not executed a message that the earlier finding needs", () => {
    const sightings = after(chain(tx(OPEN), tx(BID), tx(CLOSE)), ["non-determinism", OPEN, BID]);
    expect(sightings.add("a wrong hash", chain(tx(OPEN), tx(BID)))).to.deep.equal({ count: 2, isNew: false });
    const other = chain(tx(OPEN), tx(BID, { failure: "too low" }), tx(BID, { simulatedBy: 1 }), tx(CLOSE));
    expect(sightings.add("a wrong hash", other)).to.deep.equal({ count: 3, isNew: true });
    sightings.explain("a wrong hash", other, [OPEN, CLOSE]);
    expect(sightings.add("a wrong hash", other)).to.deep.equal({ count: 4, isNew: false });
    expect(sightings.add("a panic", other)).to.deep.equal({ count: 1, isNew: true });
    expect(sightings.chains).to.equal(5);
  });

  it("is not new if that finding needs no message, or only one that fails", () => {
    const failing = chain(tx(BID, { failure: "too low" }));
    for (const needs of [[], [BID]]) expect(after(failing, needs).add("a wrong hash", failing).isNew).to.equal(false);
  });

  it("is new only a few times, even if each finding needs other messages", () => {
    const sightings = new Sightings();
    const areNew = [..."ABCDEF"].map((letter) => {
      const kind = `toy.v1.Msg${letter}`;
      const { isNew } = sightings.add("a wrong hash", chain(tx(kind)));
      sightings.explain("a wrong hash", chain(tx(kind)), ["luck", kind]);
      return isNew;
    });
    expect(areNew).to.deep.equal([true, true, true, true, false, false]);
  });

  it("is not new while the first one is being examined", () => {
    const sightings = new Sightings();
    expect([1, 2].map(() => sightings.add("a wrong hash", chain()).isNew)).to.deep.equal([true, false]);
  });
});
