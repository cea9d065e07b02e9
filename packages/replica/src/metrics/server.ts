import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { type Effect, type Input, type Request, requestText } from "@bft/core";
import type { ReplicaStatus } from "../admin/status.ts";
import { addressText, bearerOf, isLoopback, listening, portBusy, tokenCheck } from "../ports.ts";
import { type MetricsLabels, metricsPage, type Observed } from "./metrics.ts";

/** The limits keep scrapers from slowing down the replica. */
const CONNECTIONS_MAX = 16;
const TIMEOUT_MS = 5000;
const SERVER_OPTIONS = {
  maxHeaderSize: 8192,
  headersTimeout: TIMEOUT_MS,
  requestTimeout: TIMEOUT_MS,
  keepAliveTimeout: TIMEOUT_MS,
  connectionsCheckingInterval: TIMEOUT_MS,
};
const NS = 1e9;
/** At most this many requests are timed at once, because some are never executed. */
const TIMED_MAX = 10_000;
const LAG_EVERY_MS = 20;

/** Serves a replica's figures to Prometheus. It sees the inputs and effects of the machine, to measure durations. */
export interface MetricsServer {
  readonly url: string;
  /** Call this before the replica handles the input. */
  take(input: Input): void;
  note(effect: Effect): void;
  close(): Promise<void>;
}

export interface MetricsPlace {
  readonly host: string;
  readonly port: number;
  /** Can be null only if `host` is a loopback address. */
  readonly token: string | null;
  /** What the user can do if the port is not free. */
  readonly remedy: string;
}

interface Measured {
  readonly status: () => ReplicaStatus;
  readonly disk: () => Promise<Observed["disk"]>;
  readonly whyWaiting: () => string | null;
}

export async function serveMetrics(
  { host, port, token, remedy }: MetricsPlace,
  labels: MetricsLabels,
  { status, disk, whyWaiting }: Measured,
): Promise<MetricsServer> {
  if (token === null && !isLoopback(host)) throw new RangeError("metrics that other hosts can reach need a token");
  const isToken = token === null ? null : tokenCheck(token);
  const { contentType, noteDuration, render } = metricsPage(labels);
  const arrivals = new Map<string, number>();
  const noted = { viewChangesStarted: 0, viewsEntered: 0, evidenceFound: 0 };
  const lag = monitorEventLoopDelay({ resolution: LAG_EVERY_MS });
  const seconds = (ns: number) => (Number.isFinite(ns) ? Math.max(0, ns / NS - LAG_EVERY_MS / 1000) : 0);
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    if (isToken !== null) {
      const why = "the token is missing or wrong; send it as: Authorization: Bearer <token>";
      if (!isToken(bearerOf(request.headers.authorization)))
        return refuse(response.setHeader("www-authenticate", "Bearer"), 401, why);
    } else if (!hosts.includes(request.headers.host ?? "")) {
      // Check the host name, because a hostile web page can make its own name point to this address (DNS rebinding).
      return refuse(response, 403, `use ${url}`);
    }
    const path = request.url?.split("?")[0];
    if (path !== "/metrics" && path !== "/health") return refuse(response, 404, `there are ${url} and /health`);
    if (request.method !== "GET") return refuse(response.setHeader("allow", "GET"), 405, "metrics are read-only");
    if (path === "/health") {
      const why = whyWaiting();
      const json = { "content-type": "application/json; charset=utf-8", "cache-control": "no-store" };
      response.writeHead(why === null ? 200 : 503, json).end(`${JSON.stringify({ ok: why === null, why })}\n`);
      return;
    }
    const loopLagSeconds = { mean: seconds(lag.mean), p99: seconds(lag.percentile(99)), max: seconds(lag.max) };
    lag.reset();
    const processStartedAt = performance.timeOrigin / 1000;
    const page = await render({ ...status(), ...noted, processStartedAt, loopLagSeconds, disk: await disk() });
    response.writeHead(200, { "content-type": contentType, "cache-control": "no-store" }).end(page);
  };
  const server = createServer(SERVER_OPTIONS, (request, response) => void answer(request, response));
  server.maxConnections = CONNECTIONS_MAX;
  try {
    await listening(server.listen(port, host));
  } catch (error) {
    throw portBusy(`${port} for the metrics of replica ${labels.replica}`, error, remedy);
  }
  const { port: served } = server.address() as AddressInfo;
  const at = addressText({ host, port: served });
  const hosts = [at, `localhost:${served}`];
  const url = `http://${at}/metrics`;
  lag.enable();
  return {
    url,
    take(input: Input): void {
      if (input.kind !== "message" || input.signed.kind !== "request") return;
      const request = requestText(input.signed.message as Request);
      if (!arrivals.has(request)) arrivals.set(request, performance.now());
      if (arrivals.size > TIMED_MAX) arrivals.delete(arrivals.keys().next().value as string);
    },
    note(effect: Effect): void {
      if (effect.kind === "view-change-started") noted.viewChangesStarted += 1;
      if (effect.kind === "view-entered") noted.viewsEntered += 1;
      if (effect.kind === "evidence") noted.evidenceFound += 1;
      if (effect.kind !== "executed") return;
      for (const request of effect.requests.map(requestText)) {
        const arrivedAt = arrivals.get(request);
        if (arrivedAt !== undefined) noteDuration((performance.now() - arrivedAt) / 1000);
        arrivals.delete(request);
      }
    },
    close(): Promise<void> {
      lag.disable();
      server.closeAllConnections();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

function refuse(response: ServerResponse, code: number, why: string): void {
  response.writeHead(code, { "content-type": "text/plain; charset=utf-8", connection: "close" }).end(`${why}\n`);
}
