// @ts-check
// Reads the folder `adapters`, whose README describes its layout.
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { inRoot } from "./paths.mjs";

/**
 * @typedef {object} Bug a public bug of an engine, which a later version has fixed
 * @property {string} id
 * @property {string} summary
 * @property {string} source
 * @property {string} before
 * @property {string} after
 * @property {string} shows a regular expression that tells this bug from other findings
 * @property {string[]} [flags]
 *
 * @typedef {object} Engine an `engine.json`, with the name of its folder
 * @property {string} folder
 * @property {string} name
 * @property {"go" | "rust"} language
 * @property {string} package
 * @property {string} version
 * @property {boolean} [noCleanResult] true if a search that finds nothing would mislead (adapters/README.md)
 * @property {Bug[]} bugs
 */

const NO_SOURCE = /^(\..*|engine\.json|versions|target|replica|Thumbs\.db|[dD]esktop\.ini)$/;

/** @public A test calls this. */
export function adapterNames() {
  return readdirSync(inRoot("adapters")).filter((name) => existsSync(inRoot("adapters", name, "build.sh")));
}

/**
 * Follows a link. In a clone without symbolic links, that is a file which contains only the path of its target.
 * @param {string} entry
 */
function targetOf(entry) {
  const text = statSync(entry).isFile() ? readFileSync(entry, "utf8") : "";
  return realpathSync(/^\.\.\/\S+$/.test(text) ? path.join(path.dirname(entry), text) : entry);
}

/**
 * The files from which a folder is built: the name of each in that folder, and its real path, which differs for
 * shared code.
 * @param {string} folder
 * @returns {{ file: string, source: string }[]}
 */
export function sourcesIn(folder) {
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => !NO_SOURCE.test(name)) : [];
  return names.flatMap((name) => {
    const source = targetOf(path.join(folder, name));
    if (!statSync(source).isDirectory()) return [{ file: name, source }];
    return sourcesIn(source).map((inner) => ({ ...inner, file: `${name}/${inner.file}` }));
  });
}

/** @param {string} folder */
export function textsIn(folder) {
  return Object.fromEntries(sourcesIn(folder).map(({ file, source }) => [file, readFileSync(source, "utf8")]));
}

/** @returns {Engine[]} */
export function engines() {
  return adapterNames().flatMap((folder) => {
    const file = inRoot("adapters", folder, "engine.json");
    return existsSync(file) ? [{ folder, ...JSON.parse(readFileSync(file, "utf8")) }] : [];
  });
}

/** What `bft new adapter` copies. It is one file, because a package of npm can't contain links. */
export function bundledAdapters() {
  return JSON.stringify(Object.fromEntries(adapterNames().map((name) => [name, textsIn(inRoot("adapters", name))])));
}
