import { expect } from "chai";
import { promisesProgress, votesNeeded } from "../../src/base/quorum.ts";
import tendermint from "../../src/protocols/one-file/tendermint.ts";
import { ignoredFieldOf } from "../../src/runtime/one-file/fields.ts";
import type { CertificateRule, Protocol } from "../../src/runtime/one-file/interface.ts";
import { protocolOfModule } from "../../src/runtime/one-file/protocol.ts";

const BY_HEADS = { stakes: false, replicas: (f: number) => 5 * f + 1, crashes: (f: number) => f };
const BY_STAKE = { stakes: { liars: 20, crashes: 20 } };

const fileWith = (fields: object) => ({ ...tendermint, ...fields }) as unknown as Protocol;
const protocolWith = (fields: object) => protocolOfModule("./mine.ts", fileWith(fields));
const withVotes = (votes: CertificateRule["votes"]) => ({
  certificates: { ...tendermint.certificates, commit: { ...tendermint.certificates.commit, votes } },
});

describe("a protocol with a budget for crashes", () => {
  it("has a quorum that is left without f liars and c further replicas", () => {
    expect(protocolWith(BY_HEADS).quorums(11, 2)).to.deep.equal({
      replicas: 11,
      faults: 2,
      crashes: 2,
      quorum: 7,
      weakQuorum: 3,
    });
  });

  it("gives c to the votes of its certificates, and 0 if it declares none", () => {
    const sure = withVotes(({ replicas, faults, crashes }) => replicas - faults - crashes);
    const sizeWith = (fields: object) => {
      const { plain, quorums } = protocolWith({ ...fields, ...sure });
      return votesNeeded(plain?.certificates["commit"] ?? {}, quorums(6, 1));
    };
    expect([sizeWith(BY_HEADS), sizeWith(BY_STAKE), sizeWith({})]).to.deep.equal([4, 4, 5]);
  });

  it("promises progress if a crash uses the budget for liars, but not if a liar uses that for crashes", () => {
    const system = protocolWith(BY_HEADS).quorums(6, 1);
    const isPromised = (liars: readonly number[]) => promisesProgress(system, [2, 3, 4, 5], liars);
    expect([isPromised([]), isPromised([0]), isPromised([0, 1])]).to.deep.equal([true, true, false]);
  });

  it("promises no progress to a mere quorum of a larger cluster", () => {
    const system = protocolWith(BY_HEADS).quorums(8, 1);
    expect([system.quorum, promisesProgress(system, [0, 1, 2, 3, 4], [])]).to.deep.equal([5, false]);
  });

  it("lets liars hold less than their percentage, and crashed replicas at most theirs", () => {
    const { faultyStake, quorums, replicasFor } = protocolWith(BY_STAKE);
    const stakes = [30, 20, 20, 15, 15];
    expect(faultyStake?.(stakes)).to.equal(19);
    expect(quorums(5, 19, stakes)).to.include({ crashes: 20, quorum: 60 });
    expect(() => quorums(5, 33, stakes)).to.throw("mean 5 replicas and f = 19");
    expect(faultyStake?.([1e15, 1e15, 1e15 - 5, 1])).to.equal(6e14 - 1);
    expect([replicasFor(1), replicasFor(2), quorums(6, 1).crashes]).to.deep.equal([6, 11, 1]);
  });

  it("refuses stakes with which no replica can lie", () => {
    expect(() => protocolWith(BY_STAKE).quorums(4, 0, [1, 1, 1, 1])).to.throw("no replica can lie");
  });

  for (const [fields, why] of [
    [{ ...BY_HEADS, replicas: undefined }, 'needs "replicas" with n >= 3f+2c+1'],
    [{ ...BY_HEADS, replicas: (f: number) => 5 * f }, "checkpoints need 3f+2c+1 = 6 replicas, not 5"],
    [{ ...BY_HEADS, tolerates: "crashes" }, 'needs tolerates: "lies"'],
    [{ ...BY_HEADS, stakes: true }, "write percentages instead"],
    [{ ...BY_HEADS, crashes: () => 0.5 }, "crashes(1) must return a whole number from 0, not 0.5"],
    [{ ...BY_HEADS, ...withVotes(({ replicas, faults }) => replicas - faults) }, "only 4 are sure to vote"],
    [{ stakes: { liars: 0.2 } }, "stakes.liars must be a whole percentage"],
    [{ stakes: { liars: 20, crashes: 21 } }, "stakes.crashes must be a whole percentage from 0 to 20"],
    [{ stakes: { liars: 20, crash: 20 } }, 'stakes has a field "crash"'],
  ] as const)
    it(`is refused with: ${why}`, () => {
      const onlyCommit = "certificates" in fields && {
        certificates: { ...fields.certificates, polka: fields.certificates.commit },
      };
      expect(() => protocolWith({ ...fields, ...onlyCommit })).to.throw(RangeError, why);
    });

  it("is not what an older module means by other values in these fields", () => {
    const older = { crashes: 1, stakes: { alice: 3 } };
    expect(protocolWith(older).quorums(4, 1)).not.to.have.property("crashes");
    expect(ignoredFieldOf(fileWith({ crashes: 1 }))?.path).to.deep.equal(["crashes"]);
  });
});
