import { isObject, mapFields } from "@bft/core";
import {
  bodyOf,
  changedAt,
  found,
  hasEvidence,
  isEvidence,
  isRequest,
  type Place,
  partsOf,
  placesIn,
  replaced,
  withLists,
  withoutEvidence,
} from "../program/json.ts";
import { canonical, isSigned, type Json, kindOf, type RequestLine } from "../program/lines.ts";
import { type Deceiver, type Edit, lie } from "./deceiver.ts";

/** If all messages of a liar were false, the other replicas would soon ignore it. */
const OFTEN = 0.6;

const GARBAGE: readonly Json[] = [null, -1, 1e15, "", "?", [], {}, true];

/** The strings are here because programs can use numbers as the names of fields. */
const OTHER_NUMBER = new Map<Json, Json>([
  [1, 2],
  [2, 1],
  ["1", "2"],
  ["2", "1"],
]);

const wordsOf = (vote: Json | undefined) => (vote as { body: Json }).body;
const edit = (summary: string, change: Edit) => lie(summary, (liar) => liar.editing(change));
const editProof = (summary: string, change: Edit) =>
  edit(summary, (body, ...rest) => (hasEvidence(body) ? change(body, ...rest) : null));

/** These lies work without knowing what a message means. */
export const EDITS = {
  change: edit("changes a value in its own words", (body, liar) =>
    liar.random.chance(OFTEN) ? changeOne(body, false, liar) : null,
  ),
  forge: edit("changes a value in a line that somebody else has signed", (body, liar) => changeOne(body, true, liar)),
  garbage: edit("writes garbage into a message, or leaves something out", (body, { random }) => {
    if (!random.chance(0.5)) return null;
    const places = placesIn(body);
    if (places.length === 0) return random.pick(GARBAGE);
    return changedAt(body, random.pick(places).path, random.chance(0.3) ? undefined : random.pick(GARBAGE));
  }),
  swap: edit("tells different replicas about different requests, all of them real", (body, liar) => {
    const [one] = found(body, isRequest);
    const others = [...liar.requests.values()].filter((each) => each.sig !== one?.sig);
    if (one === undefined || others.length === 0 || !liar.random.chance(OFTEN)) return null;
    return exchanged(body, one, liar.random.pick(others), true);
  }),
  "invent-operation": edit("tells everybody about a request that no client has sent", (body) => {
    const [one] = found(body, isRequest);
    if (one === undefined) return null;
    const invented = { ...one, op: "set forged yes", sig: [...one.sig].reverse().join("") };
    return replaced(body, (part) => (isRequest(part) && part.sig === one.sig ? invented : undefined));
  }),
  "hide-certificates": editProof("has nothing to prove, whatever it should prove", withoutEvidence),
  confide: edit("shows its proofs only to every second replica, and says nothing else that makes sense", (body, _, to) => {
    if (!hasEvidence(body)) return {};
    return to % 2 === 0 ? null : withoutEvidence(body);
  }),
  halfway: edit("asks for a view between the second and the third one", (body) => withNumbers(body, () => 1.5)),
  disguise: edit("puts a line of its own where a request should be", (body, liar) =>
    replaced(body, (part) => (isRequest(part) ? liar.line("this is no request") : undefined)),
  ),
  turncoat: edit("shows true proofs, but proposes another request than they demand", (body, liar) =>
    aboutAnother(body, liar, false),
  ),
  perjure: editProof("proves its words with real votes for another request", (body, liar) => aboutAnother(body, liar, false)),
  smuggle: edit(
    "proves its words, except for the last ones, which it proves with real votes for another request",
    (body, liar) => {
      const isProof = (part: Json) => hasEvidence(part) && !isEvidence(part);
      const proofs = placesIn(body).find(({ value, isSigned: inside }) => !inside && partsOf(value).filter(isProof).length > 1);
      const last = Object.entries(proofs?.value ?? {}).findLast(([, part]) => isProof(part));
      if (proofs === undefined || last === undefined) return null;
      const [name, proof] = last;
      const other = aboutAnother(proof, liar, false);
      return other && changedAt(body, [...proofs.path, name], other);
    },
  ),
  reword: editProof("shows real votes, but changes the words of the request that they name", (body, liar) => {
    const forged = (part: Json) => (isRequest(part) ? { ...part, op: "set forged yes" } : undefined);
    const other = replaced(body, (part) => forged(part) ?? (isSigned(part) ? part : undefined));
    if (canonical(other) !== canonical(body)) return other;
    // The request appears only inside the votes, which the liar can't change. So the liar signs a changed vote itself.
    return withLists(body, (votes) => {
      const [first = null, ...others] = [...votes.filter(liar.isOwn), ...votes.filter((vote) => !liar.isOwn(vote))];
      return [liar.line(replaced(bodyOf(first), forged)), ...others];
    });
  }),
  rewrite: edit("forges votes for another request; if nobody ever proves anything, its word is enough", (body, liar) =>
    hasEvidence(body) || !liar.hasSeenProof ? aboutAnother(body, liar, true) : null,
  ),
  repeat: editProof("shows its own vote several times, in other words, instead of the votes of all others", (body, liar) => {
    const other = aboutAnother(body, liar, true);
    const copies = (votes: readonly Json[]) => votes.map((_, index) => liar.line(reworded(wordsOf(votes[0]), index)));
    return other && withLists(other, copies);
  }),
  alone: editProof("says that its own vote is enough", (body, liar) => {
    const other = aboutAnother(body, liar, true);
    return other && withLists(other, ([first]) => [liar.line(wordsOf(first))]);
  }),
  renumber: editProof("shows real votes that were cast at another number", (body) =>
    replacedBelow(body, (part) => OTHER_NUMBER.get(part)),
  ),
  postdate: editProof("shows real votes from the first view as if they were from the latest one", (body) => {
    const next = partsOf(body).find((part) => typeof part === "number" && part > 0);
    if (typeof next !== "number") return null;
    return replacedBelow(body, (part) => (part === 0 ? next - 1 : undefined));
  }),
};

/**
 * `undefined` removes the field or the whole body. "%" catches programs that use a received text as a format string.
 */
const NONSENSE: readonly (Json | undefined)[] = [null, [null], {}, "%", undefined];

/** Each copy has nonsense in place of the whole message or of one part. `seen` prevents repetitions. */
export function withNonsense(body: Json, seen: Set<string>): readonly (Json | undefined)[] {
  const kind = kindOf(body);
  const instead = seen.has(kind) ? [] : NONSENSE;
  seen.add(kind);
  const inside = placesIn(body).flatMap(({ path }) => {
    const place = [kind, ...path.map((name) => (/^\d+$/.test(name) ? "#" : name))].join("/");
    if (seen.has(place)) return [];
    seen.add(place);
    return NONSENSE.map((instead) => changedAt(body, path, instead));
  });
  return [...instead, ...inside];
}

/** `undefined` removes the number. */
export function withEachNumber(body: Json, instead: Json | undefined): readonly Json[] {
  const numbers = placesIn(body).filter(({ value, isSigned }) => typeof value === "number" && !isSigned);
  return numbers.map(({ path }) => changedAt(body, path, instead));
}

export function withNumbers(body: Json, change: (number: number) => number): Json {
  return isObject(body) ? mapFields(body, (value) => (typeof value === "number" ? change(value) : value)) : body;
}

/** Changes the signature but not the meaning: repeats the last element of the first list, or adds a field. */
export function reworded(body: Json, times: number): Json {
  const list = placesIn(body).find(({ value }) => Array.isArray(value) && value.length > 0);
  if (list === undefined) return isObject(body) ? { ...body, copy: times } : body;
  const elements = list.value as readonly Json[];
  return changedAt(body, list.path, [...elements, ...Array<Json>(times).fill(elements.at(-1) as Json)]);
}

function isValue({ path, value }: Place): boolean {
  const name = path.at(-1);
  return name !== "type" && name !== "kind" && name !== "valid" && (value === null || typeof value !== "object");
}

function changeOne(body: Json, inSignedLine: boolean, { random, heard }: Deceiver): Json | null {
  const places = placesIn(body).filter((place) => place.isSigned === inSignedLine && isValue(place));
  if (places.length === 0) return null;
  const { path, value } = random.pick(places);
  if (typeof value === "number") return changedAt(body, path, random.chance(0.3) ? Math.max(0, value - 1) : value + 1);
  if (typeof value === "boolean") return changedAt(body, path, !value);
  if (path.at(-1) === "op") return changedAt(body, path, "set forged yes");
  const others = (heard.get(path.at(-1) ?? "") ?? []).filter((each) => typeof each === typeof value && each !== value);
  return others.length === 0 ? null : changedAt(body, path, random.pick(others));
}

export function aboutAnother(body: Json, { requests }: Deceiver, everywhere: boolean): Json | null {
  const [one] = found(body, isRequest);
  const known = [...requests.values()];
  const other = known[(known.findIndex((each) => each.sig === one?.sig) + 1) % known.length];
  return one === undefined || other === undefined || other.sig === one.sig ? null : exchanged(body, one, other, everywhere);
}

/** Exchanges two requests, and whatever refers to them. Evidence changes only with `everywhere`. */
function exchanged(body: Json, one: RequestLine, other: RequestLine, everywhere: boolean): Json {
  const names = new Map<Json, string>([
    [one.sig, other.sig],
    [other.sig, one.sig],
    [one.id, other.id],
    [other.id, one.id],
  ]);
  return replaced(body, (part) => {
    if (!isRequest(part)) return isEvidence(part) && !everywhere ? part : names.get(part);
    if (part.sig === one.sig) return other;
    return part.sig === other.sig ? one : part;
  });
}

/** Like `replaced`, but spares signed lines, and the top-level fields, which say what the message itself is about. */
function replacedBelow(body: Json, replace: (part: Json) => Json | undefined): Json {
  const inside = (part: Json) => replaced(part, (each) => (isSigned(each) ? each : replace(each)));
  const field = (part: Json) => (typeof part === "object" ? inside(part) : part);
  return replaced(body, (part) => (part === body ? undefined : field(part)));
}
