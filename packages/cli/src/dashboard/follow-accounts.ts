import { followHistories, roundTripsAfter } from "@bft/cluster/account/histories";
import { LiveAccounts } from "@bft/cluster/account/live-accounts";
import { type AnyCluster, type Cluster, isNodes } from "@bft/cluster/folder/cluster";
import { collectFiles } from "@bft/cluster/folder/collect";
import { modelNow } from "@bft/cluster/model/clock";
import { lastExecutedBy } from "@bft/cluster/model/model";
import { distinct } from "@bft/core";
import type { Account } from "@bft/observe/account";
import { AdminClient, ClusterPaths, isSpread, traceNow } from "@bft/replica";
import { instanceReader } from "./follow-instances.js";
import type { DashboardAction, DashboardState } from "./state.js";

/** A look that takes longer means that the cluster is busy. The dashboard then rests, and shows only a sample. */
const COSTLY_MS = 15;
/** This limits reading to a fortieth of a core, if `REST_MS_MAX` allows it. */
const REST_FACTOR = 40;
const REST_MS_MAX = 4000;
const ASK_MS = 1000;
const KEYS_MAX = 4;
/** A narrower terminal has no room for the replicas' data. */
const DATA_FROM = 100;

/** The returned function reads what is new for the figure. Call it on every tick. */
export function followAccounts(cluster: AnyCluster, report: (action: DashboardAction) => void) {
  // Nodes write no traces.
  return isNodes(cluster) ? async () => {} : followTraces(cluster, report);
}

function followTraces(cluster: Cluster, report: (action: DashboardAction) => void) {
  const beginLog = () => ({
    histories: followHistories(new ClusterPaths(cluster.dir).history),
    roundTrips: roundTripsAfter(traceNow()),
    accounts: new LiveAccounts(cluster),
    askForValues: valuesAsker(cluster, report),
  });
  const begin = () => ({ clusterId: cluster.config.clusterId, ...(instanceReader(cluster) ?? beginLog()) });
  const collect = collector(cluster);
  let live = begin();
  let restsUntilMs = 0;
  let isBusy = false;

  async function look(state: DashboardState): Promise<void> {
    if (live.clusterId !== cluster.config.clusterId) live = begin();
    if ("instances" in live) return report({ kind: "instances", instances: live.instances() });
    const ofClients = await live.histories();
    const tookMs = live.roundTrips(ofClients);
    if (tookMs.length > 0) report({ kind: "round-trips", atMs: modelNow(), tookMs });
    if (cluster.config.trace !== "full") return;
    live.askForValues(state);
    live.accounts.hear(ofClients);
    if (performance.now() < restsUntilMs) return;
    await collect(state);
    // Another cluster can have come meanwhile.
    if (live.clusterId !== cluster.config.clusterId) return;
    const began = process.cpuUsage();
    const news = live.accounts.look(state.cluster.replicas.flatMap(({ id, process }) => (process === "down" ? id : [])));
    const { user, system } = process.cpuUsage(began);
    if (news.accounts.length + news.gone.length > 0 || news.reasons || news.races)
      report({ kind: "accounts", news, atMs: modelNow() });
    const costMs = (user + system) / 1000;
    if (costMs < COSTLY_MS || news.accounts.length < 8) return;
    restsUntilMs = performance.now() + Math.min(REST_MS_MAX, REST_FACTOR * costMs);
    live.accounts.skipAhead();
  }

  return async (state: DashboardState): Promise<void> => {
    if (isBusy) return;
    isBusy = true;
    await look(state).finally(() => {
      isBusy = false;
    });
  };
}

/** Copies the traces of other hosts, but only shortly after their replicas have reported news. */
function collector(cluster: Cluster) {
  let known = { news: "", atMs: 0 };
  return async ({ cluster: { replicas, nowMs } }: DashboardState): Promise<void> => {
    if (!isSpread(cluster.config)) return;
    const news = replicas
      .map(({ status }) => `${status?.machine.lastExecuted} ${status?.machine.queued} ${status?.machine.view}`)
      .join();
    if (news !== known.news) known = { news, atMs: nowMs };
    if (nowMs - known.atMs <= ASK_MS) await collectFiles(cluster, { wanted: ["events"], timeoutMs: ASK_MS }).catch(() => []);
  };
}

/** The words of an operation that can be keys of its service. */
function keysIn({ batches }: Account, service: string): readonly string[] {
  const words = batches.flatMap(({ operations }) => operations ?? []).map((operation) => operation.split(" ").slice(1));
  if (service === "counter") return ["count"];
  return distinct(words.flatMap((each) => (service === "kv" ? each.slice(0, 1) : each))).slice(0, KEYS_MAX);
}

function valuesAsker(cluster: Cluster, report: (action: DashboardAction) => void) {
  let asked = "";
  let isBusy = false;
  return ({ replay: { account }, size, page, cluster: { replicas, facts } }: DashboardState): void => {
    const showsData = page === "overview" || page === "votes";
    if (account === null || !showsData || size.columns < DATA_FROM || isBusy) return;
    const keys = keysIn(account, facts.service);
    const executed = replicas.map(lastExecutedBy);
    const question = JSON.stringify([account.seq, keys, executed]);
    if (keys.length === 0 || question === asked) return;
    [asked, isBusy] = [question, true];
    // Replicas of earlier releases close the connection on this request, so it gets one of its own.
    const ask = (id: number) => AdminClient.use(cluster.dir, id, (admin) => admin.ask("values", { keys: [...keys] }), ASK_MS);
    const answers = replicas.map(async ({ id, answers }) => (answers ? (await ask(id).catch(() => null))?.values : null) ?? null);
    void Promise.all(answers).then((byReplica) => {
      isBusy = false;
      report({ kind: "values", values: { seq: account.seq, keys, executed, byReplica } });
    });
  };
}
