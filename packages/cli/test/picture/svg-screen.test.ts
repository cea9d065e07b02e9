import { expect } from "chai";
import { svgScreen } from "../../src/picture/svg-screen.ts";
import { type Line, span } from "../../src/terminal/line.ts";

const picture = (lines: readonly Line[], title = "t") => svgScreen(title, 40, lines);

describe("an SVG picture of a screen", () => {
  it("shows each word in the right place and colour", () => {
    const svg = picture([[span("one  two"), span(" ok", "good")], [span("bar", "badBar")]]);
    const texts = [...svg.matchAll(/<text x="([\d.]+)" y="([\d.]+)" textLength="([\d.]+)"[^>]*fill="(#\w+)"[^>]*>([^<]*)</g)];
    const at = texts.map(([, x, y, length, colour, text]) => [Number(x), Number(y), Number(length), colour, text]);
    expect(at).to.deep.equal([
      [12, 53, 25.2, "#d4d4d4", "one"],
      [54, 53, 25.2, "#d4d4d4", "two"],
      [87.6, 53, 16.8, "#3fb950", "ok"],
      [12, 70, 25.2, "#ffffff", "bar"],
    ]);
    expect(svg).to.contain('<rect x="12" y="57" width="25.2" height="17" fill="#c93c37"/>');
  });

  it("includes empty rows", () => {
    expect(picture([[], [], []])).to.match(/^<svg [^>]*width="360" height="103" viewBox="0 0 360 103" role="img">/);
  });

  it("gives a wide character two columns", () => {
    expect(picture([[span("値 a")]])).to.match(
      /x="12" y="53" textLength="16.8"[^>]*>値<.*\n.*x="37.2" y="53" textLength="8.4"[^>]*>a</,
    );
  });

  it("escapes markup and control characters", () => {
    const svg = picture([[span('<script>&"\u001b[2J\u202e')]], "</title><script>");
    expect(svg).to.not.contain("<script");
    expect(svg).to.contain("&#60;script&#62;&#38;").and.contain("\\u001b[2J\\u202e").and.contain("<title>&#60;/title&#62;");
  });
});
