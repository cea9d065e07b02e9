import type { ClientEffect, ClientInput, ClientMessage, Codec, ReplicaId, SignedOf } from "@bft/core";
import { ClientDriver, type PeerAddress, portsOf } from "@bft/net";
import { expect } from "chai";
import { client, closeAll, HOST, listen, replica, startAll, startOne, ToyKeys } from "./support/cluster.ts";
import { closeRaw, listenAs, type RawPeer } from "./support/raw-peer.ts";
import { type ToyMessage, toyCodec, toySigned } from "./support/toy.ts";
import { until } from "./support/wait.ts";

const keys = new ToyKeys(3, 1);

const heardEffect = (what: string) => ({ kind: "heard", what }) as unknown as ClientEffect;

/** A client of the toy protocol. Sends an echo to all connected replicas and reports what it receives. n = 1000 simulates a bug. */
class ToyClient {
  readonly up = new Map<ReplicaId, number | null>();

  step(input: ClientInput): readonly ClientEffect[] {
    switch (input.kind) {
      case "submit":
        return this.#submit(Number(input.operations[0]));
      case "message": {
        const { message, signer } = input.signed as unknown as SignedOf<ToyMessage>;
        return [heardEffect(`pong ${message.n} by replica ${signer.id}`)];
      }
      case "timer-fired":
        return [heardEffect(`timer ${input.timer}`)];
      case "link":
        if (input.up) this.up.set(input.replica, input.hint);
        else this.up.delete(input.replica);
        return [];
      case "succeed":
        return [];
    }
  }

  #submit(n: number): readonly ClientEffect[] {
    if (n === 1000) throw new Error("a bug");
    const signed = toySigned(portsOf(keys.keyring(client(0))), client(0), { kind: "echo", n });
    return [
      ...[...this.up.keys()].map((to) => ({ kind: "send", to, signed }) as unknown as ClientEffect),
      { kind: "start-timer", timer: "retry", delayMs: 1 },
      { kind: "start-timer", timer: "never", delayMs: 1 },
      { kind: "cancel-timer", timer: "never" },
    ];
  }
}

const open: { close(): void }[] = [];

afterEach(async () => {
  for (const host of open.splice(0)) host.close();
  await closeRaw();
  await closeAll();
});

function start(replicas: readonly PeerAddress[], more: { reasonToDrop?: () => string | null } = {}) {
  const heard: string[] = [];
  const fatal: unknown[] = [];
  const machine = Object.assign(new ToyClient(), more);
  const host = new ClientDriver({
    machine,
    codec: toyCodec as unknown as Codec<ClientMessage>,
    keyring: keys.keyring(client(0)),
    replicas,
    onResult: (effect) => heard.push((effect as unknown as { readonly what: string }).what),
    onFatal: (error) => fatal.push(error),
  });
  open.push(host);
  host.start();
  const submit = (n: number) => host.input({ kind: "submit", operations: [`${n}`] });
  return { host, machine, heard, fatal, submit };
}

const pongs = (heard: readonly string[]) => heard.filter((what) => what.startsWith("pong")).sort();

describe("ClientDriver", () => {
  it("learns the time of each replica, unless that one is down", async () => {
    const [first, second] = await startAll(keys, 2);
    if (first === undefined || second === undefined) throw new Error("two replicas are needed");
    const { host, machine } = start([first.address, second.address]);
    await until("all links", () => machine.up.size === 2);
    const [ahead] = await host.timesAhead(10_000);
    expect(Number(ahead) + performance.now() - Date.now(), "the same clock").to.be.within(-60_000, 60_000);
    await second.host.close();
    await until("the loss", () => machine.up.size === 1);
    expect((await host.timesAhead(10_000))[1]).to.equal(null);
  });

  it("connects to all replicas and exchanges messages with them", async () => {
    const replicas = await startAll(keys, 3);
    replicas.forEach(({ machine }, i) => {
      machine.view = 10 + i;
    });
    const { host, machine, heard, submit } = start(replicas.map(({ address }) => address));
    await until("three links", () => machine.up.size === 3);
    expect([...machine.up].sort()).to.deep.equal([
      [0, 10],
      [1, 11],
      [2, 12],
    ]);
    submit(5);
    await until("three replies and the timer", () => heard.length === 4);
    expect(pongs(heard)).to.deep.equal(["pong 5 by replica 0", "pong 5 by replica 1", "pong 5 by replica 2"]);
    expect(heard).to.include("timer retry");
    expect(host.stats()).to.deep.include({ messagesIn: 3, messagesOut: 3, refused: {}, dropped: {} });
  });

  it("tells the state machine each time a link goes down or comes back up", async () => {
    const first = await startOne(keys);
    const { machine } = start([first.address]);
    await until("the link", () => machine.up.size === 1);
    await first.host.close();
    await until("the loss", () => machine.up.size === 0);
    const again = await listen(keys, 0, { port: first.address.port });
    again.machine.view = 3;
    again.host.start([]);
    await until("the link again", () => machine.up.get(again.id) === 3);
  });

  it("drops a reply that is no longer needed", async () => {
    const { address } = await startOne(keys);
    const { host, machine, heard, submit } = start([address], { reasonToDrop: () => "toy-enough" });
    await until("the link", () => machine.up.size === 1);
    submit(5);
    await until("the drop", () => host.stats().dropped["toy-enough"] === 1);
    expect(pongs(heard)).to.deep.equal([]);
  });

  it("closes its links if the state machine throws an error", async () => {
    const { address } = await startOne(keys);
    const { host, machine, fatal, submit } = start([address]);
    await until("the link", () => machine.up.size === 1);
    submit(1000);
    submit(1);
    expect(fatal.map(String)).to.deep.equal(["Error: a bug"]);
    expect(host.stats().links[0]?.connected).to.equal(false);
  });

  it("disconnects from a replica that sends an oversized reply (frame-too-large)", async () => {
    const port = await listenAs(keys.keyring(replica(0)), (peer) =>
      peer.sendSigned({ ...pong(0), attachment: new Uint8Array(1 << 20) }),
    );
    const { host, heard } = start([{ id: replica(0).id, host: HOST, port }]);
    await until("the refusal", () => host.stats().refused["frame-too-large"] === 1);
    expect(pongs(heard)).to.deep.equal([]);
  });

  const pong = (by: number): SignedOf<ToyMessage> =>
    toySigned(portsOf(keys.keyring(replica(by))), replica(by), { kind: "pong", n: 1 });
  const refusals: readonly (readonly [reason: string, title: string, say: (peer: RawPeer) => void])[] = [
    [
      "signature-invalid",
      "a reply with another replica's signature",
      (peer) => peer.sendSigned({ ...pong(0), signature: pong(1).signature }),
    ],
    ["foreign-sender", "a reply that one replica relays for another", (peer) => peer.sendSigned(pong(1))],
    ["unknown-sender", "a reply from an unknown replica", (peer) => peer.sendSigned({ ...pong(0), signer: replica(7) })],
    ["envelope-truncated", "garbage", (peer) => peer.send(new Uint8Array(5))],
    ["payload-truncated", "a truncated reply", (peer) => peer.sendSigned({ ...pong(0), payload: new Uint8Array(2) })],
  ];
  for (const [reason, title, say] of refusals) {
    it(`rejects ${title} (${reason})`, async () => {
      const port = await listenAs(keys.keyring(replica(0)), (peer) => {
        say(peer);
        peer.sendSigned(pong(0));
      });
      const { host, heard } = start([{ id: replica(0).id, host: HOST, port }]);
      await until("the good reply", () => heard.length === 1);
      expect(host.stats().againstPeers).to.deep.equal({ "replica 0": { [reason]: 1 } });
    });
  }
});
