import { misuse } from "@bft/basics/cli-error";
import type { Place, SuggestedCommand } from "@bft/basics/commands";
import { printable } from "@bft/basics/format";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { exampleOperations, submitCommand, submitToTry } from "@bft/cluster/folder/examples";
import { SERVICES } from "@bft/core";
import { type SubmitOutcome, serviceInUse } from "@bft/replica";
import { OPERATIONS, ownWord, synonym } from "../command-line/other-words.ts";
import { refuseOddSpace, withoutOddQuotes } from "../command-line/pasted.ts";

/** How many arguments each operation needs. */
type Forms = ReadonlyMap<string, number>;

/** Stops only what is evidently not what the user meant. The service decides about everything else. */
export function refuseSlips({ dir, config }: Cluster, operations: readonly string[], flags = ""): void {
  const { name, usage } = serviceInUse(dir, config);
  const forms = formsIn(usage);
  for (const operation of operations) {
    // The last argument can be free text, in which no-break spaces are allowed.
    // So check only the words before it, and the last character.
    refuseOddSpace(operation, operation.split(" ", forms.get(wordOf(operation)) ?? 1).join(""));
    refuseOddSpace(operation, operation.slice(-1));
  }
  const isBuiltIn = SERVICES.get(name)?.usage === usage;
  const refuse = (why: string, meant: readonly string[]) =>
    misuse(`${why}: ${submitCommand({ dir }, isBuiltIn ? meant.map((each) => asKnown(each, forms)) : meant, flags)}`);
  // A user's service can have operations that its usage omits.
  const [first = "", second] = operations;
  const isStrange = isBuiltIn && second !== undefined && !forms.has(first) && !first.includes(" ");
  const whole = withQuotes(operations, usage) ?? (isStrange ? [operations.join(" ")] : null);
  if (whole !== null) throw refuse("put quotes around an operation of several words", whole);
  if (isBuiltIn && operations.some((operation) => withoutOddQuotes(operation) !== operation))
    throw refuse("these quotes are part of the operation; did you mean", operations);
}

/** Advice for an answered request that probably did not do what the user meant, or null. */
export function hintAbout(
  cluster: Cluster,
  { operations, results }: Pick<SubmitOutcome, "operations" | "results">,
  place: Place = "shell",
): string | null {
  for (const [index, operation] of operations.entries()) {
    const hint = results[index]?.ok ? storedSignHint(cluster, operation, place) : refusalHint(cluster, operation, place);
    if (hint !== null) return hint;
  }
  return null;
}

/** The value of `set` is the rest of the line, so `set x = 5` stores `= 5`. */
function storedSignHint({ dir, config }: Cluster, operation: string, place: Place): string | null {
  const [, key, stored, meant] = /^set (\S+) (:?= +(\S.{0,80}))$/.exec(operation) ?? [];
  if (key === undefined || config.service !== "kv" || config.module !== null) return null;
  const instead = submitCommand({ dir }, [`set ${key} ${meant}`]).typed(place);
  return printable(`this has stored "${stored}", because set needs no equals sign; try: ${instead}`);
}

function refusalHint(cluster: Cluster, operation: string, place: Place): string | null {
  const instead = insteadOf(cluster, operation);
  if (instead === null) return null;
  const word = wordOf(operation);
  return `the replicas agreed to refuse it${whyRefused(cluster, word) || omittedByRefusal(cluster, word)}; try: ${instead.typed(place)}`;
}

/** The list in kv's refusal is a replicated result. It must stay as it is, or releases would disagree about it. */
function omittedByRefusal({ dir, config }: Cluster, word: string): string {
  if (config.service !== "kv" || config.module !== null) return "";
  return formsIn(serviceInUse(dir, config).usage).has(word) ? "" : "; kv also knows incr <key> <by>";
}

function whyRefused({ dir, config }: Cluster, word: string): string {
  if (config.module !== null) return "";
  if (config.service === "kv" && word === "put") return ", because put is the gateway's form of set, with a deadline";
  const forms = formsIn(serviceInUse(dir, config).usage);
  return !forms.has(word) && forms.has(word.toLowerCase()) ? ", because operations are in lower case" : "";
}

/** What to submit instead of an operation that the service has refused. Null if the operation looks right. */
function insteadOf(cluster: Cluster, operation: string): SuggestedCommand | null {
  const { name, usage } = serviceInUse(cluster.dir, cluster.config);
  const forms = formsIn(usage);
  const meant = SERVICES.get(name)?.usage === usage ? asKnown(operation, forms) : operation;
  if (meant !== operation) return submitCommand(cluster, [meant]);
  const isRight = forms.has(wordOf(operation)) && isComplete(operation, forms);
  const [example = operation] = exampleOperations(cluster);
  return isRight || example === operation ? null : submitToTry(cluster);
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
