import type { AbciMethod, RELAYED } from "./messages.ts";

// What the relay does with one call of the engine, and what a client gets for its own, over either transport.

/** CometBFT's own limit for a block is 100 MiB. */
export const MESSAGE_BYTES_MAX = 128 << 20;

/** Sends a request to the application. Null if it has answered with an error, or not at all. */
export type AskApplication = (request: Buffer) => Promise<Buffer | null>;

/**
 * Answers one request of the engine. It can ask the application once, several times or never. To keep the order of the
 * requests, it must ask for the first time before it awaits anything. Null passes the application's first answer on.
 * @param answerBytesMax the transport's own limit, if it has one
 */
export type CallHandler = (request: Buffer, ask: AskApplication, answerBytesMax?: number) => Promise<Buffer | null>;

/** What stands between an engine and its application. */
export type CallHandlers = Readonly<Record<(typeof RELAYED)[number], CallHandler>>;

/** How a transport carries one call. `Reply` is an answer or an error, exactly as it has come. */
export interface CallTransport<Reply> {
  /** Null stands for the engine's own request. */
  send(request: Buffer | null): Promise<Reply>;
  answerIn(reply: Reply): Buffer | null;
  replyWith(answer: Buffer): Reply;
  readonly answerBytesMax?: number;
}

/** If the handler throws, for example at a malformed message, the engine gets the application's own reply. */
export async function handleCall<Reply>(handler: CallHandler, request: Buffer, transport: CallTransport<Reply>): Promise<Reply> {
  const replies: Promise<Reply>[] = [];
  async function ask(asked: Buffer): Promise<Buffer | null> {
    const reply = transport.send(asked === request ? null : asked);
    replies.push(reply);
    return transport.answerIn(await reply);
  }
  const answer = await handler(request, ask, transport.answerBytesMax).catch(() => null);
  return answer === null ? (replies[0] ?? transport.send(null)) : transport.replyWith(answer);
}

/**
 * Why a call has no answer. `error` is what the application has sent instead, or null if it has hung up. An answer
 * `isOversized` if CometBFT would have read it, but it has more than `MESSAGE_BYTES_MAX`.
 */
export type NoAnswer = Readonly<{ error: string | null; isOversized?: boolean }>;

/** A connection to an application, on which bft makes its own calls. */
export interface AbciConnection {
  call(method: AbciMethod, request: Buffer): Promise<Buffer | NoAnswer>;
  /** Sends all requests at once. Only over a socket, because CometBFT's client for gRPC waits for each answer. */
  callAll?(method: AbciMethod, requests: readonly Buffer[]): readonly Promise<Buffer | NoAnswer>[];
  /** Only over gRPC. CometBFT needs Echo to start, and Flush to commit. */
  greet?(method: "Echo" | "Flush"): Promise<Buffer | NoAnswer>;
  close(): void;
}
