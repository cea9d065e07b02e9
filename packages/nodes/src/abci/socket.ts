import { connect, type Socket } from "node:net";
import { orNull } from "@bft/basics/errors";
import { range } from "@bft/core";
import { LOOPBACK } from "@bft/replica";
import { type AbciConnection, type CallHandlers, handleCall, MESSAGE_BYTES_MAX, type NoAnswer } from "./calls.ts";
import { type AbciMethod, METHODS, RELAYED } from "./messages.ts";
import { boundsOf, bytesAt, encodeField, fieldsOf, framedField, NO_BYTES, withLength } from "./protobuf.ts";

// ABCI's socket protocol: each message follows its length, and the answers come in the order of the requests.
// An application can keep its answers in a buffer until it gets the request Flush.

const LENGTH_BYTES_MAX = 10;
const FLUSH_FIELD = 2;
const FLUSH = withLength(encodeField(FLUSH_FIELD, NO_BYTES));
const FLUSHED = withLength(encodeField(FLUSH_FIELD + 1, NO_BYTES));
const EXCEPTION = 1;
/** maxMsgSize in abci/types/messages.go. */
const ENGINE_BYTES_MAX = 2 ** 31 - 1;
/** So many requests have the length of HTTP/2's preface. A server for gRPC then sees that it has got something else. */
const FLUSHES_IN_PROBE = 8;

/** Carries one connection of the engine to the application. If either side hangs up, so does the other. */
export function relaySocket(engine: Socket, appPort: number, handlers: CallHandlers): void {
  const app = connect({ host: LOOPBACK, port: appPort, noDelay: true });
  const waiting: ((frame: Buffer) => void)[] = [];
  let written = Promise.resolve();

  function exchange(frame: Buffer): Promise<Buffer> {
    app.write(frame);
    return new Promise((resolve) => waiting.push(resolve));
  }

  function replyTo(frame: Buffer): Promise<Buffer> {
    const { number, body } = contentOf(frame);
    const method = RELAYED.find((name) => METHODS[name].field === number);
    if (method === undefined || body === null) return exchange(frame);
    let isBeforeEnginesFlush = true;
    const reply = handleCall(handlers[method], body, {
      send(request) {
        const answer = exchange(request === null ? frame : withLength(encodeField(number, request)));
        if (!isBeforeEnginesFlush) void exchange(FLUSH);
        return answer;
      },
      answerIn: (answer) => (contentOf(answer).number === number + 1 ? contentOf(answer).body : null),
      replyWith: (answer) => withLength(encodeField(number + 1, answer)),
    });
    isBeforeEnginesFlush = false;
    return reply;
  }

  function writeInOrder(reply: Promise<Buffer> | Buffer): void {
    written = written.then(async () => void engine.write(await reply));
  }

  onFrames(engine, (frame) => writeInOrder(replyTo(frame)));
  onFrames(app, (frame) => (waiting.shift() ?? writeInOrder)(frame));
  engine.on("close", () => app.destroy());
  // An application's last answer can be an exception that says why it hangs up.
  app.on("close", () => setImmediate(() => engine.end()));
}

/**
 * Like CometBFT, this sends Flush after each request, and takes a call as done when both are answered. `probe` says
 * whether the application speaks this protocol, and leaves the connection fit for use if it does.
 */
export function callsOverSocket(socket: Socket): AbciConnection & { probe(): Promise<boolean> } {
  const waiting: ((frame: Buffer | null) => void)[] = [];
  const nextFrame = () => new Promise<Buffer | null>((resolve) => waiting.push(resolve));
  let hasSentUnasked = false;
  const refused = onFrames(socket, (frame) => {
    hasSentUnasked ||= waiting.length === 0;
    waiting.shift()?.(frame);
  });
  // A reset frees the application's port at once, so that it can listen there again after a restart.
  const close = () => void (socket.destroyed || socket.resetAndDestroy());
  socket.on("end", close).on("close", () => {
    for (const resolve of waiting.splice(0)) resolve(null);
  });
  return {
    close,
    async probe() {
      socket.write(Buffer.concat(range(FLUSHES_IN_PROBE).map(() => FLUSH)));
      for (const frame of range(FLUSHES_IN_PROBE).map(nextFrame))
        if (!Buffer.isBuffer(answerIn(await frame, "Flush", FLUSH_FIELD))) return false;
      return true;
    },
    call(method, request) {
      send(method, [request]);
      return nextAnswer(method);
    },
    callAll(method, requests) {
      send(method, requests);
      return requests.map(() => nextAnswer(method));
    },
  };

  function send(method: AbciMethod, requests: readonly Buffer[]): void {
    if (hasSentUnasked || socket.destroyed) return;
    socket.write(Buffer.concat(requests.flatMap((request) => [...framedField(METHODS[method].field, request), FLUSH])));
  }

  async function nextAnswer(method: AbciMethod): Promise<Buffer | NoAnswer> {
    if (hasSentUnasked) return { error: "before this call, it has sent a response without a request" };
    if (socket.destroyed) return { error: null };
    const { field } = METHODS[method];
    const [answered, flushed] = [nextFrame(), nextFrame()];
    const answer = answerIn(await answered, method, field);
    const end = Buffer.isBuffer(answer) ? answerIn(await flushed, "Flush", FLUSH_FIELD) : answer;
    if (Buffer.isBuffer(end)) return answer;
    if (refused.bytes > ENGINE_BYTES_MAX) return { error: "its response does not begin with a valid length" };
    return refused.bytes > 0 ? { error: null, isOversized: true } : end;
  }
}

/** @param field that of the request */
function answerIn(frame: Buffer | null, method: string, field: number): Buffer | NoAnswer {
  if (frame === null) return { error: null };
  if (field === FLUSH_FIELD && frame.equals(FLUSHED)) return NO_BYTES;
  const { number, body } = contentOf(frame);
  if (number === field + 1 && body !== null) return body;
  const exception = number === EXCEPTION && body !== null ? orNull(() => bytesAt(fieldsOf(body), 1).toString()) : null;
  return { error: exception ?? `its response has the field ${number}, but that of ${method} is ${field + 1}` };
}

/** A request or a response has exactly one field, whose number says what it is. */
function contentOf(frame: Buffer): Readonly<{ number: number; body: Buffer | null }> {
  const start = boundsOf(frame.subarray(0, LENGTH_BYTES_MAX))?.start;
  const [field, ...more] = orNull(() => fieldsOf(frame.subarray(start))) ?? [];
  const body = more.length === 0 && Buffer.isBuffer(field?.value) ? field.value : null;
  return { number: field?.number ?? 0, body };
}

/** A frame includes its length. One that is too large ends the connection, and the result then has its size. */
function onFrames(socket: Socket, onFrame: (frame: Buffer) => void): Readonly<{ bytes: number }> {
  const refused = { bytes: 0 };
  let chunks: Buffer[] = [];
  let size = 0;
  let needed = 1;
  socket.on("error", () => socket.destroy());
  socket.on("data", (chunk: Buffer) => {
    chunks.push(chunk);
    size += chunk.length;
    if (size < needed) return;
    let rest = Buffer.concat(chunks);
    for (needed = frameSizeOf(rest); needed <= rest.length; needed = frameSizeOf(rest)) {
      onFrame(rest.subarray(0, needed));
      rest = rest.subarray(needed);
    }
    chunks = [rest];
    size = rest.length;
    if (needed <= MESSAGE_BYTES_MAX) return;
    refused.bytes = needed;
    socket.destroy();
  });
  socket.resume();
  return refused;
}

/** While the length itself is incomplete, the frame has at least one more byte. */
function frameSizeOf(bytes: Buffer): number {
  const incomplete = bytes.length < LENGTH_BYTES_MAX ? bytes.length + 1 : Number.POSITIVE_INFINITY;
  return boundsOf(bytes.subarray(0, LENGTH_BYTES_MAX))?.end ?? incomplete;
}
