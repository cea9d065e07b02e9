import { once } from "node:events";
import { type AddressInfo, connect, type NetConnectOpts, type Server, type Socket } from "node:net";
import { finished } from "node:stream/promises";
import { callOrdered, clientId, MerkleStore, PrefixStore, SERVICES, type SeqNum, type Service } from "@bft/core";
import type { SubmitOutcome } from "@bft/replica";
import { type RedisOptions, redisServer } from "../src/redis/server.ts";
import { Requests, type Submitting } from "../src/requests.ts";

export const LIMITS = { batchOperationsMax: 1024, batchBytesMax: 1 << 18 } as const;

/** Executes operations as a single replica would, without a network. */
export class OneReplica implements Submitting {
  readonly #service: Service;
  readonly #whole = new MerkleStore();
  readonly #store = new PrefixStore(this.#whole, "s/");
  readonly requests: (readonly string[])[] = [];
  /** Requests are answered after this has resolved, if `isLate` returns true for them. */
  answers: Promise<void> = Promise.resolve();
  isLate: (operations: readonly string[]) => boolean = () => true;
  #onRequest = () => {};

  constructor(service = "kv") {
    this.#service = SERVICES.get(service) as Service;
  }

  check(): void {}

  /** Resolves once a request contains such an operation. */
  async receives(isSuch: (operation: string) => boolean): Promise<void> {
    while (!this.requests.flat().some(isSuch))
      await new Promise<void>((resolve) => {
        this.#onRequest = resolve;
      });
  }

  async submit(operations: readonly string[]): Promise<SubmitOutcome> {
    this.requests.push(operations);
    this.#onRequest();
    const seq = this.requests.length;
    const host = { service: this.#service, store: this.#whole };
    const results = callOrdered(host, this.#store, { client: clientId(0), seq: seq as SeqNum }, operations);
    if (this.isLate(operations)) await this.answers;
    return { operations, results, seq } as unknown as SubmitOutcome;
  }
}

/** Starts a gateway for Redis clients in this process. */
export async function startRedis(
  options: Partial<RedisOptions> & {
    readonly replica?: OneReplica;
    readonly now?: () => number | null;
  } = {},
): Promise<{ readonly port: number; readonly requests: Requests; readonly close: () => void }> {
  const { replica = new OneReplica(), timeoutMs = 10_000, now = Date.now } = options;
  const requests = new Requests(replica, { limits: LIMITS, viewTimeoutMs: 1_500, isKv: true, now });
  const { server, close } = redisServer({ token: null, requests, timeoutMs, ...options });
  const port = await portOf(server);
  return {
    port,
    requests,
    close() {
      close();
      requests.close();
    },
  };
}

/** Starts the server on a free port. */
export async function portOf(server: Server): Promise<number> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

/** Returns the bytes of a command. A word in quotes can contain any byte, such as `"\u00ff"`. */
export function encoded(command: string): Buffer {
  const words = (command.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? []).map((word) =>
    Buffer.from(word.startsWith('"') ? (JSON.parse(word) as string) : word, "latin1"),
  );
  const parts = words.flatMap((word) => [Buffer.from(`$${word.length}\r\n`), word, Buffer.from("\r\n")]);
  return Buffer.concat([Buffer.from(`*${words.length}\r\n`), ...parts]);
}

/** Sends all commands at once, or each one after the previous reply. Returns the replies exactly as received. */
export async function replies(address: NetConnectOpts, commands: readonly string[], together = true): Promise<readonly string[]> {
  const socket = connect(address);
  const all: string[] = [];
  for (const part of together ? [commands] : commands.map((command) => [command])) {
    socket.write(Buffer.concat(part.map(encoded)));
    all.push(...(await readReplies(socket, part.length)));
  }
  socket.destroy();
  return all;
}

/** Sends these bytes, and returns everything that is received until the connection closes. */
export async function transcript(address: NetConnectOpts, bytes: string): Promise<string> {
  const socket = connect(address);
  socket.write(bytes, "latin1");
  return lastWords(socket);
}

/** Returns everything that is received until the connection closes. */
export async function lastWords(socket: Socket): Promise<string> {
  let text = "";
  socket.on("data", (chunk: Buffer) => {
    text += chunk.toString("latin1");
  });
  await closed(socket);
  return text;
}

/** Resolves once the connection is closed, with or without an error. */
export async function closed(socket: Socket): Promise<void> {
  await finished(socket).catch(() => undefined);
}

/** Returns the next replies, or fewer if the connection closes first. */
export async function readReplies(socket: Socket, count: number): Promise<readonly string[]> {
  let text = "";
  const found: string[] = [];
  for await (const chunk of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    text += chunk.toString("latin1");
    for (let end = endOfReply(text, 0); end !== null && found.length < count; end = endOfReply(text, 0)) {
      found.push(text.slice(0, end));
      text = text.slice(end);
    }
    if (found.length === count) break;
  }
  return found;
}

/** Returns the end of the reply that begins at `from`, or null if the reply is incomplete. */
function endOfReply(text: string, from: number): number | null {
  const line = text.indexOf("\r\n", from);
  if (line < 0) return null;
  const length = Number(text.slice(from + 1, line));
  switch (text[from]) {
    case "$":
    case "=": {
      const end = length < 0 ? line + 2 : line + 2 + length + 2;
      return end <= text.length ? end : null;
    }
    case "*":
    case "%": {
      let end: number | null = line + 2;
      for (let i = 0; i < length * (text[from] === "%" ? 2 : 1) && end !== null; i++) end = endOfReply(text, end);
      return end;
    }
    default:
      return line + 2;
  }
}
