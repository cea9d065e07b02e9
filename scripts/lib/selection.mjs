// @ts-check
// Chooses the tests of a run. `npm test` and `npm run test:long` divide all tests between them, by a mark in their titles.
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { filesIn, inRoot, packageNames, root } from "./paths.mjs";
import { UserError } from "./say.mjs";

/** In the title of a test, or of a group of tests. */
const LONG = "@long";

/**
 * @typedef {object} Selection
 * @property {"quick" | "long" | "named" | "matching"} kind Named files, and titles that match `--grep`, run whether they are long or not.
 * @property {readonly string[]} files in the order in which they start
 * @property {readonly string[]} options for Mocha
 * @property {boolean} isWhole false if files or folders were named
 * @property {boolean} showsTitles false if only the progress and the failures are printed
 */

/** Folders of quick tests, which start in this order, so that most mistakes show in the first seconds. All others follow. */
const QUICKEST = [
  "packages/core/",
  "packages/net/",
  "test/architecture/",
  "packages/grader/",
  "packages/play/",
  "packages/observe/",
  "packages/lies/",
  "packages/sim/",
  "packages/counterexamples/",
  "packages/search/",
];

/** Of the long tests, the longest start first, so that all processes are busy until the end. */
const LONGEST =
  /(?:first-commands|mutants|solution|hunt|nodes\/cometbft|e2e\/(?:grade|hosts.*|own-protocol|play|scenario|upgrade)|experiment\/run)\.test/;

const GREP = /^(?:-[fg]|--f?grep)$/;

const isTest = (/** @type {string} */ file) => /\.test\.tsx?$/.test(file);

function allFiles() {
  const folders = [...packageNames.map((name) => `packages/${name}/test`), "test"];
  return folders.flatMap((folder) => filesIn(inRoot(folder)).map((file) => `${folder}/${file}`)).filter(isTest);
}

/**
 * In the folder of a package, paths are relative to that folder, and the default is the package's tests.
 * @param {readonly string[]} args `--long`, `--verbose`, files, folders and Mocha's options
 * @returns {Selection}
 */
export function select(args) {
  // Mocha's options and their values are no places, and neither is a compiled file.
  const isPlace = (/** @type {string} */ arg, /** @type {number} */ index) =>
    !/^-|=|\.m?js$/.test(arg) && !GREP.test(args[index - 1] ?? "") && (arg.includes("/") || existsSync(located(arg)));
  const named = args.some(isPlace) ? args.filter(isPlace).map(located) : ["."];
  const places = named.map((arg) => path.relative(root, path.resolve(arg))).filter((place) => place !== "");
  const options = args.filter((arg, index) => !isPlace(arg, index) && !["--long", "--verbose", "--"].includes(arg));
  if (options.some((option) => /^(?:-R|--reporter)(?:=|$)/.test(option)))
    throw new UserError(
      "npm test needs its own reporter; add --verbose for all titles, or run: npx mocha --reporter <name> <file>",
    );
  const showsTitles = args.includes("--verbose");
  const isWhole = places.length === 0;
  const files = isWhole ? allFiles() : [...new Set(places.flatMap(filesAt))];
  if (!isWhole && places.every(isTest)) return { kind: "named", files, options, isWhole, showsTitles: true };
  if (options.some((option) => GREP.test(option.replace(/=.*/, ""))))
    return { kind: "matching", files, options, isWhole, showsTitles: true };
  if (args.includes("--long")) {
    const longestFirst = files.toSorted((a, b) => Number(LONGEST.test(b)) - Number(LONGEST.test(a)));
    return { kind: "long", files: longestFirst, options: [...options, "--fgrep", LONG], isWhole, showsTitles };
  }
  const quickestFirst = files.toSorted((a, b) => rankOf(a) - rankOf(b));
  return { kind: "quick", files: quickestFirst, options: [...options, "--fgrep", LONG, "--invert"], isWhole, showsTitles };
}

/**
 * npm runs its scripts in the folder of package.json, but people name files from the folder in which they type.
 * @param {string} typed
 */
function located(typed) {
  return existsSync(typed) ? typed : path.resolve(process.env.INIT_CWD ?? ".", typed);
}

/** @param {string} place a file or a folder */
function filesAt(place) {
  const files = allFiles().filter((file) => file === place || file.startsWith(`${place}/`));
  if (files.length === 0) throw new UserError(`there are no tests in ${place}; name a folder such as packages/core, or a file`);
  return files;
}

/** @param {string} file */
function rankOf(file) {
  const rank = QUICKEST.findIndex((folder) => file.startsWith(folder));
  return rank < 0 ? QUICKEST.length : rank;
}

/** @param {string} file */
export function hasLongTests(file) {
  return readFileSync(inRoot(file), "utf8").includes(LONG);
}
