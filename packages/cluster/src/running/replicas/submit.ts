import { Pace } from "@bft/core";
import { ClusterClient, type SubmitOutcome } from "@bft/replica";
import type { Cluster } from "../../folder/cluster.ts";
import { waitForFailover } from "../../look/failover-wait.ts";
import type { RequestStream } from "../interface.ts";

/** Keeps as many requests under way as the cluster answers in time. The stream has a client of its own. */
export async function streamToReplicas(cluster: Cluster, stream: RequestStream, onOutcome: (outcome: SubmitOutcome) => unknown) {
  const client = await ClusterClient.open(cluster.dir);
  const waitsOn = waitForFailover(cluster, stream.onFailover);
  let sent = 0;
  let answered = 0;
  let accepted = true;
  const failing = new AbortController();
  const { signal: failed } = failing;
  const fail = (error: unknown) => failing.abort(error);
  const underWay: Promise<void>[] = [];
  const pace = new Pace(client.config.timeouts.viewChangeMs);
  const submit = async (operations: readonly string[]) => {
    const request = pace.sent(operations, performance.now());
    const outcome = await client.submit(operations, {
      timeoutMs: stream.timeoutMs,
      waitsOn,
      readOnly: stream.readOnly,
      inOrder: true,
    });
    // The client's wait for further replies is no part of the latency.
    pace.answered(request, outcome, request.atMs + outcome.latencyMs);
    return outcome;
  };
  const report = async (outcome: Promise<SubmitOutcome>, before: Promise<void> | undefined) => {
    // The error is handled below, after the outcomes of the earlier requests.
    outcome.catch(() => undefined);
    await before;
    if (failed.aborted) return;
    const answer = await outcome;
    answered += 1;
    accepted &&= answer.results.every((result) => result.ok);
    await onOutcome(answer);
  };
  try {
    for await (const operations of stream.requestsUntil(failed)) {
      if (failed.aborted) break;
      client.check(operations);
      sent += 1;
      underWay.push(report(submit(operations), underWay.at(-1)).catch(fail));
      while (underWay.length === client.window || (underWay.length > 0 && !pace.hasRoom)) await underWay.shift();
    }
  } catch (error) {
    await Promise.all(underWay);
    fail(error);
  }
  await Promise.all(underWay);
  await client.close();
  return { answered, unanswered: sent - answered, accepted, failure: failed.reason ?? null };
}
