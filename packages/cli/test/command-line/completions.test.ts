import { expect } from "chai";
import { completions, type Grammar } from "../../src/commands/complete.ts";

const COMMANDS = [
  {
    id: "up",
    summary: "start",
    args: {},
    flags: { protocol: { type: "option", options: ["pbft", "raft"] }, fresh: { type: "boolean" } },
  },
  {
    id: "byzantine",
    summary: "lie",
    args: { replica: {}, behaviour: {} },
    flags: { off: { type: "boolean", summary: "be honest" }, dir: { type: "option" } },
  },
  { id: "evidence", summary: "who lied", args: {}, flags: {} },
  { id: "evidence:verify", summary: "check a proof", args: { file: {} }, flags: {} },
  { id: "sim:run", summary: "hunt", args: {}, flags: {} },
] as unknown as readonly Grammar[];
const VALUES = { replica: ["0", "1"], behaviour: ["equivocate", "silent"] };

const words = (...typed: readonly string[]) => completions(typed, COMMANDS, VALUES).map(({ word }) => word);

describe("shell completion", () => {
  it("suggests only the next word of a command", () => {
    expect(words("")).to.deep.equal(["up", "byzantine", "evidence", "sim"]);
    expect(words("e")).to.deep.equal(["evidence"]);
    expect(words("evidence", "")).to.deep.equal(["verify"]);
    expect(words("sim", "r")).to.deep.equal(["run"]);
  });

  it("offers the possible values of each argument", () => {
    expect(words("byzantine", "")).to.deep.equal(["0", "1"]);
    expect(words("byzantine", "--off", "")).to.deep.equal(["0", "1"]);
    expect(words("byzantine", "--dir", "demo", "")).to.deep.equal(["0", "1"]);
    expect(words("byzantine", "1", "s")).to.deep.equal(["silent"]);
    expect(words("byzantine", "1", "silent", "")).to.deep.equal([]);
  });

  it("offers flags and their values", () => {
    expect(words("up", "--")).to.deep.equal(["--protocol", "--fresh"]);
    expect(words("up", "--protocol", "")).to.deep.equal(["pbft", "raft"]);
    expect(words("up", "--fresh", "")).to.deep.equal([]);
  });
});
