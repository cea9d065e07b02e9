import { createHash } from "node:crypto";
import { acting, answering, type Commands, command, group, type OperationStep, together } from "./command.ts";
import { ReplyError } from "./reply.ts";
import { type Args, asciiOf, deadlineOf, type ExpiryOption, integerOf, keyOf, lowerOf, type Now, textOf } from "./words.ts";

/** A lock is a key whose value is its owner's token. */
type Lock = Readonly<Record<"key" | "token", string>>;

/** `times` are the script's arguments after the token. */
type Use = (lock: Lock, times: Args, now: Now) => OperationStep;

function ifOwner({ key, token }: Lock, operation: string, deadline?: number): OperationStep {
  return together([operation], ([value = null]) => (value === null ? 0 : 1), deadline, { [key]: token });
}

const release = (lock: Lock) => ifOwner(lock, `del ${lock.key}`);

const expireIn =
  (option: ExpiryOption, when: "always" | "xx"): Use =>
  (lock, [time], now) => {
    const deadline = deadlineOf(now, option, time, "pexpire", false);
    return ifOwner(lock, `expire ${lock.key} ${deadline} ${when}`, deadline);
  };

const extend: Use = (lock, times, now) => {
  const [time, replaces] = times;
  if (asciiOf(replaces) !== "0") return expireIn("PX", "xx")(lock, times, now);
  return ifOwner(lock, `prolong ${lock.key} ${integerOf(time)}`, now());
};

/** The reply is 1 if the lock was released, 0 if it has another owner, and -1 if there is no lock. */
const releaseOrExplain: Use = (lock) => {
  return together([release(lock).operation, `length ${lock.key}`], ([released = null, length = null]) => {
    if (released !== null) return 1;
    return length === null ? -1 : 0;
  });
};

/** The SHA-1 of the scripts that redis-py (Python) and redsync (Go) send. */
const KNOWN: ReadonlyMap<string, Use> = new Map([
  ["c3f8721cbb97f72bc19e972846bd7aaf91901658", release],
  ["a4e8783852e6b949f9ef3a97212805108459a890", extend],
  ["1cac51482acf5858da00f6d685d68f886cd6b6b2", expireIn("PX", "always")],
  ["e950836ed1e694540c503ef9972b8de518044d3b", releaseOrExplain],
]);

/** Most other libraries send a script that compares the token, then deletes the key or sets its expiry. */
const COMPARED =
  /^if ?\(? ?redis\.call\( ?'get' ?, ?KEYS\[1\] ?\) ?== ?ARGV\[1\] ?\)? ?then return redis\.call\( ?'(del|expire|pexpire)' ?, ?KEYS\[1\] ?(, ?ARGV\[2\] ?)?\) ?;? ?(?:else return 0 ?;? ?end|end ?;? ?return 0) ?;?$/i;

function recognised(script: string): Use | null {
  const [, word = "", time] = COMPARED.exec(script.trim().replace(/\s+/g, " ").replaceAll('"', "'")) ?? [];
  const uses: Readonly<Record<string, Use>> =
    time === undefined ? { del: release } : { expire: expireIn("EX", "always"), pexpire: expireIn("PX", "always") };
  return uses[word.toLowerCase()] ?? null;
}

/** A program sends its script again if the gateway has forgotten it. */
const LOADED_MAX = 1000;

/**
 * Services can't run Lua, but libraries release locks with Lua scripts. So the gateway recognizes the usual scripts.
 */
export function scriptCommands(now: Now): Commands {
  const loaded = new Map<string, Use>();
  const find = (digest: string) => KNOWN.get(digest) ?? loaded.get(digest);

  function load(script: Buffer = Buffer.alloc(0)): string {
    const digest = createHash("sha1").update(script).digest("hex");
    const use = find(digest) ?? recognised(asciiOf(script));
    if (use === null)
      throw new ReplyError("ERR only scripts that release or extend a lock work here; use a transaction with WATCH instead");
    if (!KNOWN.has(digest)) loaded.set(digest, use);
    const [oldest = ""] = loaded.keys();
    if (loaded.size > LOADED_MAX) loaded.delete(oldest);
    return digest;
  }

  function run(digest: string, [count, key, token, ...args]: Args): OperationStep {
    const use = find(digest);
    if (use === undefined) throw new ReplyError("NOSCRIPT No matching script. Please use EVAL.");
    if (integerOf(count) !== 1n || token === undefined)
      throw new ReplyError("ERR a script for a lock needs one key, and the owner's token");
    return use({ key: keyOf(key), token: textOf(token) }, args, now);
  }

  return {
    eval: command(-3, ([script, ...args]) => run(load(script), args)),
    evalsha: command(-3, ([digest, ...args]) => run(lowerOf(digest), args)),
    script: group("SCRIPT", {
      load: answering(2, ([script]) => load(script)),
      exists: answering(-2, (digests) => digests.map((digest) => (find(lowerOf(digest)) === undefined ? 0 : 1))),
      flush: acting(-1, () => loaded.clear()),
      kill: answering(1, () => ({ error: "NOTBUSY No scripts in execution right now." })),
    }),
  };
}
