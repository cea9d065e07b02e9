import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";

/** Replica 2 does what a request names. The others only log. */
const TOY = String.raw`
let id, seed;
function answer(line) {
  if (line.type === "init") {
    ({ id, seed } = line);
    console.error("faulty:", line.faulty);
    return [{ do: "declare", tolerates: "lies", uses: ["role"], resets: true, phases: ["vote"] }];
  }
  console.error("\x1b[31mread\x1b[0m\x07", line.op);
  if (line.op === "get a") return [{ do: "vote", type: "vote", height: 1, round: 0, value: "v" + seed }];
  if (line.op === "get crash" && id === 2) {
    console.error("panic: planted");
    process.exit(2);
  }
  return [];
}
require("readline").createInterface(process.stdin).on("line", (line) => console.log(JSON.stringify(answer(JSON.parse(line)))));
`;

const transcriptOf = (script: string) => `protocol: node toy.cjs
f: 1
replicas: 4
twins: 3

script:
${script}
  300 ms  end of faults; 0, 1, 2 must finish within 1000 ms
`;

describe("bft sim replay --save-inputs", () => {
  let lab: Lab;
  const read = (file: string) => readFileSync(join(lab.dir, file), "utf8");
  const objectsIn = (text: string) =>
    text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  const replay = (file: string, ...flags: string[]) => lab.run("sim", "replay", file, "--protocol", "node toy.cjs", ...flags);

  before(async () => {
    lab = await Lab.open();
    const restart = ['1 ms  client 0 submits "get a"', "100 ms  kill 2", "200 ms  restart 2"];
    writeFileSync(join(lab.dir, "toy.cjs"), TOY);
    writeFileSync(join(lab.dir, "restart.txt"), transcriptOf(restart.map((line) => `  ${line}`).join("\n")));
    writeFileSync(join(lab.dir, "crash.txt"), transcriptOf('  1 ms  client 0 submits "get crash"'));
  });
  after(() => lab.close());

  it("saves the start with the second vote, on which the program answers as recorded", async () => {
    const { stdout } = await replay("restart.txt", "--save-inputs", "testdata/a.jsonl", "--json");
    expect(objectsIn(stdout).at(-1).savedInputs).to.deep.include({ replica: 2, start: 2, decisive: { first: 2, last: 2 } });
    const input = read("testdata/a.jsonl");
    const alone = spawnSync(process.execPath, ["toy.cjs"], { cwd: lab.dir, input, encoding: "utf8" });
    expect(objectsIn(alone.stdout)).to.eql(objectsIn(input).map(({ recorded }) => recorded));

    await replay("restart.txt", "--save-inputs", "testdata/a.jsonl", "--start", "1");
    expect(objectsIn(read("testdata/a.jsonl"))[0].seed).to.not.equal(objectsIn(input)[0].seed);
  });

  it("keeps the input of a crash, and quotes the log before the panic", async () => {
    const { stdout } = await replay("crash.txt", "--save-inputs", "crash.jsonl");
    expect(stdout).to.match(/^Replica 2 logged in the decisive step, at \d+ ms:\n {2}\| read get crash\n\n/m);
    expect(objectsIn(read("crash.jsonl")).at(-1)).to.include({ op: "get crash", recorded: null });
  });

  it("tells the copies of a twin apart, and tells both that they are faulty", async () => {
    const { stdout } = await replay("crash.txt", "--events", "--save-inputs", "copy.jsonl", "--replica", "4");
    expect(stdout.match(/replica [23] .*writes: faulty.*/g)).to.eql([
      "replica 2   writes: faulty: false",
      "replica 3   (first copy) writes: faulty: true",
      "replica 3   (second copy, 4) writes: faulty: true",
    ]);
    expect(objectsIn(read("copy.jsonl"))[0]).to.include({ id: 3 });
  });

  it("escapes the control characters of a log, in events and in errors, although the output is no terminal", async () => {
    const { stdout } = await replay("crash.txt", "--events");
    expect(stdout).to.match(/writes: .*read.*\\u0007 get crash/);
    writeFileSync(join(lab.dir, "broken.sh"), String.raw`printf 'no\007 start\n' >&2; exit 1`);
    const { stderr } = await lab.run("sim", "replay", "crash.txt", "--protocol", "sh broken.sh");
    expect(stderr).to.include("no\\u0007 start");
    expect((stdout + stderr).replaceAll("\n", "")).to.not.match(/\p{Cc}/u);
  });

  it("refuses a file that it hasn't written, a replica that doesn't exist, and a built-in protocol", async () => {
    expect((await replay("crash.txt", "--save-inputs", "toy.cjs")).stderr).to.include("toy.cjs is in the way");
    expect(read("toy.cjs")).to.equal(TOY);
    expect((await replay("crash.txt", "--save-inputs", "a", "--replica", "5")).stderr).to.include("4 is the second copy of 3");
    expect((await lab.run("sim", "replay", "--seed", "1", "--save-inputs", "a")).stderr).to.include("needs a program");
  });
});
