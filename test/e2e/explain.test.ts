import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

interface Explained {
  readonly subject: { readonly client: number; readonly timestamp: number };
  readonly kind: string;
  readonly known: boolean;
  readonly verdict: { readonly text: string; readonly section: string | null };
  readonly seq: number | null;
  readonly requests: readonly { readonly client: number; readonly timestamp: number }[];
  readonly replicas: readonly { readonly replica: number; readonly state: string; readonly phase: string }[];
  readonly causes: readonly { readonly text: string }[];
  readonly next: readonly { readonly replicas: readonly number[]; readonly inMs: number | null; readonly text: string }[];
  readonly advice: string | null;
}

/** The name of a request that timed out, and the explanation in its error. */
interface Unanswered {
  readonly name: string;
  readonly explanation: Explained;
}

describe("bft explain", () => {
  let lab: Lab;

  /** This cluster has frequent checkpoints but slow view changes, so a stuck request stays stuck while the test looks at it. */
  before(async () => {
    lab = await Lab.open();
    await lab.upTuned({ checkpointInterval: 4 }, {}, { viewChangeMs: 600_000, clientRetryMs: 100 });
  });
  after(() => lab.close());

  async function explain(subject: string | number): Promise<Explained> {
    return JSON.parse(await lab.ok("explain", "--json", String(subject))) as Explained;
  }

  /** Submits an operation that must time out. */
  async function timeOut(operation: string): Promise<Unanswered> {
    const { code, stdout } = await lab.run("submit", "--json", "--timeout", "1500ms", operation);
    expect(code, stdout).to.equal(1);
    const { error } = JSON.parse(stdout) as { error: { code: string; explanation: Explained } };
    expect(error.code).to.equal("no-quorum");
    const { client, timestamp } = error.explanation.subject;
    return { name: `${client}:${timestamp}`, explanation: error.explanation };
  }

  /** Waits until all replicas have executed this request, and returns its explanation. */
  async function executed(name: string): Promise<Explained> {
    await until("no request is waiting", async () => {
      const machines = (await Promise.all([0, 1, 2, 3].map((id) => lab.status(id)))).map(({ machine }) => machine);
      return machines.every(({ queued, lastExecuted }) => queued === 0 && lastExecuted === machines[0]?.lastExecuted);
    });
    let explained = await explain(name);
    await until(`${name} is executed everywhere`, async () => {
      if (explained.replicas.every(({ phase }) => phase === "executed")) return true;
      explained = await explain(name);
      return false;
    });
    return explained;
  }

  it("finds a request by its name or its sequence number", async () => {
    const printed = await lab.ok("submit", "set x 1");
    const name = /^request +(\d+:\d+) /m.exec(printed)?.[1] ?? "";
    expect(await executed(name)).to.deep.include({ kind: "executed", seq: 1, advice: null });
    const text = await lab.ok("explain", "1");
    expect(text).to.match(/^sequence number 1 was executed by all 4 replicas in view 0 \(§4\.2\)\n/);
    expect(text).to.contain('it contains "set x 1"');
    for (const row of text.split("\n")) expect(row.length, row).to.be.at.most(80);
  });

  it("exits with 1 for an unknown request and with 2 for an invalid name", async () => {
    expect((await explain(3)).kind).to.equal("unused");
    expect((await explain(500)).kind).to.equal("beyond-window");
    const unknown = await lab.run("explain", "--json", "0:5");
    expect(unknown.code).to.equal(1);
    expect(JSON.parse(unknown.stdout)).to.include({ kind: "unknown", known: false });
    expect((await lab.run("explain", "twelve")).code).to.equal(2);
  });

  it("says what a reason from bft status means, in the cluster's protocol", async () => {
    expect(await lab.ok("explain", "view-old")).to.match(/^refused because it belongs to a view .* \(§4\.2\)/s);
    expect((await lab.run("explain", "old-term")).code).to.equal(2);
  });

  it("explains why the service rejected a request", async () => {
    const { client, timestamp } = await lab.submit("jump x");
    let text = "";
    await until("the traces contain the request", async () => {
      const { kind, verdict } = await explain(`${client}:${timestamp}`);
      text = verdict.text;
      return kind === "refused-by-service";
    });
    expect(text).to.contain('kv has no operation "jump"');
  });

  it("finds old requests in the traces if the replicas have already discarded them", async () => {
    for (let i = 0; i < 4; i++) await lab.submit(`set k${i} ${i}`);
    await until("checkpoint 4 is stable", async () =>
      (await Promise.all([0, 1, 2, 3].map((id) => lab.status(id)))).every(({ machine }) => machine.lowWaterMark >= 4),
    );
    const old = await explain(1);
    expect(old).to.deep.include({ kind: "collected", seq: 1 });
    expect(old.verdict).to.deep.include({ section: "§4.3" });
    expect(old.requests, "its request is known from the traces").to.have.length(1);
  });

  it("shows that the backups are waiting to replace a censoring primary", async () => {
    await lab.lie(0, "censor");
    const { name, explanation } = await timeOut("set c 1");
    expect(explanation.verdict.text).to.equal(`request ${name} has no sequence number yet: primary 0 lies (censor)`);
    const { kind, next, advice, replicas } = await explain(name);
    expect({ kind, advice }).to.deep.equal({ kind: "not-proposed", advice: "bft byzantine 0 --off" });
    expect(replicas.slice(1).map(({ phase }) => phase)).to.deep.equal(["requested", "requested", "requested"]);
    expect(next[0]?.replicas, "all backups run a timer").to.have.members([1, 2, 3]);
    expect(next[0]?.text).to.contain("they ask for view 1");
    // After a restart, the primary is honest, and the backups relay the request again.
    await lab.restart(0);
    expect((await executed(name)).kind, "it was executed after its client had given up").to.equal("unanswered");
  });

  it("suggests bft heal if a partition prevents a quorum", async () => {
    for (const id of [0, 1]) await lab.link(id, { kind: "cut", towards: [2, 3] });
    for (const id of [2, 3]) await lab.link(id, { kind: "cut", towards: [0, 1] });
    const { name, explanation } = await timeOut("set d 1");
    expect(explanation.causes.map(({ text }) => text)).to.include("links are cut: replicas 0 and 1 | replicas 2 and 3");
    const { kind, verdict, advice } = await explain(name);
    expect({ kind, advice }).to.deep.equal({ kind: "waits-for-prepares", advice: "bft heal" });
    expect(verdict.text).to.contain(
      "waits for one more prepare: replicas 0 and 1 have voted, 2 and 3 are cut off from replica 0",
    );
    await lab.heal();
    await executed(name);
  });

  it("explains a stuck request in more detail than bft submit does", async () => {
    await lab.kill(2);
    await lab.kill(3);
    const { code, stdout, stderr } = await lab.run("submit", "set e 1", "--timeout", "1500ms");
    expect({ code, stdout }).to.deep.equal({ code: 1, stdout: "" });
    const [error, ...short] = stderr.trimEnd().split("\n");
    expect(error).to.match(/^error: no answer within 1.5 s: replicas 2 and 3 are down; .*; try: bft restart 2$/);
    expect(short, stderr).to.have.length(2);
    expect(stderr.match(/bft (restart|up|resume|heal)/g), "suggested commands").to.have.length(1);
    expect(short[0]).to.match(
      /^ {2}request \d+:\d+ is in sequence number \d+, which waits for one more prepare: .*, 2 and 3 are down$/,
    );
    const name = /request (\d+:\d+)/.exec(short[0] ?? "")?.[1] ?? "";
    const full = JSON.parse(await lab.ok("explain", "--json")) as Explained;
    const { client, timestamp } = full.subject;
    expect(`${client}:${timestamp}`, "without an argument, it explains the waiting request").to.equal(name);
    expect(full.causes[0]?.text).to.match(/^2 of 4 replicas take part, but a quorum of 3 is needed/);
    expect(full.replicas.map(({ state }) => state)).to.have.members(["primary", "backup", "down", "down"]);
    await lab.restart(2);
    await lab.converge([0, 1, 2], full.seq ?? 0);
    await until("bft explain shows that three of four have executed it", async () => {
      const { kind, replicas } = await explain(name);
      return kind !== "waits-for-prepares" && replicas.filter(({ phase }) => phase === "executed").length === 3;
    });
  });

  it("uses the traces to explain what a stopped cluster executed", async () => {
    await lab.down();
    const { code, stderr } = await lab.run("explain");
    expect(code, "without an argument, it needs a running cluster").to.equal(1);
    expect(stderr).to.match(/is not running; start it with: bft up/);
    const { kind, advice, verdict } = await explain(1);
    expect({ kind, advice }).to.deep.equal({ kind: "behind", advice: "bft up" });
    expect(verdict.text).to.match(
      /^sequence number 1 was executed by replicas 0 to 3, according to the traces; no replica answers now$/,
    );
  });
});
