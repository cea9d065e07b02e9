import { groupBy, sum, truthy } from "@bft/core";
import { type Count, type Observed, REQUIREMENTS, type Requirement, type Rule, SUBJECTS, type Subject } from "./requirements.ts";

/** Something that a pass needs, and that was not seen. */
export interface Unmet {
  readonly requirement: Requirement;
  readonly name?: string | undefined;
  /** What is missing, why, and what can help. */
  readonly text: string;
  /** `--no-fail-if-short` excuses it. */
  readonly lacksTime: boolean;
}

/** The same as `Observed`, as a file has it. A requirement without an entry counts as not seen. */
export type StoredObserved = Readonly<{ subject: Subject; counts: Readonly<Partial<Record<string, readonly Count[]>>> }>;

/**
 * How much of a test the counts cover. A `part` is one shard, or the replays alone. An `aborted` test has ended early,
 * or has a finding. More runs could still show what those two lack, so most requirements are not judged for them.
 */
export type Extent = "whole" | "part" | "aborted";

/** All that keeps a test from passing. The counts of one subject, such as those of several shards, are added up. */
export function unmetIn(observed: readonly (Observed | StoredObserved)[], extent: Extent = "whole"): readonly Unmet[] {
  const bySubject = groupBy(observed as readonly StoredObserved[], ({ subject }) => subject);
  const unmet = [...bySubject].flatMap(([subject, parts]) =>
    SUBJECTS[subject].requires.flatMap((requirement) => unmetOf(requirement, parts)),
  );
  const has = (wanted: Requirement) => unmet.some(({ requirement }) => requirement === wanted);
  function isDue({ needs, isForEachPart, needsLongSearch }: Rule): boolean {
    if (needs === "all") return true;
    // An error or a missing shard explains why the rest was not seen, and a short search explains some of it.
    if (extent === "aborted" || has("parts") || has("shards")) return false;
    if (extent === "part") return isForEachPart === true;
    return !(needsLongSearch && has("effort"));
  }
  // The miss of a named fault says more than that there was no fault at all.
  return unmet.filter(
    ({ requirement }) => isDue(REQUIREMENTS[requirement]) && !(requirement === "any-fault" && unmet.some(isOfNamedFault)),
  );
}

const isOfNamedFault = ({ requirement, lacksTime }: Unmet) => requirement === "fault" && !lacksTime;

function unmetOf(requirement: Requirement, parts: readonly StoredObserved[]): readonly Unmet[] {
  const rule: Rule = REQUIREMENTS[requirement];
  if (parts.some(({ counts }) => counts[requirement] === undefined))
    return [{ requirement, text: `the report doesn't say whether ${rule.sign}; run the test again`, lacksTime: false }];
  const given = addedUp(parts.flatMap(({ counts }) => counts[requirement] ?? []));
  const counts = given.length === 0 && rule.needs === "some" ? [{ seen: 0 }] : given;
  return counts
    .filter((count) => !isEnough(count, rule))
    .map((count) => ({
      requirement,
      name: count.name,
      text: truthy([rule.missing?.(count), count.why]).join(": ") || `bft has not seen that ${rule.sign}`,
      lacksTime: count.lacksTime === true,
    }));
}

function isEnough({ seen, of = seen }: Count, { needs }: Rule): boolean {
  if (needs === "all") return seen >= of;
  return seen > 0 && (needs !== "most" || 2 * seen >= of);
}

/** One count for each name and place. A cause that more time would not remove goes before one that it would. */
function addedUp(all: readonly Count[]): readonly Count[] {
  return [...groupBy(all, ({ name, at }) => `${name} ${at}`).values()].map((same) => {
    const [{ name }] = same;
    const explained = same.filter(({ why }) => why !== undefined);
    const { why, lacksTime } = explained.find((count) => count.lacksTime !== true) ?? explained[0] ?? same[0];
    return { name, why, lacksTime, seen: sum(same, ({ seen }) => seen), of: sum(same, ({ seen, of = seen }) => of) };
  });
}

/** For a requirement that needs `all`: one missed occasion for each of these causes. */
export function missesFor(causes: readonly (string | false | null | undefined)[], lacksTime = false): readonly Count[] {
  return truthy(causes).map((why) => ({ at: why, seen: 0, of: 1, why, lacksTime }));
}

/** What is left if the user accepts a short test. */
export function unexcused(unmet: readonly Unmet[], failsIfShort: boolean): readonly Unmet[] {
  return unmet.filter(({ lacksTime }) => failsIfShort || !lacksTime);
}

/** How a command has ended, apart from what it has seen. */
export type Ending = Readonly<{ hasFailed: boolean; isInterrupted?: boolean }>;

/** A violation counts whatever else has gone wrong. */
export function outcomeFrom({ hasFailed, isInterrupted }: Ending, unmet: readonly Unmet[]) {
  if (hasFailed) return "failed";
  if (isInterrupted) return "interrupted";
  return unmet.length > 0 ? "incomplete" : "passed";
}

export const EXIT_CODES = { passed: 0, failed: 1, incomplete: 2, interrupted: 130 } as const;

export function exitCodeFrom(ending: Ending, unmet: readonly Unmet[]): number {
  return EXIT_CODES[outcomeFrom(ending, unmet)];
}

/** An entry of the field `unmet`, which the JSON of each command with a verdict has. */
export type UnmetJson = Pick<Unmet, "requirement" | "text">;

export function unmetJson(unmet: readonly Unmet[]): readonly UnmetJson[] {
  return unmet.map(({ requirement, text }) => ({ requirement, text }));
}
