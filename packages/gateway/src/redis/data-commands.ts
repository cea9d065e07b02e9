import { randomInt } from "node:crypto";
import { type KeysPage, keyBytes, valueBytes } from "@bft/core";
import { type Command, type Commands, command, type OperationStep, operating, paging, type Step, together } from "./command.ts";
import { matcher } from "./glob.ts";
import { OK, type Reply, ReplyError, syntaxError, wrongNumber } from "./reply.ts";
import {
  type Args,
  asciiOf,
  deadlineOf,
  type ExpiryOption,
  integerOf,
  isExpiryOption,
  keyOf,
  lowerOf,
  type Now,
  optionsIn,
  textOf,
  type Word,
  wordOf,
} from "./words.ts";

const PAGE_KEYS = 1000;
const KEYS_BYTES_MAX = 16 << 20;
const CURSORS_MAX = 10_000;

const bulk = (value: string | null = null): Reply => (value === null ? null : valueBytes(value));
const integer = (value: string | null): Reply => (value === null ? 0 : BigInt(value));
const oneIfChanged = (value: string | null): Reply => (value === null ? 0 : 1);

function onKey(word: string, reply: OperationStep["reply"], ...readers: readonly ((word: Word) => string | bigint)[]): Command {
  return command(2 + readers.length, ([key, ...args]) =>
    operating([word, keyOf(key), ...readers.map((read, i) => read(args[i]))].join(" "), reply),
  );
}

function readThen(name: string, operation: string, deadline?: number): Step {
  return together([`get ${name}`, operation], ([old]) => bulk(old), deadline);
}

function set(now: Now, [key, value, ...options]: Args): Step {
  let [deadline, when, returnsOld] = ["never", "always", false];
  for (let at = 0; at < options.length; at++) {
    const option = wordOf(options[at]);
    if (option === "GET") returnsOld = true;
    else if (option === "NX" && when !== "xx") when = "nx";
    else if (option === "XX" && when !== "nx") when = "xx";
    else if (option === "KEEPTTL" && deadline === "never") deadline = "keep";
    else if (isExpiryOption(option) && deadline === "never" && at + 1 < options.length)
      deadline = String(deadlineOf(now, option, options[++at], "set", true));
    else throw syntaxError();
  }
  return put(key, value, deadline, when, returnsOld);
}

/** @param deadline a time in milliseconds since 1970, `never`, or `keep` for the key's current deadline */
function put(key: Word, value: Word, deadline: string, when = "always", returnsOld = false): Step {
  const [name, text] = [keyOf(key), textOf(value)];
  const isPlain = deadline === "never" && when === "always";
  const operation = isPlain ? `set ${name} ${text}` : `put ${name} ${deadline} ${when} ${text}`;
  const expires = /^\d/.test(deadline) ? Number(deadline) : undefined;
  if (returnsOld) return readThen(name, operation, expires);
  return operating(operation, (changed) => (changed === null ? null : OK), expires);
}

function getAndExpire(now: Now, [key, ...options]: Args): Step {
  const name = keyOf(key);
  const option = wordOf(options[0]);
  if (options.length === 0) return operating(`get ${name}`, bulk);
  if (option === "PERSIST" && options.length === 1) return readThen(name, `expire ${name} never always`);
  if (!isExpiryOption(option) || options.length !== 2) throw syntaxError();
  try {
    const deadline = deadlineOf(now, option, options[1], "getex", true);
    return readThen(name, `expire ${name} ${deadline} always`, deadline);
  } catch (error) {
    // Like Redis, return an error for an invalid expiry time only if the key exists.
    return operating(`get ${name}`, (value) => {
      if (value === null) return null;
      throw error;
    });
  }
}

function expire(now: Now, option: ExpiryOption, name: string): Command {
  return command(-3, ([key, time, ...words]) => {
    const unknown = words.find((word) => !["nx", "xx", "gt", "lt"].includes(lowerOf(word)));
    if (unknown !== undefined) throw new ReplyError(`ERR Unsupported option ${unknown}`);
    const conditions = words.map(lowerOf);
    const has = (condition: string) => conditions.includes(condition);
    if (has("nx") && (has("xx") || has("gt") || has("lt")))
      throw new ReplyError("ERR NX and XX, GT or LT options at the same time are not compatible");
    if (has("gt") && has("lt")) throw new ReplyError("ERR GT and LT options at the same time are not compatible");
    const deadline = deadlineOf(now, option, time, name, false);
    return operating(`expire ${keyOf(key)} ${deadline} ${conditions.join(",") || "always"}`, oneIfChanged, deadline);
  });
}

function timeLeft(now: Now, unitMs: number, fromNow: boolean): Command {
  return onKey("deadline", (value) => {
    if (value === null) return -2;
    if (value === "never") return -1;
    const time = fromNow ? Math.max(0, Number(value) - now()) : Number(value);
    return Math.round(time / unitMs);
  });
}

function subtracted(by: Word): bigint {
  const amount = integerOf(by);
  if (amount === -(2n ** 63n)) throw new ReplyError("ERR decrement would overflow");
  return -amount;
}

function assignments(args: Args, name: string): ReadonlyMap<string, string> {
  if (args.length % 2 !== 0) throw wrongNumber(name);
  const all = new Map<string, string>();
  for (let i = 0; i < args.length; i += 2) {
    const key = keyOf(args[i]);
    all.set(key, `set ${key} ${textOf(args[i + 1])}`);
  }
  return all;
}

function setAllNew(args: Args): Step {
  const all = assignments(args, "msetnx");
  const missing = Object.fromEntries([...all.keys()].map((key) => [key, null]));
  return together([...all.values()], ({ length }) => Number(length > 0), undefined, missing);
}

function countOf(word: string): Command {
  return command(-2, (args) => {
    const operations = args.map((key) => `${word} ${keyOf(key)}`);
    const [first = "", ...others] = operations;
    if (others.length === 0) return operating(first, oneIfChanged);
    return together(operations, (values) => values.filter((value) => value !== null).length);
  });
}

const pageOf = (text: string | null): KeysPage => JSON.parse(text ?? '{"keys":[],"next":null}') as KeysPage;

/** `add` gets each page of keys, and returns the reply for all pages so far. */
function allKeys(isQueued: boolean, add: (keys: readonly string[]) => Reply): Step {
  const firstPage = `keys ${PAGE_KEYS}`;
  if (isQueued)
    return operating(firstPage, (text) => {
      const { keys, next } = pageOf(text);
      if (next !== null) throw new ReplyError(`ERR inside MULTI, this command works with up to ${PAGE_KEYS} keys`);
      return add(keys);
    });
  return paging(async (ask) => {
    let page = pageOf(await ask(firstPage));
    while (page.next !== null) {
      add(page.keys);
      page = pageOf(await ask(`${firstPage} ${page.next}`));
    }
    return add(page.keys);
  });
}

function keys([pattern]: Args, isQueued = false): Step {
  const matches = matcher(pattern);
  const found: Uint8Array[] = [];
  let bytes = 0;
  return allKeys(isQueued, (page) => {
    for (const key of page.map(keyBytes).filter(matches)) {
      bytes += key.length;
      if (bytes > KEYS_BYTES_MAX) throw new ReplyError("ERR too many keys match; go through them with SCAN");
      found.push(key);
    }
    return found;
  });
}

function countKeys(_: Args, isQueued = false): Step {
  let count = 0;
  return allKeys(isQueued, (page) => {
    count += page.length;
    return count;
  });
}

/**
 * SCAN cursors are numbers, but the cluster needs the last key of the previous page. So remember a key for each number.
 */
function scan(): Command {
  const cursors = new Map<string, string>();
  /** Start at a random number, so that a cursor from another gateway process is almost certainly refused as invalid. */
  let next = randomInt(1, 2 ** 47);
  const cursorOf = (key: string | null) => {
    if (key === null) return "0";
    const cursor = String(next++);
    cursors.set(cursor, key);
    const [oldest = ""] = cursors.keys();
    if (cursors.size > CURSORS_MAX) cursors.delete(oldest);
    return cursor;
  };
  return command(-2, ([word, ...options]) => {
    // Redis reads an empty cursor as 0.
    const cursor = asciiOf(word) || "0";
    const after = cursors.get(cursor);
    if (after === undefined && cursor !== "0") throw new ReplyError("ERR invalid cursor");
    let count = 10;
    let matches = (_key: Uint8Array) => true;
    let wantsStrings = true;
    for (const [option, value] of optionsIn(options)) {
      if (option === "COUNT") count = Number(integerOf(value));
      else if (option === "MATCH") matches = matcher(value);
      else if (option === "TYPE") wantsStrings = wordOf(value) === "STRING";
      else throw syntaxError();
      if (count < 1) throw syntaxError();
    }
    return operating(`keys ${Math.min(count, PAGE_KEYS)}${after === undefined ? "" : ` ${after}`}`, (text) => {
      const page = pageOf(text);
      return [cursorOf(page.next), wantsStrings ? page.keys.map(keyBytes).filter(matches) : []];
    });
  });
}

function flush(args: Args, isQueued = false): Step {
  if (args.length > 1 || (args.length === 1 && !["ASYNC", "SYNC"].includes(wordOf(args[0])))) throw syntaxError();
  if (isQueued) return operating("empty", () => OK);
  return paging(async (ask) => {
    for (let last = await ask("clear"); last !== null;) last = await ask(`clear ${last}`);
    return OK;
  });
}

export function dataCommands(now: Now): Commands {
  return {
    get: onKey("get", bulk),
    set: command(-3, (args) => set(now, args)),
    setnx: command(3, ([key, value]) => operating(`put ${keyOf(key)} never nx ${textOf(value)}`, oneIfChanged)),
    setex: command(4, ([key, time, value]) => put(key, value, String(deadlineOf(now, "EX", time, "setex", true)))),
    psetex: command(4, ([key, time, value]) => put(key, value, String(deadlineOf(now, "PX", time, "psetex", true)))),
    getset: command(3, ([key, value]) => put(key, value, "never", "always", true)),
    getdel: command(2, ([key]) => readThen(keyOf(key), `del ${keyOf(key)}`)),
    getex: command(-2, (args) => getAndExpire(now, args)),
    append: onKey("append", integer, textOf),
    strlen: onKey("length", integer),
    getrange: onKey("range", bulk, integerOf, integerOf),
    substr: onKey("range", bulk, integerOf, integerOf),
    setrange: command(4, ([key, offset, value]) => {
      if (integerOf(offset) < 0n) throw new ReplyError("ERR offset is out of range");
      return operating(`overwrite ${keyOf(key)} ${integerOf(offset)} ${textOf(value)}`, integer);
    }),
    incr: command(2, ([key]) => operating(`incr ${keyOf(key)} 1`, integer)),
    decr: command(2, ([key]) => operating(`incr ${keyOf(key)} -1`, integer)),
    incrby: onKey("incr", integer, integerOf),
    decrby: onKey("incr", integer, subtracted),
    incrbyfloat: onKey("sum", bulk, textOf),
    mget: command(-2, (args) => {
      const reads = args.map((key) => `get ${keyOf(key)}`);
      return together(reads, (values) => values.map(bulk));
    }),
    mset: command(-3, (args) => together([...assignments(args, "mset").values()], () => OK)),
    msetnx: command(-3, setAllNew),
    exists: countOf("length"),
    touch: countOf("length"),
    del: countOf("del"),
    unlink: countOf("del"),
    type: onKey("length", (size) => ({ status: size === null ? "none" : "string" })),
    expire: expire(now, "EX", "expire"),
    pexpire: expire(now, "PX", "pexpire"),
    expireat: expire(now, "EXAT", "expireat"),
    pexpireat: expire(now, "PXAT", "pexpireat"),
    persist: command(2, ([key]) => operating(`expire ${keyOf(key)} never always`, oneIfChanged)),
    ttl: timeLeft(now, 1000, true),
    pttl: timeLeft(now, 1, true),
    expiretime: timeLeft(now, 1000, false),
    pexpiretime: timeLeft(now, 1, false),
    keys: command(2, keys),
    scan: scan(),
    dbsize: command(1, countKeys),
    flushdb: command(-1, flush),
    flushall: command(-1, flush),
  };
}
