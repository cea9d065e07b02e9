import { stripVTControlCharacters } from "node:util";
import { parseDuration } from "@bft/basics/duration";
import { asciiOf, compact, timeSpan } from "@bft/basics/format";
import { nearest } from "@bft/core";
import { expect } from "chai";
import { fitLine, lineText, painter, span, wantsColour } from "../../src/terminal/line.ts";
import { columnsOf, rowsFor, wantsAscii } from "../../src/terminal/rows.ts";
import { columnsThatFit } from "../../src/terminal/table.ts";

describe("the parser for time spans", () => {
  const good: readonly [string, number][] = [
    ["500ms", 500],
    ["10s", 10_000],
    ["1m", 60_000],
    ["1.5s", 1500],
    ["2h", 7_200_000],
    [" 3 S ", 3000],
    ["30sec", 30_000],
    ["2 minutes", 120_000],
    [".5s", 500],
    ["1_500ms", 1500],
    ["1m30s", 90_000],
  ];
  for (const [text, ms] of good) {
    it(`accepts "${text}"`, () => expect(parseDuration(text)).to.deep.equal({ ok: true, value: ms }));
  }

  const bad: readonly [string, string][] = [
    ["10", '"10" has no unit; write 10s for seconds or 10ms for milliseconds'],
    ["soon", '"soon" is not a duration; use a value such as 500ms, 10s or 1m'],
    ["-5s", '"-5s" is not a duration; use a value such as 500ms, 10s or 1m'],
    ["5 days", '"5 days" has an unknown unit; use a value such as 500ms, 10s or 1m'],
    ["1s2m", '"1s2m" is not a duration; use a value such as 500ms, 10s or 1m'],
    ["0s", '"0s" is too short; use a value such as 500ms, 10s or 1m'],
    ["25h", '"25h" is too long; the maximum is 24h'],
    ["1constructor", '"1constructor" has an unknown unit; use a value such as 500ms, 10s or 1m'],
  ];
  for (const [text, error] of bad) {
    it(`rejects "${text}"`, () => expect(parseDuration(text)).to.deep.equal({ ok: false, error }));
  }
});

describe("the search for a similar word", () => {
  const known = ["up", "down", "status", "submit", "kill", "restart", "byzantine"];
  it("finds the word that the user meant", () => {
    expect(nearest("stauts", known)).to.equal("status");
    expect(nearest("sumbit", known)).to.equal("submit");
    expect(nearest("byz", known)).to.equal("byzantine");
    expect(nearest("KILL", known)).to.equal("kill");
  });
  it("finds nothing if no word is similar", () => {
    expect(nearest("partition", known)).to.equal(null);
    expect(nearest("", known)).to.equal(null);
  });
});

describe("the number format", () => {
  it("abbreviates counts of 1000 or more", () => {
    expect([0, 999, 1000, 12_345, 999_999, 1_234_567].map(compact)).to.deep.equal(["0", "999", "1k", "12.3k", "999k", "1.2M"]);
  });
  it("uses a suitable unit for each duration", () => {
    expect([4.23, 87, 999.7, 1520, 59_000, 125_000, 3_700_000].map(timeSpan)).to.deep.equal([
      "4.2 ms",
      "87 ms",
      "1 s",
      "1.5 s",
      "59 s",
      "2 min 5 s",
      "1 h 1 min",
    ]);
  });
});

describe("a line for the terminal", () => {
  it("is cut to the available width", () => {
    expect(lineText(fitLine([span("abc"), span("defg"), span("h")], 6))).to.equal("abcde…");
    expect(lineText(fitLine([span("abc"), span("def")], 6))).to.equal("abcdef");
    expect(lineText(fitLine([span("abc"), span("def"), span("g")], 6))).to.equal("abcde…");
  });
});

describe("the text of a line", () => {
  it("has colours on a terminal unless the user disables them", () => {
    expect(wantsColour({ isTTY: true }, {})).to.equal(true);
    expect(wantsColour({}, {})).to.equal(false);
    expect(wantsColour({ isTTY: true }, { NO_COLOR: "1" })).to.equal(false);
    expect(wantsColour({ isTTY: true }, { NO_COLOR: "" })).to.equal(true);
    expect(wantsColour({ isTTY: true }, { TERM: "dumb" })).to.equal(false);
    expect(wantsColour({}, { FORCE_COLOR: "1" })).to.equal(true);
    expect(wantsColour({ isTTY: true }, { FORCE_COLOR: "0" })).to.equal(false);
  });
  it("is as wide as the terminal, and in a pipe as wide as a sensible COLUMNS says", () => {
    expect(columnsOf({ isTTY: true, columns: 100 }, { COLUMNS: "60" })).to.equal(100);
    expect(columnsOf({ isTTY: true, columns: 0 }, { COLUMNS: "60" })).to.equal(60);
    expect(columnsOf({}, { COLUMNS: "60" })).to.equal(60);
    for (const COLUMNS of [undefined, "", "0", "3", "-80", "80.5", "wide", "1e3", "99999999"])
      expect(columnsOf({}, { COLUMNS }), COLUMNS).to.equal(null);
  });
  it("is the same with and without colours", () => {
    const line = [span("◆ primary", "primary"), span(" x"), span("bad", "badBar")];
    const bare = stripVTControlCharacters;
    for (const kind of ["colour", "plain"] as const) {
      expect(bare(painter(kind)(line))).to.equal(painter("text")(line));
      expect(painter(kind)(line)).to.not.equal(painter("text")(line));
    }
    // biome-ignore lint/suspicious/noControlCharactersInRegex: a colour sequence begins with a control character
    expect(painter("plain")(line)).to.not.match(/\u001b\[[34]/);
  });
  it("contains no control characters except those for colours", () => {
    const hostile = [span("\u001b]0;title\u0007", "good"), span("\u009b2J")];
    expect(painter("text")(hostile)).to.equal("\\u001b]0;title\\u0007\\u009b2J");
    expect(painter("colour")(hostile)).to.equal("\u001b[32m\\u001b]0;title\\u0007\u001b[39m\\u009b2J");
  });
  it("is escaped on a terminal, but raw data is written unchanged to a file or pipe", () => {
    const rows = "\u001b]52;c;aGk=\u0007\nsecond row";
    expect(rowsFor({ isTTY: true }, rows)).to.equal("\\u001b]52;c;aGk=\\u0007\nsecond row");
    expect(rowsFor({}, rows)).to.equal(rows);
    const json = JSON.stringify({ value: "\u009b\u2028" });
    expect(JSON.parse(rowsFor({ isTTY: true }, json)), "JSON stays the same JSON").to.deep.equal(JSON.parse(json));
  });
  it("uses only ASCII if the terminal can't show anything else", () => {
    expect(painter("text", true)([span("◆ primary"), span(" ●●· 2/3 → …")])).to.equal("* primary ##. 2/3 > ~");
    expect(asciiOf("größe")).to.equal("größe");
    expect([{ LC_ALL: "C" }, { TERM: "linux" }, { BFT_ASCII: "1" }, { LANG: "C.UTF-8" }, {}].map(wantsAscii)).to.deep.equal([
      true,
      true,
      true,
      false,
      false,
    ]);
  });

  it("takes a locale for UTF-8 only if it says so", () => {
    for (const LANG of ["de_DE.ISO-8859-1", "ru_RU.KOI8-R", "zh_CN.GBK", "de_DE@euro", "en_US"])
      expect(wantsAscii({ LANG }), LANG).to.equal(true);
    for (const LANG of ["en_US.utf8", "sr_RS.UTF-8@latin", "UTF-8"]) expect(wantsAscii({ LANG }), LANG).to.equal(false);
    expect(wantsAscii({ LANG: "en_US.UTF-8", LC_CTYPE: "ja_JP.eucJP" })).to.equal(true);
    expect(asciiOf("§4.2: 5 µs ± 1, ≥ 3")).to.equal("S4.2: 5 us +/- 1, >= 3");
  });
});

describe("a table that is too wide", () => {
  it("drops the least important columns first", () => {
    const column = (title: string, width: number, priority: number) => ({ title, width, priority, align: "left" as const });
    const all = [column("a", 4, 3), column("b", 4, 1), column("c", 4, 2)];
    expect(columnsThatFit(all, 16).map(({ title }) => title)).to.deep.equal(["a", "b", "c"]);
    expect(columnsThatFit(all, 15).map(({ title }) => title)).to.deep.equal(["a", "c"]);
    expect(columnsThatFit(all, 1).map(({ title }) => title)).to.deep.equal(["a"]);
  });
});
