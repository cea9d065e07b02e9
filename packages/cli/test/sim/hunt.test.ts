import { drawPlan, Steering } from "@bft/sim";
import { expect } from "chai";
import { type HuntProgress, hunt, type SeedOutcome, type SeedRunner } from "../../src/sim/hunt.ts";

const stats = {
  simulatedMs: 1000,
  delivered: 10,
  executed: 1,
  answered: 2,
  view: 0,
  crashes: 1,
  transfers: 0,
  lies: 3,
  clientLies: 1,
};

const plan = drawPlan(1, {});

function outcome(seed: number, failing: readonly number[], like: number | null = null): SeedOutcome {
  // Each seed reaches its own situation. If it imitates an earlier seed, it also reaches that seed's situation.
  const situations = [`reason ${seed}: a message`, `reason ${like}: a message`];
  const violation = { checker: "agreement", at: 1, what: `seed ${seed} fails`, replicas: [0], seq: null };
  return {
    seed,
    like,
    different: null,
    plan,
    stats,
    situations,
    undecided: seed === 4,
    fruitlessViews: 0,
    violation: failing.includes(seed) ? violation : null,
  };
}

/** Runners whose seeds end only when the test says so. */
class Stage {
  readonly running = new Map<number, (outcome: SeedOutcome | Error) => void>();
  readonly begun: number[] = [];
  /** For each seed, the earlier seed that it should imitate. */
  readonly likes = new Map<number, number | null>();
  readonly repeated: number[] = [];
  readonly runner: SeedRunner = ({ seed, like, isRepeated }) => {
    this.begun.push(seed);
    if (isRepeated) this.repeated.push(seed);
    this.likes.set(seed, like);
    return new Promise((resolve, reject) => {
      this.running.set(seed, (result) => (result instanceof Error ? reject(result) : resolve(result)));
    });
  };

  /** Ends a seed, and waits until the hunt has reacted. */
  async end(seed: number, result: SeedOutcome | Error): Promise<void> {
    const end = this.running.get(seed);
    if (end === undefined) throw new Error(`seed ${seed} does not run`);
    this.running.delete(seed);
    end(result);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

const never = new Promise<never>(() => {});

type Hunted = HuntProgress & { readonly outcomes: readonly SeedOutcome[]; readonly violations: readonly SeedOutcome[] };

/** Starts a hunt on this stage, by default with two runners, and collects the outcomes that it reports. */
async function huntOn({ runner }: Stage, options: Partial<Parameters<typeof hunt>[0]>): Promise<Hunted> {
  const steering = new Steering(1, true);
  const runners = [runner, runner];
  const outcomes: SeedOutcome[] = [];
  const onSeed = (each: SeedOutcome) => outcomes.push(each);
  const progress = await hunt({ from: 1, seeds: 20, keepGoing: false, steering, runners, stop: never, onSeed, ...options });
  return { ...progress, outcomes, violations: outcomes.filter(({ violation }) => violation !== null) };
}

interface Asked {
  readonly failing?: readonly number[];
  readonly keepGoing?: boolean;
  readonly jobs?: number;
  readonly seeds?: number;
}

/** Runs a whole hunt. Of the seeds that run at the same time, the highest one ends first. */
async function hunted({ failing = [], keepGoing = false, jobs = 1, seeds = 20 }: Asked): Promise<Hunted> {
  const stage = new Stage();
  const runners = Array.from({ length: jobs }, () => stage.runner);
  const done = huntOn(stage, { seeds, keepGoing, runners });
  while (stage.running.size > 0) {
    const seed = Math.max(...stage.running.keys());
    await stage.end(seed, outcome(seed, failing, stage.likes.get(seed)));
  }
  return done;
}

describe("a hunt over seeds", () => {
  it("runs every seed if there is no violation", async () => {
    const { done, totals, violations } = await hunted({});
    expect({ done, violations }).to.deep.equal({ done: 20, violations: [] });
    expect(totals).to.deep.equal({
      simulatedMs: 20_000,
      delivered: 200,
      answered: 40,
      crashes: 20,
      transfers: 0,
      lies: 60,
      clientLies: 20,
      excusedWaits: 0,
      undecided: 1,
    });
  });

  it("stops at the first seed with a violation", async () => {
    const { done, violations } = await hunted({ failing: [7, 9, 12] });
    expect(done).to.equal(7);
    expect(violations.map(({ seed }) => seed)).to.deep.equal([7]);
  });

  it("has the same result for any number of runners", async () => {
    for (const asked of [
      {},
      { seeds: 500, failing: [130, 400], keepGoing: true },
      { failing: [1] },
      { failing: [7, 8, 9, 20] },
      { failing: [7, 8, 9], keepGoing: true },
    ]) {
      const one = await hunted(asked);
      for (const jobs of [2, 3, 8, 30]) expect(await hunted({ ...asked, jobs })).to.deep.equal(one);
    }
  });

  it("often reuses most of an earlier seed's options for a new seed", async () => {
    const all = Array.from({ length: 500 }, (_, index) => index + 1);
    const { violations } = await hunted({ seeds: 500, failing: all, keepGoing: true, jobs: 4 });
    const like = violations.filter((each) => each.like !== null);
    expect(like.length).to.be.within(150, 250);
    expect(like.every((each) => Number(each.like) < each.seed)).to.equal(true);
  });

  it("can continue after a violation", async () => {
    const { done, violations } = await hunted({ failing: [3, 9, 20], keepGoing: true, jobs: 4 });
    expect(done).to.equal(20);
    expect(violations.map(({ seed }) => seed)).to.deep.equal([3, 9, 20]);
  });

  it("lets the first seed run again, and says what was different", async () => {
    const stage = new Stage();
    const all = huntOn(stage, { seeds: 2 });
    await stage.end(2, outcome(2, []));
    await stage.end(1, { ...outcome(1, []), different: "another timeout" });
    expect(stage.repeated).to.deep.equal([1]);
    expect((await all).outcomes.map(({ different }) => different)).to.deep.equal(["another timeout", null]);
  });

  it("reports progress in seed order", async () => {
    const progress: number[] = [];
    const stage = new Stage();
    const all = huntOn(stage, { seeds: 3, onSeed: (_, { done }) => progress.push(done) });
    await stage.end(2, outcome(2, []));
    expect(progress).to.deep.equal([]);
    await stage.end(1, outcome(1, []));
    expect(progress).to.deep.equal([1, 2]);
    await stage.end(3, outcome(3, []));
    await all;
    expect(progress).to.deep.equal([1, 2, 3]);
  });

  it("keeps the results of finished seeds when stopped", async () => {
    const stage = new Stage();
    let stop: (reason: string) => void = () => {};
    const stopping = new Promise<string>((resolve) => {
      stop = resolve;
    });
    const all = huntOn(stage, { stop: stopping });
    await stage.end(2, outcome(2, [2]));
    stop("SIGINT");
    const { done, violations } = await all;
    expect({ done, seeds: violations.map(({ seed }) => seed) }).to.deep.equal({ done: 1, seeds: [2] });
    await stage.end(1, outcome(1, []));
    expect(stage.begun).to.deep.equal([1, 2]);
  });

  it("reports an earlier seed's violation even if a later seed fails with an error", async () => {
    const broken = async (failing: readonly number[]) => {
      const stage = new Stage();
      const settled = huntOn(stage, {})
        .then(({ violations }) => violations.map(({ seed }) => seed))
        .catch((error: Error) => error.message);
      await stage.end(2, new Error("no such option"));
      await stage.end(1, outcome(1, failing));
      return settled;
    };
    expect(await broken([])).to.equal("no such option");
    expect(await broken([1])).to.deep.equal([1]);
  });
});
