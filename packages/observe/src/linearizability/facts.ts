import {
  codeIn,
  getOrCreate,
  isCodeOperation,
  isIdempotencyOperation,
  MerkleStore,
  markedBy,
  type OperationResult,
  PrefixStore,
  readMulti,
  SERVICES,
  type Service,
} from "@bft/core";
import type { History, HistoryOperation } from "./history.ts";
import type { State } from "./model.ts";

/** Facts about a service's operations. They make the search smaller, but never change its verdict. */
export interface ServiceFacts {
  /** True if the answers do not depend on the client. */
  readonly anonymous: boolean;
  /** The keys that the operation can change or depend on. Null means any key. */
  touches(operation: string): Touched | null;
  /** True if an operation with this result never changes anything. Null stands for any result. */
  changesNothing(operation: string, result: OperationResult | null): boolean;
  exchange(request: HistoryOperation): Exchange | null;
  /** Replaces requests with equivalent ones, to make more of them identical. Keeps their order. */
  alike(history: History): History;
}

/** What a request needs from earlier requests, and what it leaves for later ones. */
export interface Exchange {
  /** Facts that must be true for the request to get its answer. */
  readonly needs: readonly Fact[];
  /** The request's answer and effect depend only on these facts and on the values of the keys in `usesValuesOf`. */
  readonly uses: readonly Fact[];
  readonly usesValuesOf: readonly string[];
  readonly usesEverything: boolean;
  /** All facts that the request can establish. */
  readonly leaves: readonly Fact[];
}

/** The key has this value. Null means that the key does not exist. */
export interface Fact {
  readonly key: string;
  readonly value: string | null;
}

export function factName({ key, value }: Fact): string {
  return JSON.stringify([key, value]);
}

interface Touched {
  readonly keys?: readonly string[];
  readonly prefixes?: readonly string[];
}

export function together(all: readonly Touched[]): Required<Touched> {
  return { keys: all.flatMap(({ keys = [] }) => keys), prefixes: all.flatMap(({ prefixes = [] }) => prefixes) };
}

export function isEffectless(facts: ServiceFacts, { operations, results }: HistoryOperation): boolean {
  return operations.every((operation, i) => facts.changesNothing(operation, results?.[i] ?? null));
}

/** How many accounts an operation names. `open/2` means the operation `open` with two arguments. */
const ACCOUNTS: Readonly<Record<string, number>> = { "open/2": 1, "balance/1": 1, "transfer/3": 2 };

const BUILT_IN: Readonly<Record<string, Partial<ServiceFacts>>> = {
  kv: { touches, changesNothing, exchange, alike },
  counter: { changesNothing: (operation) => operation === "get" },
  bank: {
    touches(operation) {
      const [word, ...args] = operation.split(" ");
      return operation === "total" ? null : { keys: args.slice(0, ACCOUNTS[`${word}/${args.length}`] ?? 0) };
    },
    changesNothing: (operation) => /^(balance [^ ]*|total)$/.test(operation),
  },
};

/**
 * All idempotency keys count as this one key of the store.
 * They depend on each other, because a new one can displace an old one.
 */
const MEMORY = "\0once";

/** Returns undefined unless the code of a built-in service runs throughout the history. */
function builtInFacts(service: Service, history: History, initial: State): Partial<ServiceFacts> | undefined {
  // A cluster has its own copy of the service, so compare the code and not the objects.
  if (SERVICES.get(service.name)?.execute !== service.execute) return undefined;
  const store = new MerkleStore();
  store.restore(initial);
  // Earlier releases could give a built-in service the user's code.
  const sendsCode = ({ operations, results }: HistoryOperation) => operations.some(isCodeOperation) && results?.[0]?.ok !== false;
  if (service.builder !== undefined && (codeIn(store) !== null || history.some(sendsCode))) return undefined;
  const known = BUILT_IN[service.name];
  const [listed] = new PrefixStore(store, "s/").scan(LISTED, null, 1);
  const hasDeadlines = service.name === "kv" && listed?.[0].startsWith(LISTED) === true;
  return hasDeadlines ? { ...known, touches: touchesWithUnknownDeadlines } : known;
}

/** If deadlines were set before the history began, it doesn't show which keys a sweep can remove. */
function touchesWithUnknownDeadlines(operation: string): Touched | null {
  const touched = touches(operation);
  return touched.prefixes?.includes(LISTED) ? null : touched;
}

export function factsOf(service: Service, history: History = [], initial: State = null): ServiceFacts {
  const known = builtInFacts(service, history, initial);
  return {
    anonymous: known !== undefined,
    touches: (operation) => (isIdempotencyOperation(operation) ? { keys: [MEMORY] } : (known?.touches?.(operation) ?? null)),
    changesNothing(operation, result) {
      if (isIdempotencyOperation(operation)) return false;
      return result?.ok === false || known?.changesNothing?.(operation, result) === true;
    },
    exchange: known?.exchange ?? (() => null),
    alike: known?.alike ?? ((history) => history),
  };
}

const exchanges = new WeakMap<HistoryOperation, Exchange | null>();

function exchange(request: HistoryOperation): Exchange | null {
  return getOrCreate(exchanges, request, () => exchangeOf(request));
}

function touches(operation: string): Touched {
  const touched = touchedByGateway(operation);
  if (touched !== null) return touched;
  const multi = readMulti(operation);
  if (multi !== null) return together([...Object.keys(multi.if ?? {}).map(touchedByCondition), ...multi.do.map(touches)]);
  const read = readKv(operation);
  if (read === null) return {};
  return read.word === "scan" ? { prefixes: [read.prefix] } : { keys: [read.key] };
}

function touchedByCondition(entry: string): Touched {
  const marked = markedBy(entry) ?? { key: entry };
  return "key" in marked ? { keys: [marked.key] } : { prefixes: [marked.prefix] };
}

function changesNothing(operation: string, result: OperationResult | null): boolean {
  if (touchedByGateway(operation) !== null) {
    const [word = ""] = operation.split(" ", 1);
    return ONLY_READ.includes(word) || (WITH_DEADLINE.includes(word) && result?.value === null);
  }
  const multi = readMulti(operation);
  if (multi !== null) return result?.value === null || multi.do.every((each) => changesNothing(each, null));
  const read = readKv(operation);
  if (read === null) return true;
  if (read.word === "del") return result?.value === null;
  if (read.word === "cas") return result?.value === "no";
  return read.word !== "set";
}

/**
 * A value doesn't matter if no request reads or compares it.
 * So all writes of such values to one key become the same write.
 */
function alike(history: History): History {
  const used = usesIn(history.map(exchange));
  if (used.everything) return history;
  const first = new Map<string, string>();
  const rewritten = (operation: string) => {
    const read = readKv(operation);
    return read?.word === "set" && !used.facts.has(factName(read)) ? getOrCreate(first, read.key, () => operation) : operation;
  };
  return history.map((request) => ({ ...request, operations: request.operations.map(rewritten) }));
}

/** What the answers to several requests depend on. An exchange of null can depend on everything. */
export function usesIn(exchanges: readonly (Exchange | null)[]) {
  return {
    everything: exchanges.some((each) => each === null || each.usesEverything),
    facts: new Set(exchanges.flatMap((each) => each?.uses.map(factName) ?? [])),
    keys: new Set(exchanges.flatMap((each) => each?.usesValuesOf ?? [])),
  };
}

function exchangeOf({ operations, results }: HistoryOperation): Exchange | null {
  // A request with an idempotency key might have no effect, depending on earlier requests.
  if (isIdempotencyOperation(operations[0] ?? "")) return null;
  const needs: Fact[] = [];
  const uses: Fact[] = [];
  const usesValuesOf: string[] = [];
  const leaves: Fact[] = [];
  const met = new Set<string>();
  let usesEverything = false;
  for (const [i, operation] of operations.entries()) {
    if (touchedByGateway(operation) !== null || readMulti(operation) !== null) return null;
    const read = readKv(operation);
    const result = results?.[i] ?? null;
    if (read === null) continue;
    if (result?.ok === false) {
      // In a read-only request, a cas is refused only if it would write. So the refusal depends on the expected value.
      if (read.word === "cas") uses.push({ key: read.key, value: read.expected });
      continue;
    }
    if (read.word === "scan") {
      usesEverything = true;
      continue;
    }
    const { key } = read;
    const use = (value: string | null) => {
      uses.push({ key, value });
      // An earlier request must have written the value, unless this request has no answer, or has already touched `key`
      // itself.
      if (result !== null && !met.has(key)) needs.push({ key, value });
    };
    switch (read.word) {
      case "get":
        if (result !== null) use(result.value);
        break;
      case "set":
        leaves.push({ key, value: read.value });
        break;
      case "del":
        if (result?.value === null) use(null);
        else if (result !== null) usesValuesOf.push(key);
        leaves.push({ key, value: null });
        break;
      case "cas":
        if (result?.value === "no") {
          // The key had a value other than the expected one, or did not exist.
          usesValuesOf.push(key);
          uses.push({ key, value: null }, { key, value: read.expected });
        } else {
          use(read.expected);
          leaves.push({ key, value: read.next });
        }
    }
    met.add(key);
  }
  return { needs, uses, usesValuesOf, usesEverything, leaves };
}

/** Null if the operation is not valid in kv, or if only `bft gateway` needs it. */
function readKv(operation: string) {
  const [word, key = "", ...rest] = operation.split(" ");
  const [expected = "", next = ""] = rest;
  switch (word) {
    case "get":
    case "del":
      return key !== "" && rest.length === 0 ? ({ word, key } as const) : null;
    case "set":
      return key !== "" && rest.length > 0 ? ({ word, key, value: rest.join(" ") } as const) : null;
    case "cas":
      return rest.length === 2 && ![key, expected, next].includes("") ? ({ word, key, expected, next } as const) : null;
    case "scan":
      return rest.length === 0 && !/\s/.test(key) ? ({ word, prefix: key } as const) : null;
    default:
      return null;
  }
}

/** For each key with a deadline, kv keeps another entry with this prefix. `purge` and `sweep` read these entries. */
const LISTED = "  ";

/** The operations of `bft gateway`. We read just enough of each to split a history by key. */
const ON_ONE_KEY = ["incr", "add", "sum", "append", "overwrite", "length", "range", "deadline"];
/** If the result is null, these operations changed nothing. */
const WITH_DEADLINE = ["put", "expire", "prolong"];
const ON_ALL_KEYS = ["keys", "clear", "empty"];
const ONLY_READ = ["length", "range", "deadline", "keys"];

function touchedByGateway(operation: string): Touched | null {
  const [word = "", key = ""] = operation.split(" ", 2);
  if (ON_ONE_KEY.includes(word)) return { keys: [key] };
  if (WITH_DEADLINE.includes(word)) return { keys: [key, LISTED + key] };
  if (word === "watch-keys") {
    const keys = operation.split(" ").slice(3);
    return { keys: keys.flatMap((each) => [each, LISTED + each]) };
  }
  if (word === "purge" || word === "sweep") return { prefixes: [LISTED] };
  return ON_ALL_KEYS.includes(word) ? { prefixes: [""] } : null;
}
