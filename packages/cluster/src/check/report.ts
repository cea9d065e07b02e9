import type { Before } from "../folder/cluster.js";

export type CheckVerdict = "holds" | "violated" | "unknown";

export interface CheckLine {
  readonly name: string;
  readonly verdict: CheckVerdict;
  /** What was examined, for example `5 requests from 2 clients`. */
  readonly looked: string;
  /** False if nothing has happened that the check could judge. */
  readonly tested?: false;
  /** What was violated, or what is missing. */
  readonly why: string | null;
  readonly replicas: readonly number[];
  readonly seq: number | null;
}

/** `bft check --json` prints this object. Fields can be added, but never changed. */
export interface CheckReport {
  readonly verdict: CheckVerdict;
  readonly summary: string;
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
}

export function line(name: string, looked: string): CheckLine {
  return { name, verdict: "holds", looked, why: null, replicas: [], seq: null };
}

export function unlessEmpty(checked: CheckLine, examined: number): CheckLine {
  return examined > 0 ? checked : { ...checked, tested: false };
}

export function violated(checked: CheckLine, why: string, where: Partial<Pick<CheckLine, "replicas" | "seq">> = {}): CheckLine {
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
  const named = (verdict: CheckVerdict) => checks.filter((each) => each.verdict === verdict).map(({ name }) => name);
  const rest = { liars, checks, since, before };
  const [broken, unknown, holds] = [named("violated"), named("unknown"), named("holds")];
  if (broken.length > 0) return { verdict: "violated", summary: `violated: ${broken.join(", ")}`, ...rest };
  const held = `nothing is violated, ${holds.length} of ${checks.length} checks hold`;
  if (unknown.length > 0) return { verdict: "unknown", summary: `unknown: ${unknown.join(", ")}; ${held}`, ...rest };
  return { verdict: "holds", summary: checks.length === 1 ? "holds" : `holds: all ${checks.length} checks`, ...rest };
}

export const NOT_TESTED = "not tested";

export function wordFor({ verdict, tested }: CheckLine): string {
  return verdict === "holds" && tested === false ? NOT_TESTED : verdict;
}
