import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { orNull, shellWord } from "@bft/basics/errors";
import { range } from "@bft/core";
import { expect } from "chai";
import { until } from "../../../test/support/lab.ts";
import { inProject } from "../../../test/support/project.ts";
import { serverCommand } from "../src/fork-servers.ts";
import { Programs } from "../src/programs.ts";

describe("the command of a fork server", () => {
  it("keeps the program's Python, options and arguments", () => {
    expect(serverCommand("python3 a.py", "s.py")).to.equal("exec python3 s.py a.py");
    expect(serverCommand(`'/my env/python3.12' -u 'a (1).py' "b c"`, "s t.py")).to.equal(
      `exec '/my env/python3.12' -u 's t.py' 'a (1).py' "b c"`,
    );
  });

  it("is missing if the command does more than run a Python file", () => {
    const others = [
      "node a.js",
      "python3 -m a",
      "python3 -u  -I a.py",
      "python3 a.py 2>log",
      "python3 a.py | cat",
      "A=/python b",
    ];
    for (const command of others) expect(serverCommand(command, "s.py"), command).to.equal(null);
  });
});

describe("a forked copy of a Python program", () => {
  let folder: string;
  let forking: Programs;
  let plain: Programs;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft fork-"));
    forking = new Programs({ spare: 0, forkServer: inProject("packages", "grader", "src", "fork-server.py") });
    plain = new Programs({ spare: 0 });
  });
  afterEach(() => {
    forking.end();
    plain.end();
    rmSync(folder, { recursive: true });
  });

  /** Returns the command that runs this file. */
  function written(name: string, text: string): string {
    writeFileSync(path.join(folder, name), text);
    return `python3 -B ${shellWord(path.join(folder, name))} argument`;
  }

  const evaluator = (imports = "") =>
    written("replica.py", `import os, sys\n${imports}\nfor line in sys.stdin: print(eval(line), flush=True)\n`);
  const IS_FORKED = `os.getppid() != ${process.pid}`;

  function answerOf(programs: Programs, command: string, line: string): string {
    const copy = programs.start(command);
    try {
      return copy.ask(line);
    } finally {
      copy.end();
    }
  }

  it("inherits nothing from earlier copies, not even in modules", () => {
    written("mine.py", "import os\nloaded_by = os.getpid()");
    const command = evaluator("import json, mine");
    const mark = "[each.setdefault('mark', os.getpid()) for each in (globals(), vars(json), vars(mine))]";
    const line = `${IS_FORKED}, {*${mark}, mine.loaded_by} == {os.getpid()}`;
    for (const _ of range(6)) expect(answerOf(forking, command, line)).to.equal("(True, True)");
  });

  it("has random numbers of its own, and another server than the copy before it", () => {
    const command = evaluator("import random");
    const answers = (line: string) => range(8).map(() => answerOf(forking, command, line));
    expect(new Set(answers("random.random()")).size).to.equal(8);
    expect(answers("os.getppid()").filter((server, index, all) => server === all[index - 1])).to.deep.equal([]);
  });

  it("sees the same surroundings as a new process", () => {
    const command = evaluator();
    const main = "__name__, __file__, vars(sys.modules['__main__']) is globals()";
    const line = `${main}, sys.argv, sys.path, sys.flags, os.getcwd(), hash('é'), os.listdir('/dev/fd')`;
    expect(answerOf(forking, command, line)).to.equal(answerOf(plain, command, line));
  });

  const FAILURES = { ZeroDivisionError: "def f(): 1 / 0\nf()", SyntaxError: "def f(:", SyntaxWarning: "assert (1, 2)" };
  for (const [name, text] of Object.entries(FAILURES))
    it(`reports a ${name} like a new process`, () => {
      const command = written("replica.py", text);
      expect(forking.whyUnusable(command)).to.equal(plain.whyUnusable(command)).and.include(name);
    });

  it("gives way to a new process if a module of the program hides a library", () => {
    written("json.py", "mine = 7");
    expect(answerOf(forking, evaluator("import json"), `${IS_FORKED}, json.mine`)).to.equal("(False, 7)");
  });

  it("is ended if it hangs, with the processes that it has started, and the others go on", async () => {
    const command = evaluator("import subprocess, time");
    const [hanging, other] = [forking.start(command), forking.start(command)];
    const child = hanging.ask("subprocess.Popen(['sleep', '600']).pid");
    expect(() => hanging.ask("time.sleep(600)")).to.throw("within 2 s");
    await until("its child has ended", () => !orNull(() => readFileSync(`/proc/${child}/cmdline`, "utf8")));
    expect([other.ask(IS_FORKED), answerOf(forking, command, IS_FORKED)]).to.deep.equal(["True", "True"]);
    other.end();
  });
});
