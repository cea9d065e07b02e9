import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { atAsyncEnd } from "@bft/basics/at-end";
import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { manualPage } from "@bft/basics/manual";
import { type Cluster, refuseIfStopped } from "@bft/cluster/folder/cluster";
import { clusterTime, healthOf, httpServer, listen, openapi, Requests, redisServer } from "@bft/gateway";
import { addressText, ClusterClient, FolderClient, serviceInUse } from "@bft/replica";
import { requireToken } from "../command-line/address.ts";
import { folderCommand } from "../command-line/command.ts";
import { durationFlag, fileFlag, portFlag, textFlag, tokenFlag } from "../command-line/flags.ts";
import { noteUnauthenticated } from "../status/unauthenticated.ts";
import { span } from "../terminal/line.ts";

const TIMEOUT_MS = 10_000;
/** Many Redis clients repeat a command after 3 seconds without an answer. A repeated write could then count twice. */
const REDIS_WRITE_TIMEOUT_MS = 2500;
const DRAIN_MS = 2000;

export default folderCommand({
  summary: "let programs in any language use the cluster, over HTTP or the Redis protocol",
  description: [
    `The gateway is a client of the cluster: in PBFT it waits for f+1 equal answers (a quorum with fast reads), so a replica's lie never reaches your program. HTTP works with every service, the Redis protocol only with kv. ${manualPage("clients")} lists Redis commands and limits.`,
    "Only programs on this host can connect. With --host others can too, and then they need a token. Ctrl-C ends the gateway; the cluster keeps running.",
    'With --json: {event: "up", host, http, redis} with the ports, once the gateway is ready.',
  ],
  examples: [
    "bft gateway --http 8080 # serve JSON over HTTP; /openapi.json describes the API",
    "bft gateway --redis 6380 # the Redis protocol; try: redis-cli -p 6380 set x 1",
    "bft gateway --http 0 --redis 0 # both, on free ports",
    "bft gateway --client web1.json --http 8080 # on a host outside the cluster; see bft client add --help",
    "BFT_TOKEN=<secret> bft gateway --redis 6380 --host 0.0.0.0 # accept connections from other hosts too; Redis clients send the token as their password",
  ],
  flags: {
    http: portFlag("serve JSON on this port"),
    redis: portFlag("serve the Redis protocol on this port"),
    host: textFlag("address to listen on", "<address>", { default: "127.0.0.1" }),
    token: tokenFlag("token that programs must send"),
    client: fileFlag("a file from bft client add, if the replicas run on other hosts"),
    timeout: durationFlag(
      "how long an operation waits for its answer before the program gets an error; by default 10s, but 2.5s for writes of Redis clients, because many repeat them after 3s",
    ),
  },
  async run({ flags, open, output, version, signals }) {
    const { http = null, redis = null, host, token = null } = flags;
    if (http === null && redis === null) throw misuse(`say what to serve: ${bft`gateway --http 8080`}, --redis 6380, or both`);
    if (token !== null && !/^[!-~]+$/.test(token))
      throw misuse("the token has to consist of visible ASCII characters, without spaces");
    requireToken(host, token, `gateway --host ${host}`);
    await using client = await (flags.client === undefined ? clientOf(await open()) : ClusterClient.openFile(flags.client));
    const usage = "usage" in client ? client.usage : serviceInUse(flags.dir, client.config).usage;
    noteUnauthenticated(output, client.config);
    const until = signals().first;
    const { config } = client;
    const isKv = config.service === "kv" && config.module === null;
    if (redis !== null && !isKv) {
      const why = `the Redis protocol works with the service kv, and this cluster has ${config.service}`;
      throw misuse(`${why}; use --http instead of --redis`);
    }
    const time = await clusterTime(client);
    const requests = new Requests(client, {
      limits: config.limits,
      viewTimeoutMs: config.timeouts.viewChangeMs,
      isKv,
      now: time.now,
    });
    const timeoutMs = flags.timeout ?? TIMEOUT_MS;
    const health = () => healthOf(client, requests);
    const description = openapi(version, config.service, usage, token !== null);
    const web = httpServer({ token, requests, timeoutMs, health, openapi: description });
    const store = redisServer({ token, requests, timeoutMs: flags.timeout ?? REDIS_WRITE_TIMEOUT_MS, readTimeoutMs: timeoutMs });
    await using _servers = atAsyncEnd(async () => {
      // Each unfinished operation gets an error, which must be sent before the connections close.
      requests.close();
      time.close();
      await setImmediate();
      web.close();
      store.close();
    });
    const httpPort = http === null ? null : await listen(web.server, http, host, "--http");
    const redisPort = redis === null ? null : await listen(store.server, redis, host, "--redis");
    const announce = (name: string, port: number, hint: string) => {
      const url = `${name}://${addressText({ host, port })}`;
      output.lines([[span(name.padEnd(7)), span(url, "strong"), span(`   ${hint}`, "dim")]]);
    };
    if (httpPort !== null) announce("http", httpPort, "described in /openapi.json");
    if (redisPort !== null) announce("redis", redisPort, `redis-cli -p ${redisPort}${token === null ? "" : " -a <token>"}`);
    output.object({ event: "up", host, http: httpPort, redis: redisPort });
    await until;
    // Let running operations finish. If an operation gets no answer, a program cannot know whether it took effect.
    await Promise.race([Promise.all([web.finish(), store.finish()]), sleep(DRAIN_MS, null, { ref: false })]);
  },
});

function clientOf(cluster: Cluster): Promise<FolderClient> {
  refuseIfStopped(cluster);
  return FolderClient.open(cluster.dir);
}
