// @ts-check
// Translates the arguments of `npm test` for Mocha. The configurations in test/tiers say which files a tier has.
import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { inRoot, root } from "./paths.mjs";
import { UserError } from "./say.mjs";

/**
 * @typedef {object} Selection
 * @property {"quick" | "long" | "nightly"} tier
 * @property {"tier" | "folders" | "files"} extent Named files run whichever tier they belong to.
 * @property {readonly string[]} mochaArgs
 */

const OWN_FLAGS = ["--long", "--nightly", "--verbose", "--"];

/** The values of these options of Mocha can look like a file or a folder. */
const HAS_VALUE = /^(?:-[fgrR]|--(?:f?grep|ignore|require|reporter))$/;

/**
 * In the folder of a package, paths are relative to that folder, and the default is the package's tests.
 * @param {readonly string[]} args `--long` or `--nightly`, `--verbose`, files, folders and Mocha's options
 * @returns {Selection}
 */
export function select(args) {
  /** @type {(arg: string, index: number) => boolean} */
  const isPlace = (arg, index) =>
    !/^-|=/.test(arg) && !HAS_VALUE.test(args[index - 1] ?? "") && (/\/|\.tsx?$/.test(arg) || existsSync(located(arg)));
  const places = (args.some(isPlace) ? args.filter(isPlace) : ["."]).map(placeOf).filter((place) => place !== "");
  const options = args.filter((arg, index) => !isPlace(arg, index) && !OWN_FLAGS.includes(arg));
  const tier = /** @type {const} */ (["nightly", "long"]).find((name) => args.includes(`--${name}`)) ?? "quick";
  const extent = extentOf(places);
  const isFiltered = args.some((arg) => /^(?:-[fg]|--f?grep)(?:=|$)/.test(arg));
  const showsTitles = extent === "files" || isFiltered || args.includes("--verbose");
  // In parallel, each file without a match would count as a failure (mochajs/mocha#4969). Our reporter judges the total.
  if (isFiltered) options.unshift("--no-fail-zero");
  // With one job, Mocha's parallel mode would load the files synchronously, which fails at a top-level `await`.
  if (/(?:^| )(?:-j|--jobs)[ =]?[01](?: |$)/.test(args.join(" "))) options.push("--no-parallel");
  const reporter = ["--reporter", inRoot("scripts", "lib", "reporter.mjs"), ...(showsTitles ? ["--reporter-option=titles"] : [])];
  return { tier, extent, mochaArgs: [...filesFor(tier, extent, places), ...reporter, ...options] };
}

/**
 * @param {Selection["tier"]} tier
 * @param {Selection["extent"]} extent
 * @param {readonly string[]} places
 */
function filesFor(tier, extent, places) {
  const config = ["--config", `test/tiers/${tier}.cjs`];
  if (extent === "tier") return config;
  // Mocha would add the places to the tier's files. So it ignores all files that are elsewhere.
  const within = [...config, "--ignore", `!{${places.flatMap((place) => [place, `${place}/**`]).join(",")}}`];
  if (extent === "folders") return within;
  return tier === "nightly" ? [...within, "--no-parallel"] : places;
}

/** @param {readonly string[]} places */
function extentOf(places) {
  if (places.length === 0) return "tier";
  const files = places.filter((place) => statSync(inRoot(place)).isFile());
  if (files.length === 0) return "folders";
  if (files.length === places.length) return "files";
  throw new UserError("name either files or folders, because a file always runs, but a folder runs only one tier of its tests");
}

/** Returns a path from the root. @param {string} typed */
function placeOf(typed) {
  if (!existsSync(located(typed))) throw new UserError(`${typed} does not exist; name a folder such as packages/core, or a file`);
  return path.relative(root, path.resolve(located(typed)));
}

/**
 * npm runs its scripts in the folder of package.json, but people name files from the folder in which they type.
 * @param {string} typed
 */
function located(typed) {
  return existsSync(typed) ? typed : path.resolve(process.env.INIT_CWD ?? ".", typed);
}
