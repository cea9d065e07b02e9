import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseTranscript } from "@bft/sim";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { sourceOf } from "../../src/flaws/source.ts";
import { storyAndVerdict, storyFor } from "../../src/sim/story.ts";
import { lineText } from "../../src/terminal/line.ts";

// The folder findings/ has runs that `bft sim explore` has found. Unlike in scripts by hand, their liars make up messages.

function changed(file: string, find: string | RegExp, replacement: string): string {
  const source = readFileSync(inProject(file), "utf8");
  expect(source.replace(find, replacement)).not.to.equal(source);
  return source.replace(find, replacement);
}

describe("the story of a run that a search has found", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-findings-"));
    allowCustomModules();
  });
  after(() => rmSync(folder, { recursive: true }));

  function told(name: string, source = sourceOf(name, false)) {
    const file = path.join(folder, `${name}.ts`);
    writeFileSync(file, source);
    const text = readFileSync(inProject("packages", "cli", "test", "sim", "findings", `${name}.txt`), "utf8");
    const parsed = parseTranscript(text.replace(`./${name}.ts`, () => file));
    if (!parsed.ok) expect.fail(parsed.error);
    const story = storyFor(parsed.transcript.plan) ?? expect.fail("the run has no violation");
    const { headline, grid, scenes } = story;
    const short = storyAndVerdict(story).map(lineText);
    expect(Math.max(...short.map(({ length }) => length))).to.be.at.most(100);
    expect(short.join("\n")).to.match(/^A .*^ +(replica|liar|round).*^Where to look/ms);
    const beats = scenes.flatMap((each) => each.beats);
    const cellsOf = (replica: number, label: string) =>
      grid.rows.flatMap((row) => (row.label === label ? (row.cells?.[replica] ?? []) : [])).map((each) => each.text);
    return {
      text: [headline, ...beats.map((each) => each.text)].join("\n"),
      short: short.join(" ").replace(/ +/g, " "),
      code: beats.flatMap(({ quote }) => quote?.code ?? []).join("\n"),
      cells: (replica: number, label: string) => cellsOf(replica, label).join("; "),
    };
  }

  it("points at the step that relies on the second of two quorums which share only a liar", () => {
    const { text, cells } = told("ibft-quorum");
    expect(text).to.include(
      'round-change from 0, 3 and 4. But replica 2 executes after commit for "set x a" from 0, 1 and 2 in round 1. The two groups share only the liar 0',
    );
    expect(cells(3, "round 2")).to.include("proposes b; ^ the cause");
    expect(cells(4, "round 0")).to.include("commits b; too few");
  });

  it("says whose votes a liar's certificate consists of", () => {
    const { text, cells } = told("zyzzyva");
    expect(cells(1, "view 2")).to.include("and certified a@0; a@0 signed by 0,1,3");
    expect(text).to.include("from liar 1, with the response of 0, 1 and 3; liar 1 had kept its own response secret");
  });

  it("says which lock a restart has lost, and marks each restart that the fork needs", () => {
    const source = sourceOf("ibft-quorum", true)
      .replace("function changeRound", "let lock: any = null;\n$&")
      .replace("if (my.height !== replica.executed + 1)", "$& lock = null;\n$&")
      .replaceAll("my.lock", "lock");
    const { text, code, cells } = told("forgotten-lock", source);
    expect(text).to.include('Replica 0 restarts, and loses lock = "set x a" of round 1');
    for (const replica of [0, 2]) expect(cells(replica, "round 2")).to.include("restarts; ^ the cause");
    expect(cells(3, "round 0")).to.include("gets block from 1; signed by 0,1,3; EXECUTES a");
    expect(code).to.include("let lock: any = null;").and.to.not.include("timeout");
  });

  it("says how a lie differs from correct messages, quotes the rule that accepts it, and marks only the lie", () => {
    const source = changed("packages/core/src/protocols/one-file/tendermint.ts", "polka.digest === digest && ", "");
    const { short, cells } = told("unchecked-polka", source);
    expect(short).to.match(/polka.digest is "set x a", and digest is "set x b"; all \d+ samples .* have polka.digest = digest/);
    expect(short).to.include("const isPolka = polka === null || (polka.height === height && polka.round < round);");
    expect(cells(3, "round 2")).to.include("^ the cause");
    expect(cells(2, "round 1")).not.to.include("^ the cause");
  });

  it("shows the blocks behind both decisions in a DAG, and the line at which they part", () => {
    const hasty = "const [hasty] = proposalsAt(round).filter(({ id }) => blocksAt(round + 2).map(certificateIn).includes(id));";
    const start = /function decideDirectly.*/;
    const source = changed("packages/core/src/protocols/one-file/mysticeti.ts", start, `$&\n${hasty}\nif (hasty) return hasty;`);
    const { short } = told("one-certificate", source);
    expect(short).to.match(/replica 2 committed, .* quorum of these votes: 2\. When replica 0 skipped, .* these votes: none/);
    expect(short)
      .to.match(/const \[hasty\] = .* → \[2@6\]/)
      .and.match(/const \[hasty\] = .* → \[\]/);
  });

  it("draws a restart between the timeout that it forgets and the vote that follows, and marks no legal vote", () => {
    const source = changed("test/fixtures/protocols/jolteon.js", "const ids = ", "let timedOut = 0;\n$&");
    const { short, cells } = told("volatile-timeout", source.replaceAll("my.timedOut", "timedOut"));
    for (const replica of [0, 1]) {
      expect(cells(replica, "round 2")).to.match(/^sync; shows nothing; .*starts again; \^ the cause; .*votes a\+1/);
      expect(cells(replica, "round 3")).not.to.include("^ the cause");
    }
    expect(short).to.include("timeout in round 2 before the restart").and.include("let timedOut = 0;");
  });

  it("doesn't blame the network in a livelock for what a liar doesn't send", () => {
    const { text, cells } = told("two-phase-hotstuff");
    expect(cells(0, "view 9")).to.include("left out");
    expect(text).to.include("6 h of simulated time").and.to.include("But 2 still lies.");
    expect(text).to.include("four views later and with the batches swapped");
  });
});
