import { mapFields, objectOf } from "../../../base/collections.ts";
import type { RuntimeProtocol } from "../expanded.ts";
import type { Protocol, Replica, Row } from "../interface.ts";
import { checkRules } from "../replica/interpreter.ts";
import { type FieldType, linkedKindsOf, tableOf } from "../table/table.ts";
import { Assistant, type Layout } from "./assistant.ts";
import { AssistedReplica } from "./assisted.ts";
import { WANTED_MAX } from "./blocks.ts";
import { ADDED, CERTIFIED, type Duties, dutiesOf, evidenceKind, PATH_MAX, relayKind } from "./declaration.ts";

/** The record of a block's header. */
const HEADER = "block-header";

/** The record around the certificate of a relay, whose attached fields can have a certificate of the same name. */
const holderOf = (name: string) => `relayed-${name}`;

/**
 * Turns a file that leaves duties to `bft` into one that does them itself, with more messages in its table and an
 * `Assistant` around its rules. So sizes, checks, lies and transcripts cover those messages like any others.
 * @throws RangeError if the declaration is invalid
 */
export function expanded(file: Protocol): RuntimeProtocol {
  const duties = dutiesOf(file);
  if (duties === null) return file;
  const { messages, certificates, forwarded, claiming, chain, paths, seqField, viewField } = duties;
  const forwardedBy = [seqField, viewField].filter((field) =>
    forwarded.every((name) => certificates[name]?.same.includes(field)),
  );
  const rows = rowsOf(duties, forwardedBy);
  const header = chain && objectOf([...chain.header, "id"], (field) => messages[chain.of]?.signed[field] as string);
  const holders = Object.fromEntries(claiming.map((name) => [holderOf(name), { [name]: name }]));
  const records = { ...file.records, ...holders, ...(header !== null && { [HEADER]: header }) };
  const table = tableOf(derived(file, { messages: rows, records }));
  if (file.window === true || linkedKindsOf(table).size > 0)
    throw new RangeError(`decides, keep, forward and the options of messages don't work with a window, or in a DAG`);
  const resent = new Map<string, number>();
  for (const [kind, { resend, counts }] of Object.entries(messages))
    if (resend !== undefined || counts === "each") for (const each of [kind, evidenceKind(kind)]) resent.set(each, resend ?? 1);
  const carriers = new Set([...(table ?? [])].flatMap(([kind, type]) => (hasCertificate(type) ? kind : [])));
  const layout: Layout = { forwardedBy, carriers, resent };
  const passingKinds = forwarded.length > 0 ? [ADDED.forward] : [];
  const backed = Object.keys(messages).find((kind) => Object.hasOwn(rows, evidenceKind(kind)) && messages[kind]?.attached);
  const counted = (counts: string) => Object.keys(messages).filter((kind) => messages[kind]?.counts === counts);
  return derived(file, {
    messages: rows,
    records,
    paths,
    addedKinds: Object.keys(rows).filter((kind) => !Object.hasOwn(messages, kind)),
    resentKinds: [...resent.keys(), ...passingKinds, ...claiming.map(relayKind)],
    passingKinds,
    firstCounts: counted("first"),
    eachCounts: counted("each"),
    start(replica: Replica) {
      const assistant = new Assistant(duties, layout, replica);
      const assisted = new AssistedReplica(replica, assistant, { chain: chain !== null, decides: paths.length > 0 });
      assistant.rules = checkRules(file.start(assisted as unknown as Replica));
      if (backed !== undefined && assistant.rules.justifies === undefined)
        throw new RangeError(`${backed} has attached fields, so start() must return the rule justifies(), which checks them`);
      return assistant;
    },
  });
}

/** The simulator's copy of a module inherits fields, which must stay. */
function derived(file: Protocol, changes: Partial<RuntimeProtocol>): RuntimeProtocol {
  return Object.create(file, Object.getOwnPropertyDescriptors(changes));
}

function rowsOf(duties: Duties, forwardedBy: readonly string[]): Readonly<Record<string, Row>> {
  const { messages, certificates, paths, forwarded, claiming, chain, seqField } = duties;
  const rows: Record<string, Row> = mapFields(messages, ({ signed }) => signed);
  const add = (kind: string, reason: string, row: Row) => {
    if (Object.hasOwn(rows, kind))
      throw new RangeError(`because of ${reason}, bft sends "${kind}" itself; remove or rename yours`);
    rows[kind] = row;
  };
  const optional = (names: readonly string[]) => objectOf(names, (name) => `${name} | null`);
  for (const [kind, { signed, attached = {} }] of Object.entries(messages))
    if (Object.keys(attached).length > 0) add(evidenceKind(kind), `${kind}.attached`, { ...signed, ...attached });
  const vote = messages[certificates[forwarded[0] ?? ""]?.of ?? ""]?.signed;
  if (forwarded.length > 0)
    add(ADDED.forward, `"forward: true"`, {
      ...objectOf(forwardedBy, (field) => vote?.[field] ?? "number"),
      ...optional(forwarded),
    });
  if (paths.length > 0)
    add(ADDED.decided, `"decides"`, {
      [seqField]: "number",
      batch: "batch",
      ...optional(paths.flatMap((path) => path.certificates)),
      ...(chain !== null && { headers: `${HEADER}[${PATH_MAX}]` }),
    });
  if (chain !== null) {
    add(ADDED.wanted, `"chain"`, { ids: `digest[${WANTED_MAX}]` });
    add(ADDED.blocks, `"chain"`, { headers: `${HEADER}[${WANTED_MAX}]` });
  }
  for (const name of claiming) {
    const kind = certificates[name]?.of ?? "";
    add(relayKind(name), `${kind}.attached`, { ...rows[evidenceKind(kind)], [CERTIFIED]: holderOf(name) });
  }
  return rows;
}

function hasCertificate(type: FieldType): boolean {
  if (type.is === "record") return [...type.fields.values()].some(hasCertificate);
  return "of" in type ? hasCertificate(type.of) : type.is === "certificate";
}
