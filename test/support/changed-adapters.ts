import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { inProject } from "./project.ts";

const { adapterNames, sourcesIn } = await import(inProject("scripts/lib/adapters.ts"));

export const ADAPTERS: readonly string[] = adapterNames();

/** The newest commit in the changelog's headings. */
export function lastRelease(): string | undefined {
  return /^## .*, commit (\w+)$/m.exec(readFileSync(inProject("CHANGELOG.md"), "utf8"))?.[1];
}

/** A line of prose. A directive such as `//go:build` has no space. */
const COMMENT = "^[[:space:]]*//[/!]? ";

/** Leaves out files in which only comments differ. Null if git doesn't know the commit, as in a shallow clone or a ZIP. */
export function filesChangedSince(commit = "unknown"): readonly string[] | null {
  const git = (...args: string[]) => spawnSync("git", [...args, "--", "adapters"], { cwd: inProject(), encoding: "utf8" });
  const lists = [
    git("diff", "--numstat", `-I${COMMENT}`, "--no-renames", commit),
    git("ls-files", "--others", "--exclude-standard"),
  ];
  return lists.every(({ status }) => status === 0)
    ? lists.flatMap(({ stdout }) => stdout.replace(/^.*\t/gm, "").split("\n"))
    : null;
}

/** An adapter's own tests are no part of the program that is built from it. */
export const isOwnTest = (file: string) => file.endsWith("_test.go") || file.includes("/tests/");

/** An adapter also changes with the shared code to which it links. If the changes are unknown, all adapters count. */
export function adaptersAffectedBy(changed: readonly string[] | null): readonly string[] {
  if (changed === null) return ADAPTERS;
  const code = changed.filter((file) => !file.endsWith(".md"));
  return ADAPTERS.filter((name) => {
    const sources = sourcesIn(inProject("adapters", name)).map(({ source }: { source: string }) => relative(inProject(), source));
    return code.some((file) => file.startsWith(`adapters/${name}/`) || (sources.includes(file) && !isOwnTest(file)));
  });
}
