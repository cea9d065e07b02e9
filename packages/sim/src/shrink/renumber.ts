import { isObject, mapFields } from "@bft/core";
import type { Move } from "../plan/moves.ts";
import type { Action, Ids } from "../plan/plan.ts";
import { NAME, nameIn, type Wording } from "../plan/wording.ts";

// When replicas leave a plan, each one that stays gets its position in `stay` as its id. The words of a script name
// replicas, too: the senders of messages, and the voters in certificates. A number in one of the protocol's own fields
// stays as it is, because nobody knows whether it is an id.

export function renumbered(ids: Ids, stay: Ids): Ids {
  return ids.map((id) => stay.indexOf(id)).filter((id) => id !== -1);
}

/** The action with the new ids in its words. Null if it delivers the message of a replica that is gone. */
export function withRenumberedWords(action: Action, stay: Ids): Action | null {
  if ("wording" in action) return { ...action, wording: renumberedWording(action.wording, stay) };
  if (action.kind !== "deliver" || typeof action.message === "string") return action;
  const { signer } = action.message;
  const [id] = signer.role === "replica" ? renumbered([signer.id], stay) : [signer.id];
  if (id === undefined) return null;
  return { ...action, message: { ...renumberedWording(action.message, stay), signer: { ...signer, id } as typeof signer } };
}

/** Null if nobody is left to make the move, or to notice it. */
export function renumberedMove(move: Move, stay: Ids): Move | null {
  if (move.kind === "delay") {
    const [from, to] = [renumbered(move.from, stay), renumbered(move.to, stay)];
    return from.length === 0 || to.length === 0 ? null : { ...move, from, to };
  }
  const [liars, receivers] = [renumbered(move.liars, stay), renumbered(move.receivers, stay)];
  // In a timely network, most events happen to all replicas at about the same time.
  const [replica] = [...renumbered([move.occasion.replica], stay), ...receivers];
  if (replica === undefined || liars.length === 0 || receivers.length === 0) return null;
  return { ...move, liars, receivers, occasion: { ...move.occasion, replica }, wording: renumberedWording(move.wording, stay) };
}

/** The end of a name such as `id in block view 5 from 1`. */
const SENDER = /(?<= from )\d+(?=(?: #\d+)?$)/;

function renumberedWording<W extends Wording>(wording: W, stay: Ids): W {
  const hasNoVoter = (vote: unknown) => isObject(vote) && Array.isArray(vote["$from"]) && vote["$from"].length === 0;
  function renamed(value: unknown, field = ""): unknown {
    if (field === "$from") {
      const voters = renumbered([value].flat() as Ids, stay);
      return Array.isArray(value) ? voters : (voters[0] ?? []);
    }
    const name = nameIn(value);
    if (name !== null) return { [NAME]: name.replace(SENDER, (id) => String(stay.indexOf(Number(id)))) };
    if (Array.isArray(value)) return value.map((item) => renamed(item)).filter((item) => !hasNoVoter(item));
    return isObject(value) ? mapFields(value, renamed) : value;
  }
  return { ...wording, fields: mapFields(wording.fields, renamed) };
}
