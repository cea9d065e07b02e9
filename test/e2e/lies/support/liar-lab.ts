import { ClusterClient, type ReplicaStatus } from "@bft/replica";
import { expect } from "chai";
import { Lab, PATIENCE_MS, until } from "../../../support/lab.ts";

/** If a liar has not lied after this number of requests, the test fails. */
const REQUESTS_MAX = 60;
/** The number of concurrent reads. The client's window must have room for all of them. */
const READS = 32;
/** Small limits make checkpoints frequent, and short timeouts make view changes fast. */
const LIMITS = { checkpointInterval: 3, pipelineDepth: 4 };
/** Replicas keep the batches of 16 intervals. Whoever misses fewer needs no state transfer. */
const KEPT = 16 * LIMITS.checkpointInterval;
const TIMEOUTS = { viewChangeMs: 250, statusMs: 60, clientRetryMs: 100 };

/** With these timeouts, the machine can be very busy without causing a view change. Pass them if a test expects none. */
export const NO_VIEW_CHANGE = { ...TIMEOUTS, viewChangeMs: 600_000, statusMs: 1_000 };

/** Gives a liar occasions to lie until `hasLied` returns true. */
type Provoke = (hasLied: () => Promise<boolean>) => Promise<void>;

/** A real cluster whose replicas can lie, and a client that knows the correct answers. */
export class LiarLab {
  readonly lab: Lab;
  readonly replicas: readonly number[];
  readonly #client: ClusterClient;
  readonly #written = new Map<string, string>();
  readonly #wrong: string[] = [];
  #requests = 0;

  private constructor(lab: Lab, replicas: readonly number[], client: ClusterClient) {
    this.lab = lab;
    this.replicas = replicas;
    this.#client = client;
  }

  static async open(faults: number, timeouts = TIMEOUTS): Promise<LiarLab> {
    const lab = await Lab.open();
    await lab.upTuned(LIMITS, { faults, durability: "buffered" }, timeouts);
    const replicas = Array.from({ length: 3 * faults + 1 }, (_, id) => id);
    return new LiarLab(lab, replicas, await ClusterClient.open(lab.cluster));
  }

  async close(): Promise<void> {
    await this.#client.close();
    await this.lab.close();
  }

  /** Returns the primary of the median view. Ignores replicas that are in a view change. */
  async primary(): Promise<number> {
    const views = (await this.statuses()).filter(({ machine }) => machine.viewChange === null).map(({ machine }) => machine.view);
    const view = views.sort((a, b) => a - b)[Math.floor(views.length / 2)] ?? 0;
    return view % this.replicas.length;
  }

  /** Causes view changes until the primary is one of `wanted`, and returns it. */
  async primaryAmong(wanted: readonly number[]): Promise<number> {
    for (;;) {
      const primary = await this.primary();
      if (wanted.includes(primary)) return primary;
      await this.depose(primary, async () => false);
    }
  }

  statuses(): Promise<ReplicaStatus[]> {
    return Promise.all(this.replicas.map((id) => this.lab.status(id)));
  }

  /** Submits concurrent writes, reads one of the keys, and expects correct answers. */
  async work(writes = 2): Promise<void> {
    const keys = Array.from({ length: writes }, () => `k${this.#requests++}`);
    await Promise.all(keys.map((key) => this.#expectAnswer(`set ${key} ${key}!`, "ok")));
    for (const key of keys) this.#written.set(key, `${key}!`);
    await this.#expectAnswer(`get ${keys[0]}`, `${keys[0]}!`);
  }

  async #expectAnswer(operation: string, value: string): Promise<void> {
    const { results } = await this.#client.submit([operation], { timeoutMs: PATIENCE_MS });
    const [result] = results;
    if (result?.ok === true && result.value === value) return;
    // `until` ignores exceptions, so record the wrong answer for a later check.
    this.#wrong.push(`${operation} was answered ${JSON.stringify(result)} and not ${value}`);
    throw new Error(this.#wrong.at(-1));
  }

  /** Submits requests until every replica has executed a request that a view change must preserve. */
  async workPastCheckpoint(): Promise<void> {
    await until("every replica has executed a request after its stable checkpoint", async () => {
      await this.work(1);
      return (await this.statuses()).every(({ machine }) => machine.lastExecuted > machine.lowWaterMark);
    });
  }

  /**
   * Submits requests while the primary is paused. Resumes it once they are answered, the others are in a new view, or `enough` returns true.
   * If one of the others lies, two of four replicas are faulty until then, and the cluster might not answer.
   */
  async depose(primary: number, enough: (primary: number) => Promise<boolean>): Promise<void> {
    const { pid, machine } = await this.lab.status(primary);
    process.kill(pid, "SIGSTOP");
    const working = this.work(1);
    // A single replica can be in a later view for good, so the answer counts, too. The `await` below handles a failure.
    let isAnswered = false;
    working
      .then(() => {
        isAnswered = true;
      })
      .catch(() => undefined);
    const others = this.replicas.filter((id) => id !== primary);
    try {
      await until("the others are in a new view", async () => {
        if (isAnswered || (await enough(primary))) return true;
        const seen = await Promise.all(others.map(async (id) => (await this.lab.status(id)).machine));
        return seen.every(({ viewChange, view }) => viewChange === null && view > machine.view);
      });
    } finally {
      process.kill(pid, "SIGCONT");
    }
    await working;
  }

  /**
   * Crashes a replica, and restarts it after the others have discarded what it missed, so that it needs a state transfer. Until `enough` returns
   * true, it can only hear the replica `source`.
   */
  async missWindow(id: number, source: number, enough: () => Promise<boolean>): Promise<void> {
    const { machine } = await this.lab.status(id);
    await this.lab.kill(id);
    const others = this.replicas.filter((each) => each !== id);
    const silent = others.filter((each) => each !== source);
    const tell = (kind: "cut" | "clear") => Promise.all(silent.map((each) => this.lab.link(each, { kind, towards: [id] })));
    // Cut the links first. Otherwise, they would keep some messages, and deliver them after the restart.
    await tell("cut");
    const beyond = async (): Promise<boolean> => {
      const states = await Promise.all(others.map((each) => this.lab.status(each)));
      return states.every((state) => state.machine.lowWaterMark > machine.highWaterMark + KEPT);
    };
    while (!(await beyond())) await this.work(4);
    await this.lab.restart(id);
    await until(`replica ${source} has lied to replica ${id}`, enough);
    await tell("clear");
    await until(`replica ${id} has caught up`, async () => {
      const states = await this.statuses();
      return (states[id]?.machine.lastExecuted ?? 0) >= Math.max(...states.map((state) => state.machine.lowWaterMark));
    });
  }

  /** Makes replicas lie for a while, and expects that the cluster still answers. */
  async lie(behaviour: string, liars: readonly number[], provoke: Provoke): Promise<void> {
    await this.beginToLie(behaviour, liars, provoke);
    await this.behave(liars, null);
    await this.work();
  }

  /** Switches a behaviour on, like `bft byzantine`, and calls `provoke`. Expects that the replicas have lied. */
  async beginToLie(behaviour: string, liars: readonly number[], provoke: Provoke): Promise<void> {
    const before = await this.#liesTold(liars);
    await this.behave(liars, behaviour);
    for (const id of liars) expect((await this.lab.status(id)).behaviour).to.equal(behaviour);
    await provoke(async () => (await this.#liesTold(liars)) > before);
    expect(await this.#liesTold(liars), `lies told by ${behaviour}`).to.be.greaterThan(before);
    expect(this.#wrong, "wrong answers").to.deep.equal([]);
  }

  /** Like `lie`, for a lie that needs the primary. If the view changes before the lie, one of the liars becomes the primary again. */
  async lieAsPrimary(behaviour: string, liars: readonly number[]): Promise<void> {
    await this.primaryAmong(liars);
    await this.lie(behaviour, liars, async (hasLied) => {
      for (let requests = 0; requests < REQUESTS_MAX; requests += 3) {
        await this.work();
        if (await hasLied()) return;
        if (liars.includes(await this.primary())) continue;
        await this.behave(liars, null);
        await this.primaryAmong(liars);
        await this.behave(liars, behaviour);
      }
    });
  }

  /** Submits requests until `hasLied` returns true. */
  readonly workUntil: Provoke = async (hasLied) => {
    for (let requests = 0; requests < REQUESTS_MAX; requests += 3) {
      await this.work();
      if (await hasLied()) return;
    }
  };

  async behave(ids: readonly number[], behaviour: string | null, accomplices = ids): Promise<void> {
    for (const id of ids) await this.lab.lie(id, behaviour, accomplices);
  }

  async #liesTold(liars: readonly number[]): Promise<number> {
    const counts = await Promise.all(liars.map(async (id) => (await this.lab.status(id)).liesTold));
    return counts.reduce((sum, each) => sum + each, 0);
  }

  /** Returns how many messages from `other` a replica has refused or dropped, by reason. */
  async against(replica: number, other: number): Promise<Readonly<Record<string, number>>> {
    return (await this.lab.status(replica)).againstPeers[`replica ${other}`] ?? {};
  }

  /**
   * Call this after all replicas are honest again. Expects that every key has its last value, that all replicas reach the same
   * checkpoint with the same state, and that `bft check` finds no violation.
   */
  async expectAllWell(): Promise<void> {
    const written = [...this.#written];
    for (let from = 0; from < written.length; from += READS)
      await Promise.all(written.slice(from, from + READS).map(([key, value]) => this.#expectAnswer(`get ${key}`, value)));
    const digests = new Set<string>();
    await until("all replicas have the same checkpoint", async () => {
      await this.work();
      const checkpoints = (await this.statuses()).map(({ machine }) => machine.checkpoint);
      if (new Set(checkpoints.map(({ seq }) => seq)).size > 1 || checkpoints[0]?.seq === 0) return false;
      for (const { stateDigest } of checkpoints) digests.add(stateDigest);
      return true;
    });
    expect(digests.size, "different states").to.equal(1);
    await this.lab.ok("check");
  }
}
