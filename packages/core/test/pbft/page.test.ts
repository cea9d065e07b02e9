import { range } from "@bft/core";
import { addProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import page from "../../src/protocols/one-file/pbft.ts";
import type { Batch, Message } from "../../src/runtime/one-file/interface.ts";
import { batchNamed } from "../support/forge.ts";
import { certified, OneFileReplica, saying } from "../support/hosted.ts";
import { PAGE } from "../support/page.ts";

const [a, b] = [batchNamed("a"), batchNamed("b", 2)];
const vote = (kind: string, view: number, seq: number, { digest }: Batch): Message => ({ kind, view, seq, digest });
const prePrepare = (view: number, seq: number, batch: Batch): Message => ({ ...vote("pre-prepare", view, seq, batch), batch });
const prepared = (view: number, seq: number, batch: Batch) =>
  certified("prepared", vote("prepare", view, seq, batch), [0, 1, 2, 3].filter((id) => id !== view % 4).slice(0, 2));
const viewChange = (view: number, ...proofs: readonly object[]): Message => ({ kind: "view-change", view, stable: null, proofs });
const kindsIn = (messages: readonly Message[]) => messages.map(({ kind, view }) => `${kind} ${view}`);

describe("PBFT on one page", () => {
  it("§4.2: a backup accepts the primary's first pre-prepare for a number, and no other", () => {
    const backup = new OneFileReplica(PAGE, 3);
    expect(backup.hear([0, prePrepare(0, 1, a)])).to.deep.equal([vote("prepare", 0, 1, a)]);
    expect(backup.hear([0, prePrepare(0, 1, b)])).to.deep.equal([]);
    expect(new OneFileReplica(PAGE, 3).hear([1, prePrepare(0, 1, a)]), "not from the primary").to.deep.equal([]);
  });

  it("§4.2: several batches can be in progress, and are executed in order", () => {
    const backup = new OneFileReplica(PAGE, 3);
    backup.hear([0, prePrepare(0, 1, a)], [0, prePrepare(0, 2, b)]);
    const commits = backup.hear([1, vote("prepare", 0, 2, b)], [1, vote("prepare", 0, 1, a)]);
    expect(commits.map(({ kind, seq }) => `${kind} ${seq}`)).to.have.members(["commit 1", "commit 2"]);
    backup.hear([0, vote("commit", 0, 2, b)], [1, vote("commit", 0, 2, b)]);
    expect(backup.executed).to.equal(0);
    backup.hear([0, vote("commit", 0, 1, a)], [1, vote("commit", 0, 1, a)]);
    expect(backup.executed).to.equal(2);
  });

  it("§4.4: in a new view, the work for a vote does not depend on how many batches are in progress", () => {
    /** How often the page looks into its log while a backup repeats the batches. */
    function looksFor(count: number): number {
      let looks = 0;
      const name = `./counting-page-${count}.js`;
      const counting: typeof page.start = (replica) => {
        const rememberEach = replica.rememberEach.bind(replica);
        replica.rememberEach = (initial) => {
          const log = rememberEach(initial);
          return (seq) => {
            looks += 1;
            return log(seq);
          };
        };
        return page.start(replica);
      };
      addProtocol(name, { ...page, start: counting });
      const backup = new OneFileReplica(name, 3, undefined, { checkpointInterval: 64, pipelineDepth: 128 });
      const batches = range(count, 1).map((seq) => [seq, batchNamed("a", seq)] as const);
      for (const [seq, batch] of batches) backup.hear([0, prePrepare(0, seq, batch)]);
      const proofs = batches.map(([seq, batch]) => ({ prepared: prepared(0, seq, batch) }));
      backup.hear([1, { kind: "new-view", view: 1, viewChanges: certified("viewChanges", viewChange(1, ...proofs)) }]);
      looks = 0;
      for (const [seq, batch] of batches) backup.hear([1, { ...prePrepare(1, seq, batch), batch: null }]);
      const commits = batches.flatMap(([seq, batch]) => backup.hear([2, vote("prepare", 1, seq, batch)]));
      expect(commits).to.have.lengthOf(count);
      return looks;
    }
    expect(looksFor(80)).to.equal(4 * looksFor(20));
  });

  it("§4.4: a view-change proves what has prepared, and the next view repeats the batch of the latest view", () => {
    const primary = new OneFileReplica(PAGE, 2);
    const older = { prepared: prepared(0, 1, a) };
    const newer = { prepared: prepared(1, 1, b) };
    expect(kindsIn(primary.hear([0, viewChange(2, older)], [3, viewChange(2, newer)]))).to.deep.equal(["view-change 2"]);
    expect(primary.machine.said("fetch-batch"), "it lacks both batches").to.have.lengthOf(2);
    const said = [a, b].flatMap(({ bytes }) => primary.fetched(0, bytes));
    expect(kindsIn(said)).to.deep.equal(["new-view 2", "pre-prepare 2"]);
    expect(said[1]).to.include({ digest: b.digest, batch: null });
  });

  it("§4.4: a backup votes for a repeated batch only once it has fetched it", () => {
    const backup = new OneFileReplica(PAGE, 3);
    const viewChanges = certified("viewChanges", viewChange(1, { prepared: prepared(0, 1, a) }));
    expect(
      backup.hear([1, { kind: "new-view", view: 1, viewChanges }], [1, { ...prePrepare(1, 1, a), batch: null }]),
    ).to.deep.equal([]);
    expect(backup.fetched(2, a.bytes)).to.deep.equal([vote("prepare", 1, 1, a)]);
  });

  it("§4.4: the next primary waits for others if a view-change names a batch that nobody has", () => {
    const primary = new OneFileReplica(PAGE, 1);
    const lie = { prepared: prepared(0, 1, a) };
    expect(kindsIn(primary.hear([0, viewChange(1, lie)], [2, viewChange(1)]))).to.not.include("new-view 1");
    expect(kindsIn(primary.hear([3, viewChange(1)]))).to.include("new-view 1");
  });

  it("§4.4: a backup refuses a new-view with a view-change that no correct replica sends", () => {
    const backup = new OneFileReplica(PAGE, 3);
    const changes = (first: Message) => certified("viewChanges", first);
    const late = viewChange(1, { prepared: prepared(2, 1, a) });
    backup.hear([1, { kind: "new-view", view: 1, viewChanges: changes(late) }]);
    expect(backup.machine.status.view).to.equal(0);
    backup.hear([1, { kind: "new-view", view: 1, viewChanges: changes(viewChange(1)) }]);
    expect(backup.machine.status.view).to.equal(1);
  });

  it("§4.5.2: a replica joins f+1 others that want later views, in the lowest of these", () => {
    const backup = new OneFileReplica(PAGE, 3);
    expect(backup.hear([0, viewChange(5)])).to.deep.equal([]);
    expect(kindsIn(backup.hear([1, viewChange(6)]))).to.deep.equal(["view-change 5"]);
  });

  it("§4.5.2: each failed view doubles the timeout, also after a restart", () => {
    const backup = new OneFileReplica(PAGE, 3);
    backup.ask("x");
    const first = backup.machine.timers.get("request") ?? 0;
    expect(kindsIn(backup.fire("request"))).to.deep.equal(["view-change 1"]);
    backup.hear([0, viewChange(1)], [1, viewChange(1)]);
    expect(backup.machine.timers.get("new-view")).to.equal(2 * first);
    const again = backup.machine.restarted();
    again.deliver(saying(0, viewChange(1)), saying(1, viewChange(1)));
    expect(again.timers.get("new-view")).to.equal(2 * first);
  });

  it("§4.5.2: a primary that executes other batches, but not the oldest request, does not shorten the timeout", () => {
    const backup = new OneFileReplica(PAGE, 3);
    backup.ask("x", 7);
    const first = backup.machine.timers.get("request") ?? 0;
    backup.fire("request");
    backup.hear([1, { kind: "new-view", view: 1, viewChanges: certified("viewChanges", viewChange(1)) }]);
    backup.hear(
      [1, prePrepare(1, 1, a)],
      [0, vote("prepare", 1, 1, a)],
      [0, vote("commit", 1, 1, a)],
      [1, vote("commit", 1, 1, a)],
    );
    expect(backup.executed).to.equal(1);
    expect(kindsIn(backup.fire("request"))).to.deep.equal(["view-change 2"]);
    backup.hear([0, viewChange(2)], [1, viewChange(2)]);
    expect(backup.machine.timers.get("new-view")).to.equal(4 * first);
  });
});
