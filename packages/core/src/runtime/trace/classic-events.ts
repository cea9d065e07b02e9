import { isObject } from "../../base/collections.ts";
import type { ClassicMessage, FieldValue } from "../classic/run.ts";
import { boolean, field, kind, list, natural, orNull, text } from "./schema.ts";

const WORD = /^[\w-]{1,20}$/;

function isValue(content: unknown): boolean {
  return typeof content === "string" ? WORD.test(content) : Number.isSafeInteger(content);
}

function isContent(content: unknown): boolean {
  if (!Array.isArray(content)) return content === null || typeof content === "boolean" || isValue(content);
  return content.every((item) => (isObject(item) ? isValue(item["from"]) && isValue(item["value"]) : isValue(item)));
}

const value = field<number | string>(isValue);
const message = field<ClassicMessage>(
  (given) => isObject(given) && typeof given["kind"] === "string" && Object.values(given).every(isContent),
);
const instance = natural;
const round = natural;

/** What a replica reports about an instance of a classic. Without rounds, `round` is 0. */
export const CLASSIC_REPORTS = {
  "instance-began": kind(
    { instance, input: orNull(value), absent: list(natural), isLying: boolean },
    ({ instance, input }) => `begins instance ${instance}${input === null ? "" : ` with the input ${input}`}`,
  ),
  /** The rules act the same in two rounds that begin with the same `fingerprint`. */
  "round-began": kind({ instance, round, fingerprint: text }, ({ round }) => `begins round ${round}`),
  /** What the rules have told. Only the receivers' events show what a liar has sent instead. */
  told: kind(
    { instance, round, to: list(natural), message },
    ({ to, message }) => `has for ${to.join(", ")}: ${messageText(message)}`,
  ),
  heard: kind(
    { instance, round, from: natural, message },
    ({ round, from, message }) => `hears from ${from}${round === 0 ? "" : ` for round ${round}`}: ${messageText(message)}`,
  ),
  /** `heard` are the other replicas whose packets count in this round. */
  "round-ended": kind(
    { instance, round, heard: list(natural) },
    ({ round, heard }) => `ends round ${round}, and has heard ${heard.join(", ") || "nobody else"}`,
  ),
  tossed: kind({ instance, round, value }, ({ value }) => `tosses its coin: ${value}`),
  output: kind({ instance, round, value: orNull(value) }, ({ value }) => `outputs ${value}`),
  /** Ends each step without a clock. If a trace stops before it, the replica might have had more to do. */
  waits: kind({ instance }, () => "waits for messages"),
  "instance-ended": kind({ instance }, ({ instance }) => `ends instance ${instance}`),
  "instance-forgotten": kind({ instance }, ({ instance }) => `forgets instance ${instance}, to make room`),
  "rules-failed": kind({ instance, error: text }, ({ instance, error }) => `gives up instance ${instance}: ${error}`),
};

/** Such as `chain {value: 1, signatures: [0, 2]}`. */
function messageText({ kind, ...fields }: ClassicMessage): string {
  const texts = Object.entries(fields).map(([name, content]) => `${name}: ${contentText(content)}`);
  return `${kind} {${texts.join(", ")}}`;
}

function contentText(content: FieldValue): string {
  if (typeof content !== "object" || content === null) return String(content);
  return `[${content.map((item) => (typeof item === "number" ? item : item.from)).join(", ")}]`;
}
