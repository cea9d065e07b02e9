import { setTimeout } from "node:timers/promises";
import { CliError, reasonOf } from "@bft/basics/cli-error";
import { ClusterError } from "@bft/basics/errors";
import type { Fault } from "@bft/basics/faults";
import { isPlainAccess, linearizability } from "@bft/cluster/check/nodes/linearizability";
import { titleOf } from "@bft/cluster/check/rules";
import { stoppedError } from "@bft/cluster/folder/cluster";
import type { TemporaryCluster } from "@bft/cluster/lifecycle/temporary";
import { replicasOf } from "@bft/cluster/model/nodes";
import type { FaultOf } from "@bft/cluster/running/interface";
import { makeFault } from "@bft/cluster/running/make-fault";
import { checkInvariant } from "@bft/cluster/running/nodes/invariant";
import { whyNotForNodes } from "@bft/cluster/running/nodes/limits";
import { range, sum, truthy } from "@bft/core";
import { evidenceText, type LieOutcome, type NodeCluster } from "@bft/nodes";
import type { HistoryOperation } from "@bft/observe";
import type { Answer, ScenarioStep, Stage } from "@bft/sim/scenario";
import { lieSentences } from "../faults/app-lies.ts";
import { twinsSentences } from "../faults/twins.ts";
import { running } from "../running/running.ts";

/** A request with `answer: later` can wait through many steps. */
const ANSWER_MS = 10 * 60_000;
const PROGRESS_MS = 20_000;
const FIXED_MEMBERS = "the members of a cluster of nodes cannot change";

/** Null if nodes can carry out this one of the `steps`. */
export function whyNotOnNodes(step: ScenarioStep, steps: readonly ScenarioStep[], isStore: boolean): string | null {
  switch (step.kind) {
    case "replace":
    case "grow":
    case "shrink":
      return FIXED_MEMBERS;
    case "submit":
      return step.operations.length === 1 ? null : "a request to nodes has one operation; use one step for each";
    case "expect":
    case "wait-until": {
      const wanted = step.kind === "expect" ? step.expectations : step.conditions;
      const arePlain = steps.every((each) => each.kind !== "submit" || each.operations.every(isPlainAccess));
      if ("linearizability" in wanted && isStore && !arePlain)
        return 'bft can judge the linearizability of nodes only if all operations look like "set x 1" or "get x"';
      const hidden = truthy(["phase", "validity", !isStore && "linearizability"]);
      const unseen = wanted.primary === "changed" ? "primary: changed" : hidden.find((name) => name in wanted);
      return unseen === undefined ? null : `bft cannot see "${unseen}" in nodes; remove that condition`;
    }
    case "show":
      return "show needs the simulator, which cannot run nodes; remove this step";
    case "load":
    case "check":
    case "wait":
    case "cast":
      return null;
    default:
      return whyNotForNodes(step);
  }
}

/** @param warn gets the reason why a lie has come to nothing, or why a restarted replica is still behind */
export function nodeStage(
  { cluster, close }: TemporaryCluster<NodeCluster>,
  { keep, isStore, invariant }: Readonly<{ keep: boolean; isStore: boolean; invariant: string | undefined }>,
  warn: (text: string) => void,
): Stage {
  const { dir, config } = cluster;
  const nodes = running(cluster);
  const answers: (Answer | null)[] = [];
  const history: HistoryOperation[] = [];
  const beganMs = performance.now();
  const refusals = new Map<number, string>();
  let namesLogs = false;
  let latestLies: readonly LieOutcome[] = [];
  /** By replica, its lies to the application. */
  const liesTold = range(nodes.quorums.replicas).map(() => 0);
  const noteLie = (replica: number) => {
    liesTold[replica] = (liesTold[replica] ?? 0) + 1;
  };

  async function restartAndWarn(fault: FaultOf<"restart">): Promise<void> {
    for (const { replica, recovers } of await nodes.cause(fault))
      if (recovers !== null && !fault.noWait) warn(`replica ${replica} has started, but ${recovers}`);
  }

  async function cause(fault: Fault): Promise<void> {
    if (fault.kind === "restart") return restartAndWarn({ ...fault, kind: "restart" });
    if (fault.kind !== "byzantine") return makeFault(nodes, fault);
    // If no evidence comes, the scenario goes on, because its checks might show why.
    const outcome = await nodes.cause(fault);
    latestLies = outcome !== null && "lies" in outcome ? outcome.lies : [];
    for (const { replica, told } of latestLies) if (told !== null) noteLie(replica);
    if (outcome === null || "lies" in outcome || outcome.whyNot === null) return;
    for (const { text } of twinsSentences(fault.replicas, outcome)) warn(text);
  }

  return {
    protocol: config.title,
    system: nodes.quorums,
    hasNodes: true,
    get now() {
      return performance.now() - beganMs;
    },
    async submit([operation = ""]) {
      const request = answers.push(null) - 1;
      const call = { client: 0, id: request, operations: [operation], readOnly: false, invoked: performance.now() };
      history.push({ ...call, returned: null, results: null });
      const onAnswer = ({ results, seq, latencyMs }: Answer) => {
        answers[request] = { results, seq, latencyMs };
        history[request] = { ...call, returned: performance.now(), results };
      };
      nodes
        .submit([operation], { timeoutMs: ANSWER_MS, awaitsReplica: true })
        .then(onAnswer, (error) => refusals.set(request, reasonOf(error)));
      return request;
    },
    answer: (request) => answers[request] ?? null,
    refusal: (request) => refusals.get(request) ?? null,
    // The runner shows a RangeError to the scenario's author.
    cause: (fault) =>
      cause(fault).catch((error: unknown) => {
        throw error instanceof ClusterError || error instanceof CliError ? new RangeError(error.message) : error;
      }),
    lieReport: () => latestLies.flatMap(lieSentences).map(({ text }) => text.trim()),
    change: () => Promise.reject(new RangeError(FIXED_MEMBERS)),
    async look() {
      const { nodes: view } = await nodes.look();
      if (!view?.isRunning) throw stoppedError(dir);
      return replicasOf(view).map(({ replica, process, height, position }) => {
        if (process === "down" || process === "paused") return null;
        return {
          view: position?.round ?? 0,
          primary: position?.leader ?? null,
          isPrimary: position?.leader === replica,
          viewChange: null,
          lastExecuted: height,
          slots: [],
        };
      });
    },
    async effects() {
      const { nodes: view } = await nodes.look();
      // A twin has lied once a block has evidence of it, or once the others have forked.
      const ofTwin = (id: number) =>
        (view?.evidence ?? []).filter(({ replica }) => replica === id).length + Number(Boolean(view?.fork));
      return { ...(await nodes.effects()), lies: liesTold.map((told, id) => told + ofTwin(id)) };
    },
    wait: (ms) => setTimeout(ms),
    async judge() {
      const first = await nodes.check(PROGRESS_MS);
      // A chain that has stopped during the first look seems merely slow.
      const { checks, evidence = [], unseen = [] } = first.verdict === "unknown" ? await nodes.check(PROGRESS_MS) : first;
      namesLogs = checks.some(({ name, verdict }) => name === "broke" && verdict !== "holds");
      const hasForked = checks.some(({ name, verdict }) => name === "agreement" && verdict === "violated");
      const order = isStore ? linearizability(history) : null;
      const own = invariant === undefined ? null : await checkInvariant(nodes, invariant);
      const named = (verdict: string) => truthy([...checks, order, own]).filter((check) => check.verdict === verdict);
      return {
        violations: named("violated").map(({ name, why, replicas }) => ({
          checker: titleOf(name),
          at: this.now,
          what: why ?? "",
          replicas,
          seq: null,
        })),
        linearizable: order === null || order.verdict === "unknown" ? null : order.verdict === "holds",
        events: [],
        cost: { messages: 0, operations: answers.filter(Boolean).length },
        lies: sum(liesTold, Number) + evidence.length + (hasForked ? 1 : 0),
        nodes: {
          evidence: evidence.map((each) => ({ accused: each.replica, text: evidenceText(each) })),
          unknown: named("unknown").map(({ name, why }) => ({ checker: name, why: why ?? "" })),
          unseen: isStore && order === null ? [...unseen, "linearizability, because a request is no plain set or get"] : unseen,
        },
      };
    },
    close: () => close(keep || namesLogs),
  };
}
