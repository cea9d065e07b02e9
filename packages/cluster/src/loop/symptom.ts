import { replicasThat } from "@bft/basics/format";
import { crashSymptom, withoutDetails } from "@bft/counterexamples";
import { oneLine } from "@bft/nodes";
import { titleOf } from "../check/rules.ts";
import { wrongHashIn } from "./cause.ts";
import type { Violation } from "./judge.ts";

const SYMPTOM_MAX = 160;

const SYMPTOMS: Readonly<Record<string, string>> = {
  agreement: "replicas have decided differently",
  durability: "an acknowledged request is lost",
  evidence: "a correct replica has signed twice",
  "honest-proposals": "an honest validator has refused an honest proposal",
  "must-be-refused": "a lie that must be refused was not",
};

/** The height that each replica has reached, or null if that is unknown. */
export type Heights = readonly (number | null)[];

/** A parser's complaint, or bytes that are no text. */
const ABOUT_GARBAGE = /^SyntaxError: |[^\n -~…]|\\x[\da-f]{2}/;

/**
 * What stays the same when a finding shows again, with other replicas, heights and hashes.
 * @param hasLies whether a validator has lied to the application. An error can then quote that lie's random bytes.
 */
export function symptomOf(violation: Violation, hasLies = false): string {
  const headline = generalHeadlineOf({ ...violation, what: violation.verbatim ?? violation.what });
  const { cause } = violation;
  if (hasLies && cause && ABOUT_GARBAGE.test(cause.error))
    return crashSymptom({ ...cause, error: cause.error.replace(/(?<=^SyntaxError): .*|(?<!\s)\s*["'`[].*|[^ -~].*/s, "") });
  return wrongHashIn(headline) ?? (cause ? crashSymptom(cause) : withoutDetails(headline).slice(0, SYMPTOM_MAX));
}

/** What people read in place of the symptom. */
export function headlineOf(violation: Violation): string {
  const isOfOneReplica = violation.checker === "agreement" && violation.replicas.length === 1;
  return isOfOneReplica ? "a replica has replaced a block that it had decided" : generalHeadlineOf(violation);
}

/** Ids are hashes of these texts, so they must not change. */
function generalHeadlineOf({ checker, what, isPartial, isAtStart, cause }: Violation): string {
  if (isAtStart) return "a replica does not start again";
  if (checker === "liveness") return isPartial ? "a replica stays behind the others" : "the cluster serves no requests";
  if (checker === "invariant") return `the invariant is violated: ${oneLine(what.replace(/^at replica \d+: |\n.*/gs, ""))}`;
  if (checker !== "broke") return SYMPTOMS[checker] ?? `${titleOf(checker)} is violated`;
  return cause ? oneLine(cause.error) : failureIn(what);
}

/** The sentence about a crash, without the replicas that it has hit. */
export function failureIn(what: string): string {
  return what
    .replace(/^replica \d+ has failed: |; see .*|; replicas? [^;]* failed too$| \(and \d+ more\)$/gs, "")
    .replace(/^".*" (?=has ended)/, "the application ");
}

/** The first height at which the replicas differ, or which those that have failed don't reach. */
export function partingOf({ replicas, height }: Violation, heights: Heights): Readonly<{ height: number; text: string }> | null {
  if (height !== null) return { height, text: `at height ${height}` };
  const known = replicas.flatMap((id) => heights[id] ?? []);
  if (known.length === 0) return null;
  const last = Math.min(...known);
  const stopped = replicas.filter((id) => heights[id] === last);
  const top = Math.max(...heights.map((each) => each ?? 0));
  const others = top > last ? `while others have reached ${top}` : "and no other replica has gone further";
  return {
    height: last + 1,
    text: `at height ${last + 1}: ${replicasThat(stopped, "was", "were")} last seen at ${last}, ${others}`,
  };
}
