// @ts-check
// Judges searches, and writes the table of docs/results.md#real-engines.
import { readFileSync, realpathSync } from "node:fs";
import path from "node:path";
import { sourcesIn } from "../../scripts/lib/adapters.ts";
import { inRoot } from "../../scripts/lib/paths.ts";

/**
 * @typedef {object} Search how one search has ended
 * @property {number} seconds of processor time
 * @property {number} heights
 * @property {string | null} finding the violation, and the replay of its run
 * @property {keyof typeof AFTER_FIX | null} afterFix the outcome of the finding's transcript in the fixed version
 *
 * @typedef {object} BugResult a search is null if it was not asked for
 * @property {import("../../scripts/lib/adapters.ts").Bug} bug
 * @property {Search | null} before
 * @property {Search | null} after
 *
 * @typedef {object} EngineResult
 * @property {import("../../scripts/lib/adapters.ts").Engine} engine
 * @property {Search | null} pinned
 * @property {BugResult[]} bugs
 */

const AFTER_FIX = {
  passed: "passes the bug's transcript",
  stale: "the bug's transcript no longer applies",
  failed: "**fails** the transcript too",
};

/**
 * @param {Search | null} search
 * @param {string | null} shows what the search must find, or null if it must find nothing
 * @param {{ noCleanResult?: boolean }} engine
 */
export function verdictOf(search, shows, { noCleanResult } = {}) {
  if (search === null) return { text: "not searched", isExpected: true };
  const time = `${Math.ceil(search.seconds)} s`;
  const nothing = noCleanResult ? "no clean result" : `nothing in ${time}`;
  if (search.finding === null) return { text: shows === null ? nothing : `**missed** in ${time}`, isExpected: shows === null };
  if (shows === null) return { text: `**a finding** after ${time}`, isExpected: false };
  const isExpected = new RegExp(shows, "s").test(search.finding) && search.afterFix !== "failed";
  return { text: isExpected ? `found in ${time}` : `**another finding** after ${time}`, isExpected };
}

/**
 * @param {import("../../scripts/lib/adapters.ts").Engine} engine
 * @param {BugResult} result
 */
function fixedText({ noCleanResult }, { bug, before, after }) {
  const isOtherBug = before?.afterFix !== "failed" && !verdictOf(before, bug.shows).isExpected;
  const replayed = before?.afterFix && !isOtherBug ? AFTER_FIX[before.afterFix] : "no transcript of the bug";
  return noCleanResult ? replayed : `${replayed}; ${verdictOf(after, null).text}`;
}

/**
 * Counts the lines of an adapter with its lies and comments, without the shared code.
 * @param {string} name
 */
function linesOf(name) {
  const folder = realpathSync(inRoot("adapters", name));
  return sourcesIn(folder)
    .filter(({ file, source }) => /\.(go|rs)$/.test(file) && source === path.join(folder, file))
    .reduce((sum, { source }) => sum + readFileSync(source, "utf8").split("\n").length - 1, 0);
}

/** @param {(string | number)[][]} rows */
function markdown([head = [], ...rows]) {
  return [`| ${head.join(" | ")} |`, `|${"---|".repeat(head.length)}`, ...rows.map((row) => `| ${row.join(" | ")} |`)].join("\n");
}

/** @param {readonly EngineResult[]} results */
export function tableOf(results) {
  const rows = results.flatMap(({ engine, pinned, bugs }) => {
    const speed = pinned === null ? "" : Math.round(pinned.heights / pinned.seconds);
    const name = `**${engine.name}** ([not tested](../adapters/${engine.folder}/README.md#not-tested))`;
    return [
      [name, linesOf(engine.folder), speed, "", `${engine.version}: ${verdictOf(pinned, null, engine).text}`],
      ...bugs.map(({ bug, before, after }) => [
        `[${bug.id}](${bug.source}): ${bug.summary}${bug.flags ? ` (\`${bug.flags.join(" ")}\`)` : ""}`,
        "",
        "",
        `${bug.before}: ${verdictOf(before, bug.shows).text}`,
        `${bug.after}: ${fixedText(engine, { bug, before, after })}`,
      ]),
    ];
  });
  return markdown([["engine, and its bugs", "lines", "heights per second", "version with the bug", "fixed version"], ...rows]);
}
