// @ts-check
import { readFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { wrongAddresses } from "./address.mjs";
import { build } from "./build.mjs";
import { runTool } from "./lib/child.mjs";
import { filesIn, inRoot, packageNames } from "./lib/paths.mjs";
import { runMain, say } from "./lib/say.mjs";

/** Recurring mistakes in the project's English. */
const mistakes = [
  { found: /\bcan not\b/, write: "cannot" },
  { found: /\balso when\b/, write: "even when, or even if" },
  { found: /\bone a line\b/, write: "one per line" },
  { found: /\b(?:replicas?|backups?|primary|leaders?|followers?) who\b/, write: "that, because a replica is a thing" },
];

const folders = ["bench", "docs", "test", ...packageNames.flatMap((name) => [`packages/${name}/src`, `packages/${name}/test`])];

/**
 * @param {readonly string[]} files
 * @param {(line: string) => string | undefined} problemIn
 */
function checkLines(files, problemIn) {
  const output = files.flatMap((file) =>
    readFileSync(inRoot(file), "utf8")
      .split("\n")
      .flatMap((line, index) => {
        const problem = problemIn(line);
        return problem === undefined ? [] : [`${file}:${index + 1}: ${problem}: ${line.trim()}`];
      }),
  );
  return { code: output.length === 0 ? 0 : 1, output: output.join("\n") };
}

/** @param {string} folder */
const pathsIn = (folder) => filesIn(inRoot(folder)).map((file) => path.join(folder, file));

function checkEnglish() {
  // Files from earlier releases stay as they were.
  const files = [...folders.flatMap(pathsIn), "README.md"].filter((file) => !file.startsWith(path.join("test", "releases")));
  return checkLines(files, (line) => {
    // The gateway repeats the errors of Redis word for word.
    const mistake = line.includes('"ERR ') ? undefined : mistakes.find(({ found }) => found.test(line));
    return mistake && `write ${mistake.write}`;
  });
}

const COMMENT_WIDTH = 120;

/** The formatter doesn't wrap comments. */
function checkComments() {
  const files = packageNames.flatMap((name) => pathsIn(`packages/${name}/src`)).filter((file) => /\.tsx?$/.test(file));
  return checkLines(files, (line) => {
    const isComment = /^ *(?:\/\/|\/?\*+) (?!biome-)/.test(line);
    return isComment && line.length > COMMENT_WIDTH ? `wrap this comment at ${COMMENT_WIDTH} columns` : undefined;
  });
}

/** @type {Record<string, () => Promise<import("./lib/child.mjs").Outcome>>} */
const checks = {
  "lint and format": () =>
    runTool("@biomejs/biome/bin/biome", ["check", "--error-on-warnings", "--diagnostic-level=warn"], { capture: true }),
  // The cache keeps what Knip has read in files that have not changed.
  "unused code": () => runTool("knip/bin/knip.js", ["--no-progress", "--no-config-hints", "--cache"], { capture: true }),
  english: async () => checkEnglish(),
  "the width of comments": async () => checkComments(),
  "the address of the repository": async () => {
    const wrong = wrongAddresses().map(({ file }) => `${file} has another address than package.json`);
    return { code: wrong.length, output: wrong.join("\n") };
  },
};

/** @returns {Promise<number>} how many checks failed */
export async function runChecks() {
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

if (fileURLToPath(import.meta.url) === process.argv[1])
  await runMain(async () => {
    await build();
    const failed = await runChecks();
    if (failed > 0) say("`npm run format` fixes the format and simple lint problems");
    return failed === 0 ? 0 : 1;
  });
