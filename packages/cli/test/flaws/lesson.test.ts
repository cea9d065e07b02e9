import { FLAWED } from "@bft/core/flaws";
import { addProtocol } from "@bft/core/protocols";
import { type Plan, parseTranscript, simulate, storyOf } from "@bft/sim";
import { expect } from "chai";
import { FLAWS } from "../../src/flaws/catalogue.js";
import { lessonLines } from "../../src/flaws/lesson.js";
import { keptRunOf, sourceOf } from "../../src/flaws/source.js";
import { lineText, lineWidth } from "../../src/terminal/line.js";

const SLOW = ["fab", "two-phase-hotstuff", "mysticeti-jump"];
const SCREENS = [
  { columns: 80, rows: 23 },
  { columns: 120, rows: 34 },
];

function planOf(name: string, isRepaired: boolean): Plan {
  const file = `./lesson-${name}-${isRepaired}.ts`;
  addProtocol(file, FLAWED[name]?.(isRepaired) ?? expect.fail("no such protocol"));
  const parsed = parseTranscript(keptRunOf(name, file));
  return parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error);
}

describe("the lesson of bft flaws", () => {
  for (const flaw of FLAWS) {
    const { name, harm } = flaw;
    it(`shows the ${harm} of ${name} on one screen, with a repair that survives the run${SLOW.includes(name) ? " @long" : ""}`, () => {
      const story = storyOf(planOf(name, false)) ?? expect.fail("the kept run has no violation");
      const lesson = { flaw, story, source: sourceOf(name, false), transcript: `.bft-sim/latest/${name}.txt` };
      const { beats = [] } = story.scenes.find(({ kind }) => kind === "cause") ?? {};
      const key = beats.find(({ tone }) => tone === "fatal") ?? beats[0] ?? expect.fail("the story has no cause");
      for (const { columns, rows } of SCREENS) {
        const lines = lessonLines(lesson, columns, rows);
        expect(lines.map(lineText).join(" ").replace(/ +/g, " ")).to.include(key.text);
        expect(lines.length).to.be.at.most(rows);
        expect(Math.max(...lines.map(lineWidth))).to.be.at.most(columns);
        expect(lines.map(lineText).join("\n")).to.match(new RegExp(`A kept run.*\\nA ${harm}[^]*[Rr]epair: \\w`));
      }
      expect(simulate(planOf(name, true)).violation).to.equal(null);
    });
  }
});
