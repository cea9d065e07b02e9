import { appendFileSync, mkdtempSync, rmSync, statSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { filesOf, LIMITS } from "../src/limits.ts";
import { cutIfLong, notesReader, panicIn, withoutFrames } from "../src/notes.ts";

describe("the standard error of a graded program", () => {
  it("is passed on up to the limit, and then says once that it was cut", () => {
    const folder = mkdtempSync(join(tmpdir(), "bft-notes-"));
    const files = filesOf(folder, 1);
    const read = notesReader(files);
    appendFileSync(files.notes, "first\n");
    expect(read()).to.deep.equal(["first"]);
    truncateSync(files.notes, 3 * LIMITS.notesBytes);
    cutIfLong(files);
    expect(statSync(files.notes).size).to.equal(0);
    appendFileSync(files.notes, "much later\n");
    expect([read(), read()]).to.deep.equal([["(bft shows only the first 16 MB of what a program writes to stderr)"], []]);
    rmSync(folder, { recursive: true });
  });

  it("keeps the message of an exception, and where it was thrown", () => {
    const frames = Array.from({ length: 10 }, (_, index) => `    at call${index} (node:events:51${index}:28)`);
    const text = ["replica.js:7", '  throw new Error("oops");', "  ^", "", "Error: oops", ...frames, "", "Node.js v20.20.2", ""];
    expect(withoutFrames(text.join("\n"))).to.deep.equal([
      "replica.js:7",
      '  throw new Error("oops");',
      "  ^",
      "Error: oops",
      ...frames.slice(0, 2),
      "Node.js v20.20.2",
    ]);
  });

  it("keeps the line of the user's program from which Python began", () => {
    const frame = (file: string) => [`  File "${file}", line 7, in call`, "    call()", "    ^^^^^^"];
    const text = [
      "Traceback (most recent call last):",
      ...["replica.py", "a.py", "b.py", "c.py"].flatMap(frame),
      "TypeError: oops",
    ];
    expect(withoutFrames(text.join("\n"))).to.deep.equal([
      "Traceback (most recent call last):",
      ...frame("replica.py"),
      "  …",
      ...["b.py", "c.py"].flatMap(frame),
      "TypeError: oops",
    ]);
  });

  it("keeps the user's functions if a library of Python raises the exception", () => {
    const frame = (file: string) => `  File "${file}", line 7, in call`;
    const own = ["replica.py", "a.py"].map(frame);
    const library = ["b.py", "c.py"].map((name) => frame(`/usr/lib/python3.11/${name}`));
    expect(withoutFrames([...own, ...library].join("\n"))).to.deep.equal([...own, "  …", library[1]]);
  });

  it("keeps all of a panic in Go, with one line for each call", () => {
    const text = `raft: 2 became follower at term 3
tocommit(5) is out of range [lastIndex(3)]
panic: tocommit(5) is out of range [lastIndex(3)]

goroutine 1 [running]:
log.(*Logger).Panicf(0x5250c0?, {0x4ac952?, 0x2?}, {0xc000074e98?})
\t/usr/lib/go/src/log/log.go:258 +0x74
go.etcd.io/raft/v3.(*raft).handleHeartbeat(0xc000074ef0?, {0x8, 0x1, ...})
\t/home/ann/raft/raft.go:1831 +0x36
main.main()
\t/home/ann/main.go:154 +0x27f

goroutine 6 [select]:
main.main.func1()
\t/home/ann/main.go:9 +0x1
exit status 2
`;
    expect(panicIn(text)).to.deep.equal([
      "panic: tocommit(5) is out of range [lastIndex(3)]",
      "goroutine 1 [running]:",
      "  log.(*Logger).Panicf, /usr/lib/go/src/log/log.go:258",
      "  go.etcd.io/raft/v3.(*raft).handleHeartbeat, /home/ann/raft/raft.go:1831",
      "  main.main, /home/ann/main.go:154",
    ]);
  });

  it("keeps all of a panic in Rust, without the calls inside Rust's own library", () => {
    const text = `
thread 'main' (11086) panicked at src/main.rs:1:38:
called \`Option::unwrap()\` on a \`None\` value
stack backtrace:
   0: __rustc::rust_begin_unwind
             at /rustc/59807616e1fa/library/std/src/panicking.rs:689:5
   1: replica::handle
             at ./src/main.rs:1:38
   2: replica::main
             at ./src/main.rs:2:97
note: Some details are omitted, run with \`RUST_BACKTRACE=full\` for a verbose backtrace.
`;
    expect(panicIn(text)).to.deep.equal([
      "thread 'main' (11086) panicked at src/main.rs:1:38:",
      "called `Option::unwrap()` on a `None` value",
      "  replica::handle, ./src/main.rs:1:38",
      "  replica::main, ./src/main.rs:2:97",
    ]);
  });
});
