import { relative } from "node:path";
import Mocha from "mocha";
import { root } from "./paths.ts";
import { say } from "./say.ts";

const { Base, Spec } = Mocha.reporters;
const REASON_MAX = 1_000;
const PROGRESS_EVERY_MS = 20_000;
const SLOWEST_FILES = 20;

const { BFT_TEST_PROFILE = "ci", BFT_TEST_SEED, CI } = process.env;

/**
 * Mocha's usual report with a closing line that CI can read. Unless it has the option `titles`, it prints only the progress
 * and the failures, because a tier has thousands of tests.
 */
// biome-ignore lint/style/noDefaultExport: mocha loads a reporter by its default export
export default class Reporter extends Spec {
  #print = Base.consoleLog;
  #msByFile = new Map<string, number>();

  constructor(...[runner, options]: ConstructorParameters<typeof Spec>) {
    super(runner, options);
    if (BFT_TEST_SEED) say(`seed: ${BFT_TEST_SEED}`);
    if (options?.reporterOptions?.titles) return;
    Base.consoleLog = () => undefined;
    setInterval(() => say(`${Math.round(process.uptime())} s: ${this.stats.tests} tests done`), PROGRESS_EVERY_MS).unref();
    runner.on("pass", ({ file = "", duration = 0 }) => this.#msByFile.set(file, duration + (this.#msByFile.get(file) ?? 0)));
    runner.on("pending", (test) => say(`skipped: ${test.fullTitle()}`));
    runner.on("fail", (test, error) => say(`FAILED ${test.fullTitle()}: ${String(error.message).slice(0, REASON_MAX)}`));
  }

  override epilogue() {
    const { passes, failures, pending } = this.stats;
    Base.consoleLog = this.#print;
    if (CI && this.#msByFile.size > SLOWEST_FILES) this.#listSlowest();
    if (failures > 0) this.#listFailures();
    if (pending > 0) say("the skipped tests need Linux, root, Go, Rust, systemd, or a program that .ci/setup installs");
    this.#print(`${passes} passed, ${failures} failed${pending > 0 ? `, ${pending} skipped` : ""}`);
  }

  /** Makes a run without any test fail. */
  override done(failures: number, end?: (failures: number) => void) {
    const isEmpty = failures === 0 && this.stats.tests === 0;
    if (isEmpty) say("error: no test of this tier matches");
    end?.(isEmpty ? 1 : failures);
  }

  #listSlowest() {
    say("the files whose tests took longest:");
    const slowest = [...this.#msByFile].sort(([, a], [, b]) => b - a).slice(0, SLOWEST_FILES);
    for (const [file, ms] of slowest) say(`${(ms / 1_000).toFixed(0).padStart(6)} s  ${relative(root, file)}`);
  }

  #listFailures() {
    Base.list(this.failures);
    const seed = BFT_TEST_SEED ? `BFT_TEST_SEED=${BFT_TEST_SEED} ` : "";
    const command =
      BFT_TEST_PROFILE === "nightly" ? `BFT_TEST_SEED=${BFT_TEST_SEED ?? 1} npm run test:nightly` : `${seed}npm test`;
    const files = new Set(this.failures.flatMap(({ file }) => (file ? relative(root, file) : [])));
    for (const file of files) say(`to repeat: ${command} -- ${file}`);
  }
}
