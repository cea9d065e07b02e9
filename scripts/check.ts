import { readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { wrongAddresses } from "./address.ts";
import { build } from "./build.ts";
import type { Outcome } from "./lib/child.ts";
import { runTool } from "./lib/child.ts";
import { wrongImports } from "./lib/layers.ts";
import { filesIn, inRoot, packageNames } from "./lib/paths.ts";
import { runMain, say } from "./lib/say.ts";

const COMMENT_WIDTH = 120;

const PROJECTS = ["packages/core", "tsconfig.page.json", "tsconfig.node.json", "scripts"];
/** Each additional type checker of a project repeats some of the work, and only helps if a processor would be idle. */
const CHECKERS = Math.ceil(availableParallelism() / 4);

/** People also try bft in the root of a clone, and their own files must not fail its checks. */
const LINTED = readdirSync(inRoot()).filter((name) =>
  /^(?:adapters|bench|docs|packages|scripts|site|test|\.mocharc\.cjs|(?:biome|knip|package|tsconfig.*)\.json)$/.test(name),
);

const isWideComment = (line: string) => line.length > COMMENT_WIDTH && /^ *(?:\/\/|\/?\*+) (?!biome-)/.test(line);

/** The formatter doesn't wrap comments. */
function checkComments() {
  const folders = packageNames.map((name) => `packages/${name}/src`);
  const files = folders.flatMap((folder) => filesIn(inRoot(folder)).map((file) => path.join(folder, file)));
  const output = files
    .filter((file) => /\.tsx?$/.test(file))
    .flatMap((file) =>
      readFileSync(inRoot(file), "utf8")
        .split("\n")
        .flatMap((line, index) =>
          isWideComment(line) ? `${file}:${index + 1}: wrap this comment at ${COMMENT_WIDTH} columns: ${line.trim()}` : [],
        ),
    );
  return { code: output.length === 0 ? 0 : 1, output: output.join("\n") };
}

const checks: Record<string, () => Promise<Outcome>> = {
  "lint and format": () =>
    runTool("@biomejs/biome/bin/biome", ["check", "--error-on-warnings", "--diagnostic-level=warn", ...LINTED], {
      capture: true,
    }),
  // The cache keeps what Knip has read in files that have not changed.
  "unused code": () => runTool("knip/bin/knip.js", ["--no-progress", "--no-config-hints", "--cache"], { capture: true }),
  types: () => runTool("typescript/bin/tsc", ["-b", "--checkers", String(CHECKERS), ...PROJECTS], { capture: true }),
  "the width of comments": async () => checkComments(),
  "the order of folders": async () => {
    const wrong = [
      "core",
      "modules",
      "replica",
      "nodes",
      "observe",
      "sim",
      "counterexamples",
      "search",
      "cluster",
      "testing",
      "cli",
    ].flatMap(wrongImports);
    return { code: wrong.length, output: wrong.join("\n") };
  },
  "the address of the repository": async () => {
    const wrong = wrongAddresses().map(({ file }) => `${file} has another address than package.json`);
    return { code: wrong.length, output: wrong.join("\n") };
  },
};

/** @returns how many checks failed */
export async function runChecks(): Promise<number> {
  say(`checking: ${Object.keys(checks).join(", ")} ...`);
  const failed = await Promise.all(
    Object.entries(checks).map(async ([name, check]) => {
      const { code, output } = await check();
      if (code !== 0) say(`${output}\ncheck failed: ${name}`);
      return code !== 0;
    }),
  );
  return failed.filter(Boolean).length;
}

if (import.meta.main)
  await runMain(async () => {
    await build();
    const failed = await runChecks();
    if (failed > 0) say("`npm run format` fixes the format and simple lint problems");
    return failed === 0 ? 0 : 1;
  });
