import { range } from "@bft/core";
import { systemClock } from "@bft/net";
import { expect } from "chai";
import * as fc from "fast-check";
import { SEEDS } from "../../../test/support/profile.ts";
import { client, closeAll, replica, startOne, ToyKeys } from "./support/cluster.ts";
import { ManualClock } from "./support/manual-clock.ts";
import { closeRaw, dialAsCopy, dialProven, dialRaw, hello, helloFields, proof, type RawPeer } from "./support/raw-peer.ts";
import { turns, until } from "./support/wait.ts";

const keys = new ToyKeys(2, 3);

afterEach(async () => {
  await closeRaw();
  await closeAll();
});

describe("host: resource limits", () => {
  it("accepts larger frames from replicas than from clients (frame-too-large)", async () => {
    const { host, address, machine } = await startOne(keys, { limits: { clientFrameBytesMax: 500, frameBytesMax: 5_000 } });
    const [asClient, asReplica] = [
      await dialProven(address, keys.keyring(client(0))),
      await dialProven(address, keys.keyring(replica(1))),
    ];
    asReplica.raw.sendSigned({ ...asReplica.signed("pong", 1), attachment: new Uint8Array(4_000) });
    await until("the replica's message", () => machine.seen.length === 2);
    asClient.raw.sendSigned({ ...asClient.signed("echo", 1), attachment: new Uint8Array(4_000) });
    await asClient.raw.untilClosed();
    expect(host.stats().againstPeers).to.deep.equal({ "client 0": { "frame-too-large": 1 } });
    asReplica.raw.sendSigned({ ...asReplica.signed("pong", 2), attachment: new Uint8Array(5_000) });
    await asReplica.raw.untilClosed();
    expect(host.stats().againstPeers).to.deep.equal({
      "client 0": { "frame-too-large": 1 },
      "replica 1": { "frame-too-large": 1 },
    });
    expect(machine.seen).to.have.length(2);
  });

  it("closes a client's old connection when the client reconnects (connection-replaced)", async () => {
    const { host, address } = await startOne(keys);
    const older = await dialProven(address, keys.keyring(client(0)));
    const newer = await dialProven(address, keys.keyring(client(0)));
    await older.raw.untilClosed();
    expect(host.stats()).to.deep.include({ clientsConnected: 1, refused: { "connection-replaced": 1 } });
    newer.say("echo", 1);
    expect(await newer.hear()).to.equal("pong 1 by replica 0");
  });

  it("refuses a second program with the same client identity while the first one is there (client-in-use)", async () => {
    const clock = new ManualClock();
    const { host, address } = await startOne(keys, { clock });
    const keyring = keys.keyring(client(0));
    const first = await dialProven(address, keyring);
    clock.advance(1_000);
    const second = await dialAsCopy(address, keyring);
    // The replica asks the first program whether it is still there.
    expect(await first.raw.take()).to.deep.equal(Uint8Array.of(0xfe));
    first.raw.send(Uint8Array.of(0xff));
    expect(await second.take()).to.deep.equal(Uint8Array.of(5, 4));
    await second.untilClosed();
    first.say("echo", 1);
    expect(await first.hear()).to.equal("pong 1 by replica 0");
    expect(host.stats().refused).to.deep.equal({ "client-in-use": 1 });
  });

  it("lets a program take over the client identity of one that has gone silent", async () => {
    const clock = new ManualClock();
    const { address } = await startOne(keys, { clock });
    const keyring = keys.keyring(client(0));
    const first = await dialProven(address, keyring);
    clock.advance(1_000);
    const second = await dialAsCopy(address, keyring);
    await first.raw.take();
    clock.advance(1_000);
    expect((await second.take())[0]).to.equal(4);
    await first.raw.untilClosed();
  });

  it("refuses a replica while another process with its key answers, and lets it in after that (replica-in-use)", async () => {
    const clock = new ManualClock();
    const { host, address } = await startOne(keys, { clock });
    const keyring = keys.keyring(replica(1));
    const first = await dialProven(address, keyring);
    const again = async () => {
      const copy = await dialAsCopy(address, keyring);
      expect(await first.raw.take()).to.deep.equal(Uint8Array.of(0xfe));
      return copy;
    };
    const refused = await again();
    first.raw.send(Uint8Array.of(0xff));
    expect(await refused.take()).to.deep.equal(Uint8Array.of(5, 5));
    expect(host.stats().refused).to.deep.equal({ "replica-in-use": 1 });
    const accepted = await again();
    clock.advance(1_000);
    expect((await accepted.take())[0]).to.equal(4);
    await first.raw.untilClosed();
  });

  it("if too many connections are unauthenticated, closes the oldest of them (pending-connections-full)", async () => {
    const { host, address } = await startOne(keys, { limits: { pendingConnectionsMax: 4 } });
    const idle: RawPeer[] = [];
    for (let i = 0; i < 6; i++) idle.push(await dialRaw(address));
    await until("two to be closed", () => idle.filter(({ closed }) => closed).length === 2);
    expect(idle.map(({ closed }) => closed)).to.deep.equal([true, true, false, false, false, false]);
    const honest = await dialProven(address, keys.keyring(client(0)));
    honest.say("echo", 1);
    expect(await honest.hear()).to.equal("pong 1 by replica 0");
    expect(host.stats().refused).to.deep.equal({ "pending-connections-full": 3 });
  });

  it("lets all clients of a large cluster connect at once", async () => {
    const many = new ToyKeys(2, 100);
    const { host, address } = await startOne(many, { clock: new ManualClock() });
    const challenged = async (id: number) => {
      const [peer, keyring] = [await dialRaw(address), many.keyring(client(id))];
      const sent = hello(helloFields(keyring, address.id));
      peer.send(sent);
      const answer = proof(keyring, sent, await peer.take());
      return () => peer.send(answer);
    };
    for (const prove of await Promise.all(range(100).map(challenged))) prove();
    await until("all are connected", () => host.stats().clientsConnected === 100);
    expect(host.stats().refused).to.deep.equal({});
  });

  it("delays only the client that exceeds its rate limit (client-rate)", async () => {
    const clock = new ManualClock();
    const limits = { clientMessagesPerSecond: 10, clientMessagesBurst: 5 };
    const { host, address, machine } = await startOne(keys, { clock, limits });
    const fast = await dialProven(address, keys.keyring(client(0)));
    const slow = await dialProven(address, keys.keyring(client(1)));
    for (let n = 1; n <= 12; n++) fast.say("echo", n);
    await until("the burst", () => machine.seen.length === 6);
    await turns();
    expect(machine.seen).to.have.length(6);
    slow.say("echo", 99);
    expect(await slow.hear()).to.equal("pong 99 by replica 0");
    for (let n = 6; n <= 12; n++) {
      clock.advance(100);
      await until(`message ${n}`, () => machine.seen.at(-1) === `echo ${n} by client 0 via client 0`);
    }
    expect(host.stats().againstPeers).to.have.all.keys("client 0");
    expect(host.stats().refused["client-rate"]).to.be.at.least(1);
    for (let n = 1; n <= 12; n++) expect(await fast.hear()).to.equal(`pong ${n} by replica 0`);
  });

  it("does not apply the clients' rate limit to replicas", async () => {
    const { address, machine } = await startOne(keys, { clock: new ManualClock(), limits: { clientMessagesBurst: 1 } });
    const peer = await dialProven(address, keys.keyring(replica(1)));
    for (let n = 0; n < 50; n++) peer.say("pong", n);
    await until("all", () => machine.seen.length === 51);
  });

  it("delays a replica that exceeds its rate limit (replica-rate)", async () => {
    const clock = new ManualClock();
    const limits = { replicaBytesPerSecond: 10_000, replicaBytesBurst: 2_000 };
    const { host, address, machine } = await startOne(keys, { clock, limits });
    const peer = await dialProven(address, keys.keyring(replica(1)));
    const large = { ...peer.signed("pong", 1), attachment: new Uint8Array(1_500) };
    for (let n = 0; n < 3; n++) peer.raw.sendSigned(large);
    await until("the burst", () => machine.seen.length === 2);
    await turns();
    expect(machine.seen).to.have.length(2);
    for (const count of [3, 4]) {
      clock.advance(200);
      await until("the next message", () => machine.seen.length === count);
    }
    expect(host.stats().refused["replica-rate"]).to.be.at.least(1);
  });

  it("disconnects only the client that doesn't read its replies (client-not-reading)", async () => {
    const { host, address, machine } = await startOne(keys, { limits: { clientQueueBytesMax: 2 << 20 } });
    const deaf = await dialProven(address, keys.keyring(client(0)));
    const other = await dialProven(address, keys.keyring(client(1)));
    deaf.raw.socket.pause();
    for (let i = 0; i < 300 && host.stats().refused["client-not-reading"] === undefined; i++) {
      const before = machine.seen.length;
      if (!deaf.raw.socket.destroyed) deaf.say("bulk", 500_000);
      other.say("echo", i);
      expect(await other.hear()).to.equal(`pong ${i} by replica 0`);
      await until("the bulk", () => machine.seen.length >= before + 1);
    }
    expect(host.stats().againstPeers["client 0"]).to.have.property("client-not-reading", 1);
    expect(host.stats().clientsConnected).to.equal(1);
  });

  it("survives random bytes before and after the handshake", async () => {
    const { host, address, machine, fatal } = await startOne(keys);
    const bytes = fc.uint8Array({ minLength: 1, maxLength: 300, size: "max" });
    const one = async (garbage: Uint8Array, proven: boolean, framed: boolean): Promise<void> => {
      const peer = proven ? (await dialProven(address, keys.keyring(client(0)))).raw : await dialRaw(address);
      if (framed) peer.send(garbage);
      else peer.socket.write(garbage);
      peer.socket.end();
      await peer.untilClosed();
    };
    for (const seed of SEEDS) await fc.assert(fc.property(bytes, fc.boolean(), fc.boolean(), one), { seed, numRuns: 150 });
    expect(machine.seen).to.deep.equal(["start"]);
    expect(fatal).to.deep.equal([]);
    expect(Object.keys(host.stats().refused)).to.include.members([
      "handshake-malformed",
      "frame-too-large",
      "envelope-truncated",
    ]);
    const honest = await dialProven(address, keys.keyring(client(1)));
    honest.say("echo", 1);
    expect(await honest.hear()).to.equal("pong 1 by replica 0");
  });

  it("limits how long one connection can keep the host busy", async () => {
    // The clock advances by 10 ms with each message, as if handling it took that long.
    let machine: Awaited<ReturnType<typeof startOne>>["machine"] | null = null;
    const clock = { ...systemClock, now: () => 10 * (machine?.seen.length ?? 0) };
    const started = await startOne(keys, { clock, limits: { framesPerTurn: 1_000, turnMs: 20 } });
    machine = started.machine;
    const flood = await dialProven(started.address, keys.keyring(replica(1)));
    const quiet = await dialProven(started.address, keys.keyring(client(0)));
    const total = 400;
    flood.raw.socket.cork();
    for (let n = 0; n < total; n++) flood.say("pong", n);
    flood.raw.socket.uncork();
    quiet.say("echo", 7);
    expect(await quiet.hear()).to.equal("pong 7 by replica 0");
    expect(machine.seen.indexOf("echo 7 by client 0 via client 0")).to.be.within(1, total / 4);
    await until("all of the flood", () => started.machine.seen.length === total + 2);
  });

  it("does not let a flood on one connection starve another", async () => {
    const { address, machine } = await startOne(keys, { limits: { framesPerTurn: 4 } });
    const flood = await dialProven(address, keys.keyring(replica(1)));
    const quiet = await dialProven(address, keys.keyring(client(0)));
    const total = 2_000;
    flood.raw.socket.cork();
    for (let n = 0; n < total; n++) flood.say("pong", n);
    flood.raw.socket.uncork();
    quiet.say("echo", 7);
    expect(await quiet.hear()).to.equal("pong 7 by replica 0");
    const before = machine.seen.indexOf("echo 7 by client 0 via client 0");
    expect(before, "the echo came long before the end of the flood").to.be.within(1, total / 4);
    await until("all of the flood", () => machine.seen.length === total + 2);
  });
});
