// Translates the arguments of `npm test` for Mocha. The configurations in test/tiers say which files a tier has.
import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { inRoot, root } from "./paths.ts";
import { UserError } from "./say.ts";

interface Selection {
  readonly tier: "quick" | "long" | "nightly";
  /** Named files run whichever tier they belong to. */
  readonly extent: "tier" | "folders" | "files";
  readonly mochaArgs: readonly string[];
}

const OWN_FLAGS = ["--long", "--nightly", "--verbose", "--"];

/** The values of these options of Mocha can look like a file or a folder. */
const HAS_VALUE = /^(?:-[fgrR]|--(?:f?grep|ignore|require|reporter))$/;

/**
 * In the folder of a package, paths are relative to that folder, and the default is the package's tests.
 * @param args `--long` or `--nightly`, `--verbose`, files, folders and Mocha's options
 */
export function select(args: readonly string[]): Selection {
  const isPlace = (arg: string, index: number) =>
    !/^-|=/.test(arg) && !HAS_VALUE.test(args[index - 1] ?? "") && (/\/|\.tsx?$/.test(arg) || existsSync(located(arg)));
  const places = (args.some(isPlace) ? args.filter(isPlace) : ["."]).map(placeOf).filter((place) => place !== "");
  const options = args.filter((arg, index) => !isPlace(arg, index) && !OWN_FLAGS.includes(arg));
  const tier = (["nightly", "long"] as const).find((name) => args.includes(`--${name}`)) ?? "quick";
  const extent = extentOf(places);
  const isFiltered = args.some((arg) => /^(?:-[fg]|--f?grep)(?:=|$)/.test(arg));
  const showsTitles = extent === "files" || isFiltered || args.includes("--verbose");
  // In parallel, each file without a match would count as a failure (mochajs/mocha#4969). Our reporter judges the total.
  if (isFiltered) options.unshift("--no-fail-zero");
  // With one job, Mocha's parallel mode would load the files synchronously, which fails at a top-level `await`.
  if (/(?:^| )(?:-j|--jobs)[ =]?[01](?: |$)/.test(args.join(" "))) options.push("--no-parallel");
  const reporter = ["--reporter", inRoot("scripts", "lib", "reporter.ts"), ...(showsTitles ? ["--reporter-option=titles"] : [])];
  return { tier, extent, mochaArgs: [...filesFor(tier, extent, places), ...reporter, ...options] };
}

function filesFor(tier: Selection["tier"], extent: Selection["extent"], places: readonly string[]) {
  const config = ["--config", `test/tiers/${tier}.cjs`];
  if (extent === "tier") return config;
  // Mocha would add the places to the tier's files. So it ignores all files that are elsewhere.
  const within = [...config, "--ignore", `!{${places.flatMap((place) => [place, `${place}/**`]).join(",")}}`];
  if (extent === "folders") return within;
  return tier === "nightly" ? [...within, "--no-parallel"] : places;
}

function extentOf(places: readonly string[]) {
  if (places.length === 0) return "tier";
  const files = places.filter((place) => statSync(inRoot(place)).isFile());
  if (files.length === 0) return "folders";
  if (files.length === places.length) return "files";
  throw new UserError("name either files or folders, because a file always runs, but a folder runs only one tier of its tests");
}

/** Returns a path from the root. */
function placeOf(typed: string) {
  if (!existsSync(located(typed))) throw new UserError(`${typed} does not exist; name a folder such as packages/core, or a file`);
  return path.relative(root, path.resolve(located(typed)));
}

/** Npm runs its scripts in the folder of package.json, but people name files from the folder in which they type. */
function located(typed: string) {
  return existsSync(typed) ? typed : path.resolve(process.env.INIT_CWD ?? ".", typed);
}
