import { once } from "node:events";
import { createServer } from "node:net";
import { NO_TIME } from "../requests.ts";
import { SurplusConnections } from "../surplus.ts";
import { Connection } from "./connection.ts";
import { connectionCommands } from "./connection-commands.ts";
import { dataCommands } from "./data-commands.ts";
import { Pause } from "./pause.ts";
import { ReplyError } from "./reply.ts";
import { scriptCommands } from "./scripts.ts";
import { type Gateway, Session } from "./session.ts";
import { Statistics } from "./statistics.ts";

export interface RedisOptions extends Pick<Gateway, "token" | "requests" | "timeoutMs" | "readTimeoutMs"> {
  readonly connectionsMax?: number;
  /** How long a program can be silent inside a command, and how long it can take to send the token. */
  readonly patienceMs?: number;
}

const KEEP_ALIVE_MS = 60_000;

export function redisServer({ connectionsMax = 512, patienceMs = 30_000, ...given }: RedisOptions) {
  const connections = new Set<Connection>();
  const now = () => {
    const time = given.requests.now();
    if (time === null) throw new ReplyError(`UNAVAILABLE ${NO_TIME}; nothing was changed`);
    return time;
  };
  const commands = { ...dataCommands(now), ...scriptCommands(now) };
  const pause = new Pause();
  const gateway: Gateway = { ...given, commands, connections, statistics: new Statistics(), pause };
  let lastId = 0;
  const surplus = new SurplusConnections(() => "-ERR max number of clients reached\r\n", "at-once");
  const options = { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS, allowHalfOpen: true };
  const server = createServer(options, (socket) => {
    socket.on("error", () => socket.destroy());
    if (connections.size >= connectionsMax) return surplus.refuse(socket);
    gateway.statistics.totals.total_connections_received += 1;
    connections.add(new Connection(socket, new Session(++lastId, gateway, connectionCommands)));
  });
  // End slow connections, so that they cannot use up `connectionsMax`.
  const endSlow = () => {
    for (const connection of connections) connection.endIfSlow(patienceMs);
  };
  const looking = setInterval(endSlow, Math.min(1000, patienceMs / 4)).unref();
  return {
    server,
    async finish(): Promise<void> {
      server.close();
      pause.stop();
      surplus.close();
      for (const connection of connections) connection.finish();
      await once(server, "close");
    },
    close() {
      clearInterval(looking);
      pause.stop();
      surplus.close();
      server.close();
      for (const connection of connections) connection.kill();
    },
  };
}
