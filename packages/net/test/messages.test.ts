import { clientId } from "@bft/core";
import { encodeEnvelopeFrame, encodeFrame, type OutgoingFilter, portsOf } from "@bft/net";
import { expect } from "chai";
import { client, closeAll, listen, replica, startAll, startOne, startPair, ToyKeys } from "./support/cluster.ts";
import { closeRaw, dialProven } from "./support/raw-peer.ts";
import { toyCodec, toySigned, UNREAD } from "./support/toy.ts";
import { turns, until } from "./support/wait.ts";

const keys = new ToyKeys(3, 3);

afterEach(async () => {
  await closeRaw();
  await closeAll();
});

describe("host: incoming messages", () => {
  it("answers the first ping with the revision that a gateway of release 0.14.0 looks for", async () => {
    const { address } = await startOne(keys);
    const { raw } = await dialProven(address, keys.keyring(client(0)));
    raw.send(Uint8Array.of(0xfe));
    expect([...(await raw.take())]).to.deep.equal([0xff, 1]);
  });

  it("passes a client's message to the state machine and returns the reply", async () => {
    const { host, address, machine } = await startOne(keys);
    const peer = await dialProven(address, keys.keyring(client(0)));
    peer.say("ping", 7);
    expect(await peer.hear()).to.equal("pong 7 by replica 0");
    expect(machine.seen).to.deep.equal(["start", "ping 7 by client 0 via client 0"]);
    const { messagesIn, messagesOut, bytesIn, bytesOut, clientsConnected, refused, dropped } = host.stats();
    expect({ messagesIn, messagesOut, clientsConnected, refused, dropped }).to.deep.equal({
      messagesIn: 1,
      messagesOut: 1,
      clientsConnected: 1,
      refused: {},
      dropped: {},
    });
    // In each direction: two handshake frames, an envelope of 80 bytes, and a header of 4 bytes for each of the three frames.
    expect({ bytesIn, bytesOut }).to.deep.equal({ bytesIn: 73 + 65 + 80 + 12, bytesOut: 35 + 73 + 80 + 12 });
  });

  it("accepts messages that a replica relays for clients and other replicas", async () => {
    const { address, machine } = await startOne(keys);
    const peer = await dialProven(address, keys.keyring(replica(1)));
    const byClient = portsOf(keys.keyring(client(2)));
    const byReplica = portsOf(keys.keyring(replica(2)));
    peer.raw.sendSigned(toySigned(byClient, client(2), { kind: "stale", n: 0 }));
    peer.raw.sendSigned(toySigned(byClient, client(2), { kind: "late", n: 1 }));
    peer.raw.sendSigned(toySigned(byReplica, replica(2), { kind: "pong", n: 2 }));
    await until("the last", () => machine.seen.length === 3);
    expect(machine.seen).to.deep.equal(["start", "late 1 by client 2 via replica 1", "pong 2 by replica 2 via replica 1"]);
  });

  it("decodes a payload only if the state machine needs the message", async () => {
    const { host, address } = await startOne(keys);
    const peer = await dialProven(address, keys.keyring(client(0)));
    const garbage = { signer: client(0), signature: new Uint8Array(64), payload: Uint8Array.of(UNREAD), attachment: null };
    peer.raw.socket.write(encodeEnvelopeFrame(garbage));
    await until("the drop", () => host.stats().dropped["toy-unread"] === 1);
    expect(host.stats().refused).to.deep.equal({});
  });

  const ports = portsOf(keys.keyring(client(0)));
  const otherCluster = portsOf(keys.keyring(client(0), new Uint8Array(16).fill(2)));
  const good = toySigned(ports, client(0), { kind: "echo", n: 1 });
  const envelope = { signer: client(0), signature: good.signature, payload: good.payload, attachment: null };
  const resigned = (payload: Uint8Array) => encodeEnvelopeFrame({ ...envelope, payload, signature: ports.sign(payload) });

  /** Frames from client 0. Each must be refused with `reason`, but the connection must stay open. */
  const refusals: readonly (readonly [reason: string, title: string, frame: Uint8Array])[] = [
    ["signature-invalid", "a signature of zeros", encodeEnvelopeFrame({ ...envelope, signature: new Uint8Array(64) })],
    [
      "signature-invalid",
      "a signature for another payload",
      encodeEnvelopeFrame({ ...envelope, payload: toyCodec.encode({ kind: "echo", n: 2 }) }),
    ],
    [
      "signature-invalid",
      "a message signed for another cluster",
      encodeEnvelopeFrame({ ...envelope, signature: otherCluster.sign(good.payload) }),
    ],
    ["unknown-sender", "a message from an unlisted client", encodeEnvelopeFrame({ ...envelope, signer: client(9) })],
    ["unknown-sender", "a message from an unlisted replica", encodeEnvelopeFrame({ ...envelope, signer: replica(9) })],
    ["foreign-sender", "a message in another client's name", encodeEnvelopeFrame({ ...envelope, signer: client(1) })],
    ["foreign-sender", "a message in a replica's name", encodeEnvelopeFrame({ ...envelope, signer: replica(0) })],
    ["envelope-version", "garbage", encodeFrame(new Uint8Array(200).fill(0xab))],
    ["payload-truncated", "a payload that is one byte too short", resigned(good.payload.subarray(1))],
    ["payload-trailing-bytes", "a payload that is one byte too long", resigned(Uint8Array.from([...good.payload, 0]))],
    ["payload-unknown-kind", "a message of an unknown kind", resigned(Uint8Array.of(200, 0, 0, 0, 0))],
  ];
  for (const [reason, title, frame] of refusals) {
    it(`rejects ${title} (${reason})`, async () => {
      const { host, address, machine } = await startOne(keys);
      const peer = await dialProven(address, keys.keyring(client(0)));
      peer.raw.socket.write(frame);
      peer.say("echo", 3);
      expect(await peer.hear()).to.equal("pong 3 by replica 0");
      expect(host.stats().againstPeers).to.deep.equal({ "client 0": { [reason]: 1 } });
      expect(machine.seen).to.deep.equal(["start", "echo 3 by client 0 via client 0"]);
    });
  }

  it("counts dropped messages separately from rejected ones", async () => {
    const { host, address, machine } = await startOne(keys);
    const peer = await dialProven(address, keys.keyring(client(0)));
    const unsigned = { ...peer.signed("stale", 1), signature: new Uint8Array(64) };
    peer.raw.sendSigned(unsigned);
    peer.say("late", 1);
    peer.say("echo", 1);
    await peer.hear();
    const { refused, dropped, againstPeers } = host.stats();
    expect({ refused, dropped }).to.deep.equal({ refused: {}, dropped: { "toy-stale": 1, "toy-late": 1 } });
    expect(againstPeers).to.deep.equal({ "client 0": { "toy-stale": 1, "toy-late": 1 } });
    expect(machine.seen).to.have.length(3);
  });

  it("tells the observer about dropped messages and about effects that a Byzantine behaviour replaces", async () => {
    const steps: string[] = [];
    const dropped: string[] = [];
    const { host, address } = await startOne(keys, {
      observer: {
        onStep: (input, honest) => steps.push(`${input.kind}: ${honest.map(({ kind }) => kind).join()}`),
        onDropped: ({ role, id }, message, reason, signature) =>
          dropped.push(`${message} of ${role} ${id}: ${reason}, ${signature.length} bytes`),
      },
    });
    host.setBehaviour(() => []);
    const peer = await dialProven(address, keys.keyring(client(0)));
    for (const kind of ["stale", "echo"] as const)
      peer.raw.sendSigned({ ...peer.signed(kind, 1), signature: new Uint8Array(64) });
    peer.say("echo", 1);
    await until("the echo", () => steps.length === 2);
    expect(steps).to.deep.equal(["start: ", "message: reply"]);
    expect(dropped).to.deep.equal(["stale of client 0: toy-stale, 64 bytes", "echo of client 0: signature-invalid, 64 bytes"]);
  });

  it("disconnects a peer that keeps sending bad messages (too-many-bad-messages)", async () => {
    const { host, address, machine } = await startOne(keys, { limits: { badMessagesMax: 3 } });
    const peer = await dialProven(address, keys.keyring(client(0)));
    for (let i = 0; i < 5; i++) peer.raw.send(new Uint8Array(3));
    await peer.raw.untilClosed();
    expect(host.stats().refused).to.deep.equal({ "envelope-truncated": 3, "too-many-bad-messages": 1 });
    expect(host.stats().clientsConnected).to.equal(0);
    const again = await dialProven(address, keys.keyring(client(0)));
    again.say("echo", 1);
    expect(await again.hear()).to.equal("pong 1 by replica 0");
    expect(machine.seen).to.have.length(2);
  });

  it("handles no messages before the state machine starts", async () => {
    const made = await listen(keys, 0);
    const peer = await dialProven(made.address, keys.keyring(client(0)));
    peer.say("echo", 1);
    await turns();
    expect(made.machine.seen).to.deep.equal([]);
    made.host.start([]);
    await peer.hear();
    expect(made.machine.seen).to.deep.equal(["start", "echo 1 by client 0 via client 0"]);
  });
});

describe("host: effects", () => {
  it("broadcasts messages to every other replica", async () => {
    const replicas = await startAll(keys, 3);
    const [first, ...others] = replicas;
    if (first === undefined) throw new Error("no replica");
    const peer = await dialProven(first.address, keys.keyring(client(0)));
    peer.say("speak", 5);
    peer.say("relay", 4);
    for (const { machine } of others) await until("both", () => machine.seen.length === 3);
    for (const { machine } of others)
      expect(machine.seen).to.deep.equal(["start", "pong 5 by replica 0 via replica 0", "relay 4 by client 0 via replica 0"]);
    expect(first.machine.seen).to.have.length(3);
  });

  it("drops a reply to a client that is not connected (client-not-connected)", async () => {
    const { host, address } = await startOne(keys);
    const relaying = await dialProven(address, keys.keyring(replica(1)));
    relaying.raw.sendSigned(toySigned(portsOf(keys.keyring(client(2))), client(2), { kind: "ping", n: 1 }));
    await until("the drop", () => host.stats().dropped["client-not-connected"] === 1);
    expect(host.stats().againstPeers).to.deep.equal({ "client 2": { "client-not-connected": 1 } });
    expect(host.stats().refused, "this is not a refusal").to.deep.equal({});
  });

  it("fires a restarted timer after the new delay", async () => {
    const { address, machine } = await startOne(keys);
    const peer = await dialProven(address, keys.keyring(client(0)));
    peer.say("tick", 1);
    await until("the timer", () => machine.seen.length === 3);
    expect(machine.seen.at(-1)).to.equal("timer tick");
  });

  it("lets a filter control the delivery of outgoing frames", async () => {
    let frames = 0;
    let late = (): void => {};
    const filter: OutgoingFilter = (to, _frame, deliver) => {
      expect(to).to.deep.equal(client(0));
      frames++;
      if (frames === 2) late = deliver;
      if (frames === 3) for (let i = 0; i < 2; i++) deliver();
    };
    const { address } = await startOne(keys, { filter });
    const peer = await dialProven(address, keys.keyring(client(0)));
    for (let n = 1; n <= 3; n++) peer.say("echo", n);
    expect([await peer.hear(), await peer.hear()]).to.deep.equal(["pong 3 by replica 0", "pong 3 by replica 0"]);
    late();
    expect(await peer.hear()).to.equal("pong 2 by replica 0");
  });

  it("lets a Byzantine behaviour replace the state machine's effects", async () => {
    const { host, address } = await startOne(keys);
    const peer = await dialProven(address, keys.keyring(client(0)));
    const lie = toySigned(portsOf(keys.keyring(replica(0))), replica(0), { kind: "pong", n: 666 });
    host.setBehaviour((input, honest) => {
      if (input.kind === "message" && input.signed.message.n === 1) return [{ kind: "reply", to: clientId(0), signed: lie }];
      return [...honest];
    });
    peer.say("echo", 1);
    expect(await peer.hear()).to.equal("pong 666 by replica 0");
    peer.say("echo", 2);
    expect(await peer.hear()).to.equal("pong 2 by replica 0");
    host.setBehaviour(null);
    peer.say("echo", 1);
    expect(await peer.hear()).to.equal("pong 1 by replica 0");
    expect(host.stats().liesTold).to.equal(1);
  });

  it("refuses to send a frame that exceeds the maximum size (own-frame-too-large)", async () => {
    const [first, second] = await startPair(keys, { limits: { frameBytesMax: 1_000 } });
    const peer = await dialProven(first.address, keys.keyring(client(0)));
    peer.say("speak", 1_000);
    peer.say("speak", 500);
    await until("the smaller one", () => second.machine.seen.length === 2);
    expect(second.machine.seen[1]).to.equal("pong 500 by replica 0 via replica 0");
    expect(first.host.stats().againstPeers).to.deep.equal({ "replica 0": { "own-frame-too-large": 1 } });
    expect(second.host.stats().refused).to.deep.equal({});
  });

  it("refuses to send to a replica that doesn't exist (no-such-replica)", async () => {
    const { host, address } = await startOne(keys);
    const peer = await dialProven(address, keys.keyring(client(0)));
    const signed = toySigned(portsOf(keys.keyring(replica(0))), replica(0), { kind: "pong", n: 1 });
    host.setBehaviour((_input, honest) => [...honest, { kind: "send", to: replica(8).id, signed }]);
    peer.say("echo", 1);
    await peer.hear();
    expect(host.stats().againstPeers).to.deep.equal({ "replica 8": { "no-such-replica": 1 } });
  });
});
