import { appendFileSync, closeSync, fstatSync, ftruncateSync, mkdirSync, openSync, readSync, renameSync } from "node:fs";
import { join } from "node:path";
import { orNull } from "@bft/basics/errors";
import { isPresent } from "@bft/basics/own-files";
import type { OperationResult, UntimedClientEvent } from "@bft/core";
import { setRealTimer } from "@bft/net";
import { isHistory } from "../cluster/own-names.ts";
import { bootId, traceNow } from "../disk/host-clock.ts";
import { type HistoryHeader, historyHeaderOf, lineOf, TRACE_VERSION } from "./format.ts";
import { linePieces, piecesBytesMax, writePieces } from "./line-pieces.ts";
import { beginningOf, bytesIn, dateAsLatest, packParts } from "./packing.ts";

/** Limits all histories of a cluster together. */
const HISTORY_BYTES_MAX = 64 << 20;
/** A client begins a new file only once its file has this share of `HISTORY_BYTES_MAX`. */
const FILE_PART_MIN = 1 / 1024;
/**
 * Other processes write histories, too.
 * So a process measures the folder again after it has used this share of the free space.
 */
const FREE_PART = 1 / 16;
/** Answers are written within this time. If the process dies first, checkers treat the operation as unanswered. */
const FLUSH_MS = 100;
const HEADER_BYTES_MAX = 512;
const NEWLINE = 10;

interface ClientHistoryOptions {
  readonly folder: string;
  readonly clusterId: string;
  readonly client: number;
  /** A liar's history contains only the name of its lie. */
  readonly behaviour: string | null;
  readonly bytesMax?: number;
}

type Invoked = Readonly<{
  operations: readonly string[];
  readOnly: boolean;
  shared?: boolean;
  rivals?: readonly number[] | undefined;
}>;

/** All histories of a process encode their lines here. */
const scratch = Buffer.allocUnsafeSlow(256 << 10);

/** By folder: how many bytes this process can write before it measures the folder again. */
const allowances = new Map<string, number>();

/**
 * At the size limit, each history continues in a new file, old files are compressed,
 * and the oldest are deleted. If the disk fails, the history ends with a mark, and the client continues without it.
 */
export class ClientHistory {
  static readonly #due: ClientHistory[] = [];
  readonly #folder: string;
  readonly #path: string;
  readonly #bytesMax: number;
  readonly #header: HistoryHeader;
  #fd: number | null = null;
  readonly #waiting: string[] = [];
  #isFlushDue = false;
  #isPacking = false;
  /** The error that has ended this history, or null. */
  failure: unknown = null;

  constructor({ folder, clusterId, client, behaviour, bytesMax = HISTORY_BYTES_MAX }: ClientHistoryOptions) {
    this.#folder = folder;
    this.#bytesMax = bytesMax;
    this.#path = join(folder, `client-${client}.jsonl`);
    this.#header = { version: TRACE_VERSION, clusterId, boot: bootId(), client, part: 0 };
    this.#trying(() => {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      const [firstLine = ""] = beginningOf(this.#path, HEADER_BYTES_MAX).split("\n");
      this.#header.part = historyHeaderOf(firstLine)?.part ?? 0;
      this.#fd = openSync(this.#path, "a+", 0o600);
      // A killed process can leave an unfinished line.
      if (!isFinished(this.#fd)) appendFileSync(this.#fd, "\n");
      appendFileSync(this.#fd, lineOf(this.#header));
      if (behaviour === null) return;
      this.#put({ at: traceNow(), kind: "client-behaves", client, behaviour });
      this.close();
    });
  }

  /** Call this before the request is sent. Pass the values that the client has signed. */
  invoked(timestamp: number, { operations, readOnly, shared, rivals }: Invoked): void {
    this.#put({
      at: traceNow(),
      kind: "invoked",
      client: this.#header.client,
      timestamp,
      operations,
      readOnly,
      ...(shared && { shared }),
      ...(rivals && { rivals }),
    });
    this.#flush();
  }

  /**
   * The client resends its request under a new `timestamp`, instead of `from`.
   * Send it in the same turn of the event loop.
   */
  fellBack(from: number, timestamp: number): void {
    this.#put({ at: traceNow(), kind: "fell-back", client: this.#header.client, from, timestamp });
    this.#flush();
  }

  answered({ timestamp, seq, results }: Readonly<{ timestamp: number; seq: number; results: readonly OperationResult[] }>): void {
    this.#put({ at: traceNow(), kind: "answered", client: this.#header.client, timestamp, seq, results });
    if (this.#fd === null || this.#isFlushDue) return;
    this.#isFlushDue = true;
    if (ClientHistory.#due.push(this) === 1) setRealTimer(ClientHistory.#flushDue, FLUSH_MS, { ref: false });
  }

  /** All histories of a process share one timer. In a busy client, the next request has usually written the answer. */
  static #flushDue(): void {
    for (const history of ClientHistory.#due.splice(0)) {
      history.#isFlushDue = false;
      history.#flush();
    }
  }

  close(): void {
    this.#flush();
    this.#end();
  }

  #flush(): void {
    const pieces = this.#waiting.splice(0);
    if (pieces.length > 0) this.#trying(() => this.#write(pieces));
  }

  #put(event: UntimedClientEvent & { readonly at: number }): void {
    if (this.#fd !== null) this.#waiting.push(...linePieces(event));
  }

  #write(pieces: readonly string[]): void {
    if (this.#fd === null) return;
    const bytesMax = piecesBytesMax(pieces);
    const buffer = bytesMax <= scratch.length ? scratch : Buffer.allocUnsafe(bytesMax);
    const bytes = writePieces(buffer, 0, pieces);
    let allowance = (allowances.get(this.#folder) ?? 0) - bytes;
    if (allowance < 0) {
      const free = this.#bytesMax - bytesIn(this.#folder) - bytes;
      if (free < 0 && !this.#isPacking) this.#beginFile(this.#fd);
      allowance = Math.max(FILE_PART_MIN * this.#bytesMax, FREE_PART * free);
    }
    allowances.set(this.#folder, allowance);
    appendFileSync(this.#fd, buffer.subarray(0, bytes));
  }

  #beginFile(full: number): void {
    if (fstatSync(full).size < FILE_PART_MIN * this.#bytesMax) return;
    const { client, part } = this.#header;
    const kept = join(this.#folder, `client-${client}.${part}.jsonl`);
    // Like a full disk, a user's file with this name ends the history.
    if (isPresent(kept) && !isHistory(kept)) throw new Error(`${kept} is taken`);
    renameSync(this.#path, kept);
    this.#header.part += 1;
    // Keep the full file until the next one has its header, because a mark without a header belongs to no cluster.
    appendFileSync(this.#path, lineOf(this.#header), { mode: 0o600 });
    this.#fd = openSync(this.#path, "a", 0o600);
    closeSync(full);
    dateAsLatest(kept, this.#path);
    this.#isPacking = true;
    void packParts(this.#folder, this.#bytesMax).finally(() => {
      this.#isPacking = false;
    });
  }

  #trying(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.failure = error;
      orNull(() => this.#markHole());
      this.#end();
    }
  }

  /** Appends a zero byte, which readers take for a hole. A file can grow in this way even if the disk is full. */
  #markHole(): void {
    const size = this.#fd === null ? 0 : fstatSync(this.#fd).size;
    if (this.#fd !== null && size > 0) ftruncateSync(this.#fd, size + 1);
  }

  #end(): void {
    if (this.#fd !== null) closeSync(this.#fd);
    this.#fd = null;
  }
}

function isFinished(fd: number): boolean {
  const last = Buffer.of(NEWLINE);
  readSync(fd, last, 0, 1, Math.max(0, fstatSync(fd).size - 1));
  return last[0] === NEWLINE;
}
