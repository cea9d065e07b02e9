import { HangError, UnrunnableError } from "@bft/sim/program";
import { expect } from "chai";
import { Programs } from "../src/programs.ts";

const LOGS = `while read -r line; do printf '[INFO] before\\n{"level":"info"}\\n[]\\nafter\\n'; done`;
const INIT = '{"type":"init","id":2,"seed":1}';

describe("the standard output of a program", () => {
  let programs: Programs;
  beforeEach(() => {
    programs = new Programs({ spare: 0 });
  });
  afterEach(() => programs.end());

  it("can have an engine's log around its answers", () => {
    const printed: string[] = [];
    programs.onPrint = (replica, text) => printed.push(`${replica} ${text}`);
    const engine = programs.start(LOGS);
    expect([engine.ask(INIT), engine.ask("{}")]).to.deep.equal(["[]", "[]"]);
    expect(printed.slice(0, 3)).to.deep.equal(["2 [INFO] before", '2 {"level":"info"}', "2 after"]);
    engine.end();
  });

  it("is named as the cause if the log comes before the declaration", () => {
    expect(programs.whyUnusable(LOGS)).to.match(/\[INFO\] before, which is not JSON; .*standard output is for answers/);
  });

  it("is read if the command begins with exec", () => {
    expect(programs.whyUnusable("exec cat")).to.include("the answer must be a list of actions");
  });

  it("must not have two answers to one line", () => {
    const engine = programs.start("while read -r line; do printf '[]\\n[]\\n'; done");
    expect(() => engine.ask(INIT)).to.throw("printed more than one line for one input");
  });
});

describe("an adapter that says why it doesn't answer", () => {
  let programs: Programs;
  afterEach(() => programs.end());

  function asking(words: string, hearsObstacles = true) {
    programs = new Programs({ spare: 0, hearsObstacles });
    return () => programs.start(`read -r line; printf '${words}\\n  at a.go:7\\n' >&2`).ask(INIT);
  }

  it("has reached a limit if it says so", () => {
    expect(asking("bft cannot run this: why")).to.throw(UnrunnableError, "a limit of bft: why\n  at a.go:7");
  });

  it("might have a bug if it only says where it hangs", () => {
    expect(asking("bft gets no answer: why")).to.throw(HangError, "either the engine hangs");
  });

  it("has crashed if it says something else afterwards", () => {
    expect(asking("bft cannot run this: why\\npanic: no")).to.throw("ended instead of answering\npanic: no");
  });

  it("is not believed while it is graded", () => {
    expect(asking("bft cannot run this: why", false)).to.throw("ended instead of answering");
  });
});
