import { isUtf8 } from "node:buffer";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { appendFileSync, closeSync, mkdtempSync, readFileSync, readSync, rmSync, truncateSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { Worker } from "node:worker_threads";
import { orNull } from "@bft/basics/errors";
import { procText } from "@bft/basics/proc";
import { jsonIn } from "@bft/core";
import {
  FIRST_LINE,
  HangError,
  LimitError,
  LOG_ELSEWHERE,
  type Program,
  ProgramError,
  SlowStartError,
  shown,
  UnrunnableError,
  whyUnusable,
} from "@bft/sim/program";
import { type ForkServer, ForkServers, serverCommand } from "./fork-servers.ts";
import { filesOf, LIMITS, PLACES, type ProgramFiles, type Reason } from "./limits.ts";
import { lastNotesIn, notesReader, obstacleIn } from "./notes.ts";
import { batchesOf, type NamedPipe, type Pipe, peek, pipesIn, writeLine } from "./pipes.ts";

/** Copies that start in advance. A world needs at least four, and they can start while the last world runs. */
const SPARE = 5;

/** Crashes are told apart by their stack traces, so those must not depend on the user's shell. */
const STACK_TRACES = { RUST_BACKTRACE: "1", RUST_LIB_BACKTRACE: "0", GOTRACEBACK: "single", PYTHON_COLORS: "0" };

/** What decides how a program answers. Python's sets keep their order only with a fixed seed. */
export const REPEATABLE = { PYTHONHASHSEED: "0" };

const STARTS_TOO_SLOWLY = `did not answer its first line within ${LIMITS.startMs / 1000} s`;

/**
 * When its input closes, this script kills all programs and deletes the folder. The input closes even if bft is killed.
 * The folder has a file with each program's stderr, named after the process id.
 */
const CLEANER =
  'trap "" HUP INT TERM; cat >/dev/null; cd "$1" && for each in [0-9]*; do kill -9 "-$each"; done 2>/dev/null; rm -rf "$1"';
/**
 * The shell redirects stderr to the program's file, and enters the folder in which the program runs.
 * Then the command replaces the shell, unless it consists of several commands, or has its own `exec`.
 */
const STARTER = 'exec 2>>"$1/$$" && cd "$3" && eval "$2"';
const SEVERAL = /^\s*(\w+=|exec\s)|[;&|<>()`\n]/;

/** How `Programs` starts its processes. */
export interface ProgramsOptions {
  readonly spare?: number;
  /** The file of watchdog.ts, if this package is bundled. */
  readonly watchdog?: string | URL;
  /** The file of fork-server.py. Without it, each copy of a Python program starts Python. */
  readonly forkServer?: string;
  /** Lets an engine's adapter say why it doesn't answer. A program that is graded gets no such say. */
  readonly hearsObstacles?: boolean;
}

/** Runs copies of users' programs. Call `end` afterwards. */
export class Programs {
  /** Gets each line that a replica writes to stderr. */
  onPrint: ((replica: number, text: string) => void) | null = null;
  /** Becomes true when a program fails after a long wait for its answer. */
  hasHung = false;
  /** If this returns true, no program answers any more. See `budgetOf`. */
  isTimeUp = () => false;
  readonly hearsObstacles: boolean;
  readonly #folder = mkdtempSync(path.resolve(tmpdir(), "bft-grade-"));
  readonly #pipe = pipesIn(this.#folder);
  readonly #places = new BigInt64Array(new SharedArrayBuffer(8 * Object.keys(PLACES).length));
  readonly #watchdog: Worker;
  readonly #cleaner: ChildProcess;
  readonly #spare: Program[] = [];
  readonly #spareMax: number;
  readonly #forkServer: string | undefined;
  #servers: ForkServers | null = null;
  #command: string | null = null;
  #cwd = "";

  constructor({
    spare = SPARE,
    watchdog = new URL("./watchdog.ts", import.meta.url),
    forkServer,
    hearsObstacles = false,
  }: ProgramsOptions = {}) {
    this.#spareMax = spare;
    this.#forkServer = forkServer;
    this.hearsObstacles = hearsObstacles;
    this.#watchdog = new Worker(watchdog, { workerData: { shared: this.#places.buffer, folder: this.#folder, hearsObstacles } });
    this.#watchdog.unref();
    const cleaner = ["-c", CLEANER, "cleaner", this.#folder];
    this.#cleaner = spawn("sh", cleaner, { detached: true, stdio: ["pipe", "ignore", "ignore"] });
    this.#cleaner.unref();
  }

  /** @param cwd the folder in which the program runs, as an absolute path */
  start(command: string, cwd = process.cwd()): Program {
    if (command !== this.#command || cwd !== this.#cwd) this.#changeTo(command, cwd);
    while (this.#spare.length <= this.#spareMax) this.#spare.push(this.#fork() ?? this.#launch(command));
    return this.#spare.shift() as Program;
  }

  /** The next start takes no copy that has started in advance. */
  renew(): void {
    this.#command = null;
  }

  whyUnusable(command: string, cwd = process.cwd()): string | null {
    // No budget is needed here, because `LIMITS.startMs` limits the first answer.
    this.isTimeUp = () => false;
    const error = whyUnusable(this.start(command, cwd));
    return (error instanceof SlowStartError ? this.#whySilent(command) : null) ?? error?.message ?? null;
  }

  /**
   * Runs a silent program again and closes its input, to see whether it forgot to flush its answer.
   * Null if it is just slow.
   */
  #whySilent(command: string): string | null {
    const limits = { timeout: LIMITS.startMs, killSignal: "SIGKILL", detached: true } as const;
    const { pid, stdout } = spawnSync("sh", this.#starter(command), { ...limits, input: `${FIRST_LINE}\n`, encoding: "utf8" });
    if (pid > 0) endProgram(pid, filesOf(this.#folder, pid));
    if (jsonIn(stdout) === undefined) return null;
    if (!stdout.endsWith("\n")) return `printed ${shown(stdout)} without a newline; each answer must end with one`;
    return `printed ${shown(stdout)} only when its input had ended; flush the output after each line`;
  }

  #starter(command: string): readonly string[] {
    return ["-c", STARTER, "starter", this.#folder, SEVERAL.test(command) ? command : `exec ${command}`, this.#cwd];
  }

  #changeTo(command: string, cwd: string): void {
    this.#endSpare();
    this.#endServers();
    this.#command = command;
    this.#cwd = cwd;
    const server = this.#forkServer === undefined ? null : serverCommand(command, this.#forkServer);
    if (server !== null) this.#servers = new ForkServers(() => this.#launchServer(server));
  }

  #fork(): Program | null {
    if (this.#servers === null) return null;
    const [input, output] = [this.#pipe(), this.#pipe()];
    const pid = this.#servers.fork({ input: input.file, output: output.file, folder: this.#folder });
    const ends = localEnds(input, output);
    if (pid !== null) return running(this, pid, ends, this.#folder, this.#places);
    for (const each of Object.values(ends)) closeSync(each);
    this.#endServers();
    return null;
  }

  #launch(command: string): Program {
    const { pid, ends } = this.#spawn(command);
    return running(this, pid, ends, this.#folder, this.#places);
  }

  #launchServer(command: string): ForkServer {
    const { child, pid, ends } = this.#spawn(command);
    const nobody = { onPrint: null, hasHung: false, isTimeUp: () => false, hearsObstacles: false };
    const server = running(nobody, pid, ends, this.#folder, this.#places);
    const end = () => {
      server.end();
      // Unless Node waits for the server, `time bft grade` leaves out the processor time of all copies.
      child.ref();
    };
    return { ...server, pid, end };
  }

  #spawn(command: string) {
    const [input, output] = [this.#pipe(), this.#pipe()];
    // The program gets its own process group, so that everything that it starts ends with it.
    // Node starts faster without extra certificates.
    const env = { ...process.env, ...(this.hearsObstacles && STACK_TRACES), ...REPEATABLE, NODE_EXTRA_CA_CERTS: undefined };
    const child = spawn("sh", this.#starter(command), { detached: true, stdio: [input.read, output.write, "ignore"], env });
    child.unref();
    return { child, pid: child.pid ?? 0, ends: localEnds(input, output) };
  }

  #endSpare(): void {
    for (const program of this.#spare.splice(0)) program.end();
  }

  #endServers(): void {
    this.#servers?.end();
    this.#servers = null;
  }

  end(): void {
    this.#endSpare();
    this.#endServers();
    this.#cleaner.stdin?.end();
    void this.#watchdog.terminate();
  }
}

/** Once a program has its ends of the two pipes, bft keeps only the other ends. */
function localEnds(input: NamedPipe, output: NamedPipe): Pipe {
  for (const unused of [input.read, input.peek, output.write]) closeSync(unused);
  for (const { file } of [input, output]) unlinkSync(file);
  return { write: input.write, read: output.read, peek: output.peek };
}

/** Ends a program with everything that it has started, and deletes its files. */
function endProgram(pid: number, files: ProgramFiles): void {
  // The process might have ended already.
  orNull(() => process.kill(-pid, "SIGKILL"));
  for (const file of Object.values(files)) rmSync(file, { force: true });
}

const NOT_UTF8 = 'printed text that is not UTF-8, but perhaps Latin-1; in Python: sys.stdout.reconfigure(encoding="utf-8")';
const TOO_LONG = `printed more than ${LIMITS.answerBytes >> 20} MB in one line`;
const BYTE_ORDER_MARK = "\uFEFF";

const buffer = Buffer.alloc(1 << 16);
const NOTHING = Buffer.alloc(0);
const NEWLINE = 10;
/** Matches wrong answers too, so that they get their own message. Any other line of an engine is its log. */
const ANSWER = /^\s*(\[\s*($|[\]{["])|null\s*$)|"do"\s*:/;
/** To look for an extra line takes as long as to ask one. An engine's extra line stays until the next look. */
const LINES_PER_LOOK = 16;

type ErrorKind = new (why: string) => ProgramError;

type Owner = Pick<Programs, "onPrint" | "hasHung" | "isTimeUp" | "hearsObstacles">;

function running(programs: Owner, pid: number, pipe: Pipe, folder: string, places: BigInt64Array): Program {
  const files = filesOf(folder, pid);
  let newNotes = notesReader(files);
  /** What the program has printed, and bft has not looked at. */
  let unread: Buffer = NOTHING;
  /** Only a program that has declared something gets a seed. Its libraries might log to stdout. */
  let isEngine = false;
  let lines = 0;
  let asked = "";
  let onLog: ((text: string) => void) | undefined;
  let [askedAt, replica] = [0, 0];
  let [hasAnswered, hasEnded] = [false, false];
  /** True while the answers to further lines of a batch are due. */
  let expectsMore = false;
  // A grade must not depend on the shortcuts that batches allow.
  return { ask, end, ...(programs.hearsObstacles && { askAll }) };

  function ask(line: string, listener?: typeof onLog): string {
    onLog = listener;
    return answerTo(line, line);
  }

  function askAll(all: readonly string[]): readonly string[] {
    onLog = undefined;
    return batchesOf(all).flatMap((batch) =>
      batch.map((line, index) => {
        expectsMore = index < batch.length - 1;
        return answerTo(line, index === 0 ? batch.join("\n") : null);
      }),
    );
  }

  /** @param written what to write first. Null if the line has left with an earlier one */
  function answerTo(line: string, written: string | null): string {
    [asked, askedAt] = [line, performance.now()];
    if (programs.isTimeUp()) fail("has no time left");
    if (line.startsWith('{"type":"init"')) begin(line);
    Atomics.store(places, PLACES.limitMs, BigInt(hasAnswered ? LIMITS.answerMs : LIMITS.startMs));
    Atomics.add(places, PLACES.question, 1n);
    Atomics.store(places, PLACES.process, BigInt(pid));
    try {
      if (written !== null) write(written);
      const answer = readAnswer();
      hasAnswered = true;
      return answer;
    } finally {
      Atomics.store(places, PLACES.process, 0n);
      passOnNotes();
    }
  }

  function write(text: string): void {
    if (!isEngine || ++lines % LINES_PER_LOOK === 0) refuseUnasked();
    if (orNull(() => writeLine(pipe, text)) === null) fail();
  }

  /** A program that has declared `resets` begins several times. */
  function begin(init: string): void {
    const { id, seed } = JSON.parse(init);
    [replica, isEngine] = [id, seed !== undefined];
    if (!hasAnswered) return;
    hasAnswered = false;
    truncateSync(files.notes);
    newNotes = notesReader(files);
  }

  function passOnNotes(): void {
    if (programs.onPrint === null && onLog === undefined) return;
    for (const text of newNotes()) {
      programs.onPrint?.(replica, text);
      onLog?.(text);
    }
  }

  function readAnswer(): string {
    do {
      while (!unread.includes(NEWLINE)) {
        if (unread.length > LIMITS.answerBytes) fail(TOO_LONG, LimitError);
        if (!keep(readSync(pipe.read, buffer, 0, buffer.length, null))) fail();
      }
    } while (skipLog() && !unread.includes(NEWLINE));
    const bytes = unread.subarray(0, unread.indexOf(NEWLINE));
    unread = unread.subarray(bytes.length + 1);
    if (bytes.length >= LIMITS.answerBytes) fail(TOO_LONG, LimitError);
    if (!isUtf8(bytes)) fail(NOT_UTF8);
    const answer = bytes.toString();
    if (answer.startsWith(BYTE_ORDER_MARK)) fail("printed a byte-order mark before its answer; print UTF-8 without one");
    // If the first line is not JSON, let the caller report that.
    // Otherwise, the error would depend on when a second line arrives.
    if (expectsMore || !hasExtraLine() || jsonIn(answer) === undefined) return answer;
    const more = shown(unread.toString());
    fail(`printed more than one line for one input: ${shown(answer)}, then ${more}; ${LOG_ELSEWHERE}`);
  }

  /** Takes what has just been read. False if that is nothing. */
  function keep(count: number): boolean {
    if (count === 0) return false;
    const bytes = buffer.subarray(0, count);
    // A single whole line is used up before the next read, so it needs no copy.
    const isOneLine = unread.length === 0 && bytes.indexOf(NEWLINE) === count - 1;
    unread = isOneLine ? bytes : Buffer.concat([unread, bytes]);
    return true;
  }

  /** Moves the first lines to stderr, as long as they are an engine's log. True if there were any. */
  function skipLog(): boolean {
    const before = unread;
    while (isEngine && unread.length > 0) {
      const length = unread.indexOf(NEWLINE) + 1;
      if (length === 0 || ANSWER.test(unread.toString("utf8", 0, length))) break;
      appendFileSync(files.notes, unread.subarray(0, length));
      unread = unread.subarray(length);
    }
    return unread !== before;
  }

  function hasExtraLine(): boolean {
    skipLog();
    return unread.length > 0 && (!isEngine || unread.includes(NEWLINE));
  }

  /** An extra line would be mistaken for the next answer. */
  function refuseUnasked(): void {
    if (keep(peek(pipe, buffer)) && hasExtraLine())
      fail(`printed a line that nobody asked for: ${shown(unread.toString())}; ${LOG_ELSEWHERE}`);
  }

  function fail(why?: string, Kind: ErrorKind = ProgramError): never {
    const error = why === undefined ? errorForSilence() : withLastNotes(Kind, why);
    programs.hasHung ||= performance.now() - askedAt >= LIMITS.answerMs;
    passOnNotes();
    end();
    throw error;
  }

  function withLastNotes(Kind: ErrorKind, why: string): ProgramError {
    const last = lastNotesIn(files);
    return new Kind(last === "" ? why : `${why}\n${last}`);
  }

  function errorForSilence(): ProgramError {
    const reason = orNull(() => readFileSync(files.reason, "utf8") as Reason);
    const obstacle = programs.hearsObstacles ? obstacleIn(files, reason === "time") : null;
    if (obstacle === null) return errorForEnd(reason);
    if (obstacle.isLimit) return new UnrunnableError(`has reached a limit of bft: ${obstacle.text}`);
    const causes = "either the engine hangs, or it has reached a limit of bft";
    return new HangError(`did not answer ${shown(asked)}; ${causes}: ${obstacle.text}`);
  }

  function errorForEnd(reason: Reason | null): ProgramError {
    if (reason === null) return withLastNotes(ProgramError, "ended instead of answering");
    if (reason === "memory") return withLastNotes(LimitError, `needed more than ${LIMITS.memoryBytes >> 20} MB of memory`);
    if (!hasAnswered) return withLastNotes(SlowStartError, STARTS_TOO_SLOWLY);
    return withLastNotes(LimitError, `did not answer ${shown(asked)} within ${LIMITS.answerMs / 1000} s`);
  }

  function end(): void {
    if (hasEnded) return;
    hasEnded = true;
    endProgram(pid, files);
    for (const each of Object.values(pipe)) closeSync(each);
  }
}

const SLOWNESS_MAX = 4;

/**
 * The returned function says whether the time is up.
 * On a busy host, the budget grows, so that a correct program keeps its points.
 */
export function budgetOf(ms: number): () => boolean {
  const [began, before] = [performance.now(), processorTimes()];
  /** The factor by which waiting for a processor has slowed bft down. */
  const slowness = ({ ran, waited } = processorTimes()) =>
    ran === before.ran ? 1 : 1 + (waited - before.waited) / (ran - before.ran);
  return () => {
    const passed = performance.now() - began;
    return passed > ms && passed > ms * Math.min(slowness(), SLOWNESS_MAX);
  };
}

/**
 * How long the main thread has used a processor, and how long it has waited for one. Only Linux reports these times.
 */
function processorTimes(): Readonly<Record<"ran" | "waited", number>> {
  const [ran = 0, waited = 0] = procText("self", "schedstat").split(" ").map(Number);
  return { ran, waited };
}
