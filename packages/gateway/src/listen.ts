import { once } from "node:events";
import type { AddressInfo, Server } from "node:net";
import { ClusterError } from "@bft/basics/errors";

export async function listen(server: Server, port: number, host: string, flag: string): Promise<number> {
  try {
    await once(server.listen(port, host), "listening");
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === "EADDRINUSE" ? "is in use by another program" : `cannot be used on ${host} (${message})`;
    throw new ClusterError("port-busy", `port ${port} ${why}; choose another one, or take a free one with ${flag} 0`);
  }
  // Accepting a connection can fail, for example if too many files are open. That error must not end the process.
  server.on("error", () => undefined);
  return (server.address() as AddressInfo).port;
}
