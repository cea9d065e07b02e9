import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Counterexample } from "@bft/counterexamples";
import type { Plan } from "@bft/sim";
import { neverRanIn } from "@bft/testing/report/never-ran";
import { clockBudget } from "@bft/testing/runner/clock";
import { expect } from "chai";
import { foundText, harmFields } from "../../src/explore/lines.ts";
import { searchProtocol } from "../../src/explore/searching.ts";
import { storyFor, storyLines } from "../../src/sim/story.ts";
import { lineText } from "../../src/terminal/line.ts";

/** Replica 0 proposes, and a quorum of votes decides. `memory` and `votes` are lines 10 and 2. */
const sourceWith = (memory: string, votes: string) => `const about = { seq: "number", view: "number", digest: "digest" };
const votes = ({ faults, replicas }) => ${votes};
export default {
  tolerates: "lies",
  clientsAsk: "all",
  phases: ["propose", "vote"],
  messages: { propose: { ...about, batch: "batch" }, vote: about, complain: { view: "number" } },
  certificates: { quorum: { of: "vote", same: ["seq", "view", "digest"], votes } },
  start(replica) {
    ${memory}
    const own = replica.remember({ proposed: 0 });
    return {
      accepts: (message, from) => message.kind !== "propose" || (from === 0 && message.batch.digest === message.digest),
      advance() {
        Object.assign(replica, { view: 0, leader: 0 });
        const seq = replica.executed + 1;
        if (seq > 100) {
          own.proposed = 0;
          replica.tell({ kind: "complain", view: 0 });
        }
        const batch = replica.id === 0 && own.proposed < seq && replica.take();
        if (batch) {
          own.proposed = seq;
          replica.tell({ kind: "propose", seq, view: 0, digest: batch.digest, batch });
        }
        const proposal = replica.heard({ kind: "propose", seq }).get(0);
        if (!proposal) return;
        if (my.voted < seq) {
          my.voted = seq;
          replica.tell({ kind: "vote", seq, view: 0, digest: proposal.digest });
        }
        if (replica.certificate("quorum", { seq, view: 0, digest: proposal.digest })) replica.execute(proposal.batch);
      },
    };
  },
};
`;

const REMEMBERED = "const my = replica.remember({ voted: 0 });";

describe("a search of a user's own file", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-own-file-"));
  });
  after(() => rmSync(folder, { recursive: true }));

  function searched(name: string, source: string, pins: Readonly<Record<string, string>> = {}) {
    const protocol = path.join(folder, name);
    writeFileSync(protocol, source);
    const bound = { views: 1, timeouts: 0 };
    return searchProtocol({ pins: { protocol, ...pins }, budget: clockBudget(3_600_000), bound, without: ["liveness"] });
  }

  const told = (plan: Plan | undefined) =>
    storyLines(storyFor(plan as Plan) as Counterexample, 200)
      .map(lineText)
      .join("\n");

  it("names the kinds of messages and the lines that never ran", async () => {
    const { found, neverRan, closing } = await searched("sound.js", sourceWith(REMEMBERED, "replicas - faults"), { liars: "0" });
    expect(found).to.equal(null);
    expect(neverRan?.messages).to.deep.equal(["complain"]);
    expect(neverRan?.lines.map(({ from, to }) => [from, to])).to.deep.equal([[18, 19]]);
    expect(closing.map(lineText)).to.include("  never ran  complain was never sent; lines 18-19 of sound.js");
  });

  const HIDING_PLACES = {
    variable: ["let seen = 0;", "seen = seq;"],
    "field of the replica": ["", "replica.seen = seq;"],
    set: ["const seen = new Set();", "seen.add(seq);"],
    field: ["const seen = new (class { #seq = 0; note(seq) { this.#seq = seq; } })();", "seen.note(seq);"],
  };
  for (const [place, [declaration, change]] of Object.entries(HIDING_PLACES))
    it(`is not complete if the file keeps unsaved state in a ${place}`, async () => {
      const source = sourceWith(REMEMBERED + declaration, "replicas - faults").replace("my.voted = seq;", `$& ${change}`);
      const { found, isComplete, closing } = await searched(`${place}.js`, source, { liars: "0" });
      expect({ found, isComplete }).to.deep.equal({ found: null, isComplete: false });
      expect(closing.map(lineText).join(" ").replace(/ +/g, " ")).to.match(
        /depth no proof, .* outside of remember\(\), in (replica\.)?seen\b/,
      );
    });

  it("is complete with a variable that only repeats what is remembered", async () => {
    const source = sourceWith(`${REMEMBERED} let next = 0;`, "replicas - faults").replace("const seq =", "const seq = next =");
    expect(await searched("derived.js", source, { liars: "0" })).to.include({ found: null, isComplete: true });
  });

  it("says that it has shown no harm, if a broken inner rule has none within the bound", async () => {
    // Each replica sends a second vote at once, which nobody counts.
    const hasty = sourceWith(REMEMBERED, "replicas - faults")
      .replace('"vote"],', '"vote", "ack"],')
      .replace("vote: about,", "vote: about, ack: about,")
      .replace("my.voted = seq;", 'my.voted = seq; replica.tell({ kind: "ack", seq, view: 0, digest: proposal.digest });');
    const result = await searched("hasty.js", hasty, { liars: "0" });
    const { found } = result;
    expect(harmFields(found)).to.deep.include({ harm: null, lead: found?.violation });
    expect(told(found?.plan)).to.match(
      /^Users notice nothing yet: the run ends at the broken invariant "agreements"\. .* a fork could follow/,
    );
    expect(found && foundText(result, found)).to.match(
      /^no user-visible violation found in .*; to look further, search without --views/,
    );
  });

  it("counts what any of its threads has run", () => {
    const stretch = (index: number) => ({ index, file: "mine.js", line: index, lastLine: index });
    const one = { messages: ["a", "b"], stretches: [stretch(3), stretch(7)] };
    const other = { messages: ["b"], stretches: [stretch(7), stretch(9)] };
    expect(neverRanIn([one, other])).to.deep.equal({ messages: ["b"], lines: [{ file: "mine.js", from: 7, to: 7 }] });
  });

  it("blames a fork on the restart that has caused it, and quotes the variable that was lost", async () => {
    const { found } = await searched("forgets.js", sourceWith("const my = { voted: 0 };", "replicas - faults"));
    const text = told(found?.plan);
    expect(text).to.match(/^A fork at sequence number 1/);
    expect(text).to.match(/restarts.*\n +\^ the cause\n +votes b/);
    expect(text).to.match(/Replica \d restarts, which resets each variable outside remember\(\)\. Then it sends vote for/);
    expect(text).to.include("> 10 | const my = { voted: 0 };");
  });

  it("quotes the size of a certificate that is too small, which stands far from the line that acts", async () => {
    const { found } = await searched("small.js", sourceWith(REMEMBERED, "2 * faults + 1"), { replicas: "5" });
    const text = told(found?.plan);
    expect(text).to.match(/^A fork [\s\S]*5 replicas, "quorum" takes 3 votes/);
    expect(text).to.include(" 2 | const votes = ({ faults, replicas }) => 2 * faults + 1;  → 3");
    expect(text).to.not.include("seq > 100");
  });
});
