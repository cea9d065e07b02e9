// @ts-check
import { format } from "node:util";
import Mocha from "mocha";

const { Base, Spec } = Mocha.reporters;
const REASON_MAX = 1_000;

/** Prints each test as Mocha usually does. Sends the counts, the failures and the skipped tests to the process that started Mocha, which prints them last. */
// biome-ignore lint/style/noDefaultExport: mocha loads a reporter by its default export
export default class CountingReporter extends Spec {
  /** @type {string[]} */
  #skipped = [];

  /** @param {ConstructorParameters<typeof Spec>} args */
  constructor(...args) {
    super(...args);
    args[0].on("pending", (test) => this.#skipped.push(test.fullTitle()));
    // The long tests take many minutes, so a failure says its reason at once.
    args[0].on("fail", (test, error) =>
      Base.consoleLog("%s", `FAILED ${test.file}: ${String(error.message).slice(0, REASON_MAX)}`),
    );
  }

  /** @override */
  epilogue() {
    let failures = "";
    Base.consoleLog = (...parts) => {
      failures += `${format(...parts)}\n`;
    };
    Base.list(this.failures);
    for (const title of this.#skipped) failures += `skipped: ${title}\n`;
    process.send?.({ passed: this.stats.passes, failed: this.stats.failures, skipped: this.stats.pending, failures });
  }
}
