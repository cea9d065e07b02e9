import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import type { Socket } from "node:net";
import { dirname, join } from "node:path";
import { deflateRawSync } from "node:zlib";
import { expect } from "chai";
import { AdminClient } from "../../src/admin/client.ts";
import { type OfferedFile, offering } from "../../src/admin/offered-files.ts";
import { type AdminHandlers, readJsonLines, serveAdmin } from "../../src/admin/protocol.ts";
import type { ClusterConfig } from "../../src/cluster/config.ts";
import { writeConfig } from "../../src/cluster/directory.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { collectFrom, type Wanted } from "../../src/collection/collect.ts";
import { adoptNext } from "../../src/earlier-clusters/earlier-clusters.ts";
import { serveSocket } from "../../src/ports.ts";
import { takeLock } from "../../src/processes/lock.ts";
import { pack } from "../../src/trace/packing.ts";
import { Folders } from "../support/folders.ts";

const REPLICA = 2;

describe("copying a replica's files from another machine", () => {
  const folders = new Folders();
  let host: ClusterPaths;
  let own: ClusterPaths;
  let config: ClusterConfig;
  let serve: (socket: Socket) => void;
  let server: { close(): Promise<void> };

  before(async () => {
    config = await createCluster({ dir: folders.make(), faults: 1, service: "kv", basePort: null });
  });
  after(() => folders.remove());

  beforeEach(async () => {
    host = new ClusterPaths(folders.make());
    own = new ClusterPaths(folders.make());
    mkdirSync(host.trace(REPLICA), { recursive: true });
    const target = offering(host, REPLICA) as Partial<AdminHandlers> as AdminHandlers;
    serve = (socket) => serveAdmin(socket, target);
    server = await serveSocket(host.adminSocket(REPLICA), (socket) => serve(socket));
  });
  afterEach(() => server.close());

  /** Returns the number of bytes that were copied. */
  async function copy(wanted: readonly Wanted[], timeoutMs = 60_000): Promise<number> {
    const admin = await AdminClient.connect(host.dir, REPLICA, 60_000);
    let copied = 0;
    const onBytes = (arrived: number) => {
      copied += arrived;
    };
    const options = { dir: own.dir, config, replica: REPLICA, deadline: performance.now() + timeoutMs, onBytes };
    await collectFrom(admin, options, wanted).finally(() => admin.close());
    return copied;
  }

  function write(name: string, text: string, atMs: number): string {
    const path = join(host.trace(REPLICA), name);
    writeFileSync(path, text);
    utimesSync(path, atMs / 1000, atMs / 1000);
    return path;
  }

  function filesIn(folder: string): Readonly<Record<string, string>> {
    return Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "latin1")]));
  }

  function expectSame(): void {
    expect(filesIn(own.trace(REPLICA))).to.deep.equal(filesIn(host.trace(REPLICA)));
  }

  const large = (letter: string) => `${letter.repeat(99)}\n`.repeat(2_000);

  it("copies only what is new", async () => {
    write("000000.jsonl", large("a"), 1_000);
    const open = write("000001.jsonl", large("b"), 2_000);
    expect(await copy(["trace"])).to.equal(400_000);
    expectSame();
    expect(await copy(["trace"])).to.equal(0);
    appendFileSync(open, "more\n");
    write("000002.jsonl", "next\n", 3_000);
    expect(await copy(["trace"])).to.equal(10);
    expectSame();
  });

  it("replaces packed segments, and leaves them out if only the newest events are needed", async () => {
    const old = write("000000.jsonl", large("a"), 1_000);
    write("000001.jsonl", "b\n", 2_000);
    write("state-1", "state", 2_000);
    await copy(["trace"]);
    await pack(old);
    await copy(["trace"]);
    expectSame();
    await copy(["events"]);
    expectSame();
    rmSync(own.replica(REPLICA), { recursive: true });
    await copy(["events"]);
    expect(readdirSync(own.trace(REPLICA))).to.deep.equal(["000001.jsonl"]);
  });

  it("continues an interrupted copy, newest segments first", async () => {
    write("000000.jsonl", large("a"), 1_000);
    write("000001.jsonl", large("b"), 2_000);
    let left = 3;
    const target = {
      ...offering(host, REPLICA),
      piece: (asked) => (left-- > 0 ? offering(host, REPLICA).piece(asked) : Promise.reject(new Error("the host goes down"))),
    } as Partial<AdminHandlers> as AdminHandlers;
    const honest = serve;
    serve = (socket) => serveAdmin(socket, target);
    expect(await copy(["trace"]).catch((error: Error) => error.message)).to.equal("its files changed while they were copied");
    expect(readdirSync(own.trace(REPLICA)).sort()).to.deep.equal(["000000.jsonl.part", "000001.jsonl"]);
    serve = honest;
    expect(await copy(["trace"])).to.be.below(100_000);
    expectSame();
  });

  it("stops when time runs out", async () => {
    write("000000.jsonl", "a\n", 1_000);
    expect(await copy(["trace"], 0).catch((error: Error) => error.message)).to.equal(
      "there was no time to copy everything; the next command continues",
    );
  });

  it("begins anew if the replica has lost its disk, and keeps the old copies", async () => {
    write("000000.jsonl", "a".repeat(1_000), 1_000);
    write("000001.jsonl", "b\n", 2_000);
    await copy(["trace"]);
    const old = filesIn(own.trace(REPLICA));
    rmSync(join(host.trace(REPLICA), "000001.jsonl"));
    for (const [index, letter] of ["c", "d", "e", "f", "g"].entries()) {
      write("000000.jsonl", letter.repeat(2_000), 3_000 + index);
      await copy(["trace"]);
      expectSame();
    }
    const kept = readdirSync(own.dir).filter((name) => name.includes("-lost-"));
    expect(kept.sort(), "a liar cannot fill the disk").to.deep.equal([1, 2, 3, 4].map((count) => `replica-2-lost-${count}`));
    expect(filesIn(join(own.dir, "replica-2-lost-1", "trace"))).to.deep.equal(old);
  });

  it("does not move the old copies aside while another command copies", async () => {
    write("000000.jsonl", "a\n", 1_000);
    await copy(["trace"]);
    write("000000.jsonl", "b\n", 2_000);
    const lock = takeLock(own.collecting(REPLICA));
    expect(await copy(["trace"], 0).catch((error: Error) => error.message)).to.match(/^there was no time/);
    lock?.release();
    expect(readdirSync(own.dir)).to.deep.equal(["replica-2"]);
    expect(filesIn(own.trace(REPLICA))).to.deep.equal({ "000000.jsonl": "a\n" });
  });

  describe("if the replica is replaced", () => {
    const keptTrace = () => join(`${own.replica(REPLICA)}-${config.replicas[REPLICA]?.publicKey.slice(0, 8)}`, "trace");
    const earlierTrace = () => new ClusterPaths(own.earlier(1)).trace(REPLICA);

    function replace(): void {
      const old: ClusterConfig = { ...config, encryption: "tls" };
      mkdirSync(own.keys);
      writeFileSync(own.operatorKey, "");
      writeConfig(own, old);
      const replicas = old.replicas.map((each) => (each.id === REPLICA ? { ...each, publicKey: "ab".repeat(32) } : each));
      const next = { ...old, clusterId: "ab".repeat(16), earlier: [old.clusterId], replicas };
      adoptNext(own.dir, { config: old, proof: new Uint8Array() }, next);
    }

    it("finishes a running copy, and only then moves the copies aside", async () => {
      write("000000.jsonl", "a\n", 1_000);
      const { piece, ...others } = offering(host, REPLICA) as Partial<AdminHandlers> as AdminHandlers;
      const replaceFirst: AdminHandlers["piece"] = (...args) => {
        replace();
        return piece(...args);
      };
      serve = (socket) => serveAdmin(socket, { ...others, piece: replaceFirst });
      await copy(["trace", "recording"]);
      expect(existsSync(own.replica(REPLICA))).to.equal(false);
      for (const folder of [keptTrace(), earlierTrace()]) expect(filesIn(folder)).to.deep.equal({ "000000.jsonl": "a\n" });
    });

    it("moves the copies aside before the next copy, if the holder of the lock has crashed", async () => {
      write("000000.jsonl", "a\n", 1_000);
      await copy(["trace"]);
      const lock = takeLock(own.collecting(REPLICA));
      replace();
      lock?.release();
      expect(existsSync(keptTrace())).to.equal(false);
      write("000000.jsonl", "b\n", 2_000);
      await copy(["trace"]);
      expectSame();
      for (const folder of [keptTrace(), earlierTrace()]) expect(filesIn(folder)).to.deep.equal({ "000000.jsonl": "a\n" });
    });
  });

  describe("a lying replica", () => {
    /** Answers each command with these fields. */
    function lie(answers: Readonly<Record<string, object>>): void {
      serve = (socket) =>
        readJsonLines(socket, (value) => {
          const { request, command } = value as { request: number; command: string };
          const clock = { clock: { boot: null, nowMs: 0 } };
          socket.write(`${JSON.stringify({ request, ok: true, ...(command === "clock" ? clock : answers[command]) })}\n`);
        });
    }
    const file = (name: string, bytes = 4): OfferedFile => ({ name, bytes, modifiedMs: 1_000 });
    const piece = (text: string) => ({ piece: deflateRawSync(text).toString("base64") });
    const refusal = () => copy(["trace"]).then(String, (error: Error) => error.message);

    it("cannot write outside the folder of its traces", async () => {
      const names = [
        "../../keys/operator.json",
        "/tmp/x",
        "..",
        "000001.jsonl/../../x",
        "000001.jsonl\n",
        "clock.json",
        "000001.jsonl",
      ];
      lie({ files: { files: names.map((name) => file(name)) }, piece: piece("evil") });
      await copy(["trace"]);
      expect(filesIn(own.trace(REPLICA))).to.deep.equal({ "000001.jsonl": "evil" });
      expect(existsSync(own.keys)).to.equal(false);
      expect(readdirSync(dirname(own.trace(REPLICA))).sort()).to.deep.equal(["clock.json", "trace"]);
    });

    it("cannot fill the disk", async () => {
      lie({ files: { files: [file("000001.jsonl", 2 ** 50), file("000002.jsonl")] }, piece: piece("evil") });
      await copy(["trace"]);
      expect(readdirSync(own.trace(REPLICA))).to.deep.equal(["000002.jsonl"]);
      lie({ files: { files: [file("000003.jsonl")] }, piece: piece("x".repeat(10_000_000)) });
      expect(await refusal()).to.equal("its answer is not valid");
      expect(statSync(join(own.trace(REPLICA), "000003.jsonl")).size).to.equal(0);
    });

    it("gets a clear refusal for answers of another form", async () => {
      for (const answers of [
        { files: {} },
        { files: { files: [{ name: 1 }] } },
        { files: { files: [file("000001.jsonl")] }, piece: { piece: 7 } },
      ]) {
        lie(answers);
        expect(await refusal()).to.equal("its answer is not valid");
      }
      lie({ files: { files: [file("000001.jsonl")] }, piece: piece("") });
      expect(await refusal()).to.equal("its files changed while they were copied");
    });

    it("cannot convict others with false proofs", async () => {
      const name = "replica-0-two-commits-0123456789ab.json";
      lie({ files: { files: [file(name, 2)] }, piece: piece("{}") });
      await copy(["evidence"]);
      expect(existsSync(own.evidence)).to.equal(false);
    });
  });
});
