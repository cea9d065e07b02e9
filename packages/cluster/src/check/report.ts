import { missesFor, type UnmetJson, unmetIn, unmetJson } from "@bft/basics/pass/judge";
import type { SparedFiles } from "@bft/replica";
import type { Before } from "../folder/cluster.ts";
import { titleOf } from "./rules.ts";

export type CheckVerdict = "holds" | "violated" | "unknown";

export interface CheckLine {
  readonly name: string;
  readonly verdict: CheckVerdict;
  /** What was examined, for example `5 requests from 2 clients`. */
  readonly looked: string;
  /** False if nothing has happened that the check could judge. */
  readonly tested?: false;
  /** True if replicas that are only slow would show the same violation. */
  readonly mightRecover?: true;
  /** What was violated, or what is missing. */
  readonly why: string | null;
  /** Only if `why` has tidied up a line of a log: `why` with that line as it is. */
  readonly verbatim?: string;
  readonly replicas: readonly number[];
  readonly seq: number | null;
}

/** `bft check --json` prints this object. Fields can be added, but never changed. */
export interface CheckReport {
  readonly verdict: CheckVerdict;
  readonly summary: string;
  /** What keeps the verdict from being "holds", apart from violations. */
  readonly unmet: readonly UnmetJson[];
  /** Replicas that lied at some point. They are not judged. */
  readonly liars: readonly number[];
  readonly checks: readonly CheckLine[];
  /**
   * Null unless older traces are gone. The check then begins at `seq`.
   * `time` is null if the machine has restarted since.
   */
  readonly since: { readonly seq: number; readonly time: string | null } | null;
  /** The time before the last change of the members, which the check did not judge. */
  readonly before: Before | null;
  /** Only if a power failure has spared files. */
  readonly spared?: readonly SparedFiles[];
}

/** A function that adds the verdicts of earlier checks (memory.ts). */
export type Recall = (checks: readonly CheckLine[]) => readonly CheckLine[];

const NAMED_MAX = 3;

export function line(name: string, looked: string): CheckLine {
  return { name, verdict: "holds", looked, why: null, replicas: [], seq: null };
}

export function unlessEmpty(checked: CheckLine, examined: number): CheckLine {
  return examined > 0 ? checked : { ...checked, tested: false };
}

export function violated(
  checked: CheckLine,
  why: string,
  where: Partial<Pick<CheckLine, "replicas" | "seq" | "mightRecover">> = {},
): CheckLine {
  return { ...checked, verdict: "violated", why, ...where };
}

export function orUnknown(checked: CheckLine, why: string | null): CheckLine {
  return why === null || checked.verdict === "violated" ? checked : { ...checked, verdict: "unknown", why };
}

/** `but` names a possible harmless cause of the violation. */
export function doubted(checked: CheckLine, but: string): CheckLine {
  if (checked.verdict !== "violated") return checked;
  return { ...checked, verdict: "unknown", why: `${checked.why?.replace(/\.$/, "")}; but ${but}` };
}

export function reportOf(
  checks: readonly CheckLine[],
  liars: readonly number[],
  since: CheckReport["since"] = null,
  before: CheckReport["before"] = null,
): CheckReport {
  const named = (word: string) => checks.filter((each) => wordFor(each) === word).map(({ name }) => titleOf(name));
  const list = (word: string) => `${word}: ${named(word).join(", ")}`;
  const unmet = unmetByChecks(checks, named("violated").length > 0);
  const rest = { liars, checks, since, before, unmet };
  if (named("violated").length > 0) return { verdict: "violated", summary: list("violated"), ...rest };
  // A check that had nothing to judge doesn't count as one that holds.
  const share = `${named("holds").length} of ${checks.length} checks`;
  if (named("unknown").length > 0)
    return { verdict: "unknown", summary: `${list("unknown")}; nothing is violated, ${share} hold`, ...rest };
  if (unmet[0] !== undefined) return { verdict: "unknown", summary: `unknown: ${unmet[0].text}`, ...rest };
  const untested = named(NOT_TESTED).length;
  if (untested === 0)
    return { verdict: "holds", summary: checks.length === 1 ? "holds" : `holds: all ${checks.length} checks`, ...rest };
  const others = untested > NAMED_MAX ? `${untested} ${NOT_TESTED}` : list(NOT_TESTED);
  return { verdict: "holds", summary: `holds: ${share}; ${others}`, ...rest };
}

/** These checks judge what a cluster is for. The others hold even in one that has done nothing. */
const OF_REQUESTS = ["agreement", "validity", "linearizability", "durability", "termination"];
const NO_REQUEST = "nothing is violated, but no request has been executed yet; submit one, and check again";

function unmetByChecks(checks: readonly CheckLine[], hasFailed: boolean): readonly UnmetJson[] {
  const open = checks.filter(({ verdict }) => verdict === "unknown");
  const missesOf = (some: readonly CheckLine[]) => missesFor(some.map(({ name, why }) => `${titleOf(name)}: ${why}`));
  const tested = checks.filter(({ name, tested }) => OF_REQUESTS.includes(name) && tested !== false);
  const counts = {
    trace: missesOf(open.filter(({ name }) => name === "trace")),
    verdicts: missesOf(open.filter(({ name }) => name !== "trace")),
    runs: [{ seen: tested.length, why: NO_REQUEST }],
  };
  return unmetJson(unmetIn([{ subject: "check", counts }], hasFailed ? "aborted" : "whole"));
}

export const NOT_TESTED = "not tested";

export function wordFor({ verdict, tested }: CheckLine): string {
  return verdict === "holds" && tested === false ? NOT_TESTED : verdict;
}
