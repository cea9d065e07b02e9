import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { gzipSync } from "node:zlib";
import type { BuildOptions, Plugin } from "esbuild";
import { bundledAdapters } from "./adapters.ts";
import {
  leanOclif,
  mainApart,
  quickWidths,
  rarelyNeeded,
  rarelyNeededApart,
  steadyThrottle,
  withoutCheckers,
  withoutDebugSwitches,
} from "./bundle-plugins.ts";
import { licensesOf } from "./licenses.ts";
import { bundlePage } from "./page.ts";
import { requireMatches } from "./patching.ts";
import { filesIn, inRoot } from "./paths.ts";
import { declarationsOf, protocolFiles } from "./protocol-files.ts";
import { UserError } from "./say.ts";

const cli = inRoot("packages", "cli");
/** The transcripts that `bft flaws` replays. */
const keptRuns = path.join(cli, "src", "flaws", "runs");

/** The programs of the commands that must start quickly. */
const quick = path.join(cli, "src", "quick");

/**
 * Native add-ons and esbuild find their binaries relative to their own path. The others are optional and never loaded in
 * production.
 */
const external = ["sodium-native", "esbuild", "typescript", "ts-node", "tsx", "react-devtools-core"];

/** The types that users' programs and modules can import, and their sources. */
const types = {
  "client.d.ts": "cli/src/client.ts",
  "lie.d.ts": "lies/src/lie-interface.ts",
  "node.d.ts": "nodes/src/interface.ts",
  "service.d.ts": "modules/src/user-service/interface.ts",
};

/** `bft new node` copies these. */
const nodeFiles = {
  "nodes/cometbft.ts": "nodes/src/systems/cometbft.ts",
  "nodes/etcd.ts": "nodes/src/systems/etcd.ts",
};

/** The renderer for PNG images, and its font, which has the same widths as Helvetica. */
const pngFiles = {
  "png/resvg.wasm": "@resvg/resvg-wasm/index_bg.wasm",
  "png/regular.woff2": "@fontsource/arimo/files/arimo-latin-400-normal.woff2",
  "png/bold.woff2": "@fontsource/arimo/files/arimo-latin-700-normal.woff2",
};

/** CommonJS dependencies call `require`, which an ES module does not have. */
const requireBanner =
  'import { createRequire as bftCreateRequire } from "node:module"; const require = bftCreateRequire(import.meta.url);';

const common: BuildOptions = {
  absWorkingDir: cli,
  outbase: path.join(cli, "src"),
  bundle: true,
  minifySyntax: true,
  minifyWhitespace: true,
  // If an error ends a user's program, Node.js prints the whole line that threw it.
  lineLimit: 120,
  sourcemap: "linked",
  sourcesContent: false,
  platform: "node",
  target: "node26",
  jsx: "automatic",
  legalComments: "none",
  external,
  metafile: true,
  logLevel: "error",
};

const production = {
  "process.env.NODE_ENV": '"production"',
  // The package does not contain cbor-x's native add-on, so do not look for it at each start.
  "process.env.CBOR_NATIVE_ACCELERATION_DISABLED": '"true"',
};

function commandFiles() {
  const dir = path.join(cli, "src", "commands");
  return filesIn(dir)
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => path.join(dir, file));
}

const singleFile: BuildOptions = {
  // With `require` instead, Node.js never has to start its loader for ES modules.
  supported: { "dynamic-import": false },
  outExtension: { ".js": ".cjs" },
  format: "cjs",
  define: { ...production, "import.meta.url": "bftFileUrl" },
  banner: { js: '"use strict"; const bftFileUrl = require("node:url").pathToFileURL(__filename).href;' },
};

/** The program reads a large file through `unpacked`. The package has only its compressed copy (`files` in package.json). */
function compress(file: string) {
  writeFileSync(`${file}.gz`, gzipSync(readFileSync(file)));
}

export async function bundle() {
  await bundleCli();
  await bundlePage();
  compress(path.join(cli, "bundle", "play.html"));
  // The manifest lists every command's flags and help, so `bft --help` does not have to load the commands.
  // It must not depend on how the user who caused this build has typed the program's name.
  delete process.env.BFT_PROGRAM;
  const oclif = await import("@oclif/core");
  const plugin = new oclif.Plugin({
    children: [],
    errorOnManifestCreate: true,
    ignoreManifest: true,
    respectNoCacheDefault: true,
    root: cli,
    type: "core",
  });
  await plugin.load();
  writeFileSync(path.join(cli, "oclif.manifest.json"), `${JSON.stringify(plugin.manifest, null, 2)}\n`);
}

async function bundleOnce(options: BuildOptions) {
  const { build } = await import("esbuild");
  const { metafile } = await build({ ...common, ...options }).catch(() => {
    throw new UserError("could not bundle the command line program; see the errors above");
  });
  const { inputs = {}, outputs = {} } = metafile ?? {};
  const inPackage = (file: string) => path.join(cli, file);
  return { inputs: Object.keys(inputs).map(inPackage), outputs: Object.keys(outputs).map(inPackage) };
}

/**
 * Bundles the command line program, because it starts faster from a few files than from hundreds. A test also calls this.
 * @public
 */
export async function bundleCli(outdir = path.join(cli, "bundle"), plugins: Plugin[] = []) {
  const programs = [
    "main.ts",
    "help.ts",
    "client.ts",
    "supervisor-main.ts",
    "sim-worker.ts",
    "search-worker.ts",
    "mutant-main.ts",
    "slowdown-worker.ts",
    "experiment-worker.ts",
    "chart-worker.ts",
  ].map((file) => path.join(cli, "src", file));
  const asEntry = (file: string) => ({
    in: file,
    out: path.relative(path.join(cli, "src"), file).replace(/\.tsx?$/, ""),
  });
  const watchdog = { in: inRoot("packages", "grader", "src", "watchdog.ts"), out: "watchdog" };
  const instrument = { in: inRoot("packages", "modules", "src", "user-module", "instrument.ts"), out: "instrument" };
  const { certificate, momoa } = rarelyNeeded;
  const made = await Promise.all([
    bundleOnce({
      outdir,
      // Only shared chunks import these two, and the package needs no second copy of them.
      plugins: [
        ...plugins,
        withoutDebugSwitches,
        leanOclif,
        quickWidths,
        steadyThrottle,
        rarelyNeededApart("..", { certificate, momoa }),
      ],
      entryPoints: [...[...programs, ...commandFiles()].map(asEntry), watchdog],
      chunkNames: "chunks/[name]-[hash]",
      splitting: true,
      format: "esm",
      define: production,
      banner: { js: requireBanner },
    }),
    // As a single CommonJS file, a replica needs a quarter less work to start than as ES modules.
    bundleOnce({
      ...singleFile,
      outdir,
      plugins: [...plugins, rarelyNeededApart(".")],
      entryPoints: ["replica-main.ts", "replica.ts"].map((file) => path.join(cli, "src", file)),
    }),
    bundleOnce({
      ...singleFile,
      outdir,
      plugins: [...plugins, withoutDebugSwitches, leanOclif, rarelyNeededApart(".."), withoutCheckers],
      entryPoints: filesIn(quick).map((file) => path.join(quick, file)),
    }),
    bundleOnce({
      outdir,
      entryPoints: [path.join(cli, "src", "start.ts")],
      plugins: [mainApart],
      outExtension: { ".js": ".cjs" },
      format: "cjs",
    }),
    bundleOnce({
      outdir,
      plugins,
      entryPoints: [...Object.entries(rarelyNeeded).map(([out, { from }]) => ({ in: inRoot(from), out })), instrument],
      outExtension: { ".js": ".cjs" },
      format: "cjs",
      define: production,
    }),
  ]);
  requireMatches([withoutDebugSwitches, leanOclif, steadyThrottle]);
  // Without this one character in a regular expression, V8 can keep the text with one byte for each character.
  for (const file of filesIn(path.join(outdir, "quick")).filter((name) => name.endsWith(".cjs"))) {
    const program = path.join(outdir, "quick", file);
    writeFileSync(program, readFileSync(program, "utf8").replaceAll("\u009b", "\\x9b"));
  }
  const modules = createRequire(path.join(cli, "package.json"));
  const copies = [
    ...Object.entries(nodeFiles).map(([name, source]) => ({ name, from: inRoot("packages", source) })),
    { name: "fork-server.py", from: inRoot("packages", "grader", "src", "fork-server.py") },
    ...Object.entries(pngFiles).map(([name, source]) => ({ name, from: modules.resolve(source) })),
    { name: "mutation-viewer.txt", from: modules.resolve("mutation-testing-elements/mutation-test-elements.js") },
    ...filesIn(keptRuns).map((file) => ({ name: `protocols/${file}`, from: path.join(keptRuns, file) })),
  ];
  for (const folder of ["png", "protocols", "nodes"]) mkdirSync(path.join(outdir, folder), { recursive: true });
  for (const { name, from } of copies) copyFileSync(from, path.join(outdir, name));
  const declarations = declarationsOf(Object.values(types));
  const typeFiles = Object.fromEntries(Object.keys(types).map((name, index) => [name, declarations[index] ?? ""]));
  const written = Object.entries({ ...typeFiles, ...protocolFiles(), "adapters.json": bundledAdapters() });
  for (const [name, text] of written) writeFileSync(path.join(outdir, name), text);
  const licenses = path.join(outdir, "licenses.txt");
  writeFileSync(licenses, licensesOf([...made.flatMap(({ inputs }) => inputs), ...copies.map(({ from }) => from)]));
  const kept = new Set([
    licenses,
    ...made.flatMap(({ outputs }) => outputs),
    ...copies.map(({ name }) => path.join(outdir, name)),
    ...written.map(([name]) => path.join(outdir, name)),
  ]);
  for (const file of filesIn(outdir)) if (!kept.has(path.join(outdir, file))) rmSync(path.join(outdir, file));
  for (const name of ["adapters.json", "mutation-viewer.txt", "png/resvg.wasm"]) compress(path.join(outdir, name));
}
