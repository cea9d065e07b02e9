import type { Socket } from "node:net";
import { reasonOf } from "@bft/basics/errors";
import { lacksRoom, type MultiResults, type OperationResult } from "@bft/core";
import { canWrite } from "@bft/replica";
import { GAVE_UP_MS, NotAnsweredError } from "../requests.ts";
import { type Ask, combined, repliesOf, replying, type Step } from "./command.ts";
import { CommandParser, ProtocolError } from "./parser.ts";
import { errorReply, type Reply, ReplyError, writeReply } from "./reply.ts";
import type { Peer, Session } from "./session.ts";

const WAITING_BYTES_MAX = 131_072;
const TOGETHER_MAX = 500;
const TOGETHER_BYTES_MAX = 60_000;
const LAST_WORDS_MS = 1000;

/** A command, with the state of the session just after the command was read. */
interface Read extends Readonly<Pick<Session, "protocol" | "lastCommand" | "hasStarted">> {
  readonly step: Step;
  readonly isSilent: boolean;
}

/** Executes the commands of one program. Commands that arrive together share a request to the cluster. */
export class Connection implements Peer {
  readonly session: Session;
  readonly since = performance.now();
  heardAt = this.since;
  readonly socket: Socket;
  readonly #parser = new CommandParser();
  readonly #waiting: Read[] = [];
  /** How many commands can share a request. The number halves if a request is too large, and doubles otherwise. */
  #most = TOGETHER_MAX;
  #isWorking = false;
  /** True if no more commands will arrive. */
  #isComplete = false;
  /**
   * True if the program stopped waiting while the cluster did not answer.
   * Its remaining commands must not take effect later.
   */
  #isAbandoned = false;
  #isEnding = false;
  /**
   * When the latest commands were done.
   * The socket can be paused until then, so `endIfSlow` ignores any silence before this time.
   */
  #workedAt = 0;
  #commandBytes = 0;

  constructor(socket: Socket, session: Session) {
    this.socket = socket;
    this.session = session;
    this.#parser.isTrusted = session.isTrusted;
    socket.on("data", (chunk: Buffer) => {
      if (this.#isComplete || this.#isEnding) return;
      this.heardAt = performance.now();
      this.#parser.push(chunk);
      if (this.#parser.bytes > WAITING_BYTES_MAX) socket.pause();
      void this.#work();
    });
    socket.on("end", () => this.#hangUp());
    socket.on("close", () => this.#hangUp());
  }

  get receivedBytes(): number {
    return this.#commandBytes + this.#parser.bytes;
  }

  finish(): void {
    this.#isComplete = true;
    void this.#work();
  }

  kill(): void {
    this.#isEnding = true;
    this.socket.destroy();
  }

  endIfSlow(patienceMs: number): void {
    const before = performance.now() - patienceMs;
    const within = `within ${patienceMs / 1000} s`;
    if (!this.#isWorking && this.#parser.isInside && Math.max(this.heardAt, this.#workedAt) < before)
      this.#end(`ERR Protocol error: the rest of the command did not arrive ${within}`);
    else if (!this.session.isTrusted && this.since < before) this.#end(`NOAUTH no token ${within}`);
  }

  #hangUp(): void {
    const { requests, pause } = this.session.gateway;
    const mustWait = requests.isStuck || pause.waiting > 0;
    if (!this.#isComplete && performance.now() > this.heardAt + GAVE_UP_MS && mustWait) {
      this.#isAbandoned = true;
      requests.abandon(this);
    }
    this.finish();
  }

  #end(message: string): void {
    this.#write([{ error: message }], 2);
    this.#close();
  }

  async #work(): Promise<void> {
    if (this.#isWorking) return;
    this.#isWorking = true;
    const socket = this.socket;
    try {
      while (!this.#isEnding) {
        const taken = this.#take();
        const [first] = taken;
        if (first === undefined) break;
        const beganAt = performance.now();
        const replies = await this.#replies(taken);
        if (replies === null) {
          this.#most = Math.ceil(taken.length / 2);
          this.#waiting.unshift(...taken);
          continue;
        }
        this.#most = Math.min(TOGETHER_MAX, 2 * this.#most);
        const tookMs = performance.now() - beganAt;
        for (const [i, { lastCommand, hasStarted }] of taken.entries())
          this.session.gateway.statistics.note(lastCommand, hasStarted, replies[i] ?? null, tookMs);
        const wanted = replies.filter((_, i) => taken[i]?.isSilent !== true);
        this.#write(wanted, first.protocol);
        if (taken.some(({ step }) => step.kind === "reply" && step.isLast)) return this.#close();
        // Wait until the program has taken its replies.
        // An empty write calls back once all earlier data is sent, or the socket closes.
        if (socket.writableNeedDrain) await new Promise((resolve) => socket.write("", resolve));
      }
      if (this.#isComplete) this.#close();
    } catch (error) {
      // An error here is a bug in the gateway. It ends only this connection.
      this.#end(`ERR the gateway failed: ${reasonOf(error)}`);
    } finally {
      this.#isWorking = false;
      this.#workedAt = performance.now();
      this.#commandBytes = 0;
      if (socket.destroyed) this.session.gateway.connections.delete(this);
      else socket.resume();
    }
  }

  #take(): readonly Read[] {
    const taken: Read[] = [];
    let bytes = 0;
    while (taken.length < this.#most) {
      const next = this.#waiting.shift() ?? this.#read();
      if (next === null) break;
      const { step, protocol } = next;
      if (step.kind === "operation") bytes += Buffer.byteLength(JSON.stringify(step.operation)) + 1;
      // HELLO can change the version of the Redis protocol.
      // All replies to `taken` are written in one version, so stop at a change.
      const fits = step.kind !== "pages" && bytes <= TOGETHER_BYTES_MAX && protocol === taken[0]?.protocol;
      if (taken.length > 0 && !fits) {
        this.#waiting.unshift(next);
        break;
      }
      taken.push(next);
      if (step.kind === "pages" || (step.kind === "reply" && step.isLast)) break;
    }
    return taken;
  }

  #read(): Read | null {
    const session = this.session;
    const before = this.#parser.bytes;
    const read = (step: Step): Read => {
      const { protocol, lastCommand, hasStarted } = session;
      return { step, protocol, isSilent: session.takesSilence(), lastCommand, hasStarted };
    };
    try {
      const words = this.#parser.next();
      if (words === null) return null;
      this.#commandBytes = before - this.#parser.bytes;
      const step = session.step(words);
      this.#parser.isTrusted = session.isTrusted;
      return read(step);
    } catch (error) {
      if (error instanceof ProtocolError) return read(replying({ error: `ERR Protocol error: ${error.message}` }, true));
      return read(replying(errorReply(error)));
    }
  }

  /** Returns null if the commands do not fit into one request. None of them has then taken effect. */
  async #replies(taken: readonly Read[]): Promise<readonly Reply[] | null> {
    const steps = taken.map(({ step }) => step);
    const writes = () => steps.some((step) => step.kind === "operation" && canWrite(step.operation));
    await this.session.gateway.pause.wait(writes);
    const [first] = steps;
    if (first?.kind === "pages") return [await first.run(this.#asker()).catch(errorReply)];
    const operations = steps.filter((step) => step.kind === "operation");
    const [only, ...others] = operations;
    if (only === undefined) return repliesOf(steps, []);
    const { operation, deadline } = others.length === 0 ? only : combined(steps, {});
    try {
      const result = await this.#execute(operation, deadline);
      if (others.length > 0 && lacksRoom(result)) return null;
      const { ok, value } = result;
      const together = () => (others.length === 0 ? [value] : (JSON.parse(value ?? "[]") as MultiResults));
      return repliesOf(steps, ok ? together() : operations.map(() => ({ refused: value })));
    } catch (error) {
      if (!(error instanceof NotAnsweredError)) throw error;
      return steps.map((step) => (step.kind === "reply" ? step.reply : { error: errorText(error, step) }));
    }
  }

  async #execute(operation: string, deadline?: number): Promise<OperationResult> {
    const { requests, timeoutMs, readTimeoutMs } = this.session.gateway;
    if (this.#isAbandoned) throw new NotAnsweredError("closed", "the program has closed its connection", false);
    const { results } = await requests.execute([operation], { timeoutMs, readTimeoutMs, from: this, deadline });
    return results[0] as OperationResult;
  }

  /** For one command with several operations. If FLUSHDB fails halfway, some keys are gone. */
  #asker(): Ask {
    let hasWritten = false;
    return async (operation, deadline) => {
      const { ok, value } = await this.#execute(operation, deadline).catch((error: unknown) => {
        if (!(error instanceof NotAnsweredError)) throw error;
        throw new ReplyError(
          hasWritten ? `UNCERTAIN ${error.what}; a part of the command has taken effect` : errorText(error, { operation }),
        );
      });
      if (!ok) throw new ReplyError(`ERR ${value}`);
      hasWritten ||= canWrite(operation);
      return value;
    };
  }

  #write(replies: readonly Reply[], protocol: 2 | 3): void {
    const parts: (string | Uint8Array)[] = [];
    for (const reply of replies) writeReply(parts, reply, protocol);
    if (this.socket.writable)
      this.socket.write(Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(part) : part))));
  }

  /**
   * Keeps reading for a while.
   * Closing a socket with unread data would reset it, and the program might lose the last reply.
   */
  #close(): void {
    this.#isEnding = true;
    this.socket.end();
    setTimeout(() => this.socket.destroy(), LAST_WORDS_MS).unref();
  }
}

/** The first word, UNCERTAIN or UNAVAILABLE, tells programs whether the command might still take effect. */
function errorText({ code, what, mayHaveExecuted }: NotAnsweredError, step: Step | { readonly operation: string }): string {
  if (code === "operation-too-large")
    return "ERR too large: a command or transaction has at most 64 KiB, and what isn't text counts a third more";
  if (mayHaveExecuted && "operation" in step && canWrite(step.operation))
    return `UNCERTAIN ${what}; the command might still take effect`;
  return `UNAVAILABLE ${what}`;
}
