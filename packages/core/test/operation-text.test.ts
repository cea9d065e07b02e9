import { expect } from "chai";
import { codeOperations, NO_OPERATION, operationText } from "../src/index.ts";

describe("the text of an operation in charts and on the dashboard", () => {
  it("says what bft itself has asked for, and repeats everything else", () => {
    const [order = ""] = codeOperations(0, "export const execute = () => null;", "digest", () => "signature");
    expect(operationText(order)).to.equal("change of the service's code");
    expect(operationText(`${NO_OPERATION}seat-7 1`)).to.equal("idempotency key seat-7");
    expect(operationText(NO_OPERATION)).to.equal("an empty request");
    expect(operationText("set x 1")).to.equal("set x 1");
  });
});
