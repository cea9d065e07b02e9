import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadCluster } from "@bft/replica";
import { expect } from "chai";
import Replay from "../../packages/cli/src/commands/replay.ts";
import type { listInputs } from "../../packages/cli/src/replay/input.ts";
import { replayAll, replayExitCode, replayJson } from "../../packages/cli/src/replay/replay.ts";
import { refusal } from "../../packages/cli/test/support/refusal.ts";
import { CountingClients } from "../support/counting-clients.ts";
import { Lab, until } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";

describe("bft replay", () => {
  let lab: Lab;

  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  /** Returns the exit code and the output of `bft replay --json`, without starting `bft`. */
  async function replay(id: number) {
    const cluster = await loadCluster(lab.cluster);
    const report = replayAll({ dir: lab.cluster, cluster, replica: id, life: null }, () => undefined);
    return { code: replayExitCode(report), ...replayJson(report) };
  }

  type Replayed = Awaited<ReturnType<typeof replay>>;

  /** Expects that the replay repeats every recorded effect, and that the recording contains this number of processes. */
  async function expectSame(id: number, lives: number): Promise<Replayed> {
    const replayed = await replay(id);
    const all = JSON.stringify(replayed, null, 1);
    expect({ verdict: replayed.verdict, code: replayed.code, unreadable: replayed.unreadable }, all).to.deep.equal({
      verdict: "same",
      code: 0,
      unreadable: 0,
    });
    expect(replayed.lives, all).to.have.lengthOf(lives);
    for (const life of replayed.lives) {
      expect(life, all).to.deep.include({ notDone: null, divergence: null, inputsDone: life.inputs });
      expect(life.inputs, all).to.be.above(0);
      expect(life.effects, all).to.be.above(0);
    }
    return replayed;
  }

  function traced(id: number): string {
    const folder = join(lab.cluster, `replica-${id}`, "trace");
    return readdirSync(folder)
      .map((name) => readFileSync(join(folder, name), "utf8"))
      .join("");
  }

  /** Calls `meanwhile` while clients submit operations. `more` waits until the clients have received `count` more answers. */
  async function working(
    clients: number,
    meanwhile: (more: (count: number, what: string) => Promise<void>) => Promise<void>,
  ): Promise<void> {
    const load = await CountingClients.start(lab.cluster, clients);
    const more = (count: number, what: string) => {
      const wanted = load.answered + count;
      return until(what, () => load.answered >= wanted);
    };
    try {
      await meanwhile(more);
    } finally {
      await load.stop();
    }
  }

  const sum = ({ lives }: Replayed, of: (life: Replayed["lives"][number]) => number) =>
    lives.reduce((all, life) => all + of(life), 0);

  it("reproduces a PBFT run with crashed and lying replicas", async () => {
    await lab.upTuned({ checkpointInterval: 4 }, { service: "counter" });
    await working(1, async (more) => {
      await more(10, "the clients work");
      await lab.kill(0);
      await more(10, "the others continue in another view");
      await lab.restart(0);
      const { lastExecuted } = (await lab.status(3)).machine;
      await lab.kill(3);
      // A link keeps undelivered messages, unless it is cut.
      await lab.cutOff(3);
      await until(
        "the others have deleted what replica 3 needs",
        // Replicas keep the batches of 16 checkpoints for others that are behind.
        async () => (await lab.status(1)).machine.lowWaterMark > lastExecuted + 18 * 4,
      );
      await lab.heal();
      await lab.restart(3);
      await until("replica 3 fetched the state", () => traced(3).includes('"state-installed"'));
      await lab.kill(2);
      // Delete everything except the recording.
      const folder = join(lab.cluster, "replica-2");
      for (const name of readdirSync(folder)) if (name !== "recording") rmSync(join(folder, name), { recursive: true });
      await lab.restart(2);
      await until("replica 2 fetched the state", () => traced(2).includes('"state-installed"'));
      await lab.lie(1, "wrong-reply");
      await more(10, "the cluster serves despite a liar");
    });
    const { seq } = await lab.submit("get");
    await lab.converge([0, 1, 2, 3], seq);

    const running = await replay(1);
    expect(running, JSON.stringify(running)).to.deep.include({ code: 0, verdict: "same", running: true });
    await lab.down();
    const all = [await expectSame(0, 2), await expectSame(1, 1), await expectSame(2, 2), await expectSame(3, 2)];
    for (const replayed of all) {
      expect(replayed.lives.at(-1)?.reached?.lastExecuted, "replayed to the end").to.be.at.least(seq);
      expect(sum(replayed, (life) => life.viewsEntered)).to.be.at.least(1);
    }
    for (const id of [2, 3])
      expect(
        sum(all[id] as Replayed, (life) => life.statesInstalled),
        `replica ${id}`,
      ).to.be.at.least(1);
    const printed = JSON.parse(await lab.ok("replay", "2", "--json")) as Replayed;
    expect(printed.lives, "the real command prints the same").to.deep.equal(all[2]?.lives);
  });

  for (const protocol of matrix(["multipaxos", "raft"] as const, (_, index) => index === 0))
    it(`reproduces a ${protocol} run in which the leader was killed and restarted`, async () => {
      await lab.upTuned({ checkpointInterval: 4 }, { protocol, service: "counter" });
      let primary = -1;
      await working(1, async (more) => {
        await more(10, "the clients work");
        primary = await lab.leader();
        await lab.kill(primary);
        await more(10, "the others continue");
        await lab.restart(primary);
      });
      const { seq } = await lab.submit("get");
      await lab.converge([0, 1, 2], seq);
      await lab.down();
      for (const id of [0, 1, 2]) {
        const replayed = await expectSame(id, id === primary ? 2 : 1);
        expect(replayed.lives.at(-1)?.reached?.lastExecuted).to.be.at.least(seq);
      }
    });

  it("can stop at any recorded input", async () => {
    const refused = (...args: readonly string[]) => refusal(Replay, ...args, "--dir", lab.cluster);
    expect((await refused("0")).exitCode, "no cluster").to.equal(2);
    await lab.upTuned({}, {}, { viewChangeMs: 600_000 });
    await lab.submit("set x 1");
    await lab.restart(1);
    await lab.converge([0, 1, 2, 3], (await lab.submit("set x 2")).seq);
    await lab.down();

    const list = JSON.parse(await lab.ok("replay", "0", "--json", "--list", "--from", "1", "--count", "10000")) as ReturnType<
      typeof listInputs
    >;
    expect(list.inputs[0]).to.deep.include({ number: 1, sinceStartMs: 0, kind: "start", text: "starts" });
    const last = list.recorded?.last ?? 0;
    expect(list.inputs).to.have.lengthOf(last);
    const executing = list.inputs.find(({ effects }) => effects.includes("executed"));
    if (executing === undefined) throw new Error("nothing was executed");
    const text = await lab.ok("replay", "0", "--to", String(executing.number));
    expect(text).to.match(/^receives commit 1 in view 0 from replica \d$/m);
    expect(text).to.match(/^ +\d {2}executes 1 in view 0: [0-9a-f]+ client 0 #\d+ "set x 1" = "ok"$/m);
    expect(text).to.match(/^ {2}executed +1; log from 0 to 256$/m);
    const before = JSON.parse(await lab.ok("replay", "0", "--json", "--to", String(executing.number - 1))) as {
      readonly status: { readonly lastExecuted: number };
      readonly effects: readonly { readonly kind: string }[];
    };
    expect(before).to.deep.include({ replica: 0, number: executing.number - 1, divergence: null });
    const { kind, text: said, effects, sinceStartMs } = list.inputs[executing.number - 2] ?? expect.fail("no input before");
    expect(sinceStartMs).to.be.above(0);
    expect(before).to.deep.include({ life: list.life, sinceStartMs, input: { kind, text: said } });
    expect(before.effects.map((effect) => effect.kind)).to.deep.equal(effects);
    expect(before.status.lastExecuted).to.equal(0);

    const beyond = await refused("0", "--to", String(last + 1));
    expect(beyond.exitCode).to.equal(2);
    expect(beyond.message).to.contain(`only 1 to ${last} are recorded`);
    expect((await refused("0", "--run", "9")).message).to.contain("no run 9 of replica 0 is recorded");

    const recording = join(lab.cluster, "replica-1", "recording");
    const [first = "", second = ""] = readdirSync(recording).sort();
    const bytes = readFileSync(join(recording, second));
    rmSync(join(recording, second));
    expect((await replay(1)).lives.map(({ life }) => life)).to.deep.equal([0]);
    writeFileSync(join(recording, second), bytes.subarray(0, bytes.length - 3));
    expect(await replay(1), "a torn end").to.deep.include({ code: 0, verdict: "same" });
    const middle = Buffer.from(bytes);
    middle[20] = (middle[20] ?? 0) ^ 0xff;
    writeFileSync(join(recording, second), middle);
    expect(await replay(1), "a damaged beginning").to.deep.include({ code: 2, verdict: "unknown", unreadable: 1 });
    const one = await lab.run("replay", "1", "--json", "--run", first.slice(0, 6).replace(/^0+(?=\d)/, ""));
    expect(one.code, one.stderr).to.equal(2);
    expect(JSON.parse(one.stdout)).to.deep.include({ verdict: "unknown", unreadable: 1 });
    rmSync(recording, { recursive: true });
    const none = await refused("1");
    expect(none.exitCode).to.equal(2);
    expect(none.message).to.contain("nothing of replica 1 is recorded; to begin a recording: bft restart 1");
  });
});
