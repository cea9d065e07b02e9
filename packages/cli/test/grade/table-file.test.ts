import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { parse } from "csv-parse/sync";
import { submissionsOf } from "../../src/grade/submissions.ts";
import { withGrades } from "../../src/grade/table.ts";
import { TableFile } from "../../src/grade/table-file.ts";
import { gradeOf, PASSED } from "./support.ts";

const HEAD = "program,points,1.1,1.2,1.3,first problem";
const ZOE = `${HEAD}\nzoë,10,4,3,3,\n`;

describe("the file of a table of grades", () => {
  const dir = mkdtempSync(join(tmpdir(), "bft-table-"));
  const file = join(dir, "grades.csv");
  after(() => rmSync(dir, { recursive: true }));

  /** Grades stage 2 of a student, as the command does. */
  function grade(name: string, seed: number | null = null): void {
    const table = new TableFile(file, seed);
    table.write([gradeOf(name, [{ ...PASSED, stage: 2 }], { stage: 2, seed: table.seed ?? 1 })], "begun");
  }

  const cells = (...columns: readonly string[]) =>
    parse<Record<string, string>>(readFileSync(file), { bom: true, columns: true }).map((row) =>
      columns.map((name) => row[name]),
    );

  for (const [title, text] of Object.entries({
    semicolons: ZOE.replaceAll(",", ";"),
    tabs: ZOE.replaceAll(",", "\t"),
    "decimal commas": `${HEAD.replaceAll(",", ";")}\nzoë;10,00;4,00;2,5;3,5;\n`,
    "a byte-order mark and CRLF": `\uFEFF${ZOE.replaceAll("\n", "\r\n")}`,
    "the line ends of an old Mac": ZOE.replaceAll("\n", "\r"),
    "empty rows and columns": `,,,,,,,\n${HEAD},,\n\nzoë,10,4,3,3,,,\n,,,,,,,\n`,
    "quoted cells, and capitals in the head": '"Program","Points","1.1","1.2","1.3","First problem"\n"zoë","10","4","3","3",""',
    "decomposed accents": ZOE.normalize("NFD"),
  }))
    it(`keeps its names and points if a spreadsheet saves it with ${title}`, () => {
      writeFileSync(file, text);
      grade("zoë");
      expect(cells("program", "points").join().normalize()).to.equal("zoë,14");
      expect(readFileSync(file, "utf8").startsWith("\uFEFF")).to.equal(text.startsWith("\uFEFF"));
    });

  for (const [title, content, says] of [
    ["Windows-1252", Buffer.from(ZOE, "latin1"), "is not encoded in UTF-8"],
    ["UTF-16", Buffer.from(`\uFEFF${ZOE}`, "utf16le"), "is not encoded in UTF-8"],
    ["a title", `Grades\n${ZOE}`, "delete the rows above"],
    ["a date for a test", ZOE.replace("1.1", "01. Jan"), 'has the column "01. jan"'],
    ["a renamed column", ZOE.replace("points", "total"), 'lacks the column "points"'],
    ["a column twice", ZOE.replace("1.2", "1.1"), 'has the column "1.1" twice'],
    ["a remark beside a row", ZOE.replace("3,3,", "3,3,,late"), 'has "late" outside its columns, in the row of zoë'],
    ["a row in one cell", `${HEAD}\n"zoë,10,4,3,3,"\n`, "has a whole row in one cell"],
    ["an open quotation mark", ZOE.replace("zoë", '"zoë'), "has a quotation mark out of place, in line 2"],
    ["a changed total", ZOE.replace("10", "12"), "gives zoë a total of 12, although the tests add up to 10"],
    ["points in words", ZOE.replace("10,4", "10,four"), 'gives zoë "four" for test 1.1'],
    ["a program", "print(1)\n", "is not as bft grade writes it; name a new file after the flag, such as: --csv new-grades.csv"],
  ] as const)
    it(`is refused, with the cause, and stays as it is with ${title}`, () => {
      writeFileSync(file, content);
      expect(() => grade("zoë")).to.throw(says);
      expect(readFileSync(file)).to.deep.equal(Buffer.from(content));
    });

  it("keeps a changed total while other students are graded", () => {
    writeFileSync(file, ZOE.replace("10", "12"));
    grade("bob");
    expect(cells("program", "points").flat()).to.deep.equal(["zoë", "12", "bob", "4"]);
  });

  it("remembers its seed, and refuses another", () => {
    writeFileSync(file, "");
    const early = new TableFile(file, 5);
    grade("ann", 4711);
    grade("bob");
    expect(() => grade("cem", 1)).to.throw("has grades for the seed 4711, not 1");
    expect(() => early.write([gradeOf("cem", [PASSED], { seed: 5 })], "waiting")).to.throw("has grades for the seed 4711, not 5");
    expect(cells("program", "seed").flat()).to.deep.equal(["ann", "4711", "bob", "4711"]);
  });

  it("has the seed that the commands in a table of 0.14.0 name", () => {
    const earlier = `${HEAD},see it\nzoë,10,4,3,3,,\nann,7,4,3,0,1.3 failed,bft grade ann --stage 1 --test 3 --world 1 --seed 7\n`;
    writeFileSync(file, earlier);
    grade("bob");
    expect(cells("program", "points", "seed").map(String)).to.deep.equal(["zoë,10,", "ann,7,7", "bob,4,7"]);
    writeFileSync(file, `${earlier}cem,0,0,,,1.1 failed,bft grade cem --stage 1 --test 1\n`);
    expect(() => grade("bob")).to.throw("has grades for the seeds 7 and 1; choose one of them with --seed");
    grade("bob", 7);
  });

  it("keeps what another command has written between two results", () => {
    writeFileSync(file, "");
    const table = new TableFile(file, null);
    table.write([gradeOf("ann", [PASSED])], "begun");
    grade("bob");
    table.write([gradeOf("cem", [PASSED])], "begun");
    expect(cells("program").flat()).to.deep.equal(["ann", "bob", "cem"]);
  });

  it("reads the name in a row only once, however many students are graded", () => {
    let reads = 0;
    const watched = {
      get program() {
        reads++;
        return "zoë";
      },
    };
    const grades = ["ann", "bob", "cem"].map((name) => gradeOf(name, [PASSED]));
    withGrades(withGrades({ rows: [watched], hasByteOrderMark: false }, grades, "waiting"), grades, "begun");
    expect(reads).to.equal(1);
  });
});

describe("the command that shows a submission's problem", () => {
  for (const [name, word] of [
    ["-x", "./-x"],
    ["a\u001b[2J é", "a\u001b[2J é"],
    ["a;=1+1", "a;=1+1"],
  ] as const)
    it(`names ${JSON.stringify(name)} so that neither bft, a terminal nor a spreadsheet misreads it`, () => {
      const [{ typed = "" } = {}] = submissionsOf([name], undefined, []);
      expect(typed).to.match(/^[\w$'\\./-]+$/);
      expect(execFileSync("bash", ["-c", `printf %s ${typed}`], { encoding: "utf8" })).to.equal(word);
    });
});
