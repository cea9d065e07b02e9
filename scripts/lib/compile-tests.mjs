// @ts-check
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { filesIn, inRoot, packageNames, root } from "./paths.mjs";
import { UserError } from "./say.mjs";

/** Compiles each file of the tests and benchmarks to build/test, without checking its types. */
export async function compileTests() {
  const { build } = await import("esbuild");
  const folders = ["test", "bench", ...packageNames.map((name) => `packages/${name}/test`)];
  const files = folders.flatMap((folder) => filesIn(inRoot(folder)).map((file) => inRoot(folder, file)));
  const { outputFiles } = await build({
    entryPoints: files.filter((file) => /\/[^./][^/]*(?<!\.d)\.tsx?$/.test(file)),
    outbase: root,
    outdir: inRoot("build", "test"),
    tsconfig: inRoot("tsconfig.test.json"),
    platform: "node",
    target: "node26",
    charset: "utf8",
    sourcemap: true,
    sourcesContent: false,
    logLevel: "error",
    write: false,
  }).catch(() => {
    throw new UserError("the tests do not compile; see the errors above");
  });
  for (const { path: file, contents } of outputFiles) {
    // A run in another terminal might be reading the file.
    if (existsSync(file) && readFileSync(file).equals(contents)) continue;
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, contents);
  }
}
