import { isDeepStrictEqual } from "node:util";
import { whyUnwritable } from "@bft/basics/cli-error";
import { replicasNamed } from "@bft/basics/format";
import { groupBy } from "@bft/core";
import { type KeptVerdict, keepVerdicts, keptVerdicts, type Lineage } from "@bft/replica";
import { reviewedFork } from "../look/fork-memory.ts";
import { type CheckLine, doubted, line, wordFor } from "./report.ts";

// What was violated stays violated, although records roll over, and witnesses crash or begin to lie.

/**
 * Saves what these checks have found, and returns them with what was found before.
 * @param firstSeq where the records begin that the checks have judged
 * @param known what was saved when the checks began. They can't clear a verdict that another command has saved since
 */
export function remembering(
  cluster: Lineage,
  checks: readonly CheckLine[],
  firstSeq = 0,
  known = keptVerdicts(cluster),
): readonly CheckLine[] {
  const recovered = known.filter((verdict) => hasRecovered(verdict, checks, firstSeq));
  const after = (before: readonly KeptVerdict[]) => keptAfter(before, recovered, checks);
  const joined = withEarlier(checks, after(keptVerdicts(cluster)), "found earlier");
  try {
    keepVerdicts(cluster, after);
    return joined;
  } catch (error) {
    const unsaved = `this could not be saved for later checks: ${whyUnwritable(error)}`;
    return joined.map((check) => (isLasting(check) ? { ...check, why: `${check.why}; ${unsaved}` } : check));
  }
}

/** The fork that another command has seen, as the verdict of a check. Checks don't judge former liars. */
export function seenFork(cluster: Lineage): readonly KeptVerdict[] {
  const fork = reviewedFork(cluster);
  if (fork === null || !fork.areCorrect) return [];
  const { seq, replicas, differs } = fork;
  const [name, differ] =
    differs === "batch" ? ["agreement", "executed different things at"] : ["state", "had different states after"];
  return [{ name, verdict: "violated", why: `${replicasNamed(replicas)} ${differ} sequence number ${seq}`, replicas, seq }];
}

/** A stall can end. A classic that has broken an assumption has the verdict "unknown". */
function isLasting({ name, verdict }: CheckLine): boolean {
  return verdict === "violated" ? name !== "liveness" : verdict === "unknown" && name === "assumptions";
}

export function lastingIn(checks: readonly CheckLine[]): readonly KeptVerdict[] {
  return checks
    .filter(isLasting)
    .flatMap(({ name, verdict, why, replicas, seq, mightRecover }) =>
      verdict === "holds" ? [] : { name, verdict, why: why ?? "", replicas, seq, ...(mightRecover && { mightRecover }) },
    );
}

function hasRecovered({ name, seq, mightRecover }: KeptVerdict, checks: readonly CheckLine[], firstSeq: number): boolean {
  const holdsNow = checks.some((check) => check.name === name && wordFor(check) === "holds");
  return mightRecover === true && firstSeq <= (seq ?? 0) && holdsNow;
}

/** For each check, its first certain verdict, or else its first one. */
function keptAfter(before: readonly KeptVerdict[], recovered: readonly KeptVerdict[], checks: readonly CheckLine[]) {
  const remaining = before.filter((verdict) => !recovered.some((each) => isDeepStrictEqual(each, verdict)));
  const all = [...remaining, ...lastingIn(checks)];
  return Array.from(groupBy(all, ({ name }) => name).values(), (same) => same.find((each) => !each.mightRecover) ?? same[0]);
}

/** Lets each earlier verdict replace a better one of the same check. */
export function withEarlier(checks: readonly CheckLine[], earlier: readonly KeptVerdict[], when: string): readonly CheckLine[] {
  const byName = new Map(checks.map((check) => [check.name, check]));
  for (const { mightRecover, ...kept } of earlier) {
    const now = byName.get(kept.name) ?? line(kept.name, "nothing");
    const isAsBad = mightRecover ? now.verdict !== "holds" : now.verdict === kept.verdict && !now.mightRecover;
    if (isAsBad) continue;
    const recalled = { ...line(kept.name, "earlier records"), ...kept, why: `${when}: ${kept.why}` };
    byName.set(kept.name, mightRecover ? doubted(recalled, "the replicas might only have been slow") : recalled);
  }
  return [...byName.values()];
}
