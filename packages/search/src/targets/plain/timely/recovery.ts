import { distinct, sum } from "@bft/core";
import { TUNING } from "../../../tuning/table.ts";
import type { Snapshot } from "../cluster.ts";
import { TimelyNetwork } from "./network.ts";
import { afterGst, runningIn } from "./synchrony.ts";

/** How a run without faults has gone. */
export interface Recovery {
  /** Where it has ended, if the replicas have not executed all requests. */
  readonly stalled: Snapshot | null;
  readonly views: number;
  /** Whether the first view has ended without an execution. */
  readonly isSlow: boolean;
}

/** Whether a correct replica still lacks a request. */
export function isUnfinished({ roles: { correct, setting }, nodes }: Snapshot): boolean {
  return correct.some((id) => !setting.hasAllRequests(nodes[id]?.executed ?? []));
}

/** Goes on with fast messages and silent liars. @param isWhole false if one more request is enough */
export function recoveryFrom(from: Snapshot, down: readonly number[], isWhole = true): Recovery {
  const { setting, correct } = from.roles;
  const most = Math.max(...correct.map((id) => setting.requestsIn(from.nodes[id]?.executed ?? [])));
  const requests = isWhole ? setting.requests.length : Math.min(setting.requests.length, most + 1);
  const viewsMax = TUNING.timely.turnsMax * setting.plan.replicas;
  let snapshot = afterGst(from, down);
  let isSlow = false;
  let answeredIn = 0;
  for (let views = 1; ; views++) {
    const { next, ending } = new TimelyNetwork(snapshot, false).play(null, requests);
    if (views === 1) isSlow = ending === "failed";
    if (requestsIn(next) > requestsIn(snapshot)) answeredIn = views;
    const goesOn = ending === "failed" || ending === "executed";
    if (!goesOn || views - answeredIn >= viewsMax)
      return {
        stalled: goesOn || (ending === "stuck" && lacksRequests(next)) ? next : null,
        views,
        isSlow,
      };
    snapshot = next;
  }
}

function lacksRequests(snapshot: Snapshot): boolean {
  return requestsIn(snapshot) < runningIn(snapshot).length * snapshot.roles.setting.requests.length;
}

/** The sum of the requests that each running replica has executed. */
function requestsIn(snapshot: Snapshot): number {
  const { nodes, roles } = snapshot;
  return sum(runningIn(snapshot), (id) => roles.setting.requestsIn(nodes[id]?.executed ?? []));
}

/** A rough picture of a stall: whether its views go on, and else what the correct replicas have said last. */
export function lookOf(stalled: Snapshot): string {
  if ((stalled.synchrony?.plays.length ?? 0) >= TUNING.timely.turnsMax * stalled.roles.setting.plan.replicas)
    return "views go on";
  const said = stalled.log.filter(({ envelope }) => !stalled.roles.setting.isRelay(envelope.message.kind));
  const kinds = runningIn(stalled).map((id) => said.findLast(({ author }) => author === id)?.envelope.message.kind);
  return distinct(kinds).sort().join();
}
