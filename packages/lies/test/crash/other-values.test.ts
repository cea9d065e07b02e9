import { type ClientId, makeValue, type Timestamp, type Value } from "@bft/core";
import { expect } from "chai";
import { ANY_ORDER } from "../../../core/test/support/session.ts";
import { otherValues } from "../../src/crash-tolerant/leader.ts";
import { placeOf } from "../../src/crash-tolerant/messages.ts";
import { contextOf } from "../support.ts";
import { configOf } from "./config.ts";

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
  const instead = (values: ReturnType<typeof otherValues>, seq: number, { digest }: Value) =>
    values.insteadOf(placeOf(seq, digest))?.commands.flatMap(({ operations }) => operations) ?? null;

  it("swaps two consecutive commands", () => {
    const values = otherValues(ports);
    const [alice, bob] = [ordered("alice"), ordered("bob")];
    values.note(placeOf(1, alice.digest), alice);
    expect(values.open(), "the next command is still unknown").to.equal(placeOf(1, alice.digest));
    values.note(placeOf(2, bob.digest), bob);
    expect(values.open()).to.equal(null);
    expect([instead(values, 1, alice), instead(values, 2, bob)]).to.deep.equal([["bob"], ["alice"]]);
  });

  it("postpones a command if no other command arrives in time to swap places with it", () => {
    const values = otherValues(ports);
    const [alice, bob] = [ordered("alice"), ordered("bob")];
    values.note(placeOf(1, alice.digest), alice);
    values.giveUp();
    values.note(placeOf(2, bob.digest), bob);
    expect([instead(values, 1, alice), instead(values, 2, bob)]).to.deep.equal([[], ["bob", "alice"]]);
  });

  it("reverses the order of the commands within a batch", () => {
    const values = otherValues(ports);
    const [both, noOp] = [ordered("alice", "bob"), ordered()];
    values.note(placeOf(1, both.digest), both);
    values.note(placeOf(2, noOp.digest), noOp);
    expect([instead(values, 1, both), instead(values, 2, noOp)]).to.deep.equal([["bob", "alice"], null]);
  });
});
