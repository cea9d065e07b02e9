const { availableParallelism } = require("node:os");

/** Tests of real clusters often wait for a timer or for another process, so each processor needs more than one job. */
const JOBS_PER_PROCESSOR = 1.5;

/** test/support/hooks.ts has a range of ports for this many workers. */
const JOBS_MAX = 8;

module.exports = {
  ...require("../../.mocharc.cjs"),
  parallel: true,
  jobs: Math.min(JOBS_MAX, Math.ceil(JOBS_PER_PROCESSOR * availableParallelism())),
};
