// @ts-check
import { format } from "node:util";
import Mocha from "mocha";
import { sourcePath } from "./paths.mjs";

const { Base, Spec } = Mocha.reporters;
const REASON_MAX = 1_000;

/** @param {import("./mocha.mjs").News} news */
const tell = (news) => process.send?.(news);

/** Sends the results to the process that started Mocha, which prints them. With the option `titles`, it prints each test. */
// biome-ignore lint/style/noDefaultExport: mocha loads a reporter by its default export
export default class CountingReporter extends Spec {
  /** @type {string[]} */
  #skipped = [];

  /** @param {ConstructorParameters<typeof Spec>} args */
  constructor(...[runner, options]) {
    super(runner, options);
    if (!options?.reporterOptions?.titles) Base.consoleLog = () => undefined;
    runner.on("pending", (test) => this.#skipped.push(test.fullTitle()));
    runner.on("pass", (test) => tell({ kind: "passed", file: sourcePath(test.file ?? "") }));
    runner.on("fail", (test, error) => {
      const reason = String(error.message).slice(0, REASON_MAX);
      tell({ kind: "failed", file: sourcePath(test.file ?? ""), text: `${test.fullTitle()}: ${reason}` });
    });
  }

  /** @override */
  epilogue() {
    let failures = "";
    Base.consoleLog = (...parts) => {
      failures += `${format(...parts)}\n`;
    };
    if (this.failures.length > 0) Base.list(this.failures);
    for (const title of this.#skipped) failures += `skipped: ${title}\n`;
    tell({ kind: "ended", passed: this.stats.passes, failed: this.stats.failures, skipped: this.stats.pending, failures });
  }
}
