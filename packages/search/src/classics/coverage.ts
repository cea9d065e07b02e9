import { listed, replicasDo, truthy } from "@bft/core";
import { type Classic, type ClassicSize, hasSignatures, roundsOf, timingOf } from "@bft/core/classics";

/** What a search of a classic has tried. */
export interface Coverage {
  readonly isComplete: boolean;
  /** The most replicas that lie, or exactly which ones. */
  readonly liars: number | readonly number[];
  readonly hasAllInputs: boolean;
  /** The bound on asynchronous rounds. Null for other protocols. */
  readonly phases: number | null;
  /** The choices of liars and inputs, and for how many of them it has tried everything. */
  readonly openings: number;
  readonly openingsDone: number;
  /** The states of the cluster that the complete search has seen. */
  readonly states: number;
  /** How often the complete search has run the rules of one replica, each time in another situation. */
  readonly choices: number;
  readonly samples: number;
  /** Why more time would not make the search complete. */
  readonly obstacle: string | null;
  /** The promises that no run has put to the test, for example because no replica has an output. */
  readonly untested: readonly string[];
}

const counted = (count: number, thing: string) => `${count.toLocaleString("en")} ${thing}${count === 1 ? "" : "s"}`;

/** Such as "4 replicas (f = 1), of which up to 1 lies". */
function scopeText({ replicas, faults }: ClassicSize, { liars, phases }: Coverage): string {
  const bound = phases === null ? "" : `, within ${counted(phases, "phase")}`;
  return `${replicas} replicas (f = ${faults}), of which ${liarsText(liars)}${bound}`;
}

function liarsText(liars: Coverage["liars"]): string {
  if (typeof liars !== "number") return liars.length === 0 ? "none lies" : replicasDo(liars, "lie");
  return liars === 0 ? "none lies" : `up to ${liars} ${liars === 1 ? "lies" : "lie"}`;
}

const openingsText = ({ openings }: Coverage) => `${counted(openings, "choice")} of liars and inputs`;

/** The first sentence says whether the search was complete. */
export function coverageSentences(classic: Classic, size: ClassicSize, coverage: Coverage): readonly string[] {
  if (!coverage.isComplete) return sampleSentences(size, coverage);
  return [
    `exhaustive for ${scopeText(size, coverage)}`,
    `${openingsText(coverage)}, ${counted(coverage.states, "state")}: ${freedomsText(classic, size, coverage)}`,
  ];
}

export function sampleSentences(size: ClassicSize, coverage: Coverage): readonly string[] {
  const { openingsDone, samples, obstacle } = coverage;
  const reason = obstacle === null ? "" : `, and can't go on, because ${obstacle}`;
  return [
    `a sample, and no proof: ${counted(samples, "random attack")} on ${scopeText(size, coverage)}`,
    `the exhaustive search has finished only ${openingsDone} of ${openingsText(coverage)}${reason}`,
  ];
}

function freedomsText(classic: Classic, size: ClassicSize, { hasAllInputs, liars }: Coverage): string {
  const timing = timingOf(classic);
  const hasLiars = typeof liars === "number" ? liars > 0 : liars.length > 0;
  const when = {
    "synchronous rounds": `in each round (${roundsOf(classic, size)} in all)`,
    "asynchronous rounds": "in each round",
    "no rounds": "at any moment",
  }[timing];
  return truthy([
    hasAllInputs ? `the inputs ${listed(classic.values)}` : "only the given inputs",
    hasLiars && `every set of messages that a liar can tell each replica ${when}`,
    hasLiars && hasSignatures(classic) && "every use of the signatures that the liars own or overhear",
    timing === "asynchronous rounds" && "every choice of the others that a replica hears first; every fall of the coins",
    timing === "no rounds" && "every order of arrival",
  ]).join("; ");
}

/** What even a complete search says nothing about. */
export function gapsOf(classic: Classic, { phases }: Coverage): readonly string[] {
  return truthy([
    phases !== null &&
      "termination: the search finds runs that get stuck or repeat without a coin, but can't show that coins end all others",
    timingOf(classic) === "synchronous rounds" && "messages that miss their round, which the protocol rules out",
    classic.problem === "consistent broadcast" && "totality, which a consistent broadcast doesn't guarantee",
  ]);
}
