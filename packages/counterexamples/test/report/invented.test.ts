import { type Plan, phrasesOfLie } from "@bft/sim";
import { HangError, ProgramError, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { FIELD_CHANGES } from "../../../sim/src/program-lies/invented/changes.ts";
import { scripted, sending, timer } from "../../../sim/test/program/scripted.ts";
import { type Counterexample, explainPlan, symptomOf, withDefinitions } from "../../src/index.ts";

const STEADY = { delayMsMin: 1, delayMsMax: 1 };
const reportOf = (plan: Plan) => explainPlan(plan) ?? expect.fail("no violation");
const sentencesOf = ({ scenes }: Counterexample) => scenes.flatMap(({ beats }) => beats.map(({ text }) => text));

describe("the report of an invented lie", () => {
  function planWith(behaviour: string, error: Error | null, more = {}): Plan {
    const { core } = scripted("trusts data", ({ type, body, from }, id) => {
      if (error !== null && id === 0 && from === 3 && body?.data !== "0x03") throw error;
      if (type === "init") return [timer(10 + 10 * id)];
      return type === "timer" ? [sending("vote", 0, { vote: "aa", data: `0x0${id}` })] : [];
    });
    const cue = { at: 0, kind: "cue", replica: 3, behaviour, message: "vote", height: 1, round: 0, ...more } as const;
    const plan = worldOf(core.name, 1, {
      happens: [cue],
      liars: [{ replica: 3, behaviour: "on-cue" }],
      network: STEADY,
      withinMs: 2_000,
    });
    return error === null ? plan : { ...plan, without: ["liveness"] };
  }
  const panic = new ProgramError("ended instead of answering\npanic: no data");
  const dropped = "Replica 3 lies in its vote (round 0): it leaves out the field data.";

  it("says which field of which message was changed, and that the crash needs this", () => {
    const sentences = sentencesOf(reportOf(planWith("drop(data)", panic)));
    expect(sentences).to.include(dropped);
    expect(sentences.join()).to.include("without it, the run has no crash").and.not.include("drop(");
  });

  it("tells the lie behind a hang, which it can't test", () => {
    const sentences = sentencesOf(reportOf(planWith("drop(data)", new HangError("hangs"))));
    expect(sentences.join()).to.include(dropped).and.not.include("without it");
  });

  it("tells a lasting repetition and fast links, but doesn't blame them for a stall that remains", () => {
    const plan = planWith("twice()", null, { onward: true });
    expect(sentencesOf(reportOf({ ...plan, network: { ...plan.network, fastLiars: true } }))).to.include.members([
      "The links of liars are faster than the others.",
      "Replica 3 lies in its vote (round 0) and in every later vote: it sends the message twice.",
      "Replicas 0, 1 and 2 get this lie.",
    ]);
  });

  it("names the donor of a field, which the symptom doesn't", () => {
    const copying = (donor: number) => planWith(`copy(data,vote/1/0/from-${donor},data)`, panic);
    expect(sentencesOf(reportOf(copying(1))).join()).to.include("the field data with that of replica 1's vote");
    for (const donor of [1, 2]) expect(symptomOf(copying(donor))?.symptom).to.equal("panic: no data");
  });

  it("tells an echo only if the liar had the message to copy", () => {
    const echoing = (round: number) => sentencesOf(reportOf(planWith(`echo(vote/1/${round}/from-1)`, null))).join();
    expect(echoing(0)).to.include("sends a copy");
    expect(echoing(7)).not.to.include("sends a copy");
  });

  it("doesn't call a replica merely silent if it has lied before", () => {
    const plan = planWith("drop(data)", null);
    const silence = { at: 100, kind: "behave", replica: 3, behaviour: "silent", accomplices: [] } as const;
    const report = reportOf({ ...plan, actions: [...plan.actions, silence].sort((a, b) => a.at - b.at) });
    expect(sentencesOf(report)).to.include("Replica 3 lies (silent for a part of the run).");
  });

  it("has words for every change of a field", () => {
    for (const verb of FIELD_CHANGES.keys()) expect(phrasesOfLie(`${verb}(a%20;b.0)`).join()).to.match(/the (field|list) a b\.0/);
  });
});

describe("the report of a crash in a chained program", () => {
  let report: Counterexample;
  before(() => {
    // Replicas 0 and 1 enter round 1 as they vote, so the others' votes reach them only there.
    const { core } = scripted("moves on early", ({ type, name, body }, id) => {
      if (type === "init") return id === 0 ? [timer(10, "propose"), timer(100, "fetch")] : [];
      if (name === "propose") return [sending("proposal", 0, { vote: "aa", parent: "00" }), sending("vote", 0, { vote: "aa" })];
      if (name === "fetch") return [sending("fetch", 1, {}, 1)];
      if (body?.type === "fetch") throw new ProgramError("ended instead of answering\npanic: no block");
      if (body?.type !== "proposal") return [];
      return [sending("vote", 0, { vote: "aa" }), ...(id < 2 ? [sending("new-view", 1)] : [])];
    });
    const happens = [
      { at: 50, kind: "crash", replica: 2, effects: 0, torn: 0 },
      { at: 60, kind: "restart", replica: 2 },
    ] as const;
    report = reportOf(worldOf(core.name, 1, { network: STEADY, happens }));
  });

  it("says whose votes arrive, but not whether they are a quorum in time", () => {
    const cells = report.grid.rows.flatMap((row) => row.cells?.flat() ?? []).map(({ text }) => text);
    expect(cells.filter((text) => text === "hears 0,1,2,3")).to.have.length(4);
    expect([...cells, ...sentencesOf(report)].join()).not.to.match(/in time|no quorum|late/);
  });

  it("omits the height with which all messages are labelled", () => {
    expect(sentencesOf(report).join()).to.include("is fetch for round 1, from replica 0").and.not.include("height");
  });

  it("names the restarts", () => {
    expect(sentencesOf(report)).to.include("Replica 2 starts again.");
  });
});

describe("the report of a fork in a program's chain", () => {
  /** For each round with a proposal: its block and the parent. Replica 0 decides bb, and replica 1 decides dd. */
  const BLOCKS = new Map([
    [1, "aa 00"],
    [2, "bb aa"],
    [3, "cc bb"],
    [4, "ff aa"],
    [6, "dd aa"],
    [7, "ee dd"],
  ]);
  let report: Counterexample;
  before(() => {
    const { core } = scripted("has no lock", ({ type, name, body }, id) => {
      if (type === "init") return [...BLOCKS.keys()].flatMap((round) => (round % 4 === id ? timer(10 * round, `${round}`) : []));
      const [vote, parent] = BLOCKS.get(Number(name))?.split(" ") ?? [];
      if (type === "timer") return [sending("proposal", Number(name), { vote, parent, certifies: parent })];
      if (body?.type !== "proposal") return [];
      if (body.parent === ["bb", "dd"][id]) return [{ do: "decide", height: 2, value: body.parent }];
      return id === 2 && body.round < 7 ? [sending("vote", body.round, { vote: body.vote }, 2)] : [];
    });
    report = reportOf(worldOf(core.name, 1, { network: STEADY }));
  });

  it("draws both branches from their common ancestor, with the gaps between their rounds", () => {
    const rows = report.grid.rows.map(({ label, text, cells }) => [
      label,
      ...(cells?.map((cell) => cell.map((each) => each.text).join(" / ")) ?? [text]),
    ]);
    expect(rows).to.deep.equal([
      ["round 1", "A, by 1, the common ancestor"],
      ["round 2", "B on A, by 2; votes of 2, certified / DECIDED by 0 at height 2", "|"],
      ["round 3", "C on B, by 3; votes of 2", "|"],
      ["rounds 4-5", "", "|"],
      ["round 6", "", "D on A, by 2; votes of 2, certified / DECIDED by 1 at height 2"],
      ["round 7", "", "E on D, by 3"],
    ]);
    expect(sentencesOf(report)).to.include.members([
      'Replica 0 decides B when it gets "proposal" for C from replica 3.',
      "Replica 2 votes for C, and then for D on the other branch.",
    ]);
  });

  it("defines the names that it uses and no others, also if a screen leaves parts out", () => {
    expect(sentencesOf(report)).to.include("A is aa, B is bb, C is cc, D is dd, E is ee.");
    const short = withDefinitions({ ...report, grid: { ...report.grid, rows: [] }, scenes: report.scenes.slice(0, 1) });
    expect(sentencesOf(short)).to.include("B is bb, D is dd.");
  });
});
