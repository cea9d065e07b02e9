import { SERVICES } from "@bft/core";
import { expect } from "chai";
import { withQuotes } from "../../src/submit/mistyped.ts";

describe("the check for missing quotes", () => {
  const usageOf = (name: string) => SERVICES.get(name)?.usage ?? "";
  const torn: readonly (readonly [service: string, typed: readonly string[], meant: readonly string[]])[] = [
    ["kv", ["set", "x", "1"], ["set x 1"]],
    ["kv", ["set", "x", "hello", "world"], ["set x hello world"]],
    ["kv", ["set", "x 1"], ["set x 1"]],
    ["kv", ["get", "x"], ["get x"]],
    ["kv", ["set", "x", "1", "get", "x"], ["set x 1", "get x"]],
    ["kv", ["set", "get", "1"], ["set get 1"]],
    ["kv", ["set x 1", "get", "x"], ["set x 1", "get x"]],
    ["bank", ["transfer", "ann", "bob", "5"], ["transfer ann bob 5"]],
    ["bank", ["total", "balance", "ann"], ["total", "balance ann"]],
    ["counter", ["add", "5"], ["add 5"]],
  ];
  for (const [service, typed, meant] of torn)
    it(`suggests quotes for "bft submit ${typed.join(" ")}" with the ${service} service`, () => {
      expect(withQuotes(typed, usageOf(service))).to.deep.equal(meant);
    });

  const whole: readonly (readonly [service: string, typed: readonly string[]])[] = [
    ["kv", ["set x 1", "get x"]],
    ["kv", ["set x 1", "set y 2", "del x"]],
    ["bank", ["total", "total"]],
    ["bank", ["open ann 5", "total"]],
    ["counter", ["get", "add 5", "get"]],
    // It is not clear what this means, so the service decides.
    ["kv", ["frob", "x"]],
  ];
  for (const [service, typed] of whole)
    it(`accepts ${typed.map((each) => `"${each}"`).join(" ")} for the ${service} service`, () => {
      expect(withQuotes(typed, usageOf(service))).to.equal(null);
    });

  it("skips a service that does not describe its operations", () => {
    expect(withQuotes(["vote", "ann"], "vote <name> | result <name>")).to.deep.equal(["vote ann"]);
    expect(withQuotes(["vote", "ann"], "")).to.equal(null);
  });
});
