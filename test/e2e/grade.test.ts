import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";

/** What a student adds to each starter in the first stage. */
const FIRST_STAGE = {
  javascript: {
    file: "replica.js",
    needs: null,
    changes: [
      ["init(line) {}", "init(line) { for (const id of line.executed) done.add(id); }"],
      ["request(line) {}", "request(line) { if (!done.has(line.id)) { done.add(line.id); execute(line); } }"],
      ["let actions", "const done = new Set();\nlet actions"],
    ],
  },
  python: {
    file: "replica.py",
    needs: "python3",
    changes: [
      ["def on_init(line):  # id, n, f, saved, executed\n    pass", "def on_init(line):\n    done.update(line['executed'])"],
      [
        "def on_request(line):  # from, id, op, sig\n    pass",
        "def on_request(line):\n    if line['id'] not in done:\n        done.add(line['id'])\n        execute(line)",
      ],
      ["actions = []", "done = set()\nactions = []"],
    ],
  },
  go: {
    file: "replica.go",
    needs: "go",
    changes: [
      [
        "func onInit(line object)    {}",
        'func onInit(line object) { for _, id := range line["executed"].([]any) { done[id.(string)] = true } }',
      ],
      [
        "func onRequest(line object) {}",
        'func onRequest(line object) { if id := line["id"].(string); !done[id] { done[id] = true; execute(line) } }',
      ],
      ["var actions", "var done = map[string]bool{}\nvar actions"],
    ],
  },
} as const;

const reading = (answer: string) =>
  `while read -r line; do case "$line" in *'"type":"request"'*) ${answer};; *) echo "[]";; esac; done`;
const good = reading(`printf '[{"do":"execute","request":%s}]\\n' "$line"`);
const FIRST_TEST = ["--stage", "1", "--test", "1"];

describe("bft grade", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  function write(file: string, text: string): void {
    mkdirSync(dirname(join(lab.dir, file)), { recursive: true });
    writeFileSync(join(lab.dir, file), text);
  }
  const read = (file: string) => readFileSync(join(lab.dir, file), "utf8");

  it("lists each rule with the worlds that test it", async () => {
    const rule = "Only the primary proposes.";
    expect(await lab.ok("grade", "--rules")).to.include(`4.4  ${rule} (worlds 2, 6)\n`);
    const { rules } = JSON.parse(await lab.ok("grade", "--rules", "--json"));
    expect(rules).to.deep.include({ stage: 4, test: 4, rule, worlds: [2, 6] });
  });

  for (const [language, { file, needs, changes }] of matrix(Object.entries(FIRST_STAGE), ([language]) => language !== "go")) {
    if (needs !== null && !isInstalled(needs)) continue;
    it(`a few more lines let the starter in ${language} pass the first stage`, async () => {
      const starter = await lab.run("grade", "--starter", language);
      write(
        file,
        changes.reduce((text, [before, after]) => text.replace(before, () => after), starter.stdout),
      );
      if (needs === "go") execFileSync(needs, ["build", "-o", "replica", file], { cwd: lab.dir });
      const { code, stdout, stderr } = await lab.run("grade", language === "go" ? "replica" : file, "--stage", "1");
      expect({ code, stderr }, stdout).to.deep.equal({ code: 0, stderr: "" });
      expect(stdout).to.match(/^10 of 10 points$/m);
    });
  }

  it("leaves out the later stages for a program that does nothing, and says so", async () => {
    write("idle.sh", 'while read -r line; do echo "[]"; done');
    const { code, stdout } = await lab.run("grade", "idle.sh");
    expect(code).to.equal(1);
    expect(stdout).to.match(/^Stage 2 .*^Stages 3 to 7\n.* 0\/75 points\n +Not played: .*^0 of 100 points$/ms);
    const all = JSON.parse((await lab.run("grade", "idle.sh", "--json")).stdout);
    expect([all.isUnfinished, all.tests.at(-1).failed.isLeftOut]).to.deep.equal([false, true]);
    const { isUnfinished, tests } = JSON.parse((await lab.run("grade", "idle.sh", "--stage", "3", "--json")).stdout);
    expect([isUnfinished, tests[0].failed.world]).to.deep.equal([false, 1]);
  });

  it("forks a script in Python, which still loses its memory in a restart", async () => {
    const program = [
      "#!/usr/bin/env python3",
      "import json, sys",
      "assert sys._getframe().f_back is not None, 'not forked'",
      "done = vars(json).setdefault('done', set())",
      "for line in map(json.loads, sys.stdin):",
      "    is_new = line['type'] == 'request' and line['id'] not in done",
      "    done.add(line['id'])",
      "    print(json.dumps([{'do': 'execute', 'request': line}] if is_new else []), flush=True)",
    ];
    writeFileSync(join(lab.dir, "forgets.py"), program.join("\n"), { mode: 0o755 });
    const { points, tests } = JSON.parse((await lab.run("grade", "forgets.py", "--stage", "1", "--json")).stdout);
    expect(points).to.equal(7);
    expect(tests[2].failed.because).to.match(/^replica 0 executed .* twice/);
  });

  it("gives a class the same points in two simultaneous runs, although most programs are broken", async () => {
    const programs = {
      "ann.sh": [good, 4],
      "bob.sh": [`sleep 98765 & ${good}`, 4],
      "cem.sh": [good, 4],
      "eve.sh": [reading('echo "[]"'), 0],
      "fay.sh": [reading('echo "got a request"; echo "[]"'), 0],
      "twice.sh": [reading("printf '[]\\n[]\\n'"), 0],
      "ends.sh": [reading('echo "no idea" >&2; exit 3'), 0],
      "hangs.sh": [reading("sleep 98765"), 0],
      "latin.sh": [reading("printf '[\"\\351\"]\\n'"), 0],
      "mark.sh": [reading("printf '\\357\\273\\277[]\\n'"), 0],
    } as const;
    for (const [file, [text]] of Object.entries(programs)) write(file, text);
    const tables = ["one.csv", "two.csv"];
    const chosen = [...Object.keys(programs), "--stage", "1", "--test", "1"];
    const runs = await Promise.all(tables.map((table) => lab.run("grade", ...chosen, "--csv", table)));
    expect(runs.map(({ code }) => code)).to.deep.equal([1, 1]);
    const [table = "", again] = tables.map((file) => readFileSync(join(lab.dir, file), "utf8"));
    expect(again).to.equal(table);
    for (const [file, [, points]] of Object.entries(programs)) expect(table).to.match(new RegExp(`^${file},${points},`, "m"));
    expect(table).to.match(/^fay.sh,.* with got a request, which is not JSON; print/m);
    expect(table).to.match(/^twice.sh,.*replica 0 printed more than one line for one input: \[\], then \[\]/m);
    expect(table).to.match(/^ends.sh,.*ended instead of answering\nno idea",bft grade ends/m);
    expect(table).to.match(/^hangs.sh,.* did not answer .* within 2 s/m);
    expect(table).to.match(/^latin.sh,.* is not UTF-8, but perhaps Latin-1; in Python: sys\.stdout/m);
    expect(table).to.match(/^mark.sh,.* printed a byte-order mark before its answer/m);
    await until("nothing is left running", () => !isRunning("sleep 98765"));
  });

  it("gives each folder of a class its row, and replaces only that row later", async () => {
    const files = {
      "ann/replica.sh": ". ./rules.sh",
      "ann/rules.sh": good,
      "bob/replica.go": "package main",
      "cem/.DS_Store": "",
      "dan/pbft.sh": good,
      "eve/replica.sh": good,
      "eve/replica.js": "",
      "fay/replica.py/replica.py": "",
    };
    for (const [file, text] of Object.entries(files)) write(`class/${file}`, text);
    const folders = ["ann", "bob", "cem", "dan", "eve", "fay", "gus"].map((name) => `class/${name}`);
    const rows = async (...names: readonly string[]) => {
      await lab.run("grade", ...names, ...FIRST_TEST, "--csv", "class.csv");
      return read("class.csv").split("\n").slice(1, -1);
    };
    const first = await rows(...folders);
    const expected = [
      /^class\/ann,4,4,+1$/,
      /^class\/bob,0,0,+"?build class\/bob\/replica.go first/,
      /^class\/cem,0,0,+"class\/cem is empty/,
      /^class\/dan,0,0,+"class\/dan has no file named replica, such as replica.py, but pbft.sh;/,
      /^class\/eve,0,0,+"class\/eve has several programs/,
      /^class\/fay,0,0,+"class\/fay has no file/,
    ];
    expect(first).to.have.length(expected.length);
    for (const [index, row] of expected.entries()) expect(first[index]).to.match(row);
    const mistyped = await lab.run("grade", "class/gus", "class/ann/gus.sh", ...FIRST_TEST, "--csv", "class.csv");
    expect(mistyped.code).to.equal(1);
    expect(mistyped.stderr).to.include("class/gus does not exist");
    expect(mistyped.stdout).to.include("class/gus cannot be read").and.not.include("ENOENT");
    await lab.run("grade", "class/dan", "--stage", "8", "--csv", "class.csv");
    const second = await rows("class/dan/pbft.sh");
    expect(second[3]).to.match(/^class\/dan\/pbft.sh,4,4,+1$/);
    expect(second.toSpliced(3, 1)).to.deep.equal(first.toSpliced(3, 1));
    expect(await rows("./class/ann/", "class/dan")).to.deep.equal(second);
    write("class/dan/replica.sh", good);
    expect(await rows("class/dan")).to.deep.equal(second.with(3, second[3]?.replace("/pbft.sh", "") ?? ""));
    // The command of --run stays in the current folder.
    expect((await lab.run("grade", "--run", ". ./class/ann/rules.sh;", ...FIRST_TEST)).code).to.equal(0);
  });

  it("writes a report over no other file", async () => {
    const files = { "first.sh": good, "blank.py": "", "notes.csv": "program,points,first problem,my remark\n" };
    write("second.sh", good);
    for (const [file, text] of Object.entries(files))
      for (const flag of ["--csv", "--gradescope"]) {
        write(file, text);
        const { code, stderr } = await lab.run("grade", ...FIRST_TEST, flag, file, "second.sh");
        expect({ code, text: read(file) }).to.deep.equal({ code: 2, text });
        expect(stderr).to.include(`${flag} would overwrite ${file}`);
      }
  });

  it("leaves no final row for anybody whose grading was cut off", async () => {
    write("kills.sh", `kill -9 "$PPID"`);
    for (const file of ["before.sh", "after.sh"]) write(file, good);
    const grading = lab.spawn("grade", "before.sh", "kills.sh", "after.sh", ...FIRST_TEST, "--csv", "cut.csv");
    await once(grading, "exit");
    expect(read("cut.csv").match(/^\w+\.sh,\w+/gm)).to.deep.equal(["before.sh,4", "kills.sh,unfinished", "after.sh,unfinished"]);
    await once(lab.spawn("grade", "kills.sh", "before.sh", ...FIRST_TEST, "--csv", "cut.csv"), "exit");
    expect(read("cut.csv")).to.match(/^before\.sh,unfinished \(was 4\),4,+1$/m);
  });

  it("tells a student on Gradescope why nothing ran, and how to repeat a failure at home", async () => {
    const reportOn = async (file: string) => {
      await lab.run("grade", join(lab.dir, file), ...FIRST_TEST, "--seed", "7", "--gradescope", "results.json");
      return JSON.parse(read("results.json"));
    };
    expect((await reportOn("missing.py")).output).to.include("missing.py cannot be read");
    // The starter also runs where `require` doesn't exist.
    write("upload/package.json", '{ "type": "module" }');
    write("upload/replica.js", await lab.ok("grade", "--starter", "javascript"));
    const { output, tests } = await reportOn("upload/replica.js");
    expect(output).to.equal(undefined);
    expect(tests[0].output).to.match(/\nsee it: bft grade \.\/replica\.js --stage 1 --test 1 --world 1 --seed 7$/);
  });

  it("shows what replicas had heard before they contradicted each other", async () => {
    // Each replica executes whatever it hears first. The search for a small world starts dozens of them, and a shell starts fast.
    const request = [
      `id=\${line#*'"id":"'}; echo "I heard \${id%%'"'*}" >&2`,
      `printf '[{"do":"execute","request":%s}]\\n' "$line"`,
    ].join("; ");
    write("hasty.sh", `while read -r line; do case $line in *'"type":"request"'*) ${request};; *) echo "[]";; esac; done`);
    const world = ["--stage", "2", "--test", "2", "--world", "1", "--svg", "chart.svg", "--page", "chart.html"];
    const { code, stdout } = await lab.run("grade", "hasty.sh", ...world);
    expect(code).to.equal(1);
    expect(stdout).to.match(/^replica \d executes ".*" as its number 1 at \d+ ms, after\n +\d+ ms {2}request {2}from client/m);
    expect(stdout).to.match(/^the replicas wrote to standard error\n +\d+ ms {2}replica \d {2}I heard c\d\.1$/m);
    expect(readFileSync(join(lab.dir, "chart.svg"), "utf8")).to.include("request");
    expect(readFileSync(join(lab.dir, "chart.html"), "utf8")).to.include("recording");
  });

  it("does not blame a program that is too late only because its time for all tests is over", async () => {
    write("slow.sh", 'while read -r line; do echo "[]"; done\n');
    const { code, stdout } = await lab.run("grade", "--run", "sh slow.sh", "--stage", "1", "--budget", "1ms");
    expect(code).to.equal(1);
    expect(stdout.replaceAll(/\s+/g, " ")).to.match(
      /… 0\/4 points it answers each request The time was over before this test had ended\. Allow more with --budget\./,
    );
    expect(stdout).to.match(/The time was over before this test\.$/m);
    expect(stdout).to.not.include("--world");
    expect(stdout).to.not.match(/replica \d has/);
  });

  it("lets other commands run the program, too", async () => {
    const starter = (await lab.run("grade", "--starter", "javascript")).stdout;
    write("hasty.cjs", starter.replace("request(line) {}", "request(line) { execute(line); }"));
    const program = ["--protocol", "node hasty.cjs"];
    expect((await lab.run("sim", "run", ...program, "--seeds", "1")).code).to.equal(1);
    const { compared } = JSON.parse((await lab.run("compare", "equivocating-primary", ...program, "--json")).stdout);
    expect(compared.at(-1)).to.include({ protocol: "node hasty.cjs", verdict: "failed" });
    expect(await lab.ok("byzantine", "--list", "--all", ...program)).to.match(/^ {2}double-vote +says everything twice/m);
    await lab.ok("play", ...program, "--no-open", "--output", "own.html");
    expect(readFileSync(join(lab.dir, "own.html"), "utf8")).to.include("Three requests");
  });

  it("leads to the lies of a program, and says which of them took effect", async () => {
    const declare = { do: "declare", tolerates: "lies", signs: true, lies: { boast: "says more than it knows" } };
    const starter = (await lab.run("grade", "--starter", "javascript")).stdout;
    write("engine.cjs", starter.replace("init(line) {}", `init(line) { actions.push(${JSON.stringify(declare)}); }`));
    const search = ["sim", "run", "--protocol", "node engine.cjs", "--seeds", "1", "--behaviour"];
    const refused = await lab.run(...search, "bost");
    expect(refused.stderr).to.match(/no lie "bost".*boast.*byzantine --list --protocol ["']node engine\.cjs["']/s);
    const { stdout } = await lab.run(...search, "boast", "--set", "mode=views", "--set", "trouble=10");
    expect(stdout).to.match(
      /^no lie took effect\nnot tested: the lie boast, which never took effect; the lie twin, which no liar has tried/m,
    );
  });

  it("writes the skeleton of an adapter, but over no folder", async () => {
    const { files } = JSON.parse(await lab.ok("new", "adapter", "mine", "--json"));
    expect(files).to.include.members(["mine/adapter.go", "mine/bft.go", "mine/build.sh", "mine/go.mod"]);
    expect(statSync(join(lab.dir, "mine/build.sh")).mode & 0o100).to.not.equal(0);
    expect((await lab.run("new", "adapter", "mine")).stderr).to.include("mine exists");
  });

  it("a search says if a program does not always do the same, although no seed fails", async () => {
    const starter = (await lab.run("grade", "--starter", "javascript")).stdout;
    const changes = [
      ["init(line) {}", "init(line) { for (const id of line.executed) done.add(id); timer('tick', 1_000 + Math.random()); }"],
      ["request(line) {}", "request(line) { if (!done.has(line.id)) { done.add(line.id); execute(line); } }"],
      ["let actions", "const done = new Set();\nlet actions"],
    ] as const;
    write(
      "random.cjs",
      changes.reduce((text, [before, after]) => text.replace(before, () => after), starter),
    );
    const { code, stdout } = await lab.run("sim", "run", "--protocol", "node random.cjs", "--f", "0", "--seeds", "2");
    expect(code, stdout).to.equal(2);
    expect(stdout).to.match(/^seed 1: The program does not always do the same\. .*\n\nno violation in seeds 1 to 2$/m);
  });

  it("a finding of the search fails as a test until the engine is fixed, wherever that is then", async () => {
    const engine = new URL("../../packages/sim/test/program/small-engine.ts", import.meta.url);
    const adapter = `import { createInterface } from "node:readline";
      import { SmallEngine } from "${engine}";
      let engine;
      for await (const line of createInterface({ input: process.stdin })) {
        if (JSON.parse(line).type === "init") engine = new SmallEngine({ mistake: process.argv[2], declares: { resets: true } });
        console.log(engine.ask(line));
      }`;
    write("engine.mjs", adapter);
    const [wrong, fixed] = ["node engine.mjs 'no lock'", "node engine.mjs"];
    const search = await lab.run(
      "sim",
      "explore",
      "--protocol",
      wrong,
      "--seed",
      "1",
      "--work",
      "60",
      "--jobs",
      "1",
      "--out",
      "findings",
    );
    expect(search.stdout).to.match(/^phases \(inferred\): proposal → prepare → commit; .*\n\nA fork at height/);
    const before = await lab.run("sim", "replay", "findings", "--protocol", wrong);
    const after = await lab.run("sim", "replay", "findings", "--protocol", fixed);
    expect([search.code, before.code, after.code]).to.deep.equal([1, 1, 0]);
    expect(after.stdout).to.include("1 of 1 transcript passed").and.include("not tested");
  });

  it("random runs end with their budget, and give no verdict if no seed has ended", async () => {
    const { code, stdout } = await lab.run("sim", "run", "--jobs", "1", "--budget", "1s", "--json");
    const { timeUp, interrupted, done } = JSON.parse(stdout);
    expect({ timeUp, interrupted, code }).to.deep.equal({ timeUp: true, interrupted: false, code: done === 0 ? 2 : 0 });
  });

  it("cuts a long log, and still shows its end if the program dies", async () => {
    // The last words pass 32 MB. The program goes on only after bft has cut its log.
    const cut = 'head -c 33554432 /dev/zero | tr "\\0" "\\n" >&2; echo "last words" >&2; while [ -s /dev/stderr ]; do :; done';
    write(
      "loud.sh",
      `read -r line; ${process.platform === "linux" ? cut : 'echo "last words" >&2'}; echo "one more" >&2; exit 3`,
    );
    const { stdout } = await lab.run("grade", "loud.sh", "--stage", "1");
    expect(stdout).to.match(/^loud\.sh ended instead of answering\nlast words\none more$/m);
  });

  it("does not call a limit of bft a bug of the program", async () => {
    write("long.sh", `while read -r line; do case $line in *'"type":"request"'*) cat /dev/zero;; *) echo "[]";; esac; done`);
    const { stdout } = await lab.run("sim", "replay", "--seed", "1", "--protocol", "sh long.sh");
    expect(stdout).to.match(/^verdict: .*replica \d was ended by bft, because it printed more than 4 MB in one line$/m);
    expect(stdout).to.not.include("bug");
  });

  it("a replay shows what a program wrote before it died", async () => {
    const dies = `case $line in *'"type":"request"'*) echo "oh no" >&2; exit 3;; *) echo "[]";; esac`;
    write("dies.sh", `echo "here I am" >&2; while read -r line; do ${dies}; done`);
    const program = ["--protocol", "sh dies.sh"];
    const { code, stdout, stderr } = await lab.run("sim", "replay", "--seed", "1", "--events", ...program);
    expect({ code, stderr }, stdout).to.deep.equal({ code: 1, stderr: "" });
    expect(stdout).to.match(/^ +\d+ ms {2}replica \d {3}writes: here I am$/m);
    expect(stdout).to.match(/^ +\d+ ms {2}replica \d {3}writes: oh no$/m);
    expect(stdout).to.match(/^verdict: .*: ended instead of answering\n {2}here I am\n {2}oh no$/m);
  });
});

function isInstalled(command: string): boolean {
  try {
    execFileSync(command, [command === "go" ? "version" : "--version"], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

/** Only Linux has these files. */
function isRunning(command: string): boolean {
  if (!existsSync("/proc/self/cmdline")) return false;
  return readdirSync("/proc").some((process) => {
    try {
      return readFileSync(`/proc/${process}/cmdline`, "utf8").replaceAll("\0", " ").trim() === command;
    } catch {
      return false;
    }
  });
}
