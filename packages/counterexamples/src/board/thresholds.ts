import { type Protocol, votesNeeded } from "@bft/core";
import { rulesOf } from "@bft/observe/account";
import { contentOf, type Plan, type UntimedAction } from "@bft/sim";
import type { Letter } from "../recording/notes.js";
import type { Saying } from "../recording/reading.js";
import type { Guide } from "./picture.js";

type Vote = Readonly<{ letter: Letter; saying: Saying }>;

/** The field with which an unsigned vote names its voter. */
export const NAME = "name";

/** How many matching messages of one kind a certificate needs. */
export interface Threshold {
  /** The certificate's name. */
  readonly name: string;
  readonly of: string;
  /** The fields in which the votes must agree. */
  readonly same: readonly string[];
  /** An amount of stake, without the proposal. */
  readonly needs: number;
  /** The leader sends no such vote, because its proposal counts as one. */
  readonly countsProposal: boolean;
  /** A vote counts for the name in it, and not for its sender. */
  readonly isByName: boolean;
}

/**
 * The thresholds in the protocol's table, with the corrections of the board's guide. If one vote with a name is a
 * certificate, then the rules count the names themselves, and only a guide can say how many they need.
 */
export function thresholdsOf(protocol: Protocol, plan: Plan, guide: Guide): readonly Threshold[] {
  const { replicas, faults, stakes } = plan;
  const { quorum } = rulesOf(plan.protocol, replicas, faults, "ordered", stakes);
  return Object.entries(protocol.plain?.certificates ?? {}).flatMap(([name, rule]) => {
    const declared = { needs: votesNeeded(rule, { replicas, faults, stakes, quorum }), countsProposal: rule.fewer === 1 };
    const isByName = declared.needs === 1 && rule.same.includes(NAME);
    const corrected = guide.thresholds?.[name];
    if (isByName && corrected === undefined) return [];
    const same = isByName ? rule.same.filter((field) => field !== NAME) : rule.same;
    return { name, of: rule.of, same, isByName, ...(corrected ?? declared) };
  });
}

/** The replica that a message names as its voter, if that is not its sender. */
export function aliasOf({ letter, saying }: Vote): number | null {
  const name = saying.details[NAME];
  return typeof name === "number" && name !== letter.from ? name : null;
}

/** The other replica that a line of the script names as its lie's voter, even if the protocol reads no names. */
export function claimedVoterOf(action: UntimedAction): number | null {
  if (action.kind !== "tell" || !("wording" in action)) return null;
  const name = action.wording.fields[NAME];
  return typeof name === "number" && name !== action.replica ? name : null;
}

/** Whether the message is addressed to this replica. A broadcast also goes to its sender. */
export function isAddressedTo({ letter }: Vote, replica: number): boolean {
  return letter.to.has(replica) || (letter.from === replica && letter.isBroadcast);
}

export function voterOf(vote: Vote, { isByName }: Threshold): number {
  return (isByName ? aliasOf(vote) : null) ?? vote.letter.from;
}

/** The values of the fields in which matching votes agree, each as a string. */
export function ballotOf(protocol: Protocol, { letter }: Vote, { same }: Threshold): readonly string[] {
  const { fields } = contentOf(protocol, letter.signed);
  return same.map((field) => JSON.stringify(fields[field]));
}
