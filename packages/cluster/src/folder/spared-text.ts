import { counted, replicasNamed } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { distinct, groupBy } from "@bft/core";
import type { SparedFiles } from "@bft/replica";

const NAMED_MAX = 40;

/** The name of a file, with a star for each number. */
export function seriesOf(file: string): string {
  return file.replace(/\d+/g, "*");
}

export function filesNamed(files: readonly string[], most: number): string {
  const names = files.slice(0, most).map((file) => JSON.stringify(file));
  return names.join(", ") + (files.length > most ? ` and ${counted(files.length - most, "other file")}` : "");
}

/**
 * If the files are too many, the first of each numbered series stands for the rest, so that no series hides another
 * file.
 */
export function sparedNamed(files: readonly string[]): string {
  const firsts = [...groupBy(files, seriesOf).values()].map(([first]) => first);
  if (files.length <= NAMED_MAX) return filesNamed(files, NAMED_MAX);
  return `${filesNamed(distinct([...firsts, ...files]), Math.min(firsts.length, NAMED_MAX))} (see --json)`;
}

/** What follows `not tested` beside a verdict. */
export function sparedText(files: readonly string[], owners = ""): string {
  const why = `these files were spared, so the verdict says nothing about their syncs (${manualPage("crashes")})`;
  return `power failures in ${sparedNamed(files)}${owners}: ${why}`;
}

/** One text for all replicas, whose files mostly have the same names. */
export function sparedTexts(spared: readonly SparedFiles[] = []): readonly string[] {
  if (spared.length === 0) return [];
  const files = distinct(spared.flatMap((each) => each.files));
  return [sparedText(files, ` of ${replicasNamed(spared)}`)];
}
