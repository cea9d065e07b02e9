import { expect } from "chai";
import {
  type Attack,
  CLASSICS,
  ClassicMisuse,
  type ClassicReplica,
  checkedClassic,
  ImpossibleLie,
  isClassic,
  type Judged,
  judge,
  play,
  possibleMessages,
  readMessage,
} from "../../src/protocols/classics/index.ts";

const CALM: Attack = { replicas: 3, faults: 1, liars: [], inputs: [1, 1, 1], script: [], missed: [], coins: [], lastRound: null };
const IDLE = { send: () => undefined, receive: () => undefined };
const VALID = {
  problem: "agreement",
  values: [0, 1],
  rounds: () => 2,
  messages: { vote: { value: "value" } },
  start: () => IDLE,
};
const SIGNED = { vote: { value: "value", by: "signatures" } };
const scoped = (scope: string) => ({ vote: { value: "value", origin: "replica", by: `signatures for ${scope}` } });

type Act = (replica: ClassicReplica) => unknown;
const inRule = (rule: string, act: Act) => ({ start: (replica: ClassicReplica) => ({ ...IDLE, [rule]: () => act(replica) }) });
const inStart = (act: Act) => ({ start: (replica: ClassicReplica) => [act(replica), IDLE][1] });
const telling = (message: object, to?: number) => inRule("send", (replica) => replica.tell(message as never, to));

function counting(replica: ClassicReplica) {
  const my = replica.remember({ count: 0 });
  return { advance: () => my.count++ };
}

describe("the interface of classics", () => {
  const MISUSES: readonly (readonly [string, object])[] = [
    ['a single-shot protocol has no "round"; did you mean "rounds"?', { round: 1 }],
    ['problem can\'t be "consensus"; use one of "agreement"', { problem: "consensus" }],
    ["values must list 2 to 8 different whole numbers or words", { values: [true, false] }],
    ["rounds must be a function", { rounds: 2 }],
    ["rounds must return a whole number from 1 to 1000, but returns NaN", { rounds: (faults: number) => 2 * faults }],
    ["waitsFor needs the rounds of one phase", { rounds: undefined, waitsFor: () => 2 }],
    ["waitsFor must return a whole number from 1 to 3, but returns 4", { waitsFor: () => 4 }],
    ["messages must declare 1 to 16 kinds", { messages: undefined }],
    ['messages.vote.value can\'t have the type "number"', { messages: { vote: { value: "number" } } }],
    ["messages.vote.round is not needed", { messages: { vote: { round: "number" } } }],
    ["messages.vote.by signs the value of its message", { messages: { vote: { by: "signatures" } } }],
    ["signatures, which need synchronous rounds or none", { messages: SIGNED, waitsFor: () => 2 }],
    ["with rounds, start must return the rules", { start: () => undefined }],
    ["without rounds, start must return only the rule advance()", { rounds: undefined }],
    ["advance still changes the memory", { rounds: undefined, start: counting }],
    ['messages has no kind "vot"; did you mean "vote"?', telling({ kind: "vot" })],
    ["vote.value must be one of 0, 1, not undefined", telling({ kind: "vote" })],
    ['messages.vote has no field "from"', telling({ kind: "vote", value: 1, from: 0 })],
    ["the receiver must be a replica from 0 to 2, not 3", telling({ kind: "vote", value: 1 }, 3)],
    [
      "replica 0 has no signature of replica 2 on 1",
      { messages: SIGNED, ...telling({ kind: "vote", value: 1, by: [{ from: 2, value: 1 }] }) },
    ],
    ['messages.vote.by can\'t be for "orign"', { messages: scoped("orign") }],
    ['messages.vote.by can\'t be for "by"', { messages: scoped("by") }],
    ["can be for at most 3 fields and words", { messages: scoped("'a' 'b' 'c' origin") }],
    [
      'vote.by must be a list of signatures from sign(1, "echo", 2)',
      {
        messages: scoped("'echo' origin"),
        ...inRule("send", ({ tell, sign }) => tell({ kind: "vote", value: 1, origin: 2, by: [sign(1, 2)] })),
      },
    ],
    ["waitsForKind needs a number", { waitsForKind: () => "vote" }],
    ["waitsForKind must be a function", { waitsFor: () => 2, waitsForKind: "vote" }],
    ['waitsForKind returns "vot" for round 1; did you mean "vote"?', { waitsFor: () => 2, waitsForKind: () => "vot" }],
    ["replica.heardAll: messages has no kind", inRule("receive", (replica) => replica.heardAll({ kind: "vot" }))],
    ["only send can tell", inRule("receive", (replica) => replica.tell({ kind: "vote" }))],
    ["only receive can ask what was heard", inRule("send", (replica) => replica.heard({ kind: "vote" }))],
    ["replica.heard: expected an object with a kind", inRule("receive", (replica) => replica.heard("vote" as never))],
    ["replica.output takes one of 0, 1, null, not 2", inRule("receive", (replica) => replica.output(2))],
    ["send must not be async", inRule("send", async () => undefined)],
    ["call replica.remember only once, in start", inRule("send", (replica) => replica.remember({}))],
    ["the memory's seen has a Set", inStart((replica) => replica.remember({ seen: [new Set()] }))],
    ["it must not call replica.coin", inStart((replica) => replica.coin())],
  ];
  for (const [sentence, change] of MISUSES) {
    it(`says: ${sentence}`, () => {
      expect(() => play(checkedClassic({ ...VALID, ...change }), CALM)).to.throw(ClassicMisuse, sentence);
    });
  }

  it("recognises a classic with a mistake, but no protocol with a log that has stray fields", () => {
    expect(isClassic({ ...VALID, problem: undefined })).to.equal(true);
    expect(isClassic({ ...VALID, messages: undefined })).to.equal(true);
    expect(isClassic({ problem: "agreement", start: VALID.start })).to.equal(false);
    expect(isClassic({ values: [0, 1], messages: { vote: { view: "number" } } })).to.equal(false);
    expect(isClassic({ ...VALID, records: { value: {} } })).to.equal(false);
  });

  it("counts a signer once, and refuses a signature on another value", () => {
    const read = (...signatures: readonly object[]) =>
      readMessage(CLASSICS["dolev-strong"], 3, { kind: "chain", value: 1, signatures });
    const signature = { from: 2, value: 1 };
    expect(read(signature, signature)).to.eql({ kind: "chain", value: 1, signatures: [signature] });
    expect(read({ from: 2, value: 0 })).to.include("must be a list of signatures on its value");
  });

  it("lists each message that the table allows", () => {
    const row = { by: "signatures", value: "value", maybe: "value | null", flag: "boolean", who: "replica", via: "replicas" };
    const all = possibleMessages(checkedClassic({ ...VALID, messages: { vote: row } }), 3, [{ from: 0, value: 1 }], {
      kind: "vote",
    });
    // An unsigned 0, an unsigned 1 and a signed 1. Three replicas give 1 + 3 + 6 + 6 paths.
    expect(new Set(Array.from(all, (message) => JSON.stringify(message))).size).to.equal(3 * 3 * 2 * 3 * 16);
  });

  it("lets a liar use a signature of the same round, but forge none", () => {
    const playWith = (value: number) => {
      const message = { kind: "chain", value, signatures: [{ from: 0, value }] };
      return play(CLASSICS["dolev-strong"], { ...CALM, liars: [2], script: [{ round: 1, from: 2, to: 1, message }] });
    };
    expect(judge(playWith(1))).to.eql([]);
    expect(() => playWith(0)).to.throw(ImpossibleLie, "liar 2 has no signature of replica 0 on 0");
  });
});

describe("the judge of classics", () => {
  /** The outputs have a word for each replica, with a digit for each output. */
  const CASES: readonly (readonly [string, string, Partial<Judged>, string])[] = [
    ["different outputs", "0 1 1", { inputs: [0, 1, 1] }, "agreement"],
    ["a second output", "01 - -", { inputs: [0, 1, 1], isOver: false }, "agreement"],
    ["the output of a liar", "0 1 1", { liars: [0] }, ""],
    ["a value that only a liar had", "- 0 0", { liars: [0], inputs: [0, 1, 1] }, "validity"],
    ["a missing output at the end", "1 1 -", {}, "termination"],
    ["a missing output before the end", "1 1 -", { isOver: false }, ""],
    ["a missing output in a loop", "1 1 -", { isOver: false, loop: { first: 1, last: 2 } }, "termination"],
    ["another value than a correct sender's", "0 0 0", { problem: "broadcast" }, "validity"],
    ["no output of a broadcast", "- - -", { problem: "broadcast", liars: [0] }, "termination"],
    ["no output of a liar's reliable broadcast", "- - -", { problem: "reliable broadcast", liars: [0] }, ""],
    ["one output of a liar's reliable broadcast", "- 0 -", { problem: "reliable broadcast", liars: [0] }, "totality"],
    ["one output of a liar's consistent broadcast", "- 0 -", { problem: "consistent broadcast", liars: [0] }, ""],
    ["one output of a correct consistent broadcast", "- 1 -", { problem: "consistent broadcast" }, "validity"],
  ];
  for (const [title, text, change, broken] of CASES) {
    it(`finds that ${title} breaks ${broken || "nothing"}`, () => {
      const outputs = text
        .split(" ")
        .flatMap((word, replica) => Array.from(word.replace("-", ""), (digit) => ({ round: 1, replica, value: Number(digit) })));
      const breaches = judge({ ...CALM, problem: "agreement", outputs, isOver: true, loop: null, ...change });
      expect(breaches.map(({ promise }) => promise).join()).to.equal(broken);
    });
  }
});
