// What all runs of Mocha share. The configurations in test/tiers add the files of each tier.
const path = require("node:path");

/**
 * Makes V8 optimize functions much later than usual, because most tests call each function only a few times. The simulator's
 * tests then need a third less CPU time. Forked processes inherit these options.
 */
const lateOptimization = ["invocation-count-for-maglev=2000", "invocation-count-for-turbofan=12000"];

const isCi = Boolean(process.env.CI);

module.exports = {
  timeout: 600_000,
  slow: 200,
  extension: ["test.ts", "test.tsx", "test.js"],
  "node-option": ["enable-source-maps", ...lateOptimization],
  // A failed test can leave a socket or a process open, which would keep Mocha running.
  exit: true,
  "fail-zero": true,
  "forbid-only": isCi,
  // Some tests need Linux, root, or another program. CI as root on Linux must have all of that.
  "forbid-pending": isCi && process.platform === "linux" && process.getuid() === 0,
  // Mocha also finds this file from a package's folder, so the paths are absolute.
  require: ["test/support/loader.ts", "test/support/hooks.ts"].map((file) => path.join(__dirname, file)),
};
