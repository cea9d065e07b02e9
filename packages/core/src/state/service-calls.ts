import { InvariantError } from "../base/invariant.ts";
import { arrayIn, isWireText, quotedLength } from "../base/wire/text.ts";
import {
  CHARACTERS_PER_STEP,
  grouped,
  type OperationResult,
  OutOfStepsError,
  REQUEST_STEPS_MAX,
  type RequestContext,
  reasonOf,
  refused,
  STORE_CALL_STEPS,
  StepBudget,
  succeeded,
} from "./service.ts";
import { changeCode, isCodeOperation, type ServiceHolder, serviceNow } from "./service-code.ts";
import { PrefixStore, type Store } from "./store/store.ts";

/**
 * Limits the results of one request.
 * A leaf of the state tree can hold the results of 16 requests, and must fit into a message.
 */
const RESULTS_BYTES_MAX = 262_144;

const TOO_MANY_STEPS = `the operations of this request used more than ${grouped(REQUEST_STEPS_MAX)} steps; submit fewer operations per request`;

const LACKS_ROOM =
  /^(?:the operations? (?:of this request )?used more than [\d,]+ steps|the result has \d+ bytes, but this request has only )/;

/** Whether an operation failed only because its request exceeded a limit. Such an operation has changed nothing. */
export function lacksRoom({ ok, value }: OperationResult): boolean {
  return !ok && value !== null && LACKS_ROOM.test(value);
}

/** `store` is the part of `holder.store` that holds the service's data. */
type Call = (
  holder: ServiceHolder,
  store: Store,
  context: RequestContext & { readonly steps?: StepBudget },
  operations: readonly string[],
) => readonly OperationResult[];

export const callService: Call = (holder, store, { client, seq, steps = new StepBudget() }, operations) => {
  const context = { client, seq, steps };
  const service = serviceNow(holder);
  let bytesLeft = RESULTS_BYTES_MAX;

  function resultOf(operation: string): OperationResult {
    const isFirst = steps.left === REQUEST_STEPS_MAX;
    try {
      const { ok, value } = service.execute(store, operation, context);
      return { ok: ok === true, value };
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      return refused(error instanceof OutOfStepsError && !isFirst ? TOO_MANY_STEPS : reasonOf(error));
    }
  }

  return operations.map((operation) => {
    const execute = () => checked(resultOf(operation), bytesLeft);
    const result = steps.left > 0 ? holder.store.attempt(execute, ({ ok }) => ok) : refused(TOO_MANY_STEPS);
    const { value } = result;
    if (value !== null) bytesLeft = Math.max(0, bytesLeft - quotedLength(value));
    // Each character of a result costs a whole step, because every replica encodes, signs, keeps and sends it.
    steps.use(Math.ceil(operation.length / CHARACTERS_PER_STEP) + (value?.length ?? 0));
    return result;
  });
};

function checked(result: OperationResult, bytesMax: number): OperationResult {
  const { value } = result;
  if (value === null) return result;
  if (typeof value !== "string") return refused("the service returned no result");
  if (!isWireText(value)) return refused("the result is not well-formed Unicode text, or begins with a byte order mark");
  const bytes = quotedLength(value);
  return bytes > bytesMax ? refused(`the result has ${bytes} bytes, but this request has only ${bytesMax} bytes left`) : result;
}

/**
 * Marks the first operation of a request that has an idempotency key. The state stores the results for the latest keys.
 */
const MARK = "\0once ";

/**
 * This operation is ordered, but fails for lack of an idempotency key.
 * `bft backup` copies the data at its sequence number.
 */
export const NO_OPERATION = MARK;

/** After this many keys, each new key replaces the oldest one, unless that has a time and is too young. */
const KEYS_MAX = 10_000;
const KEY_AGE_MS_MIN = 600_000;
/** Limits the keys with a time. Each counts with its results, and with `ENTRY_CHARACTERS` for its entries. */
const MEMORY_CHARACTERS_MAX = 64 << 20;
const ENTRY_CHARACTERS = 128;
const MEMORY_FULL = "overloaded: too many idempotency keys were used in the last 10 minutes, so try again later";
const RESULTS_LENGTH_MAX = 4096;
const TOO_LONG = `the results are too long to be remembered; with an idempotency key they have at most ${RESULTS_LENGTH_MAX} characters`;

/** Reads a refusal. Replicas of all releases must agree on each result, so it can't get a field, or other words. */
export function isTooLongToRemember(refusal: string): boolean {
  return refusal === TOO_LONG;
}

export function isMemoryFull(refusal: string): boolean {
  return refusal === MEMORY_FULL;
}

export const IDEMPOTENCY_KEY = /^[!-~]{1,128}$/;

/**
 * `fingerprint` identifies the request's other operations. Replicas refuse a known key with another fingerprint.
 * @param now milliseconds since 1970; stored logs also hold keys without a time
 */
export function idempotencyOperation(key: string, fingerprint: string, now: number | null = null): string {
  return `${MARK}${key} ${fingerprint}${now === null ? "" : ` @${now}`}`;
}

export function isIdempotencyOperation(operation: string): boolean {
  return operation.startsWith(MARK);
}

/** Answers a repeated idempotency key with the stored results. */
export const callOrdered: Call = (holder, store, { client, seq, steps = new StepBudget() }, operations) => {
  const context = { client, seq, steps };
  const [first = "", ...rest] = operations;
  const refuse = (why: string) => operations.map(() => refused(why));
  if (isCodeOperation(first))
    return rest.length > 0 ? refuse("new code needs a request of its own") : [changeCode(holder, store, steps, first)];
  if (!isIdempotencyOperation(first)) return callService(holder, store, context, operations);
  const [key = "", fingerprint = "", ...more] = first.slice(MARK.length).split(" ");
  const now = /^@(\d{1,15})$/.exec(more.join(" "))?.[1];
  if (!IDEMPOTENCY_KEY.test(key) || !IDEMPOTENCY_KEY.test(fingerprint) || (more.length > 0 && now === undefined))
    return refuse("an idempotency key has 1 to 128 visible ASCII characters");
  const memory = new PrefixStore(holder.store, "o/");
  const known = memory.get(`k${key}`);
  steps.use(4 * STORE_CALL_STEPS + Math.ceil((known?.length ?? 0) / CHARACTERS_PER_STEP));
  if (known !== undefined) {
    const [before, results] = JSON.parse(known) as [string, readonly OperationResult[]];
    if (before !== fingerprint)
      return refuse("this idempotency key was used for other operations; use a new key for each request");
    return [succeeded("repeated"), ...results];
  }
  if (now !== undefined && !makeRoom(memory, Number(now))) return refuse(MEMORY_FULL);
  const execute = () => {
    const fresh = callService(holder, store, context, rest);
    const text = JSON.stringify([fingerprint, fresh]);
    if (text.length > RESULTS_LENGTH_MAX) return null;
    if (now === undefined) remember(memory, key, text);
    else rememberAt(memory, key, text, now);
    return fresh;
  };
  const results = holder.store.attempt(execute, (fresh) => fresh !== null);
  return results === null ? refuse(TOO_LONG) : [succeeded("executed"), ...results];
};

export function isRemembered(text: string): boolean {
  const [fingerprint, results] = arrayIn(text);
  if (typeof fingerprint !== "string" || !Array.isArray(results)) return false;
  return results.every((each) => typeof each?.ok === "boolean" && (each.value === null || typeof each.value === "string"));
}

function remember(memory: Store, key: string, results: string): void {
  const next = Number(memory.get("next") ?? "0");
  const oldest = memory.get(`n${next % KEYS_MAX}`);
  if (oldest !== undefined) memory.delete(`k${oldest}`);
  memory.put(`k${key}`, results);
  memory.put(`n${next % KEYS_MAX}`, key);
  memory.put("next", String(next + 1));
}

/** The keys with a time form a queue. The entries `q<first>` up to before `q<end>` hold `<time> <size> <key>`. */
function queueIn(memory: Store) {
  const [first = 0, end = 0, size = 0] = memory.get("timed")?.split(" ").map(Number) ?? [];
  return { first, end, size };
}

function rememberAt(memory: Store, key: string, results: string, now: string): void {
  const { first, end, size } = queueIn(memory);
  const own = ENTRY_CHARACTERS + 2 * key.length + results.length;
  memory.put(`k${key}`, results);
  memory.put(`q${end}`, `${now} ${own} ${key}`);
  memory.put("timed", `${first} ${end + 1} ${size + own}`);
}

/** Returns whether a new key fits. It forgets up to two old keys, so that the queue shrinks again after a burst. */
function makeRoom(memory: Store, now: number): boolean {
  for (let forgotten = 0; forgotten < 2; forgotten++) {
    const { first, end, size } = queueIn(memory);
    const [time, own, key] = memory.get(`q${first}`)?.split(" ") ?? [];
    const isOld = now - Number(time) >= KEY_AGE_MS_MIN;
    if (end - first < KEYS_MAX || !isOld) break;
    memory.delete(`k${key}`);
    memory.delete(`q${first}`);
    memory.put("timed", `${first + 1} ${end} ${size - Number(own)}`);
  }
  return queueIn(memory).size < MEMORY_CHARACTERS_MAX;
}
