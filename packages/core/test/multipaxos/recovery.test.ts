import { NOTHING_SAVED } from "@bft/core";
import { MULTIPAXOS } from "@bft/core/multipaxos";
import { expect } from "chai";
import { crossed, scaled } from "../../../../test/support/profile.ts";
import { CrashCluster } from "../support/crash-cluster.ts";
import { acceptOf, chosenOf, heartbeatOf, LonePaxos, messagesIn, prepareOf, valueNamed } from "./lone.ts";

/**
 * Runs a cluster in which replica `id` crashes right after writing its `nth` record, and restarts later. The leader can crash,
 * too. The safety check throws if a replica contradicts itself. Returns whether replica `id` crashed.
 */
function crashAt(id: number, nth: number, saveDelayMs: number): boolean {
  const cluster = new CrashCluster(MULTIPAXOS, {
    config: { checkpointInterval: 4, viewChangeTimeoutMs: 300 },
    saveDelayMs: () => saveDelayMs,
  });
  let written = 0;
  let crashed = false;
  cluster.crashAfter = (replica) => {
    if (replica !== id || crashed || ++written <= nth) return false;
    crashed = true;
    cluster.after(2_000, () => cluster.start(id));
    return true;
  };
  for (let i = 0; i < 6; i++) cluster.ask(`set k${i} ${i}`);
  const leader = cluster.leader();
  if (!crashed && leader !== null && leader !== id) {
    cluster.kill(leader);
    for (let i = 6; i < 12; i++) cluster.ask(`set k${i} ${i}`);
    cluster.start(leader);
  }
  for (let i = 12; i < 18; i++) cluster.ask(`set k${i} ${i}`);
  cluster.run(2_500);
  cluster.runUntil(() => cluster.isLevel, 10_000);
  for (let i = 12; i < 18; i++) expect(cluster.ask(`get k${i}`).results[0]?.value).to.equal(`${i}`);
  return crashed;
}

describe("Paxos Made Simple §2.5: stable storage", () => {
  it("a replica that lost its disk names only the ballots of a later epoch, which nobody else might know", () => {
    const refusedBy = (promised: number) => {
      const lone = new LonePaxos(1, {}, { ...NOTHING_SAVED, lost: true });
      lone.deliver(heartbeatOf(promised, 0));
      return messagesIn(lone.deliver(heartbeatOf(0, 0)), "refused").map((message) => message.promised as number);
    };
    expect([refusedBy(3), refusedBy(1_000_002)]).to.deep.equal([[], [1_000_002]]);
  });

  for (const [id, saveDelayMs] of crossed(scaled([0, 1], [0, 1, 2]), [0, 1_000]))
    it(`replica ${id} survives a crash after any disk write (snapshot delay: ${saveDelayMs} ms)`, () => {
      let crashes = 0;
      while (crashAt(id, crashes, saveDelayMs)) crashes += 1;
      expect(crashes, "the replica crashed, each time after another record").to.be.greaterThan(25);
    });

  it("a replica can restart from a log that contains every record twice", () => {
    const lone = new LonePaxos(1, { checkpointInterval: 2 });
    const all: Uint8Array[] = [];
    for (let seq = 1; seq <= 7; seq++) {
      const ballot = seq < 5 ? 0 : 2;
      const effects = lone.deliver(acceptOf(ballot, seq, valueNamed("x", seq), seq - 1), heartbeatOf(ballot, seq - (seq % 2)));
      for (const effect of effects) {
        if (effect.kind === "persist") all.push(effect.record);
        if (effect.kind === "checkpoint-stable") all.push(...effect.records);
      }
    }
    const back = lone.restarted(all);
    const again = new LonePaxos(1, lone.config, { state: null, records: [...all, ...all], lost: false });
    for (const each of [back, again]) {
      expect(each.status).to.include({ view: 2, primary: null, lastExecuted: 6, lowWaterMark: 6 });
      expect(each.status.checkpoint).to.deep.equal(lone.status.checkpoint);
    }
  });

  it("an acceptor that restarts from a snapshot remembers its promise and accepted proposals", () => {
    const lone = new LonePaxos(1, { checkpointInterval: 2 });
    const late = valueNamed("late", 4);
    lone.deliver(prepareOf(6), acceptOf(6, 4, late));
    for (const seq of [1, 2]) lone.deliver(acceptOf(6, seq, valueNamed("x", seq), seq));
    expect(lone.state?.seq, "the snapshot replaced the records").to.equal(2);
    const [promise] = messagesIn(lone.restarted().deliver(prepareOf(8, 3)), "promise");
    expect(promise?.accepted).to.deep.equal([{ seq: 4, ballot: 6, ...late }]);
    const other = new LonePaxos(1, { checkpointInterval: 2 });
    other.deliver(acceptOf(0, 1, valueNamed("x", 1)), acceptOf(0, 2, valueNamed("x", 2), 1), heartbeatOf(0, 1));
    other.deliver(heartbeatOf(0, 2), prepareOf(5), heartbeatOf(5, 2));
    expect(other.restarted().status.view).to.equal(5);
    lone.deliver(acceptOf(6, 3, valueNamed("x", 3), 4));
    expect(lone.state?.seq).to.equal(4);
    expect(lone.restarted().status.view, "the promise outlives the replaced records").to.equal(6);
  });

  it("a restarted replica replays the chosen value, not another value that it accepted", () => {
    const lone = new LonePaxos(1);
    const chosen = valueNamed("chosen");
    lone.deliver(acceptOf(0, 1, valueNamed("never")), heartbeatOf(2, 1));
    for (let tick = 0; tick < 2; tick++) lone.fire("tick");
    lone.deliver(chosenOf(2, 1, chosen, 2));
    expect(lone.status.lastExecuted).to.equal(1);
    expect(lone.restarted().status.slots[0]).to.include({ digest: chosen.digest, executed: true });
  });

  it("a checkpoint interval that is too small for the log causes a RangeError", () => {
    const lone = new LonePaxos(1);
    lone.deliver(acceptOf(0, 5, valueNamed("x")));
    const saved = { state: null, records: lone.records, lost: false };
    expect(() => new LonePaxos(1, { checkpointInterval: 2 }, saved)).to.throw(RangeError, "checkpointInterval is too small");
  });

  it("a replica refuses to start from a log with a missing record", () => {
    const lone = new LonePaxos(1);
    for (let seq = 1; seq <= 3; seq++) lone.deliver(acceptOf(0, seq, valueNamed("x", seq), seq));
    const holed = lone.records.filter((_, index) => index !== 1);
    expect(() => lone.restarted(holed)).to.throw("the log has a gap: instance 2 follows instance 0");
    const torn = lone.records.filter((_, index) => index !== 0);
    expect(() => lone.restarted(torn)).to.throw("instance 1 was executed, but its value is not in the log");
  });
});
