import { CUT } from "@bft/basics/faults";
import { verdictOf } from "@bft/cluster/model/verdict";
import { findingsOf, stepsOf } from "@bft/observe/account";
import { expect } from "chai";
import { START_MS } from "../../../cluster/test/support/fixtures.ts";
import { movingOnly } from "../../src/dashboard/cut-off.ts";
import { notesOf } from "../../src/dashboard/overview/notes.ts";
import { reduce } from "../../src/dashboard/reducer.ts";
import { killing, lying } from "../account/examples.ts";
import { Lecture } from "../account/lecture.ts";
import { headlineOf, historyOf } from "../account/screens.ts";
import { textOf } from "../support/screens.ts";

const HEAL = { kind: "heal" };
const cutting = (...group) => ({ kind: "partition", groups: [group] });
const doing = (kind, ...replicas) => ({ kind, replicas });
const after = (steps, protocol = "pbft", seed = 1) => new Lecture(protocol, 1, seed).play(steps);
const lieStory = ({ shown }) => findingsOf(shown.replay.account).map(({ text }) => text);

describe("a fork on the dashboard", () => {
  const FORKS = [
    ["pbft", [0, 1], "collude", [2, 3]],
    ["raft", [0], "equivocate", [1, 2]],
  ];
  for (const [protocol, liars, lie, victims] of FORKS)
    it(`stays after traffic, checkpoints and restarts (${protocol})`, () => {
      const lecture = new Lecture(protocol, 1, 1, { checkpointInterval: 16 });
      lecture.play(["set x 1", lying(lie, ...liars), "set x 4"], 1500);
      const { cause, sinceMs } = verdictOf(lecture.state.cluster);
      expect(cause).to.deep.include({ kind: "fork", replicas: victims, differs: "batch", areCorrect: true });
      lecture.play([lying(null, ...liars), 40, killing(...victims), doing("restart", ...victims)], 500);
      expect(verdictOf(lecture.state.cluster)).to.deep.include({ cause, sinceMs });
    });
});

describe("a fork that nobody has watched", () => {
  it("shows in the states after the next checkpoint", () => {
    const lecture = new Lecture("raft", 1, 1, { checkpointInterval: 40 });
    lecture.play([lying("equivocate", 0), "set x 4", lying(null, 0), 40], 1500);
    expect(verdictOf(lecture.firstLook()).cause).to.deep.include({ kind: "fork", differs: "state", seq: 40, replicas: [1, 2] });
  });

  it("can show in a one-file protocol, whose replicas report a checkpoint even if no quorum confirms it", () => {
    const lecture = new Lecture("tendermint", 1, 1, { checkpointInterval: 4 });
    lecture.cluster.obey({ kind: "link", from: lecture.ids, to: lecture.ids, impairment: { ...CUT, kind: "checkpoint" } });
    const { checkpoint, lowWaterMark } = lecture.play([5], 500).cluster.status(0);
    expect([checkpoint.seq, lowWaterMark]).to.deep.equal([4, 0]);
  });
});

describe("the dashboard's history", () => {
  const REPAIRS = [
    [cutting(0, 1), HEAL, "Link faults were removed."],
    [killing(0, 2), doing("restart", 2), "Replica 2 came back."],
    [doing("pause", 0, 2), doing("resume", 2), "Replica 2 continued."],
  ];
  for (const [fault, repair, row] of REPAIRS)
    it(`tells the new primary only after the ${repair.kind} that has restored the quorum`, () => {
      const [, asked, repaired, changed] = historyOf(after([fault, "set x 1", repair]).shown);
      expect(asked).to.contain("asked for view 1");
      expect(repaired).to.equal(row);
      expect(changed).to.contain("replica 1 became the primary of view 1");
    });

  it("tells apart the replica that has only caught up", () => {
    expect(historyOf(after([cutting(3), "set x 1", HEAL]).shown)[1]).to.match(/by 3 replicas, later by replica 3$/);
  });

  it("keeps the lie and the first fork when later forks fill the panel", () => {
    const { shown } = after([lying("collude", 0, 1), "set x 1", 20]);
    expect(textOf(shown)).to.contain("set to lie").and.contain("sequence number 1 a fork: set x 1");
  });

  it("gives no number to a request that waits in a DAG", () => {
    expect(historyOf(after([killing(2, 3), "set x 1"], "mysticeti").shown).at(-1)).to.equal("request  set x 1 waits");
  });

  it("has one row for a cut, and says which links a new partition has healed", () => {
    expect(historyOf(after([cutting(2), cutting(3)]).shown)).to.deep.equal([
      "Replica 2 was cut off from the others.",
      "The links from replicas 0 and 1 to replica 2, and back, were healed.",
      "Replica 3 was cut off from the others.",
    ]);
  });

  it("lets nothing wait if a lone replica asks for a ballot, or if a liar copies an answered request", () => {
    expect(textOf(after(["set x 1", cutting(2)], "multipaxos").shown))
      .to.contain("asked for ballot")
      .and.not.contain("waits");
    expect(textOf(after([lying("seq-off-by-one", 0), "set x 1"]).shown))
      .to.contain("set x 1 → ok")
      .and.not.contain("waits");
  });

  it("shows the empty number that a censor has proposed", () => {
    expect(textOf(after(["set x 1", lying("censor", 0), "set x 2"]).shown)).to.match(/sequence numbers? 2 [^→]*empty proposal/);
  });

  it("says that an operation has no answer only until it has one", () => {
    const late = reduce(after([]).shown, { kind: "late", operations: ["get x"] }).state;
    expect(historyOf(late)).to.deep.equal(["get x has no answer yet"]);
    expect(historyOf(reduce(late, { kind: "late", operations: [] }).state)).to.deep.equal([]);
  });

  it("never puts two equal repairs in a row when it is shortened", () => {
    const { shown } = after([1, 2, 3].flatMap((id) => [cutting(0, id), HEAL]));
    for (const rows of [16, 18, 20, 22, 24])
      expect(textOf({ ...shown, size: { columns: 60, rows } }))
        .to.contain("were removed")
        .and.not.contain("removed. Link faults were");
  });
});

describe("the outcome of a lie without a contradiction", () => {
  const REPLACED = "The lie failed: the backups timed out, and replaced the primary.";
  const LATE = "as the primary, it did not get the request decided in time";
  const STORIES = [
    ["silent", 0, LATE, REPLACED],
    ["censor", 0, LATE, REPLACED],
    ["too-few", 0, "as the primary, it sent its proposal only to replica", REPLACED],
    ["silent", 3, "its vote in view 0 was missing", "The lie failed: the others had a quorum by themselves."],
    [
      "seq-off-by-one",
      0,
      "proposed the same request as sequence number 2",
      "The lie failed: a correct replica executes each request only once.",
    ],
  ];
  for (const [lie, liar, deed, outcome] of STORIES)
    it(`is told for ${lie} at replica ${liar}`, () => {
      const [lied, ended] = lieStory(after([lying(lie, liar), "set x 1"]));
      expect(lied).to.contain(`Replica ${liar} was set to lie (${lie}), and ${deed}`);
      expect(ended).to.equal(outcome);
    });

  it("names an invalid proposal before its refusal", () => {
    expect(lieStory(after([lying("wrong-digest", 0), "set y 2"]))[0]).to.match(
      /^Replica 0 lies: it proposes a falsified "set y 2"\. .* refuse /,
    );
    for (const seed of [1, 2, 3, 4, 5, 6])
      expect(lieStory(after([lying("invent-operation", 0), "set y 4"], "pbft", seed))[0]).to.match(
        /copies of "set y 4".* refuse /,
      );
  });
});

describe("the dashboard during a lecture", () => {
  it("calls no replica down before it has spoken, and dates an election that came first", () => {
    const firstStep = ({ shown }) => stepsOf(shown.replay.account)[0].text;
    expect(firstStep(after([killing(2, 3), "set x 1", killing(0)]))).to.not.match(/0.* down/);
    expect(firstStep(after(["set x 1", killing(0), "set x 2"], "multipaxos"))).to.contain("began before this request");
  });

  it("names the former liar whose blocks stall a DAG after one crash", () => {
    const lecture = new Lecture("bullshark", 1, 1).play(["set a 1", lying("equivocate", 1), 2, lying(null, 1), killing(2)], 1000);
    expect(headlineOf(lecture.play(["set x 1"], 15_000).shown.cluster)).to.match(/^STALLED .* replica 1 was set to lie before/);
  });

  it("doesn't take a restarted leader for a candidate for its old ballot", () => {
    const lecture = after(["set x 1", killing(0, 1, 2)], "multipaxos").play([doing("restart", 0, 1, 2)], 300);
    expect(
      notesOf(lecture.shown)
        .map(({ text }) => text)
        .join(),
    ).to.not.contain("asks for ballot 0");
  });

  it("says why a replica got nothing", () => {
    expect(textOf(after([doing("pause", 3), "set x 1"]).shown)).to.contain("replica 3 was paused gets nothing");
    expect(textOf(after([cutting(3), "set x 1"]).shown)).to.contain("replica 3 was cut off gets nothing");
  });

  it("replays the election that has succeeded, and not those of a replica that is cut off", () => {
    const { account } = after(["set x 1", cutting(0), cutting(0), cutting(0), "set x 2"], "multipaxos").shown.replay;
    const changes = stepsOf(account)
      .map(({ act }) => account.acts[act])
      .filter(({ kind }) => kind === "change");
    expect(changes.at(-1).leader).to.be.oneOf([1, 2]);
  });

  it("keeps the other cuts when X cuts off or reconnects one replica", () => {
    const lecture = after([cutting(2)]);
    const second = movingOnly(3, true, lecture.state.cluster);
    expect(second.groups).to.deep.equal([[3], [0, 1], [2]]);
    expect(movingOnly(2, false, lecture.state.cluster)).to.deep.equal(HEAL);
    expect(movingOnly(2, false, lecture.play([second]).state.cluster).groups).to.deep.equal([[0, 1, 2], [3]]);
  });

  it("advises a command that keeps the dashboard open, if all replicas are down", () => {
    expect(headlineOf(after([killing(0, 1, 2, 3)]).state.cluster)).to.equal(
      "STALLED  All replicas are down. Bring them back with: bft restart all",
    );
  });

  it("dates the verdict by the fault that has caused it", () => {
    const { state, deeds } = after([cutting(0, 1)]);
    expect(verdictOf(state.cluster)).to.deep.include({
      cause: { kind: "links-cut", isNetwork: false },
      sinceMs: START_MS + deeds[0].at,
    });
  });

  for (const protocol of ["pbft", "raft", "multipaxos", "hotstuff", "tendermint", "bullshark", "mysticeti"])
    it(`counts a long timeout down, and calls it no stall (${protocol})`, () => {
      const lecture = new Lecture(protocol, 1, 1, { viewChangeTimeoutMs: 240_000 });
      const leader = protocol === "bullshark" || protocol === "mysticeti" ? 1 : lecture.cluster.status(2).primary;
      const secondsLeft = () => {
        const [, minutes = 0, seconds] = / in (?:(\d+) min )?([\d.]+) s/.exec(notesOf(lecture.state)[0].text);
        return 60 * minutes + Number(seconds);
      };
      lecture.play([killing(leader), "set x 1"], 2000);
      const first = secondsLeft();
      lecture.wait(10_000);
      expect(secondsLeft()).to.be.below(first);
      expect(verdictOf(lecture.state.cluster).kind).to.equal("waits");
    });
});
