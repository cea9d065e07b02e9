import { setTimeout } from "node:timers/promises";
import { CliError } from "@bft/basics/cli-error";
import { ClusterError } from "@bft/basics/errors";
import { until } from "@bft/basics/until";
import { SETTLE_MS } from "@bft/cluster/check/check";
import { judgeWholeRun } from "@bft/cluster/check/whole-run";
import type { TemporaryCluster } from "@bft/cluster/lifecycle/temporary";
import { makeFault } from "@bft/cluster/running/make-fault";
import { type MachineStatus, sum } from "@bft/core";
import { type MemberChange, type ReplicaStatus, traceNow } from "@bft/replica";
import type { Answer, Stage } from "@bft/sim/scenario";
import { withOtherMembers } from "../members/change.ts";
import { running } from "../running/running.ts";

/** Each step decides how long it waits for an answer. So the client itself must wait longer than any scenario lasts. */
const ANSWER_TIMEOUT_MS = 10 * 60_000;
const ENTER_WITHIN_MS = 10_000;
const ENTER_LOOK_MS = 50;

export function realStage({ cluster: first, close }: TemporaryCluster, keep: boolean): Stage {
  let cluster = first;
  const { protocol } = first.config;
  const replicas = running({
    dir: first.dir,
    get config() {
      return cluster.config;
    },
  });
  /**
   * The last status of each replica process, by pid.
   * Ended processes stay here, so that the totals include their messages and lies.
   */
  const processes = new Map<number, ReplicaStatus>();
  const answers: (Answer | null)[] = [];
  const beganMs = performance.now();

  async function look(): Promise<readonly (MachineStatus | null)[]> {
    const statuses = (await replicas.look()).replicas.map(({ status }) => status);
    for (const status of statuses) if (status !== null) processes.set(status.pid, status);
    return statuses.map((status) => status?.machine ?? null);
  }

  return {
    protocol,
    get system() {
      return replicas.quorums;
    },
    get now() {
      return performance.now() - beganMs;
    },
    async submit(operations, client) {
      await replicas.connect(client);
      const request = answers.push(null) - 1;
      const onAnswer = ({ results, seq, latencyMs }: Answer) => {
        answers[request] = { results, seq, latencyMs };
      };
      // For the scenario runner, a request that fails is simply a request without an answer.
      replicas.submit(operations, { client, timeoutMs: ANSWER_TIMEOUT_MS }).then(onAnswer, () => undefined);
      return request;
    },
    answer: (request) => answers[request] ?? null,
    async cause(fault) {
      if (fault.kind === "kill") {
        // The process is about to end. Wait until its trace is written, and read its counters.
        await setTimeout(SETTLE_MS);
        await look();
      }
      await makeFault(replicas, fault, true).catch((error: unknown) => {
        // For example, a replica refuses an unknown lie, or the moment of a kill does not come.
        // The runner shows a RangeError to the scenario's author.
        if (isRefusal(error)) throw new RangeError(error.message);
        throw error;
      });
    },
    async change(change) {
      const wanted: MemberChange =
        change.kind === "replace" ? { ...change, replicas: [change.replica] } : { kind: "resize", faults: change.faults };
      const countDown = async () => (await look()).filter((status) => status === null).length;
      const downBefore = await countDown();
      cluster = await withOtherMembers(cluster, wanted, { note: () => undefined }).catch((error: unknown) => {
        throw error instanceof ClusterError || error instanceof CliError ? new RangeError(error.message) : error;
      });
      // Replicas do not answer for a moment while the members change.
      await until(async () => (await countDown()) <= downBefore, ENTER_WITHIN_MS, { pollMs: ENTER_LOOK_MS });
    },
    look,
    effects: () => replicas.effects(),
    wait: (ms) => setTimeout(ms),
    async judge() {
      const endedAt = traceNow();
      await look();
      await setTimeout(SETTLE_MS);
      const operations = answers.flatMap((answer) => answer?.results ?? []).length;
      const cost = { messages: sum(processes.values(), ({ messagesOut }) => messagesOut), operations };
      return {
        ...(await judgeWholeRun(cluster, endedAt)),
        cost,
        lies: sum(processes.values(), ({ liesTold }) => liesTold),
      };
    },
    async close() {
      await replicas.close().finally(() => close(keep));
    },
  };
}

function isRefusal(error: unknown): error is Error {
  return (error instanceof ClusterError || error instanceof CliError) && ["refused", "not-now", "no-moment"].includes(error.code);
}
