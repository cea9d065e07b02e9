import { type TraceEvent, truthy } from "@bft/core";
import { ClusterTrace } from "@bft/replica";
import { type Cluster, clustersIn } from "../folder/cluster.ts";
import { checkClients } from "./history.ts";
import { judgeTrace } from "./trace.ts";

/** Judges a cluster and its predecessors, as a scenario does at its end. `until` is a time from `traceNow`. */
export async function judgeWholeRun(cluster: Cluster, until: number) {
  const parts = (await clustersIn(cluster)).toReversed().map((each) => judgeTraces(each, until));
  const found = parts.map(({ linearizable }) => linearizable);
  const isUnknown = found.includes(null) && !found.includes(false);
  return {
    violations: parts.flatMap(({ violations }) => violations),
    events: parts.flatMap(({ events }) => events),
    unknown: parts.flatMap(({ unknown }) => unknown),
    linearizable: isUnknown ? null : !found.includes(false),
  };
}

function judgeTraces(cluster: Cluster, until: number) {
  const events: TraceEvent[] = [];
  const read = (kind: "all" | "judged") => new ClusterTrace(cluster.dir, cluster.config, until, { kind });
  const latest = judgeTrace(read("all"), cluster.config, (event) => events.push(event));
  // Under load, the older parts of a trace are packed. They are of no use for a chart, but can show a violation.
  const { trace, violations, history, order, unreadable } = latest.trace.isWhole()
    ? latest
    : judgeTrace(read("judged"), cluster.config, () => undefined);
  const { verdict, name, why, replicas, seq } = checkClients(cluster, trace, history, order);
  const at = events.at(-1)?.at ?? 0;
  if (verdict === "violated") violations.push({ checker: name, at, what: why ?? "", replicas, seq });
  const damaged = trace.summaries().find(({ damage }) => damage !== null);
  const gap = unreadable ?? (damaged && `the trace of replica ${damaged.replica} ends early, because ${damaged.damage}`);
  const unknown = truthy([gap && { checker: "trace", why: gap }, verdict === "unknown" && { checker: name, why: why ?? "" }]);
  return { violations, unknown, linearizable: verdict === "unknown" ? null : verdict === "holds", events };
}
