import path from "node:path";
import { groupBy, listed, truthy } from "@bft/core";
import type { NeverRan } from "@bft/testing/report/never-ran";

/** More ranges than this would hide the other lines. --json has them all. */
const RANGES_MAX = 12;

const ALL_RAN = "no gaps in coverage; but a wrong or missing check shows only in the run that needs it";

export function neverRanText({ messages, lines }: NeverRan): string {
  const places = [...groupBy(lines.slice(0, RANGES_MAX), ({ file }) => file)].map(([file, all]) => {
    const ranges = all.map(({ from, to }) => (from === to ? `${from}` : `${from}-${to}`));
    return `line${all.length > 1 || all[0].to > all[0].from ? "s" : ""} ${ranges.join(", ")} of ${path.basename(file)}`;
  });
  const more = lines.length > RANGES_MAX && `${lines.length - RANGES_MAX} more places, which --json lists`;
  const unsent = messages.length > 0 && `${listed(messages)} ${messages.length > 1 ? "were" : "was"} never sent`;
  return truthy([unsent, ...places, more]).join("; ") || ALL_RAN;
}
