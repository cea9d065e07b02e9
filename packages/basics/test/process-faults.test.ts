import { expect } from "chai";
import { type Fault, faultText, IDS_OR_NONE, parseFault, parseFaultWithOptions } from "../src/faults.ts";

const parse = (text: string) => parseFaultWithOptions(text, IDS_OR_NONE);
const atLog = (text: string, skip = 0): Fault => ({ kind: "kill", replicas: [2], at: { kind: "log", text, skip } });

describe("the options of kill and restart", () => {
  const faults: readonly Fault[] = [
    { kind: "kill", replicas: [0, 1], at: { kind: "height", height: 2, isRelative: true }, withinMs: 5000, anyway: true },
    { kind: "kill", replicas: [0], at: { kind: "write", text: "app/state", skip: 0 } },
    { kind: "kill", replicas: [0], only: "engine" },
    { kind: "restart", replicas: [0], only: "app", noWait: true },
    atLog(`--it's  "a", \\ b`, 3),
    { kind: "kill", replicas: [0, 1], powerFailure: true },
    { kind: "restart", replicas: [0], tracksWrites: true, noWait: true },
    { kind: "restart", replicas: [3], wipe: true, stateSync: true, forgetsVotes: true, noWait: true },
    { kind: "restart", replicas: [3], slowDiskMs: 30, program: "./my folder/etcd", app: "app --home $ABCI_HOME" },
  ];
  for (const fault of faults)
    it(`are read back from: ${faultText(fault)}`, () => {
      expect(parse(faultText(fault))).to.eql({ ok: true, value: fault });
    });

  it("can be written as in a shell", () => {
    expect(parse("kill 2 --at-log='two words' --skip=1")).to.eql({ ok: true, value: atLog("two words", 1) });
  });

  const mistakes = {
    "kill 2 --at-log two words": "put a string with spaces in quotes",
    'kill 2 --at-log "two': "a quote is not closed",
    "kill 2 --at-log --anyway": "--at-log needs a value",
    "kill 2 --at-log x --at-height 3": "a kill has one moment",
    "kill 2 --at-height -1": "must be a height",
    "kill 2 --within 5s": "--within needs --at-height",
    "kill 2 --only both": "--only must be engine or app",
    "kill 2 --only app --power-failure": "--power-failure ends the whole node",
    "restart 2 --only app --track-writes": "--track-writes restarts the whole node",
    "restart 2 --only app --wipe": "--wipe restarts the whole node",
    "byzantine 1 tx-omit --seed x": "--seed needs a whole number",
    "kill 2 --wipe": "kill has no option",
    "restart --wipe": "needs the id of a replica",
    "restart 2 --wipe=false": "--wipe takes no value",
    "restart 2 --state-sync": "needs --wipe",
    "restart 2 --slow-disk 30": "has no unit",
    "restart 2 --slow-disk 2s": "at most 1s",
  };
  for (const [text, message] of Object.entries(mistakes))
    it(`are refused in: ${text}`, () => {
      expect(parse(text)).to.have.property("error").that.contains(message);
    });

  it("are refused in what a browser can send", () => {
    expect(parseFault("restart 2 --program ./other").ok).to.equal(false);
  });
});
