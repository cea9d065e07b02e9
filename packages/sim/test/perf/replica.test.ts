import { type ClientId, clientPrincipal, type Input, type MessageBase, type ReplicaConfig, type Signed } from "@bft/core";
import { expect } from "chai";
import { COST_PROFILES, Computer, Cores } from "../../src/perf/computer.ts";
import { type Environment, measuredReplica } from "../../src/perf/replica.ts";
import { Scheduler } from "../../src/world/scheduler.ts";

/** A replica with three helpers, whose machine only notes which messages it gets, and when. */
function recordingReplica() {
  const scheduler = new Scheduler();
  const taken: { readonly client: number; readonly number: number; readonly atMs: number }[] = [];
  const machine = {
    reasonToDrop: () => null,
    step(input: Input<MessageBase>) {
      if (input.kind === "message")
        taken.push({ client: input.via.id, number: input.signed.payload[0] as number, atMs: scheduler.now });
      return [];
    },
  };
  const world = {
    protocol: { replica: () => machine },
    scheduler,
    cores: { each: 4 },
    diskMs: 0,
    costs: { ...COST_PROFILES.free, verify: 1_000 },
    isTrusted: true,
  } as unknown as Environment;
  const hardware = { index: 0, region: 0, cores: new Cores(1), msPerByte: 0 };
  const replica = measuredReplica({ self: 0, replicas: 1 } as ReplicaConfig, new Computer(hardware, scheduler), world);
  replica.start();
  const send = (client: number, number: number) => {
    const via = clientPrincipal(client as ClientId);
    replica.take({ kind: "message", signed: { payload: Uint8Array.of(number), attachment: null, signer: via } as Signed, via });
  };
  return { scheduler, replica, taken, send };
}

describe("A simulated replica with several cores", () => {
  it("takes the messages of a peer in order, although another core would check the last one sooner", () => {
    const { scheduler, taken, send } = recordingReplica();
    for (const number of [1, 2, 3]) send(5, number);
    scheduler.at(1, () => send(5, 4));
    scheduler.at(1, () => send(6, 1));
    scheduler.runTo(10);
    expect(taken).to.deep.equal([
      { client: 6, number: 1, atMs: 2 },
      ...[1, 2, 3].map((number) => ({ client: 5, number, atMs: 3 })),
      { client: 5, number: 4, atMs: 4 },
    ]);
  });

  it("forgets messages that are being checked when it crashes", () => {
    const { scheduler, replica, taken, send } = recordingReplica();
    send(5, 1);
    scheduler.runTo(0.5);
    replica.kill();
    replica.start();
    send(5, 2);
    scheduler.runTo(10);
    expect(taken.map(({ number }) => number)).to.deep.equal([2]);
  });
});
