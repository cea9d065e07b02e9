const { availableParallelism } = require("node:os");

/** test/support/hooks.ts has a range of ports for this many workers. */
const JOBS_MAX = 8;

/** Tests of real clusters often wait for a timer or for another process, so each processor needs more than one job. */
exports.inParallel = ({ jobsPerProcessor }) => ({
  ...require("../../.mocharc.cjs"),
  parallel: true,
  jobs: Math.min(JOBS_MAX, Math.ceil(jobsPerProcessor * availableParallelism())),
});
