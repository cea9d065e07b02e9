import { type Input, replicaId, replicaPrincipal } from "@bft/core";
import { expect } from "chai";
import { Routine } from "../../src/replica/routine.ts";

function messageFrom(id: number, byte: number, kind = "status"): Input {
  const via = replicaPrincipal(replicaId(id));
  const payload = Uint8Array.of(byte);
  return {
    kind: "message",
    via,
    signed: { kind, signer: via, message: { kind }, payload, signature: payload, attachment: null },
  };
}

describe("the routine of an idle replica", () => {
  it("has a message only if it repeats the previous one of the same replica", () => {
    const routine = new Routine();
    const inputs = [messageFrom(1, 7), messageFrom(2, 7), messageFrom(1, 7), messageFrom(1, 8)];
    expect(inputs.map((input) => routine.hasInput(input))).to.deep.equal([false, false, true, false]);
  });

  it("has timers, but neither requests nor records", () => {
    const routine = new Routine();
    const inputs = [
      { kind: "timer-fired", timer: "status" },
      messageFrom(1, 7, "request"),
      messageFrom(1, 7, "request"),
    ] as const;
    expect(inputs.map((input) => routine.hasInput(input))).to.deep.equal([true, false, false]);
    expect(routine.hasEffect({ kind: "persist", record: Uint8Array.of(1), sync: true })).to.equal(false);
  });
});
