import { expect } from "chai";
import { UserModule } from "../src/user-module/load.ts";

describe("a user's DAG protocol", () => {
  it("keeps its leaderOf, without which no leader would show as skipped or undecided", () => {
    const code = "module.exports = { start: () => ({ advance() {}, leaderOf: (round) => round % 4 }) };";
    const module = new UserModule("./mine.js", code);
    const rules = module.asProtocol(module.copy(), () => module.copy()).start({} as never);
    expect(rules.leaderOf?.(6)).to.equal(2);
  });
});
