import { once } from "node:events";
import type { AddressInfo, Server } from "node:net";
import { CliError } from "../command-line/errors.js";

/** Returns the server's port, which is a free one if `port` is 0. @throws CliError if the port cannot be used */
export async function listen(server: Server, port: number, host: string, flag: string): Promise<number> {
  try {
    await once(server.listen(port, host), "listening");
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === "EADDRINUSE" ? "is in use by another program" : `cannot be used on ${host} (${message})`;
    throw new CliError("port-busy", `port ${port} ${why}; choose another one, or take a free one with ${flag} 0`);
  }
  // Ignore later errors, so that existing connections continue. For example, a new connection fails if too many files are open.
  server.on("error", () => undefined);
  return (server.address() as AddressInfo).port;
}
