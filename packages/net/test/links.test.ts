import { Socket } from "node:net";
import { Duplex } from "node:stream";
import { replicaId } from "@bft/core";
import { askWhetherNew, ListenError } from "@bft/net";
import { expect } from "chai";
import { DEFAULT_LIMITS, type NetContext } from "../src/context.ts";
import { encodeFrame, FrameQueue } from "../src/frame.ts";
import { FramedSocket } from "../src/framed-socket.ts";
import type { Handshake } from "../src/handshake.ts";
import {
  client,
  closeAll,
  HOST,
  listen,
  replica,
  startAll,
  startOne,
  startPair,
  ToyKeys,
  type ToyReplica,
} from "./support/cluster.ts";
import { ManualClock } from "./support/manual-clock.ts";
import { closeRaw, dialProven, listenAs, listenRaw, type RawPeer } from "./support/raw-peer.ts";
import { turn, turns, until } from "./support/wait.ts";

const keys = new ToyKeys(3, 2);

afterEach(async () => {
  await closeRaw();
  await closeAll();
});

function connected({ host }: ToyReplica): boolean[] {
  return host.stats().links.map((link) => link.connected);
}

describe("host: links between replicas", () => {
  it("tells the observer each time a link goes up or down", async () => {
    const seen: string[] = [];
    const observer = { onLink: (id: number, up: boolean) => seen.push(`${id} ${up ? "up" : "down"}`) };
    const [first, second] = await startPair(keys, { observer });
    await until("both links", () => connected(first)[0] === true && connected(second)[0] === true);
    await second.host.close();
    await until("the loss", () => connected(first)[0] === false);
    expect(seen.sort()).to.deep.equal(["0 up", "1 down", "1 up"]);
  });

  it("remembers each replica before its first message has an effect, and answers those that ask whether they are new", async () => {
    const heard: number[] = [];
    const seenBefore: number[] = [];
    const { address, machine } = await startOne(keys, {
      knownPeers: {
        note(id) {
          seenBefore.push(machine.seen.length);
          heard.push(id);
        },
        answerTo: (id, asks) => (heard.includes(id) ? 1 : asks ? 7 : 0),
      },
    });
    const ask = (id: number) =>
      askWhetherNew({ keyring: keys.keyring(replica(id)), encryption: "none", replica: address, timeoutMs: 60_000 });
    const peer = await dialProven(address, keys.keyring(replica(1)));
    expect(await ask(2)).to.equal(7);
    for (const n of [1, 2]) peer.say("ping", n);
    await until("the messages", () => machine.seen.length === 3);
    peer.raw.socket.destroy();
    expect([await ask(1), await ask(2)]).to.deep.equal([1, 7]);
    expect(heard).to.deep.equal([1]);
    expect(seenBefore, "only the start").to.deep.equal([1]);
  });

  it("says why it cannot reach a replica: nothing listens there, or another replica does", async () => {
    const [gone, other] = [await listen(keys, 0), await listen(keys, 2)];
    await gone.host.close();
    const { host } = await listen(keys, 1);
    host.start([gone.address, other.address]);
    const problems = () => host.stats().links.map(({ problem }) => problem);
    await until("the refusal", () => problems()[0] === "ECONNREFUSED");
    await until("the connection", () => connected({ ...other, host })[1] === true);
    expect(problems()[1]).to.equal(null);
    const { host: misled } = await listen(keys, 0);
    misled.start([{ ...other.address, id: replicaId(1) }]);
    await until("the answer", () => misled.stats().links[0]?.problem === "told-handshake-wrong-acceptor");
  });

  it("refuses replicas that could compute other results, and takes those that don't say how they compute", async () => {
    const [one, other, silent] = await Promise.all(
      ["Unicode 15.1", "Unicode 16.0", ""].map((engine, id) => listen(keys, id, { engine })),
    );
    if (one === undefined || other === undefined || silent === undefined) throw new Error("three replicas are needed");
    for (const { host } of [one, other, silent]) host.start([one.address, other.address, silent.address]);
    const problemOf = (from: ToyReplica, to: number) => from.host.stats().links.find(({ replica }) => replica === to)?.problem;
    await until("the refusals", () => [problemOf(one, 1), problemOf(other, 0)].every((why) => why === "told-handshake-engine"));
    await until("the other links", () => [one, other].every((from) => connected(from).includes(true)));
    await until("the links of the third", () => connected(silent).every(Boolean));
  });

  it("refuses replicas whose cluster has begun with other rules", async () => {
    const replicas = await Promise.all([2, 2, 1].map((rules, id) => listen(keys, id, { rules })));
    for (const { host } of replicas) host.start(replicas.map(({ address }) => address));
    const states = () => replicas.map(({ host }) => host.stats().links.map(({ connected, problem }) => connected || problem));
    const refused = "handshake-rules";
    const expected = [
      [true, refused],
      [true, refused],
      [refused, refused],
    ];
    await until("the refusals", () => JSON.stringify(states()) === JSON.stringify(expected));
  });

  it("does not pile up answers for a peer that pings and never reads", () => {
    const socket = new Duplex({ read: () => undefined, write: () => undefined, highWaterMark: 100 });
    const limits = { ...DEFAULT_LIMITS, framesPerTurn: 2_000 };
    const context = { clock: new ManualClock(), limits, traffic: { bytesIn: 0, bytesOut: 0 } } as unknown as NetContext;
    const connection = new FramedSocket(context, socket as Socket, new FrameQueue(), () => undefined);
    connection.open(1024, () => undefined);
    socket.emit("data", Buffer.concat(Array.from({ length: 1_000 }, () => encodeFrame(Uint8Array.of(0xfe)))));
    expect(connection.socketBytes).to.be.within(100, 120);
  });

  it("gives name servers all the time that they need, and begins to measure the replica's time after that", () => {
    const clock = new ManualClock();
    const socket = new Socket();
    const reasons: string[] = [];
    const context = { clock, limits: DEFAULT_LIMITS, refused: () => undefined } as unknown as NetContext;
    const connection = new FramedSocket(context, socket, new FrameQueue(), (reason) => reasons.push(reason));
    const waiting = (function* (): Handshake<{ readonly macs: null }> {
      yield;
      return "handshake-malformed";
    })();
    connection.authenticate(waiting, () => undefined, true);
    clock.advance(60_000);
    expect(reasons).to.deep.equal([]);
    socket.emit("lookup", null, HOST, 4, "slow.example");
    clock.advance(DEFAULT_LIMITS.handshakeTimeoutMs);
    expect(reasons).to.deep.equal(["handshake-timeout"]);
  });

  it("refuses nobody if no host answers at the address", async () => {
    const clock = new ManualClock();
    const other = await listen(keys, 0);
    const { host } = await listen(keys, 1, { clock });
    host.start([other.address]);
    // The connection is not open yet.
    clock.advance(2_000);
    expect(host.stats().links[0]?.problem).to.equal("ETIMEDOUT");
    expect(host.stats().refused).to.deep.equal({});
  });

  it("reconnects to a restarted replica and delivers the waiting frames", async () => {
    const limits = { reconnectMinMs: 1, reconnectMaxMs: 20 };
    const [first, second] = await startPair(keys, { limits });
    const peer = await dialProven(first.address, keys.keyring(client(0)));
    peer.say("relay", 1);
    await until("the first message", () => second.machine.seen.length === 2);
    await second.host.close();
    await until("the loss", () => connected(first)[0] === false);
    peer.say("relay", 2);
    await until("the second message to wait", () => (first.host.stats().links[0]?.queuedBytes ?? 0) > 0);
    const again = await listen(keys, 1, { port: second.address.port, limits });
    again.host.start([first.address]);
    await until("the second message", () => again.machine.seen.length === 2);
    expect(again.machine.seen).to.deep.equal(["start", "relay 2 by client 0 via replica 0"]);
  });

  for (const [random, waits] of [
    [0, [50, 100, 200, 200]],
    [0.5, [75, 150, 300, 300]],
  ] as const) {
    it(`redials with exponential back-off (${waits.join(", ")} ms for the random number ${random})`, async () => {
      const clock = new ManualClock();
      const port = await listenRaw((peer) => peer.socket.destroy());
      const limits = { reconnectMinMs: 100, reconnectMaxMs: 400, handshakeTimeoutMs: 9_999 };
      const { host } = await listen(keys, 1, { clock, limits, random: () => random });
      host.start([{ id: replicaId(0), host: HOST, port }]);
      const backOffs = () => clock.waits.filter((ms) => ms !== 9_999);
      for (const [i, wait] of waits.entries()) {
        await until(`back-off ${i}`, () => backOffs().length === i + 1);
        clock.advance(wait);
      }
      expect(backOffs()).to.deep.equal(waits);
    });
  }

  it("a replica dials back immediately when another replica connects", async () => {
    const clock = new ManualClock();
    const gone = await listen(keys, 0);
    await gone.host.close();
    const second = await listen(keys, 1, { clock });
    second.host.start([gone.address]);
    await until("the back-off", () => clock.waits.length === 2 && clock.running === 1);
    const first = await listen(keys, 0, { port: gone.address.port });
    first.host.start([second.address]);
    await until("replica 1's link", () => connected(second)[0] === true);
    expect(clock.now()).to.equal(0);
  });

  it("disconnects a replica that sends frames back over a one-way link (link-unexpected-frame)", async () => {
    const port = await listenAs(keys.keyring(replica(0)), (peer) => peer.send(new Uint8Array(80)));
    const { host } = await listen(keys, 1);
    host.start([{ id: replicaId(0), host: HOST, port }]);
    await until("the refusal", () => (host.stats().refused["link-unexpected-frame"] ?? 0) > 0);
    expect(host.stats().againstPeers).to.deep.equal({ "replica 0": { "link-unexpected-frame": 1 } });
  });

  it("keeps only the newest frames while a link is down (link-queue-full)", async () => {
    const frameBytes = 4 + 75 + 5;
    const limits = { queueBytesWhileDownMax: 3 * frameBytes, reconnectMinMs: 1, reconnectMaxMs: 20 };
    const first = await listen(keys, 0, { limits });
    const second = await listen(keys, 1, { limits });
    await second.host.close();
    first.host.start([second.address]);
    const peer = await dialProven(first.address, keys.keyring(client(0)));
    for (let n = 1; n <= 10; n++) peer.say("relay", n);
    await until("ten steps", () => first.machine.seen.length === 11);
    await turn();
    await until("the drops", () => first.host.stats().againstPeers["replica 1"]?.["link-queue-full"] === 7);
    const again = await listen(keys, 1, { port: second.address.port, limits });
    again.host.start([]);
    await until("the newest", () => again.machine.seen.length === 4);
    expect(again.machine.seen.slice(1)).to.deep.equal([8, 9, 10].map((n) => `relay ${n} by client 0 via replica 0`));
  });

  it("lets no relayed request push the replica's own message out of a full queue", async () => {
    const limits = { queueBytesWhileDownMax: 300, reconnectMinMs: 1, reconnectMaxMs: 20 };
    const first = await listen(keys, 0, { limits });
    const second = await listen(keys, 1, { limits });
    await second.host.close();
    first.host.start([second.address]);
    const peer = await dialProven(first.address, keys.keyring(client(0)));
    peer.say("speak", 5);
    for (let n = 1; n <= 10; n++) peer.say("relay", n);
    await until("the drops", () => first.host.stats().againstPeers["replica 1"]?.["link-queue-full"] === 8);
    const again = await listen(keys, 1, { port: second.address.port, limits });
    again.host.start([]);
    await until("the queued frames", () => again.machine.seen.length === 4);
    expect(again.machine.seen[1]).to.equal("pong 5 by replica 0 via replica 0");
  });

  it("limits the queue for a replica that never reads (link-queue-full)", async () => {
    const limits = { frameBytesMax: 1 << 20, queueBytesMax: 4 << 20 };
    const stuck: RawPeer[] = [];
    const port = await listenAs(keys.keyring(replica(2)), (peer) => {
      peer.socket.pause();
      stuck.push(peer);
    });
    const first = await listen(keys, 0, { limits });
    const second = await listen(keys, 1, { limits });
    first.host.start([second.address, { id: replicaId(2), host: HOST, port }]);
    second.host.start([]);
    await until("the links", () => connected(first).every((up) => up));
    const peer = await dialProven(first.address, keys.keyring(client(0)));
    const count = 60;
    for (let n = 0; n < count; n++) {
      peer.say("speak", 500_000 + n);
      await until("the other replica to hear it", () => second.machine.seen.length === n + 2);
    }
    const { links, againstPeers } = first.host.stats();
    expect(links[1]?.queuedBytes).to.be.within(1 << 20, 4 << 20);
    expect(againstPeers["replica 2"]?.["link-queue-full"]).to.be.within(10, count);
    expect(Object.keys(againstPeers)).to.deep.equal(["replica 2"]);
    expect(links[1]?.connected).to.equal(true);
    const newest = 500_000 + count - 1;
    stuck[0]?.socket.resume();
    await until("the newest frame, once it reads", () => stuck[0]?.frames.at(-1)?.length === newest + 5 + 75);
  });

  it("resets the back-off only after a link has been up for a while", async () => {
    const clock = new ManualClock();
    const up: RawPeer[] = [];
    const port = await listenAs(keys.keyring(replica(0)), (peer) => up.push(peer));
    const limits = { reconnectMinMs: 100, reconnectMaxMs: 400, handshakeTimeoutMs: 9_999 };
    const made = await listen(keys, 1, { clock, limits, random: () => 0 });
    made.host.start([{ id: replicaId(0), host: HOST, port }]);
    const backOffs = () => clock.waits.filter((ms) => ms !== 9_999);
    for (const [i, heldMs] of [0, 0, 400, 399].entries()) {
      await until("the link", () => up.length === i + 1 && connected(made)[0] === true);
      clock.advance(heldMs);
      up[i]?.socket.destroy();
      await until("the back-off", () => backOffs().length === i + 1);
      clock.advance(backOffs().at(-1) ?? 0);
    }
    expect(backOffs()).to.deep.equal([50, 100, 50, 100]);
  });

  it("sends all frames from one turn of the event loop in a single write", async () => {
    const { host, address } = await startOne(keys);
    const peer = await dialProven(address, keys.keyring(client(0)));
    peer.say("shout", 100);
    await until("a hundred", () => peer.raw.frames.length === 102);
    expect(host.stats()).to.deep.include({ messagesOut: 100, writes: 1 });
  });
});

describe("host: listening and closing", () => {
  it("if its port is already in use, fails with an error that names the port", async () => {
    const { address } = await startOne(keys);
    const sentence = `cannot listen on ${HOST}:${address.port}: another process already uses this port; stop it first`;
    const failed = await listen(keys, 1, { port: address.port }).catch((error: unknown) => error);
    expect(failed).to.be.instanceOf(ListenError).with.property("message", sentence);
  });

  it("leaves no sockets or timers behind after it is closed", async () => {
    const sockets = () => process.getActiveResourcesInfo().filter((name) => /TCP|Timeout|Immediate/.test(name)).length;
    await turns();
    const before = sockets();
    const replicas = await startAll(keys, 3);
    const [first] = replicas;
    if (first === undefined) throw new Error("no replica");
    const peer = await dialProven(first.address, keys.keyring(client(0)));
    peer.say("tick", 50_000);
    await until(
      "all links and the timer",
      () => replicas.every((one) => connected(one).every((up) => up)) && first.machine.seen.length === 2,
    );
    expect(sockets()).to.be.above(before + 6);
    await Promise.all(replicas.map(({ host }) => host.close()));
    await peer.raw.untilClosed();
    await until("nothing to be left", () => sockets() <= before);
  });

  it("can be closed more than once", async () => {
    const { host } = await listen(keys, 0);
    await Promise.all([host.close(), host.close()]);
    await host.close();
  });
});
