import { fileURLToPath } from "node:url";

/** The tests of this package run it from `dist`. Everywhere else it runs from `chunks`, inside the bundle of `bft`. */
const BUNDLE = import.meta.url.endsWith("/dist/base/bundled.js") ? "../../../cli/bundle" : "../../bundle";

/** The path of a file that the build has put into the bundle, such as the program of a worker thread. */
export function bundled(name: string): string {
  return fileURLToPath(new URL(`${BUNDLE}/${name}`, import.meta.url));
}
