import { requestText } from "@bft/core";
import { expect } from "chai";
import { subjectOf } from "../../src/explain/subject.ts";

describe("the parser for the argument of bft explain", () => {
  it("accepts a sequence number or a request", () => {
    expect(subjectOf("12")).to.deep.equal({ kind: "seq", seq: 12 });
    const request = { client: 3, timestamp: 1_760_000_000_000_000 };
    expect(subjectOf(requestText(request))).to.deep.equal({ kind: "request", ...request });
  });

  for (const text of [
    "",
    "0",
    "-1",
    "1.5",
    "1e3",
    "x",
    "3:",
    ":3",
    "3:4:5",
    "9007199254740993",
    "1:9007199254740993",
    " 3",
    "３",
  ])
    it(`rejects ${JSON.stringify(text)}`, () => {
      expect(() => subjectOf(text))
        .to.throw(/bft explain 1|such as 12/)
        .with.property("exitCode", 2);
    });
});
