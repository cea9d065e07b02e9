import { addAbortSignal, type Readable } from "node:stream";
import { CliError } from "@bft/basics/cli-error";
import { LineDecoder, TextError } from "@bft/basics/decode";
import { ClusterError } from "@bft/basics/errors";
import { counted, printable } from "@bft/basics/format";
import { TooLargeForNodes } from "@bft/cluster/running/nodes/submit";
import type { OperationResult } from "@bft/core";
import { refuseOddSpace } from "../command-line/pasted.ts";

/** No cluster takes an operation that fills such a line, even in UTF-16. */
const LINE_BYTES_MAX = 4 << 20;

/** The operations that `bft submit -` reads, one per line, and how far the cluster has answered them. */
export class InputLines {
  readonly #input: Readable;
  /** The numbers of the lines that were handed out, and have no answer yet. */
  readonly #open: number[] = [];
  #answered = 0;
  #lastAnsweredLine = 0;

  constructor(input: Readable) {
    this.#input = input;
  }

  /** @param stop ends the requests, even if the user has not typed the next line yet */
  async *requestsUntil(stop: AbortSignal): AsyncGenerator<readonly string[]> {
    let number = 0;
    let any = false;
    for await (const line of linesOf(addAbortSignal(stop, this.#input))) {
      number += 1;
      const operation = line.trim();
      if (operation === "" || operation.startsWith("#")) continue;
      any = true;
      try {
        refuseOddSpace(operation, operation.split(" ", 1)[0] ?? "");
      } catch (error) {
        throw atLine(number, error as CliError);
      }
      this.#open.push(number);
      yield [operation];
    }
    if (!any)
      throw new CliError("nothing-to-submit", "standard input contains no operation; write one per line, such as: set x 1");
  }

  /** Call this for each answer, in order. Returns a warning if the service has refused the operation. */
  answered([result]: readonly OperationResult[]): string | null {
    this.#answered += 1;
    this.#lastAnsweredLine = this.#open.shift() ?? 0;
    if (result?.ok !== false) return null;
    return `line ${this.#lastAnsweredLine} was refused: ${printable(result.value ?? "no reason given")}`;
  }

  /** If the stream has failed because its latest line is too large, returns an error that names this line. */
  named(failure: unknown): unknown {
    if (!isTooLarge(failure)) return failure;
    return atLine(this.#open.at(-1) ?? 0, failure);
  }

  /** What has become of the lines so far. A stream that has failed might not have sent the last line that it took. */
  progressText(unanswered = this.#open.length): string {
    const answered = this.#answered;
    if (answered + unanswered === 0) return "nothing was submitted";
    // Comments and empty lines are no operations.
    const upTo = this.#lastAnsweredLine === answered ? "" : ` (up to line ${this.#lastAnsweredLine})`;
    const were = answered === 1 ? "was" : "were";
    const executed =
      answered === 0 ? "no operation was answered" : `the first ${counted(answered, "operation")}${upTo} ${were} executed`;
    const sent = unanswered === 0 ? "" : `, the next ${unanswered} might still be executed`;
    return `${executed}${sent}, and nothing after that was submitted`;
  }
}

function isTooLarge(failure: unknown): failure is Error {
  return failure instanceof TooLargeForNodes || (failure instanceof ClusterError && failure.code === "operation-too-large");
}

function atLine<Failure extends Error>(number: number, failure: Failure): Failure {
  failure.message = `line ${number}: ${failure.message}`;
  return failure;
}

async function* linesOf(input: AsyncIterable<Buffer | string>): AsyncGenerator<string> {
  const decoder = new LineDecoder();
  try {
    for await (const piece of input) {
      yield* decoder.add(Buffer.from(piece as string));
      if (decoder.lineBytes <= LINE_BYTES_MAX) continue;
      const why = `this line has more than ${LINE_BYTES_MAX >> 20} MB, which is too large for an operation; write one operation per line`;
      throw atLine(decoder.count + 1, new CliError("operation-too-large", why));
    }
    yield* decoder.end();
  } catch (error) {
    throw error instanceof TextError ? new CliError("not-text", `standard input cannot be read: ${error.message}`) : error;
  }
}
