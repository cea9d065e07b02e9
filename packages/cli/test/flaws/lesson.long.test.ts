import { readFileSync } from "node:fs";
import { range } from "@bft/core";
import { attackOn, type BoardLevel, RULE_LESSONS } from "@bft/play";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.ts";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import { FLAWS, type Flaw } from "../../src/flaws/catalogue.ts";
import { OUTLINES } from "../../src/flaws/diagram/outlines.ts";
import { lessonLines } from "../../src/flaws/lesson.ts";
import { ruleLessonLines } from "../../src/flaws/rule-lesson.ts";
import { type Comparison, compare, type Screen } from "../../src/flaws/screen.ts";
import { keptRunOf, planIn, sourceOf } from "../../src/flaws/source.ts";
import { type Line, lineText, lineWidth } from "../../src/terminal/line.ts";
import { addTemplate, boardOf } from "../play/levels.ts";
import { falseTexts } from "./claims.ts";
import { Trace } from "./trace.ts";

/** The prompt takes one row, and the name of a page another. */
const SMALL = { width: 80, rows: 23 };
const WITH_PAGE = { width: 80, rows: 22 };
const LARGE = { width: 140, rows: 44 };
const NARROW = { width: 60, rows: 60 };

function textOf(lines: readonly Line[]): string {
  return lines.map(lineText).join("\n");
}

function proseOf(lines: readonly Line[]): string {
  return textOf(lines).replace(/\s+/g, " ");
}

async function planOfRule(rule: BoardLevel, protocol: string) {
  return planIn((await boardOf(rule, protocol)).play(attackOn(rule)).transcript({ keepsMisfits: true }));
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
  const departure = comparison.departure ?? expect.fail("the fix changes no step");
  expectSnapshot(name, textOf(linesOn(SMALL)));
  for (const screen of [SMALL, WITH_PAGE, LARGE, NARROW]) {
    const lines = linesOn(screen);
    expect(lines.length, textOf(lines)).to.be.at.most(screen.rows);
    // A command is never broken.
    const widths = lines.filter((line) => !lineText(line).includes("bft ")).map(lineWidth);
    expect(Math.max(...widths), textOf(lines)).to.be.at.most(screen.width);
    expect(proseOf(lines)).to.include(` at ${departure.step.name}: ${departure.text}.`);
    if (screen === NARROW) continue;
    for (const { words } of steps.flatMap(({ cells }) => cells))
      expect(textOf(lines), "no cell is wrapped").to.include(words.text);
  }
  for (const width of range(8).map((step) => 40 + 5 * step)) expectWhole(comparison, linesOn({ width, rows: SMALL.rows }), width);
  const small = linesOn(SMALL);
  expect(Math.max(...small.map(lineWidth))).to.be.at.most(SMALL.width);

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

      expectFork(prose, /A fork: replica (\d) gives the seat to (\w+), but replica (\d) gives it to (\w+)\./, flawed);
      expect(prose).to.include(`Only ${winnersIn(fixed).join()} gets the seat.`);

      expect(prose).to.not.match(/leader|batch/);
      expect(textOf(linesOn(LARGE))).to.match(/change in the code.*\n[\s\S]*^\+ \/\/ Flaw: [\s\S]*bft play/m);
    });

  for (const flaw of FLAWS) {
    const { name, harm } = flaw;
    it(`draws the ${harm} of ${name}, and names the step that its fix changes`, async () => {
      const comparison = compare(name, await planOfFlaw(flaw, name), await planOfFlaw(flaw, `${name}-repaired`));
      const lesson = { flaw, comparison, source: sourceOf(name, false), transcript: `.bft-sim/latest/${name}.txt` };
      const linesOn = (screen: Screen) => lessonLines(lesson, screen);
      const [flawed, fixed] = expectLesson(name, comparison, linesOn);
      const prose = proseOf(linesOn(SMALL));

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
    expect(readFileSync(inManual("play"), "utf8")).to.include(lines.join("\n"));
  });

  it("lists each replica's part below its step if the columns don't fit", async () => {
    const rule = ruleNamed("no-commit-phase");
    const lines = ruleLessonLines(rule, await comparisonOf(rule), { width: 40, rows: 23 });
    expectSnapshot("40 columns", textOf(lines));
  });

  it("takes the step from the second run, and names none unless that run holds", async () => {
    const rule = ruleNamed("few-commits");
    const flawed = await planOfRule(rule, rule.name);
    expect(compare(rule.name, flawed, flawed).departure).to.equal(null);
    // Without its lost prepares, the attack fails one step before the rule would stop it.
    const lies = attackOn(rule).filter(({ kind }) => kind !== "lose");
    const gentle = planIn((await boardOf(rule, "pbft")).play(lies).transcript({ keepsMisfits: true }));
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
