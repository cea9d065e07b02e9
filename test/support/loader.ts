// Mocha loads this file first (.mocharc.cjs). Node.js runs all other TypeScript by itself.
import { readFileSync, statSync } from "node:fs";
import { createRequire, registerHooks } from "node:module";
import { fileURLToPath } from "node:url";

const require = createRequire(import.meta.url);

registerHooks({
  resolve(specifier, context, next) {
    // If the last `stat` of this process saw a socket, Node.js stops following links, and so misses our packages.
    if (specifier.startsWith("@bft/")) statSync(import.meta.dirname);
    return next(specifier, context);
  },

  load(url, context, next) {
    if (!url.endsWith(".tsx")) return next(url, context);
    const sourcefile = fileURLToPath(url);
    const { transformSync }: typeof import("esbuild") = require("esbuild");
    const options = { loader: "tsx", jsx: "automatic", charset: "utf8", sourcemap: "inline", sourcefile } as const;
    return { format: "module", source: transformSync(readFileSync(sourcefile), options).code, shortCircuit: true };
  },
});
