import { readFileSync } from "node:fs";
import { range } from "@bft/core";
import { attackOn, type BoardLevel, RULE_LESSONS } from "@bft/play";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.js";
import { FLAWS, type Flaw } from "../../src/flaws/catalogue.js";
import { OUTLINES } from "../../src/flaws/diagram/outlines.js";
import { lessonLines } from "../../src/flaws/lesson.js";
import { ruleLessonLines } from "../../src/flaws/rule-lesson.js";
import { type Comparison, compare, type Screen } from "../../src/flaws/screen.js";
import { keptRunOf, planIn, sourceOf } from "../../src/flaws/source.js";
import { type Line, lineText, lineWidth } from "../../src/terminal/line.js";
import { addTemplate, boardOf } from "../play/levels.js";
import { falseTexts } from "./claims.js";
import { Trace } from "./trace.js";

const SLOW = ["fab", "two-phase-hotstuff", "aleo-commit", "mysticeti-jump"];
/** The prompt takes one row, and the name of a page another. */
const SMALL = { width: 80, rows: 23 };
const WITH_PAGE = { width: 80, rows: 22 };
const LARGE = { width: 140, rows: 44 };
const NARROW = { width: 60, rows: 60 };

/** What the rule or the fix changes, and the words of the diagram that show what the lesson is about. */
const EXPECTED: Readonly<Record<string, readonly [departure: string, subject: RegExp]>> = {
  "three-replicas": ["step 2: replica 1 gets only 2 of the 3 votes needed for Alice", /from 0 and 1 +from 0 and 2/],
  "trust-the-primary": ['step 1: replicas 1 and 2 refuse a "decided" message with no votes', /decided +announces both/],
  "no-signatures": [
    "step 2: replica 1 gets only 2 of the 3 votes needed for Alice, because the liar can't sign for replica 2",
    /of replica 2 +1 vote forged/,
  ],
  "no-commit-phase": [
    "step 3: replica 0 gets only 1 of the 3 commits needed for Alice",
    /reports Alice.*\n +first 3 count +4th, too late +too few votes/,
  ],
  "empty-view-change": ["step 5: replicas 0, 1 and 2 report Alice in the view-change", /view-change( +empty report){4}/],
  "few-commits": ["step 3: replica 0 gets only 2 of the 3 commits needed for Alice", /commit +●● for Alice.*\n +needs 2/],
  "few-prepares": [
    "step 2: replica 1 gets only 2 of the 3 votes needed for Alice",
    /prepare +●● for Alice +●● for Bob[\s\S]*either is valid/,
  ],
  "primary-counts-twice": [
    "step 2: replica 1 gets only 2 of the 3 votes needed for Alice, because the liar's prepare is refused",
    /to replica 1 +two from liar/,
  ],
  "trust-new-primary": [
    "step 6: replicas 2 and 3 refuse to vote for Bob, because the new-view reports Alice",
    /new-view +sends 3 reports +sees Alice +sees Alice\n +from 1,2,3 +reported twice/,
  ],
  fab: ["step 3: replica 2 proposes B", /voted for B +voted for A[\s\S]*no proposal/],
  zyzzyva: ["step 6: replica 3 proposes B", /certificate for A.*\n.*made in view 0/],
  dbft: ["step 3: replica 2 gets only 1 of the 3 commits needed for A", /executes A[\s\S]*votes for B/],
  ibft: ["step 3: replica 1 votes for B", /locked on A[\s\S]*locked on B/],
  "ibft-quorum": ["step 2: replicas 0 and 2 get only 3 of the 4 votes needed for A", /from 0,1,2 +from 1,3,4/],
  "ibft-seal": [
    "step 3: replicas 1 and 2 get only 2 of the 3 commits needed for A, because the liar's commit is refused",
    /drops its lock +with a bad seal/,
  ],
  "tendermint-draft": ["step 3: replica 1 votes for B", /locks B[\s\S]*refuses B/],
  "two-phase-hotstuff": ["step 2: replica 3 proposes B", /too late[\s\S]*refuses A[\s\S]*too late[\s\S]*refuses B/],
  "chained-hotstuff": ["view 3: replicas 1, 2 and 3 get the 3 votes needed to execute A", /view 3 +misses 3 votes/],
  "dbft-lock": ["step 4: replica 2 asks to leave view 0, too", /won't leave +has crashed/],
  "dbft-four": ["step 5: replicas 0, 1 and 3 get all 3 commits needed for A", /won't leave +won't leave/],
  "fast-hotstuff": ["view 5: replica 2 executes nothing yet", /proposes B[\s\S]*executes A[\s\S]*extends B/],
  "aleo-commit": ["step 4: replica 1 commits this anchor, because a later anchor has a path to it", /skips it/],
  "mysticeti-jump": ["step 3: replica 0 makes its block of round 4", /round 4 +jumps over it/],
};

function textOf(lines: readonly Line[]): string {
  return lines.map(lineText).join("\n");
}

function proseOf(lines: readonly Line[]): string {
  return textOf(lines).replace(/\s+/g, " ");
}

async function planOfRule(rule: BoardLevel, protocol: string) {
  return planIn((await boardOf(rule, protocol)).play(attackOn(rule)).transcript());
}

function ruleNamed(name: string): BoardLevel {
  return RULE_LESSONS.find((each) => each.name === name) ?? expect.fail(name);
}

async function comparisonOf(rule: BoardLevel): Promise<Comparison> {
  return compare(rule.name, await planOfRule(rule, rule.name), await planOfRule(rule, "pbft"));
}

async function planOfFlaw({ name }: Flaw, protocol: string) {
  return planIn(keptRunOf(name, await addTemplate(protocol)));
}

/** The labels of the step for each kind of message, in the order of the phases. */
const PHASE_LABELS = { proposal: /pre-prepare|proposal/, vote: /[ :,] ?prepare|voting/, commit: /commit/ };

/** Before the last step of a view, each phase that has taken place has either a step or a mention in the caption. */
function expectSkippedPhasesAnnounced(steps: Comparison["steps"], trace: Trace): void {
  for (const { view, caption } of steps) {
    if (caption === null || trace.all("block-added").length > 0) continue;
    const labels = steps.flatMap((step) => (step.view === view ? step.label : [])).join();
    const skipped = /Not shown(:.*)/.exec(caption)?.[1] ?? "";
    const phases = Object.entries(PHASE_LABELS);
    const last = labels.includes("execute") ? phases.length : phases.findLastIndex(([, label]) => label.test(labels));
    for (const [index, [kind, label]] of phases.entries()) {
      const hasTakenPlace = [...trace.took(view), ...trace.sent(view)].some((each) => each.kind === kind);
      expect(label.test(skipped), `${kind} in ${caption}`).to.equal(hasTakenPlace && index < last && !label.test(labels));
    }
  }
}

/** A narrow terminal scrolls, but it cuts no word, and keeps the next command. */
function expectWhole({ steps }: Comparison, lines: readonly Line[], width: number): void {
  const text = textOf(lines);
  const widths = lines.filter((line) => !lineText(line).includes("bft ")).map(lineWidth);
  expect(Math.max(...widths), text).to.be.at.most(width);
  expect(text).to.not.include("…");
  expect(text).to.match(/bft (play|dashboard) /);
  const words = steps.flatMap(({ cells }) => cells.flatMap(({ words }) => words.text.match(/[a-z]+/gi) ?? []));
  expect(text.match(/[a-z]+/gi), text).to.include.members(words);
}

function expectTermsDefined(prose: string): void {
  if (/\bquorum/i.test(prose.replace(/bft .*/, ""))) expect(prose).to.include("A quorum is ");
  if (/\b2?f\b/.test(prose)) expect(prose).to.include("f is the number of liars");
  if (prose.includes("certificate")) expect(prose).to.match(/(called a|is a|are a commit) certificate/);
}

/** What holds for each lesson. Returns the traces of the run with the flaw, and of the one without. */
function expectLesson(name: string, comparison: Comparison, linesOn: (screen: Screen) => readonly Line[]) {
  const { flawed, fixed, steps } = comparison;
  const [departure, subject] = EXPECTED[name] ?? expect.fail("no expectation");
  for (const screen of [SMALL, WITH_PAGE, LARGE, NARROW]) {
    const lines = linesOn(screen);
    expect(lines.length, textOf(lines)).to.be.at.most(screen.rows);
    // A command is never broken.
    const widths = lines.filter((line) => !lineText(line).includes("bft ")).map(lineWidth);
    expect(Math.max(...widths), textOf(lines)).to.be.at.most(screen.width);
    expect(proseOf(lines)).to.include(` at ${departure}.`);
    if (screen !== NARROW) expect(textOf(lines)).to.match(subject);
  }
  for (const width of range(8).map((step) => 40 + 5 * step)) expectWhole(comparison, linesOn({ width, rows: SMALL.rows }), width);
  const small = linesOn(SMALL);
  expect(Math.max(...small.map(lineWidth))).to.be.at.most(SMALL.width);
  for (const { words } of steps.flatMap(({ cells }) => cells)) expect(textOf(small), "no cell is wrapped").to.include(words.text);

  const traces = [new Trace(flawed.plan, flawed.names), new Trace(fixed.plan, fixed.names)] as const;
  expect(falseTexts(steps, traces[0])).to.deep.equal([]);
  const prose = proseOf(small);
  for (const screen of [SMALL, LARGE]) expectTermsDefined(proseOf(linesOn(screen)).split(/ in the code/)[0] ?? "");
  expect(prose).to.include(traces[0].liars.length === 0 ? "Nobody lies" : `Replica ${traces[0].liars.join()} lies`);
  expect(/replica \d crashes/.test(prose)).to.equal(traces[0].all("crashed").length > 0);
  if (/messages get lost|only loses messages/.test(prose)) expect(traces[0].all("lost")).to.not.be.empty;
  expectSkippedPhasesAnnounced(steps, traces[0]);
  for (const [, view, leader] of prose.matchAll(/(?:View|Round) (\d): (?:after a timeout, )?replica (\d)/g)) {
    const proposals = traces[0].took(Number(view)).filter(({ kind }) => kind === "proposal");
    expect(proposals.filter(({ from }) => from !== Number(leader))).to.deep.equal([]);
  }
  expect(fixed.violation).to.equal(null);
  return traces;
}

/** The names of all batches that correct replicas execute first. */
function winnersIn(trace: Trace): readonly string[] {
  const executed = trace.all("executed").filter(({ seq, replica }) => seq === 1 && !trace.liars.includes(replica));
  return [...new Set(executed.map(({ digest }) => trace.nameOf(digest)))];
}

function expectFork(prose: string, sentence: RegExp, trace: Trace): void {
  const [, one, first, other, second] = sentence.exec(prose) ?? expect.fail(prose);
  expect([trace.executedBy(Number(one)), trace.executedBy(Number(other))]).to.deep.equal([first, second]);
  expect(first).to.not.equal(second);
}

describe("a lesson of bft flaws", () => {
  it("has an outline for each rule and each published flaw", () => {
    expect(Object.keys(OUTLINES)).to.have.members([...RULE_LESSONS, ...FLAWS].map(({ name }) => name));
  });

  for (const rule of RULE_LESSONS)
    it(`answers the question of ${rule.name}, draws its fork, and names the step at which the rule stops it`, async () => {
      const comparison = await comparisonOf(rule);
      const linesOn = (screen: Screen) => ruleLessonLines(rule, comparison, screen);
      const [flawed, fixed] = expectLesson(rule.name, comparison, linesOn);
      const prose = proseOf(linesOn(SMALL));
      expect(prose.startsWith(`${rule.question} ${rule.answer} Suppose that `), prose).to.equal(true);
      expectFork(prose, /A fork: replica (\d) gives the seat to (\w+), but replica (\d) gives it to (\w+)\./, flawed);
      expect(prose).to.include(`Only ${winnersIn(fixed).join()} gets the seat.`);
      expect(prose).to.include(`With ${rule.rule}, the attack stops at step `);
      expect(prose).to.not.match(/leader|batch/);
      expect(textOf(linesOn(LARGE))).to.match(/change in the code.*\n[\s\S]*^\+ \/\/ Flaw: [\s\S]*bft play/m);
    });

  for (const flaw of FLAWS) {
    const { name, harm } = flaw;
    it(`draws the ${harm} of ${name}, and names the step that its fix changes${SLOW.includes(name) ? " @long" : ""}`, async () => {
      const comparison = compare(name, await planOfFlaw(flaw, name), await planOfFlaw(flaw, `${name}-repaired`));
      const lesson = { flaw, comparison, source: sourceOf(name, false), transcript: `.bft-sim/latest/${name}.txt` };
      const linesOn = (screen: Screen) => lessonLines(lesson, screen);
      const [flawed, fixed] = expectLesson(name, comparison, linesOn);
      const prose = proseOf(linesOn(SMALL));
      expect(prose).to.include(
        `${flaw.protocol} (${flaw.year}): why can it ${harm}? Found by ${flaw.foundBy} in ${flaw.foundIn}. ${flaw.about}`,
      );
      expect(prose.includes("Earlier views are not shown.")).to.equal(name === "two-phase-hotstuff");
      expect(comparison.flawed.violation?.checker).to.equal(harm === "fork" ? "agreement" : "liveness");
      expect(textOf(linesOn({ width: 140, rows: 60 }))).to.match(/The fix in the code[\s\S]*\/\/ Flaw: /);
      if (harm === "fork") {
        expectFork(prose, /A fork at sequence number 1: replica (\d) executes (\w), but replica (\d) executes (\w)\./, flawed);
        expect(winnersIn(fixed).length).to.be.at.most(1);
        return;
      }
      expect(prose).to.include(`A ${harm}: `);
      expect(winnersIn(flawed)).to.deep.equal([]);
      expect(winnersIn(fixed)).to.have.lengthOf(1);
      expect(prose).to.match(new RegExp(`No ${harm} follows: the replicas execute (${winnersIn(fixed)[0]}|a request)\\.`));
    });
  }

  it("is shown in the manual as a terminal of 80×24 shows it", async () => {
    const rule = ruleNamed("no-commit-phase");
    const lines = ruleLessonLines(rule, await comparisonOf(rule), SMALL).map((line) => lineText(line).trimEnd());
    expect(readFileSync(inManual("flaws"), "utf8")).to.include(lines.join("\n"));
  });

  it("lists each replica's part below its step if the columns don't fit", async () => {
    const rule = ruleNamed("no-commit-phase");
    const lines = ruleLessonLines(rule, await comparisonOf(rule), { width: 40, rows: 23 });
    expect(proseOf(lines)).to.include(
      "2. prepare, needs 3 votes replica 0: ●●● for Alice; from 0,1,2 replicas 1 and 2: ●●○ for Alice; 1 vote lost replica 3: no vote 3.",
    );
  });

  it("takes the step from the second run, and names none unless that run holds", async () => {
    const rule = ruleNamed("few-commits");
    const flawed = await planOfRule(rule, rule.name);
    expect(compare(rule.name, flawed, flawed).departure).to.equal(null);
    // Without its lost prepares, the attack fails one step before the rule would stop it.
    const lies = attackOn(rule).filter(({ kind }) => kind !== "lose");
    const gentle = planIn((await boardOf(rule, "pbft")).play(lies).transcript());
    const { step, text } = compare(rule.name, flawed, gentle).departure ?? expect.fail();
    expect([step.name, text]).to.deep.equal(["step 2", "replicas 1 and 2 get all 3 votes needed for Alice"]);
  });

  it("has claims that reject the diagram of another attack", async () => {
    const { steps, flawed } = await comparisonOf(ruleNamed("no-commit-phase"));
    const other = new Trace(await planOfRule(ruleNamed("few-prepares"), "few-prepares"), flawed.names);
    expect(falseTexts(steps, other)).to.include.members([
      "3. execute, replica 0: seat for Alice",
      "2. prepare, replica 1: ●●○ for Alice",
    ]);
  });
});
