import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { createCluster, type SubmitOutcome } from "@bft/replica";
import { expect } from "chai";
import { Output } from "../../src/command-line/output.ts";
import { hintAbout } from "../../src/submit/mistyped.ts";
import { reportRace } from "../../src/submit/race.ts";

class Collected extends Output {
  readonly objects: unknown[] = [];
  override object(value: unknown): void {
    this.objects.push(value);
  }
}

describe("what bft submit says about its answers", () => {
  let home: string;
  let cluster: Cluster;
  before(async () => {
    home = await mkdtemp(join(tmpdir(), "bft-answers-"));
    const dir = join(home, ".bft");
    cluster = { dir, config: await createCluster({ dir, faults: 1, service: "kv", basePort: null }) };
  });
  after(() => rm(home, { recursive: true }));

  it("adds incr to the operations that kv lists when it refuses an unknown one", () => {
    const hintFor = (operation: string) => hintAbout(cluster, { operations: [operation], results: [{ ok: false, value: "" }] });
    expect(hintFor("frob x")).to.contain("; kv also knows incr <key> <by>; try: ");
    expect(hintFor("set x")).not.to.contain("incr");
  });

  it("suggests the bare operation at the dashboard's prompt", () => {
    const outcome = { operations: ["set x = it's $5"], results: [{ ok: true, value: "ok" }] };
    expect(hintAbout(cluster, outcome, "prompt")).to.match(/; try: set x it's \$5$/);
  });

  it("includes each rival of a race, whatever errors the earlier rivals have", async () => {
    const outcome = { results: [{ ok: true, value: "ok" }], seq: 1, view: 0, agreed: [], disagreed: [], silent: [] };
    const answered = { ...outcome, operations: ["set x 3"], client: 2, timestamp: 1, ordered: true, latencyMs: 1 };
    const rivals = [
      { operation: "set x 1", client: 0, failure: new ClusterError("window-full", "too many") },
      { operation: "set x 2", client: 1, failure: new ClusterError("client-in-use", "taken") },
      { operation: "set x 3", client: 2, outcome: answered as unknown as SubmitOutcome },
    ];
    const output = new Collected(true);
    expect(await reportRace(cluster, rivals, false, output)).to.equal(1);
    expect(output.objects).to.deep.equal([
      { error: { code: "window-full", message: "too many" } },
      { error: { code: "client-in-use", message: "taken" } },
      answered,
    ]);
  });
});
