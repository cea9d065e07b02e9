// `npm test`: cheap tests that need only Node.js.
module.exports = {
  ...require("./shared.cjs").inParallel({ jobsPerProcessor: 1.5 }),
  spec: ["test/{smoke,architecture}/**/*.test.ts", "{packages/*,bench}/test/**/*.test.{ts,tsx}"],
  ignore: ["**/*.{long,nightly}.test.*"],
};
