import { reasonOf } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { counted } from "@bft/basics/format";
import type { TraceEvent } from "@bft/core";
import {
  type Beginning,
  callsIn,
  checkHistory,
  type ExecutedOrder,
  type History,
  historyOf,
  type LinearizabilityVerdict,
} from "@bft/observe";
import { type ClusterTrace, ENGINE, initialState, isSpread, serviceOf } from "@bft/replica";
import type { Cluster } from "../folder/cluster.ts";
import { searchLimits } from "./limits.ts";
import { type CheckLine, doubted, line, orUnknown, violated } from "./report.ts";

export const NAME = "linearizability";
const ENDED = `the client histories are full, so later requests are not checked; to continue in a new cluster: ${bft`backup saved`}`;
const ONE_STATE = "only one replica knows the state before these requests, and it could lie";

type Records = Pick<ClusterTrace, "histories" | "stateAfter" | "otherEngine">;

/** @param order the replicas' order of execution, which explains all answers unless there is a bug or a lie */
export function checkClients(
  cluster: Cluster,
  trace: Records,
  events: readonly TraceEvent[] | null,
  order: ExecutedOrder,
  searchMs?: number,
): CheckLine {
  if (events === null) return orUnknown(line(NAME, "nothing"), "the traces could not be read completely");
  const { damage, ended } = trace.histories;
  const before = stateBefore(order, trace, cluster);
  if (typeof before === "string") return orUnknown(line(NAME, lookedAt(historyOf(events))), before);
  const history = before.seq === 0 ? historyOf(events) : historyOf(events, before.seq);
  const looked = before.seq === 0 ? lookedAt(history) : `${lookedAt(history)}, after sequence number ${before.seq}`;
  let checked = line(NAME, looked);
  if (damage.length > 0) return orUnknown(checked, `a client history is damaged: ${damage[0]}`);
  const service = serviceOf(cluster.dir, cluster.config, () => undefined);
  const limits = searchLimits(searchMs);
  try {
    if (!order.explains(history, service, before, limits.watch))
      checked = judged(checked, checkHistory(history, { service, initial: before.root, ...limits }));
  } catch (error) {
    // A state that was copied from another host might be malformed.
    if (before.seq === 0) throw error;
    return orUnknown(checked, `the kept state after sequence number ${before.seq} cannot be used (${reasonOf(error)})`);
  }
  const found = orUnknown(checked, ended ? ENDED : null);
  const engines = `the replicas ran the code with ${trace.otherEngine}, and this Node.js has ${ENGINE}`;
  if (trace.otherEngine !== null) return doubted(found, `${engines}, which can give other results`);
  const isProven = before.seq === (cluster.config.start?.seq ?? 0) || !isSpread(cluster.config);
  return isProven ? found : doubted(found, ONE_STATE);
}

/** Returns the reason as a string if the state is unknown. */
function stateBefore({ first }: ExecutedOrder, trace: Records, { dir, config }: Cluster): Beginning | string {
  const { earlier, since } = trace.histories;
  const start = config.start?.seq ?? 0;
  const seq = first === null ? start : first - 1;
  const kept = seq > 0 ? trace.stateAfter(seq) : null;
  if (kept !== null) return kept;
  if (earlier.size > 0)
    return `the host was restarted after ${counted(earlier.size, "request")}, so the order of the requests is not known`;
  if (seq > start && since !== null) return "older requests were deleted, and the state after them is not known";
  if (start > 0) return `the state after ${start}, with which this cluster began, was not kept`;
  return { seq: 0, root: initialState(dir, config) };
}

export function judged(checked: CheckLine, result: LinearizabilityVerdict): CheckLine {
  if (result.verdict === "violated") return violated(checked, result.explanation);
  if (result.verdict === "linearizable") return checked;
  const limit = result.limit ?? `${result.steps} steps`;
  return orUnknown(
    checked,
    `the search for a valid order of ${result.part} gave up after ${limit}; see --budget in: ${bft`check --help`}`,
  );
}

export function lookedAt(history: History): string {
  const clients = new Set(history.map(({ client }) => client)).size;
  const calls = callsIn(history);
  const open = calls.filter(({ returned }) => returned === null).length;
  const unanswered = open === 0 ? "" : `, ${open} of them unanswered`;
  const from = `${counted(history.length, "request")} from ${counted(clients, "client")}`;
  if (!history.some(({ shared }) => shared)) return `${from}${unanswered}`;
  return `${counted(calls.length, "call")}${unanswered && `${unanswered},`} in ${from}`;
}
