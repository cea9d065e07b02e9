import { usualOwnerOf } from "@bft/net";
import { expect } from "chai";

describe("a port that is in use", () => {
  it("is put down to AirPlay only on macOS, and only for its ports", () => {
    expect(usualOwnerOf(7000, "darwin")).to.contain("AirPlay");
    expect([usualOwnerOf(7001, "darwin"), usualOwnerOf(7000, "linux")]).to.deep.equal(["", ""]);
  });
});
