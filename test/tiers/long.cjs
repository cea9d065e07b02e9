// `npm run test:long`: the rest of CI. The folders with the longest files come first, so that no worker is idle at the end.
module.exports = {
  ...require("./shared.cjs").inParallel({ jobsPerProcessor: 2 }),
  spec: [
    "test/regression/**/*.test.ts",
    "test/architecture/**/*.long.test.ts",
    "test/{e2e,campaigns}/**/*.test.ts",
    "{packages/*,bench}/test/**/*.long.test.{ts,tsx}",
  ],
  ignore: ["**/*.nightly.test.*"],
};
