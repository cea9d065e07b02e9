import { asciiOf } from "@bft/basics/format";
import type { Chart } from "@bft/observe/chart";
import { expect } from "chai";
import { MARK_LOOKS } from "../../src/chart/drawing.ts";
import { chartLines } from "../../src/chart/text.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";
import { drawnChart, HOSTILE, message } from "./drawn-chart.ts";
import { chartIn, simRun, without } from "./support.ts";

function textOf(chart: Chart, columns: number): readonly string[] {
  return chartLines(chart, columns).map((line) => lineText(line).trimEnd());
}

/** The lines with the lanes, without the title, the headings and the legend. */
function bodyOf(chart: Chart, columns = 100): readonly string[] {
  return textOf(chart, columns).slice(4, -2);
}

const normal = chartIn(simRun(), { kind: "seq", seq: 1 });

describe("the text chart", () => {
  it("keeps the sign and the colour of a lie for liars", () => {
    const likeLies = Object.entries(MARK_LOOKS).filter(([, { sign, tone }]) => sign === "▲" || tone === "lying");
    expect(likeLies.map(([kind]) => kind)).to.deep.equal(["lies"]);
    expect(MARK_LOOKS.evidence.outlines).to.not.deep.equal(MARK_LOOKS.lies.outlines);
  });

  it("draws a broadcast as one line with an arrowhead at each receiver", () => {
    const messages = [message({ to: 1 }), message({ to: 2 })];
    expect(bodyOf(drawnChart({ messages }))).to.deep.equal(["prepare             ●────────────▶┼────────────▶│"]);
  });

  it("draws arrows in both directions, and across other lanes", () => {
    const messages = [message({ from: 1, to: 0 }), message({ from: 1, to: 2 })];
    expect(bodyOf(drawnChart({ messages }))).to.deep.equal(["prepare             │◀────────────●────────────▶│"]);
    expect(bodyOf(drawnChart({ messages: [message({ from: 2, to: 0 })] }))[0]).to.equal(
      "prepare             │◀────────────┼─────────────●",
    );
  });

  it("uses a different symbol for each outcome of a message", () => {
    const sign = (other: Parameters<typeof message>[0]) => bodyOf(drawnChart({ messages: [message(other)] }))[0] ?? "";
    expect(sign({ fate: "dropped", because: "already-prepared" })).to.match(/●─+▷│/);
    expect(sign({ fate: "dropped", because: "view-ahead" })).to.match(/●─+✗│ +│ +refused, view-ahead$/);
    expect(sign({ fate: "lost", because: "the link is cut", arrivedRow: null })).to.match(/●─+× {2}│ +│ +lost, the link is cut$/);
    expect(sign({ fate: "unknown", arrivedRow: null })).to.match(/●─+\?│/);
    expect(sign({ lying: true, detail: "set x 1" })).to.match(/lie: set x 1$/);
  });

  it("draws a liar's conflicting messages on separate lines", () => {
    const [first, ...others] = drawnChart().lanes;
    const lanes = first === undefined ? [] : [{ ...first, behaviour: "equivocate" }, ...others];
    const messages = [message({ lying: true, detail: "aa" }), message({ to: 2, lying: true, detail: "bb" })];
    expect(bodyOf(drawnChart({ lanes, messages }))).to.have.length(2);
    expect(textOf(drawnChart({ lanes }), 80)[3]).to.match(/▲ lies/);
  });

  it("names each phase of the normal case once, in order", () => {
    const names = textOf(normal, 80).flatMap((line) => /^(\S+) .*[│●■]/.exec(line)?.[1] ?? []);
    expect(names).to.deep.equal(["request", "pre-prepare", "prepare", "commit", "reply"]);
  });

  for (const columns of [30, 50, 80, 100, 160])
    it(`fits in ${columns} columns with four or ten replicas`, () => {
      const ten = chartIn(simRun({ f: 3 }), { kind: "seq", seq: 1 });
      const view = chartIn(simRun({}, 1, without(0)), { kind: "view", view: 1 });
      for (const chart of [normal, ten, view])
        for (const line of chartLines(chart, columns)) expect(lineWidth(line), lineText(line)).to.be.at.most(columns);
    });

  it("makes the lanes narrower if most notes would not fit", () => {
    const [lane] = drawnChart().lanes;
    const lanes = lane === undefined ? [] : Array.from({ length: 5 }, (_, id) => ({ ...lane, id }));
    const refused = message({ fate: "dropped", because: "conflicting-vote-of-a-liar" });
    expect(bodyOf(drawnChart({ lanes, messages: [refused] }))[0]).to.match(/ refused, conflicting-vote-of-a-liar$/);
  });

  it("leaves out what follows a reason if there is no room for it", () => {
    const refused = message({ fate: "dropped", because: "conflicting-vote", detail: "set x 1, and some more" });
    expect(bodyOf(drawnChart({ messages: [refused] }), 80)[0]).to.match(/ refused, conflicting-vote$/);
  });

  it("cuts off no usual note in 80 columns", () => {
    const crashed = chartIn(simRun({}, 1, without(3)), { kind: "seq", seq: 1 });
    const lie = chartIn(simRun({ liars: 1, behaviour: "equivocate" }), { kind: "seq", seq: 1 });
    for (const chart of [normal, crashed, lie]) expect(textOf(chart, 80).join("\n")).to.not.contain("…");
  });

  it("fits on one screen for a cluster of seven replicas", () => {
    const lie = chartIn(simRun({ f: 2, liars: 1, behaviour: "equivocate" }), { kind: "seq", seq: 1 });
    const lines = textOf(lie, 130);
    expect(lie.messages.filter(({ lying }) => lying)).to.not.have.length(0);
    expect(lines).to.have.length.at.most(50);
    expect(lines.join("\n")).to.match(/\d+ relayed messages are not drawn; --output chart\.html shows all of them/);
  });

  it("lists the events instead if the lanes do not fit", () => {
    const lines = textOf(
      drawnChart({ messages: [message(), message({ to: 2, fate: "lost", because: "cut", arrivedRow: null })] }),
      26,
    );
    expect(lines.join("\n")).to.match(/r0 → r1, r2/);
  });

  it("has the same width in ASCII and in Unicode", () => {
    for (const line of textOf(normal, 80)) {
      const ascii = asciiOf(line);
      expect(ascii).to.match(/^[\x20-\x7e]*$/);
      expect(ascii).to.have.length([...line].length);
    }
  });

  it("escapes control characters", () => {
    const chart = drawnChart({ title: HOSTILE, messages: [message({ detail: HOSTILE })], notes: [HOSTILE] });
    // biome-ignore lint/suspicious/noControlCharactersInRegex: this must find control characters
    for (const columns of [20, 80]) for (const line of textOf(chart, columns)) expect(line).to.not.match(/[\u0000-\u001f\u2028]/);
  });
});
