// Reads the folder `adapters`, whose README describes its layout.
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { inRoot } from "./paths.ts";

/** A public bug of an engine, which a later version has fixed. */
export interface Bug {
  readonly id: string;
  readonly summary: string;
  readonly source: string;
  readonly before: string;
  readonly after: string;
  /** A regular expression that tells this bug from other findings. */
  readonly shows: string;
  readonly flags?: string[];
}

/** An `engine.json`, with the name of its folder. */
export interface Engine {
  readonly folder: string;
  readonly name: string;
  readonly language: "go" | "rust";
  readonly package: string;
  readonly version: string;
  /** True if a search that finds nothing would mislead (adapters/README.md). */
  readonly noCleanResult?: boolean;
  readonly bugs: Bug[];
}

const NO_SOURCE = /^(\..*|engine\.json|versions|target|replica|Thumbs\.db|[dD]esktop\.ini)$/;

/** @public A test calls this. */
export function adapterNames() {
  return readdirSync(inRoot("adapters")).filter((name) => existsSync(inRoot("adapters", name, "build.sh")));
}

/** Follows a link. In a clone without symbolic links, that is a file which contains only the path of its target. */
function targetOf(entry: string) {
  const text = statSync(entry).isFile() ? readFileSync(entry, "utf8") : "";
  return realpathSync(/^\.\.\/\S+$/.test(text) ? path.join(path.dirname(entry), text) : entry);
}

/**
 * The files from which a folder is built: the name of each in that folder, and its real path, which differs for
 * shared code.
 */
export function sourcesIn(folder: string): { file: string; source: string }[] {
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => !NO_SOURCE.test(name)) : [];
  return names.flatMap((name) => {
    const source = targetOf(path.join(folder, name));
    if (!statSync(source).isDirectory()) return [{ file: name, source }];
    return sourcesIn(source).map((inner) => ({ ...inner, file: `${name}/${inner.file}` }));
  });
}

export function textsIn(folder: string) {
  return Object.fromEntries(sourcesIn(folder).map(({ file, source }) => [file, readFileSync(source, "utf8")]));
}

export function engines(): Engine[] {
  return adapterNames().flatMap((folder) => {
    const file = inRoot("adapters", folder, "engine.json");
    return existsSync(file) ? [{ folder, ...JSON.parse(readFileSync(file, "utf8")) }] : [];
  });
}

/** What `bft new adapter` copies. It is one file, because a package of npm can't contain links. */
export function bundledAdapters() {
  return JSON.stringify(Object.fromEntries(adapterNames().map((name) => [name, textsIn(inRoot("adapters", name))])));
}
