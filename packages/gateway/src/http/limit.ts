import type { Server } from "node:http";
import type { Socket } from "node:net";
import { SurplusConnections } from "../surplus.ts";
import { Refusal } from "./body.ts";

/** Unlike `maxConnections`, this answers the further connections. They get no HTTP parser, so they cost little. */
export function limitConnections(server: Server, max: number): SurplusConnections {
  const why = `the gateway has its maximum of ${max} connections, so nothing was executed; try again, or use fewer at a time`;
  const body = `${JSON.stringify(new Refusal(503, "busy", why).reply[1])}\n`;
  const head = [
    "HTTP/1.1 503 Service Unavailable",
    "content-type: application/json; charset=utf-8",
    `content-length: ${Buffer.byteLength(body)}`,
    "cache-control: no-store",
    "retry-after: 1",
    "connection: close",
  ].join("\r\n");
  const refusal = (beginning: Buffer | null) => `${head}\r\n\r\n${beginning?.toString("latin1", 0, 5) === "HEAD " ? "" : body}`;
  const surplus = new SurplusConnections(refusal, "after-request");
  const serving = server.listeners("connection");
  let open = 0;
  server.removeAllListeners("connection").on("connection", (socket: Socket) => {
    if (open >= max) return surplus.refuse(socket);
    open += 1;
    socket.once("close", () => {
      open -= 1;
    });
    for (const serve of serving) serve.call(server, socket);
  });
  return surplus;
}
