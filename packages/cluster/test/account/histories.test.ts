import { appendFile, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { followHistories, roundTripsAfter } from "../../src/account/histories.ts";

const event = (at: number, kind: string, timestamp: number, more: object = {}) =>
  `${JSON.stringify({ at, kind, client: 0, timestamp, operations: [], readOnly: false, seq: 1, results: [], ...more })}\n`;

function roundTripsIn(folder: string, since = 0) {
  const [events, trips] = [followHistories(folder), roundTripsAfter(since)];
  return async () => trips(await events());
}

describe("the round-trip reader", () => {
  let folder: string;
  const append = (text: string, name = "client-0.jsonl") => appendFile(join(folder, name), text);

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), "bft-round-trips-"));
  });
  afterEach(() => rm(folder, { recursive: true, force: true }));

  it("returns the durations of newly answered requests", async () => {
    await append(event(1, "invoked", 7) + event(5, "answered", 7));
    const trips = roundTripsIn(folder, 6);
    expect(await trips()).to.deep.equal([]);
    await append(event(10, "invoked", 8) + event(11, "invoked", 9) + event(14.5, "answered", 9));
    expect(await trips()).to.deep.equal([3.5]);
    await append(event(30, "answered", 8));
    await append(event(50, "invoked", 1) + event(52, "answered", 1), "client-1.jsonl");
    expect(await trips()).to.have.members([20, 2]);
    expect(await trips()).to.deep.equal([]);
  });

  it("counts only one round trip if a client must resubmit a read-only request", async () => {
    const trips = roundTripsIn(folder);
    await trips();
    await append(event(1, "invoked", 1) + event(4, "fell-back", 2, { from: 1 }) + event(9, "answered", 2));
    expect(await trips()).to.deep.equal([8]);
  });

  it("reassembles a line that was written in two parts", async () => {
    const trips = roundTripsIn(folder);
    await trips();
    const text = event(1, "invoked", 1) + event(9, "answered", 1);
    await append(text.slice(0, 30));
    expect(await trips()).to.deep.equal([]);
    await append(text.slice(30));
    expect(await trips()).to.deep.equal([8]);
  });

  it("keeps the answers to earlier requests if it must skip a part of a history", async () => {
    const trips = roundTripsIn(folder);
    await append(event(1, "invoked", 1));
    await trips();
    await append(`${event(9, "answered", 1)}${"x".repeat(200_000)}\n`);
    expect(await trips()).to.deep.equal([8]);
  });

  it("ignores overlong and malformed lines", async () => {
    const trips = roundTripsIn(folder);
    await trips();
    await append([event(1, "invoked", 1), "x".repeat(200_000), "\n", event(2, "invoked", 2), event(5, "answered", 2)].join(""));
    await writeFile(join(folder, "client-9.jsonl"), 'null\n{"at":"soon"}\n[1]\n{"at":1,"kind":"answered","timestamp":4}\n');
    expect(await trips()).to.deep.equal([3]);
    await append(event(9, "answered", 1));
    expect(await trips()).to.deep.equal([]);
  });

  it("returns each round trip only once if two calls overlap", async () => {
    const trips = roundTripsIn(folder);
    await trips();
    await append(event(1, "invoked", 1) + event(9, "answered", 1));
    expect((await Promise.all([trips(), trips()])).flat()).to.deep.equal([8]);
  });

  it("returns an empty list if the folder that it reads does not exist", async () => {
    expect(await roundTripsIn(join(folder, "nowhere"))()).to.deep.equal([]);
  });
});
