import { type ClientId, makeValue, type SeqNum, type Timestamp, type Value } from "@bft/core";
import { expect } from "chai";
import { ANY_ORDER } from "../../../../core/test/support/session.js";
import { OtherValues } from "../../../src/protocols/crash/lies/leader.js";
import { contextOf } from "../support.js";
import { configOf } from "./config.js";

const { ports } = contextOf(configOf(0));

function ordered(...operations: readonly string[]): Value {
  const commands = operations.map((operation, index) => ({
    client: index as ClientId,
    ...ANY_ORDER,
    timestamp: 1 as Timestamp,
    operations: [operation],
    oldest: 1 as Timestamp,
  }));
  return makeValue(commands, ports);
}

describe("an equivocating leader (Multi-Paxos and Raft)", () => {
  const instead = (values: OtherValues, seq: number, { digest }: Value) =>
    values.insteadOf(seq as SeqNum, digest)?.commands.flatMap(({ operations }) => operations) ?? null;

  it("swaps two consecutive commands", () => {
    const values = new OtherValues(ports);
    const [alice, bob] = [ordered("alice"), ordered("bob")];
    values.note(1, alice);
    expect(values.isOpen(1, alice.digest), "the next command is still unknown").to.equal(true);
    values.note(2, bob);
    expect(values.open).to.equal(null);
    expect([instead(values, 1, alice), instead(values, 2, bob)]).to.deep.equal([["bob"], ["alice"]]);
  });

  it("postpones a command if no other command arrives in time to swap places with it", () => {
    const values = new OtherValues(ports);
    const [alice, bob] = [ordered("alice"), ordered("bob")];
    values.note(1, alice);
    values.giveUp();
    values.note(2, bob);
    expect([instead(values, 1, alice), instead(values, 2, bob)]).to.deep.equal([[], ["bob", "alice"]]);
  });

  it("reverses the order of the commands within a batch", () => {
    const values = new OtherValues(ports);
    const [both, noOp] = [ordered("alice", "bob"), ordered()];
    values.note(1, both);
    values.note(2, noOp);
    expect([instead(values, 1, both), instead(values, 2, noOp)]).to.deep.equal([["bob", "alice"], null]);
  });
});
