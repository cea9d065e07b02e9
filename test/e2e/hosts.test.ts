import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { ALL_SERVE, Hosts } from "../support/hosts.ts";
import { finished, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

const REPLICAS = ["a", "b", "c", "d"];

/** Four replicas and their operator, each on a host of its own. It needs root and Linux, and is skipped elsewhere. */
describe("a cluster on several machines", () => {
  let dir: string;
  let hosts: Hosts;
  const replicas = new Map<string, ChildProcess>();

  const folder = (name: string) => join(dir, "cluster", name);
  /** Runs a command of the operator, who has a host of its own. */
  const bft = (...args: readonly string[]) => hosts.run("laptop", folder("operator"), ...args, "--dir", ".");
  const ok = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await bft(...args);
    expect(code, `bft ${args.join(" ")}\n${stdout}${stderr}`).to.equal(0);
    return stdout;
  };
  const submit = (operation: string) => ok("submit", operation, "--timeout", "20s");
  const serving = async () => {
    let seen = "";
    const isServing = async () => {
      seen = (await bft("status")).stdout;
      return ALL_SERVE.test(seen);
    };
    await until("all replicas", isServing).catch((error: Error) => expect.fail(`${error.message}\n${seen}`));
  };

  before(async function () {
    if (!Hosts.areAvailable()) this.skip();
    dir = await mkdtemp(join(tmpdir(), "bft-hosts-"));
    hosts = await Hosts.open(dir, [...REPLICAS, "e", "laptop"]);
    const files = ["--systemd", "--compose", "--kubernetes"];
    const { code, stderr } = await hosts.run("laptop", dir, "init", "--hosts", REPLICAS.join(","), ...files);
    expect(code, stderr).to.equal(0);
  });
  after(async () => {
    await hosts?.close();
    if (dir !== undefined) await rm(dir, { recursive: true });
  });

  it("serves, however its replicas were started: by systemd, Docker Compose, Kubernetes or hand", async () => {
    /** Runs the command as the user and with the environment that the tool would give it. */
    const start = (name: string, place: string, command: readonly string[], user: number, home: string) => {
      const as = ["setpriv", `--reuid=${user}`, `--regid=${user}`, "--clear-groups", "env", "-i"];
      const variables = [`PATH=${inProject("node_modules", ".bin")}:${process.env["PATH"]}`, `HOME=${home}`];
      const setup = `chown -R ${user}:${user} /var/lib/bft`;
      replicas.set(name, hosts.start(name, place, [...as, ...variables, ...command], { setup }));
    };
    const unit = readFileSync(join(folder("a"), "bft.service"), "utf8");
    start("a", folder("a"), (/^ExecStart=(.*)$/m.exec(unit)?.[1] ?? "").split(" "), 998, "/home/bft");
    const compose = readFileSync(folder("compose.yaml"), "utf8");
    // The first user of a Mac is not in the container's /etc/passwd.
    start("b", folder("b"), commandIn(compose), 501, "/");
    // In a pod, the folder is empty at first, and the files come from a secret.
    const manifest = readFileSync(folder("kubernetes.yaml"), "utf8")
      .split("---\n")
      .find((part) => part.includes("StatefulSet\nmetadata: { name: c,"));
    const [init, run] = [...(manifest ?? "").matchAll(/command: \[.*\]/g)].map(([line]) => commandIn(line));
    const pod = join(dir, "pod");
    const secret = join(dir, "secret");
    for (const path of [pod, secret]) mkdirSync(path);
    chmodSync(dir, 0o711);
    for (const file of ["cluster.json", "keys/replica-2.json"])
      writeFileSync(join(secret, file.replace("keys/", "")), readFileSync(join(folder("c"), file)), { mode: 0o644 });
    const script = (init?.[2] ?? "").replaceAll("/etc/bft", secret);
    start("c", pod, ["sh", "-ec", `(${script}); exec "$@"`, "sh", ...(run ?? [])], 1000, "/home/node");
    start("d", folder("d"), ["bft", "run", "--dir", "/var/lib/bft"], 0, "/root");
    await serving();
    expect(await submit("set x 1")).to.match(/^result +ok/);
  });

  it("holds all its promises, as far as anybody can know, although a program with a client file keeps no history", async () => {
    writeFileSync(join(folder("operator"), "web1.json"), await ok("client", "add", "web1"), { mode: 0o600 });
    const library = inProject("packages", "cli", "bundle", "client.js");
    const program = `const cluster = await (await import("${library}")).connect({ file: "/var/lib/bft/web1.json" });
      await cluster.submit("set x 2"); await cluster.close();`;
    const { code, stderr } = await finished(
      hosts.start("laptop", folder("operator"), [process.execPath, "--input-type=module", "--eval", program]),
    );
    expect(code, stderr).to.equal(0);
    const { verdict, checks } = JSON.parse(await ok("check", "--json"));
    expect(verdict).to.equal("holds");
    const validity = checks.find(({ name }: { readonly name: string }) => name === "validity");
    expect(validity.looked).to.match(/, 1 of them for programs with client files, which keep no history$/);
  });

  it("survives the loss of any one host", async () => {
    for (const name of REPLICAS.toReversed()) {
      hosts.plug(name, "down");
      expect(await submit(`set x ${name}`)).to.match(/^result +ok/);
      hosts.plug(name, "up");
      await serving();
    }
  });

  it("serves nobody while a firewall cuts it in half, and continues after that", async () => {
    for (const name of ["c", "d"]) hosts.block(name, ["a", "b"]);
    const { code, stderr } = await bft("submit", "set x half", "--timeout", "1s");
    expect(code, stderr).to.equal(1);
    for (const name of ["c", "d"]) hosts.block(name, []);
    expect(await submit("set x whole")).to.match(/^result +ok/);
  });

  it("lets whoever steals the folder of a host speak for that one replica only", async () => {
    const stolen = join(dir, "stolen");
    cpSync(folder("a"), stolen, { recursive: true, filter: (path) => !path.endsWith(".sock") });
    const thief = (...args: readonly string[]) => hosts.run("laptop", stolen, ...args, "--dir", ".");
    expect((await thief("submit", "set x stolen")).stderr).to.include("has no client identity");
    expect((await thief("kill", "1")).stderr).to.include("use this command in the operator's folder");
    // While the real replica runs, the others do not even let its copy in.
    const copy = hosts.start("laptop", stolen, ["bft", "run", "--dir", "/var/lib/bft"]);
    await said(copy, /cannot reach replica 1 at b:7000: it refuses this replica, because another host runs the same one/);
    copy.kill();
    expect(await ok("submit", "get x")).to.match(/^result +whole/);
  });

  it("gets a later release of bft, one host after the other, without a lost operation", async () => {
    const later = laterRelease(join(dir, "later"));
    const load = hosts.start("laptop", folder("operator"), [process.execPath, join(later, "load.mjs")]);
    await said(load, /^1$/m);
    for (const name of REPLICAS.toReversed()) {
      const old = replicas.get(name);
      old?.kill("SIGTERM");
      if (old?.exitCode === null) await once(old, "exit");
      const place = name === "c" ? join(dir, "pod") : folder(name);
      replicas.set(
        name,
        hosts.start(name, place, [process.execPath, join(later, "bin", "bft.js"), "run", "--dir", "/var/lib/bft"]),
      );
      await serving();
    }
    load.kill("SIGTERM");
    const { code, stdout, stderr } = await finished(load);
    expect(code, stderr).to.equal(0);
    expect(stdout).to.match(/all \d+ answers were right/);
  });

  it("shows its operator a lying host, and holds all its promises", async () => {
    await ok("byzantine", "1", "equivocate");
    expect(await submit("set x 2")).to.match(/^result +ok/);
    // A busy replica may answer too late, and its state is unknown then. A proven liar has a mark after its id.
    await until("the lie in bft status", async () => /^ *1\b.*equivocate/m.test(await ok("status")));
    expect(JSON.parse(await ok("check", "--json"))).to.include({ verdict: "holds" });
    await ok("byzantine", "1", "--off");
  });

  it("finds a host that returns with another address", async () => {
    hosts.move("d");
    // Without c, the others need d.
    hosts.plug("c", "down");
    expect(await submit("set x moved")).to.match(/^result +ok/);
    hosts.plug("c", "up");
    await serving();
  });

  it("replaces a lost machine by another one, and keeps its data", async () => {
    expect(await submit("set y kept")).to.match(/^result +ok/);
    hosts.plug("b", "down");
    const replacing = bft("replace", "1", "--host", "e");
    await until("the folder for the new host", () => existsSync(join(folder("e"), "keys", "next-replica-1.json")));
    replicas.set("e", hosts.start("e", folder("e"), ["bft", "run", "--dir", "/var/lib/bft"]));
    const { code, stdout, stderr } = await replacing;
    expect(code, stderr).to.equal(0);
    expect(stdout).to.match(/ 4 replicas \(f = 1\)/);
    await serving();
    expect((await bft("check")).stdout).to.match(/^holds: /m);
    expect((await bft("explain", "1")).stdout, "the operator has the records of the old cluster").to.match(/was executed by/);
    // Without a, the others need the new one.
    hosts.plug("a", "down");
    expect(await submit("get y")).to.match(/^result +kept/);
  });
});

const LOAD = `
import { setTimeout } from "node:timers/promises";
import { connect } from "./bundle/client.js";
const cluster = await connect({ dir: "/var/lib/bft", timeoutMs: 40_000 });
let count = 0;
process.on("SIGTERM", () => { process.exitCode = 0; });
while (process.exitCode === undefined) {
  const answer = await cluster.submit("incr count 1");
  if (answer !== String(++count)) throw new Error("answer " + count + " was " + answer);
  console.log(answer);
  await setTimeout(200);
}
console.log("all " + count + " answers were right");
process.exit();
`;

/** Makes a copy of bft that claims to be a later release, and speaks one more version of the protocol. */
function laterRelease(to: string): string {
  for (const name of ["bin", "bundle", "package.json", "oclif.manifest.json"])
    cpSync(inProject("packages", "cli", name), join(to, name), { recursive: true });
  const change = (file: string, from: RegExp, into: string) => {
    const text = readFileSync(join(to, file), "utf8");
    if (from.test(text)) writeFileSync(join(to, file), text.replace(from, into));
    return from.test(text);
  };
  // If the manifest had another version, each start would load all commands.
  for (const file of ["package.json", "oclif.manifest.json"])
    expect(change(file, /"version": "[\d.]+"/, '"version": "99.0.0"'), file).to.equal(true);
  const scripts = readdirSync(join(to, "bundle", "chunks")).filter((name) => name.endsWith(".js"));
  const speaking = scripts.filter((name) =>
    change(join("bundle", "chunks", name), /\{lowest:6,\s*highest:6\}/, "{lowest:6,highest:7}"),
  );
  expect(speaking).to.have.lengthOf(1);
  writeFileSync(join(to, "load.mjs"), LOAD);
  return to;
}

/** Waits until the program prints this. */
async function said(program: ChildProcess, words: RegExp): Promise<void> {
  let text = "";
  program.stdout?.on("data", (chunk) => {
    text += chunk;
  });
  await until(`${words}`, () => words.test(text)).catch((error: Error) => expect.fail(`${error.message}\n${text}`));
}

/** Reads a command that is written as JSON. */
function commandIn(text: string): readonly string[] {
  return JSON.parse(/command: (\[.*\])/.exec(text)?.[1] ?? "[]") as string[];
}
