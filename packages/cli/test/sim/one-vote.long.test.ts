import { stepsOf } from "@bft/observe/account";
import { type Plan, parseTranscript, simulate } from "@bft/sim";
import { expect } from "chai";
import { loadFiveOfSix } from "../../../../test/support/five-of-six.ts";
import { trueStory } from "../../../counterexamples/test/report/told.ts";
import { storyLines } from "../../src/sim/story.ts";
import { lineText } from "../../src/terminal/line.ts";
import { accountsAfter, killing } from "../account/examples.ts";

function planOf(...script: readonly string[]): Plan {
  const parsed = parseTranscript([`protocol: ${loadFiveOfSix()}`, "script:", ...script].join("\n"));
  return parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error);
}

const REQUEST = '0 ms client 0 submits "set x a"';

describe("a protocol that declares one kind of votes to decide", () => {
  it("decides nothing with a view of votes for nil", () => {
    const plan = planOf("0 ms lose every propose from 0 to 1, 2, 3, 4, 5", REQUEST, "9000 ms end of faults; clients are idle");
    const { violation, stats } = simulate(plan);
    expect([violation, stats.view, stats.answered]).to.deep.equal([null, 1, 1]);
  });

  it("has a counterexample that calls votes for nil so, and counts them against the deciding certificate", () => {
    const lost = "0 ms lose every propose from 0 to 2, 3, 4, 5";
    const story = trueStory(planOf(lost, REQUEST, "9000 ms end of faults; clients are idle"));
    const text = storyLines(story, 100).map(lineText).join(" ").replace(/ +/g, " ");
    expect(text).to.include("votes nil").and.not.include("no-op");
    expect(text).not.to.include("four of four");
  });

  it("has accounts that count against the deciding certificate", () => {
    const accounts = accountsAfter([killing(5), "set x 1", killing(4), "set x 2"], loadFiveOfSix());
    const [decided, waiting] = accounts.map((account) => stepsOf(account).find(({ name }) => name === "vote")?.text);
    expect(decided).to.include("5 votes");
    expect(waiting).to.match(/It takes 5 matching votes, but replica \d has only 4/);
  });
});
