// @ts-check
import { pathToFileURL } from "node:url";
import { inRoot } from "./paths.mjs";

/** Loads a compiled file. Its types are not known here, because the scripts are checked before it exists. @param {string[]} file */
export const load = (...file) => import(pathToFileURL(inRoot("packages", ...file)).href);

/** The path of each page of the manual within `docs`, by its name. @returns {Promise<Readonly<Record<string, string>>>} */
export async function manualPages() {
  return (await load("basics", "dist", "manual.js")).PAGES;
}
