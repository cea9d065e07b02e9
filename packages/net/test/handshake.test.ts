import { fromHex } from "@bft/core";
import { OPERATOR } from "@bft/net";
import { expect } from "chai";
import { client, closeAll, HOST, listen, replica, startOne, ToyKeys, type ToyReplica } from "./support/cluster.ts";
import { ManualClock } from "./support/manual-clock.ts";
import {
  acceptRaw,
  closeRaw,
  dialProven,
  dialRaw,
  type HelloFields,
  hello,
  helloFields,
  listenRaw,
  proof,
  type RawPeer,
  welcome,
} from "./support/raw-peer.ts";
import { turns, until } from "./support/wait.ts";

const keys = new ToyKeys(2, 2);
const client0 = keys.keyring(client(0));

afterEach(async () => {
  await closeRaw();
  await closeAll();
});

describe("handshake: the acceptor", () => {
  it("accepts a listed client and tells it the current view", async () => {
    const { address, machine } = await startOne(keys);
    machine.view = 0x01020304;
    const peer = await dialRaw(address);
    const sent = hello(helloFields(client0, 0));
    peer.send(sent);
    const challenge = await peer.take();
    peer.send(proof(client0, sent, challenge));
    expect(await peer.take()).to.deep.equal(new Uint8Array(welcome(keys.keyring(replica(0)), sent, challenge, 0x01020304)));
  });

  /** Invalid handshakes. Each must be refused with `code` and counted against an unauthenticated peer. */
  const refusals: readonly (readonly [code: string, title: string, act: (peer: RawPeer) => Promise<void> | void])[] = [
    ["handshake-malformed", "a message before the handshake", (peer) => peer.send(new Uint8Array(80))],
    ["handshake-malformed", "an empty frame", (peer) => peer.send(new Uint8Array(0))],
    [
      "handshake-malformed",
      "a hello that is one byte too short",
      (peer) => peer.send(hello(helloFields(client0, 0)).subarray(0, -1)),
    ],
    ["handshake-malformed", "an unknown role", sendHello({ role: 3 })],
    [
      "handshake-unknown-sender",
      "an operator, if the replica runs on the operator's own machine",
      async (peer) => {
        const keyring = keys.keyring(OPERATOR);
        const sent = hello(helloFields(keyring, 0));
        peer.send(sent);
        peer.send(proof(keyring, sent, await peer.take()));
      },
    ],
    ["handshake-execution", "a replica that executes operations differently", sendHello({ role: 0, id: 1, execution: 1 })],
    ["handshake-malformed", "a second hello instead of the proof", helloThen(() => hello(helloFields(client0, 0)))],
    [
      "handshake-malformed",
      "a proof that is one byte too short",
      helloThen((sent, challenge) => proof(client0, sent, challenge).subarray(0, -1)),
    ],
    ["handshake-version", "a release that has another handshake", sendHello({ format: 2 })],
    ["handshake-version", "a release that no longer speaks our version", sendHello({ versions: [7, 9] })],
    ["handshake-version", "release 0.13.0, which lacks operations that clients send", sendHello({ versions: [3, 5] })],
    ["handshake-cluster", "a dialler from another cluster", sendHello({ clusterId: new Uint8Array(16).fill(2) })],
    ["handshake-unknown-sender", "an unlisted client", sendHello({ id: 2 })],
    ["handshake-unknown-sender", "an unlisted replica", sendHello({ role: 0, id: 7 })],
    ["handshake-own-name", "a dialler that uses the replica's own name", sendHello({ role: 0, id: 0 })],
    ["handshake-wrong-acceptor", "a connection meant for another replica", sendHello({ acceptor: 1 })],
    [
      "handshake-signature",
      "a listed client with an unlisted key",
      helloThen((sent, challenge) => proof(keys.strangerKeyring(client(0)), sent, challenge)),
    ],
    [
      "handshake-signature",
      "a proof signed with another client's key",
      helloThen((sent, challenge) => proof(keys.keyring(client(1)), sent, challenge)),
    ],
    [
      "handshake-signature",
      "a client that has only the key of a replica",
      helloThen((sent, challenge) => proof(keys.keyring(replica(1)), sent, challenge)),
    ],
    [
      "handshake-signature",
      "an operator that has only the key of a replica",
      async (peer) => {
        const sent = hello(helloFields(keys.keyring(OPERATOR), 0));
        peer.send(sent);
        peer.send(proof(keys.keyring(replica(1)), sent, await peer.take()));
      },
    ],
    ["handshake-signature", "a proof for another nonce", helloThen((sent) => proof(client0, sent, new Uint8Array(34)))],
    [
      "handshake-signature",
      "a proof for another hello",
      helloThen((_, challenge) => proof(client0, hello(helloFields(client0, 1)), challenge)),
    ],
    [
      "handshake-signature",
      "a proof signed in the acceptor's role",
      helloThen((sent, challenge) => proof(client0, sent, challenge, 1)),
    ],
    [
      "handshake-signature",
      "a proof signed for another cluster",
      helloThen((sent, challenge) => proof(otherCluster(), sent, challenge)),
    ],
    ["frame-too-large", "a hello of one megabyte", (peer) => void peer.socket.write(fromHex("00100000"))],
  ];

  function sendHello(wrong: Partial<HelloFields>) {
    return (peer: RawPeer) => peer.send(hello({ ...helloFields(client0, 0), ...wrong }));
  }

  /** Sends an honest hello, then the frame that `second` makes from this hello and the challenge. */
  function helloThen(second: (sent: Uint8Array, challenge: Uint8Array) => Uint8Array) {
    return async (peer: RawPeer) => {
      const sent = hello(helloFields(client0, 0));
      peer.send(sent);
      const challenge = await peer.take();
      peer.send(second(sent, challenge));
    };
  }

  function otherCluster() {
    return keys.keyring(client(0), new Uint8Array(16).fill(2));
  }

  for (const [code, title, act] of refusals) {
    it(`rejects ${title} (${code})`, async () => {
      const { host, address } = await startOne(keys);
      const peer = await dialRaw(address);
      await act(peer);
      await peer.untilClosed();
      expect(host.stats().againstPeers).to.deep.equal({ unauthenticated: { [code]: 1 } });
      const honest = await dialProven(address, client0);
      honest.say("echo", 5);
      expect(await honest.hear()).to.equal("pong 5 by replica 0");
    });
  }

  it("disconnects a silent peer after the deadline (handshake-timeout)", async () => {
    const clock = new ManualClock();
    const { host, address } = await startOne(keys, { clock, limits: { handshakeTimeoutMs: 700 } });
    const peer = await dialRaw(address);
    await until("the deadline to be set", () => clock.running === 1);
    clock.advance(699);
    expect(peer.closed).to.equal(false);
    clock.advance(1);
    await peer.untilClosed();
    expect(host.stats().refused).to.deep.equal({ "handshake-timeout": 1 });
    expect(clock.running).to.equal(0);
  });
});

describe("handshake: the dialler", () => {
  /** Starts replica 1, whose only link leads to a fake replica 0. */
  async function dialler(onPeer: (peer: RawPeer) => void, clock?: ManualClock): Promise<ToyReplica> {
    const port = await listenRaw(onPeer);
    const made = await listen(keys, 1, clock === undefined ? {} : { clock });
    made.host.start([{ id: replica(0).id, host: HOST, port }]);
    return made;
  }

  const replica0 = keys.keyring(replica(0));

  /** A fake acceptor that sends a challenge and then the welcome that `welcomed` returns. */
  function acceptor(welcomed: Parameters<typeof acceptRaw>[1]) {
    return (peer: RawPeer) => acceptRaw(peer, welcomed);
  }

  it("accepts the replica that it dialled", async () => {
    const { host } = await dialler(acceptor((sent, challenge) => welcome(replica0, sent, challenge, 3)));
    await until("the link to be up", () => host.stats().links[0]?.connected === true);
    expect(host.stats().refused).to.deep.equal({});
  });

  const refusals: readonly (readonly [code: string, title: string, onPeer: (peer: RawPeer) => void])[] = [
    [
      "handshake-malformed",
      "a welcome instead of a challenge",
      (peer) => peer.send(welcome(replica0, new Uint8Array(0), new Uint8Array(32), 0)),
    ],
    ["handshake-malformed", "a copy of its own hello", async (peer) => peer.send(await peer.take())],
    [
      "handshake-malformed",
      "a welcome that is one byte too short",
      acceptor((sent, challenge) => welcome(replica0, sent, challenge, 0).subarray(0, -1)),
    ],
    [
      "handshake-signature",
      "a welcome signed with another replica's key",
      acceptor((sent, challenge) => welcome(keys.keyring(replica(1)), sent, challenge, 0)),
    ],
    ["handshake-signature", "a welcome for another nonce", acceptor((sent) => welcome(replica0, sent, new Uint8Array(34), 0))],
    [
      "handshake-signature",
      "a welcome signed in the dialler's role",
      acceptor((sent, challenge) => welcome(replica0, sent, challenge, 0, 0)),
    ],
    [
      "handshake-signature",
      "a welcome with a forged view",
      acceptor((sent, challenge) => changedHint(welcome(replica0, sent, challenge, 0))),
    ],
    ["frame-too-large", "a challenge of one megabyte", (peer) => void peer.socket.write(fromHex("00100000"))],
  ];

  function changedHint(body: Uint8Array): Uint8Array {
    body[8] = 1;
    return body;
  }

  for (const [code, title, onPeer] of refusals) {
    it(`rejects ${title} (${code})`, async () => {
      const { host } = await dialler(onPeer);
      await until("the refusal", () => (host.stats().refused[code] ?? 0) > 0);
      expect(host.stats().links[0]?.connected).to.equal(false);
      expect(Object.keys(host.stats().againstPeers)).to.deep.equal(["replica 0"]);
    });
  }

  it("gives up on a silent acceptor after the deadline (handshake-timeout)", async () => {
    const clock = new ManualClock();
    let dialled = 0;
    const { host } = await dialler(() => dialled++, clock);
    await until("the connection", () => dialled === 1);
    clock.advance(2_000);
    expect(host.stats().refused).to.deep.equal({ "handshake-timeout": 1 });
  });

  it("sends no queued frames before the handshake is complete", async () => {
    const peers: RawPeer[] = [];
    const made = await dialler(async (peer) => {
      await peer.take();
      peer.send(Buffer.concat([Uint8Array.of(2, 6), new Uint8Array(33)]));
      await peer.take();
      peers.push(peer);
    });
    await until("the proof", () => peers.length === 1);
    const honest = await dialProven(made.address, client0);
    for (let i = 0; i < 10; i++) honest.say("relay", i);
    await until("the queue", () => made.machine.seen.length === 11 && (made.host.stats().links[0]?.queuedBytes ?? 0) === 10 * 84);
    await turns();
    expect(peers[0]?.frames.map(({ length }) => length)).to.deep.equal([73, 65]);
  });
});
