import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { measure, partsOf, settingOf } from "@bft/sim/perf";
import { expect } from "chai";
import { Output } from "../../src/command-line/output.ts";
import { finishedOf, SoFar } from "../../src/experiment/so-far.ts";
import { loadExperiment, storeIn } from "../../src/experiment/store.ts";

const SOURCE = `
name: growing
protocols: [pbft, raft]
f: [2, 1]
load: { rate: 40, clients: 1 }
duration: 200 ms
seeds: 3
plots: throughput over replicas
`;

class Collected extends Output {
  readonly hints: string[] = [];
  override hint(text: string): void {
    this.hints.push(text);
  }
  override note(): void {}
}

describe("the results of an unfinished experiment", () => {
  let dir: string;
  let store: ReturnType<typeof storeIn>;
  before(() => {
    dir = mkdtempSync(path.join(tmpdir(), "bft-so-far-"));
    writeFileSync(path.join(dir, "growing.yaml"), SOURCE);
    store = storeIn(dir, loadExperiment(path.join(dir, "growing.yaml"), "1.2.3", () => undefined).manifest);
  });
  after(() => rmSync(dir, { recursive: true }));

  const openExcept = (isDone: (part: { replicas: number; seed: number }) => boolean) =>
    partsOf(store.experiment).filter((part) => !isDone(part));

  it("leave out every size and seed that a protocol has not finished", () => {
    const finished = (isDone: Parameters<typeof openExcept>[0]) => finishedOf(store.experiment, openExcept(isDone));
    expect(finished(({ replicas }) => replicas === 3)).to.equal(null);
    expect(finished(({ replicas }) => replicas <= 5)).to.deep.include({ seeds: 1, sizes: { faults: [1] } });
    expect(finished(({ replicas, seed }) => seed < 3 || replicas < 7)).to.deep.include({ seeds: 2, sizes: { faults: [1, 2] } });
  });

  it("are written into a folder of their own", async () => {
    const { experiment } = store;
    const isDone = ({ replicas, seed }: { replicas: number; seed: number }) => replicas <= 5 && seed === 1;
    const workload = () => ({ preparation: [], next: () => ({ operations: ["set x 1"] }) });
    for (const run of partsOf(experiment).filter(isDone).flatMap(store.runsLeft))
      store.save(run, { figures: measure(settingOf(experiment, run), workload), tookMs: 1 });
    const output = new Collected(false);
    await new SoFar(store, output).update(openExcept(isDone), () => undefined);
    expect(output.hints).to.deep.equal([`so far, with 1 seed; plots: ${path.join(dir, "so-far")}`]);
    const written = (name: string) => readFileSync(path.join(dir, "so-far", name), "utf8");
    expect(written("runs.csv").match(/^\w+,\d+/gm)).to.deep.equal(["pbft,4", "raft,3"]);
    expect(written("throughput-over-replicas.svg")).to.contain("Raft");
  });
});
