import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";
import { byzantineQuorums, range } from "@bft/core";
import { SOUND_LINK } from "@bft/net";
import { expect } from "chai";
import type { Cluster, Node, NodeSystem } from "../src/interface.ts";
import { endingOf } from "../src/supervisor/endings.ts";
import { NodeReader } from "../src/supervisor/node-reader.ts";
import { pipe } from "../src/supervisor/pipe.ts";
import { socketsIn } from "../src/supervisor/sockets.ts";
import { sideFor } from "../src/supervisor/twins.ts";
import { quorumsOfVoters } from "../src/voters.ts";

describe("reading a hostile node", () => {
  const system: NodeSystem = {
    title: "Hostile",
    tolerates: "lies",
    wiring: "joined",
    commands: () => [],
    height: (node) => node.http("/"),
    blockAt: (node) => node.http("/"),
  };

  async function errorOf(name: "height" | "blockAt", answer: RequestListener, withinMs = 45_000): Promise<unknown> {
    const server = createServer(answer).listen(0, "127.0.0.1");
    await once(server, "listening");
    const node = { clientPort: (server.address() as AddressInfo).port } as Node;
    const reader = new NodeReader(node, system, () => ({ replicas: [node] }) as Partial<Cluster> as Cluster);
    const said = await reader.call(name, [], withinMs).catch((error: Error) => error.message);
    server.close().closeAllConnections();
    return said;
  }

  async function readerOf(fields: Partial<NodeSystem>): Promise<NodeReader> {
    const node = {} as Node;
    const cluster = { replicas: [node] } as Partial<Cluster> as Cluster;
    const reader = new NodeReader(node, { ...system, height: async () => 40, ...fields }, () => cluster);
    await reader.readHeight();
    return reader;
  }

  it("skips pruned blocks, but not a block that fails once", async () => {
    const readWith = async (fails: (height: number) => boolean) => {
      const reader = await readerOf({ blockAt: async (_, height) => ({ hash: fails(height) ? "" : "a" }) });
      await reader.readBlocks(() => undefined);
      return [reader.first, reader.last, reader.problem !== null];
    };
    const failsOnce = new Set([5]);
    expect(await readWith((height) => height < 17)).to.deep.equal([17, 40, false]);
    expect(await readWith((height) => failsOnce.delete(height))).to.deep.equal([1, 40, false]);
    expect(await readWith((height) => height > 3)).to.deep.equal([1, 3, true]);
  });

  it("takes several blocks from one answer, and believes a node that names its oldest block", async () => {
    const asked: number[] = [];
    const reader = await readerOf({
      async blockAt(_, height) {
        asked.push(height);
        if (height < 21) throw Object.assign(new Error("gone"), { prunedBelow: 21 });
        return { hash: "a", nextBlocks: range(9).map(() => ({ hash: "b" })) };
      },
    });
    await reader.readBlocks(() => undefined);
    expect([asked, reader.first, reader.last]).to.deep.equal([[1, 21, 31], 21, 40]);
  });

  it("notices that a node is no longer ready", async () => {
    const answers = [true, false];
    const reader = await readerOf({ isReady: async () => answers.shift() ?? true });
    await reader.readReadiness();
    expect(reader).to.include({ hasJoined: true, isReady: false });
  });

  it("refuses heights and blocks that are none", async () => {
    for (const height of ["-1", "1.5", "1e99", '"7"', "null"])
      expect(await errorOf("height", (_, response) => response.end(height))).to.contain("height() is not valid");
    const hashes = ["", "\u001b[2J", "a".repeat(201)].map((hash) => ({ hash }));
    for (const block of [{}, ...hashes, { hash: "a", evidence: [{ replica: 1, height: 1 }] }])
      expect(await errorOf("blockAt", (_, response) => response.end(JSON.stringify(block)))).to.contain("blockAt() is not valid");
  });

  it("gives up on a huge answer", async () => {
    expect(await errorOf("height", (_, response) => response.end(Buffer.alloc(161 << 20)))).to.contain("more than 160 MB");
  });

  it("gives up on an answer that is endless, redirected or no JSON", async () => {
    expect(await errorOf("height", (_, response) => response.write("1"), 20)).to.equal("no answer within 0.02 s");
    expect(await errorOf("height", (_, response) => response.writeHead(302, { location: "/" }).end())).to.contain("status 302");
    expect(await errorOf("height", (_, response) => response.end("a\u0007\nb"))).to.equal("the answer to / is not JSON: a b");
  });
});

describe("a program that ends without a command", () => {
  const endings = (isMain: boolean, hasJoined: boolean) =>
    ["exit code 0", "exit code 127", "SIGKILL", "SIGSEGV"].map((how) => endingOf(how, isMain, hasJoined));

  it("is excused only if a working node was killed", () => {
    expect(endings(true, true)).to.deep.equal(["unexplained", "failed", "killed", "failed"]);
    expect(endings(true, false)).to.deep.equal(["unexplained", "missing", "unexplained", "failed"]);
    expect(endings(false, true)).to.deep.equal(["failed", "failed", "unexplained", "failed"]);
  });
});

describe("the quorums of the present voters", () => {
  const first = byzantineQuorums(4, 1);
  const quorumsOf = (...stakes: number[]) =>
    quorumsOfVoters(
      stakes.map((stake, id) => ({ replica: id < 4 ? id : null, stake })),
      first,
      "lies",
    );

  it("follow validators that leave, come or change their power", () => {
    expect(quorumsOf(100, 100, 100, 100)).to.equal(first);
    expect(quorumsOf(1, 1, 1)).to.deep.include({ stakes: [1, 1, 1, 0], faults: 0, quorum: 3 });
    expect(quorumsOf(9, 1, 1, 1)).to.include({ faults: 3, quorum: 9 });
    expect(quorumsOf(1, 1, 1, 1, 1, 1)).to.deep.include({ stakes: [1, 1, 1, 1, 2], faults: 1, quorum: 5 });
  });
});

describe("a relay between nodes", () => {
  it("makes the sender wait while the link is cut, and then delivers everything in order despite jitter", async () => {
    const [source, sink] = [new PassThrough(), new PassThrough()];
    let fault = { ...SOUND_LINK, cut: true };
    const flush = pipe(source, sink, () => fault);
    const paused = once(source, "pause");
    const chunks = range(40).map((index) => Buffer.alloc(1 << 16, index));
    for (const chunk of chunks) source.write(chunk);
    source.end();
    await paused;
    expect(sink.readableLength).to.equal(0);
    fault = { ...SOUND_LINK, jitterMs: 5 };
    flush();
    expect((await buffer(sink)).equals(Buffer.concat(chunks))).to.equal(true);
  });

  it("tells ports on loopback from those that other hosts can reach", () => {
    const row = (address: string) => `  0: ${address}:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000  0  0 77 1\n`;
    const found = socketsIn(["0100007F", `${"0".repeat(24)}01000000`, "00000000", "0".repeat(32)].map(row).join(""));
    expect(found.map(({ isExposed }) => isExposed)).to.deep.equal([false, false, true, true]);
    expect(found[0]).to.include({ port: 8080, link: "socket:[77]" });
  });
});

describe("twins that collude", () => {
  it("split the honest replicas only if both sides then have a quorum", () => {
    expect(sideFor(byzantineQuorums(4, 1), [0, 1], [2, 3])).to.deep.equal([2]);
    expect(sideFor(byzantineQuorums(4, 1), [0], [1, 2, 3])).to.equal(null);
    expect(sideFor(byzantineQuorums(4, 1), [0, 1, 2], [3])).to.equal(null);
    expect(sideFor(byzantineQuorums(4, 3, [4, 3, 2, 1]), [0], [1, 2, 3])).to.deep.equal([1]);
  });
});
