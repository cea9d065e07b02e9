import { runInNewContext } from "node:vm";
import { systemCode } from "@bft/basics/errors";
import { expect } from "chai";

describe("the code of a system error", () => {
  it("is found in an error of another realm, as under Jest", () => {
    expect(systemCode(runInNewContext('Object.assign(new Error(), { code: "ENOENT" })'))).to.equal("ENOENT");
  });
});
