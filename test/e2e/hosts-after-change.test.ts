import type { ChildProcess } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ClusterClient, ClusterPaths, createHostFolders, killReplica, startReplica } from "@bft/replica";
import { expect } from "chai";
import { freePorts } from "../../packages/replica/src/ports.ts";
import { ALL_SERVE } from "../support/hosts.ts";
import { finished, Lab, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

const HOSTS = ["a", "b", "c", "d"];

/** Returns false if the file does not contain the text. */
function falsify(file: string, truth: string, lie: string): boolean {
  const text = readFileSync(file, "utf8");
  if (text.includes(truth)) writeFileSync(file, text.replaceAll(truth, lie));
  return text.includes(truth);
}

/** The operator keeps the folders that each host got at first. After a lost disk, they are all that is left. */
describe("a cluster on several machines, after a change of the members", () => {
  let lab: Lab;
  const started = new Map<string, number>();
  let newHosts: readonly string[];
  /** What the operator would have if the last command had been interrupted. */
  const interrupted = (name: string) => join(lab.dir, "interrupted", name);
  const addressOf = (name: string) => name.replace("1-", "1:");

  const kept = (name: string) => join(lab.dir, "cluster", name);
  const running = (name: string) => join(lab.dir, "hosts", name);
  const ok = (...args: readonly string[]) => lab.ok(...args, "--dir", kept("operator"));
  const isServing = async () => ALL_SERVE.test(await ok("status"));

  const command = [inProject("packages", "cli", "bundle", "replica-main.cjs")];
  async function start(name: string, id: number): Promise<void> {
    // Like `scp -r`, this follows links, and fails if one leads nowhere.
    cpSync(kept(name), running(name), { recursive: true, dereference: true });
    started.set(name, id);
    await startReplica({ dir: running(name), id, command });
  }

  /** Starts the command, and waits until the folder for the new host is there. */
  async function replacing(name: string, id = 1): Promise<ChildProcess> {
    const command = lab.spawn("replace", `${id}`, "--host", addressOf(name), "--dir", kept("operator"));
    await until("the new folder", () => existsSync(new ClusterPaths(kept(name)).nextReplicaKey(id)));
    return command;
  }
  const clientOf = (name: string) => JSON.parse(readFileSync(new ClusterPaths(kept(name)).newcomersClient(1), "utf8")).id;

  before(async () => {
    lab = await Lab.open();
    const ports = await freePorts(HOSTS.length + 2);
    const hosts = HOSTS.map((folder, id) => ({ host: "127.0.0.1", port: ports[id] ?? 0, folder }));
    await createHostFolders({ dir: join(lab.dir, "cluster"), service: "kv", hosts });
    cpSync(kept("d"), join(lab.dir, "first-d"), { recursive: true });
    await Promise.all(HOSTS.map(start));
    await until("the cluster serves", isServing);
    cpSync(kept("operator"), join(lab.dir, "colleague"), { recursive: true });
    const [name, other] = [`127.0.0.1-${ports.at(-1)}`, `127.0.0.1-${ports.at(-2)}`] as const;
    newHosts = [name, other];
    // The operator first chooses another host, whose replica then waits in vain.
    const given = await replacing(other);
    given.kill("SIGKILL");
    await start(other, 1);
    const command = await replacing(name);
    // The command that runs has a socket there, which cannot be copied.
    const filter = (from: string) => !from.endsWith(".sock");
    for (const each of [name, "operator"]) cpSync(kept(each), interrupted(each), { recursive: true, filter });
    expect(clientOf(name), "nobody else speaks for the new replica").to.not.equal(clientOf(other));
    await start(name, 1);
    const { code, stderr } = await finished(command);
    expect(code, stderr).to.equal(0);
    await until("the next cluster serves", isServing);
  });
  after(async () => {
    await Promise.all([...started].map(([name, id]) => killReplica(running(name), id)));
    await lab.close();
  });

  it("still shows its operator what the replaced replica has recorded", async () => {
    const before = join(kept("operator"), "earlier", "1");
    expect((await lab.run("check", "--all", "--dir", before)).stdout).to.match(
      /^ +trace +holds .*\n +\d+ events of replicas 0 to 3$/m,
    );
  });

  it("has the same rules on the new host as on the others", () => {
    const rulesOn = (name: string) => JSON.parse(readFileSync(new ClusterPaths(running(name)).config, "utf8")).rules;
    expect(["a", newHosts[0] ?? ""].map(rulesOn)).to.deep.equal([2, 2]);
  });

  it("shows itself to another operator, whose folder is from before the change", async () => {
    const status = await lab.ok("status", "--dir", join(lab.dir, "colleague"));
    expect(status, status).to.match(ALL_SERVE);
  });

  it("tells an operator who repeats an interrupted command that the change has taken effect", async () => {
    const [name = ""] = newHosts;
    const repeated = await lab.ok("replace", "1", "--host", addressOf(name), "--dir", interrupted("operator"));
    expect(repeated).to.equal(`an earlier command has already made this change: replica 1 runs on ${addressOf(name)}\n`);
    expect(readdirSync(interrupted("")).sort()).to.deep.equal([name, "operator"]);
  });

  it("has an address that a new replica names if it reaches nobody", async () => {
    const [, other = ""] = newHosts;
    const lonely = join(lab.dir, "lonely");
    cpSync(kept(other), lonely, { recursive: true });
    const [port = 0] = await freePorts(1);
    const file = new ClusterPaths(lonely).newcomersClient(1);
    writeFileSync(file, readFileSync(file, "utf8").replaceAll(/"port": \d+/g, `"port": ${port}`));
    const { code, stderr } = await lab.run("run", "--dir", lonely);
    expect(code).to.equal(1);
    expect(stderr).to.match(
      /^error: replica 1 is new, and reaches none of the replicas .* can reach 127\.0\.0\.1:\d+, .*start it again$/m,
    );
  });

  it("refuses the clients that the new replicas needed until the change", async () => {
    for (const name of newHosts) {
      const client = await ClusterClient.openFile(new ClusterPaths(kept(name)).newcomersClient(1));
      const error = await client.submit(["set x stolen"]).catch(({ message }: Error) => message);
      await client.close();
      expect(error).to.match(/the operator has ended its rights/);
    }
  });

  it("lets a program use the identity that a new replica needed", async () => {
    const file = join(lab.dir, "web1.json");
    writeFileSync(file, await ok("client", "add", "web1"), { mode: 0o600 });
    const client = await ClusterClient.openFile(file);
    expect(newHosts.map(clientOf)).to.include(client.id);
    const { results } = await client.submit(["set web1 here"]);
    await client.close();
    expect(results).to.deep.equal([{ ok: true, value: "ok" }]);
  });

  for (const { who, id } of [
    { who: "an old member", id: 2 },
    { who: "the new member", id: 1 },
  ])
    it(`lets ${who} vote only after it has joined again, if its host lost the disk and gets its first folder again`, async () => {
      await ok("submit", `set x ${id}`);
      const name = [...started].findLast(([, each]) => each === id)?.[0] ?? "";
      await killReplica(running(name), id);
      rmSync(running(name), { recursive: true });
      await start(name, id);
      const trace = new ClusterPaths(running(name)).trace(id);
      const events = () => readdirSync(trace).map((file) => readFileSync(join(trace, file), "utf8"));
      await until("it votes again", () => existsSync(trace) && /"kind":"votes-again"/.test(events().join("")));
      await until("the cluster serves", isServing);
      expect(JSON.parse(await ok("evidence", "--json"))).to.deep.include({ proofs: [] });
    });

  for (const { liars, expected } of [
    { liars: [2], expected: { verdict: "unknown", replicas: [2] } },
    { liars: [2, 3], expected: { verdict: "violated" } },
  ])
    it(`is ${expected.verdict === "violated" ? "" : "not "}blamed if ${liars.length} of its hosts have false records`, async () => {
      const write = `set y${liars.length} true`;
      await until("all have it", async () => /^agreed +replicas 0 to 3$/m.test(await ok("submit", write)));
      for (const id of liars) {
        const trace = new ClusterPaths(running([...started].findLast(([, each]) => each === id)?.[0] ?? "")).trace(id);
        const lie = write.replace("true", `lie${id}`);
        // A replica writes its trace several times per second.
        await until("it is recorded", () => readdirSync(trace).some((file) => falsify(join(trace, file), write, lie)));
      }
      const { stdout } = await lab.run("check", "--json", "--dir", kept("operator"));
      const agreement = JSON.parse(stdout).checks.find(({ name }: { name: string }) => name === "agreement");
      expect(agreement).to.deep.include(expected);
    });

  it("shows that verdict in its status, until the operator deletes it", async () => {
    expect(await ok("status")).to.contain("DIVERGED");
    rmSync(new ClusterPaths(kept("operator")).verdicts);
    await until("it serves", isServing);
  });

  it("takes back a replica that was off while all others were replaced, as soon as the operator looks", async () => {
    await killReplica(running("d"), 3);
    for (const [id, port] of (await freePorts(3)).entries()) {
      const name = `127.0.0.1-${port}`;
      const replaced = await replacing(name, id);
      await start(name, id);
      const { code, stderr } = await finished(replaced);
      expect(code, stderr).to.equal(0);
      await until("the next cluster serves", async () => /serves: 3 of 4 up, quorum 3/.test(await ok("status")));
    }
    await startReplica({ dir: running("d"), id: 3, command });
    await until("it is back", isServing);
  });

  it("also takes it back without its disk, from a copy of its folder that knows none of the changes", async () => {
    await killReplica(running("d"), 3);
    rmSync(running("d"), { recursive: true });
    cpSync(join(lab.dir, "first-d"), running("d"), { recursive: true });
    await Promise.all([startReplica({ dir: running("d"), id: 3, command }), until("it is back", isServing)]);
    expect(JSON.parse(await ok("evidence", "--json"))).to.deep.include({ proofs: [] });
  });

  it("still gives its data to a new cluster after the loss of too many replicas", async () => {
    await until("all have it", async () => /^agreed +replicas 0 to 3$/m.test(await ok("submit", "set x rescued")));
    for (const [name, id] of started) if ([1, 2].includes(id) && existsSync(running(name))) await killReplica(running(name), id);
    const file = join(lab.dir, "rescued.backup");
    await ok("backup", file, "--from", "3");
    const restored = join(lab.dir, "restored");
    await lab.ok("restore", file, "--dir", restored, "--detach");
    expect(await lab.ok("submit", "get x", "--quiet", "--dir", restored)).to.equal("rescued\n");
    await lab.ok("down", "--dir", restored);
  });
});
