import type { TestResult } from "@bft/grader";
import { expect } from "chai";
import { gradeLine, withoutRepetition } from "../../src/grade/lines.ts";
import { FAILED, gradeOf, UNFINISHED } from "./support.ts";

describe("the line of a program in a class", () => {
  it("has the message of an exception, not where it was thrown", () => {
    const unusable =
      'ended instead of answering\n  File "replica.py", line 1\n    impot x\n          ^\nSyntaxError: invalid syntax';
    const line = gradeLine({ ...gradeOf("bob.py", [FAILED]), unusable }, 200);
    expect(line.map(({ text }) => text).join("")).to.equal(
      "  0  bob.py  ended instead of answering: SyntaxError: invalid syntax",
    );
  });

  it("has no points if the grading is unfinished", () => {
    const line = gradeLine(gradeOf("bob.py", [FAILED, UNFINISHED]), 200);
    expect(line.map(({ text }) => text).join("")).to.equal(
      '  …  bob.py  unfinished: no result in 1 of 2 tests; stage 1: it said "no"',
    );
  });
});

describe("the lines of a test", () => {
  it("show the same exception only once", () => {
    const crash = (test: number, replica: number, error: string): TestResult => {
      const because = `replica ${replica} ended instead of answering\n  File "replica.py", line 7\n${error}`;
      return { stage: 1, test, title: "", points: 0, maximum: 3, failed: { world: 1, because } };
    };
    const first = crash(1, 0, "KeyError: 'x'");
    expect(withoutRepetition(crash(2, 3, "KeyError: 'x'"), [first]).failed?.because).to.equal(
      "replica 3 ended instead of answering, as in stage 1, test 1",
    );
    const other = crash(3, 0, "KeyError: 'y'");
    expect(withoutRepetition(other, [first])).to.equal(other);
  });
});
