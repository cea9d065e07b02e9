import { manualPage } from "@bft/basics/manual";
import { groupBy, listed, quorumsIn, thresholdsOf, truthy, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { FREEDOMS, type Freedom, type ProgramSurvey, type Survey } from "@bft/search";
import type { Plan } from "@bft/sim";
import { type FieldGap, liesOffered, type ProgramProtocol, TWIN } from "@bft/sim/program";

// What a search in the simulator has left out. `bft test`, `bft sim explore` and `bft sim run` use the same words.

export const EXCUSED_WAIT =
  "whether answers come in time (the protocol's own timeouts or leaders exceed the bound of bounded-wait)";

export const UNKNOWN_PATHS = `whether each execution has enough votes (the file has several paths, and no "decides")`;

/** Whether the checkers can judge executions and second votes only by the smallest certificates that might do. */
export function hasUnknownPaths(plan: Plan): boolean {
  const protocol = protocolNamed(plan.protocol);
  return protocol.plain !== undefined && thresholdsOf(protocol.plain.module, quorumsIn(protocol, plan)).isUncertain;
}

export function unusedLiesIn({ declared }: ProgramProtocol, { lies }: ProgramSurvey): readonly string[] {
  return [TWIN, ...liesOffered(declared)].filter((name) => !Object.hasOwn(lies, name));
}

/** What no search can test in a program. */
export function limitsOf({ declared }: ProgramProtocol): readonly string[] {
  const offered = liesOffered(declared);
  return truthy([
    declared?.signs === true && offered.length === 0 && "false messages, because the program offers no lies",
    declared?.restarts === false && "restarts of correct replicas",
  ]);
}

export function voteGapsIn(
  { declared }: Pick<ProgramProtocol, "declared">,
  { heights, reportsVotes }: ProgramSurvey,
): readonly string[] {
  const isBlind = declared?.tolerates === "lies" && heights > 0 && reportsVotes === false;
  return isBlind ? ['double votes of correct replicas, because the program never sends the action "vote"'] : [];
}

const NAMES_MAX = 6;

/** Each says what the adapter can't do with these types of messages, and what the user can do about it. */
const GAP_TEXTS: Readonly<Record<FieldGap["kind"], (types: string, fields: string) => string>> = {
  "no-fields": (types) =>
    `lies about ${types}: the adapter shows no fields; if such a message has any, decode it into a struct with public fields`,
  "not-rebuilt": (types) =>
    `lies about ${types}: the adapter can't rebuild such a message from its unchanged fields; show a struct with plainer types`,
  damaged: (types, fields) =>
    `exact lies about ${types}: rebuilt from its unchanged fields, such a message differs in ${fields || "its bytes"}; let the adapter show and pack all of it`,
  hidden: (types, fields) => `lies about the hidden ${fields} of ${types}; copy that into a public field`,
};

export function fieldGapsIn({ fieldGaps = [] }: ProgramSurvey): readonly string[] {
  const some = (names: readonly string[]) =>
    listed(truthy([...names.slice(0, NAMES_MAX), names.length > NAMES_MAX && `${names.length - NAMES_MAX} more`]));
  const groups = [...groupBy(fieldGaps, ({ kind, fields }) => `${kind} ${fields}`).values()];
  return groups.map((alike) => {
    const [{ kind, fields }] = alike;
    const types = listed(alike.map(({ type }) => type).sort());
    return GAP_TEXTS[kind](types, fields.length === 0 ? "" : some(fields));
  });
}

export const UNLISTED = `whatever this program leaves out of a real node; it declares no list ("notTested" in ${manualPage("adapter-protocol")})`;

/** The parts of the fault model that no run has used. `why` is set if the search view by view can't draw one. */
export function notTriedIn({ statistics: { used, freedoms }, plan }: Readonly<{ statistics: Survey; plan: Plan }>) {
  const goesWithoutSaying: Freedom[] = used.includes("liars")
    ? []
    : ["liars-together", "postponed-timers", "hurried-views", "reused-values"];
  if (!used.includes("restarts")) goesWithoutSaying.push("restarts-after-promises");
  if (protocolNamed(plan.protocol).acceptsStakes !== true || plan.stakes) goesWithoutSaying.push("uneven-stakes");
  const unused = without(Object.keys(FREEDOMS) as Freedom[], ...used, ...goesWithoutSaying);
  return unused.map((fault) => {
    const declared = freedoms?.[fault] ?? "drawn";
    return { fault, why: declared === "drawn" ? null : declared.never };
  });
}
