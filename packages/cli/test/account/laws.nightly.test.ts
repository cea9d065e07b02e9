import { without } from "@bft/core";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.ts";
import { frameOf } from "../../src/dashboard/picture.tsx";
import { brokenLawsOfLecture, brokenLawsOfRun } from "./laws.ts";
import { randomLecture } from "./lecture.ts";
import { looksAt, RARE_FAULTS, RUN_SHARES, type Run, randomRun } from "./random-run.ts";
import { drawPictures } from "./screens.ts";
import { scriptText } from "./script.ts";

function expectLawsIn(run: Run): void {
  const looks = looksAt(run);
  expect(brokenLawsOfRun(run, looks), scriptText(run.script)).to.deep.equal([]);
  for (const { accounts, events } of looks) for (const account of accounts) drawPictures(account, { ...run, events });
}

function expectLawsInLecture(protocol: string, faults: number, seed: number): void {
  let known = [];
  for (const lecture of randomLecture(protocol, faults, seed)) {
    const { accounts } = lecture.state;
    expect(brokenLawsOfLecture(lecture, without(accounts, ...known)), scriptText(lecture.script)).to.deep.equal([]);
    known = accounts;
    frameOf(lecture.shown);
  }
}

// In CI, the saved scripts are compared with the same laws.
describe("the screens obey the exact laws, and throw nothing", () => {
  for (const [protocol, share] of Object.entries(RUN_SHARES))
    it(`in random runs of ${protocol}`, () => {
      for (const seed of seeds(1, 10 * share)) expectLawsIn(randomRun(protocol, seed));
    });

  for (const [name, faults] of Object.entries(RARE_FAULTS))
    it(`with ${name}`, () => {
      for (const seed of seeds(1, 8)) expectLawsIn(randomRun("pbft", seed, faults));
    });

  for (const protocol of ALL_PROTOCOL_NAMES)
    for (const faults of [1, 2])
      it(`after each step of a random lecture (${protocol}, f = ${faults})`, () => {
        for (const seed of seeds(1, faults === 1 ? 60 : 10)) expectLawsInLecture(protocol, faults, seed);
      });
});
