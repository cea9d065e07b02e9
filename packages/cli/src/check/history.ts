import { readFile } from "node:fs/promises";
import { SERVICES, type Service, type Snapshot, type TraceEvent } from "@bft/core";
import { type ClusterTrace, decodeText, ENGINE, initialState, isSpread, jsonProblem, serviceOf } from "@bft/replica";
import { type Beginning, checkHistory, type ExecutedOrder, type History, historyOf, parseHistory, STEPS_MAX } from "@bft/sim";
import type { Cluster } from "../cluster/cluster.js";
import { CliError, reasonOf } from "../command-line/errors.js";
import { counted } from "../terminal/text.js";
import { type CheckLine, doubted, line, orUnknown, reportOf, violated } from "./lines.js";

const NAME = "linearizability";
const ENDED = "the client histories are full, so later requests are not checked; to continue in a new cluster: bft backup saved";
const ONE_STATE = "only one replica knows the state before these requests, and it could lie";

type Records = Pick<ClusterTrace, "histories" | "stateAfter" | "otherEngine">;

/** @param order the replicas' order of execution, which explains all answers unless there is a bug or a lie */
export function checkClients(
  cluster: Cluster,
  trace: Records,
  events: readonly TraceEvent[] | null,
  order: ExecutedOrder,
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
  try {
    if (!order.explains(history, service, before)) checked = searched(checked, history, service, before.root);
  } catch (error) {
    // A state that was copied from another machine might be malformed.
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
    return `the machine was restarted after ${counted(earlier.size, "request")}, so the order of the requests is not known`;
  if (seq > start && since !== null) return "older requests were deleted, and the state after them is not known";
  if (start > 0) return `the state after ${start}, with which this cluster began, was not kept`;
  return { seq: 0, root: initialState(dir, config) };
}

/** @param path a client history (docs/history-format.md) @throws CliError if the file is unusable */
export async function checkHistoryFile(path: string) {
  const text = await readFile(path)
    .then((bytes) => decodeText(bytes))
    .catch((error: Error) => {
      throw new CliError("no-history", `${path} cannot be read: ${error.message}`, 2);
    });
  const parsed = parseHistory(text);
  if (!parsed.ok)
    throw new CliError("bad-history", `${path} is not a client history: ${(await jsonProblem(text)) ?? parsed.error}`, 2);
  const { history, service: name } = parsed.file;
  const service = SERVICES.get(name);
  if (service === undefined) {
    const known = [...SERVICES.keys()].join(", ");
    throw new CliError("bad-history", `${path} uses the service "${name}"; bft check supports only ${known}`, 2);
  }
  const isJudged = history.some(({ returned }) => returned !== null);
  const found = searched(line(NAME, lookedAt(history)), history, service, null);
  const checked = orUnknown(found, isJudged ? null : "no request was answered, so there is nothing to judge");
  return { dir: null, auth: null, ...reportOf([checked], []) };
}

function searched(checked: CheckLine, history: History, service: Service, initial: Snapshot): CheckLine {
  const result = checkHistory(history, { service, initial, budget: STEPS_MAX });
  if (result.verdict === "violated") return violated(checked, result.explanation);
  if (result.verdict === "linearizable") return checked;
  return orUnknown(checked, `the search for a valid order of ${result.part} gave up after ${result.steps} steps`);
}

function lookedAt(history: History): string {
  const clients = new Set(history.map(({ client }) => client)).size;
  const open = history.filter(({ returned }) => returned === null).length;
  const unanswered = open === 0 ? "" : `, ${open} of them unanswered`;
  return `${counted(history.length, "request")} from ${counted(clients, "client")}${unanswered}`;
}
