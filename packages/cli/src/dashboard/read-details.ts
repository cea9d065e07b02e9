import { type Cluster, isNodes } from "@bft/cluster/folder/cluster";
import type { ClusterWatch } from "@bft/cluster/look/cluster-watch";
import { TraceReader } from "@bft/cluster/look/trace-reader";
import { lastExecutedBy } from "@bft/cluster/model/model";
import { distinct } from "@bft/core";
import type { Account } from "@bft/observe/account";
import { AdminClient } from "@bft/replica";
import { instanceReader } from "./follow-instances.ts";
import type { DashboardAction, DashboardState } from "./state.ts";

const ASK_MS = 1000;
const KEYS_MAX = 4;
/** A narrower terminal has no room for the replicas' data. */
const DATA_FROM = 100;

/** The returned function reads what a status lacks: the traces, and the replicas' data. Call it on every tick. */
export function detailsReader(watch: ClusterWatch, report: (action: DashboardAction) => void) {
  const { cluster } = watch;
  if (isNodes(cluster)) return async () => {};
  /** A single-shot protocol has no accounts. */
  let traces: TraceReader | undefined;
  const begin = () => ({
    clusterId: cluster.config.clusterId,
    singleShot: instanceReader(cluster),
    askForValues: valuesAsker(cluster, report),
  });
  let live = begin();
  return async (state: DashboardState): Promise<void> => {
    if (live.clusterId !== cluster.config.clusterId) live = begin();
    if (live.singleShot !== null) return report({ kind: "instances", instances: live.singleShot.instances() });
    live.askForValues(state);
    traces ??= new TraceReader(cluster, watch);
    await traces.read();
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
    const ask = (id: number) => AdminClient.use(cluster.dir, id, (admin) => admin.ask("values", { keys: [...keys] }), ASK_MS);
    const answers = replicas.map(async ({ id, answers }) => (answers ? (await ask(id).catch(() => null))?.values : null) ?? null);
    void Promise.all(answers).then((byReplica) => {
      isBusy = false;
      report({ kind: "values", values: { seq: account.seq, keys, executed, byReplica } });
    });
  };
}
