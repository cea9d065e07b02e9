import { expect } from "chai";
import { request } from "../../../observe/test/checkers/support/trace.ts";
import { clientOrder } from "../../src/run/simulate.ts";

describe("the check of the order of a client's requests", () => {
  const clients = [{ id: 0, isLying: false, inOrder: new Set([1, 2, 4]) }] as unknown as Parameters<typeof clientOrder>[1];
  const verdict = (...timestamps: readonly number[]) =>
    clientOrder(
      timestamps.map((timestamp) => request(0, timestamp)),
      clients,
      9,
    )?.what ?? "holds";

  it("reports requests that were executed in another order than submitted", () => {
    expect(verdict(1, 4, 2)).to.equal(
      "request 0/4 was executed before request 0/2, but client 0 had submitted them in the other order.",
    );
  });

  it("ignores requests that can be executed in any order", () => {
    expect(verdict(1, 3, 2, 4)).to.equal("holds");
  });
});
