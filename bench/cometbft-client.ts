import { once } from "node:events";
import { range } from "@bft/core";
import { WebSocket } from "ws";
import { until } from "../test/support/lab.ts";
import type { Clients, Write } from "./servers.ts";

// `broadcast_tx_commit` would block its connection, and makes the node compare each transaction with each waiting call.
// So the clients only submit. The first connection also follows the committed blocks, for all of them.

/** The parts of CometBFT's JSON-RPC that this file reads. */
interface Answer {
  readonly error?: unknown;
  readonly result?: {
    readonly data?: { readonly value: Readonly<Record<"height" | "num_txs", string>> };
    readonly block?: { readonly data: { readonly txs: readonly string[] } };
  };
}

type Waiting = Readonly<{ resolve: () => void; reject: (error: Error) => void }>;

/** Each client has a connection to the first validator. No two writes may be equal. */
export async function cometClients(ports: readonly number[], count: number): Promise<Clients> {
  await until("CometBFT's validators vote", async () => (await Promise.all(ports.map(isVoting))).every(Boolean));
  const waiting = new Map<string, Waiting>();
  const sockets = range(count).map(() => new WebSocket(`ws://127.0.0.1:${ports[0]}/websocket`));
  const follower = sockets[0] as WebSocket;

  function fail(why: string): void {
    for (const { reject } of waiting.values()) reject(new Error(why));
  }

  function onAnswer({ error, result }: Answer): void {
    if (error !== undefined) fail(`CometBFT has refused a call: ${JSON.stringify(error)}`);
    const committed = result?.data?.value;
    if (committed !== undefined && Number(committed.num_txs) > 0) call(follower, "block", { height: committed.height });
    for (const tx of result?.block?.data.txs ?? []) {
      waiting.get(tx)?.resolve();
      waiting.delete(tx);
    }
  }

  function put(socket: WebSocket, key: string, value: string): Promise<void> {
    const tx = Buffer.from(`${key}=${value}`).toString("base64");
    call(socket, "broadcast_tx_async", { tx });
    return new Promise((resolve, reject) => waiting.set(tx, { resolve, reject }));
  }

  function writerOf(socket: WebSocket): Write {
    return (pairs) => Promise.all(pairs.map(([key, value]) => put(socket, key, value)));
  }

  for (const socket of sockets) {
    socket.on("message", (data) => onAnswer(JSON.parse(String(data))));
    socket.on("close", () => fail("a connection to CometBFT has ended"));
  }
  await Promise.all(sockets.map((socket) => once(socket, "open")));
  call(follower, "subscribe", { query: "tm.event='NewBlockEvents'" });
  await once(follower, "message");
  return {
    writes: sockets.map(writerOf),
    close() {
      for (const socket of sockets) socket.terminate();
    },
  };
}

function call(socket: WebSocket, method: string, params: object): void {
  socket.send(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }));
}

async function isVoting(port: number): Promise<boolean> {
  return /"catching_up":\s*false/.test(await (await fetch(`http://127.0.0.1:${port}/status`)).text());
}
