import { ungraded } from "@bft/grader";
import { expect } from "chai";
import { classroomLine, gradescopeJson } from "../../src/grade/reports.ts";
import { ALL, FAILED, gradeOf, PASSED, tableWith, UNFINISHED } from "./support.ts";

const GRADE = gradeOf("ann.py", [PASSED, FAILED]);

describe("a program whose log has control characters", () => {
  it("is quoted with escapes in each report, which keeps the lines", () => {
    const failed = { world: 1, because: "\u001b[2J\rfine\n\tmain.go:7" };
    const grade = { ...GRADE, results: [{ ...FAILED, failed }] };
    const classroom = JSON.parse(atob(classroomLine(grade).slice("result=".length)));
    for (const text of [tableWith("", [grade]), JSON.parse(gradescopeJson(grade)).tests[0].output, classroom.tests[0].message])
      expect(text).to.include("\\u001b[2J\\u000dfine\n\tmain.go:7");
  });
});

describe("a program that can't start", () => {
  it("has 0 of all points, not 0 of 0", () => {
    const results = ungraded(ALL, "cannot start");
    const [, encoded = ""] = /^result=(\S+)\n$/.exec(classroomLine({ ...GRADE, unusable: "cannot start", results })) ?? [];
    const { status, max_score, tests } = JSON.parse(Buffer.from(encoded, "base64").toString("utf8"));
    expect({ status, max_score }).to.deep.equal({ status: "fail", max_score: 100 });
    expect(tests[0]).to.include({
      status: "fail",
      score: 0,
      message: "cannot start\nsee it: bft grade ann.py --stage 1 --test 1",
    });
  });
});

describe("the reports of bft grade", () => {
  it("say that a grading is unfinished, also after an earlier mistake", () => {
    const grade = gradeOf("ann.py", [FAILED, UNFINISHED]);
    const { output, tests } = JSON.parse(gradescopeJson(grade));
    expect(output).to.equal("The grading is unfinished, so this score is not final: no result in 1 of 2 tests.");
    expect(tests[1].name).to.equal("Stage 1: restarted (not graded)");
    const classroom = JSON.parse(atob(classroomLine(grade).slice("result=".length)));
    expect([classroom, ...classroom.tests].map(({ status }) => status)).to.deep.equal(["error", "fail", "error"]);
  });

  it("Gradescope gets the points of each test", () => {
    const { score, execution_time, tests } = JSON.parse(gradescopeJson(GRADE));
    expect({ score, execution_time }).to.deep.equal({ score: 4, execution_time: 12 });
    expect(tests[1]).to.deep.equal({
      name: "Stage 1: asked twice",
      score: 0,
      max_score: 3,
      status: "failed",
      output: 'it said "no"\nsee it: bft grade ann.py --stage 1 --test 2 --world 2',
    });
  });

  it("GitHub Classroom gets one encoded line", () => {
    const [, encoded = ""] = /^result=(\S+)\n$/.exec(classroomLine(GRADE)) ?? [];
    const { status, max_score, tests } = JSON.parse(Buffer.from(encoded, "base64").toString("utf8"));
    expect({ status, max_score }).to.deep.equal({ status: "fail", max_score: 7 });
    expect(tests[0]).to.deep.equal({ name: "Stage 1: it answers", status: "pass", score: 4, message: "", line_no: 0 });
  });
});
