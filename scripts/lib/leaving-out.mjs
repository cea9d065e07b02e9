// @ts-check
import path from "node:path";
import { inRoot } from "./paths.mjs";

/**
 * Keeps the page of `bft play` small, by replacing modules that a script of it never needs.
 * @param {Record<string, string>} texts by the paths of those modules within packages/
 * @returns {import("esbuild").Plugin}
 */
export function leavingOut(texts) {
  return {
    name: "leaving-out",
    setup({ onLoad }) {
      onLoad({ filter: /dist.*\.js$/ }, (file) => {
        const contents = texts[path.relative(inRoot("packages"), file.path).replaceAll(path.sep, "/")];
        return contents === undefined ? undefined : { contents };
      });
    },
  };
}
