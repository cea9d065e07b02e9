import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { distinct, range } from "@bft/core";
import type { ClassicRun, Told } from "@bft/core/classics";
import { layoutsFor, passageKey } from "@bft/observe/picture";
import { MISTAKES, type UsualMistake } from "@bft/testing/mutants/usual-mistakes";
import { expect } from "chai";
import { Output } from "../../src/command-line/output.ts";
import { mistakeLines, type Shown, teachMistake } from "../../src/flaws/mistake-lesson.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

/** The texts of the lessons count replicas and votes, so they rely on these sizes. */
const REPLICAS = { "phase-king": 4, bracha: 4, "ben-or": 6 } as Readonly<Record<string, number>>;
const KINDS = {
  votes: "vote",
  proposes: "propose",
  "king says": "king",
  "sender says": "initial",
  echoes: "echo",
  "is ready for": "ready",
};
const NOUNS = { zero: "0", one: "1", blank: "null" };

async function shownOf(mistake: UsualMistake): Promise<Shown> {
  const out = mkdtempSync(join(tmpdir(), "bft-lesson-"));
  const all: Shown[] = [];
  const order = { out, rows: 23, seed: 1, budgetMs: 300_000, repairBudgetMs: null, stopped: () => false };
  try {
    await teachMistake(mistake, { ...order, onShown: (shown) => all.push(shown) }, new Output(true));
  } finally {
    rmSync(out, { recursive: true });
  }
  return all[0] ?? expect.fail("no attack");
}

/** Reads the rounds back from the screen. Each has the lines of each replica's column. */
function roundsIn(texts: readonly string[]) {
  const heading = texts.find((text) => /replica 0.* {2}replica 1/.test(text)) ?? expect.fail("no heading");
  const starts = [...heading.matchAll(/replica/g)].map(({ index }) => index);
  const labelOf = (text: string) => text.slice(0, starts[0]).trim();
  return texts.flatMap((text, first) => {
    const [, round = "0", verb] = /^(?:(\d)\. )?(.*)$/.exec(labelOf(text)) ?? [];
    const kind = Object.entries(KINDS).find(([each]) => each === verb)?.[1];
    if (kind === undefined) return [];
    const end = texts.findIndex((each, index) => index > first && !["", "hears"].includes(labelOf(each)));
    const columns = starts.map((start, id) => texts.slice(first, end).map((each) => each.slice(start, starts[id + 1]).trim()));
    return { round: Number(round), kind, columns };
  });
}

/** `2 zeros, 1 one` stands for 0, 0 and 1. */
function valuesIn(text: string): readonly string[] {
  const counted = Object.entries(NOUNS).flatMap(([noun, value]) =>
    new Array(Number(new RegExp(`(\\d) ${noun}`).exec(text)?.[1] ?? 0)).fill(value),
  );
  return counted.length > 0 ? counted : (text.match(/^\d$/g) ?? []);
}

function checkRounds(texts: readonly string[], run: ClassicRun): void {
  const late = run.missed.map(passageKey);
  const valueIn = ({ message }: Told) => String(message["value"]);
  const rounds = roundsIn(texts);
  expect(rounds.length).to.be.at.least(2);
  for (const { round, kind, columns } of rounds) {
    const told = run.told.filter((each) => each.round === round && each.message.kind === kind);
    for (const id of range(run.replicas)) {
      const [first = "", ...below] = columns[id] ?? [];
      const where = `${kind} of round ${round}, replica ${id}`;
      const sent = told.filter(({ from }) => from === id);
      if (run.liars.includes(id)) {
        const lies = [...[first, ...below].join(" ").matchAll(/(\d)(?:, but only)? to replicas? (\d)(?: and (\d))?/g)];
        const pairs = lies.flatMap(([, value, ...ids]) => ids.flatMap((to) => (to === undefined ? [] : `${value} to ${to}`)));
        expect(pairs, where).to.have.members(sent.map((each) => `${valueIn(each)} to ${each.to}`));
        continue;
      }
      const own = distinct(sent.map(valueIn));
      expect(first.replace("blank", "null").replace("nothing", ""), where).to.equal(own.join());
      const hasDecided = run.outputs.some((each) => each.replica === id && each.round < round);
      const heard = told.filter((each) => each.to === id && !late.includes(passageKey(each))).map(valueIn);
      expect(valuesIn(below.join(" ").trim()), where).to.have.members(hasDecided ? [] : [...own, ...heard]);
    }
  }
}

describe("the lesson about a mistake in a classic", () => {
  for (const mistake of MISTAKES)
    it(`${mistake.name} fits into 80×24 without a legend, and says what each replica sends and hears`, async () => {
      const shown = await shownOf(mistake);
      const { classic, run } = shown;
      const linesIn = (rows: number) => mistakeLines(mistake, shown, { out: ".bft-sim", rows }, 80);
      // The prompt takes one row, and the name of a page another.
      for (const rows of [23, 22]) expect(linesIn(rows).length).to.be.at.most(rows);
      expect(Math.max(...linesIn(23).map(lineWidth))).to.be.at.most(80);
      for (const width of [40, 50, 60, 70]) {
        const narrow = mistakeLines(mistake, shown, { out: ".bft-sim", rows: 23 }, width).map(lineText);
        expect(narrow.filter((text) => text.trimEnd().length > width && !text.includes("bft "))).to.deep.equal([]);
        expect(narrow.join("\n"))
          .to.include("bft sim replay ")
          .and.not.match(/…|replicareplica|nothingnothing/);
        expect(narrow.join(" ")).to.not.match(/to replica \d \d/);
        if (/\bf\b/.test(mistake.about)) expect(narrow.join(" ")).to.include("f is the number of liars");
      }
      const texts = linesIn(23).map(lineText);
      expect(texts.join("\n")).to.not.match(/[·~⊥]|\(sig |breaks a property/);
      if (layoutsFor(classic, run)[0] !== "grid") return;
      expect([run.replicas, run.faults]).to.deep.equal([REPLICAS[mistake.protocol], 1]);
      expect(texts.some((text) => text.includes("is in the same state as before"))).to.equal(run.loop !== null);
      checkRounds(texts, run);
    });
});
