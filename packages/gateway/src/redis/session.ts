import { randomBytes } from "node:crypto";
import type { Socket } from "node:net";
import { markOf, sum } from "@bft/core";
import type { Call, Requests } from "../requests.ts";
import {
  type Ask,
  acting,
  answering,
  type Commands,
  combined,
  command,
  commandIn,
  type Expected,
  paging,
  repliesOf,
  replying,
  type Step,
  takes,
} from "./command.ts";
import { COMMAND_LIMITS, type Words } from "./parser.ts";
import type { Pause } from "./pause.ts";
import { errorReply, OK, ReplyError, wrongNumber } from "./reply.ts";
import type { Statistics } from "./statistics.ts";
import { asciiOf, keyOf, lowerOf } from "./words.ts";

/** Watched keys are limited, because the gateway sends their conditions to the cluster with the transaction. */
const WATCHED_MAX = 1000;
/** A larger transaction would not fit into a request. */
const QUEUED_BYTES_MAX = 65_536;

/** After this time, a watched key counts as written. So the marks of vanished programs don't pile up. */
const WATCH_MS = 3_600_000;

/** The mark of a key in the store, and the stamp that the mark must still have at EXEC. */
type Condition = readonly [mark: string, stamp: string];

interface Transaction {
  /** The arguments of the commands are checked only at EXEC. */
  readonly queued: (() => Step)[];
  bytes: number;
  /** True if a command was rejected before EXEC. EXEC then executes nothing. */
  isWrong: boolean;
}

/** What all connections of a gateway share. */
export interface Gateway extends Pick<Call, "timeoutMs" | "readTimeoutMs"> {
  readonly token: string | null;
  readonly requests: Requests;
  readonly commands: Commands;
  readonly connections: Set<Peer>;
  statistics: Statistics;
  readonly pause: Pause;
}

/** A program's connection, as other programs see it. Times are from `performance.now()`. */
export interface Peer {
  readonly session: Session;
  readonly socket: Socket;
  readonly since: number;
  readonly heardAt: number;
  /** The size of the commands that are not done yet. */
  readonly receivedBytes: number;
  kill(): void;
}

/**
 * Only database 0 exists. After SELECT 1 to SELECT 999, data commands fail until the program selects 0 again.
 * For larger numbers, only the SELECT itself fails, as in Redis.
 */
const DATABASES_MAX = 1000;

export class Session {
  readonly id: number;
  readonly gateway: Gateway;
  protocol: 2 | 3 = 2;
  name = "";
  database = 0;
  /** How many of the next replies the program has turned off with CLIENT REPLY. */
  unwantedReplies = 0;
  /** A name such as `client|list`, or null if the latest command is unknown. */
  lastCommand: string | null = null;
  /** False if the latest command was refused without running. INFO counts such commands as rejected. */
  hasStarted = false;
  isTrusted: boolean;
  transaction: Transaction | null = null;
  readonly commands: Commands;
  readonly #watched = new Map<string, Condition>();

  constructor(id: number, gateway: Gateway, ownCommands: (session: Session) => Commands) {
    this.id = id;
    this.gateway = gateway;
    this.isTrusted = gateway.token === null;
    this.commands = {
      ...gateway.commands,
      ...ownCommands(this),
      multi: acting(1, () => {
        // Redis uses exactly this text, and a client might check for it.
        if (this.transaction !== null) throw new ReplyError("ERR MULTI calls can not be nested");
        this.transaction = { queued: [], bytes: 0, isWrong: false };
      }),
      exec: command(1, () => this.#execute()),
      discard: acting(1, () => {
        if (this.transaction === null) throw new ReplyError("ERR DISCARD without MULTI");
        this.#discard();
      }),
      watch: command(-2, (args) => this.#watch(args.map(keyOf))),
      unwatch: acting(1, () => this.#watched.clear()),
      reset: answering(1, () => {
        this.#discard();
        this.protocol = 2;
        this.name = "";
        this.database = 0;
        this.unwantedReplies = 0;
        this.isTrusted = gateway.token === null;
        return { status: "RESET" };
      }),
    };
  }

  step(words: Words): Step {
    this.lastCommand = null;
    this.hasStarted = false;
    if (words === "too-large") throw this.#refuse(`ERR the command is too large: it can have at most ${COMMAND_LIMITS}`);
    const [name, ...args] = words;
    const word = lowerOf(name);
    if (!this.isTrusted && !["auth", "hello", "quit", "reset"].includes(word))
      throw new ReplyError("NOAUTH Authentication required.");
    const known = commandIn(this.commands, word);
    if (known === undefined) {
      const shown = args.slice(0, 20).map((arg) => `'${asciiOf(arg).slice(0, 128)}' `);
      throw this.#refuse(`ERR unknown command '${asciiOf(name).slice(0, 128)}', with args beginning with: ${shown.join("")}`);
    }
    const part = known.parts === undefined ? "" : lowerOf(args[0]);
    this.lastCommand = commandIn(known.parts ?? {}, part) === undefined ? word : `${word}|${part}`;
    const transaction = this.transaction;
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
    // Count 6 extra bytes per command and 1 per word, because even empty ones take up memory.
    transaction.bytes += 6 + sum(args, ({ length }) => length + 1);
    if (transaction.bytes > QUEUED_BYTES_MAX)
      throw this.#refuse("ERR the transaction is too large: all its commands together can have at most 64 KiB");
    // Copy the words. Each is a view of a received chunk of up to 64 KiB, and would keep that whole chunk in memory.
    const copies = args.map((arg) => Buffer.from(new Uint8Array(arg).buffer));
    transaction.queued.push(() => {
      this.#checkDatabase(word);
      return known.run(copies, true);
    });
    return replying({ status: "QUEUED" });
  }

  select(index: bigint): void {
    if (index >= 0n && index < DATABASES_MAX) this.database = Number(index);
    if (index !== 0n) throw new ReplyError("ERR DB index is out of range");
  }

  usesData(word: string): boolean {
    return word === "watch" || Object.hasOwn(this.gateway.commands, word);
  }

  /**
   * A program might ignore that its SELECT failed.
   * Without this check, it would then change other programs' data in database 0.
   */
  #checkDatabase(word: string): void {
    if (this.database !== 0 && this.usesData(word))
      throw new ReplyError(`ERR there is no database ${this.database}, only database 0; send SELECT 0 to use it`);
  }

  /** True if the program wants no reply to the command. Call this once after each `step`. */
  takesSilence(): boolean {
    if (this.unwantedReplies === 0) return false;
    this.unwantedReplies -= 1;
    return true;
  }

  #refuse(message: string): ReplyError {
    if (this.transaction !== null) this.transaction.isWrong = true;
    return new ReplyError(message);
  }

  #discard(): void {
    this.transaction = null;
    this.#watched.clear();
  }

  #watch(keys: readonly string[]): Step {
    if (this.transaction !== null) throw new ReplyError("ERR WATCH inside MULTI is not allowed");
    if (this.#watched.size + keys.length > WATCHED_MAX)
      throw new ReplyError(`ERR ${WATCHED_MAX} keys are the most that can be watched`);
    return paging(async (ask) => {
      const conditions = await this.#stampsOf(keys, ask);
      // If a key was already watched, the condition from the earlier WATCH wins.
      for (const [i, key] of keys.entries()) if (!this.#watched.has(key)) this.#watched.set(key, conditions[i] as Condition);
      return OK;
    });
  }

  /** Marks the keys in the cluster, where a write by any client deletes the mark. */
  async #stampsOf(keys: readonly string[], ask: Ask): Promise<readonly Condition[]> {
    const now = this.gateway.requests.now();
    const deadline = now === null ? undefined : now + WATCH_MS;
    const operation = `watch-keys ${randomBytes(9).toString("base64url")} ${deadline ?? "never"} ${keys.join(" ")}`;
    const stamps = JSON.parse((await ask(operation, deadline)) ?? "[]") as string[];
    return keys.map((key, i) => [markOf(key), stamps[i] ?? ""]);
  }

  #execute(): Step {
    const transaction = this.transaction;
    if (transaction === null) throw new ReplyError("ERR EXEC without MULTI");
    if (this.#watched.size === 0) return this.#stepOf(transaction, {});
    // A `paging` step runs only after all earlier commands are answered.
    // That matters, as one of them might write a watched key.
    return paging(async (ask) => {
      const expected = Object.fromEntries(this.#watched.values());
      this.#discard();
      const step = this.#stepOf(transaction, expected);
      return step.kind === "operation" ? step.reply(await ask(step.operation, step.deadline)) : step.reply;
    });
  }

  #stepOf({ queued, isWrong }: Transaction, expected: Expected): Exclude<Step, { kind: "pages" }> {
    this.transaction = null;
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
