import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { jsonIn } from "@bft/core";
import { LOOPBACK } from "@bft/replica";
import { oneLine } from "./answers.ts";
import type { Node } from "./interface.ts";

/** A block of CometBFT can have 100 MB, and base64 adds a third. */
const ANSWER_BYTES_MAX = 160 << 20;
const QUOTED_BYTES = 4096;

/** Closes idle connections before most servers do. Otherwise, a request could meet a connection that is closing. */
const agent = new Agent({ keepAlive: true, timeout: 2000 });

/** How a node's file asks its node. No redirection is followed, so a node cannot send this process elsewhere. */
export function httpOf(port: number, signal?: AbortSignal): Pick<Node, "http" | "stream"> {
  async function ask(path: string, body: unknown): Promise<AsyncIterable<Buffer>> {
    const posting = body !== undefined && { method: "POST", headers: { "content-type": "application/json" } };
    const asking = request({ host: LOOPBACK, port, path, agent, signal, ...posting });
    asking.on("error", () => undefined).end(JSON.stringify(body));
    const [response] = (await once(asking, "response")) as [IncomingMessage];
    const chunks = bounded(response, path);
    if ((response.statusCode ?? 0) < 300) return chunks;
    throw new Error(`HTTP status ${response.statusCode} for ${path}: ${quoted(await whole(chunks))}`);
  }
  return {
    http: async (path, body) => parsed(await whole(await ask(path, body)), path),
    async *stream<Answer>(path: string, body: unknown) {
      for await (const line of linesOf(await ask(path, body))) if (line.length > 0) yield parsed<Answer>(line, path);
    },
  };
}

async function* bounded(chunks: AsyncIterable<Buffer>, path: string): AsyncIterable<Buffer> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX) throw new Error(`the answer to ${path} has more than ${ANSWER_BYTES_MAX >> 20} MB`);
    yield chunk;
  }
}

async function whole(chunks: AsyncIterable<Buffer>): Promise<Buffer> {
  const pieces: Buffer[] = [];
  for await (const chunk of chunks) pieces.push(chunk);
  return Buffer.concat(pieces);
}

async function* linesOf(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  const pieces: Buffer[] = [];
  for await (let rest of chunks) {
    for (let end = rest.indexOf("\n"); end >= 0; end = rest.indexOf("\n")) {
      yield Buffer.concat([...pieces.splice(0), rest.subarray(0, end)]);
      rest = rest.subarray(end + 1);
    }
    pieces.push(rest);
  }
  yield Buffer.concat(pieces);
}

function parsed<Answer>(bytes: Buffer, path: string): Answer {
  const answer = jsonIn(bytes.toString());
  if (answer === undefined) throw new Error(`the answer to ${path} is not JSON: ${quoted(bytes)}`);
  return answer as Answer;
}

function quoted(bytes: Buffer): string {
  return oneLine(bytes.toString("utf8", 0, QUOTED_BYTES));
}
