import type { UntimedAction } from "@bft/sim";
import { NAME, type Threshold } from "../recording/declaration.ts";
import type { Letter } from "../recording/notes.ts";
import type { Saying } from "../recording/reading.ts";
import type { Guide } from "./picture.ts";

type Vote = Readonly<{ letter: Letter; saying: Saying }>;

/** The declared thresholds, with the corrections of the board's guide. Only a guide can say how many names count. */
export function thresholdsOf(declared: readonly Threshold[], guide: Guide): readonly Threshold[] {
  return declared.flatMap((threshold) => {
    const corrected = guide.thresholds?.[threshold.name];
    if (!threshold.isByName) return { ...threshold, ...corrected };
    return corrected === undefined ? [] : { ...threshold, ...corrected, same: threshold.same.filter((field) => field !== NAME) };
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
