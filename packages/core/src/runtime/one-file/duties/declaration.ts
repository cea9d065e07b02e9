import { isObject, mapFields } from "../../../base/collections.ts";
import { nearest } from "../../../base/nearest.ts";
import type { Path } from "../expanded.ts";
import { declaresMessages } from "../fields.ts";
import type { CertificateRule, ChainRule, DecisionRule, MessageRule, Protocol, Row } from "../interface.ts";

/** What a file leaves to `bft`, read from its table. */
export interface Duties {
  readonly seqField: string;
  readonly viewField: string;
  readonly messages: Readonly<Record<string, MessageRule>>;
  readonly certificates: Readonly<Record<string, CertificateRule>>;
  readonly paths: readonly Path[];
  /** The names of the certificates in the pool, and of those among them that are passed on. */
  readonly kept: readonly string[];
  readonly forwarded: readonly string[];
  /** The names of the certificates in which a liar's vote can claim what no correct voter has checked (claims.ts). */
  readonly claiming: readonly string[];
  readonly chain: ChainRule | null;
}

/** The kinds of messages that `bft` adds to the table. */
export const ADDED = { decided: "decided", forward: "forward", wanted: "want-blocks", blocks: "blocks" } as const;

/** The kind of the message that carries what is attached to a message of this kind. */
export function evidenceKind(kind: string): string {
  return `${kind}-evidence`;
}

/** The kind of the message that carries the evidence for a vote in a certificate of this name. */
export function relayKind(name: string): string {
  return `evidence-for-${name}`;
}

/** The field of such a message that has the certificate. */
export const CERTIFIED = "certifiedBy";

/** How many blocks a proof of a decision can have. */
export const PATH_MAX = 64;

function isRule(row: Row | MessageRule): row is MessageRule {
  return isObject(row) && isObject(row.signed);
}

/** Null if the file asks for nothing. @throws RangeError if what it asks for is invalid */
export function dutiesOf(protocol: Protocol): Duties | null {
  if (!declaresMessages(protocol)) return null;
  const { messages = {}, certificates = {}, words = {}, decides } = protocol;
  const marked = (mark: "keep" | "forward") => Object.keys(certificates).filter((name) => certificates[name]?.[mark] === true);
  // A module of an earlier release can use these names for something else.
  const chain = isObject(protocol.chain) && "of" in protocol.chain ? protocol.chain : null;
  const hasDecides = Array.isArray(decides);
  if (typeof decides === "string" && Object.hasOwn(certificates, decides))
    throw new RangeError(`decides must be a list: decides: ["${decides}"]`);
  for (const [kind, row] of Object.entries(messages)) if (!isRule(row)) checkPlainRow(kind, row);
  const hasMarks = marked("keep").length + marked("forward").length > 0;
  if (!hasDecides && !hasMarks && chain === null && !Object.values(messages).some(isRule)) return null;
  const paths = hasDecides ? decides.map((rule) => pathOf(rule, certificates)) : [];
  if (hasDecides && paths.length === 0) throw new RangeError(`decides needs a certificate, such as: decides: ["commit"]`);
  const needed = [...paths.flatMap((path) => path.certificates), ...marked("keep"), ...marked("forward")];
  const rules = mapFields(messages, (row): MessageRule => (isRule(row) ? row : { signed: row }));
  const duties = {
    seqField: words.seq ?? "seq",
    viewField: words.view ?? "view",
    messages: rules,
    certificates,
    paths,
    kept: Object.keys(certificates).filter((name) => needed.includes(name)),
    forwarded: marked("forward"),
    claiming: Object.entries(certificates).flatMap(([name, rule]) => (canClaim(rule, rules[rule.of]) ? name : [])),
    chain,
  };
  if (chain !== null) checkChain(duties, chain);
  for (const [kind, rule] of Object.entries(duties.messages)) checkMessage(duties, kind, rule);
  for (const name of duties.kept) checkKept(duties, name);
  for (const path of paths) checkPath(duties, path);
  return duties;
}

/** A quorum of equal votes needs no further check, because one of them is that of a correct replica. */
function canClaim({ same, votes, fewer = 0 }: CertificateRule, vote: MessageRule | undefined): boolean {
  if (!Array.isArray(same) || vote === undefined || Object.keys(vote.attached ?? {}).length === 0) return false;
  const canDiffer = Object.keys(vote.signed).some((field) => !same.includes(field));
  return canDiffer || typeof votes === "function" || fewer > 0;
}

function pathOf(rule: DecisionRule, certificates: Duties["certificates"]): Path {
  const { by, ancestor = 0, when } = (isObject(rule) ? rule : { by: rule }) as Partial<Path> & { by: unknown };
  const names: readonly unknown[] = [by].flat();
  if (names.length === 0 || names.some((name) => typeof name !== "string"))
    throw new RangeError(`each item of decides must look like "commit", ["polka", "commit"] or { by: "qc", ancestor: 1 }`);
  for (const name of names as readonly string[]) oneOf("decides names the unknown certificate", name, Object.keys(certificates));
  if (isObject(rule)) for (const field of Object.keys(rule)) oneOf("decides has the unknown field", field, PATH_FIELDS);
  if (!Number.isInteger(ancestor) || ancestor < 0 || ancestor >= PATH_MAX)
    throw new RangeError(`decides: ancestor must be a whole number from 0 to ${PATH_MAX - 1}, not ${ancestor}`);
  if (when !== undefined && typeof when !== "function") throw new RangeError("decides: when must be a function");
  const namesBatch = (name: string) => certificates[name]?.same?.includes("digest") === true;
  const sorted = (names as string[]).toSorted((a, b) => Number(namesBatch(b)) - Number(namesBatch(a)));
  return { certificates: sorted as [string, ...string[]], ancestor, when };
}

const PATH_FIELDS = ["by", "ancestor", "when"];
const MESSAGE_FIELDS = ["signed", "attached", "resend", "counts"];
const SIMPLE = /^(number|integer|boolean|digest|text)( \| null)?$/;

/** @throws RangeError unless `name` is among `known` */
function oneOf(what: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return;
  const meant = nearest(name, known);
  throw new RangeError(`${what} "${name}"; ${meant === null ? `there are ${known.join(", ")}` : `did you mean "${meant}"?`}`);
}

/** @throws RangeError if an option stands among the fields. None of these values is a type. */
function checkPlainRow(kind: string, row: Readonly<Record<string, unknown>>): void {
  const { counts, resend, attached } = row ?? {};
  if (counts === "first" || counts === "each" || typeof resend === "number" || isObject(attached))
    throw new RangeError(`${kind} has an option, so its fields go into "signed": ${kind}: { signed: { … }, resend: 2 }`);
}

function checkMessage({ seqField, viewField, chain }: Duties, kind: string, rule: MessageRule): void {
  const { signed, attached = {}, resend, counts } = rule;
  for (const field of Object.keys(rule)) oneOf(`the message "${kind}" has the unknown option`, field, MESSAGE_FIELDS);
  if (counts !== undefined) oneOf(`${kind}.counts has the unknown value`, String(counts), ["first", "each"]);
  if (resend !== undefined && !(resend >= 1 && (Number.isInteger(resend) || resend === Number.POSITIVE_INFINITY)))
    throw new RangeError(`${kind}.resend must be a number of ${viewField}s from 1, or Infinity, not ${JSON.stringify(resend)}`);
  const places = chain === null ? [viewField, seqField] : [viewField];
  if ((resend !== undefined || counts !== undefined) && !places.some((field) => field in signed))
    throw new RangeError(`${kind} has resend or counts, so it needs the field "${places.join('" or "')}"`);
  if (!isObject(attached)) throw new RangeError(`${kind}.attached must look like this: { qc: "qc | null" }`);
  if (Object.keys(attached).length === 0) return;
  const twice = Object.keys(attached).find((field) => field in signed);
  if (twice !== undefined) throw new RangeError(`${kind}.${twice} is both signed and attached`);
  const large = Object.keys(signed).find((field) => !SIMPLE.test(String(signed[field])));
  if (large !== undefined)
    throw new RangeError(
      `${kind} has attached fields, so it can sign only numbers, digests, strings and booleans; attach ${large}`,
    );
}

function sameOf({ certificates }: Duties, name: string): readonly string[] {
  const same = certificates[name]?.same;
  return Array.isArray(same) ? same : [];
}

function checkKept(duties: Duties, name: string): void {
  const { seqField, viewField, chain, paths } = duties;
  const same = sameOf(duties, name);
  if (same.includes(seqField) && chain === null) return;
  const what = `the certificate "${name}" is kept until a decision makes it needless`;
  if (!same.includes(viewField))
    throw new RangeError(`${what}, so its "same" needs ${chain === null ? `"${seqField}" or ` : ""}"${viewField}"`);
  if (paths.length === 0) throw new RangeError(`${what}, so its "same" needs "${seqField}", or the file needs "decides"`);
}

function checkPath(duties: Duties, { certificates: [first, ...others], ancestor, when }: Path): void {
  const { seqField, viewField, chain } = duties;
  const needed = [seqField, "digest", ...(chain === null ? [] : ["id", viewField]), ...(others.length > 0 ? [viewField] : [])];
  const missing = needed.find((field) => !sameOf(duties, first).includes(field));
  if (missing !== undefined) throw new RangeError(`the certificate "${first}" decides, so its "same" needs "${missing}"`);
  const loose = others.find((name) => !sameOf(duties, name).includes(viewField));
  if (loose !== undefined)
    throw new RangeError(`the certificate "${loose}" decides together with "${first}", so its "same" needs "${viewField}"`);
  if (chain === null && (ancestor > 0 || when !== undefined))
    throw new RangeError(`decides: "ancestor" and "when" are about blocks, so the file needs "chain"`);
}

function checkChain({ messages, seqField, paths }: Duties, { of, header }: ChainRule): void {
  oneOf("chain names the unknown kind", String(of), Object.keys(messages));
  if (paths.length === 0) throw new RangeError(`a file with "chain" needs "decides"`);
  if (!Array.isArray(header)) throw new RangeError(`chain needs a list "header", such as ["${seqField}", "digest", "parent"]`);
  if (messages[of]?.attached !== undefined)
    throw new RangeError(
      `${of} is a block, whose id covers only its header; so it needs no "attached", and can sign those fields`,
    );
  const fields = messages[of]?.signed ?? {};
  const types = { [seqField]: "number", digest: "digest", parent: "digest | null", id: "digest", batch: "batch" };
  for (const [field, type] of Object.entries(types))
    if (fields[field] !== type) throw new RangeError(`${of} is a block of a chain, so it needs the field ${field}: "${type}"`);
  const missing = [seqField, "digest", "parent"].find((field) => !header.includes(field));
  if (missing !== undefined) throw new RangeError(`the header of a chain needs "${missing}", because a block's id must cover it`);
  for (const field of header) {
    oneOf(`chain: a ${of} has no field`, field, Object.keys(fields));
    if (field === "id" || !SIMPLE.test(String(fields[field])))
      throw new RangeError(`the header of a chain can't have "${field}"; it has numbers, digests and strings, and no id`);
  }
}
