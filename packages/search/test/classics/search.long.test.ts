import { Random } from "@bft/basics/random";
import { without } from "@bft/core";
import { CLASSICS, type Classic, ClassicMisuse, type ClassicReplica, checkedClassic, promisesOf } from "@bft/core/classics";
import { addClassic } from "@bft/core/protocols";
import { finished, planOfAttack, simulate } from "@bft/sim";
import { expect } from "chai";
import { matrix } from "../../../../test/support/profile.ts";
import { coverageSentences, searchClassic } from "../../src/classics/index.ts";

const SHORT = { ...CLASSICS["dolev-strong"], rounds: ({ faults }) => faults } satisfies Classic;
const ALL = {
  ...CLASSICS,
  "dolev-strong with f rounds": SHORT,
  "ben-or that waits for all": { ...CLASSICS["ben-or"], waitsFor: () => 4 },
};

/** Also lets the simulator confirm each finding. */
function search(classic: Classic, replicas: number, faults = 1, steps = 1_000_000) {
  const result = finished(searchClassic(classic, { replicas, faults, steps }));
  addClassic("./searched.js", classic);
  for (const { attack, breach } of result.findings) {
    const plan = { ...planOfAttack("./searched.js", attack), without: without(promisesOf(classic.problem), breach.promise) };
    expect(simulate(plan).violation?.checker).to.equal(breach.promise);
  }
  return {
    ...result,
    broken: result.findings
      .map(({ breach }) => breach.promise)
      .sort()
      .join(", "),
  };
}

/** One round in which all tell their input. */
function voting(receive: (replica: ClassicReplica) => void, more = {}): Classic {
  const start = (replica: ClassicReplica) => ({
    send: () => replica.tell({ kind: "vote", value: replica.input }),
    receive: () => receive(replica),
  });
  return checkedClassic({
    problem: "agreement",
    values: [0, 1],
    rounds: () => 1,
    messages: { vote: { value: "value" }, ...more },
    start,
  });
}

describe("the search of classics", () => {
  const BOUNDS: readonly (readonly [keyof typeof ALL, number, number, string])[] = [
    ["oral-messages", 3, 1, "agreement, validity"],
    ["oral-messages", 4, 1, ""],
    ["phase-king", 3, 1, "agreement"],
    ["phase-king", 4, 1, ""],
    ["dolev-strong with f rounds", 3, 1, "agreement"],
    ["dolev-strong", 3, 1, ""],
    ["dolev-strong with f rounds", 4, 2, "agreement"],
    ["dolev-strong", 4, 2, ""],
    ["bracha", 3, 1, "totality, validity"],
    ["bracha", 4, 1, ""],
    ["ben-or that waits for all", 4, 1, "termination"],
    ["ben-or", 5, 1, "agreement, termination, validity"],
    ["ben-or", 6, 1, ""],
  ];
  for (const [name, replicas, faults, expected] of matrix(
    BOUNDS,
    ([name, replicas, faults]) => replicas <= (name === "bracha" ? 3 : 4) && faults === 1,
  )) {
    it(`shows that ${name} with n = ${replicas} and f = ${faults} breaks ${expected || "nothing"}`, () => {
      const { broken, crashes, coverage } = search(ALL[name], replicas, faults);
      expect([broken, crashes, coverage.isComplete]).to.eql([expected, [], true]);
    });
  }

  const SAMPLED: readonly (readonly [keyof typeof ALL, number, number, string])[] = [
    ["oral-messages", 6, 2, "agreement, validity"],
    ["oral-messages", 7, 2, ""],
    ["phase-king", 6, 2, "agreement"],
    ["dolev-strong with f rounds", 5, 3, "agreement"],
    ["bracha", 6, 2, "totality, validity"],
  ];
  for (const [name, replicas, faults, expected] of matrix(SAMPLED, ([name]) => name === "oral-messages")) {
    it(`samples ${name} with n = ${replicas} and f = ${faults}, says so, and breaks ${expected || "nothing"}`, () => {
      const { broken, coverage } = search(ALL[name], replicas, faults, name === "oral-messages" ? 3_000 : 30_000);
      expect([broken, coverage.isComplete]).to.eql([expected, false]);
      expect(coverageSentences(ALL[name], { replicas, faults }, coverage)[0]).to.match(/^a sample, and no proof: [1-9]/);
    });
  }

  it("finds no attack on oral messages with a third value", () => {
    expect(search({ ...CLASSICS["oral-messages"], values: [0, 1, 2] }, 4)).to.nested.include({
      broken: "",
      "coverage.isComplete": true,
    });
  });

  it("lets a liar send two messages of one kind, and reports the error that they cause", () => {
    const classic = voting(({ heard }) => {
      if (heard({ kind: "vote", value: 0 }).size + heard({ kind: "vote", value: 1 }).size > 3) throw new Error("too many");
    });
    expect(search(classic, 3).crashes.map(({ error, attack }) => [error, attack.script.length])).to.eql([["Error: too many", 2]]);
  });

  it("is never complete if it can't list all lies", () => {
    const classic = voting(({ heard }) => heard({ kind: "paths" }), { paths: { first: "replicas", second: "replicas" } });
    expect(search(classic, 4, 1, 330).coverage).to.include({
      isComplete: false,
      obstacle: "a liar has too many messages to choose from",
    });
  });

  it("refuses rules that keep a variable outside their memory", () => {
    const start: Classic["start"] = (replica) => {
      let value = 0;
      return {
        send() {
          value = 1;
        },
        receive: () => replica.output(value),
      };
    };
    expect(() => search({ ...SHORT, start }, 3)).to.throw(ClassicMisuse, "a variable that is lost after each step");
  });

  it("refuses rules that act differently each time", () => {
    const random = new Random(1);
    expect(() =>
      search(
        voting(({ output }) => output(random.below(2))),
        3,
      ),
    ).to.throw(ClassicMisuse, "act differently");
  });
});
