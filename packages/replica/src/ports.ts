import { createHash, randomInt, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect, createServer, isIPv4, isIPv6, type NetConnectOpts, type Server, type Socket } from "node:net";
import { ClusterError, reasonOf, systemCode } from "./errors.js";

/** `bft up` gives this address to all replicas, because a cluster runs on one machine. */
export const LOOPBACK = "127.0.0.1";

/** True if no other machine can reach the address. Host names other than localhost can resolve to any address. */
export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || (isIPv4(host) && host.startsWith("127."));
}

/** Returns text such as `node1:7000` or `[fd00::1]:7000`. */
export function addressText({ host, port }: { readonly host: string; readonly port: number }): string {
  return `${isIPv6(host) ? `[${host}]` : host}:${port}`;
}

/** We stay below the ports that the system uses for outgoing connections, because a process that dials such a port might connect to itself. */
const FREE_PORTS = { first: 15_000, count: 17_000 } as const;

/**
 * If possible, we leave at least this many free ports on each side of the chosen ports. A free port next to a used one might
 * belong to a stopped replica.
 */
const DISTANCE = 16;

/** Returns consecutive ports that are free and not in `taken`. @throws ClusterError `port-busy` if there are none */
export async function freePorts(
  count: number,
  taken: readonly number[] = [],
  flag: "--port" | "--metrics" = "--port",
): Promise<readonly number[]> {
  const start = randomInt(FREE_PORTS.count);
  for (const distance of [DISTANCE, 0]) {
    let inRow = 0;
    for (let i = 0; i < FREE_PORTS.count; i++) {
      const offset = (start + i) % FREE_PORTS.count;
      const port = FREE_PORTS.first + offset;
      // The last port and the first one are not consecutive.
      if (offset === 0) inRow = 0;
      inRow = !taken.includes(port) && (await whyTaken(port)) === null ? inRow + 1 : 0;
      if (inRow === count + 2 * distance) return Array.from({ length: count }, (_, k) => port - distance - count + 1 + k);
    }
  }
  throw new ClusterError("port-busy", `there are no ${count} consecutive free ports; choose some with ${flag}`);
}

/** @throws ClusterError `refused` if a port is out of range, `port-busy` if a port isn't free */
export async function checkPorts(basePort: number, count: number, flag: string): Promise<void> {
  if (basePort < 1 || basePort + count - 1 > 65_535)
    throw new ClusterError(
      "refused",
      `ports ${basePort} to ${basePort + count - 1} do not exist; choose a base from 1 to ${65_536 - count}`,
    );
  const whys = await Promise.all(Array.from({ length: count }, (_, i) => whyTaken(basePort + i)));
  for (const [i, why] of whys.entries())
    if (why !== null)
      throw portBusy(`${basePort + i}`, why, `${flag === "--port" ? "omit --port" : `use ${flag} auto`} to get free ports`);
}

/** @param next what the user can do, as the end of a sentence */
export function portBusy(port: string, error: unknown, next: string): ClusterError {
  const why = systemCode(error) === "EADDRINUSE" ? "is in use by another program" : `cannot be used (${reasonOf(error)})`;
  return new ClusterError("port-busy", `port ${port} ${why}; ${next}`);
}

/** Resolves when the server is listening. Ignores later errors, because they only affect new connections. */
export async function listening(server: Server): Promise<void> {
  await once(server, "listening");
  server.on("error", () => undefined);
}

/** Calls `serve` with each connection to the socket at `path`. */
export async function serveSocket(path: string, serve: (socket: Socket) => void): Promise<{ close(): Promise<void> }> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
    socket.on("error", () => socket.destroy());
    serve(socket);
  });
  // A killed process can leave its socket file behind. The address would then seem to be in use.
  rmSync(path, { force: true });
  await listening(server.listen(path));
  return {
    close(): Promise<void> {
      for (const socket of sockets) socket.destroySoon();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

async function whyTaken(port: number): Promise<unknown> {
  const server = createServer();
  try {
    await listening(server.listen(port, LOOPBACK));
    await once(server.close(), "close");
    return null;
  } catch (error) {
    return error;
  }
}

/** Resolves with null if the connection fails, or if `signal` aborts first. */
export async function connected(to: NetConnectOpts, signal?: AbortSignal): Promise<Socket | null> {
  const socket = connect(to);
  const isUp = await once(socket, "connect", { signal }).catch(() => void socket.destroy());
  return isUp ? socket : null;
}

/** Returns a function that compares a text with the token. The time that it takes reveals nothing about the token. */
export function tokenCheck(token: string): (sent: string | Uint8Array) => boolean {
  const expected = digestOf(token);
  return (sent) => timingSafeEqual(expected, digestOf(sent));
}

/** Returns the token in the `authorization` header of an HTTP request, or an empty text. */
export function bearerOf(authorization: string | undefined): string {
  return /^Bearer +(.+)$/i.exec(authorization ?? "")?.[1] ?? "";
}

/** We compare digests, because `timingSafeEqual` needs inputs of the same length. */
function digestOf(text: string | Uint8Array): Buffer {
  return createHash("sha256").update(text).digest();
}
