import {
  bytesEqual,
  clientId,
  clientPrincipal,
  fromHex,
  InvariantError,
  invariant,
  principalName,
  replicaId,
  replicaPrincipal,
  seqNum,
  toHex,
  viewName,
  viewNamed,
  withViewNames,
} from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";

describe("IDs and bytes", () => {
  it("a view's name contains its epoch if a replica has joined again", () => {
    const names = { "0": 0, "999999": 999_999, "1:0": 1_000_000, "1:5": 1_000_005, "12:999999": 12_999_999 };
    for (const [name, view] of Object.entries(names)) expect([viewName(view), viewNamed(name)]).to.deep.equal([name, view]);
    for (const name of ["", "x", "-1", "0:5", "1000000", "1:", ":1", "1:1000000", "1:2:3"])
      expect(viewNamed(name), name).to.equal(null);
  });

  it("a huge view is a plain number, and its name with an epoch is still understood", () => {
    for (const view of [2 ** 32, 2 ** 53 - 1]) expect([viewName(view), viewNamed(`${view}`)]).to.deep.equal([`${view}`, view]);
    expect(viewNamed("4294:967296")).to.equal(2 ** 32);
  });

  it("the reason for a view change names views like all other texts", () => {
    expect(withViewNames("2 replicas ask for view 1000001 or later")).to.equal("2 replicas ask for view 1:1 or later");
  });

  const makers = { replicaId, clientId, seqNum };
  for (const [name, make] of Object.entries(makers))
    for (const [value, good] of [
      [0, true],
      [1, true],
      [2 ** 53 - 1, true],
      [-1, false],
      [1.5, false],
      [2 ** 53, false],
      [Number.NaN, false],
    ] as const)
      it(`${name}() ${good ? "accepts" : "rejects"} ${value}`, () => {
        if (good) expect(make(value)).to.equal(value);
        else expect(() => make(value)).to.throw(RangeError, `must be an integer >= 0, got ${value}`);
      });

  it("a replica and a client with the same ID are different principals", () => {
    expect(principalName(replicaPrincipal(replicaId(2)))).to.equal("replica 2");
    expect(principalName(clientPrincipal(clientId(2)))).to.equal("client 2");
  });

  it("bytes survive conversion to hexadecimal and back", async () => {
    await fc.assert(fc.property(fc.uint8Array(), (bytes) => void expect(fromHex(toHex(bytes))).to.deep.equal(bytes)));
    expect(toHex(Uint8Array.of(0, 15, 255))).to.equal("000fff");
    expect(fromHex("00FFab")).to.deep.equal(Uint8Array.of(0, 255, 171));
  });

  for (const text of ["0", "0g", "0x00", " 00", "00 "])
    it(`fromHex() rejects "${text}"`, () => {
      expect(() => fromHex(text)).to.throw(RangeError, "hexadecimal");
    });

  it("bytesEqual() compares lengths and contents", () => {
    expect(bytesEqual(Uint8Array.of(1, 2), Uint8Array.of(1, 2))).to.equal(true);
    expect(bytesEqual(Uint8Array.of(1, 2), Uint8Array.of(1, 3))).to.equal(false);
    expect(bytesEqual(Uint8Array.of(1, 2), Uint8Array.of(1, 2, 3))).to.equal(false);
  });

  it("a broken invariant throws an InvariantError", () => {
    expect(() => invariant(false, "why")).to.throw(InvariantError, "why");
    expect(() => invariant(true, "why")).to.not.throw();
  });
});
