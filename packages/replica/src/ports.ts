import { createHash, randomInt, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { connect, createServer, isIPv4, isIPv6, type NetConnectOpts, type Server, type Socket } from "node:net";
import { ClusterError, reasonOf, systemCode } from "@bft/basics/errors";
import { range } from "@bft/core";
import { usualOwnerOf } from "@bft/net";

export const LOOPBACK = "127.0.0.1";

/** Host names other than localhost don't count, because they can resolve to any address. */
export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || (isIPv4(host) && host.startsWith("127."));
}

export function addressText({ host, port }: { readonly host: string; readonly port: number }): string {
  return `${isIPv6(host) ? `[${host}]` : host}:${port}`;
}

/**
 * Systems give the ports above this range to outgoing connections.
 * A process that dials such a port could connect to itself.
 */
const FREE_PORTS = { first: 15_000, count: 17_000 } as const;

/**
 * If possible, this many ports on each side stay free.
 * A free port next to a used one might belong to a stopped replica.
 */
const DISTANCE = 16;

/**
 * Nothing listens on chosen ports until the replicas start. So a search reserves them, in blocks of this size, by
 * listening on one lock port for each block. The lock ports follow `FREE_PORTS`, and end below 32768.
 */
const BLOCK_SIZE = 40;
const FIRST_LOCK_PORT = FREE_PORTS.first + FREE_PORTS.count;
const RESERVED_MS = 20_000;

type PortFlag = "--port" | "--metrics";

/** Consecutive ports. */
type PortRange = Readonly<{ first: number; count: number }>;

/** The variable BFT_PORTS narrows the choice, so that clusters which stop and start beside each other share no port. */
function allowedPorts(): PortRange {
  const wish = process.env["BFT_PORTS"];
  if (!wish) return FREE_PORTS;
  const [first = 0, last = 0] = /^(\d+)-(\d+)$/.exec(wish)?.slice(1).map(Number) ?? [];
  if (FREE_PORTS.first <= first && first <= last && last < FIRST_LOCK_PORT) return { first, count: last - first + 1 };
  const all = `${FREE_PORTS.first}-${FIRST_LOCK_PORT - 1}`;
  throw new ClusterError("refused", `BFT_PORTS must be a range within ${all}, such as 20000-20999, but it is ${wish}`);
}

export async function freePorts(count: number, taken: readonly number[] = [], flag: PortFlag = "--port"): Promise<number[]> {
  const avoided = new Set(taken);
  const allowed = allowedPorts();
  const ports = (await reservedPorts(count, allowed, avoided)) ?? (await anyFreePorts(count, allowed, avoided));
  if (ports !== null) return ports;
  const widen = allowed === FREE_PORTS ? "" : `widen BFT_PORTS=${process.env["BFT_PORTS"]}, or `;
  throw new ClusterError("port-busy", `there are no ${count} consecutive free ports; ${widen}choose some with ${flag}`);
}

/** Finds ports with free neighbours, and keeps other searches away from them for a while. */
async function reservedPorts(count: number, allowed: PortRange, avoided: ReadonlySet<number>): Promise<number[] | null> {
  const width = count + 2 * DISTANCE;
  const blockCount = Math.ceil(width / BLOCK_SIZE);
  const firstBlock = Math.ceil((allowed.first - FREE_PORTS.first) / BLOCK_SIZE);
  const endBlock = Math.floor((allowed.first + allowed.count - FREE_PORTS.first) / BLOCK_SIZE);
  const choices = endBlock - firstBlock - blockCount + 1;
  if (choices < 1) return null;
  const start = randomInt(choices);
  for (let i = 0; i < choices; i++) {
    const block = firstBlock + ((start + i) % choices);
    const ports = range(width, FREE_PORTS.first + block * BLOCK_SIZE);
    if (ports.some((port) => avoided.has(port))) continue;
    const locks = await Promise.all(range(blockCount, block).map(lock));
    const release = () => {
      for (const server of locks) server?.close();
    };
    // The locks come first, because a probe occupies its port for a moment.
    if (!locks.includes(null) && (await areFree(ports))) {
      setTimeout(release, RESERVED_MS).unref();
      return ports.slice(DISTANCE, DISTANCE + count);
    }
    release();
  }
  return null;
}

/** Null if another search has reserved this block. */
async function lock(block: number): Promise<Server | null> {
  const server = createServer((socket) => socket.destroy()).unref();
  try {
    await listening(server.listen(FIRST_LOCK_PORT + block, LOOPBACK));
    return server;
  } catch {
    return null;
  }
}

async function areFree(ports: readonly number[]): Promise<boolean> {
  for (const port of ports) if ((await whyTaken(port)) !== null) return false;
  return true;
}

async function anyFreePorts(count: number, allowed: PortRange, avoided: ReadonlySet<number>): Promise<number[] | null> {
  const start = randomInt(allowed.count);
  let inRow = 0;
  // Go a little further than once around, because the only free ports might lie on both sides of the start.
  for (let i = 0; i < allowed.count + count; i++) {
    const offset = (start + i) % allowed.count;
    const port = allowed.first + offset;
    // The search has wrapped around, so this port does not follow the previous one.
    if (offset === 0) inRow = 0;
    const isFree = !avoided.has(port) && (await whyTaken(port)) === null;
    inRow = isFree ? inRow + 1 : 0;
    if (inRow === count) return range(count, port - count + 1);
  }
  return null;
}

export async function givenPorts(basePort: number, count: number, flag: PortFlag = "--port"): Promise<readonly number[]> {
  const last = basePort + count - 1;
  if (basePort < 1 || last > 65_535)
    throw new ClusterError("refused", `ports ${basePort} to ${last} do not exist; choose a base from 1 to ${65_536 - count}`);
  const ports = range(count, basePort);
  const next = `${flag === "--port" ? "omit --port" : `use ${flag} auto`} to get free ports`;
  const whys = await Promise.all(ports.map(whyTaken));
  for (const [i, why] of whys.entries()) if (why !== null) throw portBusy(`${ports[i]}`, why, next);
  return ports;
}

export function portBusy(port: string, error: unknown, next: string): ClusterError {
  const why =
    systemCode(error) === "EADDRINUSE"
      ? `is in use by another program${usualOwnerOf(Number.parseInt(port, 10))}`
      : `cannot be used (${reasonOf(error)})`;
  return new ClusterError("port-busy", `port ${port} ${why}; ${next}`);
}

/** Errors after `server` listens are ignored, because they affect only new connections. */
export async function listening(server: Server): Promise<void> {
  await once(server, "listening");
  server.on("error", () => undefined);
}

export interface SocketServer {
  /** Listens again if the socket's file has been deleted. Open connections stay. */
  renew(pathNow: () => string): void;
  close(): Promise<void>;
}

export async function serveSocket(path: string, serve: (socket: Socket) => void): Promise<SocketServer> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
    socket.on("error", () => socket.destroy());
    serve(socket);
  });
  // A killed process leaves its socket file behind, which would block the address.
  rmSync(path, { force: true });
  await listening(server.listen(path));
  let present = path;
  return {
    renew(pathNow): void {
      if (existsSync(present)) return;
      present = pathNow();
      server.close().listen(present);
    },
    close(): Promise<void> {
      for (const socket of sockets) socket.destroySoon();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

export async function whyTaken(port: number): Promise<unknown> {
  const server = createServer();
  try {
    await listening(server.listen(port, LOOPBACK));
    await once(server.close(), "close");
    return null;
  } catch (error) {
    return error;
  }
}

export async function connected(to: NetConnectOpts, signal?: AbortSignal): Promise<Socket | null> {
  const socket = connect(to);
  const isUp = await once(socket, "connect", { signal }).catch(() => void socket.destroy());
  return isUp ? socket : null;
}

/** Compares in constant time, so that the speed reveals nothing about `token`. */
export function tokenCheck(token: string): (sent: string | Uint8Array) => boolean {
  // `timingSafeEqual` needs inputs of the same length.
  const digestOf = (text: string | Uint8Array) => createHash("sha256").update(text).digest();
  const expected = digestOf(token);
  return (sent) => timingSafeEqual(expected, digestOf(sent));
}

export function bearerOf(authorization: string | undefined): string {
  return /^Bearer +(.+)$/i.exec(authorization ?? "")?.[1] ?? "";
}
