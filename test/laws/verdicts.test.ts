import { Random } from "@bft/basics/random";
import { addProtocol } from "@bft/core/protocols";
import { parseTranscript, simulate } from "@bft/sim";
import { expect } from "chai";
import { casesOf, verdictOn } from "./verdicts/law.js";

const SEED = Number(process.env["FAST_CHECK_SEED"] ?? 1);
/** A stall takes a hundred times as long as a correct run, so each seed tries a sample of them. */
const STALLS = 20;

describe("a harmless change to a protocol doesn't change its verdict @long", () => {
  const cases = casesOf(SEED);
  const correct = cases.filter(({ expected }) => expected === "holds");
  const stalling = cases.filter(({ expected }) => expected !== "holds");
  for (const each of [...correct, ...new Random(SEED).sample(stalling, STALLS)])
    it(each.title, () => {
      const { verdict, why } = verdictOn(each, { simulate, parseTranscript, addProtocol });
      expect(verdict, `${why} Repeat this with FAST_CHECK_SEED=${SEED}.`).to.equal(each.expected);
    });
});
