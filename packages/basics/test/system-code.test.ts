import { runInNewContext } from "node:vm";
import { expect } from "chai";
import { systemCode } from "../src/errors.ts";

describe("the code of a system error", () => {
  it("is found in an error of another realm, as under Jest", () => {
    expect(systemCode(runInNewContext('Object.assign(new Error(), { code: "ENOENT" })'))).to.equal("ENOENT");
  });
});
