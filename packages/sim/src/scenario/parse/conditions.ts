import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import * as v from "valibot";
import type { Selector } from "../selector.ts";
import { expected, quoted } from "./mistakes.ts";
import { fields, listOf, oneOf, reads } from "./schemas.ts";

/**
 * The phases of a slot at a replica, in order (PBFT §4.2). Raft skips `prepared`, and Multi-Paxos skips `pre-prepared`.
 */
export const PHASES = ["nothing", "pre-prepared", "prepared", "committed", "executed"] as const;
export type Phase = (typeof PHASES)[number];

/** `safety` holds if no check fails. */
export const PROPERTIES = ["agreement", "validity", "linearizability", "safety"] as const;
export type Property = (typeof PROPERTIES)[number];

/** What a step waits for. All conditions must be true at the same moment. */
export interface Conditions {
  /** Names of requests. */
  readonly answered?: readonly string[] | undefined;
  readonly unanswered?: readonly string[] | undefined;
  /** The name of a request, or a sequence number. */
  readonly executed?: string | number | undefined;
  readonly "not executed"?: string | number | undefined;
  /** The phase of the latest request's slot. */
  readonly phase?: Phase | undefined;
  /**
   * `known`: most replicas follow one running primary.
   * `changed`: in addition, the view has increased since the latest fault.
   */
  readonly primary?: "known" | "changed" | undefined;
  /** The replicas to look at. */
  readonly on?: Selector | undefined;
}

/** What a step expects: conditions, the verdict on each property, and against whom there is a proof. */
export interface Expectations extends Conditions, Readonly<Partial<Record<Property, "held" | "broken" | undefined>>> {
  readonly evidence?: Selector | undefined;
}
const VERDICT = v.optional(oneOf("held or broken", ["held", "broken"]));
const LOCATED = ["executed", "not executed", "phase", "primary"];

/** Returns a reader that accepts only the names in `requests`. */
export function requestReader(requests: readonly string[]) {
  return (value: unknown): Parsed<string> => {
    if (typeof value !== "string") return expected("the name of a request", value);
    if (requests.includes(value)) return accept(value);
    const known = requests.length === 0 ? "no request has a name" : `the named requests are: ${requests.join(", ")}`;
    return refuse(`no earlier step submits a request as ${quoted(value)}; ${known}`);
  };
}

export function conditionSchemas(replicas: v.GenericSchema<unknown, Selector>, requests: readonly string[]) {
  const readRequest = requestReader(requests);
  const names = listOf(reads(readRequest), "names of requests", 100);
  const nameOrSeq = reads<string | number>((value) =>
    typeof value === "string" && /^\d{1,6}$/.test(value) ? accept(Number(value)) : readRequest(value),
  );
  const state = {
    answered: v.optional(names),
    unanswered: v.optional(names),
    executed: v.optional(nameOrSeq),
    "not executed": v.optional(nameOrSeq),
    phase: v.optional(oneOf("a phase", PHASES)),
    primary: v.optional(oneOf("known or changed", ["known", "changed"])),
    on: v.optional(replicas),
  };
  const judged = { agreement: VERDICT, validity: VERDICT, linearizability: VERDICT, safety: VERDICT };
  // `evidence: 2` expects that some replica has proof that replica 2 lied.
  const expectations = { ...judged, evidence: v.optional(replicas), ...state };
  return {
    conditions: someOf("a condition such as { executed: 3 }", "something to wait for", state),
    expectations: someOf("a condition such as { agreement: held }", "something to expect", expectations),
  };
}

function someOf<E extends v.ObjectEntries>(what: string, a: string, entries: E) {
  const isLocated = (found: object) => !("on" in found) || LOCATED.some((name) => name in found);
  return v.pipe(
    fields(what, a, entries),
    v.check((found) => Object.keys(found).length > 0, `this is empty; expected ${what}`),
    v.check((found) => isLocated(found), "on says where to look, but nothing says what to look for"),
  );
}
