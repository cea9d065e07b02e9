// `npm run test:nightly`: every test, at its full size, with a new seed (test/support/profile.ts).
const { randomInt } = require("node:crypto");

process.env.BFT_TEST_PROFILE ||= "nightly";
process.env.BFT_TEST_SEED ||= String(randomInt(2, 100_000));

module.exports = {
  ...require("./shared.cjs").inParallel({ jobsPerProcessor: 1.5 }),
  timeout: 3_600_000,
  spec: ["test/**/*.test.ts", "{packages/*,bench}/test/**/*.test.{ts,tsx}"],
};
