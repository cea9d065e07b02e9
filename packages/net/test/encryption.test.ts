import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { dialAsOperator, OPERATOR, type PeerAddress } from "@bft/net";
import { expect } from "chai";
import { accepted, dial, newSecureContext } from "../src/encryption.ts";
import { client, closeAll, HOST, listen, replica, startAll, startOne, ToyKeys } from "./support/cluster.ts";
import { closeRaw, dialRaw, hello, helloFields } from "./support/raw-peer.ts";
import { until } from "./support/wait.ts";

const keys = new ToyKeys(2, 2);
const relays: Server[] = [];

afterEach(async () => {
  for (const relay of relays.splice(0)) relay.close();
  await closeRaw();
  await closeAll();
});

describe("encrypted connections", () => {
  it("connect replicas", async () => {
    const replicas = await startAll(keys, 2, { encryption: "tls" });
    await until("the links", () => replicas.every(({ host }) => host.stats().links[0]?.connected === true));
    expect(replicas.map(({ host }) => host.stats().refused)).to.deep.equal([{}, {}]);
  });

  it("a replica that requires encryption doesn't answer unencrypted messages", async () => {
    const { host, address } = await startOne(keys, { encryption: "tls" });
    const peer = await dialRaw(address);
    peer.send(hello(helloFields(keys.keyring(client(0)), 0)));
    await peer.untilClosed();
    // What comes back is a TLS alert, not a frame.
    expect(peer.frames).to.deep.equal([]);
    expect(host.stats().clientsConnected).to.equal(0);
  });

  it("send small messages at once, because Node.js would otherwise hold them back", async () => {
    const { address } = await startOne(keys, { encryption: "tls" });
    const socket = dial("tls", HOST, address.port, () => undefined);
    const { _handle: handle } = socket as unknown as { readonly _handle: { setNoDelay(on: boolean): void } };
    const told: boolean[] = [];
    const setNoDelay = handle.setNoDelay.bind(handle);
    handle.setNoDelay = (on) => {
      told.push(on);
      setNoDelay(on);
    };
    await once(socket, "secureConnect");
    socket.destroy();
    expect(told).to.include(true);
  });

  it("nobody can decrypt a connection and pass it on (handshake-signature)", async () => {
    const target = await listen(keys, 0, { encryption: "tls" });
    target.host.start([]);
    const { host } = await listen(keys, 1, { encryption: "tls" });
    host.start([{ id: replica(0).id, host: HOST, port: await relayTo(target.address) }]);
    await until("the refusal", () => (target.host.stats().refused["handshake-signature"] ?? 0) > 0);
    expect(host.stats().links[0]?.connected).to.equal(false);
  });

  it("opens a link again if the replica no longer answers, as after a power failure (peer-silent)", async () => {
    // A host reads no messages before it starts.
    const { address } = await listen(keys, 0, { encryption: "tls" });
    const { host } = await listen(keys, 1, { encryption: "tls", limits: { linkCheckMs: 10, linkAnswerMs: 10 } });
    host.start([address]);
    await until("the end of the link", () => host.stats().links[0]?.problem === "peer-silent");
    await until("the next one", () => host.stats().links[0]?.connected === true);
  });

  it("an operator gets a connection of its own", async () => {
    const { address } = await startOne(keys, {
      encryption: "tls",
      // On a busy machine, a turn can end right after the handshake.
      limits: { framesPerTurn: 1 },
      onOperator: (socket) => socket.on("data", (chunk) => socket.write(`echo ${chunk}`)),
    });
    const options = { encryption: "tls", replica: address, timeoutMs: 60_000 } as const;
    const socket = (await dialAsOperator({ keyring: keys.keyring(OPERATOR), ...options })) as Socket;
    socket.write("hello");
    expect(String((await once(socket, "data"))[0])).to.equal("echo hello");
    socket.destroy();
    const stranger = (await dialAsOperator({ keyring: keys.keyring(client(0)), ...options })) as Socket;
    // A client's connection carries signed messages, and no commands.
    stranger.write("hello");
    await once(stranger, "close");
  });
});

/** Starts a program between two replicas that decrypts their connection and encrypts it again. Returns its port. */
async function relayTo({ host, port }: PeerAddress): Promise<number> {
  const secure = await newSecureContext();
  const relay = createServer((raw) => {
    const from = accepted(raw, secure);
    const to = dial("tls", host, port, () => undefined);
    for (const socket of [from, to]) socket.on("error", () => undefined);
    from.pipe(to).pipe(from);
  });
  relays.push(relay);
  await once(relay.listen(0, HOST), "listening");
  return (relay.address() as AddressInfo).port;
}
