import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type Counterexample, symptomOf } from "@bft/counterexamples";
import { Board } from "@bft/counterexamples/board";
import { outcomeOf, shownRound, stepsOf, tallyOf } from "@bft/observe/account";
import { type Plan, parseTranscript } from "@bft/sim";
import { allowCustomModules, loadOwnProtocol, tracerFor } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { textsIn, trueStory } from "../../../counterexamples/test/report/told.ts";
import { storyLines } from "../../src/sim/story.ts";
import { lineText } from "../../src/terminal/line.ts";
import { accountsAfter, killing } from "../account/examples.ts";

type Change = readonly [before: string, after: string];

const TEMPLATE = readFileSync(inProject("packages/core/src/protocols/one-file/two-paths.ts"), "utf8");

const SHORT_WAIT: Change = [">= replicas - faults)", ">= replicas - faults - P)"];
const ONE_NIL: Change = ['!hasNil("fast", view) || ', ""];
const NO_FORWARD: Change = ["forward: true", "keep: true"];

/** The file executes by itself, and only on the fast path. */
const UNDECLARED: readonly Change[] = [
  ['decides: ["fastCommit", "finals"],', ""],
  ["votes: large }", "votes: large, keep: true }"],
  ["final: ballot,", 'final: ballot, decided: { seq: "number", batch: "batch", fastCommit: "fastCommit" },'],
  [
    "const { view } = my;",
    `const fastCommit = replica.certificates("fastCommit", { seq }).find(isForBatch);
     const chosen = fastCommit && replica.fetch(fastCommit.digest);
     if (chosen) return replica.execute(chosen, { kind: "decided", seq, batch: chosen, fastCommit });
     const { view } = my;`,
  ],
];

/** Each replica votes once, and nothing comes of it. */
const REASONED = `export default {
  tolerates: "lies",
  clientsAsk: "all",
  messages: { vote: { signed: { seq: "number", view: "number" }, attached: { reason: "number" } } },
  certificates: { votes: { of: "vote", same: ["seq", "view"] } },
  start: (replica) => ({
    justifies: ({ reason }) => reason === 7,
    advance() {
      if (replica.isBusy) replica.tell({ kind: "vote", seq: 1, view: 0, reason: 7 });
      if (replica.heard({ kind: "vote", view: 0 }).size < 4) return;
      replica.view = 1;
    },
  }),
};
`;

const SILENCE = `protocol: ./mine.ts
liars: 0 silent
script:
   0 ms  client 0 submits "set x a"
  50 ms  end of faults; 1, 2, 3 must finish; clients are idle`;

const ONE_VOTE = `protocol: ./mine.ts
drop: 1
script:
   0 ms  client 0 submits "set x a"
   1 ms  deliver request from client 0 to 1
   2 ms  deliver propose from 1 to 2
   3 ms  end of faults; none must finish`;

const saved = (name: string) => readFileSync(inProject(`packages/cli/test/sim/two-paths/${name}.txt`), "utf8");

describe("a protocol with two paths", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-two-paths-"));
    allowCustomModules();
  });
  after(() => rmSync(folder, { recursive: true }));

  function fileOf(changes: readonly Change[], source = TEMPLATE): string {
    const file = path.join(mkdtempSync(path.join(folder, "run-")), "mine.ts");
    for (const [before] of changes) expect(source).to.include(before);
    writeFileSync(
      file,
      changes.reduce((text, [before, after]) => text.replaceAll(before, after), source),
    );
    loadOwnProtocol(file);
    return file;
  }

  const about = (file: string, transcript: string) => transcript.replace(/^protocol: .*/m, () => `protocol: ${file}`);

  function planOf(file: string, transcript: string): Plan {
    const parsed = parseTranscript(about(file, transcript));
    return parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error);
  }

  const storyOf = (file: string, transcript: string) => trueStory(planOf(file, transcript), tracerFor(file));
  const shortForm = (story: Counterexample) => storyLines(story, 100).map(lineText).join(" ").replace(/ +/g, " ");
  const cellsIn = ({ grid }: Counterexample) => grid.rows.flatMap(({ cells }) => cells?.flat() ?? []).map(({ text }) => text);

  it("has a story that blames a second vote for nil in the deciding view, and quotes its line", () => {
    const story = storyOf(fileOf([SHORT_WAIT]), saved("short-wait"));
    expect(shortForm(story))
      .to.include('Replica 2 executes "set x c", by "fastCommit": vote for "set x c" in view 0 from 0, 1, 2, 3 and 4.')
      .and.include('In view 0, replica 3 sends vote for nil, although it has sent vote for "set x c" in that view.')
      .and.include(">= replicas - faults - P)");
    expect(cellsIn(story)).to.include.members(["^ the cause", "has fastCommit of view 0"]);
  });

  it("has a story that quotes the check which let a vote pass, and shows certificates instead of forwards", () => {
    const story = storyOf(fileOf([ONE_NIL]), saved("one-nil"));
    expect(shortForm(story))
      .to.include('if (!hasNil("finals", view)) return false;')
      .and.include('Its certificates of view 0 are "fast" for "set x c" and "finals" for nil.')
      .and.include('"fastCommit" for "set x c" only at 4.');
    expect(JSON.stringify([story.grid, story.recap, story.scenes])).not.to.match(/forward|kept |latest decision|backed/);
  });

  it("has a story that names the certificates which stuck replicas lack, and another one keeps", () => {
    const cause = textsIn(storyOf(fileOf([NO_FORWARD]), saved("no-forward")), "cause").join(" ");
    expect(cause)
      .to.include('Replicas 0, 2, 3 and 4 lack the certificates "fast" for nil of view 0 and')
      .and.include(`which 1 keeps. The file doesn't declare forward: true for "fast".`)
      .and.include("two of three for a no-op (from 2 and 4)");
  });

  it("has its fork told by the proofs, also if the file doesn't declare what decides", () => {
    const { titleOf, violation } = symptomOf(planOf(fileOf([SHORT_WAIT, ...UNDECLARED]), saved("short-wait"))) ?? expect.fail();
    expect(titleOf?.()).to.equal('both batches are decided by certificates "fastCommit", of different views');
    expect(violation.what).to.include("The deciding certificates {0,1,2,3,4} and {0,1,3,4,5} (votes of views 0 and 2)");
  });

  it("has a story that shows a message and its evidence as one", () => {
    const story = storyOf(fileOf([], REASONED), SILENCE);
    expect(textsIn(story, "views").join(" ")).to.include("send vote with reason = 7");
    expect(textsIn(story, "cause").join(" ")).to.include("it has three of four");
    expect(JSON.stringify(story)).not.to.include("evidence");
  });

  it("has accounts that name the deciding certificate: the fast one with five replicas, the slow one with four", () => {
    const accounts = accountsAfter(["set x 1", killing(5), "set x 2", killing(4), "set x 3"], fileOf([]));
    const replies = accounts.map((account) => stepsOf(account).find(({ name }) => name === "reply")?.text);
    expect(replies.map((text) => /decided by (.*?)\./.exec(text ?? "")?.[1])).to.deep.equal([
      '"fastCommit" (5 votes)',
      '"fastCommit" (5 votes)',
      '"finals" (4 finals)',
    ]);
    for (const account of accounts) {
      expect(outcomeOf(account).kind).to.equal("complete");
      expect(shownRound(account)?.view).to.equal(0);
      expect(
        stepsOf(account)
          .map(({ text }) => text)
          .join(" "),
      ).not.to.include("It takes");
    }
    const [first = expect.fail()] = accounts;
    const round = shownRound(first) ?? expect.fail();
    expect(tallyOf(first.rules, round, round.phases[1] ?? expect.fail(), 0).voters).to.have.length(5);
  });

  it("has a board that names the certificates for which a replica waits", () => {
    const position = new Board(about(fileOf([]), ONE_VOTE)).play([]);
    const votes = position.picture.views[0]?.rows.find(({ message }) => message === "vote");
    const { waits, memory } = position.inspect(2, votes?.cells[2]?.tick ?? expect.fail(), 0);
    expect(waits.join("; ")).to.include('it needs 3 for "fast", or 4 for "slow", or 5 for "fastCommit" (which decides), and');
    expect(memory.map(([name]) => name)).to.deep.equal(["seq", "view", "proposed", "voted", "finaled", "lock", "summed"]);
  });
});
