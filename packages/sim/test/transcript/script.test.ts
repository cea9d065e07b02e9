import { range } from "@bft/core";
import { replayOf } from "@bft/sim";
import { expect } from "chai";
import { EXAMPLES, readHeal, readUntimedActions } from "../../src/transcript/actions.ts";
import { idiomPlan, played, type Script, snippetPlan } from "../support/scripts.ts";

const REQUEST = 'client 0 submits "set x a"';
const TWO_VOTES = "A certificate of two kinds of votes";
const SIGNED = "A signature that others pass on";
/** A replica asks for the parent of a header by its hash. */
const CHAIN = `
messages: { block: { header: "header" }, want: { id: "digest" }, copy: { header: "header" } },
records: { header: { height: "number", parent: "digest | null" } },
certificates: {},
start(replica) {
  const my = replica.remember({ headers: [] });
  const stored = (id) => my.headers.find((header) => replica.hash(header) === id);
  const missing = () => my.headers.map(({ parent }) => parent).find((id) => id !== null && !stored(id));
  return {
    onMessage({ kind, header }, from) {
      const isProposed = kind === "block" && from === replica.leaderAt(0) && my.headers.length === 0;
      const isWanted = kind === "copy" && replica.hash(header) === missing();
      if (isProposed || isWanted) my.headers = [...my.headers, header];
    },
    advance() {
      if (missing()) replica.tell({ kind: "want", id: missing() });
      for (const [from, { id }] of replica.heard({ kind: "want" }))
        if (stored(id)) replica.tell({ kind: "copy", header: stored(id) }, from);
    },
  };
},
`;

const run = async (heading: string, script: Script) => played(await idiomPlan(heading, script));
const afterProposal = (line: string): Script => ({ drop: 1, lines: [REQUEST, "deliver request from client 0 to 0", line] });

describe("a script that is written by hand", () => {
  it("lets a liar use the votes that a working network has carried, and no others", async () => {
    const lie = (slot: number) =>
      `liar 3 tells 0: backed {backing: {$votes: [${[1, 2, 3].map((id) => `{$kind: "notar", $from: ${id}, slot: ${slot}, fallback: false}`)}]}}`;
    const { missed, sent, stats } = await run(TWO_VOTES, { liar: 3, lines: [REQUEST, lie(1), lie(2)] });
    expect(missed).to.deep.equal(["replica 1 has not sent the notar that this lie contains"]);
    expect(sent("backed", 3).filter(({ taken }) => taken.has(0))).to.have.length(1);
    expect(stats.lies).to.equal((await run(TWO_VOTES, { liar: 3, lines: [REQUEST] })).stats.lies + 1);
  });

  it("delivers any request in a client's window, although the client has got no answer", async () => {
    const operations = range(12).map((nth) => `"set x ${nth}"`);
    const submits = operations.map((operation) => `client 0 submits ${operation}`);
    const last = `deliver request {operations: [${operations.at(-1)}]} from client 0 to 0`;
    const plan = await idiomPlan(TWO_VOTES, { drop: 1, lines: [...submits, last] });
    expect(played({ ...plan, settings: { ...plan.settings, clientWindow: operations.length } }).missed).to.deep.equal([]);
  });

  it("says that it delivers nothing on a working network", async () => {
    const { missed } = await run(TWO_VOTES, { lines: [REQUEST, "deliver notar from 1 to 2"] });
    expect(missed).to.deep.equal(['a script can deliver messages only with "drop: 1"']);
  });

  it("needs no braces to deliver a message", () => {
    for (const rest of ["from client 0 to 1", "number 2 from 3 to 1"])
      expect(readUntimedActions(`deliver vote ${rest}`, 4)).to.deep.equal(readUntimedActions(`deliver vote {} ${rest}`, 4));
  });

  it("gets a valid example for a line that only begins like an action", () => {
    for (const example of EXAMPLES) {
      expect(readHeal(0, example, []) ?? readUntimedActions(example, 4)[0]).to.be.an("object");
      expect(() => readUntimedActions(`${example.split(" ")[0]} it`, 4)).to.throw(example);
    }
  });

  for (const [tip, isFound] of [
    ["{view: 0}", true],
    ["{view: 2}", false],
    ["{$from: [0], digest: <digest of set x a>}", true],
    ["{$from: [1], view: 0}", false],
    ["{$votes: [{$from: 0, view: 0}]}", true],
    ["{$votes: [{$from: 0, view: 2}]}", false],
  ] as const)
    it(`${isFound ? "finds" : "doesn't find"} the certificate of replica 0 for view 0 by ${tip}`, async () => {
      const { missed, sent } = await run(SIGNED, afterProposal(`deliver propose {tip: ${tip}} from 0 to 1`));
      expect(missed).to.deep.equal(isFound ? [] : ["replica 0 has not sent this propose"]);
      expect(sent("report", 1)).to.have.length(Number(isFound));
    });

  it("is warned of a field that the message doesn't have", async () => {
    const ignoredIn = async (fields: string) => {
      const plan = await idiomPlan(SIGNED, afterProposal(`deliver propose ${fields} from 0 to 1`));
      return replayOf({ purpose: "a test", plan, violated: null, trace: null }).ignored;
    };
    expect(await ignoredIn("{tip: {view: 0}, batch: <batch of set x a>}")).to.equal(null);
    expect(await ignoredIn("{tip: {slot: 2}}")).to.deep.equal({
      action: 2,
      reason: "there is no field propose.tip.slot, so the replay ignores it",
    });
  });

  it("must not have such a field if a person has written it", async () => {
    const plan = await idiomPlan(SIGNED, afterProposal("deliver propose {tip: {slot: 2}} from 0 to 1"));
    const written = { purpose: "a test", plan, violated: null, trace: null };
    expect(replayOf(written).mistake).to.deep.equal({
      action: 2,
      reason: "there is no field propose.tip.slot; correct its name, or remove it",
    });
    expect(replayOf({ ...written, trace: [] }).mistake).to.equal(null);
  });

  it("computes the hash that the protocol computes, also to find a message", async () => {
    const id = (height: number) => `{$hash: {parent: null, height: ${height}}}`;
    const lines = [
      `liar 0 tells 2: block {header: {height: 2, parent: ${id(1)}}}`,
      "liar 0 tells 1: block {header: {height: 1, parent: null}}",
      ...[1, 5].map((height) => `deliver want {id: ${id(height)}} from 2 to 1`),
    ];
    const { missed, sent } = played(await snippetPlan("chain", CHAIN, { liar: 0, drop: 1, lines }));
    expect(missed).to.deep.equal(["replica 2 has not sent this want"]);
    expect(sent("copy", 1)).to.have.length(1);
  });
});
