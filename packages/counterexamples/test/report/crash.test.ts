import { expect } from "chai";
import { crashOfProgram, crashSymptom, crashTitle, formerSymptomsOf } from "../../src/signature/crash.ts";

const after = (...stderr: readonly string[]) =>
  crashSymptom(crashOfProgram(["ended instead of answering", ...stderr].join("\n")));

describe("the symptom of a crash", () => {
  it("names the functions of Go, but no logger and no folder", () => {
    const calls = ["log.(*Logger).Panicf", "example.org/core.(*Log).commit.func2", "main.step", "main.main"];
    const trace = calls.map((name) => `  ${name}, /my job/a.go:7`);
    expect(after("panic: 5 is too high", "goroutine 7 [running]:", ...trace)).to.equal(
      "panic: N is too high, in core.(*Log).commit, called by main.step",
    );
  });

  it("names the functions of Rust, but not the thread", () => {
    const trace = [
      "   0: __rustc::rust_begin_unwind",
      "   1: core::panicking::panic_fmt",
      "  {closure#0}<fn(bft::Node)>, ./src/main.rs:3:5",
      "  replica::vote::{{closure}}, ./src/main.rs:3:5",
    ];
    for (const thread of ["thread 'replica' (81) ", "thread 'main' ", ""])
      expect(after(`${thread}panicked at src/main.rs:3:5:`, "no lock", ...trace)).to.equal(
        "panic in main.rs: no lock, in replica::vote",
      );
  });

  it("names the user's functions in Python, for an exception with any name", () => {
    const frame = (name: string, file = "/my job/replica.py") => [`  File "${file}", line 7, in ${name}`, "    call()"];
    const trace = [
      ...frame("handle"),
      ...frame("vote"),
      ...frame("<listcomp>"),
      ...frame("loads", "/usr/lib/python3.11/json.py"),
    ];
    expect(after(...trace, "NoLock: lok. Did you mean: 'lock'?")).to.equal("NoLock: lok, in vote, called by handle");
  });

  it("names the functions of Node.js, but not its version", () => {
    const trace = ["    at Object.vote (/my job/a.js:1:2)", "    at Socket.emit (node:events:5:2)", "Node.js v22.1.0"];
    expect(after("TypeError: no lock", ...trace)).to.equal("TypeError: no lock, in vote");
  });

  it("has a program's last words, unless they are just its log", () => {
    expect(after("got a vote", "FATAL: no lock")).to.equal("ended instead of answering: FATAL: no lock");
    expect(after("got a vote", "got a block")).to.equal("ended instead of answering");
  });

  it("is the same wherever a stack overflows", () => {
    const overflowIn = (...calls: string[]) => crashSymptom({ error: "RangeError: Maximum call stack size exceeded", calls });
    expect(overflowIn("leaf", "b", "a", "b", "a")).to.equal(overflowIn("a", "b", "a", "b", "a"));
  });

  it("had two forms in release 0.7.0", () => {
    for (const place of ["mine.ts", "src/mine.ts"])
      expect(formerSymptomsOf(`Error: no (${place}:3:4)`)).to.have.members(["Error: no (mine.ts:N:N)", "Error: no mine.ts:N:N)"]);
  });
});

describe("The title of a crash", () => {
  for (const [error, title, symptom] of [
    ["Error: Cannot find module './lib/rules'", "Error: Cannot find module 'rules'", "Error: Cannot find module rules'"],
    ['panic: no key "c0/17" (store/keys.go:3)', 'panic: no key "N" (keys.go:N)', 'panic: no key N" keys.go:N)'],
    ['Error: got \\"vote\\" twice', 'Error: got \\"vote\\" twice', 'Error: got " twice'],
    [
      `Error: can't read "${"x".repeat(300)}"`,
      `Error: can't read "${"x".repeat(181)}…"`,
      `Error: can't read "${"x".repeat(181)}`,
    ],
  ] as const)
    it(`pairs the quotation marks of ${error.slice(0, 40)}, and leaves the id as it was`, () => {
      const crash = { error, calls: [] };
      expect([crashTitle(crash), crashSymptom(crash)]).to.deep.equal([title, symptom]);
    });
});

describe("A long error", () => {
  it("can have a word of millions of characters, which would take hours in quadratic time", () => {
    expect(crashSymptom({ error: `Error: ${"x".repeat(4_000_000)}`, calls: [] })).to.equal(`Error: ${"x".repeat(193)}`);
  });
});
