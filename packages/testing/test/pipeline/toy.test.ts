import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { misuse } from "@bft/basics/cli-error";
import { countWork } from "@bft/sim/work";
import { expect } from "chai";
import { idOf } from "../../src/folder/ids.ts";
import type { FindingGroup, SubjectReplay, TestContext, TestFinding, TestSubject } from "../../src/pipeline/subject.ts";
import { verdictJson } from "../../src/report/json.ts";
import { gather } from "../../src/report/merge.ts";
import { type TestVerdict, verdictOf } from "../../src/report/verdict.ts";
import { testIn } from "../subjects/support.ts";

type ToyFinding = TestFinding & { readonly input: number };

const SIGNATURE = { checker: "agreement", symptom: "the input is too large", needs: [] };
const ID = idOf(SIGNATURE);

/** A whole kind of subject. A run is a number, and it forks if that is above the limit. The search tries a fixed list. */
class Toy implements TestSubject<ToyFinding> {
  readonly name = "toy";
  readonly title = "toy";
  readonly options = {};
  readonly format = "transcript";
  /** Lets a test look at the folder, or disturb it, after each run of the search. */
  afterRun = (_input: number): void => undefined;
  readonly #limit: number;
  #runs = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  #run(input: number): ToyFinding | null {
    return input > this.#limit ? { ...SIGNATURE, id: ID, title: "too large", what: `${input} is too large`, input } : null;
  }

  async replay(_file: string, text: string): Promise<SubjectReplay<ToyFinding>> {
    if (!/^\d+\n$/.test(text)) throw new Error("it is no number");
    const finding = this.#run(Number(text));
    return finding === null ? { outcome: "passed", reason: null } : { outcome: "failed", reason: null, finding };
  }

  async search({ findings, signal }: TestContext<ToyFinding>): Promise<void> {
    for (const input of [3, 90, 40, 70]) {
      if (signal.aborted) return;
      const finding = this.#run(input);
      this.#runs += 1;
      if (finding !== null) findings.add(finding);
      this.afterRun(input);
    }
  }

  simpler(present: ToyFinding, found: ToyFinding): ToyFinding {
    return found.input < present.input ? found : present;
  }

  async shrink(groups: readonly FindingGroup<ToyFinding>[], { findings, signal }: TestContext<ToyFinding>): Promise<void> {
    for (const group of groups)
      while (!signal.aborted) {
        const smaller = this.#run(group.finding.input - 1);
        if (smaller === null) break;
        findings.replace(smaller);
      }
  }

  serialize({ input }: ToyFinding): string {
    return `${input}\n`;
  }

  describe({ input }: ToyFinding) {
    return { counterexample: [[{ text: `try ${input}`, tone: "bad" }]] };
  }

  coverage() {
    const observed = [{ subject: "protocol", counts: { decision: [{ seen: this.#runs }], fault: [] } }] as const;
    return { tried: { runs: this.#runs }, notTested: ["fractions"], observed };
  }
}

describe("the pipeline of bft test, with a toy as its subject", () => {
  const REPLAY_ONLY = { budget: { unit: "clock", ms: 0 } } as const;
  let folder: string;
  let file: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-toy-"));
    file = path.join(folder, "findings", `${ID}.txt`);
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const saved = () => (existsSync(file) ? readFileSync(file, "utf8") : null);
  const merged = () => verdictOf(gather([folder], expect.fail), new Map(), folder);

  it("groups the runs that fail, and saves and describes the shrunk one", async () => {
    const { outcome, findings, tried, notTested } = verdictJson(await testIn(folder, new Toy(10)));
    expect({ outcome, runs: tried.runs, notTested }).to.deep.equal({ outcome: "failed", runs: 4, notTested: ["fractions"] });
    expect(findings).to.have.length(1);
    expect(findings[0]).to.deep.include({ id: ID, harm: "fork", file, runs: 3, what: "11 is too large", story: ["try 11"] });
    expect(saved()).to.equal("11\n");
  });

  it("saves the first run at once, and each simpler one only if the subject asks for that", async () => {
    async function textsDuringSearch(toy: Toy): Promise<readonly (string | null)[]> {
      const texts: (string | null)[] = [];
      toy.afterRun = () => void texts.push(saved());
      await testIn(folder, toy);
      rmSync(file);
      return texts;
    }
    expect(await textsDuringSearch(new Toy(10))).to.deep.equal([null, "90\n", "90\n", "90\n"]);
    const eager = Object.assign(new Toy(10), { savesEachImprovement: true });
    expect(await textsDuringSearch(eager)).to.deep.equal([null, "90\n", "40\n", "40\n"]);
  });

  it("replays a saved finding, never changes its file, and passes after a fix", async () => {
    await testIn(folder, new Toy(50));
    const again = await testIn(folder, new Toy(10));
    expect(again.findings[0]).to.include({ isReplayed: true, runs: 3 });
    expect(saved()).to.equal("51\n");
    const fixed = await testIn(folder, new Toy(100), REPLAY_ONLY);
    expect(fixed).to.deep.include({ outcome: "passed", replays: [{ file, outcome: "passed", reason: null }] });
  });

  it("takes another name if the file with its id has passed", async () => {
    await testIn(folder, new Toy(10));
    await testIn(folder, new Toy(50));
    expect(readdirSync(path.dirname(file)).sort()).to.deep.equal([`${ID}-2.txt`, `${ID}.txt`]);
    expect(saved()).to.equal("11\n");
  });

  it("leaves a file alone that somebody has changed during the search", async () => {
    const toy = new Toy(10);
    toy.afterRun = (input) => void (input === 90 && writeFileSync(file, "55\n"));
    await testIn(folder, toy);
    expect(saved()).to.equal("55\n");
  });

  it("passes with a known finding, and doesn't describe it", async () => {
    writeFileSync(path.join(folder, "known.txt"), `${ID} later\n`);
    const { outcome, findings } = await testIn(folder, new Toy(10));
    expect([outcome, findings[0]?.known, findings[0]?.counterexample]).to.deep.equal(["passed", "later", []]);
  });

  it("lets a mark lapse once its transcript passes, and doesn't let a second bug's transcript revive it", async () => {
    const mark = (name: string) => writeFileSync(path.join(folder, "known.txt"), `${name} later\n`);
    const outcome = async () => (await testIn(folder, new Toy(50))).outcome;
    await testIn(folder, new Toy(10));
    mark(ID);
    const second = await testIn(folder, new Toy(50));
    expect([second.outcome, second.findings[0]?.counterexample.length]).to.deep.equal(["failed", 1]);
    expect(second.notes.join()).to.include(`change the mark to ${ID}-2`);
    expect(await outcome(), "the next test").to.equal("failed");
    rmSync(file);
    expect(await outcome(), "without the first transcript").to.equal("failed");
    mark(`${ID}-2`);
    expect(await testIn(folder, new Toy(50))).to.deep.include({ outcome: "passed", absent: [] });
  });

  it("leaves the length of a shard's search to the merge", async () => {
    const toy = new Toy(100);
    const usual = toy.coverage.bind(toy);
    toy.coverage = () => ({ ...usual(), effort: { unit: "runs", count: 4 } });
    const outcome = async (shard: { index: number; of: number } | null) =>
      (await testIn(folder, toy as TestSubject, { failsIfShort: true, shard })).outcome;
    expect([await outcome(null), await outcome({ index: 1, of: 1 })]).to.deep.equal(["incomplete", "incomplete"]);
    const ofShards = [await outcome({ index: 1, of: 2 }), await outcome({ index: 2, of: 2 })];
    expect([...ofShards, merged().outcome]).to.deep.equal(["passed", "passed", "incomplete"]);
  });

  it("asks for more than the budget until its share of the minimum is done, or it has a new finding", async () => {
    async function answers(toy: Toy, of: number): Promise<readonly boolean[]> {
      const all: boolean[] = [];
      const search = toy.search.bind(toy);
      toy.search = async (context) => {
        await search(context);
        all.push(...[24, 25, 50].map((count) => context.needsMore({ unit: "runs", count })));
      };
      await testIn(folder, toy, { shard: { index: 1, of } });
      return all;
    }
    expect(await answers(new Toy(100), 1)).to.deep.equal([true, true, false]);
    expect(await answers(new Toy(100), 2)).to.deep.equal([true, false, false]);
    expect(await answers(new Toy(10), 1)).to.deep.equal([false, false, false]);
  });

  it("doesn't pass if a saved file is damaged", async () => {
    await testIn(folder, new Toy(10));
    writeFileSync(file, "eleven");
    const { outcome, obstacles } = await testIn(folder, new Toy(100));
    expect([outcome, obstacles]).to.deep.equal(["incomplete", [`${file} cannot be replayed: it is no number`]]);
  });

  it("still saves and reports its findings after a signal", async () => {
    const stopping = new AbortController();
    const toy = new Toy(10);
    toy.afterRun = (input) => void (input === 40 && stopping.abort());
    expect(await testIn(folder, toy, { signal: stopping.signal })).to.include({ outcome: "failed", isInterrupted: true });
    expect(saved()).to.equal("40\n");
  });

  it("gives the merge of a single shard the verdict of that shard", async () => {
    const own = await testIn(folder, new Toy(10), { shard: { index: 1, of: 1 } });
    expect(JSON.parse(JSON.stringify(verdictJson(merged())))).to.deep.equal(JSON.parse(JSON.stringify(verdictJson(own))));
  });

  it("leaves the report of an unfinished shard as soon as it has a finding", async () => {
    const toy = new Toy(10);
    const meanwhile: TestVerdict[] = [];
    toy.afterRun = (input) => void (input === 90 && meanwhile.push(merged()));
    await testIn(folder, toy, { shard: { index: 1, of: 1 } });
    expect(meanwhile[0]?.outcome).to.equal("failed");
    expect(meanwhile[0]?.shards?.missing).to.deep.equal([{ shard: 1, why: "not finished" }]);
  });

  function failingAt(toy: Toy, last: number, error: Error): Toy {
    toy.afterRun = (input) => {
      if (input === last) throw error;
    };
    return toy;
  }

  it("shrinks, saves and describes what it has found before an error of the search", async () => {
    const { outcome, findings, obstacles } = verdictJson(await testIn(folder, failingAt(new Toy(10), 90, new Error("oops"))));
    expect([outcome, findings[0]?.story, saved()]).to.deep.equal(["failed", ["try 11"], "11\n"]);
    expect(obstacles).to.deep.equal(["the search has ended with an unexpected error: oops"]);
  });

  it("never passes after such an error, and neither does the merge of its shard", async () => {
    const own = await testIn(folder, failingAt(new Toy(100), 90, new Error("oops")), { shard: { index: 1, of: 1 } });
    expect([own.outcome, merged().outcome]).to.deep.equal(["incomplete", "incomplete"]);
  });

  it("ends with an error for the user only if that loses no finding", async () => {
    const error = misuse("raise the limit");
    expect(await testIn(folder, failingAt(new Toy(10), 3, error)).catch((thrown) => thrown)).to.equal(error);
    const { outcome, obstacles } = await testIn(folder, failingAt(new Toy(10), 90, error));
    expect([outcome, obstacles]).to.deep.equal(["failed", ["the search has ended with an error: raise the limit"]]);
  });

  it("describes the first finding of its kind briefly if the whole description is cut short", async () => {
    const toy: TestSubject<ToyFinding> = new Toy(10);
    toy.describe = (_finding, time) => {
      while (time === "enough") countWork("new world");
      return { counterexample: [[{ text: `with ${time} time`, tone: "bad" }]] };
    };
    expect(verdictJson(await testIn(folder, toy)).findings[0]?.story).to.deep.equal(["with little time"]);
  });

  it("keeps a finding that it can neither shrink nor explain", async () => {
    const toy = new Toy(10);
    toy.shrink = () => Promise.reject(new Error("one"));
    toy.describe = () => expect.fail("two");
    const { findings, obstacles } = await testIn(folder, toy);
    expect([findings[0]?.what, saved()]).to.deep.equal(["40 is too large", "40\n"]);
    expect(obstacles).to.deep.equal([
      "shrinking has ended with an unexpected error: one",
      `explaining ${ID} has ended with an unexpected error: two`,
    ]);
  });
});
