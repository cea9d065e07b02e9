import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shellWord } from "@bft/basics/errors";
import { drawPlan, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { flagsToRepeat, type PinFlags, pinsOf, pinTextsOf, subjectOf } from "../../src/sim/subject.ts";

const refusal = (call: () => Promise<unknown>) => call().catch(({ message }: Error) => message);

describe("pinned options", () => {
  it("combines the short flags and --set", async () => {
    const texts = pinTextsOf({ liars: "2", f: "1", behaviour: "silent", set: ["drop=0.3", "reorder=true", "reads=fast"] });
    expect(await pinsOf(texts)).to.deep.equal({ f: 1, liars: 2, behaviour: "silent", drop: 0.3, reorder: true, reads: "fast" });
  });

  it("turns options back into flags in a fixed order", () => {
    const text = "--seed 5 --f 1 --liars 2 --set drop=0.3";
    expect(flagsToRepeat(5, null, pinTextsOf({ set: ["drop=0.3", "liars=2"], f: "1" }))).to.equal(text);
    expect(flagsToRepeat(5, null, pinTextsOf({ liars: "2", f: "1", set: ["drop=0.3"] }))).to.equal(text);
    expect(flagsToRepeat(5, null, {})).to.equal("--seed 5");
  });

  it("names the size of a small run, which a search chooses only if the user and the steering leave it open", () => {
    expect(flagsToRepeat(7, null, {})).to.equal("--seed 7 --set size=small");
    expect(flagsToRepeat(7, 3, {})).to.equal("--seed 7 --set like=3");
    expect(flagsToRepeat(7, null, { size: "full" })).to.equal("--seed 7 --set size=full");
    expect(flagsToRepeat(7, null, { scene: "slow-links" })).to.equal("--seed 7 --set scene=slow-links");
  });

  const wrong: readonly (readonly [title: string, flags: PinFlags, says: RegExp])[] = [
    [
      "a misspelled option",
      { set: ["dorp=0.3"] },
      /there is no option "dorp"; did you mean drop; to see all options: bft sim run --list/,
    ],
    ["an unknown option", { set: ["__proto__=1"] }, /there is no option "__proto__"; to see all options/],
    ["a missing value", { set: ["drop"] }, /--set takes an option and its value, such as --set drop=0.3, not "drop"/],
    ["a missing name", { set: ["=1"] }, /--set takes an option/],
    ["a repeated option", { f: "1", set: ["f=2"] }, /f is set twice/],
    ["an out-of-range value", { set: ["drop=2"] }, /drop must be a number from 0 to 1, got "2"/],
    ["text instead of a number", { f: "two" }, /f must be an integer from 0 to 5, got "two"/],
    ["an unknown behaviour", { behaviour: "equivocat" }, /no lie "equivocat" for PBFT; did you mean equivocate/],
  ];
  for (const [title, flags, says] of wrong) {
    it(`rejects ${title}`, async () => {
      expect(await refusal(async () => pinsOf(pinTextsOf(flags)))).to.match(says);
    });
  }

  it("quotes a word for the shell if necessary", () => {
    expect(shellWord("drop=0.3")).to.equal("drop=0.3");
    expect(shellWord("it's; rm -rf")).to.equal("'it'\\''s; rm -rf'");
  });
});

describe("a run to replay or shrink", () => {
  it("can be selected by a seed and pinned options", async () => {
    const { plan, name, transcript } = await subjectOf(undefined, { seed: 7, f: "2", set: ["crashes=0"] });
    expect({ name, transcript }).to.deep.equal({ name: "seed 7", transcript: null });
    expect(plan).to.include({ seed: 7, faults: 2 });
    expect(plan.actions.filter(({ kind }) => kind === "crash")).to.deep.equal([]);
  });

  it("must be selected by either a seed or a file", async () => {
    expect(await refusal(() => subjectOf(undefined, {}))).to.match(/--seed 7, or the file of a transcript/);
    expect(await refusal(() => subjectOf("x.txt", { seed: 7 }))).to.match(/omit either the file or the other flags/);
    expect(await refusal(() => subjectOf("x.txt", { f: "1" }))).to.match(/omit either the file/);
  });

  it("names the mistake in a transcript's protocol, whichever settings the transcript has", async () => {
    const folder = mkdtempSync(join(tmpdir(), "bft-typo-"));
    const [file, protocol] = [join(folder, "run.txt"), join(folder, "mine.js")];
    writeFileSync(protocol, "export default typo(;");
    try {
      for (const settings of ["", "replicas: 4", "stakes: 1,2,3,4"]) {
        writeFileSync(file, `protocol: ${protocol}\n${settings}\nscript:\n0 ms  end of faults\n`);
        expect(await refusal(() => subjectOf(file, {})), settings).to.contain("mine.js:1:");
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("runs a program that a transcript names only if the user names it, too", async () => {
    const folder = mkdtempSync(join(tmpdir(), "bft-pins-"));
    const file = join(folder, "run.txt");
    const plan = { ...drawPlan(1, {}), protocol: `touch ${folder}/harm` };
    writeFileSync(file, writeTranscript({ purpose: "harm", plan, violated: null, trace: null }));
    try {
      expect(await refusal(() => subjectOf(file, {}))).to.match(
        /runs a program on your computer; if you trust it, add: --protocol '/,
      );
      expect(existsSync(join(folder, "harm"))).to.equal(false);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("suggests --protocol if the program of a transcript is not at its path", async () => {
    const folder = mkdtempSync(join(tmpdir(), "bft-pins-"));
    const file = join(folder, "run.txt");
    const plan = { ...drawPlan(1, {}), protocol: "./moved" };
    writeFileSync(file, writeTranscript({ purpose: "moved", plan, violated: null, trace: null }));
    try {
      expect(await refusal(() => subjectOf(file, {}))).to.match(/there is none at \.\/moved; .* add: --protocol/);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("is rejected if its options are incompatible or its file is unreadable", async () => {
    expect(await refusal(() => subjectOf(undefined, { seed: 7, f: "2", set: ["replicas=4"] }))).to.match(
      /seed 7: n must be an integer >= 3f\+1 = 7, got 4/,
    );
    expect(await refusal(() => subjectOf("/nowhere/x.txt", {}))).to.match(
      /\/nowhere\/x.txt cannot be read as a transcript: .*; use a file/,
    );
  });
});
