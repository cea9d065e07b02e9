import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SlotStatus } from "@bft/core";
import { ClusterPaths, createCluster } from "@bft/replica";
import { expect } from "chai";
import { explainIn, explainUnanswered, subjectNow } from "../../src/explain/explain.ts";
import type { Cluster } from "../../src/folder/cluster.ts";
import { allUp, reported, seen, slot, status } from "../support/fixtures.ts";

describe("bft explain on a stopped cluster", () => {
  let cluster: Cluster;

  beforeEach(async () => {
    const dir = mkdtempSync(join(tmpdir(), "bft-explain-"));
    cluster = {
      dir,
      config: await createCluster({ dir, faults: 1, service: "kv", basePort: null }),
    };
  });
  afterEach(() => rmSync(cluster.dir, { recursive: true, force: true }));

  it("says that the cluster has no traces", async () => {
    const steps: string[] = [];
    const { kind, notes, advice } = await explainIn(cluster, { kind: "seq", seq: 1 }, (doing) => steps.push(doing));
    expect(kind).to.equal("too-few");
    expect(notes).to.deep.equal(["this cluster has no traces, so this shows only what the replicas report now"]);
    expect(advice).to.match(/^bft up --dir /);
    expect(steps).to.have.length(2);
  });

  it("warns that the senders of unsigned messages are not verified", async () => {
    const unsigned = { ...cluster, config: { ...cluster.config, auth: "none" } } as const;
    const { notes } = await explainIn(unsigned, { kind: "seq", seq: 1 }, () => undefined);
    expect(notes).to.have.length(2);
    expect(notes[1]).to.match(/^this cluster does not sign its messages .*nobody has verified the senders/);
  });

  it("says which messages nobody can prove if the cluster uses MACs", async () => {
    const notesOf = async (protocol: string) => {
      const config = { ...cluster.config, auth: "macs", protocol } as const;
      return (await explainIn({ ...cluster, config }, { kind: "seq", seq: 1 }, () => undefined)).notes;
    };
    expect((await notesOf("pbft")).at(-1)).to.match(/^commits and replies carry no signatures/);
    expect((await notesOf("hotstuff")).at(-1)).to.match(/^replies carry no signatures/);
  });

  it("without arguments, says how to start the cluster", async () => {
    const error = await explainIn(cluster, null, () => undefined).catch((caught: unknown) => caught);
    expect(error).to.include({ code: "not-running", exitCode: 1 });
    expect((error as Error).message).to.match(/ is not running; start it with: bft up --dir /);
  });

  it("ignores unreadable trace files", async () => {
    const paths = new ClusterPaths(cluster.dir);
    mkdirSync(join(paths.trace(0), "000000.jsonl"), { recursive: true });
    mkdirSync(paths.trace(1), { recursive: true });
    writeFileSync(join(paths.trace(1), "000000.jsonl"), "\u0000".repeat(100_000));
    const { notes } = await explainIn(cluster, { kind: "request", client: 0, timestamp: 5 }, () => undefined);
    expect(notes).to.have.length(1);
  });

  it("never throws an error while explaining a timeout", async () => {
    rmSync(cluster.dir, { recursive: true, force: true });
    const explanation = await explainUnanswered(cluster, { client: 0, timestamp: 5 });
    expect(explanation?.kind).to.equal("lost");
    expect(
      await explainUnanswered(
        { ...cluster, config: { ...cluster.config, protocol: "none" as "pbft" } },
        { client: 0, timestamp: 5 },
      ),
    ).to.equal(null);
  });
});

describe("bft explain without arguments", () => {
  const waiting = [
    { client: 3, timestamp: 17 },
    { client: 4, timestamp: 1 },
  ];

  it("chooses the request that has been waiting the longest", () => {
    const lies = reported(status(0, 4, { behaviour: "silent", machine: { waiting: [{ client: 9, timestamp: 9 }] } }));
    const knows = reported(status(2, 4, { machine: { waiting } }));
    expect(subjectNow(seen([lies, knows]))).to.deep.equal({ kind: "request", client: 3, timestamp: 17 });
  });

  it("chooses the newest sequence number if no request is waiting", () => {
    expect(subjectNow(seen([reported(status(1, 4, { machine: { lastExecuted: 7, slots: [slot(9)] } }))]))).to.deep.equal({
      kind: "seq",
      seq: 9,
    });
    expect(subjectNow(seen(allUp()))).to.equal(null);
  });

  it("chooses a fork, even if one side is empty, later numbers follow, and requests wait", () => {
    const empty = slot(4, 4, { digest: "other", requests: 0, operations: 0, contains: [] });
    const reports = [slot(4), empty].map((forked, id) =>
      reported(status(id, 4, { machine: { lastExecuted: 5, slots: [slot(3), forked, slot(5)], waiting } })),
    );
    expect(subjectNow(seen(reports))).to.deep.equal({ kind: "seq", seq: 4 });
  });

  it("ignores empty batches, which follow each request in HotStuff", () => {
    const newest = (...slots: readonly SlotStatus[]) =>
      subjectNow(seen([reported(status(1, 4, { machine: { lastExecuted: 6, slots } }))]));
    const empty = { requests: 0, operations: 0, contains: [] };
    expect(newest(slot(5), slot(6, 4, empty), slot(7, 4, empty))).to.deep.equal({ kind: "seq", seq: 5 });
    expect(newest(slot(7, 4, empty))).to.deep.equal({ kind: "seq", seq: 6 });
    expect(newest(slot(6, 4, empty))).to.deep.equal({ kind: "seq", seq: 6 });
  });
});
