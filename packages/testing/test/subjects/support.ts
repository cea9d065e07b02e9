import { openFolder, runTest, type TestOptions } from "../../src/pipeline/run-test.ts";
import type { FindingGroup, TestContext, TestFinding, TestSubject } from "../../src/pipeline/subject.ts";
import type { SimulatedFinding } from "../../src/simulated/finding.ts";
import { ProtocolSubject } from "../../src/subjects/protocol.ts";

/** Runs the pipeline in this folder, for one second of work unless `more` says otherwise. */
export function testIn<F extends TestFinding>(folder: string, subject: TestSubject<F>, more: Partial<TestOptions> = {}) {
  return runTest(subject, {
    folder: openFolder(folder, more.shard ?? null),
    budget: { unit: "work", ms: 1_000 },
    jobs: 1,
    seed: 1,
    shard: null,
    failsIfShort: false,
    release: "1",
    isInteractive: false,
    signal: new AbortController().signal,
    onWarning() {},
    onProgress() {},
    ...more,
  });
}

/** A protocol whose search finds exactly the given runs. They are shrunk for `shrinkingMs` of work. */
export class GivenFindings extends ProtocolSubject {
  readonly #given: readonly SimulatedFinding[];
  readonly #shrinkingMs: number;

  constructor(protocol: string, given: readonly SimulatedFinding[] = [], shrinkingMs = 0) {
    super(protocol, { fixed: { protocol, f: 1 }, typed: {}, faults: {} }, () => ({ counterexample: [] }));
    this.#given = given;
    this.#shrinkingMs = shrinkingMs;
  }

  override async search({ findings }: TestContext<SimulatedFinding>): Promise<void> {
    for (const finding of this.#given) findings.add(finding);
  }

  override async shrink(
    groups: readonly FindingGroup<SimulatedFinding>[],
    context: TestContext<SimulatedFinding>,
  ): Promise<void> {
    // The first new finding gets as much as the budget.
    if (this.#shrinkingMs > 0) await super.shrink(groups, { ...context, budget: { unit: "work", ms: this.#shrinkingMs } });
  }
}
