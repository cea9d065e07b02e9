import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { CheckReport } from "../support/check-report.ts";
import { CountingClients } from "../support/counting-clients.ts";
import { Lab, until } from "../support/lab.ts";

type Checked = CheckReport & { readonly code: number | null };

describe("bft check", () => {
  let lab: Lab;

  async function check(...args: readonly string[]): Promise<Checked> {
    const { code, stdout, stderr } = await lab.run("check", "--json", ...args);
    expect(stdout, stderr).to.match(/^\{"dir"/);
    return { code, ...(JSON.parse(stdout) as CheckReport) };
  }

  function named({ checks }: Checked, name: string): Checked["checks"][number] {
    const found = checks.find((each) => each.name === name);
    if (found === undefined) throw new Error(`there is no check ${name}`);
    return found;
  }

  function expectVerdict(checked: Checked, verdict: string, code: number): void {
    expect({ verdict: checked.verdict, code: checked.code }, JSON.stringify(checked.checks, null, 1)).to.deep.equal({
      verdict,
      code,
    });
  }

  const traceFile = (id: number) => join(lab.cluster, `replica-${id}`, "trace", "000000.jsonl");

  /** Replaces text in a file while `work` runs. The process that wrote the file continues to write to the original. */
  async function tampered<T>(
    path: string,
    changes: readonly (readonly [from: RegExp, to: string])[],
    work: () => Promise<T>,
  ): Promise<T> {
    // Replicas write their traces with a short delay.
    await until(`${path} contains the text`, () => changes.every(([from]) => from.test(readFileSync(path, "utf8"))));
    const original = join(lab.dir, "original");
    renameSync(path, original);
    const text = readFileSync(original, "utf8");
    writeFileSync(
      path,
      changes.reduce((changed, [from, to]) => changed.replace(from, to), text),
    );
    try {
      return await work();
    } finally {
      renameSync(original, path);
      rmSync(join(lab.cluster, "verdicts.json"), { force: true });
    }
  }

  /**
   * These tests share one cluster, so each of them also sees the requests and faults of earlier tests. In between, `bft up --fresh`
   * replaces the cluster.
   */
  describe("bft check on a cluster", () => {
    let submitted = 0;
    before(async () => {
      lab = await Lab.open();
      await lab.upTuned({ checkpointInterval: 8 }, { service: "counter" });
    });
    after(() => lab.close());

    it("finds no violation after the primary crashes under load", async () => {
      const load = await CountingClients.start(lab.cluster, 2);
      await until("10 operations are answered", () => load.answered >= 10);
      expectVerdict(await check(), "holds", 0);
      await lab.kill(0);
      const before = load.answered;
      await until("the others continue", () => load.answered >= before + 10);
      await lab.restart(0);
      submitted = (await load.stop()).submitted + 1;
      const { seq } = await lab.submit("get");
      await lab.converge([0, 1, 2, 3], seq);
      const checked = await check();
      expectVerdict(checked, "holds", 0);
      expect(named(checked, "linearizability").looked).to.match(new RegExp(`^${submitted} requests from [23] clients`));
      expect(named(checked, "new-view").looked, "the view changed").to.match(/^[1-9]\d* view-changes?, [1-9]\d* new-views?$/);
      expect(named(checked, "monotone").looked, "four starts and one restart").to.match(/^5 starts, /);
      expect(named(checked, "agreement").looked).to.match(new RegExp(` of ${seq} sequence numbers$`));
      expect(named(checked, "checkpoint-equality").looked).to.match(/^[1-9]/);
    });

    it("cannot judge the state or liveness of a stopped cluster", async () => {
      await lab.down();
      const stopped = await check();
      expectVerdict(stopped, "unknown", 2);
      expect(stopped.checks.filter((each) => each.verdict === "unknown").map(({ name }) => name)).to.deep.equal([
        "durability",
        "state",
        "liveness",
      ]);
    });

    it("ignores requests from before bft up --fresh", async () => {
      await lab.up();
      expect(named(await check(), "linearizability").looked).to.match(new RegExp(`^${submitted} requests from `));
      await lab.down();
      await lab.ok("up", "--detach", "--fresh", "--reads", "fast");
      // Replicas write their traces with a short delay.
      const started = (id: number) => readFileSync(traceFile(id), "utf8").includes('"kind":"started"');
      await until("each trace contains a start", () => [0, 1, 2, 3].every(started));
      const checked = await check();
      expectVerdict(checked, "unknown", 2);
      expect(checked.summary).to.match(/^unknown: nothing is violated, but no request has been executed yet; /);
      expect(named(checked, "monotone").looked).to.match(/^4 starts, /);
      expect(named(checked, "linearizability").looked).to.equal("0 requests from 0 clients");
    });

    it("finds a wrong answer and an operation that no client submitted", async () => {
      for (const operation of ["set x 1", "get x", "set x 2"]) await lab.submit(operation);
      const history = join(lab.cluster, "history", "client-0.jsonl");
      const checked = await tampered(
        history,
        [
          [/"value":"1"/, '"value":"2"'],
          [/"set x 2"/, '"set x 3"'],
        ],
        check,
      );
      expectVerdict(checked, "violated", 1);
      expect(named(checked, "linearizability").why).to.match(/get x/);
      const validity = named(checked, "validity");
      expect(validity).to.deep.include({ verdict: "violated", seq: 3 });
      expect(validity.why).to.match(/set x 2.*client 0 had submitted .*set x 3/);
    });

    it("names two replicas that executed different batches at the same sequence number", async () => {
      const digest = /("kind":"executed","seq":2,"view":\d+,"digest":")[0-9a-f]{64}/;
      const checked = await tampered(traceFile(2), [[digest, `$1${"ab".repeat(32)}`]], check);
      expectVerdict(checked, "violated", 1);
      const agreement = named(checked, "agreement");
      expect(agreement).to.deep.include({ verdict: "violated", seq: 2 });
      expect(agreement.replicas).to.include(2);
      // The sentence names the two replicas in the order of their events in the merged trace.
      expect(agreement.why).to.match(
        /^replica (2 executed .* at sequence number 2,|\d executed .* at sequence number 2, but replica 2 had executed)/,
      );
    });

    it("reports the result as unknown if a trace is invalid", async () => {
      expect((await lab.run("check", "--dir", "nowhere")).code, "no cluster").to.equal(2);
      const checked = await tampered(traceFile(3), [[/"requests":\[/, '"requests":[null,']], check);
      expectVerdict(checked, "unknown", 2);
      expect(named(checked, "trace").why).to.match(/^the event after [\d.]+ ms is not valid/);
      expect(named(checked, "linearizability").verdict).to.equal("unknown");
    });

    it("cannot judge a request that is missing from the client's history", async () => {
      // The first three lines are a header, the first request and its answer.
      const first = /^(.*\n){3}/;
      const checked = await tampered(join(lab.cluster, "history", "client-0.jsonl"), [[first, ""]], check);
      expectVerdict(checked, "unknown", 2);
      expect(named(checked, "validity").why).to.match(/^1 executed request came from clients without a history/);
      expect(named(checked, "linearizability")).to.deep.include({
        verdict: "holds",
        looked: "3 requests from 1 client, 1 of them unanswered",
      });
    });

    it("finds no violation in fast reads while one replica lies", async () => {
      await lab.lie(2, "wrong-reply");
      await lab.ok("submit", "--read", "get x");
      await lab.submit("set x 3");
      await lab.ok("submit", "--read", "get x");
      const [checked, text] = await Promise.all([check(), lab.ok("check")]);
      expectVerdict(checked, "holds", 0);
      expect(checked.summary).to.match(/^holds: \d+ of \d+ checks; \d+ not tested$/);
      expect(checked.liars).to.deep.equal([2]);
      expect(named(checked, "linearizability").looked).to.equal("6 requests from 1 client");
      const lines = text.trim().split("\n");
      expect(lines[0]).to.equal(checked.summary);
      expect(lines).to.include("not judged, because set to lie in this run: replica 2").and.have.length.below(12);
    });

    it("names the replicas whose traces are incomplete", async () => {
      await lab.kill(3);
      rmSync(join(lab.cluster, "replica-3", "trace"), { recursive: true });
      writeFileSync(join(lab.cluster, "replica-3", "trace"), "in the way");
      await Promise.all([lab.restart(2), lab.restart(3)]);
      const { seq } = await lab.submit("set later 1");
      await lab.converge([0, 1, 2, 3], seq);
      rmSync(traceFile(2));
      const end = new RegExp(`"kind":"executed","seq":${seq}[^]*`);
      const checked = await tampered(traceFile(1), [[end, ""]], check);
      expectVerdict(checked, "unknown", 2);
      expect(named(checked, "trace").why)
        .to.match(new RegExp(`^the trace of replica 1 ends at ${seq - 1}, but the replica has executed ${seq};`))
        .and.match(/; replica 3 has no trace$/);
      expect(named(checked, "trace").looked).to.match(new RegExp(`, of replica 2 only since sequence number ${seq}$`));
      expect(checked.since, "the other traces begin earlier").to.equal(null);
      expect(lab.logs()).to.match(/tracing has stopped/);
    });

    it("cannot judge liveness without a quorum", async () => {
      await lab.kill(0);
      await lab.kill(1);
      const checked = await check();
      expectVerdict(checked, "unknown", 2);
      expect(named(checked, "liveness")).to.deep.include({ verdict: "unknown", looked: "2 of 4 replicas take part" });
    });
  });

  it("with --history, judges a client history without a cluster", async () => {
    lab = await Lab.open();
    try {
      const history = {
        version: 1,
        service: "kv",
        operations: [
          {
            client: 0,
            id: 1,
            operations: ["set x 1"],
            readOnly: false,
            invoked: 1,
            returned: 2,
            results: [{ ok: true, value: "ok" }],
          },
          {
            client: 1,
            id: 1,
            operations: ["get x"],
            readOnly: false,
            invoked: 3,
            returned: 4,
            results: [{ ok: true, value: null }],
          },
        ],
      };
      const path = join(lab.dir, "history.json");
      writeFileSync(path, JSON.stringify(history));
      expectVerdict(await check("--history", path), "violated", 1);
      writeFileSync(path, "{}");
      const { code, stderr } = await lab.run("check", "--history", path);
      expect(code).to.equal(2);
      expect(stderr).to.match(/is not a client history: the file has no field version/);
    } finally {
      await lab.close();
    }
  });
});
