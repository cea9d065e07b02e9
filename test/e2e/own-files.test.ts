import { once } from "node:events";
import { copyFileSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { distinct, groupBy } from "@bft/core";
import { ClusterPaths, contentOf } from "@bft/replica";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";
import { filesIn, UserFiles } from "../support/user-files.ts";
import type { CommandResult } from "../support/warm-program.ts";

/** A command in a project's folder, which is also the cluster's. `until` ends a command that would run on. */
type Step = Readonly<{ args: readonly string[]; code?: number; until?: RegExp }>;

const step = (line: string, more: Omit<Step, "args"> = {}): Step => ({
  args: line.split(/ +/).map((word) => word.replaceAll("_", " ")),
  ...more,
});
const NODES = `--node ${inProject("test", "e2e", "nodes", "stand-in.ts")} --app ${fileURLToPath(new URL("nodes/toy-node.ts", import.meta.url))}`;

/** Every command, with the folders that it writes to set to the project's. No file is named as an output. */
const SESSION: readonly Step[] = [
  step("new service votes"),
  step("new protocol mine.ts --like pbft"),
  step("new lie attack"),
  step("new scenario crash"),
  step("new experiment geo"),
  step("new node theirs.ts"),
  step("new adapter engine"),
  step("up --detach --service ./votes.js"),
  step("allow"),
  step("submit vote_ann"),
  step("status"),
  step("byzantine 1 ./attack.js"),
  step("byzantine 1 --off"),
  step("byzantine 0 equivocate"),
  step("submit vote_bob"),
  step("byzantine 0 --off"),
  step("evidence"),
  step("evidence verify missing.json", { code: 2 }),
  step("explain"),
  step("trace"),
  step("replay 2"),
  step("check"),
  step("pause 3"),
  step("resume 3"),
  step("partition 3"),
  step("link 0 1 --delay 1ms"),
  step("heal"),
  step("kill 3"),
  step("restart 3"),
  step("client add web1"),
  step("client list"),
  step("client revoke web1"),
  step("service upgrade ./votes.js"),
  step("replace 2"),
  step("grow"),
  step("shrink --f 1"),
  step("backup monday.backup"),
  step("gateway --http 0", { until: /http/i }),
  step("dashboard", { until: /AGREES|SERVES/ }),
  step("down"),
  step("up --fresh --clients 33 --protocol ./mine.ts", { until: /Ctrl-C/ }),
  step("down"),
  step("up --detach --fresh --protocol phase-king"),
  step("submit 1_0_1_0"),
  step("down"),
  step(`up --detach --fresh ${NODES}`),
  step("down"),
  step("up --detach --fresh"),
  step("restart 3 --wipe"),
  step("down"),
  step("restore monday.backup --detach --dir restored"),
  step("down --dir restored"),
  step("init --hosts one,two,three,four --kubernetes --systemd"),
  step("run --dir cluster/operator", { code: 1 }),
  step("bench --fresh --duration 3s --warm-up 100ms", { until: /op\/s/ }),
  step("scenario list"),
  step("scenario run ./crash.yaml --sim"),
  step("compare equivocating-primary --sim"),
  step("complete bash"),
  step("play --no-open"),
  step("flaws zyzzyva --out ."),
  step("flaws no-commit-phase --out ."),
  step("sim run --seeds 1 --out ."),
  step("sim replay seed.txt"),
  step("sim shrink seed.txt --out .", { code: 1 }),
  step("sim explore --protocol oral-messages --replicas 3 --out .", { code: 1 }),
  step("sim slowdown --seeds 4 --jobs 1 --out ."),
  step("test oral-messages --replicas 3 --folder . --shard 1/1", { code: 1 }),
  step("test merge .", { code: 1 }),
  step("test ./mine.ts --mutants --folder mutated", { until: /\d+ mutants/ }),
  step("grade --starter javascript"),
  step("experiment run small.yaml --out ."),
  step("experiment merge ."),
  step("experiment verify . --runs 1"),
  step("experiment calibrate"),
];

const SMALL = `name: small
protocols: [pbft]
replicas: [4]
load: { rate: 10 }
seeds: 1
plots: [throughput over time]
`;

/** Files that exist only for a moment, or only after commands that take minutes. */
const FLEETING = [
  "down-asked",
  "start.json",
  "up.sock",
  "sockets",
  "converted/cluster.json",
  "clients/client-0.json",
  "clients/client-31.lied",
  "keys/next-replica-4.json",
  "keys/next-client-0.json",
  "history/client-0.0.jsonl",
  "history/draft.new",
  "monday.backup.new",
  "so-far/runs.csv",
  "mutated/mutants/mutation.json",
  "mutated/mutants/mutation.html",
];

async function run(lab: Lab, { args, until }: Step): Promise<CommandResult> {
  if (until === undefined) return lab.run(...args);
  const child = lab.spawn(...args);
  let printed = "";
  for (const stream of [child.stdout, child.stderr])
    stream?.on("data", (chunk) => {
      printed += chunk;
      if (until.test(printed) && !printed.startsWith("error") && !child.killed) child.kill("SIGINT");
    });
  const [code] = await once(child, "close");
  return { code: child.killed ? 0 : code, stdout: "", stderr: printed };
}

async function openProject(): Promise<Lab> {
  const lab = await Lab.open();
  Object.assign(lab.env, { BFT_DIR: ".", XDG_CONFIG_HOME: `${lab.dir}-settings` });
  writeFileSync(join(lab.dir, "small.yaml"), SMALL);
  copyFileSync(inProject("packages", "sim", "test", "scenarios", "the-primary-crashes.txt"), join(lab.dir, "seed.txt"));
  return lab;
}

async function closeProject(lab: Lab): Promise<void> {
  for (const dir of [".", "restored"]) await lab.run("down", "--dir", dir);
  await lab.close();
  rmSync(`${lab.dir}-settings`, { recursive: true, force: true });
}

describe("bft deletes and overwrites only what it has written", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await openProject();
  });
  afterEach(() => closeProject(lab));

  it("the session of this test has every command", () => {
    const { commands } = JSON.parse(readFileSync(inProject("packages", "cli", "oclif.manifest.json"), "utf8"));
    const typed = SESSION.flatMap(({ args }) => [args[0], args.slice(0, 2).join(":")]);
    expect(Object.keys(commands).filter((id) => !typed.includes(id))).to.deep.equal([]);
  });

  it("bft up refuses a name that is taken, names the file, and changes nothing", async () => {
    for (const name of [
      "cluster.json",
      "start.json",
      "keys/notes.txt",
      "history",
      "replica-2/replica.log",
      "copies/cluster.json",
    ]) {
      const mine = new UserFiles(lab.dir).add(name);
      const { code, stderr } = await lab.run("up", "--detach", "--fresh");
      const named = name.startsWith("replica") ? "replica-2" : name;
      expect({ code, named: stderr.split(" is in the way")[0] }).to.deep.equal({ code: 1, named: `error: ${named}` });
      expect([mine.harmed(), filesIn(lab.dir).sort()]).to.deep.equal([[], [name, "seed.txt", "small.yaml"].sort()]);
      rmSync(join(lab.dir, name.split("/")[0] ?? ""), { recursive: true });
    }
  });

  it("bft up builds a service after it has looked at its own socket, which confuses the resolver of Node.js", async () => {
    lab.reusesProcesses = false;
    await lab.ok("new", "service", "votes");
    await lab.ok("up", "--detach", "--service", "./votes.js");
  });

  it("an experiment keeps a file that the user has added to its folder of results", async () => {
    await lab.ok("experiment", "run", "small.yaml", "--shard", "1/1");
    const mine = new UserFiles(lab.dir).add("small/summary.md");
    expect((await lab.run("experiment", "merge", "small")).stderr).to.match(/^error: small\/summary\.md is in the way/);
    expect(mine.harmed()).to.deep.equal([]);
    mine.moveAway("small/summary.md");
    for (const _ of ["writes", "overwrites its own files"]) await lab.ok("experiment", "merge", "small");
  });

  it("bft new gives the command that writes into another folder", async () => {
    const { code, stderr } = await lab.run("new", "protocol", "src/mine.ts", "--like", "pbft");
    const next = "mkdir -p src && cd src && bft new protocol mine.ts --like pbft";
    expect([code, stderr]).to.deep.equal([2, `error: bft new writes into the current folder; try: ${next}\n`]);
  });

  it("--fresh keeps and names the user's files in an existing cluster, even those with names like bft's", async () => {
    const { mode } = statSync(lab.dir);
    await lab.ok("up", "--detach");
    await lab.ok("submit", "set x 1");
    await lab.ok("down");
    const names = ["history/client-7.jsonl", "history/monday.edn", "keys/client-99.json", "keys/notes.txt", "lies/attack.js"];
    const mine = new UserFiles(lab.dir).add(...names, "protocol.js", "replica-0/notes.txt");
    const { code, stderr } = await lab.run("up", "--detach", "--fresh");
    expect(code, stderr).to.equal(0);
    expect(stderr).to.contain(`doesn't recognise as its own: ${names.join(", ")}, protocol.js and replica-0/notes.txt\n`);
    expect(await lab.ok("submit", "get x", "--quiet")).to.equal("\n");
    expect([mine.harmed(), statSync(lab.dir).mode]).to.deep.equal([[], mode]);
  });

  it("no command harms a file of the user that has one of bft's names", async function () {
    this.timeout(1_200_000);
    const names = await namesOfSession();
    const mine = new UserFiles(lab.dir);
    const folders = distinct(names.map((name) => dirname(name)));
    // In a folder that bft has created for a replica or for nodes, the name alone makes a file bft's.
    const isInProcessFolder = (name: string) => {
      const [folder] = /^(?:.*\/)?(?:replica-\d+|node-supervisor)\//.exec(name) ?? [];
      return folder !== undefined && existsSync(join(lab.dir, folder));
    };
    const notes = () => folders.filter((folder) => existsSync(join(lab.dir, folder)) && !/\/(node|twin)\b/.test(folder));
    const refused = new Set<string>();
    for (const each of SESSION) {
      mine.add(...names.filter((name) => !isInProcessFolder(name)), ...notes().map((folder) => join(folder, "notes.txt")));
      for (;;) {
        const { code, stdout, stderr } = await run(lab, each);
        const typed = `bft ${each.args.join(" ")}\n${stdout}${stderr}`;
        expect(mine.harmed(), typed).to.deep.equal([]);
        const [, named] =
          /^error: (?:could not test: )?(\S+?),? (?:is in the way|line 1:|exists|already exists|is damaged|cannot be replayed)/m.exec(
            stderr,
          ) ?? [];
        if (named === undefined) {
          expect(code, typed).to.equal(each.code ?? 0);
          break;
        }
        const name = relative(lab.dir, join(named.startsWith("/") ? "" : lab.dir, named));
        expect(mine.moveAway(name), `it names a file of the user: ${typed}`).to.equal(true);
        refused.add(name);
      }
    }
    expect([...refused]).to.include.members(["cluster.json", "protocol.js", "lies/attack.js", "bft-play.html", "costs.json"]);
  });
});

/** Runs the session in an empty folder, and returns one name of each kind that a command has written. */
async function namesOfSession(): Promise<readonly string[]> {
  const lab = await openProject();
  const paths = new ClusterPaths(lab.dir);
  const seen = new Set(FLEETING);
  for (const path of Object.values(paths))
    if (typeof path === "string" && /\.js|-state$|successor$/.test(path)) seen.add(relative(lab.dir, path));
  try {
    for (const each of SESSION) {
      const before = filesIn(lab.dir);
      const { code, stdout, stderr } = await run(lab, each);
      expect(code, `bft ${each.args.join(" ")}\n${stdout}${stderr}`).to.equal(each.code ?? 0);
      const written = filesIn(lab.dir).filter((name) => !before.includes(name));
      // No user can hit the random name of an unfinished file, or the hash of an experiment's run.
      for (const name of written) if (!/[\da-f]{16}/.test(name)) seen.add(name);
      // A name that own-names.ts lacks would outlive --fresh.
      const unknown = contentOf(lab.dir).foreign.map(({ path }) => relative(lab.dir, path));
      const isOfCluster = (name: string) => name.includes("/") || (each.args[0] === "up" && written.includes(name));
      expect(unknown.filter(isOfCluster), `after bft ${each.args.join(" ")}`).to.deep.equal([]);
    }
  } finally {
    await closeProject(lab);
  }
  const kindOf = (name: string) => name.replace(/client-\d+|[\da-f]{8,}|\d\d-\d\dT[\d-]+/g, "");
  return [...groupBy([...seen].sort(), kindOf).values()].map(([first]) => first);
}
