/** Why a replica asks for another view. Traces store the sentence, so a sentence must never change. */
const SENTENCES = {
  "request-late": "request {request} was not executed within {ms} ms",
  "request-passed-over": "request {request} was not executed within {ms} ms, although others were",
  "slow-primary":
    "replica {replica} was slow to propose {late} of the last {all} requests, although it had nothing else to propose",
  "no-new-view": "no new-view from replica {replica} within {ms} ms",
  "others-ask": "{count} replicas ask for view {view} or later",
  stops: "this replica is about to stop",
  "primary-stops": "replica {replica} hands over",
  "leader-stops": "leader {replica} hands over",
  rejoined: "replica {replica} has joined again",
  "nobody-elected": "no leader was elected in time",
  "leader-silent": "no message from leader {replica} arrived in time",
  "ballot-unled": "ballot {view} has no leader",
  "ballot-silent": "no message from the leader of ballot {view}",
} as const;

type Sentences = typeof SENTENCES;
type FieldsIn<Sentence> = Sentence extends `${string}{${infer Field}}${infer Rest}` ? Field | FieldsIn<Rest> : never;
type ValuesIn<Sentence> = { readonly [Field in FieldsIn<Sentence>]: Field extends "request" ? string : number };

export type ReasonForView = { [Kind in keyof Sentences]: { readonly kind: Kind } & ValuesIn<Sentences[Kind]> }[keyof Sentences];

const FIELD = /\{(\w+)\}/g;
const PATTERNS = Object.entries(SENTENCES).map(([kind, sentence]) => {
  const source = sentence.replace(FIELD, (_, field) => `(?<${field}>${field === "request" ? "\\S+" : "\\d+(?:\\.\\d+)?"})`);
  return { kind, pattern: new RegExp(`^${source}$`) };
});

export function viewReasonText(reason: ReasonForView): string {
  return SENTENCES[reason.kind].replace(FIELD, (_, field: keyof ReasonForView) => reason[field]);
}

/** Returns null for any other sentence, such as one of a liar or of a later release. */
export function readViewReason(text: string): ReasonForView | null {
  for (const { kind, pattern } of PATTERNS) {
    const match = pattern.exec(text);
    if (match === null) continue;
    const values = Object.entries(match.groups ?? {}).map(([field, value]) => [
      field,
      field === "request" ? value : Number(value),
    ]);
    return { kind, ...Object.fromEntries(values) };
  }
  return null;
}
