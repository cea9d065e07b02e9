import { expect } from "chai";
import { moduleTexts, untestedText } from "../../src/testing/message-lines.ts";

const never = (error: string, isReserved = false) => ({ succeeded: 0, isReserved, error, failures: 1 });
const times = (succeeded: number) => ({ ...never("an error beside its successes"), succeeded });

describe("the lines about the messages of a Cosmos chain", () => {
  const BANK = { "cosmos.bank.v1beta1.MsgSend": times(9) };
  const VAULT = { "toy.vault.v1.MsgLock": never(""), "toy.vault.v1.MsgUpdateParams": never("wrong authority", true) };
  const GOV = {
    "cosmos.gov.v1.MsgCancel": never("no proposal"),
    "cosmos.gov.v1.MsgUpdateParams": never("wrong authority", true),
  };

  it("count the successes of each kind, and say why the other kinds had none", () => {
    const auction = {
      "toy.auction.v1.MsgBid": times(2),
      "toy.auction.v1.MsgCancel": never("too late"),
      "toy.auction.v1.MsgClose": never("too late"),
      "toy.auction.v1.MsgOpen": times(3),
    };
    expect(moduleTexts({ ...BANK, ...GOV, ...auction, ...VAULT })).to.deep.equal([
      "3 of 9 kinds succeeded; the signer of 2 others is an authority",
      "toy.auction: 2 MsgBid, 3 MsgOpen; never MsgCancel, MsgClose (too late)",
      "toy.vault: never MsgLock (the test ended before its turn), MsgUpdateParams (the signer is an authority)",
      "cosmos.bank: 9 MsgSend",
      "cosmos.gov: never MsgCancel (no proposal), MsgUpdateParams (the signer is an authority)",
    ]);
  });

  it("name a version only if the module has the same kind in two", () => {
    const gov = {
      "cosmos.gov.v1.MsgDeposit": times(1),
      "cosmos.gov.v1.MsgVote": times(2),
      "cosmos.gov.v1beta1.MsgVote": times(3),
    };
    expect(moduleTexts(gov)).to.deep.equal([
      "3 of 3 kinds succeeded",
      "cosmos.gov: 1 MsgDeposit, 2 v1.MsgVote, 3 v1beta1.MsgVote",
    ]);
  });

  it("shorten a long error", () => {
    const [, line] = moduleTexts({ "toy.MsgA": never("wrong ".repeat(100)) });
    expect(line).to.match(/^toy: never MsgA \(wrong .{20,120}\)$/);
  });

  it("list the modules without a success as not tested", () => {
    expect([undefined, BANK, { ...BANK, ...VAULT }, { ...GOV, ...VAULT }].map(untestedText)).to.deep.equal([
      false,
      false,
      "the module toy.vault, in which no message succeeded",
      "the modules toy.vault and cosmos.gov, in which no message succeeded",
    ]);
  });
});
