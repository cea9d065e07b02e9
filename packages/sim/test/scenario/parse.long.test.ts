import { type Problem, parseScenario, type Scenario, type ScenarioStep } from "@bft/sim/scenario";
import { expect } from "chai";

const HEAD = "name: mine\nabout: What it shows.\n";

function parsed(source: string): Scenario {
  const result = parseScenario(source);
  if (!result.ok) throw new Error(result.problems.map(({ line, message }) => `${line}: ${message}`).join("\n"));
  return result.scenario;
}

function problems(source: string): readonly Problem[] {
  const result = parseScenario(source);
  expect(result.ok, source).to.equal(false);
  return result.ok ? [] : result.problems;
}

/** Returns the steps for one protocol. `lines` are the lines under `steps:` in the file. */
function steps(lines: string, protocol = "pbft"): readonly ScenarioStep[] {
  const play = parsed(`${HEAD}steps:\n${lines}`).plays.find((each) => each.protocol === protocol);
  return play?.steps ?? [];
}

function without({ number: _, say: __, ...action }: ScenarioStep) {
  return action;
}

describe("the scenario parser", () => {
  it("reads a complete scenario of ten lines", () => {
    const scenario = parsed(`name: my-first
about: A cluster survives the crash of its primary.
question: Who answers?
protocols: [pbft, raft]
steps:
  - submit: set x 1
  - kill: primary
  - submit: get x
    gives: 1
  - expect: { agreement: held }
`);
    expect(scenario).to.deep.include({ name: "my-first", faults: 1, service: "kv", question: "Who answers?" });
    expect(scenario.plays.map(({ protocol, steps: all }) => [protocol, all.length])).to.deep.equal([
      ["pbft", 4],
      ["raft", 4],
    ]);
    expect(scenario.plays[0]?.steps.map(({ number, kind }) => [number, kind])).to.deep.equal([
      [1, "submit"],
      [2, "kill"],
      [3, "submit"],
      [4, "expect"],
    ]);
  });

  const first = { kind: "set", count: null, from: "first" } as const;
  const cases: readonly (readonly [title: string, lines: string, action: object])[] = [
    [
      "a request with default values",
      "- submit: set x 1",
      { kind: "submit", operations: ["set x 1"], as: null, answer: "now", gives: { kind: "any" }, withinMs: 15_000 },
    ],
    [
      "a request that must not be answered",
      "- submit: [set x 1, get x]\n  as: both\n  answer: none",
      { kind: "submit", operations: ["set x 1", "get x"], as: "both", answer: "none", gives: { kind: "any" }, withinMs: 3_000 },
    ],
    ["an expected result as text", "- submit: get x\n  gives: 007", { gives: { kind: "value", value: "007" } }],
    ["null as an expected result", "- submit: get x\n  gives: null", { gives: { kind: "value", value: null } }],
    ["a forbidden result", "- submit: get x\n  gives: { not: 1 }", { gives: { kind: "not", value: "1" } }],
    ["the id of a replica", "- kill: 2", { kind: "kill", replicas: [{ kind: "id", id: 2 }] }],
    ['"leader" as another word for the primary', "- kill: leader", { replicas: [{ ...first, set: "primary" }] }],
    ["f as a number of backups", "- kill: f backups", { replicas: [{ ...first, set: "backups", count: 1 }] }],
    ["f+1 as a number of replicas", "- byzantine: f+1 up silent", { replicas: [{ ...first, set: "up", count: 2 }] }],
    ['the term "last backup"', "- restart: last backup", { replicas: [{ kind: "set", set: "backups", count: 1, from: "last" }] }],
    ['"backup" as one replica', "- kill: backup", { replicas: [{ ...first, set: "backups", count: 1 }] }],
    [
      "a list of replicas",
      "- kill: primary,2",
      {
        replicas: [
          { ...first, set: "primary" },
          { kind: "id", id: 2 },
        ],
      },
    ],
    [
      "a step that makes all liars honest",
      "- byzantine: liars off",
      { kind: "byzantine", behaviour: null, replicas: [{ ...first, set: "liars" }] },
    ],
    ["a fault in the command-line format", "- pause 2", { kind: "pause", replicas: [{ kind: "id", id: 2 }] }],
    [
      "a step that slows down a link",
      "- link: primary one backup --delay 50ms --one-way",
      {
        kind: "link",
        from: [{ ...first, set: "primary" }],
        to: [{ ...first, set: "backups", count: 1 }],
        oneWay: true,
        impairment: { delayMs: 50, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 },
      },
    ],
    ['"heal" without a colon', "- heal", { kind: "heal" }],
    ['"heal" with a colon', "- heal:", { kind: "heal" }],
    ["a waiting time", "- wait: 1.5s", { kind: "wait", ms: 1500 }],
    [
      "a condition to wait for",
      "- wait until: { executed: 3, on: all }\n  within: 1m",
      { kind: "wait-until", withinMs: 60_000, conditions: { executed: 3, on: [{ ...first, set: "all" }] } },
    ],
    [
      "several expectations in one step",
      "- expect: { agreement: broken, evidence: liars, primary: known }",
      {
        expectations: { agreement: "broken", evidence: [{ ...first, set: "liars" }], primary: "known" },
      },
    ],
    ["an expected phase", "- expect: { phase: prepared }", { expectations: { phase: "prepared" } }],
  ];
  for (const [title, lines, action] of cases)
    it(`reads ${title}`, () => {
      const [step] = steps(lines);
      if (step === undefined) throw new Error("there is no step");
      expect(without(step)).to.deep.include(action);
    });

  it("lets later steps refer to requests and replicas by name", () => {
    const [, , kill, expectation] = steps(
      "- submit: set x 1\n  as: chosen\n- cast: { old: primary, late: last backup }\n- kill: old\n- expect: { executed: chosen, on: late }",
    );
    expect(kill).to.deep.include({ kind: "kill", replicas: [{ kind: "role", role: "old" }] });
    expect(expectation).to.deep.include({
      expectations: { executed: "chosen", on: [{ kind: "role", role: "late" }] },
    });
  });

  it("accepts spaces in a name", () => {
    const [submit, , lie] = steps(
      "- submit: set x 1\n  as: first order\n  by: box office\n- cast: { one: 0, old hand: 1 }\n- byzantine: old hand,one backup silent",
    );
    expect(submit).to.deep.include({ as: "first order", by: "box office" });
    expect(lie).to.deep.include({
      behaviour: "silent",
      replicas: [
        { kind: "role", role: "old hand" },
        { ...first, set: "backups", count: 1 },
      ],
    });
  });

  it("ignores a step that is meant only for other protocols", () => {
    const lines = "- byzantine: 3 hide-certificates\n  only: [pbft]\n- heal";
    expect(steps(lines).map(({ kind }) => kind)).to.deep.equal(["byzantine", "heal"]);
    expect(steps(lines, "raft").map(({ kind }) => kind)).to.deep.equal(["heal"]);
  });

  it("lets a step have a different value for each protocol", () => {
    const lines = `- byzantine: { pbft: 0 hide-certificates, others: 0 forget-accepted }
- partition: { pbft: "0,1 2,3", others: "0 1,2" }
- wait: 1s
  only: [raft]`;
    const [pbft, raft] = [steps(lines), steps(lines, "raft")];
    expect([pbft, raft].map(([lie]) => lie)).to.have.deep.nested.property("[0].behaviour", "hide-certificates");
    expect(raft[0]).to.include({ behaviour: "forget-accepted" });
    expect([pbft[1], raft[1]].map((step) => step?.kind === "partition" && step.groups.length)).to.deep.equal([2, 2]);
    expect([pbft, raft].map((all) => all.map(({ number }) => number))).to.deep.equal([
      [1, 2],
      [1, 2, 3],
    ]);
  });

  it('reads the explanation of a step from the "say" field', () => {
    expect(steps("- kill: 0\n  say: It crashes.")[0]).to.include({ say: "It crashes." });
  });
});

describe("the scenario parser, given an invalid file", () => {
  const wrong: readonly (readonly [title: string, source: string, at: readonly [number, number], message: RegExp])[] = [
    ["an empty file", "", [1, 1], /^the file is empty; a scenario needs name, about and steps$/],
    ["text that is not YAML", "name: [a", [1, 9], /flow/i],
    ["a list instead of a scenario", "- a", [1, 1], /^expected the fields of a scenario: name, about, steps, got a list$/],
    ["a missing name", "about: x\nsteps: [heal]", [1, 1], /^name is missing; add name:/],
    [
      "a name with a slash",
      "name: a/b\nabout: x\nsteps: [heal]",
      [1, 7],
      /^the scenario's name must begin with a letter and contain only letters, digits, spaces and dashes, got "a\/b"$/,
    ],
    ["missing steps", HEAD, [1, 1], /^steps is missing/],
    ["steps that are not a list", `${HEAD}steps: 3`, [3, 8], /^expected a list of steps, each beginning with a dash, got "3"$/],
    [
      "an unknown field",
      `${HEAD}step: []\nsteps: [heal]`,
      [3, 1],
      /^"step" is not a field of a scenario; expected one of: name, about/,
    ],
    ["a repeated field", `${HEAD}name: b\nsteps: [heal]`, [3, 1], /unique/],
    [
      "an unknown protocol",
      `${HEAD}protocols: [paxos]\nsteps: [heal]`,
      [3, 13],
      /^"paxos" is not a protocol; expected one of: pbft,/,
    ],
    ["too many faults", `${HEAD}f: 9\nsteps: [heal]`, [3, 4], /^expected f, a whole number from 0 to 5, got "9"$/],
    ["an unknown service", `${HEAD}service: sql\nsteps: [heal]`, [3, 10], /^"sql" is not a service; expected one of: kv,/],
    [
      "an unknown step",
      `${HEAD}steps:\n  - kil: 2`,
      [4, 5],
      /^"kil" is not a step; expected one of: submit, .*; did you mean kill\?$/,
    ],
    [
      "two actions in one step",
      `${HEAD}steps:\n  - kill: 2\n    heal: all`,
      [4, 5],
      /^a step can do only one thing, but this has kill and heal/,
    ],
    [
      "a field that the step does not support",
      `${HEAD}steps:\n  - kill: 2\n    as: x`,
      [5, 5],
      /^"as" is not a part of a kill step/,
    ],
    [
      "a replica that does not exist",
      `${HEAD}protocols: [pbft]\nsteps:\n  - kill: 4`,
      [5, 11],
      /^replica 4 does not exist; there are replicas 0 to 3$/,
    ],
    [
      "a replica that is no longer a member",
      `${HEAD}protocols: [pbft]\nsteps:\n  - grow: 2\n  - kill: 6\n  - shrink: 1\n  - kill: 6`,
      [8, 11],
      /^replica 6 does not exist; there are replicas 0 to 3$/,
    ],
    [
      "a cluster that would grow to its present size",
      `${HEAD}steps:\n  - grow: 1`,
      [4, 11],
      /^the cluster has f = 1 at this step, so it cannot grow to f = 1$/,
    ],
    [
      "a replica that exists in PBFT but not in Raft",
      `${HEAD}steps:\n  - kill: 3`,
      [4, 11],
      /^replica 3 does not exist; there are replicas 0 to 2$/,
    ],
    ["an unknown replica name", `${HEAD}steps:\n  - kill: boss`, [4, 11], /^"boss" is not a replica; expected one of: 0 to/],
    [
      "a name that is used before its definition",
      `${HEAD}steps:\n  - kill: old\n  - cast: { old: 0 }`,
      [4, 11],
      /^"old" is not a replica/,
    ],
    [
      "a replica name with special characters",
      `${HEAD}steps:\n  - cast: { "(a+)+b": 0 }\n  - kill: ${"a".repeat(40)}`,
      [4, 13],
      /^the name of a replica must begin with a letter and contain only letters, digits, spaces and dashes, got/,
    ],
    [
      "too many replica names",
      `${HEAD}steps:\n  - cast: { ${Array.from({ length: 51 }, (_, index) => `r${index}: 0`).join(", ")} }`,
      [4, 11],
      /^expected names for replicas, such as .*, at most 50$/,
    ],
    ["an unknown behaviour", `${HEAD}steps:\n  - byzantine: 0 nice`, [4, 16], /^"nice" is not a behaviour of this protocol/],
    ["a lying client as a step", `${HEAD}steps:\n  - byzantine: client tell-few`, [4, 16], /write "sim: \{ lying client: /],
    ["a lie without a replica", `${HEAD}steps:\n  - byzantine:`, [4, 15], /^byzantine needs a replica and a behaviour/],
    [
      "a missing value for one protocol",
      `${HEAD}steps:\n  - kill: { pbft: 3 }`,
      [4, 11],
      /^this has a value for pbft, but none for multipaxos/,
    ],
    [
      "a value for an unknown protocol",
      `${HEAD}steps:\n  - kill: { pbft: 3, others: 2, paxos: 1 }`,
      [4, 33],
      /^"paxos" is not a protocol/,
    ],
    ["a time without a unit", `${HEAD}steps:\n  - wait: 10`, [4, 11], /^"10" has no unit; write 10s for seconds/],
    ["a time that is too long", `${HEAD}steps:\n  - wait: 2m`, [4, 11], /at most 1m/],
    ["an unknown expectation", `${HEAD}steps:\n  - expect: { agreed: held }`, [4, 15], /^"agreed" is not something to expect/],
    ["an unknown verdict", `${HEAD}steps:\n  - expect: { agreement: yes }`, [4, 26], /^"yes" is not held or broken/],
    ["an empty expectation", `${HEAD}steps:\n  - expect: {}`, [4, 13], /^this is empty; expected a condition/],
    ["`on` without a condition", `${HEAD}steps:\n  - expect: { safety: held, on: 0 }`, [4, 13], /^on says where to look/],
    [
      "a wait for a checker's verdict",
      `${HEAD}steps:\n  - wait until: { agreement: held }`,
      [4, 19],
      /^"agreement" is not something to wait for/,
    ],
    [
      "a reference to an unknown request",
      `${HEAD}steps:\n  - expect: { answered: one }`,
      [4, 25],
      /^no earlier step submits a request as "one"; no request has a name$/,
    ],
    [
      "too many clients",
      `${HEAD}steps:\n${[..."abcdefgh"].map((name) => `  - submit: get x\n    by: ${name}\n`).join("")}`,
      [19, 9],
      /^"h" is one client too many; a scenario can name at most 7$/,
    ],
    [
      "a repeated request name",
      `${HEAD}steps:\n  - submit: a\n    as: x\n  - submit: b\n    as: x`,
      [7, 9],
      /already has the name "x"; choose another name$/,
    ],
    [
      "an expected result for an unanswered request",
      `${HEAD}steps:\n  - submit: a\n    answer: none\n    gives: 1`,
      [6, 12],
      /this step does not wait for one$/,
    ],
    ["a YAML anchor", `${HEAD}steps: &a [heal]`, [3, 11], /^anchors and aliases/],
    ["a YAML tag", `${HEAD}steps: !!js/function [heal]`, [3, 8], /tag/i],
    ["deeply nested brackets", "[".repeat(5000), [1, 1], /^the file is nested too deeply/],
    ["deeply nested lists", "- ".repeat(10_000), [1, 1], /^the file is nested too deeply/],
    ["a huge file", `# ${"x".repeat(40_000)}`, [1, 1], /^the file has 40002 characters/],
    ["too many steps", `${HEAD}steps: [${"heal, ".repeat(101)}]`, [3, 8], /at most 100 steps, but this has 101$/],
  ];
  for (const [title, source, [line, column], message] of wrong)
    it(`reports ${title}`, () => {
      const [first] = problems(source);
      expect(first?.message).to.match(message);
      expect([first?.line, first?.column]).to.deep.equal([line, column]);
    });

  it("reports every problem once, in file order", () => {
    const source = `${HEAD}steps:\n  - kil: 2\n  - wait: 10\n  - kill: boss\n`;
    expect(problems(source).map(({ line }) => line)).to.deep.equal([4, 5, 6]);
  });

  it("never throws an exception", () => {
    const pieces = [
      "name: a",
      "steps:",
      "- kill: 2",
      "  - ",
      "{",
      "}",
      "[",
      "]",
      "&a",
      "*a",
      "!!x",
      ": ",
      "\n",
      "'",
      '"',
      "|",
      "\t",
      "%",
      "---",
      "?",
    ];
    let state = 7;
    const next = (bound: number) => {
      state = (state * 1_103_515_245 + 12_345) % 2_147_483_648;
      return Math.floor((state / 2_147_483_648) * bound);
    };
    for (let round = 0; round < 2000; round++) {
      const source = Array.from({ length: next(30) }, () => pieces[next(pieces.length)]).join(next(2) === 0 ? "\n" : "");
      const result = parseScenario(source);
      expect(result.ok || result.problems.length > 0, source).to.equal(true);
    }
  });
});
