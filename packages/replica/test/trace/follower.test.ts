import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { bootId } from "../../src/disk/host-clock.ts";
import { TraceFollower } from "../../src/trace/follower.ts";

describe("the follower of a growing trace", () => {
  let folder: string;
  let follower: TraceFollower;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "bft-follower-"));
    follower = new TraceFollower(folder, 1, "c");
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const append = (segment: number, text: string) => appendFileSync(join(folder, `00000${segment}.jsonl`), text);
  const line = (at: number, event: object = { kind: "timer-fired", timer: "t" }) =>
    `${JSON.stringify({ at, replica: 1, ...event })}\n`;
  function begin(segment: number, other: object = {}, behaviour?: string) {
    const standing = { view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false, lied: false, behaviour };
    const header = { version: 2, clusterId: "c", boot: bootId(), replica: 1, segment, begins: true, traced: true, standing };
    append(segment, `${JSON.stringify({ ...header, ...other })}\n`);
  }
  const kinds = (bytesMax = 1e9) => follower.read(bytesMax).events.map(({ at, kind }) => `${at} ${kind}`);

  it("gives each event once, and waits for the rest of a line", () => {
    begin(0);
    append(0, line(1) + line(2).slice(0, 9));
    expect(kinds()).to.deep.equal(["1 timer-fired"]);
    append(0, `${line(2).slice(9)}not an event\n`);
    expect(kinds()).to.deep.equal(["2 timer-fired"]);
    expect(kinds()).to.deep.equal([]);
  });

  it("ends a process and its lie once, whether it notices the crash or the restart first", () => {
    begin(0);
    append(0, line(5, { kind: "behaves", behaviour: "silent" }));
    begin(1);
    append(1, line(9));
    expect(kinds()).to.deep.equal(["5 behaves", "5 crashed", "5 behaves", "9 timer-fired"]);
    expect([...follower.ended(), ...follower.ended()]).to.deep.equal([{ at: 9, kind: "crashed", replica: 1 }]);
    begin(2);
    append(2, line(12));
    expect(kinds()).to.deep.equal(["12 timer-fired"]);
  });

  it("skips to the end of a long trace, but still notices a lie that began in the skipped part", () => {
    begin(0);
    append(0, line(1, { kind: "behaves", behaviour: "silent" }) + Array.from({ length: 6000 }, (_, at) => line(at + 2)).join(""));
    const { events, skipped } = follower.read(0);
    expect(skipped).to.deep.equal([{ at: 1, kind: "behaves", replica: 1, behaviour: "silent" }]);
    expect(events.length).to.be.within(100, 5000);
    expect(events.at(-1)?.at).to.equal(6001);
  });

  it("takes a lie from the header if its beginning has been deleted, and ignores other clusters and boots", () => {
    begin(5, { clusterId: "other" });
    append(5, line(1));
    begin(6, { boot: "other" });
    append(6, line(2));
    begin(7, { begins: false }, "silent");
    append(7, line(3));
    expect(kinds()).to.deep.equal(["0 behaves", "3 timer-fired"]);
  });
});
