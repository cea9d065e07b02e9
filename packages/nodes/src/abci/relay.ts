import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { LOOPBACK } from "@bft/replica";
import type { CallHandlers } from "./calls.ts";
import { relayGrpc } from "./grpc.ts";
import { relaySocket } from "./socket.ts";

/** HTTP/2 begins with "PRI". No request of the socket protocol does, because it would have the reserved field 10. */
const HTTP2 = "PR";

/** A relay that listens. Its connections end with the engine or with the application. */
export type AbciRelay = Readonly<{ port: number; close(): void }>;

/** Listens on a free port of the loopback interface, and carries ABCI over either transport to the application. */
export async function openAbciRelay(appPort: number, handlers: CallHandlers): Promise<AbciRelay> {
  const server = createServer({ noDelay: true }, (engine) => {
    engine.on("error", () => engine.destroy());
    engine.on("readable", function choose() {
      const first: Buffer | null = engine.read(HTTP2.length);
      if (first === null) return;
      engine.off("readable", choose).unshift(first);
      (first.toString("latin1") === HTTP2 ? relayGrpc : relaySocket)(engine, appPort, handlers);
    });
  });
  await once(server.listen(0, LOOPBACK), "listening");
  return { port: (server.address() as AddressInfo).port, close: () => void server.close() };
}
