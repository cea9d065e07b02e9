import { type ClientId, clientPrincipal, isObject, jsonIn, quoted, type ReplicaId, replicaPrincipal } from "@bft/core";
import { RISING, risingIn, risingText } from "../plan/moves.ts";
import { KIND, NAME, nameIn, type SentWording, type Wording } from "../plan/wording.ts";
import { refuse } from "./text.ts";

// A message is written as its kind and its fields: vote {view: 0, digest: <digest of set x a>}.
// That is JSON, but fields need no quotes, and names stand in angle brackets.

export const WORDING = new RegExp(`${KIND.source} \\{.*\\}`);
const SENDER = /(?: number ([1-9]\d{0,8}))? from (client )?(\d{1,9})/;
export const SENT_WORDING = new RegExp(`(?:${WORDING.source}|${KIND.source})${SENDER.source}`);

const FIELD = /^[a-z_$]\w{0,100}$/i;
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"?|<([^<>]*)>|(-?\d{1,15})\+(\d{0,9})k\b|([\w$]+)(:)?|[[\]{}]/gs;
const DEPTH_MAX = 100;
const LENGTH_MAX = 1 << 22;

export function writeWording({ kind, fields }: Wording): string {
  return `${kind} ${valueText(fields)}`;
}

function valueText(value: unknown): string {
  if (nameIn(value) !== null) return `<${nameIn(value)}>`;
  const rising = risingIn(value);
  if (rising !== null) return risingText(rising);
  if (Array.isArray(value)) return `[${value.map(valueText).join(", ")}]`;
  if (!isObject(value)) return typeof value === "string" ? quoted(value) : JSON.stringify(value ?? null);
  const fields = Object.entries(value).map(([name, part]) => `${FIELD.test(name) ? name : quoted(name)}: ${valueText(part)}`);
  return `{${fields.join(", ")}}`;
}

/** @param canRise whether its numbers can be written like `2+4k` */
export function readWording(text: string, canRise = false): Wording {
  if (text.length > LENGTH_MAX) refuse(`a message can have at most ${LENGTH_MAX} characters`, text);
  const kind = text.slice(0, text.indexOf(" "));
  let depth = 0;
  const json = text.slice(kind.length).replace(TOKENS, (token, ...[name, first, step, word, colon]: (string | undefined)[]) => {
    if (word === RISING || token === `"${RISING}"`) refuse("a field cannot have this name", token);
    if (first !== undefined && canRise) return JSON.stringify({ [RISING]: { first: Number(first), step: Number(step || 1) } });
    if (token === "{" || token === "[") depth += 1;
    if (token === "}" || token === "]") depth -= 1;
    if (depth > DEPTH_MAX) refuse(`a message can have at most ${DEPTH_MAX} levels`, text);
    if (name !== undefined) return JSON.stringify({ [NAME]: name });
    return colon === undefined ? token : `"${word}":`;
  });
  const fields = jsonIn(json);
  if (!isObject(fields)) refuse("a message must look like vote {view: 0, digest: <digest of set x a>}", text);
  return { kind, fields };
}

export function writeSentWording(wording: SentWording): string {
  const { signer, nth } = wording;
  return `${writeWording(wording)}${nth === 1 ? "" : ` number ${nth}`} from ${signer.role === "client" ? "client " : ""}${signer.id}`;
}

export function readSentWording(text: string): SentWording {
  const end = text.lastIndexOf("}") + 1;
  if (end === 0) return readSentWording(text.replace(" ", " {} "));
  const [, nth = 1, client, id] = SENDER.exec(text.slice(end)) ?? [];
  const signer = client === undefined ? replicaPrincipal(Number(id) as ReplicaId) : clientPrincipal(Number(id) as ClientId);
  return { ...readWording(text.slice(0, end)), signer, nth: Number(nth) };
}
