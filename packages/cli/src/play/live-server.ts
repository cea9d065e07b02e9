import { randomBytes } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { CliError, reasonOf } from "@bft/basics/cli-error";
import { ClusterError } from "@bft/basics/errors";
import { parseFault } from "@bft/basics/faults";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { followedCluster } from "@bft/cluster/folder/followed-cluster";
import { refuseWebPage } from "@bft/cluster/folder/stakes";
import { lookAt } from "@bft/cluster/look/look";
import { distrustText } from "@bft/cluster/model/fault-count";
import { forkOf } from "@bft/cluster/model/fork";
import { areCut } from "@bft/cluster/model/links";
import { isHonest, lastExecutedBy, type Observation } from "@bft/cluster/model/model";
import { makeFault } from "@bft/cluster/running/make-fault";
import { ascending, capital } from "@bft/core";
import { bodyOf, listen, whyForeign } from "@bft/gateway";
import { behavioursOf } from "@bft/lies";
import type { Chart } from "@bft/observe/chart";
import { factsOf, type LiveState } from "@bft/play";
import { bearerOf, NoQuorumError, tokenCheck } from "@bft/replica";
import { chartOf } from "../chart/trace.ts";
import { running } from "../running/running.ts";
import { livePage } from "./page.ts";

const LOOPBACK = "127.0.0.1";
const ORDER_BYTES_MAX = 1_024;
const LIMITS = { maxHeaderSize: 8_192, headersTimeout: 10_000, requestTimeout: 10_000 } as const;
const CONNECTIONS_MAX = 16;

type Answer = readonly [code: number, body: string, type?: string];

/** @throws CliError if the port cannot be used */
export async function startLiveServer(given: Cluster, port: number) {
  refuseWebPage(given.config);
  const cluster = followedCluster(given);
  const token = randomBytes(16).toString("hex");
  const isToken = tokenCheck(token);
  const client = running(cluster);
  const server = createServer(LIMITS, async (request, response) => {
    const [code, body, type = "text/plain"] = await answer(request).catch((error: unknown): Answer => [500, reasonOf(error)]);
    const headers = { "content-type": `${type}; charset=utf-8`, "cache-control": "no-store", "referrer-policy": "no-referrer" };
    response.writeHead(code, headers).end(body);
  });
  server.maxConnections = CONNECTIONS_MAX;
  const url = `http://${LOOPBACK}:${await listen(server, port, LOOPBACK, "--port")}/?token=${token}`;
  return {
    url,
    async close(): Promise<void> {
      server.closeAllConnections();
      server.close();
      await client.close();
    },
  };

  async function answer(request: IncomingMessage): Promise<Answer> {
    const { method, url = "/" } = request;
    const { host, origin, authorization } = request.headers;
    if (whyForeign(host, origin) !== null) return [403, "This address is for bft play --live only."];
    const { pathname, searchParams } = new URL(url, `http://${host}`);
    const inAddress = pathname === "/" ? searchParams.get("token") : null;
    if (!isToken(bearerOf(authorization) || (inAddress ?? "")))
      return [403, "The token is missing or wrong. Open the address that bft play --live has printed."];
    if (method === "GET" && pathname === "/") return [200, livePage(), "text/html"];
    if (method === "GET" && pathname === "/state") {
      await cluster.refresh();
      const state = await liveState(cluster, Number(searchParams.get("executed") ?? -1));
      return [200, JSON.stringify(state), "application/json"];
    }
    if (method !== "POST" || pathname !== "/orders") return [404, "There is nothing here."];
    const order = await bodyOf(request, ORDER_BYTES_MAX);
    return order === null ? [413, "That is too long for an order."] : obey(order.toString());
  }

  async function obey(order: string): Promise<Answer> {
    try {
      const operation = /^submit (\S.*)$/s.exec(order)?.[1];
      if (operation !== undefined) return [200, await submit(operation)];
      await cluster.refresh();
      const parsed = parseFault(order);
      if (!parsed.ok) return [400, parsed.error];
      // Each order stands alone, like a command, because other terminals can change the faults in between.
      await makeFault(running(cluster), parsed.value);
      return [200, `Done: ${order}`];
    } catch (error) {
      if (error instanceof NoQuorumError && error.request !== null)
        return [200, "The cluster has not answered. The request may still be executed later."];
      if (error instanceof CliError || error instanceof ClusterError) return [409, error.message];
      throw error;
    }
  }

  /** After the timeout, the client goes on resending the request, so a cluster that recovers still executes it. */
  async function submit(operation: string): Promise<string> {
    const { results } = await client.submit([operation], { timeoutMs: client.answerTimeoutMs, onFailover: () => {} });
    return `The cluster answered: ${results.map(({ value }) => value ?? "no value").join("; ")}`;
  }
}

const SEQS_SHOWN = 3;

/** `seen` is the highest sequence number that the page already shows. */
async function liveState(cluster: Cluster, seen: number): Promise<LiveState> {
  const { protocol, faults } = cluster.config;
  const model = await lookAt(cluster);
  const { replicas } = model;
  const fork = forkOf(model);
  const executed = Math.max(0, ...replicas.map(lastExecutedBy));
  const latest = executed > seen && executed > 0 ? await latestChart(cluster) : null;
  // After a change of the members, the latest chart can still show the old members.
  const isOld = latest !== null && latest.replicas !== replicas.length;
  // Replicas record their events with a delay. Until the new chart is complete, the page keeps the old one.
  const isNew = latest !== null && !isOld && isComplete(latest, executed, replicas);
  return {
    facts: factsOf(protocol, faults, replicas.length),
    chart: isNew ? latest : null,
    executed: isNew || isOld || executed === 0 ? executed : seen,
    replicas: replicas.map((replica) => ({
      id: replica.id,
      up: replica.answers,
      leader: replica.status?.machine.primary ?? null,
      election: replica.status?.machine.viewChange?.votes ?? null,
      lastExecuted: lastExecutedBy(replica),
      lie: replica.status?.behaviour ?? null,
    })),
    groups: groupsOf(replicas),
    lies: behavioursOf(protocol),
    warning: fork && capital(distrustText(fork, cluster.dir)),
  };
}

export function isComplete({ executions }: Pick<Chart, "executions">, last: number, replicas: readonly Observation[]): boolean {
  const expected = replicas.filter((replica) => isHonest(replica) && lastExecutedBy(replica) >= last);
  return expected.every(({ id }) => executions.some(({ replica, seq }) => replica === id && seq === last));
}

function latestChart(cluster: Cluster): Promise<Chart | null> {
  return chartOf(cluster, { kind: "last", count: SEQS_SHOWN }).catch((error: unknown) => {
    if (error instanceof CliError && error.code === "not-traced") return null;
    throw error;
  });
}

/** Groups the replicas that can reach each other, even indirectly. */
function groupsOf(replicas: readonly Observation[]): LiveState["groups"] {
  let groups: readonly (readonly Observation[])[] = [];
  for (const replica of replicas) {
    const reaches = (group: readonly Observation[]) => group.some((each) => !areCut(replica, each));
    groups = [...groups.filter((group) => !reaches(group)), [...groups.filter(reaches).flat(), replica]];
  }
  return groups.length < 2 ? null : groups.map((group) => ascending(group.map(({ id }) => id)));
}
