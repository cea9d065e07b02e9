// Mocha also finds this file from a package's folder, so the paths are absolute.
module.exports = {
  timeout: 600_000,
  slow: 200,
  extension: ["test.ts", "test.tsx", "test.js"],
  require: [require.resolve("./scripts/lib/fixed-seed.mjs"), require.resolve("./scripts/lib/compile-first.mjs")],
};
