import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readSync, writeFileSync, writeSync } from "node:fs";
import path from "node:path";
import { ignoring } from "@bft/basics/errors";

/** Starting `mkfifo` is slow, so one call makes as many pipes as all earlier calls, within these bounds. */
const MADE_AT_ONCE = { min: 64, max: 512 };

/**
 * Unlike Node's pipes to child processes, these can be read and written synchronously. `peek` reads without waiting.
 */
export type Pipe = Readonly<Record<"read" | "write" | "peek", number>>;

/** A pipe that another process can open, until its file is deleted. */
export type NamedPipe = Pipe & { readonly file: string };

export function pipesIn(folder: string): () => NamedPipe {
  const spare: string[] = [];
  let made = 0;
  return () => {
    if (spare.length === 0) {
      const length = Math.min(Math.max(made, MADE_AT_ONCE.min), MADE_AT_ONCE.max);
      spare.push(...Array.from({ length }, () => path.join(folder, `pipe-${made++}`)));
      execFileSync("mkfifo", spare);
    }
    const file = spare.pop() as string;
    // Opening one end of a pipe waits for the other end, unless the pipe is already open for both.
    const both = openSync(file, constants.O_RDWR);
    const read = openSync(file, constants.O_RDONLY);
    const write = openSync(file, constants.O_WRONLY);
    const peek = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    closeSync(both);
    return { read, write, peek, file };
  };
}

export function writeLine(pipe: Pipe, line: string): void {
  const text = `${line}\n`;
  const written = writeSync(pipe.write, text);
  // A signal can interrupt a long write.
  if (written < Buffer.byteLength(text)) writeFileSync(pipe.write, Buffer.from(text).subarray(written));
}

/** An empty pipe causes an error for nearly every line. Its stack trace would take a fifth of a run's time. */
export function peek(pipe: Pipe, buffer: Buffer): number {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return ignoring(["EAGAIN"], () => readSync(pipe.peek, buffer)) ?? 0;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Every pipe holds this much. A longer write could wait for a program that waits until its answers are read. */
const BATCH_BYTES = 4_096;

/** Groups lines that can be written before any of their answers is read. A long line is a group of its own. */
export function batchesOf(lines: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  let room = 0;
  for (const line of lines) {
    const bytes = Buffer.byteLength(line) + 1;
    if (bytes > room) {
      batches.push([]);
      room = BATCH_BYTES;
    }
    batches.at(-1)?.push(line);
    room -= bytes;
  }
  return batches;
}
