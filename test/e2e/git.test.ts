import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { builtModule } from "@bft/modules";
import { ClusterPaths, writeLie } from "@bft/replica";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";
import { filesIn, UserFiles } from "../support/user-files.ts";

describe("bft in a git repository", () => {
  let lab: Lab;
  const git = (...args: string[]) =>
    execFileSync("git", args, { cwd: lab.dir, env: { ...process.env, ...lab.env }, encoding: "utf8" });
  const staged = () => {
    git("add", "-A");
    return git("ls-files").split("\n").slice(0, -1);
  };
  /** Earlier releases wrote none. */
  const removeGitIgnores = () => {
    for (const name of filesIn(lab.dir)) if (name.endsWith(".gitignore")) rmSync(join(lab.dir, name));
  };
  async function use(...flags: string[]): Promise<string> {
    const { code, stderr } = await lab.run("up", "--detach", ...flags);
    expect(code, stderr).to.equal(0);
    // The answer doesn't matter: the client leaves its files either way.
    await lab.run("submit", "x=1");
    await lab.ok("down");
    return stderr;
  }

  beforeEach(async () => {
    lab = await Lab.open();
    Object.assign(lab.env, { GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_SYSTEM: "/dev/null", XDG_CONFIG_HOME: lab.dir });
    git("init", "-q");
  });
  afterEach(async () => {
    await lab.run("down");
    await lab.close();
  });

  it("git sees nothing of a cluster, but all files of the user in its folder", async () => {
    await use();
    writeLie(new ClusterPaths(lab.cluster), "attack.js", builtModule(inProject("test", "releases", "3", "modules", "attack.js")));
    const inCluster = ["clients/client-2024-acme.json", "keys/client-1-prod.json", "lies/mine.js", "notes.txt", "protocol.js"];
    const { names } = new UserFiles(lab.dir).add(...inCluster.map((name) => `.bft/${name}`));
    expect(staged()).to.deep.equal(names);
  });

  it("a cluster of an earlier release is ignored from its next start on", async () => {
    await use();
    removeGitIgnores();
    expect(await use()).not.to.contain("git");
    expect(staged()).to.deep.equal([]);
  });

  it("with --dir ., the project's files stay visible, and so does the .gitignore that people will add to", async () => {
    lab.env["BFT_DIR"] = ".";
    await use();
    const { names } = new UserFiles(lab.dir).add("history/monday.edn", "lies/attack.js", "protocol.js", "replica-1-notes");
    expect(staged()).to.deep.equal([".gitignore", ...names]);
  });

  it("the user's own .gitignore stays as it is, and the keys are ignored all the same", async () => {
    lab.env["BFT_DIR"] = ".";
    const mine = new UserFiles(lab.dir).add(".gitignore");
    await use();
    expect([mine.harmed(), staged().filter((name) => name.startsWith("keys/"))]).to.deep.equal([[], []]);
  });

  it("bft up warns of keys that it can't keep out of git, and its advice works", async () => {
    await use();
    removeGitIgnores();
    expect(staged()).to.include(".bft/keys/operator.json");
    new UserFiles(lab.dir).add(".bft/keys/deploy.pub");
    const follow = (advice: RegExp, said: string) =>
      execFileSync("sh", ["-c", advice.exec(said)?.[1] ?? "false"], { cwd: lab.dir });
    const keys = () => git("ls-files", ".bft/keys");
    staged();
    follow(/git tracks secret keys of this cluster; .*?: (git .*?);/, await use());
    expect(keys()).to.equal(".bft/keys/deploy.pub\n");
    removeGitIgnores();
    new UserFiles(lab.dir).add(".bft/.gitignore", ".bft/keys/.gitignore");
    follow(/git doesn't ignore the secret keys of this cluster; to change that: (.*)/, await use());
    staged();
    expect(keys()).to.equal(".bft/keys/.gitignore\n.bft/keys/deploy.pub\n");
  });

  it("the data of nodes, which contain their keys, are ignored even beside the user's .gitignore", async () => {
    new UserFiles(lab.dir).add(".bft/.gitignore");
    const app = fileURLToPath(new URL("nodes/toy-node.ts", import.meta.url));
    await use("--node", inProject("test", "e2e", "nodes", "stand-in.ts"), "--app", app);
    new UserFiles(lab.dir).add(".bft/replica-0/node/key.json");
    expect(staged().filter((name) => name.includes("/node/"))).to.deep.equal([]);
  });

  it("git clean exposes no key of bft init, also if an earlier release wrote the .gitignore", async () => {
    const secretsAfterClean = () => {
      git("clean", "-fd", "--exclude", "cluster.json");
      return git("ls-files", "--others", "--exclude-standard").match(/.*(keys\/|kubernetes).*/g);
    };
    await lab.ok("init", "--hosts", "a,b,c,d", "--kubernetes", "--dir", "a");
    expect(readFileSync(join(lab.dir, "a", "kubernetes.yaml"), "utf8")).to.contain("kubectl apply --server-side -f");
    expect(secretsAfterClean()).to.equal(null);
    const file = join(lab.dir, "a", ".gitignore");
    writeFileSync(file, readFileSync(file, "utf8").replace("/.gitignore\n", "").replace("2 lines", "1 lines"));
    await lab.ok("allow", "--dir", "a/operator");
    expect(secretsAfterClean()).to.equal(null);
  });

  it("the keys of bft init are ignored, and those of an earlier release after a command of the operator", async () => {
    const hasSecret = (name: string) => /keys\/|kubernetes/.test(name);
    mkdirSync(join(lab.dir, "deploy"));
    await lab.ok("init", "--hosts", "bft-0,bft-1,bft-2,bft-3", "--kubernetes", "--dir", "deploy/a");
    expect(staged().filter(hasSecret)).to.deep.equal([]);
    expect(staged()).to.include("deploy/a/operator/cluster.json");
    removeGitIgnores();
    await lab.ok("allow", "--dir", "deploy/a/operator");
    expect(staged().filter(hasSecret)).to.deep.equal([]);
    lab.env["BFT_DIR"] = "deploy/a";
    expect((await lab.run("status")).stderr).to.contain("use the operator's: --dir deploy/a/operator");
    await use();
    expect(staged().filter(hasSecret), "after a cluster was started there all the same").to.deep.equal([]);
  });
});
