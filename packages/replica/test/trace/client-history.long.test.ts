import { appendFileSync, readdirSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { until } from "../../../../test/support/lab.ts";
import { bootId } from "../../src/disk/host-clock.ts";
import { ClientHistory } from "../../src/trace/client-history.ts";
import { type ReadHistories, readHistories } from "../../src/trace/history-reader.ts";
import { packParts } from "../../src/trace/packing.ts";
import { Folders } from "../support/folders.ts";
import { CLUSTER, textIn } from "./support.ts";

const SET = { operations: ["set x 1"], readOnly: false };
const OK = [{ ok: true, value: "ok" }];

function open(folder: string, bytesMax = 1 << 20, behaviour: string | null = null): ClientHistory {
  return new ClientHistory({ folder, clusterId: CLUSTER, client: 3, behaviour, bytesMax });
}

function read(folder: string, boot = bootId()): ReadHistories {
  return readHistories({ folder, clusterId: CLUSTER, boot, until: Number.POSITIVE_INFINITY });
}

describe("a client's history", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("saves each request before the client sends it", () => {
    const folder = folders.make();
    const history = open(folder);
    history.invoked(7, SET);
    expect(textIn(folder)).to.match(/"invoked".*"timestamp":7/);
    history.answered({ timestamp: 7, seq: 1, results: OK });
    expect(textIn(folder), "answers can wait").to.not.match(/answered/);
    history.fellBack(8, 9);
    expect(textIn(folder)).to.match(/"answered".*\n.*"fell-back"/);
    history.close();
  });

  it("has a hole if a write has failed, also after the next process has continued the file", () => {
    const folder = folders.make();
    const history = open(folder, 1 << 10);
    // The history can't begin its next file, because a user's file has that name.
    writeFileSync(join(folder, "client-3.0.jsonl"), "mine\n");
    for (let timestamp = 1; timestamp < 30; timestamp++) history.invoked(timestamp, SET);
    const hole = ["client-3.jsonl lacks requests that its client could not write, as on a full disk"];
    expect(read(folder).damage).to.deep.equal(hole);
    open(folder).close();
    expect(read(folder).damage).to.deep.equal(hole);
  });

  it("writes the answers of all idle clients of a process, again and again", async () => {
    const clients = [folders.make(), folders.make()].map((folder) => ({ folder, history: open(folder) }));
    for (const seq of [1, 2]) {
      for (const { history } of clients) history.answered({ timestamp: seq, seq, results: OK });
      await until("the answers are written", () => clients.every(({ folder }) => textIn(folder).includes(`"seq":${seq}`)));
    }
    for (const { history } of clients) history.close();
  });

  it("knows the sequence numbers of answered writes, even after a restart of the host", () => {
    const folder = folders.make();
    const history = open(folder);
    history.invoked(7, SET);
    history.answered({ timestamp: 7, seq: 1, results: OK });
    history.invoked(8, { operations: ["get x"], readOnly: true });
    history.answered({ timestamp: 8, seq: 2, results: OK });
    history.close();
    const { acknowledged } = readHistories({ folder, clusterId: CLUSTER, boot: "later", until: 0 });
    expect(acknowledged).to.deep.equal([{ client: 3, timestamp: 7, seq: 1, after: 0 }]);
  });

  it("lets a request begin before a change of the members, whether or not its client notes it again", () => {
    const folder = folders.make();
    const before = new ClientHistory({ folder, clusterId: "earlier", client: 3, behaviour: null });
    for (const timestamp of [6, 7, 8]) before.invoked(timestamp, SET);
    before.fellBack(8, 9);
    before.close();
    const history = open(folder);
    history.answered({ timestamp: 9, seq: 5, results: OK });
    history.invoked(7, SET);
    history.close();
    const { events } = readHistories({ folder, clusterId: CLUSTER, boot: bootId(), until: Infinity, before: ["earlier"] });
    const names = events.map((event) => `${event.kind} ${"timestamp" in event && event.timestamp}`);
    expect(names).to.deep.equal(["invoked 7", "invoked 9", "answered 9"]);
  });

  it("keeps earlier events when the client restarts", () => {
    const folder = folders.make();
    for (const timestamp of [10, 20]) {
      const history = open(folder);
      history.invoked(timestamp, SET);
      history.answered({ timestamp, seq: timestamp, results: OK });
      history.close();
    }
    const { events, covered, damage, ended } = read(folder);
    expect(events.map((event) => [event.kind, "timestamp" in event ? event.timestamp : null])).to.deep.equal([
      ["invoked", 10],
      ["answered", 10],
      ["invoked", 20],
      ["answered", 20],
    ]);
    expect({ covered, damage, ended }).to.deep.equal({
      covered: [
        { client: 3, first: 10, last: 10 },
        { client: 3, first: 20, last: 20 },
      ],
      damage: [],
      ended: false,
    });
  });

  it("ignores a line that a killed process left unfinished", () => {
    const folder = folders.make();
    const history = open(folder);
    history.invoked(10, SET);
    history.invoked(11, SET);
    history.close();
    const file = join(folder, "client-3.jsonl");
    truncateSync(file, statSync(file).size - 9);
    expect(read(folder).events).to.have.length(1);
    const next = open(folder);
    next.invoked(20, SET);
    next.close();
    const { events, damage } = read(folder);
    expect(damage).to.deep.equal([]);
    expect(events.map((event) => ("timestamp" in event ? event.timestamp : 0))).to.deep.equal([10, 20]);
  });

  it("reports a line that is not an event", () => {
    const folder = folders.make();
    open(folder).close();
    appendFileSync(join(folder, "client-3.jsonl"), '{"at":1,"kind":"invoked","client":4}\n');
    expect(read(folder).damage).to.deep.equal(["line 2 of client-3.jsonl cannot be read"]);
  });

  it("continues in new files if the histories are full, packs the old ones, and deletes the oldest of them", async () => {
    const folder = folders.make();
    const bytesMax = 3_000;
    const requests = 60;
    for (let timestamp = 1; timestamp <= requests; timestamp++) {
      const history = open(folder, bytesMax);
      history.invoked(timestamp, SET);
      history.answered({ timestamp, seq: timestamp, results: OK });
      history.close();
      if (timestamp % 10 === 0) await packParts(folder, bytesMax);
    }
    const names = readdirSync(folder);
    expect(names).to.include("client-3.jsonl").and.not.include("client-3.0.jsonl.gz");
    expect(names.filter((name) => /^client-3\.\d+\.jsonl\.gz$/.test(name)).length).to.be.greaterThan(0);
    const bytes = names.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
    expect(bytes).to.be.at.most(bytesMax + 1_000);
    const { events, since, ended, damage } = read(folder);
    expect({ since, ended, damage }).to.deep.equal({ since: events[0]?.at, ended: false, damage: [] });
    const timestamps = events.flatMap((event) => (event.kind === "invoked" ? event.timestamp : []));
    expect(timestamps.length).to.be.within(2, requests - 1);
    expect(timestamps).to.deep.equal(timestamps.map((_, i) => requests + 1 - timestamps.length + i));

    const later = events.at(-1)?.at ?? 0;
    const options = { folder, clusterId: CLUSTER, boot: bootId(), until: Number.POSITIVE_INFINITY, from: later + 1e6 };
    expect(readHistories(options).events.length, "only the files since a certain time").to.be.within(1, 40);
  });

  it("keeps the histories of all clients together below the limit", async () => {
    const folder = folders.make();
    const bytesMax = 20_000;
    const histories = Array.from(
      { length: 10 },
      (_, client) => new ClientHistory({ folder, clusterId: CLUSTER, client, behaviour: null, bytesMax }),
    );
    const bytes = () => readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
    let written = 0;
    for (let timestamp = 1; timestamp <= 40; timestamp++) {
      const before = bytes();
      for (const history of histories) history.invoked(timestamp, SET);
      written += Math.max(0, bytes() - before);
      await packParts(folder, bytesMax);
      expect(bytes()).to.be.at.most(bytesMax + 2_000);
    }
    for (const history of histories) history.close();
    expect(written, "without the limit, the histories would be larger").to.be.greaterThan(1.5 * bytesMax);
    expect(read(folder).damage).to.deep.equal([]);
  });

  it("keeps a small packed part while the open file of another client fills the folder", async () => {
    const folder = folders.make();
    const bytesMax = 100_000;
    const large = [`set a ${"x".repeat(bytesMax)}`];
    const idle = new ClientHistory({ folder, clusterId: CLUSTER, client: 0, behaviour: null, bytesMax });
    idle.invoked(1, { ...SET, operations: large });
    idle.close();
    const history = open(folder, bytesMax);
    for (const timestamp of [1, 2]) history.invoked(timestamp, { ...SET, operations: large });
    history.close();
    await packParts(folder, bytesMax);
    expect(readdirSync(folder)).to.include("client-3.0.jsonl.gz");
  });

  it("omits every event after the end of a history of an earlier version, which stopped at the size limit", () => {
    const folder = folders.make();
    const full = open(folder);
    full.invoked(1, SET);
    full.close();
    const [{ at } = { at: 0 }] = read(folder).events;
    appendFileSync(join(folder, "client-3.jsonl"), `{"ended":${at}}\n`);
    const other = new ClientHistory({ folder, clusterId: CLUSTER, client: 4, behaviour: null });
    other.invoked(2, SET);
    other.close();
    const { events, ended } = read(folder);
    expect(ended).to.equal(true);
    expect(events.map((event) => "timestamp" in event && event.timestamp)).to.deep.equal([1]);
  });

  it("omits the requests of a lying client", () => {
    const folder = folders.make();
    const history = open(folder, 1 << 20, "reuse-timestamp");
    history.invoked(1, SET);
    history.answered({ timestamp: 1, seq: 1, results: OK });
    history.close();
    const { events } = read(folder);
    expect(events).to.have.length(1);
    expect(events[0]).to.deep.include({ kind: "client-behaves", client: 3, behaviour: "reuse-timestamp" });
  });

  it("keeps only the client and timestamp of each request made before a reboot", () => {
    const folder = folders.make();
    const history = open(folder);
    history.invoked(7, SET);
    history.close();
    const { events, earlier } = read(folder, "another boot");
    expect(events).to.deep.equal([]);
    expect([...earlier]).to.deep.equal(["3:7"]);
  });

  it("puts requests before answers from the same microsecond", () => {
    const folder = folders.make();
    open(folder).close();
    const answer = { at: 5, kind: "answered", client: 3, timestamp: 1, seq: 1, results: OK };
    appendFileSync(join(folder, "client-3.jsonl"), `${JSON.stringify(answer)}\n`);
    new ClientHistory({ folder, clusterId: CLUSTER, client: 4, behaviour: null }).close();
    const request = { at: 5, kind: "invoked", client: 4, timestamp: 2, ...SET };
    appendFileSync(join(folder, "client-4.jsonl"), `${JSON.stringify(request)}\n`);
    expect(read(folder).events.map(({ kind }) => kind)).to.deep.equal(["invoked", "answered"]);
  });

  it("lets the client continue after a write error", () => {
    const folder = join(folders.make(), "file");
    writeFileSync(folder, "");
    const history = open(folder);
    history.invoked(1, SET);
    history.answered({ timestamp: 1, seq: 1, results: OK });
    history.close();
    expect(read(folder).events).to.deep.equal([]);
  });
});
