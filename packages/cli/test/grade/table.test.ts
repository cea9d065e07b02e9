import { expect } from "chai";
import { parse } from "csv-parse/sync";
import type { Grade } from "../../src/grade/reports.ts";
import { FAILED, gradeOf as gradeWith, PASSED, tableWith, UNFINISHED } from "./support.ts";

const gradeOf: typeof gradeWith = (name, results, choice) => gradeWith(name, results, { seed: 7, ...choice });

/** The cells that are not empty, after one grading for each of these grades. */
function rowsAfter(text: string, ...grades: readonly Grade[]): readonly Record<string, string>[] {
  const [head = [], ...rows] = parse(
    grades.reduce((table, grade) => tableWith(table, [grade], "begun"), text),
    { bom: true },
  );
  return rows.map((row) => Object.fromEntries(row.flatMap((cell, index) => (cell === "" ? [] : [[head[index], cell]]))));
}

describe("the table of a class", () => {
  const ann = gradeOf("ann.py", [PASSED, FAILED]);
  const annRow = {
    program: "ann.py",
    points: "4",
    "1.1": "4",
    "1.2": "0",
    "first problem": '1.2 asked twice: it said "no"',
    "see it": "bft grade ann.py --stage 1 --test 2 --world 2 --seed 7",
    seed: "7",
  };

  it("keeps the other rows and their order, and the row its spelling, when a student is graded again", () => {
    const rows = rowsAfter("", gradeOf("bob.py", [FAILED]), ann, gradeOf("./bob.py", [PASSED]));
    expect(rows).to.deep.equal([{ program: "bob.py", points: "4", "1.1": "4", seed: "7" }, annRow]);
  });

  it("has no text that a spreadsheet would execute, and still finds such a row again", () => {
    const grade = gradeOf("=ann.py", [PASSED]);
    expect(rowsAfter("", grade, grade)).to.deep.equal([{ program: "'=ann.py", points: "4", "1.1": "4", seed: "7" }]);
  });

  it("keeps the other stages, and shows a stage without points in words", () => {
    const results = [PASSED, FAILED].map((result) => ({ ...result, stage: 8, points: 0, maximum: 0 }));
    const rows = rowsAfter("", ann, gradeOf("ann.py", results, { stage: 8 }));
    expect(rows).to.deep.equal([{ ...annRow, "8.1": "passed", "8.2": "failed" }]);
    expect(rowsAfter("", gradeOf("ann.py", results, { stage: 8 }))[0]).not.to.have.property("points");
  });

  it("names the next problem once the first one is gone", () => {
    const later = gradeOf("ann.py", [{ ...FAILED, stage: 2 }], { stage: 2 });
    const [row] = rowsAfter("", ann, later, gradeOf("ann.py", [PASSED], { stage: 1 }));
    expect(row).to.include({
      "first problem": "2.2 was not passed in an earlier grading",
      "see it": "bft grade ann.py --stage 2 --test 2 --seed 7",
    });
  });

  it("has no total until every test that was begun has a result", () => {
    const cutOff = gradeOf("ann.py", [PASSED, FAILED, UNFINISHED]);
    const other = gradeOf("ann.py", [{ ...PASSED, stage: 2 }], { stage: 2 });
    expect(rowsAfter("", cutOff, other)[0]).to.include({ points: "unfinished", "1.3": "unfinished" });
    const rest = gradeOf("ann.py", [{ ...UNFINISHED, points: 3, failed: null }], { stage: 1, test: 3 });
    expect(rowsAfter("", cutOff, other, rest)[0]).to.include({ points: "11", "1.3": "3" });
  });

  it("still shows the earlier points after a second grading was cut off", () => {
    const cutOff = gradeOf("ann.py", [{ ...UNFINISHED, test: 1 }]);
    expect(rowsAfter("", ann, cutOff, cutOff)[0]).to.include({ points: "unfinished (was 4)", "1.1": "unfinished (was 4)" });
  });

  it("changes only the total of a student whose turn has not come", () => {
    const waiting = gradeOf(
      "ann.py",
      [1, 2].map((test) => ({ ...UNFINISHED, test })),
    );
    const table = tableWith(tableWith("", [ann], "begun"), [waiting], "waiting");
    expect(rowsAfter(table)).to.deep.equal([{ ...annRow, points: "unfinished (was 4)" }]);
    expect(rowsAfter(table, ann)).to.deep.equal([annRow]);
  });

  it("keeps the other stages under another name of the program, but not for another program", () => {
    const folder = gradeOf("dan", [{ ...FAILED, stage: 8, maximum: 0 }], { stage: 8 });
    const file = gradeOf("dan/a.py", [PASSED]);
    const after = (names: object) => rowsAfter("", folder, { ...file, submission: { ...file.submission, ...names } });
    expect(after({ replaces: ["dan"] })).to.deep.equal([{ program: "dan/a.py", points: "4", "1.1": "4", seed: "7" }]);
    expect(after({ aliases: ["dan"] })[0]).to.include({ program: "dan", points: "4", "8.2": "failed" });
  });

  it("finds a row again whose name it had to change for terminals and spreadsheets", () => {
    const names = {
      "a\u001b[2J": "a\\u001b[2J",
      "a;=1+1;b": "a;'=1+1;b",
      "007": "./007",
      "3-1": "./3-1",
      "4711": "4711",
      "-x": "'-x",
    };
    for (const [name, program] of Object.entries(names))
      expect(rowsAfter("", gradeOf(name, [FAILED]), gradeOf(`./${name}`, [PASSED])).map((row) => row["program"])).to.deep.equal([
        program,
      ]);
  });

  it("has no formula if a spreadsheet splits it at semicolons, tabs or line ends", () => {
    const failed = { world: 1, because: 'a;=1+1;"=2\n=3\t@4; =5' };
    const cells = tableWith("", [gradeOf("ann.py", [{ ...FAILED, failed }])]).split(/[;\t\n]/);
    expect(cells.filter((cell) => /^[ "]*[=@]/.test(cell))).to.deep.equal([]);
  });

  it("can have the columns of 0.13.0, and the line ends and the mark of a spreadsheet", () => {
    const earlier = '\uFEFFprogram,points,1.1,1.2,first problem\r\n"b,c.py",4,4,0,"said ""no""\nand left"\r\n';
    const row = { program: "b,c.py", points: "4", "1.1": "4", "1.2": "0", "first problem": 'said "no"\nand left' };
    expect(rowsAfter(earlier, ann)).to.deep.equal([row, annRow]);
  });
});
