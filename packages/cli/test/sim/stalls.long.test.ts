import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Counterexample, Tracer } from "@bft/counterexamples";
import { type Plan, parseTranscript } from "@bft/sim";
import { allowCustomModules, loadOwnProtocol, tracerFor } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import { textsIn, told, trueStory } from "../../../counterexamples/test/report/told.ts";
import { sourceOf } from "../../src/flaws/source.ts";
import { storyLines } from "../../src/sim/story.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

/** Decides one batch in view 0, which replica 0 leads. It has no way out if that fails. */
const BALLOT = `const about = { view: "number", seq: "number", digest: "digest" };
export default {
  title: "Ballot",
  tolerates: "lies",
  clientsAsk: "all",
  phases: ["propose", "vote", "decide"],
  messages: { propose: { ...about, batch: "batch" }, vote: about, decide: about, hint: { view: "number" } },
  certificates: { votes: { of: "vote", same: ["view", "seq", "digest"] } },
  start(replica) {
    const my = replica.remember({ vote: null, isDeciding: false });
    let repeats = 0;
    return {
      advance() {
        replica.leader = 0;
        if (my.isDeciding) {
          const decides = replica.heard({ ...my.vote, kind: "decide" });
          const batch = decides.size >= replica.quorum && replica.fetch(my.vote.digest);
          if (batch && replica.executed === 0) replica.execute(batch);
          return;
        }
        if (replica.waited("repeat", 5000, repeats)) repeats += 1;
        const proposal = replica.heard({ kind: "propose", view: 0 }).get(0);
        if (proposal && my.vote === null) {
          my.vote = { view: 0, seq: 1, digest: proposal.digest };
          replica.tell({ kind: "vote", ...my.vote });
        }
        const votes = my.vote && replica.certificate("votes", my.vote);
        if (votes) {
          my.isDeciding = true;
          replica.tell({ kind: "decide", ...my.vote });
        }
      },
    };
  },
};
`;

/** Never decides. One hint of replica 0 is enough to take a replica to a later view. */
const EAGER = `export default {
  tolerates: "lies",
  clientsAsk: "all",
  messages: { next: { view: "number" }, hint: { view: "number" } },
  certificates: {},
  start(replica) {
    const my = replica.remember({ view: 0 });
    function enter(view) {
      my.view = view;
      replica.tell({ kind: "next", view });
    }
    return {
      advance() {
        replica.view = my.view;
        const hint = replica.heard({ kind: "hint" }).get(0);
        if (hint && hint.view > my.view) return enter(hint.view);
        if (replica.isBusy && replica.waited("view", 1000, my.view)) enter(my.view + 1);
      },
    };
  },
};
`;

const about = (x: string) => `view: 0, seq: 1, digest: <digest of set x ${x}>`;
const propose = (x: string, to: number) => `liar 0 tells ${to}: propose {${about(x)}, batch: <batch of set x ${x}>}`;
const ALL_FOR_A = [1, 2, 3].map((to) => propose("a", to));
/** Only replica 1 gets a certificate, and replica 3 no proposal. */
const HIDDEN = [propose("a", 1), propose("a", 2), `liar 0 tells 1: vote {${about("a")}}`];

function transcriptOf(lines: readonly string[], { deadline = "", moves = "" } = {}): string {
  const submits = ['client 0 submits "set x a"', 'client 1 submits "set x b"'];
  const script = [...submits, ...lines, `end of faults; 1, 2, 3 must finish${deadline}; clients are idle`];
  const timed = script.map((line, index) => `  ${10 * index} ms  ${line}`);
  return ["protocol: ./mine.ts", "liars: 0 silent", "script:", ...timed, moves, "expect: liveness violated"].join("\n");
}

describe("the story of a stall in a user's protocol", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-stalls-"));
    allowCustomModules();
  });
  after(() => rmSync(folder, { recursive: true }));

  function runOf(source: string, transcript: string): readonly [Plan, Tracer | undefined] {
    const file = path.join(mkdtempSync(path.join(folder, "run-")), "mine.ts");
    writeFileSync(file, source);
    loadOwnProtocol(file);
    const parsed = parseTranscript(transcript.replace(/^protocol: .*/m, () => `protocol: ${file}`));
    return parsed.ok ? [parsed.transcript.plan, tracerFor(file)] : expect.fail(parsed.error);
  }

  const storyIn = (source: string, transcript: string) => trueStory(...runOf(source, transcript));

  const suspectsIn = (story: Counterexample) => textsIn(story, "lines").map((line) => line.replace(/^Suspect \S*\//, "Suspect "));

  const lastRowOf = ({ grid }: Counterexample) => grid.rows.at(-1)?.cells?.map((cell) => cell.map(({ text }) => text).join(", "));

  it("says what each replica waits for, who could send it, and which line keeps that one from sending it", () => {
    const story = storyIn(BALLOT, transcriptOf(HIDDEN));
    expect(textsIn(story, "cause")).to.deep.equal([
      'Replica 1 waits for decide for "set x a" in view 0: it has one of three, its own; 2 and 3 have sent none.',
      'Replica 2 waits for vote for "set x a" in view 0: it has two of three, from 1 and 2; 3 has sent none.',
      "Replica 3 waits for propose in view 0 from lying leader 0.",
      'Replicas 2 and 3 hold too few vote messages for "set x a" in view 0, but 1 holds enough. No message has brought that certificate to 2 and 3.',
      "Leader 0 is silent.",
      'Replica 1 remembers vote = "set x a" of view 0 and isDeciding.',
      'Replica 2 remembers vote = "set x a" of view 0.',
    ]);
    expectSnapshot("hidden-certificate", suspectsIn(story));
    expect(lastRowOf(story)).to.deep.equal([
      "is silent",
      "WAITS for decide, a: 1 of 3",
      "WAITS for vote, a: 2 of 3",
      "WAITS for propose",
    ]);
  });

  it("says that the votes are split, and why nobody votes again", () => {
    const story = storyIn(BALLOT, transcriptOf([propose("a", 1), propose("a", 2), propose("b", 3)]));
    expect(textsIn(story, "cause").slice(0, 3)).to.deep.equal([
      'Each of 1 and 2 waits for vote for "set x a" in view 0: it has two of three, from 1 and 2; 3 has sent one for "set x b" instead.',
      'Replica 3 waits for vote for "set x b" in view 0: it has one of three, its own; 1 and 2 have sent one for "set x a" instead.',
      "The votes are split: 1, 2 and 3 have all sent vote in view 0, and no certificate of them can form without a further one.",
    ]);
    expectSnapshot("split-votes", suspectsIn(story));
  });

  describe("that also counts all votes", () => {
    const count = 'if (replica.heard({ kind: "vote", view: 0 }).size > replica.quorum) return;';
    const source = BALLOT.replace("if (votes) {", `${count}\n        if (votes) {`);
    const split = transcriptOf([propose("a", 1), propose("a", 2), propose("b", 3)]);

    it("doesn't say that a vote in the total doesn't count", () => {
      expect(textsIn(storyIn(source, split), "cause")[0]).to.equal(
        'Each of 1 and 2 waits for vote in view 0: it has two of three for "set x a" (from 1 and 2) and three of four in all (from 1, 2 and 3); 3 has sent one for "set x b" instead.',
      );
    });

    it("says that a vote counts only towards the total, if a filter keeps it out of the certificate", () => {
      const filtered = source.replace('"votes", my.vote)', '"votes", my.vote, (_, from) => from !== 3)');
      // The events don't show a filter, so they would refute the count.
      const { report: story } = told(...runOf(filtered, transcriptOf(ALL_FOR_A)));
      expect(textsIn(story, "cause")[0]).to.equal(
        'Each of 1, 2 and 3 waits for vote in view 0: it has two of three for "set x a" (from 1 and 2) and three of four in all (from 1, 2 and 3); 3 has sent one, which counts only towards the total.',
      );
    });

    it("first quotes the threshold that all correct replicas together don't reach", () => {
      expect(suspectsIn(storyIn(source, split)).slice(0, 2)).to.deep.equal([
        "Suspect mine.ts:28: Replica 1 still waits for vote in view 0. This line makes it skip a part of its rules. No sample run without liars goes this way.",
        `mine.ts:28: ${count} gives false; the left side is 3, replica.quorum is 3`,
      ]);
    });
  });

  describe("whose replicas follow a liar into later views", () => {
    const moves = (step: number) => `once:
  when 1 enters view 1, liar 0 tells 1, 2, 3: hint {view: 2}
repeat:
  when 1 sends next in view 2+${step}k, liar 0 tells 1, 2, 3: hint {view: ${2 + step}+${step}k}`;
    const sentencesOf = ({ grid, loopRows }: Counterexample) =>
      grid.rows.flatMap(({ label, text, cells }, index) => (loopRows.includes(index) && label && !cells ? text : []));

    it("names all receivers of a lie, although the answer of the first one begins the next turn", () => {
      expect(sentencesOf(storyIn(EAGER, transcriptOf([], { moves: moves(1) })))).to.deep.equal([
        "When 1 sends next, liar 0 sends hint of view 3 to 1, 2 and 3.",
      ]);
    });

    it("says which views they skip, and why", () => {
      expect(sentencesOf(storyIn(EAGER, transcriptOf([], { moves: moves(3) })))).to.deep.equal([
        "When 1 sends next, liar 0 sends hint of view 8 to 1, 2 and 3.",
        "1, 2 and 3 skip views 6 to 7: the hint of view 8 from liar 0 takes them to view 8.",
      ]);
    });

    it("blames a line for ending a view, but not if a timer ends it", () => {
      expectSnapshot("eager", suspectsIn(storyIn(EAGER, transcriptOf([], { moves: moves(1) }))));
      const timed = suspectsIn(storyIn(EAGER, transcriptOf([])));
      expect(timed.filter((line) => line.includes(" leaves view "))).to.deep.equal([]);
      expectSnapshot("timed", timed);
    });
  });

  for (const [comparison, needs] of [
    ["decides.size > replica.quorum", "four"],
    ["replica.quorum + 2 <= replica.stakeOf(decides.keys())", "five"],
    ["!(decides.size <= replica.faults + 2)", "four"],
  ] as const)
    it(`learns from ${comparison} that a replica needs ${needs} messages`, () => {
      const story = storyIn(BALLOT.replace("decides.size >= replica.quorum", comparison), transcriptOf(ALL_FOR_A));
      expect(textsIn(story, "cause")[0]).to.equal(
        `Each of 1, 2 and 3 waits for decide for "set x a" in view 0: it has three of ${needs}, from 1, 2 and 3.`,
      );
      expect(textsIn(story, "lines").join("\n")).to.include(comparison);
    });

  it("says which batch the replicas fetch in vain", () => {
    const story = storyIn(BALLOT.replace("fetch(my.vote.digest)", 'fetch("f".repeat(64))'), transcriptOf(ALL_FOR_A));
    expect(textsIn(story, "cause")[0]).to.equal("Each of 1, 2 and 3 waits for the batch ffffffff, which nobody hands to it.");
  });

  it("follows the flag at which a replica stops to its last write, and quotes no timer that keeps firing", () => {
    const story = storyIn(BALLOT, transcriptOf(HIDDEN, { deadline: " within 60000 ms" }));
    expect(story.headline).to.equal(
      'A stall at sequence number 1: "set x a" has no answer, even 60 s of simulated time after the faults have ended.',
    );
    expectSnapshot("deciding", suspectsIn(story));
  });

  it("quotes the call that restarts a timer, with the argument that has changed", () => {
    const source = BALLOT.replace("5000, repeats", '5000, replica.heard({ kind: "hint" }).get(0)?.view');
    const moves = "repeat:\n  just before 1's timer repeat fires in view 0, liar 0 tells 1, 2, 3: hint {view: 1+k}";
    const story = storyIn(source, transcriptOf([], { moves }));
    expect(suspectsIn(story).slice(0, 2)).to.deep.equal([
      'Suspect mine.ts:21: Replica 1 restarts its timer "repeat". This line decides when the timer starts anew.',
      'mine.ts:21: if (replica.waited("repeat", 5000, replica.heard({ kind: "hint" }).get(0)?.view)) repeats += 1; gives a new wait: the last argument of waited changes from 1 to 2',
    ]);
  });

  describe("whose rounds go on", () => {
    let story: Counterexample;
    let transcript: string;
    before(() => {
      const kept = readFileSync(inProject("packages", "cli", "src", "flaws", "runs", "tendermint-draft.txt"), "utf8");
      transcript = kept.replace(/ within \d+ ms/, "");
      story = storyIn(sourceOf("tendermint-draft", false), transcript);
    });

    it("says that the same locks are no loop, if the rest of the memory never repeats", () => {
      const counting = sourceOf("tendermint-draft", false)
        .replace("replica.remember({", "replica.remember({ sum: 0,")
        .replace("my.round = round;", "my.round = round; my.sum += 1000;");
      const unproven = storyIn(counting, transcript);
      const likeness =
        /^Round \d+ begins like round \d+, with the same values of [^.]*\. That alone is no loop: all that the replicas remember would have to repeat, turn after turn\.$/;
      expect(unproven.headline).to.include("their memory shows no loop");
      expect(unproven.grid.rows.at(-1)?.text).to.match(likeness);
      expect(textsIn(unproven, "cause").find((text) => text.includes("begins like"))).to.match(likeness);
    });

    it("says which vote is missing if a replica votes for nil, and quotes no timer that then fires", () => {
      const lines = textsIn(story, "lines").map((line) => line.replace(/^mine.ts:\d+: /, ""));
      expect(lines[0]).to.match(/^Suspect \S+ Proposer 1 sends no prevote for "set x b" in round \d+\./);
      expect(lines).to.include('if (answer !== undefined) return vote("prevote", answer); gives false');
      expect(lines.join("\n")).not.to.include("isOver");
    });

    for (const width of [80, 100])
      it(`keeps the whole turn and a line of code in ${width} columns`, () => {
        const lines = storyLines(story, width);
        const text = lines.map(lineText).join("\n");
        const labels = story.loopRows.flatMap((index) => story.grid.rows[index]?.label || []);
        for (const label of labels) expect(text).to.match(new RegExp(`^${label} `, "m"));
        expect(new Set(labels).size).to.equal(5);
        expect(text).to.match(/^The way in: .*^The loop, one turn:$.* begins like round .*^> .*Proposer\s1\s/ms);
        expect(text).not.to.match(/^Round \d+: /m);
        expect(Math.max(...lines.map(lineWidth))).to.be.at.most(width);
      });
  });
});
