// `npm test`: cheap tests that need only Node.js.
module.exports = {
  ...require("./shared.cjs"),
  spec: ["test/{smoke,architecture}/**/*.test.ts", "{packages/*,bench}/test/**/*.test.{ts,tsx}"],
  ignore: ["**/*.{long,nightly}.test.*"],
};
