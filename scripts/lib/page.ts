import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import type { Plugin } from "esbuild";
import { bundleEngine } from "./board-engine.ts";
import { licensesOf } from "./licenses.ts";
import { inRoot } from "./paths.ts";

const play = inRoot("packages", "play");
const fromPlay = createRequire(path.join(play, "package.json"));

function hashSource(text: string) {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}

/** Keeps all characters of the font, but only the weights that style.css declares, and no fractions or alternative signs. */
function smallerFont(file: string): Promise<Buffer> {
  const characters = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code));
  return fromPlay("subset-font")(readFileSync(file), characters.join(""), {
    targetFormat: "woff2",
    variationAxes: { wght: { min: 400, max: 700 } },
    // Kerning, composed letters, and digits of equal width. Browsers can place a separate accent without the font's help.
    keepFeatures: ["kern", "ccmp", "locl", "tnum"],
  });
}

function minified(script: string): string {
  const options = { module: true, compress: { target: "es2022" } };
  const { code, errors } = fromPlay("oxc-minify").minifySync("page.js", script, options);
  if (errors.length > 0) throw new Error(`the page cannot be minified: ${errors[0].message}`);
  return code;
}

/** The board's script takes these modules from the page's script, which offers them in board/loader.ts. */
const SHARED = /^preact(\/.*)?$|\/screen\.tsx$/;

const borrowing: Plugin = {
  name: "borrowing",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: SHARED }, (module) => ({ path: path.basename(module.path, ".tsx"), namespace: "shared" }));
    onLoad({ filter: /./, namespace: "shared" }, (module) => ({ contents: `module.exports = bftPage["${module.path}"];` }));
  },
};

async function scriptOf(entry: string, plugins: Plugin[] = []) {
  const { build } = await import("esbuild");
  const { metafile, outputFiles } = await build({
    entryPoints: [path.join(play, "src", entry)],
    bundle: true,
    write: false,
    metafile: true,
    absWorkingDir: play,
    format: "esm",
    target: "es2022",
    jsx: "automatic",
    jsxImportSource: "preact",
    legalComments: "none",
    plugins,
  });
  const files = Object.keys(metafile.inputs).filter((file) => !file.startsWith("shared:"));
  return { script: minified(outputFiles[0]?.text ?? ""), files: files.map((file) => path.join(play, file)) };
}

/**
 * Browsers from before 2024 understand neither nested rules nor `light-dark()`. In place of that function, style.css
 * sets one of two variables to nothing, and leaves the other one unset, so that only its fallback remains.
 */
async function styleOf(files: string[]) {
  const { transform } = await import("esbuild");
  const css = files.map((file) => readFileSync(path.join(play, "src", file), "utf8")).join("\n");
  const lowered = css.replace(/light-dark\((#\w+), (#\w+)\)/g, "var(--unless-light, $1) var(--unless-dark, $2)");
  const { code } = await transform(lowered, { loader: "css", minify: true, target: ["chrome100", "firefox100", "safari15"] });
  return code.trim();
}

/**
 * Builds the page of `bft play` as a single file. Its security policy allows only its own scripts and style, and no
 * requests. It contains the same modules that the tests run, and none is replaced to make the file smaller.
 * The whole board is data in one element, which a page that only shows something leaves out.
 */
export async function bundlePage() {
  const [main, board, engine] = await Promise.all([
    scriptOf("main.tsx"),
    scriptOf("board/main.tsx", [borrowing]),
    bundleEngine(),
  ]);
  const script = main.script.replace(/<(\/script)/gi, "<\\$1");
  const font = fromPlay.resolve("@fontsource-variable/inter/files/inter-latin-wght-normal.woff2");
  const fontAddress = `data:font/woff2;base64,${(await smallerFont(font)).toString("base64")}`;
  const style = (await styleOf(["style.css", "rounds.css"])).replace("INTER", fontAddress);
  const parts = {
    script: `(() => { "use strict"; ${board.script} })();`,
    style: await styleOf(["view/board/page.css", "view/board/table.css"]),
    worker: minified(engine.script),
  };
  // Escape `<`, so that the board cannot close its element.
  const engineText = JSON.stringify(parts).replaceAll("<", "\\u003c");
  const licenses = licensesOf([...main.files, ...board.files, ...engine.files, font]).replaceAll("--", "- -");
  const policy = `default-src 'none'; script-src ${hashSource(script)} ${hashSource(parts.script)}; style-src ${hashSource(style)}; font-src data:; worker-src blob:; base-uri 'none'; form-action 'none'`;
  writeFileSync(
    inRoot("packages", "cli", "bundle", "play.html"),
    `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>bft play: can you make them disagree?</title>
<style>${style}</style>
</head>
<body>
<script type="application/json" id="engine">${engineText}</script>
<div id="app"></div>
<script type="module">${script}</script>
</body>
</html>
<!-- This page contains:

${licenses}-->
`,
  );
}
