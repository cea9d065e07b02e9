import { type Action, simulate } from "@bft/sim";
import { expect } from "chai";
import { ask, at, kill, restart } from "../../src/plan/actions.ts";
import { readActions } from "../../src/program/program.ts";
import { type Trouble, worldOf } from "../../src/program-runs/worlds.ts";
import { protocolOf } from "./support.ts";

type Read = Readonly<Record<string, unknown> & { type: string; by: number }>;

let count = 0;

/** Returns the lines that the replicas read, and the result of the run. */
function run(uses: readonly string[], answer: (line: Read) => readonly object[], trouble: Trouble) {
  const lines: Read[] = [];
  const { core } = protocolOf(`helped ${count++}`, () => {
    let by = 0;
    const ask = (text: string) => {
      const line = JSON.parse(text);
      if (line.type === "init") by = line.id;
      lines.push({ ...line, by });
      const declare = line.type === "init" ? [{ do: "declare", tolerates: "lies", uses }] : [];
      return JSON.stringify([...declare, ...answer({ ...line, by })]);
    };
    return { ask, end() {} };
  });
  lines.length = 0;
  return { lines, ...simulate(worldOf(core.name, 1, { core: [], ...trouble })) };
}

const REQUEST: readonly Action[] = at(10, ask(0, "set a 1"));
const ticks = ({ type }: Read) => (type === "init" || type === "timer" ? [{ do: "timer", name: "tick", ms: 100 }] : []);

describe("what bft does for an engine", () => {
  it("each line tells the time of the replica's own clock", () => {
    const { lines } = run(["time"], ticks, { happens: REQUEST, endsAt: 250, clockRates: [1, 3, 1, 1] });
    for (const { now } of lines) expect(now).to.be.a("number");
    const timesOf = (id: number) => lines.filter(({ by, type }) => by === id && type === "timer").map(({ now }) => now);
    expect([timesOf(0), timesOf(1)]).to.deep.equal([
      [100, 200],
      [100, 200, 300, 400, 500, 600, 700],
    ]);
  });

  it("a program that doesn't ask for it reads neither time nor pool", () => {
    const { lines } = run([], ticks, { happens: REQUEST, endsAt: 250 });
    expect(lines.flatMap(Object.keys)).to.include("op").but.not.include("now").and.not.include("pool").and.not.include("decided");
  });

  it("a line that is passed on with its time and pool is still genuine", () => {
    const passOn = ({ by, ...line }: Read) => (line.type === "request" ? [{ do: "send", to: 1, body: { line } }] : []);
    const { lines } = run(["time", "pool"], passOn, { happens: REQUEST, endsAt: 50 });
    expect(lines.find(({ type }) => type === "message")).to.nested.include({ "body.line.valid": true });
  });

  it("a request stays in the pool until a block has it, and is executed once if two blocks have it", () => {
    let height = 0;
    const decide = () => ({ do: "decide", height: ++height, value: "v", requests: ["c0.1 set a 1"] });
    const answer = (line: Read) => [...ticks(line), ...(line.type === "timer" ? [decide()] : [])];
    const { lines, violation, stats } = run(["pool"], answer, { faults: 0, happens: REQUEST, endsAt: 250 });
    expect(lines.map(({ pool }) => pool)).to.deep.equal([[], ["c0.1 set a 1"], ["c0.1 set a 1"], []]);
    expect([violation, stats.executed, stats.answered]).to.deep.equal([null, 1, 1]);
  });

  const BLOCK = { height: 1, value: "v", requests: [], block: { any: "thing" } };
  const decidedBy = (ids: readonly number[]) => (line: Read) => [
    ...ticks(line),
    ...(line.type === "init" && ids.includes(line.by) && line["decided"] === null ? [{ do: "decide", ...BLOCK }] : []),
  ];

  it("a replica that is behind gets each block once, but none that only a liar has decided", () => {
    const blocksWith = (trouble: Trouble) =>
      run(["blocks"], decidedBy([0]), { happens: REQUEST, endsAt: 7_000, ...trouble }).lines.filter(
        ({ type }) => type === "block",
      );
    expect(blocksWith({})).to.have.deep.members([1, 2, 3].map((by) => ({ type: "block", ...BLOCK, by })));
    expect(blocksWith({ liars: [{ replica: 0, behaviour: "silent" }] })).to.deep.equal([]);
  });

  it("a replica that starts again reads its last decision", () => {
    const { lines } = run(["blocks"], decidedBy([0]), { happens: [...REQUEST, ...at(50, kill(0), restart(0))], endsAt: 100 });
    expect(lines.filter(({ by, type }) => by === 0 && type === "init").map(({ decided }) => decided)).to.deep.equal([
      null,
      BLOCK,
    ]);
  });

  it("two empty blocks are a fork, unless one of them is a liar's", () => {
    const answer = ({ type, by }: Read) => (type === "init" ? [{ do: "decide", height: 7, value: by === 2 ? "b" : "a" }] : []);
    expect(run([], answer, { endsAt: 10 }).violation?.what).to.equal(
      "a fork at height 7: replica 2 decided b, but replica 0 had decided a at 0 ms.",
    );
    expect(run([], answer, { endsAt: 10, twins: [2] }).violation).to.equal(null);
  });

  it("a twin may stop, but a correct replica must not", () => {
    const answer = ({ type, by }: Read) => (type === "request" && by === 2 ? [{ do: "panic" }] : []);
    expect(run([], answer, { happens: REQUEST, endsAt: 50, twins: [2] }).violation).to.equal(null);
    expect(run([], answer, { happens: REQUEST, endsAt: 50 }).violation?.checker).to.equal("broke");
  });

  const WRONG: readonly (readonly [object, RegExp])[] = [
    [{ do: "decide", height: 1.5, value: "v" }, /"height" must be a whole number/],
    [{ do: "decide", height: 1, value: "" }, /"value" must be a text of 1 to 200 characters/],
    [{ do: "decide", height: 1, value: "v", requests: ["set a 1"] }, /"requests" must be a list of entries of the pool/],
    [{ do: "round", height: 1 }, /"round" must be a whole number/],
    [{ do: "lock", height: 1, round: 0 }, /"value" must be a text.*or "value":null to unlock/],
    [{ do: "vote", height: 1, round: 0, value: "v" }, /"type" must be/],
    [{ do: "declare", tolerates: "lies", uses: ["clock"] }, /"uses" must be a list with some of "time", "pool", "blocks"/],
    [{ do: "declare", tolerates: "lies", signs: "yes" }, /must be true or false/],
    [{ do: "declare", tolerates: "lies", lies: ["a"] }, /"lies" must be an object/],
    [{ do: "declare", tolerates: "lies", lies: { twin: "x" } }, /other than any, twin, versatile/],
  ];
  for (const [action, why] of WRONG)
    it(`refuses ${JSON.stringify(action)}`, () => expect(() => readActions(JSON.stringify([action]), "a line", 4)).to.throw(why));
});
