import { Random } from "@bft/basics/random";
import { type Finding, type ProgramOptions, programSearchFor } from "@bft/search";
import { parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { ProgramError, type ProgramProtocol, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { protocolOf } from "../../sim/test/program/support.ts";
import { Strategy } from "../src/driver/strategy.ts";
import { BlockTree } from "../src/targets/programs/chains/block-tree.ts";
import { Inventor } from "../src/targets/programs/inventor.ts";

type Parsed = ReturnType<typeof JSON.parse>;

const DECLARATION = {
  do: "declare",
  tolerates: "lies",
  signs: true,
  restarts: false,
  fields: true,
  phases: ["ping"],
  timeoutMs: 100,
};

/** Sends a ping in each round, and decides nothing. `read` can fail, or return actions. */
function pinger(name: string, read: (line: Parsed, hasRestarted: boolean) => unknown, declaration: object = DECLARATION) {
  return protocolOf(name, () => {
    let round = 0;
    let hasRestarted = false;
    const answer = (line: Parsed) => {
      if (line.type === "show") return [{ do: "fields", fields: line.body.data }];
      if (line.type === "forge") return [{ do: "send", to: "all", body: { ...line.body, data: line.fields } }];
      if (line.type !== "init" && line.type !== "timer") return [];
      hasRestarted ||= line.saved === true;
      const body = { type: "ping", height: 1, round: round++, data: { proof: { votes: [1, 2] }, note: "hello" } };
      return [
        declaration,
        { do: "save", state: true },
        { do: "send", to: "all", body },
        { do: "timer", name: "round", ms: 100 * 2 ** round },
      ];
    };
    return { ask: (text) => JSON.stringify(read(JSON.parse(text), hasRestarted) || answer(JSON.parse(text))), end() {} };
  });
}

function die(): never {
  throw new ProgramError("ended instead of answering");
}

function searched(program: ProgramProtocol, runs: number, options: Partial<ProgramOptions> = {}, pins = {}) {
  const search = programSearchFor(program, { without: ["liveness"], ...pins }, { seed: 1, ...options });
  let found: Finding | null = null;
  while (found === null && search.target.runs < runs) found = search.next();
  expect(search.unconfirmed).to.equal(0);
  return found;
}

describe("the search with invented lies", () => {
  for (const attack of ["fields", "lasting-lie", "rounds"] as const)
    it(`finds a missing check with the attack ${attack}, and its transcript names and replays the field`, () => {
      const program = pinger(`careless ${attack}`, ({ type, body }) => type === "message" && body.data.proof === null && die());
      const { plan, violation } = searched(program, 200, { attack }) ?? expect.fail("nothing was found");
      const text = writeTranscript({ purpose: "a crash", plan, violated: violation.checker, trace: null });
      expect(text.match(/tells \S+/g)).to.have.length(1);
      expect(text).to.include("drop(proof)");
      expect(text.includes("and later")).to.equal(attack === "lasting-lie");
      const parsed = parseTranscript(text);
      expect(parsed.ok && simulate(parsed.transcript.plan).violation?.what).to.equal(violation.what);
    });

  it("finds a check that is missing only after a restart", () => {
    const program = pinger(
      "careless after a restart",
      ({ type, body }, hasRestarted) => hasRestarted && type === "message" && body.data.note !== "hello" && die(),
      { ...DECLARATION, restarts: true },
    );
    const { plan, violation } = searched(program, 300, { attack: "rounds" }) ?? expect.fail("nothing was found");
    expect(plan.actions.map(({ kind }) => kind)).to.include.members(["cue", "restart"]);
    expect(simulate(plan).violation?.what).to.equal(violation.what);
  });

  it("asks only replicas with less than a third of the stake to forge", () => {
    const forgers = new Set<number>();
    const program = pinger(
      "weighted",
      ({ type, from, body }) => void (type === "message" && body.data.note !== "hello" && forgers.add(from)),
      { ...DECLARATION, stakes: true },
    );
    expect(searched(program, 150, { attack: "fields" }, { stakes: [3, 2, 1, 1] })).to.equal(null);
    expect([...forgers]).to.have.members([1, 2, 3]);
  });

  it("reports nothing if the liar's adapter dies while it encodes a lie", () => {
    let deaths = 0;
    expect(
      searched(
        pinger("clumsy", ({ type }) => type === "forge" && ++deaths && die()),
        10,
      ),
    ).to.equal(null);
    expect(deaths).to.be.above(0);
  });

  it("reports nothing either if that adapter dies in a whole run", () => {
    let deaths = 0;
    const { core } = pinger("clumsy in a whole run", ({ type }) => type === "forge" && ++deaths && die());
    const plan = worldOf(core.name, 1, { liars: [{ replica: 3, behaviour: "invented" }] });
    const events: string[] = [];
    expect(simulate({ ...plan, without: ["liveness"] }, ({ kind }) => events.push(kind)).violation).to.equal(null);
    expect(events).not.to.include("broke");
    expect(deaths).to.be.above(0);
  });

  it("doesn't claim invented lies if the adapter forges none", () => {
    const search = programSearchFor(
      pinger("unable", ({ type }) => type === "forge" && []),
      { without: ["liveness"] },
      { seed: 1, attack: "fields" },
    );
    while (search.target.runs < 10) search.next();
    expect(search.target.counts.program.lies).to.have.all.keys("twice");
  });

  it("counts the lies about each field, and none for a field that the adapter can't forge", () => {
    const program = pinger("stubborn", ({ type, fields }) => type === "forge" && fields.note !== "hello" && []);
    const search = programSearchFor(program, { without: ["liveness"] }, { seed: 1, attack: "fields" });
    while (search.target.runs < 10) search.next();
    const rows = search.target.counts.fields.map(({ kind, field, changed, received }) => [
      kind,
      field,
      changed > 0,
      received > 0,
    ]);
    expect(rows).to.have.deep.members([
      ["ping", "proof", true, true],
      ["ping", "proof.votes", true, true],
      ["ping", "note", false, false],
    ]);
  });

  it("skips the requests that no client has sent, if a false message has led to their decision", () => {
    let decisions = 0;
    const decision = { do: "decide", height: 1, value: "a", requests: ["c0.1 set y 7", ""] };
    const program = pinger(
      "trusting",
      ({ type, body }) => type === "message" && body.data.note !== "hello" && ++decisions && [decision],
    );
    expect(searched(program, 10)).to.equal(null);
    expect(decisions).to.be.above(0);
  });
});

describe("the choice of invented lies", () => {
  const changes = [..."abcdefghijklmnopqrst"].map((field) => `drop(${field})`);
  const order = { type: "vote", count: 1, draft: { changes: () => changes, knownFields: () => [], gaps: () => [] } } as never;

  function triesOf(inventor: Inventor) {
    const random = new Random(1);
    const lies = Array.from({ length: 400 }, () => inventor.liesFor(new Strategy(random), order)).flat();
    return changes.map((change) => lies.filter((lie) => lie.includes(change)).length);
  }

  it("tries all changes about equally often", () => {
    for (const tries of triesOf(new Inventor())) expect(tries).to.be.within(15, 25);
  });

  it("prefers a field about which no correct replica has received a lie", () => {
    const inventor = new Inventor();
    inventor.fields.note("changed", { kind: "vote", field: "a" });
    inventor.fields.note("received", { kind: "vote", field: "b" });
    const [untried, ...others] = triesOf(inventor);
    expect(untried).to.be.above(Math.max(...others));
  });

  it("doesn't count a field as received if a later step of the lie has dropped it", () => {
    const inventor = new Inventor();
    const invention = { topic: { type: "vote" }, lie: "plus-1(qc.view)+drop(qc)" };
    const journal = { inventionIn: () => invention, inventions: new Map([["id", invention]]) } as never;
    inventor.noteStep({ input: { kind: "message", signed: { kind: "message" } }, honest: [] } as never, journal);
    inventor.noteRun(journal);
    const received = inventor.fields.rows.filter((row) => row.received > 0);
    expect(received.map(({ field }) => field)).to.eql(["qc"]);
  });

  it("prefers a change that has caused a new reaction, and avoids one that has led to a finding", () => {
    const inventor = new Inventor();
    const topic = { type: "vote" };
    const step = { input: { kind: "message", signed: { kind: "message" } }, honest: [{ kind: "locked" }] };
    inventor.noteStep(step as never, { topicOf: () => topic, inventionIn: () => ({ topic, lie: "drop(a)" }) } as never);
    inventor.noteFinding("vote", "drop(b)");
    const [promising, known, ...others] = triesOf(inventor);
    expect(promising).to.be.above(Math.max(...others));
    expect(known).to.be.below(Math.min(...others));
  });
});

describe("the tree of a chained program's blocks", () => {
  it("counts only true certificates of other branches as rivals, even if parents run in a circle", () => {
    const tree = new BlockTree();
    for (const [round, [vote, parent]] of ["ag", "ba", "wg", "xw", "yz", "zy"].entries())
      tree.note({ vote, parent, certifies: parent }, round, round > 3);
    expect(tree.rivalsOf("b")).to.eql(["w"]);
    expect(tree.extends("y", "g")).to.equal(false);
  });
});
