import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { expect } from "chai";
import { encodeCommit, readCommit, sizeOfProposal } from "../../src/abci/messages.ts";
import { bytesAt, encodeField, fieldsOf, integerAt } from "../../src/abci/protobuf.ts";
import { APP_LIES } from "../../src/lies/catalogue.ts";
import { differenceOfBytes, differenceOfProposals } from "../../src/lies/difference.ts";
import { falsify, type LieVariant } from "../../src/lies/lie.ts";
import { hugeNumber, type Mutation, negativeNumber, omitField, padded, SMALL_MUTATIONS } from "../../src/lies/mutations.ts";
import { spliced } from "../../src/lies/splice.ts";
import { piecesOf } from "../../src/lies/structure.ts";
import { bytesOf, commitAt, injected, lieNamed, SCENE } from "./support.ts";

const COMMIT = commitAt(8);
const PROPOSAL = [injected(COMMIT), ...SCENE.mempool.slice(0, 2)];

/** What each variant makes of the truth with three seeds. The truth comes first. */
function resultsOf<Value>(variants: readonly LieVariant<Value>[], honest: Value, encode: (value: Value) => Buffer) {
  const all: readonly LieVariant<Value>[] = [() => null, ...variants];
  const resultOf = (variant: LieVariant<Value>, seed: number) =>
    encode(variant(honest, new Random(seed), SCENE)?.value ?? honest);
  return all.map((variant) =>
    range(3)
      .map((seed) => resultOf(variant, seed).toString("base64"))
      .join(),
  );
}

describe("the variants of a lie to the application", () => {
  for (const { name, proposal, commit, extension } of APP_LIES)
    it(`of ${name} differ from the truth and from each other, and a seed repeats them`, () => {
      function results() {
        if (proposal) return resultsOf(proposal, PROPOSAL, (txs) => Buffer.concat(txs.map((tx) => encodeField(1, tx))));
        if (commit) return resultsOf(commit, COMMIT, encodeCommit);
        return resultsOf(extension ?? [], Buffer.from("height 9, price 101") as Buffer, (bytes) => bytes);
      }
      const first = results();
      expect(new Set(first).size).to.equal(first.length).and.be.above(2);
      expect(results()).to.deep.equal(first);
    });

  it("give way to the next one if they have nothing to change, and name the seed that has worked", () => {
    const scene = { ...SCENE, mempool: [] };
    const falsehood = falsify(lieNamed("tx-repeat").proposal ?? [], [], (txs) => txs.length > 0, { seed: 0, scene });
    expect(falsehood).to.deep.include({ seed: 1, value: [SCENE.executed] });
  });

  it("leave the application's own transaction alone if they aim at a client's", () => {
    for (const variant of ["tx-mutate", "tx-oversize"].flatMap((name) => lieNamed(name).proposal ?? [])) {
      const txs = variant(PROPOSAL, new Random(1), SCENE)?.value ?? [];
      expect(txs[0]).to.equal(PROPOSAL[0]);
      expect(sizeOfProposal(txs)).to.be.below(2_000_000);
    }
  });

  it("keep exactly two thirds of the power, which is no quorum", () => {
    const commit = { round: 0, votes: COMMIT.votes.slice(0, 3) };
    const votes = lieNamed("commit-minority").commit?.[0]?.(commit, new Random(1), SCENE)?.value.votes;
    expect(votes?.map(({ flag }) => flag)).to.deep.equal(["commit", "commit", "absent"]);
  });
});

describe("a small change of unknown bytes", () => {
  const all = (mutation: Mutation, bytes: Buffer) => range(60).flatMap((seed) => mutation(bytes, new Random(seed))?.value ?? []);
  const texts = (mutation: Mutation, text: string) => all(mutation, Buffer.from(text)).map(String);

  it("finds the amount in a text, and leaves the names alone", () => {
    expect(new Set(texts(negativeNumber, "pay k5 to k7 300"))).to.have.all.keys("pay k5 to k7 -1", "pay k5 to k7 -1000000");
  });

  it("keeps JSON valid, also after a marker and with a number beyond 53 bits", () => {
    expect(texts(hugeNumber, 'tx:{"to":"bob","coins":[{"amount":5}]}')).to.include(
      'tx:{"to":"bob","coins":[{"amount":18446744073709551615}]}',
    );
    expect(texts(omitField, '{"votes":[1,2]}')).to.include.members(["{}", '{"votes":[2]}']);
  });

  it("leaves the other fields of JSON as they were written", () => {
    const tx = (amount: string) => `{ "wei": 2000000000000000000000, "9": [1.50 , {}], "to\\":": "\\u00e4,ä]"${amount} }\n`;
    const all = (mutation: Mutation) => texts(mutation, tx(', "amount":"5"'));
    expect(all(negativeNumber)).to.include(tx(', "amount":"-1"'));
    expect(all(omitField)).to.include.members([tx(""), tx(', "amount":"5"').replace("1.50 , ", "")]);
    for (const piece of piecesOf(Buffer.from(tx(""))))
      for (const changed of [piece.omitted(), piece.repeated(), piece.emptied()]) JSON.parse(String(changed));
  });

  it("pads the body of a transaction of the Cosmos SDK, whose envelope takes no unknown field", () => {
    const body = encodeField(1, encodeField(1, Buffer.from("/cosmos.bank.v1beta1.MsgSend")));
    const tx = Buffer.concat([encodeField(1, body), encodeField(2, Buffer.alloc(9)), encodeField(3, Buffer.alloc(64))]);
    const numbersIn = (message: Buffer) => fieldsOf(message).map(({ number }) => number);
    expect(numbersIn(padded(tx, 5))).to.deep.equal([1, 2, 3]);
    expect(numbersIn(bytesAt(fieldsOf(padded(tx, 5)), 1))).to.deep.equal([1, 1999]);
    expect(numbersIn(padded(encodeField(1, 0n), 5))).to.deep.equal([1, 1999]);
  });

  it("corrects the lengths around a nested field of Protocol Buffers", () => {
    const message = encodeField(1, Buffer.concat([encodeField(1, Buffer.from("bob")), encodeField(2, 5n)]));
    const amounts = all(negativeNumber, message).map((each) => integerAt(fieldsOf(bytesAt(fieldsOf(each), 1)), 2));
    expect(new Set(amounts)).to.have.all.keys(-1n, -1_000_000n);
  });

  it("never throws, whatever the bytes are", () => {
    const random = new Random(1);
    const samples = range(300).map((size) => Buffer.from(range(size % 40).map(() => random.below(size % 2 ? 256 : 40))));
    for (const bytes of [...samples, ...bytesOf("[", "{}", "-", "ä=1", "[[[[[[[[[[1]]]]]]]]]]")])
      for (const mutation of SMALL_MUTATIONS) expect(() => mutation(bytes, random), bytes.toString("hex")).not.to.throw();
  });
});

describe("a false commit in a proposal", () => {
  const lie = { round: 0, votes: COMMIT.votes.slice(0, 1) };
  const FORMS: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
    "after a marker": (bytes) => Buffer.concat([Buffer.from("\0v"), bytes]),
    "in a field of a larger message": (bytes) => encodeField(2, Buffer.concat([encodeField(1, 7n), encodeField(3, bytes)])),
    "as base64 in JSON": (bytes) => Buffer.from(JSON.stringify({ commit: bytes.toString("base64") })),
  };

  for (const [name, form] of Object.entries(FORMS))
    it(`replaces the true one ${name}`, () => {
      expect(spliced([form(encodeCommit(COMMIT))], COMMIT, lie)).to.deep.equal([form(encodeCommit(lie))]);
    });

  it("replaces the true one in Go's JSON", () => {
    const vote = {
      address: "0102",
      power: 3n,
      extension: Buffer.from("a"),
      signature: Buffer.from("b"),
      flag: "commit",
    } as const;
    const json =
      '{"validator":{"address":"AQI=","power":3},"vote_extension":"YQ==","extension_signature":"Yg==","block_id_flag":2}';
    const result = spliced(bytesOf(`{"votes":[${json}]}`), { round: 0, votes: [vote] }, { round: 0, votes: [vote, vote] });
    expect(result?.map(String)).to.deep.equal([`{"votes":[${json},${json}]}`]);
  });

  it("has no place in a proposal without the true one", () => {
    expect(spliced(SCENE.mempool, COMMIT, lie)).to.equal(null);
  });

  it("is read as it was written", () => {
    expect(readCommit(encodeCommit(COMMIT))).to.deep.equal(COMMIT);
  });
});

describe("the changed bytes of a lie", () => {
  it("are shown where they begin to differ", () => {
    const long = Buffer.alloc(100, 1);
    expect(differenceOfBytes(long, Buffer.from(long).fill(2, 98))).to.equal("…01010101 (100 bytes) became …01010202 (100 bytes)");
    expect(differenceOfProposals(bytesOf("a", "b=1"), bytesOf("a", "b=0"))).to.equal('transaction 2 of 2: "b=1" became "b=0"');
    expect(differenceOfProposals(bytesOf("a", "b"), bytesOf("b"))).to.equal('1 transaction instead of 2, without "a"');
    expect(differenceOfProposals(bytesOf("a"), bytesOf("a", "\u001b[2J"))).to.equal("transaction 2 of 2 is 1b5b324a");
  });
});
