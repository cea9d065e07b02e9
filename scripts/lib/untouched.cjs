// @ts-check
// The quick check before each start of bft in a clone. It only asks the system when each source was last changed,
// and neither lists folders nor hashes. A new or deleted file shows as a change of its folder. If anything differs,
// sources.ts decides.
const { readFileSync, statSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");

const root = join(__dirname, "..", "..");
const LIST = join(root, "packages", "cli", "bundle", "times-of-sources.json");

/** @typedef {readonly (readonly [name: string, changedMs: number | null])[]} Times */

/**
 * A program can set the time of a modification, but not `ctime`.
 * @param {string} name relative to the root
 */
function changedAt(name) {
  return statSync(`${root}/${name}`, { throwIfNoEntry: false })?.ctimeMs ?? null;
}

/**
 * @param {readonly string[]} names
 * @returns {Times}
 */
exports.timesOf = (names) => names.map((name) => [name, changedAt(name)]);

/** @param {Times} times */
exports.saveTimes = (times) => writeFileSync(LIST, JSON.stringify(times));

exports.isProgramUntouched = () => {
  try {
    /** @type {Times} */
    const times = JSON.parse(readFileSync(LIST, "utf8"));
    return times.every(([name, changedMs]) => changedAt(name) === changedMs);
  } catch {
    return false;
  }
};
