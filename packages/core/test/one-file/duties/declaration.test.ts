import { enoughForProgress, thresholdsOf } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import twoPaths from "../../../src/protocols/one-file/two-paths.ts";
import { ignoredFieldOf } from "../../../src/runtime/one-file/fields.ts";
import { load } from "../../support/duties.ts";

const ballot = { seq: "number", view: "number", digest: "digest" };
const same = ["seq", "view", "digest"];
const qc = { of: "vote", same };
const table = { messages: { vote: ballot }, certificates: { qc }, decides: ["qc"] };
const block = { ...ballot, id: "digest", parent: "digest | null", batch: "batch" };
const chained = {
  ...table,
  messages: { vote: { ...ballot, id: "digest" }, block },
  certificates: { qc: { ...qc, same: [...same, "id"] } },
};

describe("A table that leaves duties to bft is refused with one sentence", () => {
  const cases: Record<string, object> = {
    'decides names the unknown certificate "gc"; did you mean "qc"?': { decides: ["gc"] },
    'decides must be a list: decides: ["qc"]': { decides: "qc" },
    'vote has an option, so its fields go into "signed"': { messages: { vote: { ...ballot, counts: "each" } } },
    '"qc" decides with 2 votes': { certificates: { qc: { ...qc, fewer: 1 } } },
    'the votes of "qc" are no whole number': { certificates: { qc: { ...qc, votes: () => 2.5 } } },
    'a file with "chain" needs "decides"': { ...chained, decides: undefined, chain: { of: "block", header: [] } },
    'it needs no "attached"': {
      ...chained,
      messages: { ...chained.messages, block: { signed: block, attached: { qc: "qc" } } },
      chain: { of: "block", header: [] },
    },
    "decides needs a certificate": { decides: [] },
    "each item of decides must look like": { decides: [7] },
    'the certificate "qc" decides, so its "same" needs "digest"': { certificates: { qc: { ...qc, same: ["seq", "view"] } } },
    '"ancestor" and "when" are about blocks': { decides: [{ by: "qc", ancestor: 1 }] },
    'decides has the unknown field "ancestors"': { decides: [{ by: "qc", ancestors: 1 }] },
    'bft sends "decided" itself': { messages: { vote: ballot, decided: ballot } },
    '"qc" decides with 2 votes, but two such groups need not share a correct replica; it needs 3 votes': {
      certificates: { qc: { ...qc, votes: () => 2 } },
    },
    'only 3 are sure to vote, but a decision needs 4 votes for "qc"': {
      certificates: { qc: { ...qc, votes: () => 4 } },
    },
    'liars alone can form "tip"': { certificates: { qc, tip: { ...qc, votes: () => 1, keep: true } } },
    'its "same" needs "seq" or "view"': { certificates: { qc, any: { ...qc, same: ["digest"], forward: true } } },
    "don't work with a window": { window: true },
    'has the unknown option "resends"; did you mean "resend"?': { messages: { vote: { signed: ballot, resends: 2 } } },
    "vote.resend must be a number of views from 1": { messages: { vote: { signed: ballot, resend: 0 } } },
    'vote.counts has the unknown value "last"': { messages: { vote: { signed: ballot, counts: "last" } } },
    "vote.view is both signed and attached": { messages: { vote: { signed: ballot, attached: { view: "number" } } } },
    'the header of a chain needs "parent"': { ...chained, chain: { of: "block", header: ["seq", "digest"] } },
    'vote is a block of a chain, so it needs the field parent: "digest | null"': {
      ...chained,
      chain: { of: "vote", header: [] },
    },
  };
  for (const [sentence, change] of Object.entries(cases))
    it(sentence, () => expect(() => load({ ...table, ...change })).to.throw(RangeError, sentence));

  it("but a cluster's copy of a module can use the new names for something else", () => {
    const earlier = { ...table, decides: "at once", chain: [1], chains: 2, start: () => ({ advance() {} }) };
    expect(protocolNamed(load(earlier)).plain?.table?.size).to.equal(1);
    expect(ignoredFieldOf(earlier as never)?.path).to.deep.equal(["chains"]);
  });
});

describe("A protocol with n = 3f+2p+1 replicas", () => {
  const plain = Object.entries(twoPaths.certificates).map(([name, { of, same, votes }]) => [name, { of, same, votes }]);
  const undeclared = {
    ...twoPaths,
    decides: undefined,
    messages: { ...twoPaths.messages, vote: twoPaths.messages.final },
    certificates: Object.fromEntries(plain),
  };
  const thresholds = (module: object, faults: number) => {
    const protocol = protocolNamed(load(module));
    return thresholdsOf(protocol.plain?.module ?? {}, protocol.quorums(protocol.replicasFor(faults), faults));
  };

  it("is judged by the certificates that it says decide", () => {
    const decide = { first: 5, second: 4 };
    expect(thresholds(twoPaths, 1)).to.deep.equal({ decide, execute: decide, agree: 4, isUncertain: false });
  });

  it("promises progress only with n-f replicas, although its quorum is smaller", () => {
    const system = protocolNamed(load(twoPaths)).quorums(6, 1);
    expect([system.quorum, enoughForProgress(system)]).to.deep.equal([4, 5]);
  });

  it("without decides, loads with p < f, and is judged only by the least that it might mean", () => {
    expect(thresholds(undeclared, 1)).to.deep.include({ execute: { first: 5, second: 4 }, agree: 3, isUncertain: true });
    expect(thresholds(undeclared, 2)).to.deep.include({ execute: { first: 8, second: 6 }, agree: 4, isUncertain: true });
  });

  it("without decides, is still refused if a small certificate has no quorum of the same votes beside it", () => {
    const { slow: _, ...certificates } = undeclared.certificates;
    const { slow: __, ...propose } = twoPaths.messages.propose;
    const broken = { ...undeclared, certificates, messages: { ...undeclared.messages, propose } };
    expect(() => load(broken)).to.throw(
      'the 4 votes of "fast" and the 6 of the largest certificate need not share a correct replica',
    );
  });
});
