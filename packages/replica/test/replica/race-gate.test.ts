import type { Input } from "@bft/core";
import { expect } from "chai";
import { RaceGate } from "../../src/replica/race-gate.ts";

function gateFor(clients: readonly number[]) {
  const passed: number[] = [];
  const timers = new Set<() => void>();
  function setTimer(fire: () => void) {
    timers.add(fire);
    return () => void timers.delete(fire);
  }
  const gate = new RaceGate({ now: () => 0, setTimer });
  gate.expect(clients);
  function offer(client: number, role = "client"): boolean {
    const input = { kind: "message", signed: { kind: "request", message: { client } }, via: { role } };
    return gate.takes(input as unknown as Input, () => passed.push(client));
  }
  return { gate, passed, timers, offer };
}

describe("a liar that expects a race", () => {
  it("holds the rivals back until each has come from its client, and holds nothing else", () => {
    const { gate, passed, timers, offer } = gateFor([4, 5]);
    expect([offer(4), offer(5, "replica"), offer(6)]).to.deep.equal([true, true, false]);
    expect(passed).to.deep.equal([]);
    offer(5);
    expect(passed).to.deep.equal([4, 5, 5]);
    expect([gate.rivals().length, timers.size, offer(4)]).to.deep.equal([2, 0, false]);
  });

  it("gives up on a rival that doesn't come", () => {
    const { passed, timers, offer } = gateFor([4, 5]);
    offer(4);
    for (const fire of timers) fire();
    expect(passed).to.deep.equal([4]);
  });
});
