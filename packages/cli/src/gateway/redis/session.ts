import { type MultiResults, multiText, readMulti } from "@bft/core";
import type { Access } from "../access.js";
import { writtenKey } from "../kv-operations.js";
import type { Requests } from "../requests.js";
import { type Commands, combined, command, commandIn, paging, repliesOf, replying, type Step, takes } from "./command.js";
import type { Pause } from "./pause.js";
import { errorReply, OK, type Reply, ReplyError, wrongNumber } from "./reply.js";
import type { Statistics } from "./statistics.js";
import { asciiOf, keyOf } from "./words.js";

/** Maximum number of keys that one program can watch. Their values are sent with the transaction. */
const WATCHED_MAX = 1000;
/** Maximum total size of the commands that wait for EXEC. Larger transactions would not fit into a request. */
const QUEUED_BYTES_MAX = 65_536;

interface Transaction {
  /** For each command, a function with which EXEC checks the arguments and prepares the operations. */
  readonly queued: (() => Step)[];
  bytes: number;
  /** True if a command in this transaction was rejected before EXEC. EXEC then returns an error, and executes none of the commands. */
  isWrong: boolean;
}

/** What all connections of a gateway share. */
export interface Gateway {
  readonly access: Access;
  readonly requests: Requests;
  readonly commands: Commands;
  readonly connections: ReadonlySet<Peer>;
  readonly watching: Set<Session>;
  readonly statistics: Statistics;
  readonly pause: Pause;
}

/** A program's connection, as other programs see it. Times are from `performance.now()`. */
export interface Peer {
  readonly session: Session;
  readonly addresses: Readonly<Record<"remote" | "local", string>>;
  readonly since: number;
  readonly heardAt: number;
  /** The sizes of the commands that have arrived but aren't done, and of the replies that have not been sent. */
  readonly bytes: Readonly<Record<"received" | "unsent", number>>;
  kill(): void;
}

/** SELECT of a missing database below this number blocks later data commands. A larger number only gets an error, as in Redis. */
const DATABASES_MAX = 1000;

/** The state of one connection. */
export class Session {
  readonly id: number;
  readonly gateway: Gateway;
  protocol: 2 | 3 = 2;
  name = "";
  /** If this isn't 0, the program has selected a database that doesn't exist. Its commands must then not touch database 0. */
  database = 0;
  /** The mode set by CLIENT REPLY. `skip-next` also skips the reply to the current command. */
  replies: "on" | "off" | "skip-next" | "skip" = "on";
  /** The name of the latest command, such as `client|list`. Null if there is no such command. */
  lastCommand: string | null = null;
  /** False if the latest command was refused before it began. */
  hasStarted = false;
  /** True if the program has sent the token, or needs none. */
  isTrusted: boolean;
  readonly #commands: Commands;
  /** The watched keys' values when the program began to watch them. */
  readonly #watched = new Map<string, string | null>();
  /** True if a watched key was written, even with the same value. */
  #isTouched = false;
  #transaction: Transaction | null = null;

  /** @param ownCommands returns the commands that the gateway answers itself, given the session and all its commands */
  constructor(id: number, gateway: Gateway, ownCommands: (session: Session, all: () => Commands) => Commands) {
    this.id = id;
    this.gateway = gateway;
    this.isTrusted = !gateway.access.needsToken;
    this.#commands = {
      ...gateway.commands,
      ...ownCommands(this, () => this.#commands),
      multi: command(1, () => this.#begin()),
      exec: command(1, () => this.#execute()),
      discard: command(1, () => {
        if (this.#transaction === null) throw new ReplyError("ERR DISCARD without MULTI");
        return replying(this.#discard());
      }),
      watch: command(-2, (args) => this.#watch(args.map(keyOf))),
      unwatch: command(1, () => replying(this.forget())),
      reset: command(1, () => {
        this.#discard();
        [this.protocol, this.name, this.isTrusted] = [2, "", !gateway.access.needsToken];
        [this.database, this.replies] = [0, "on"];
        return replying({ status: "RESET" });
      }),
    };
  }

  /** The commands that wait for EXEC, or null outside a transaction. */
  get queued(): { readonly count: number; readonly bytes: number } | null {
    return this.#transaction && { count: this.#transaction.queued.length, bytes: this.#transaction.bytes };
  }

  /** @throws ReplyError */
  step(words: readonly Buffer[] | "too-large"): Step {
    [this.lastCommand, this.hasStarted] = [null, false];
    if (words === "too-large") throw this.#refuse("ERR the command is too large: all its words together can have at most 64 KiB");
    const [name, ...args] = words;
    const word = asciiOf(name).toLowerCase();
    if (!this.isTrusted && !["auth", "hello", "quit", "reset"].includes(word))
      throw new ReplyError("NOAUTH Authentication required.");
    const known = commandIn(this.#commands, word);
    if (known === undefined) {
      const shown = args.slice(0, 20).map((arg) => `'${asciiOf(arg).slice(0, 128)}' `);
      throw this.#refuse(`ERR unknown command '${asciiOf(name).slice(0, 128)}', with args beginning with: ${shown.join("")}`);
    }
    const part = known.parts === undefined ? "" : asciiOf(args[0]).toLowerCase();
    this.lastCommand = commandIn(known.parts ?? {}, part) === undefined ? word : `${word}|${part}`;
    const transaction = this.#transaction;
    if (!takes(known, words.length)) {
      const { message } = wrongNumber(word);
      if (word !== "exec" || transaction === null) throw this.#refuse(message);
      this.#discard();
      throw new ReplyError(`EXECABORT Transaction discarded because of: ${message.slice("ERR ".length)}`);
    }
    if (transaction === null || ["multi", "exec", "discard", "watch", "quit", "reset"].includes(word)) {
      this.#checkDatabase(word);
      this.hasStarted = true;
      return known.run(args);
    }
    this.hasStarted = true;
    // Add bytes for each command and each word, because commands without arguments and empty words take up memory too.
    transaction.bytes += args.reduce((sum, { length }) => sum + length + 1, 6);
    if (transaction.bytes > QUEUED_BYTES_MAX)
      throw this.#refuse("ERR the transaction is too large: all its commands together can have at most 64 KiB");
    // Copy the words. Each is a view of a chunk of up to 64 KiB, and would keep that whole chunk in memory.
    const copies = args.map((arg) => Buffer.from(new Uint8Array(arg).buffer));
    transaction.queued.push(() => {
      this.#checkDatabase(word);
      return known.runAsOne(copies);
    });
    return replying({ status: "QUEUED" });
  }

  select(index: bigint): Reply {
    if (index >= 0n && index < DATABASES_MAX) this.database = Number(index);
    if (index !== 0n) throw new ReplyError("ERR DB index is out of range");
    return OK;
  }

  /** Refuses data commands after a failed SELECT. Otherwise, a program that ignores the error would change or delete other programs' data. */
  #checkDatabase(word: string): void {
    if (this.database !== 0 && (word === "watch" || commandIn(this.gateway.commands, word) !== undefined))
      throw new ReplyError(`ERR there is no database ${this.database}, only database 0; send SELECT 0 to use it`);
  }

  /** Call this once for each command, after `step`. Returns true if the program wants no reply to it. */
  takesSilence(): boolean {
    const { replies } = this;
    if (replies === "skip-next") this.replies = "skip";
    else if (replies === "skip") this.replies = "on";
    return replies !== "on";
  }

  forget(): Reply {
    this.gateway.watching.delete(this);
    this.#watched.clear();
    this.#isTouched = false;
    return OK;
  }

  noteWrite(key: string): void {
    this.#isTouched ||= this.#watched.has(key);
  }

  #refuse(message: string): ReplyError {
    if (this.#transaction !== null) this.#transaction.isWrong = true;
    return new ReplyError(message);
  }

  #begin(): Step {
    // Redis uses exactly this text, and a client might check for it.
    if (this.#transaction !== null) throw new ReplyError("ERR MULTI calls can not be nested");
    this.#transaction = { queued: [], bytes: 0, isWrong: false };
    return replying(OK);
  }

  #discard(): Reply {
    this.#transaction = null;
    return this.forget();
  }

  #watch(keys: readonly string[]): Step {
    if (this.#transaction !== null) throw new ReplyError("ERR WATCH inside MULTI is not allowed");
    if (this.#watched.size + keys.length > WATCHED_MAX)
      throw new ReplyError(`ERR ${WATCHED_MAX} keys are the most that can be watched`);
    return paging(async (ask) => {
      // If the connection closes while the values are read, `forget` removes the session again.
      this.gateway.watching.add(this);
      const values = JSON.parse((await ask(multiText({ do: keys.map((key) => `get ${key}`) }))) ?? "[]") as (string | null)[];
      // If the program already watches a key, keep the value from the earlier WATCH command.
      const watched = new Map([...keys.map((key, i) => [key, values[i] ?? null] as const), ...this.#watched]);
      const length = [...watched.values()].reduce((sum, value) => sum + (value?.length ?? 0), 0);
      if (length > QUEUED_BYTES_MAX)
        throw new ReplyError("ERR the watched values are too large: all of them together can have at most 64 KiB");
      for (const [key, value] of watched) this.#watched.set(key, value);
      return OK;
    });
  }

  #execute(): Step {
    const transaction = this.#transaction;
    if (transaction === null) throw new ReplyError("ERR EXEC without MULTI");
    if (this.#watched.size === 0) return this.#stepOf(transaction, {});
    // Wait for the answers to all earlier commands, because one of them might have written a watched key.
    return paging(async (ask) => {
      const [expected, isTouched] = [Object.fromEntries(this.#watched), this.#isTouched];
      this.#discard();
      const step = this.#stepOf(transaction, expected);
      if (isTouched) return { nothing: true };
      return step.kind === "operation" ? step.reply(await ask(step.operation, step.deadline)) : step.reply;
    });
  }

  #stepOf({ queued, isWrong }: Transaction, expected: Readonly<Record<string, string | null>>): Exclude<Step, { kind: "pages" }> {
    this.#transaction = null;
    if (isWrong) throw new ReplyError("EXECABORT Transaction discarded because of previous errors.");
    const steps = queued.map((run) => {
      try {
        return run();
      } catch (error) {
        return replying(errorReply(error));
      }
    });
    const isFree = Object.keys(expected).length === 0 && steps.every(({ kind }) => kind !== "operation");
    return isFree ? replying(repliesOf(steps, [])) : combined(steps, expected);
  }
}

/** Tells `sessions` which keys `operation` wrote. The cluster compares only values, so it misses a watched key that gets the same value again. */
export function noteWrites(sessions: ReadonlySet<Session>, operation: string, value: string | null): void {
  // An operation that returns null has written nothing.
  if (sessions.size === 0 || value === null) return;
  const multi = readMulti(operation);
  if (multi !== null) {
    const results = (JSON.parse(value) as MultiResults) ?? [];
    for (const [i, result] of results.entries()) if (typeof result === "string") noteWrites(sessions, multi.do[i] ?? "", result);
    return;
  }
  const key = writtenKey(operation);
  if (key !== null) for (const session of sessions) session.noteWrite(key);
}
