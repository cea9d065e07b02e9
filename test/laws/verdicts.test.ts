import { Random } from "@bft/basics/random";
import { addProtocol } from "@bft/core/protocols";
import { parseTranscript, simulate } from "@bft/sim";
import { expect } from "chai";
import { casesOf, type LawCase, verdictOn } from "./verdicts/law.js";
import { protocolOf } from "./verdicts/subjects.js";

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

describe("a request that a leader passes over @long", () => {
  it("is no stall while a timer of a day might still replace that leader", () => {
    const [{ subject }] = casesOf(SEED).filter((each) => each.subject.template === "pbft") as [LawCase];
    const slow = [{ find: "const viewTimeout = replica.timeout *", replace: "const viewTimeout = 86_400_000 *" }];
    addProtocol("./slow-pbft.js", protocolOf(subject, slow, { title: "" }));
    const parsed = parseTranscript(`protocol: ./slow-pbft.js
liars: 0 ignore-client
clients: 3

script:
  0 ms  client 0 submits "set x a"
  0 ms  end of faults; clients are busy
`);
    const { violation, stats } = simulate(parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error));
    expect(violation?.what).to.equal(undefined);
    expect([stats.view, stats.executed > 1_000]).to.deep.equal([1, true]);
  });
});
