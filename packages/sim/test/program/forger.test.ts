import { expect } from "chai";
import { LiarMemory } from "../../src/program/invention.ts";
import { Forger } from "../../src/program-lies/invented/forger.ts";
import { wrappingText } from "../../src/program-lies/invented/wording.ts";

type Parsed = ReturnType<typeof JSON.parse>;

const LIAR = 3;
const hashOf = ({ view, parent }: Parsed) => `b${view}${parent.slice(2)}`;
const signature = (signer: number, hash: string) => ({ signer, bytes: `${signer} signs ${hash}` });
const qcFor = (hash: string, view: number) => ({ hash, view, sigs: [0, 1, 2].map((id) => signature(id, hash)) });

function packed(data: Parsed) {
  const { block } = data;
  if (block === undefined) return { type: "vote", round: data.view, vote: data.hash.slice(2), data };
  const names = { vote: hashOf(block), parent: block.parent.slice(2), certifies: block.qc?.hash.slice(2) };
  return { type: "proposal", round: block.view, ...names, data };
}

/** Like the kits, it gives no answer if its own code fails. */
const adapter = {
  show: ({ data }: Parsed) => data,
  forge(_: Parsed, fields: Parsed, sign: boolean) {
    try {
      return packed(sign && "hash" in fields ? { ...fields, sig: signature(LIAR, fields.hash) } : fields);
    } catch {
      return null;
    }
  },
};

const proposal = (view: number, parent: string) =>
  packed({ $type: "proposal", block: { view, parent, qc: qcFor(parent, view - 1) } });
const vote = (view: number, hash: string, signer = LIAR) => packed({ view, hash, sig: signature(signer, hash) });

describe("an invented lie", () => {
  const PROPOSAL = proposal(7, "0xcc");
  const VOTE = vote(7, `0x${PROPOSAL.vote}`);
  let memory: LiarMemory;
  const forgerOf = (body: Parsed) => new Forger(body, adapter, memory);
  const told = (lie: string, body: Parsed) => forgerOf(body).tell(lie).map(adapter.show);

  beforeEach(() => {
    memory = new LiarMemory();
    for (const body of [proposal(2, "0xaa"), vote(2, "0xbb", 0)])
      memory.note(body.type, 0, { ...body, height: 1, hasRound: true }, body);
  });

  for (const [change, signers] of Object.entries({
    "remove-last": [0, 1],
    "repeat-first": [0, 0, 0],
    reverse: [2, 1, 0],
    zero: [],
  }))
    it(`applies ${change} to the votes of a proof`, () => {
      expect(told(`${change}(block.qc.sigs)`, PROPOSAL)[0].block.qc.sigs.map(({ signer }: Parsed) => signer)).to.eql(signers);
    });

  it("reaches each element of a list, an appended one, and the absence of a number", () => {
    const long = packed({ ...VOTE.data, signers: [5, 6, 7, 8] });
    const appended = "append-first(signers)+plus-1000(signers.4)";
    expect(forgerOf(long).changes()).to.include.members(["plus-1(signers.3)", appended, "drop(view)", "append-empty(signers)"]);
    expect(told(appended, long)[0].signers).to.eql([5, 6, 7, 8, 1005]);
    expect(told("drop(view)", long)[0].view).to.equal(null);
  });

  it("moves protobuf's time by years, and counts with a small big integer", () => {
    const body = packed({ ...VOTE.data, time: { Seconds: 1, Nanos: 2 }, stake: "9" });
    expect(told("plus-1(time)", body)[0].time).to.eql({ Seconds: 31_536_001, Nanos: 2 });
    expect(["plus-1", "negative", "zero"].map((verb) => told(`${verb}(stake)`, body)[0].stake)).to.eql(["10", "-1", "0"]);
  });

  it("shifts a round that is a big integer", () => {
    expect(told("shift(1)", packed({ ...VOTE.data, view: "7", lockedView: "3" }))[0]).to.include({ view: "8", lockedView: "3" });
  });

  it("knows which number has wrapped around, and has words for that", () => {
    const forge = (_: Parsed, fields: Parsed) => packed({ ...fields, view: String(BigInt.asUintN(64, BigInt(fields.view))) });
    const forger = new Forger(vote(0, "0xaa"), { ...adapter, forge }, memory);
    forger.tell("shift(-1)");
    expect(wrappingText(forger.wrapped)).to.equal(", so that view wraps around to 18446744073709551615");
    forger.tell("shift(1)");
    expect(wrappingText(forger.wrapped)).to.equal("");
  });

  it("is signed again, unless it is about the signature", () => {
    expect(told("flip(hash)", VOTE)[0].sig).to.eql(signature(LIAR, "0xb7c0"));
    expect(told("flip(hash)+unsigned()", VOTE)[0].sig).to.eql(VOTE.data.sig);
    expect(told("drop(sig)", VOTE)[0].sig).to.equal(null);
  });

  it("can name another sender, but only with the liar's signature", () => {
    expect(told("zero(sig.signer)", VOTE)[0].sig).to.eql({ ...VOTE.data.sig, signer: 0 });
    expect(told("echo(vote/1/2/from-0)", VOTE)).to.eql([vote(2, "0xbb").data]);
  });

  it("copies only from messages that the liars have seen", () => {
    expect(told("copy(block.qc,proposal/1/2/from-0,block.qc)", PROPOSAL)[0].block.qc).to.eql(qcFor("0xaa", 1));
    expect(told("copy(block.qc,proposal/1/3/from-0,block.qc)", PROPOSAL)).to.eql([]);
  });

  for (const lie of [
    "drop(block)",
    "drop(nothing)",
    "constructor(block)",
    "shift(x)",
    "shift(9007199254740991)+invent(8,old-votes)",
    "invent(99999999,own-vote)",
    "(",
    "unsigned()",
  ])
    it(`is not told if it is ${lie}, which doesn't fit or can't be encoded`, () => {
      expect(told(lie, PROPOSAL)).to.eql([]);
    });

  it("is offered for fields at any depth, but not for the adapter's own notes", () => {
    const changes = forgerOf(PROPOSAL).changes();
    expect(changes).to.include.members([
      "twice()",
      "plus-1(block.qc.sigs.1.signer)",
      "copy(block.qc,proposal/1/2/from-0,block.qc)",
    ]);
    expect(changes.join()).not.to.include("type");
  });

  it("extends another block with its true certificate, and then votes for that rival", () => {
    expect(told("support()", VOTE)).to.eql([]);
    const [{ block }] = told("branch(proposal/1/2/from-0)", PROPOSAL);
    expect(block).to.eql({ view: 7, parent: "0xaa", qc: qcFor("0xaa", 1) });
    expect(told("support()", VOTE)).to.eql([vote(7, `0x${hashOf(block)}`).data]);
  });

  it("invents a chain of consecutive views, whose certificates repeat the liar's vote", () => {
    const blocks = told("branch(proposal/1/2/from-0)+invent(3,own-vote-repeated)", PROPOSAL).map(({ block }) => block);
    expect(blocks.map(({ view }) => view)).to.eql([4, 5, 6, 7]);
    for (const [index, { parent, qc }] of blocks.slice(1).entries()) {
      expect(parent).to.equal(`0x${hashOf(blocks[index])}`);
      expect(qc).to.eql({ hash: parent, view: blocks[index].view, sigs: Array(3).fill(signature(LIAR, parent)) });
    }
  });
});
