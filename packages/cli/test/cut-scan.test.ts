import { range, succeeded } from "@bft/core";
import { expect } from "chai";
import { cutScanWarning } from "../src/submit/mistyped.js";

describe("a scan of kv", () => {
  it("is said to be cut once it has 100 entries", () => {
    const cluster = { config: { service: "kv", module: null } } as Parameters<typeof cutScanWarning>[0];
    const about = (count: number) =>
      cutScanWarning(cluster, { operations: ["scan k"], results: [succeeded(range(count).join("\n"))] });
    expect(about(99)).to.equal(null);
    expect(about(100)).to.include("only the first 100 keys");
  });
});
