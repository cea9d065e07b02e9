import { isObject } from "@bft/core";
import type { Place } from "../plan/holds.ts";
import { changedAt, partsOf } from "./json.ts";
import { type Json, kindOf } from "./lines.ts";

/** What a message is about, as far as its fields tell. Transcripts name messages by this, so it must not change. */
export interface Topic extends Place {
  /** False if neither the message nor a report names its round. */
  readonly hasRound: boolean;
}

/** The course prescribes no names, so these are the usual ones. The first that a message has counts. */
const ROUNDS = ["round", "view", "v", "new_view", "newView", "View", "view_no", "view_number", "viewNumber", "term", "epoch"];
const HEIGHTS = ["height", "seq", "Seq", "sequence", "seqno", "seq_no", "slot", "number", "num", "index", "n", "s"];
const TYPES = ["t", "k", "Type", "Kind", "tag", "msg"];
const WORD = /^[a-z][a-z_-]{0,30}$/i;
/** As much as a transcript can hold. */
const TYPE_LENGTH_MAX = 100;

/** @param reported the round that the sender has last reported */
export function topicIn(body: Json | undefined, reported: Omit<Place, "type"> | null): Topic {
  const round = numberIn(body, ROUNDS) ?? reported?.round;
  const height = numberIn(body, HEIGHTS) ?? reported?.height ?? 0;
  return { type: typeIn(body ?? null).slice(0, TYPE_LENGTH_MAX), height, round: round ?? 0, hasRound: round !== undefined };
}

/** The same message about another round, if it names one. */
export function withRound(body: Json, round: number): Json {
  const name = ROUNDS.find((each) => numberIn(body, [each]) !== undefined);
  return name === undefined ? body : changedAt(body, [name], round);
}

function numberIn(body: Json | undefined, names: readonly string[]): number | undefined {
  if (!isObject(body)) return undefined;
  const name = names.find((each) => Number.isSafeInteger(body[each]) && Number(body[each]) >= 0);
  return name === undefined ? undefined : Number(body[name]);
}

function typeIn(body: Json): string {
  const kind = kindOf(body);
  if (kind !== "message") return kind;
  const named = isObject(body) ? TYPES.map((name) => body[name]) : [];
  return [...named, ...partsOf(body)].find((part): part is string => typeof part === "string" && WORD.test(part)) ?? kind;
}
