import { ungraded } from "@bft/grader";
import { expect } from "chai";
import { classroomLine, type Grade, gradesCsv, gradescopeJson } from "../../src/grade/reports.js";

const PASSED = { stage: 1, test: 1, title: "it answers", points: 4, maximum: 4, failed: null };
const FAILED = { stage: 1, test: 2, title: "asked twice", points: 0, maximum: 3, failed: { world: 2, because: 'it said "no"' } };
const GRADE: Grade = { program: "=ann.py", unusable: null, results: [PASSED, FAILED], seconds: 12.4 };

describe("a program whose log has control characters", () => {
  it("is quoted with escapes in each report, which keeps the lines", () => {
    const failed = { world: 1, because: "\u001b[2J\rfine\n\tmain.go:7" };
    const grade = { ...GRADE, results: [{ ...FAILED, failed }] };
    const classroom = JSON.parse(atob(classroomLine(grade).slice("result=".length)));
    for (const text of [gradesCsv([grade]), JSON.parse(gradescopeJson(grade)).tests[0].output, classroom.tests[0].message])
      expect(text).to.include("\\u001b[2J\\u000dfine\n\tmain.go:7");
  });
});

describe("a program that can't start", () => {
  it("has 0 of all points, not 0 of 0", () => {
    const results = ungraded({ stage: null, test: null, world: null, seed: 1 }, "cannot start");
    const [, encoded = ""] = /^result=(\S+)\n$/.exec(classroomLine({ ...GRADE, unusable: "cannot start", results })) ?? [];
    const { status, max_score, tests } = JSON.parse(Buffer.from(encoded, "base64").toString("utf8"));
    expect({ status, max_score }).to.deep.equal({ status: "fail", max_score: 100 });
    expect(tests[0]).to.include({ status: "fail", score: 0, message: "cannot start" });
  });
});

describe("the reports of bft grade", () => {
  it("the table has one row for each program, and no text that a spreadsheet would execute", () => {
    const broken: Grade = { program: "bob.py", unusable: "ended instead of answering", results: [], seconds: 1 };
    const [head, ann, bob] = gradesCsv([GRADE, broken]).split("\n");
    expect(head).to.match(/^program,points,1\.1,1\.2,.*,first problem$/);
    expect(ann).to.match(/^'=ann\.py,4,4,0,,.*,"1\.2 asked twice: it said ""no"""$/);
    expect(bob).to.match(/^bob\.py,0,.*,ended instead of answering$/);
  });

  it("Gradescope gets the points of each test", () => {
    const { score, execution_time, tests } = JSON.parse(gradescopeJson(GRADE));
    expect({ score, execution_time }).to.deep.equal({ score: 4, execution_time: 12 });
    expect(tests[1]).to.deep.equal({
      name: "Stage 1: asked twice",
      score: 0,
      max_score: 3,
      status: "failed",
      output: 'it said "no"',
    });
  });

  it("GitHub Classroom gets one encoded line", () => {
    const [, encoded = ""] = /^result=(\S+)\n$/.exec(classroomLine(GRADE)) ?? [];
    const { status, max_score, tests } = JSON.parse(Buffer.from(encoded, "base64").toString("utf8"));
    expect({ status, max_score }).to.deep.equal({ status: "fail", max_score: 7 });
    expect(tests[0]).to.deep.equal({ name: "Stage 1: it answers", status: "pass", score: 4, message: "", line_no: 0 });
  });
});
