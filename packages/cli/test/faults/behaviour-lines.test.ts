import { PROTOCOL_NAMES } from "@bft/core/protocols";
import { behavioursOf, CLIENT_BEHAVIOURS } from "@bft/lies";
import { expect } from "chai";
import { behaviourLines, clientLiesLines, firstLiesLines, grouped, honestLines, lieLines } from "../../src/faults/behaviours.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

const equivocate = {
  name: "equivocate",
  group: "primary" as const,
  summary: "sends one batch to some and another to others",
  holds: "no two differ",
};

describe("the list of lies", () => {
  for (const protocol of PROTOCOL_NAMES)
    it(`of ${protocol} fits one screen, and says how to see the others`, () => {
      const lies = behavioursOf(protocol);
      const lines = firstLiesLines(lies, 80, "bft byzantine --list --all").map(lineText);
      expect(lines.length).to.be.within(8, 23);
      expect(lines[1]).to.match(/^ {2}equivocate /);
      expect(lines.at(-1)).to.equal(`all ${lies.length} lies, with their effects: bft byzantine --list --all`);
    });

  it("keeps lies of the same group together", () => {
    const behaviours = grouped([
      { name: "a", group: "primary" },
      { name: "b", group: "replies" },
      { name: "c", group: "primary" },
    ]);
    expect(behaviours.map(({ name, group }) => [group, name])).to.deep.equal([
      ["primary", "a"],
      ["primary", "c"],
      ["replies", "b"],
    ]);
  });
});

describe("the description of a lie", () => {
  it("appears under the heading of the lie's group", () => {
    const reply = { name: "wrong-reply", group: "replies" as const, summary: "lies to the client", holds: "it is not deceived" };
    expect(behaviourLines([equivocate, reply], 50, "pbft").map(lineText)).to.deep.equal([
      "primary",
      "  equivocate   sends one batch to some and another",
      "               to others",
      "               must hold: no two differ",
      "",
      "replies",
      "  wrong-reply  lies to the client",
      "               must hold: it is not deceived",
    ]);
  });

  for (const protocol of PROTOCOL_NAMES)
    it(`fits in 80 columns if the protocol is ${protocol}`, () => {
      const lines = behaviourLines(grouped([...behavioursOf(protocol), ...CLIENT_BEHAVIOURS]), 80, protocol);
      for (const line of lines) expect(lineWidth(line), lineText(line)).to.be.at.most(80);
    });

  it("says what the lie breaks in a protocol that tolerates only crashes", () => {
    const client = { name: "replay", group: "clients" as const, summary: "asks again", holds: "it is answered again" };
    const lines = behaviourLines([{ ...equivocate, holds: "agreement" }, client], 80, "raft").map(lineText);
    expect(lines.filter((line) => line.includes(":"))).to.deep.equal([
      "              breaks: agreement",
      "              must hold: it is answered again",
    ]);
    expect(lieLines([0], equivocate, "", "raft").map(lineText)[2]).to.equal("  breaks     no two differ");
  });

  it("names the liars and the command that undoes the lie", () => {
    expect(lieLines([2], equivocate, "bft byzantine 2 --off", "pbft").map(lineText)).to.deep.equal([
      "replica 2 now lies: equivocate",
      "  it         sends one batch to some and another to others",
      "  must hold  no two differ",
      "  undo       bft byzantine 2 --off",
    ]);
    expect(lieLines([0, 1], equivocate, "", "pbft").map(lineText)[0]).to.equal("replicas 0 and 1 now lie: equivocate");
    expect(honestLines([2]).map(lineText)).to.deep.equal(["replica 2 is honest again"]);
    expect(honestLines([0, 1]).map(lineText)).to.deep.equal(["replicas 0 and 1 are honest again"]);
  });

  it("is wrapped beside its labels in a narrow terminal", () => {
    expect(lieLines([2], equivocate, "", "pbft", 0, 50).map(lineText).slice(1, 3)).to.deep.equal([
      "  it         sends one batch to some and another",
      "             to others",
    ]);
  });

  it("warns if only the leader can tell the lie, but no liar is the leader", () => {
    const waits = (...[liars, protocol, primary]: [readonly number[], "raft" | "pbft", number?]) =>
      lieLines(liars, equivocate, "", protocol, primary)
        .map(lineText)
        .find((line) => line.includes("not yet")) ?? null;
    expect(waits([2], "raft", 0)).to.equal(
      "  not yet    only the leader can tell this lie, and that is replica 0 now; try: bft byzantine 0 equivocate",
    );
    expect(waits([0, 2], "raft", 0), "one of them leads").to.equal(null);
    expect(waits([2], "pbft", 0), "backups of PBFT equivocate too").to.equal(null);
    expect(waits([2], "raft"), "nobody knows who leads").to.equal(null);
  });
});

describe("the report about a lying client", () => {
  const lies = {
    client: 31,
    behaviour: "same-timestamp",
    liesTold: 20,
    messages: 80,
    requests: 40,
    timestamps: 20,
    replies: 78,
    needed: 2,
    answered: 20,
    refusedByService: 0,
    contradicted: 0,
    reasons: { "request-known": 12, "request-already-executed": 8 },
  };
  const info = {
    name: "same-timestamp",
    group: "clients" as const,
    summary: "signs two requests under one timestamp",
    holds: "one is executed",
  };

  it("says what the client sent, and how the replicas answered", () => {
    expect(clientLiesLines(lies, info).map(lineText)).to.deep.equal([
      "client 31 told 20 lies: same-timestamp",
      "  it         signs two requests under one timestamp",
      "  must hold  one is executed",
      "  sent       40 requests with 20 timestamps, in 80 messages",
      "  answered   20 of 20 timestamps, each with 2 matching replies (78 replies)",
      "  refused    request-known 12, request-already-executed 8",
    ]);
  });

  it("says how many requests got contradictory answers, and how many the service refused", () => {
    const lines = clientLiesLines({ ...lies, refusedByService: 3, contradicted: 1, reasons: {} }, info).map(lineText);
    expect(lines).to.include(
      "  answered   20 of 20 timestamps, each with 2 matching replies, but the service refused 3 of them (78 replies)",
    );
    expect(lines).to.include("  refused    nothing");
    expect(clientLiesLines({ ...lies, needed: 1 }, info).map(lineText)[4]).to.equal(
      "  answered   20 of 20 timestamps, each with a reply (78 replies)",
    );
    expect(lines).to.include("  broken     1 timestamp with two answers, each with 2 matching replies");
  });
});
