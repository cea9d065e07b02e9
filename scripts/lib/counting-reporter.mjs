// @ts-check
import { format } from "node:util";
import Mocha from "mocha";

const { Base, Spec } = Mocha.reporters;

/** Prints each test as Mocha usually does. Sends the counts and the failures to the process that started Mocha, which prints them last. */
// biome-ignore lint/style/noDefaultExport: mocha loads a reporter by its default export
export default class CountingReporter extends Spec {
  /** @override */
  epilogue() {
    let failures = "";
    Base.consoleLog = (...parts) => {
      failures += `${format(...parts)}\n`;
    };
    Base.list(this.failures);
    process.send?.({ passed: this.stats.passes, failed: this.stats.failures, skipped: this.stats.pending, failures });
  }
}
