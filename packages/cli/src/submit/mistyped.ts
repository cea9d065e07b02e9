import { SERVICES } from "@bft/core";
import { dirFlag, serviceInUse } from "@bft/replica";
import type { Cluster } from "../cluster/cluster.js";
import { misuse } from "../command-line/errors.js";
import { OPERATIONS, ownWord, synonym } from "../command-line/other-words.js";
import { refuseOddSpace, withoutOddQuotes } from "../command-line/pasted.js";

/** An error lists only the first operations, because the key-value store's others are meant for the gateway. */
const NAMED_MAX = 5;

/** How many arguments each operation needs. */
type Forms = ReadonlyMap<string, number>;

export function submitToTry({ dir, config }: Cluster): string {
  const example = config.service === "kv" ? "set x 1" : serviceInUse(dir, config).examples?.[0];
  return `bft submit${dirFlag(dir)} ${example === undefined ? '"<operation>"' : quoted(example)}`;
}

function quoted(operation: string): string {
  return /["$`\\!]/.test(operation) ? `'${operation.replaceAll("'", "'\\''")}'` : `"${operation}"`;
}

export function refuseMistyped({ dir, config }: Cluster, operations: readonly string[]): void {
  const { name, usage } = serviceInUse(dir, config);
  const refuse = (why: string, meant: readonly string[]) =>
    misuse(`${why}: bft submit${dirFlag(dir)} ${meant.map(quoted).join(" ")}`);
  const forms = formsIn(usage);
  for (const operation of operations) {
    // The last argument can be free text, in which no-break spaces are allowed.
    // So check only the words before it, and the last character.
    refuseOddSpace(operation, operation.split(" ", forms.get(wordOf(operation)) ?? 1).join(""));
    refuseOddSpace(operation, operation.slice(-1));
  }
  // Suggest corrections only for built-in services. A user's service can have operations that its usage omits.
  const isBuiltIn = SERVICES.get(name)?.usage === usage;
  const [first = "", second] = operations;
  const isStrange = isBuiltIn && second !== undefined && !forms.has(first) && !first.includes(" ");
  const whole = withQuotes(operations, usage) ?? (isStrange ? [operations.join(" ")] : null);
  const typed = whole ?? operations;
  const meant = isBuiltIn ? typed.map((operation) => asKnown(operation, forms)) : typed;
  const wrong = typed.find((operation, index) => operation !== meant[index]);
  if (wrong !== undefined) throw refuse(`${name} has no operation "${wrong}"; did you mean`, meant);
  if (whole !== null) throw refuse("put quotes around an operation of several words", whole);
  if (isBuiltIn) for (const operation of operations) refuseMalformed(operation, name, usage);
}

/** The service would refuse the operation too, but only after the replicas have ordered it. */
function refuseMalformed(operation: string, service: string, usage: string): void {
  const word = wordOf(operation);
  const all = usage.split(" | ");
  const form = all.find((each) => wordOf(each) === word);
  if (form === undefined) throw misuse(`${service} has no operation "${word}"; it knows: ${all.slice(0, NAMED_MAX).join(" | ")}`);
  if (!isComplete(operation, formsIn(usage))) throw misuse(`"${operation}" is not complete; expected: ${form}`);
}

function wordOf(operation: string): string {
  return operation.split(" ", 1)[0] ?? "";
}

function isComplete(operation: string, forms: Forms): boolean {
  return operation.split(" ").length > (forms.get(wordOf(operation)) ?? 0);
}

/** Corrects `put x 1` to `set x 1`. The key-value store does have a `put`, but that one needs more arguments. */
function asKnown(operation: string, forms: Forms): string {
  const [word = "", ...rest] = withoutOddQuotes(operation).split(" ");
  const needed = forms.get(word);
  if (needed !== undefined && needed <= rest.length) return [word, ...rest].join(" ");
  const others = [...forms.keys()].filter((own) => (forms.get(own) ?? 0) <= rest.length);
  const instead = needed === undefined ? ownWord(word, others, OPERATIONS) : synonym(word, others, OPERATIONS);
  return [instead ?? word, ...rest].join(" ");
}

/** Reads a usage such as `get <key> | set <key> <value>`. */
function formsIn(usage: string): Forms {
  const forms = new Map<string, number>();
  for (const form of usage.split("|")) {
    const [word, ...others] = form.trim().match(/<[^>]*>|\S+/g) ?? [];
    if (word !== undefined && !word.startsWith("<")) forms.set(word, others.length);
  }
  return forms;
}

/**
 * Without quotes, the shell splits `set x 1`. Returns the operations that the user meant, or null if none was split.
 */
export function withQuotes(operations: readonly string[], usage: string): readonly string[] | null {
  const forms = formsIn(usage);
  const begins = (operation: string) => forms.has(wordOf(operation));
  const isTornApart = operations.some((operation, index) => {
    const next = operations[index + 1];
    if (next === undefined || !forms.has(operation) || isComplete(operation, forms)) return false;
    return !(begins(next) && isComplete(next, forms));
  });
  if (!isTornApart) return null;
  const meant: string[] = [];
  for (const operation of operations) {
    const last = meant.at(-1);
    if (last === undefined || (begins(operation) && isComplete(last, forms))) meant.push(operation);
    else meant[meant.length - 1] = `${last} ${operation}`;
  }
  return meant;
}
