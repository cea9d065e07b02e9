import type { ClientEffect, ClientInput, ClientMessage, Codec } from "@bft/core";
import { askWhetherNew, ClientDriver, dialAsOperator, encodeEnvelopeFrame, type Keyring, OPERATOR, portsOf } from "@bft/net";
import { expect } from "chai";
import { client, closeAll, replica, startOne, ToyKeys } from "./support/cluster.ts";
import { toyCodec, toySigned } from "./support/toy.ts";
import { until } from "./support/wait.ts";

const keys = new ToyKeys(2, 1);
/** The id of the cluster that has ended. */
const OLD = new Uint8Array(16).fill(2);

function endedWith(keyring: Keyring, n: number) {
  return [{ keyring, answer: encodeEnvelopeFrame(toySigned(portsOf(keyring), replica(0), { kind: "pong", n })) }];
}

describe("a cluster that has ended", () => {
  afterEach(closeAll);

  it("answers its clients with how it continues, and ignores what they ask", async () => {
    const { machine, address } = await startOne(keys, { ended: endedWith(keys.keyring(replica(0), OLD), 7) });
    const heard: unknown[] = [];
    const asking = new ClientDriver({
      machine: {
        step(input: ClientInput): readonly ClientEffect[] {
          if (input.kind === "message") heard.push(input.signed.message);
          if (input.kind !== "link" || !input.up) return [];
          const signed = toySigned(portsOf(keys.keyring(client(0), OLD)), client(0), { kind: "echo", n: 1 });
          return [{ kind: "send", to: input.replica, signed: signed as never }];
        },
      },
      codec: toyCodec as unknown as Codec<ClientMessage>,
      keyring: keys.keyring(client(0), OLD),
      replicas: [address],
      onResult: () => undefined,
      onFatal: (error) => heard.push(error),
    });
    asking.start();
    await until("the answer", () => heard.length > 0);
    await asking.close();
    expect(heard).to.deep.equal([{ kind: "pong", n: 7 }]);
    expect(machine.seen).to.deep.equal(["start"]);
  });

  it("tells a replica without records that it is not new", async () => {
    const { address } = await startOne(keys, { ended: endedWith(keys.keyring(replica(0), OLD), 7) });
    const keyring = keys.keyring(replica(1), OLD);
    expect(await askWhetherNew({ keyring, encryption: "none", replica: address, timeoutMs: 60_000 })).to.equal(1);
  });

  it("tells the operator that it belongs to another cluster now", async () => {
    const { address } = await startOne(keys, { ended: endedWith(keys.keyring(replica(0), OLD), 7), onOperator: () => undefined });
    const answer = await dialAsOperator({
      keyring: keys.keyring(OPERATOR, OLD),
      encryption: "none",
      replica: address,
      timeoutMs: 60_000,
    });
    expect(answer).to.equal("told-handshake-cluster");
  });

  it("refuses a client of a cluster that it does not know (handshake-cluster)", async () => {
    const { host, address } = await startOne(keys, { ended: endedWith(keys.keyring(replica(0), OLD), 7) });
    const stranger = new ClientDriver({
      machine: { step: () => [] },
      codec: toyCodec as unknown as Codec<ClientMessage>,
      keyring: keys.keyring(client(0), new Uint8Array(16).fill(3)),
      replicas: [address],
      onResult: () => undefined,
      onFatal: () => undefined,
    });
    stranger.start();
    await until("the refusal", () => (host.stats().refused["handshake-cluster"] ?? 0) > 0);
    await stranger.close();
  });
});
