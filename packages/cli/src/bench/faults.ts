import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { ClusterError, dirFlag } from "@bft/basics/errors";
import type { Fault } from "@bft/basics/faults";
import { replicasNamed } from "@bft/basics/format";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { after, NOTHING } from "@bft/cluster/loop/steps";
import type { ClusterModel } from "@bft/cluster/model/model";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { planPartition } from "@bft/cluster/running/links";
import { makeFault } from "@bft/cluster/running/make-fault";
import { refusalOfReplicas } from "@bft/cluster/running/replicas/limits";
import type { Staked } from "@bft/core";
import { parseTimedFault, type TimedFault, withIds } from "@bft/sim/perf";
import { behaviourNamed } from "../faults/simulated-lies.ts";
import { whenPossible } from "../faults/when-possible.ts";

export function parsePlannedFault(
  text: string,
  size: Staked & { readonly replicas: number; readonly faults: number },
): TimedFault {
  const parsed = parseTimedFault(text, size.replicas, size.faults, size.stakes);
  if (!parsed.ok) throw misuse(`--fault "${text}": ${parsed.error}`);
  return parsed.value;
}

export function checkFaults(faults: readonly TimedFault[], cluster: Cluster, durationMs: number): void {
  const { config } = cluster;
  for (const { atMs, text, fault } of faults) {
    if (atMs >= durationMs)
      throw misuse(`--fault "${text}" comes too late, because the measurement lasts only ${durationMs / 1000} s`);
    if (fault.kind === "byzantine" && fault.behaviour !== null) behaviourNamed(config.protocol, fault.behaviour);
    // Check only ids, because a word such as `primary` does not name a replica yet.
    const named = withIds(fault, (selector) => selector.flatMap((each) => (each.kind === "id" ? [each.id] : [])));
    const refusal = refusalOfReplicas(cluster, named);
    if (refusal !== null) throw refusal;
    if (named.kind === "partition" && named.groups.every((group) => group.length > 0))
      planPartition(named.groups.map(String), named.oneWay === true, config);
  }
}

export interface FaultOutcome {
  readonly text: string;
  readonly atMs: number;
  readonly failed: string | null;
  readonly fault?: Fault;
}

/** A fault that is still in effect, and the command that ends it. */
export interface FaultLeft {
  readonly what: string;
  readonly undo: string;
}

/** Causes the planned faults in a running cluster, and remembers which of them are still in effect. */
export interface FaultInjector {
  inject(fault: TimedFault, elapsedMs: () => number, isLate: () => boolean): Promise<FaultOutcome>;
  readonly left: readonly FaultLeft[];
  undo(): Promise<void>;
}

export function faultInjector(cluster: RunningCluster): FaultInjector {
  let now = NOTHING;
  let underWay: Promise<unknown> = Promise.resolve();
  let isOver = false;

  async function carryOut(fault: Fault): Promise<void> {
    // A change of links that fails can still have reached some replicas.
    if (fault.kind === "partition" || fault.kind === "link") now = after(now, fault);
    if ("replicas" in fault && fault.kind !== "byzantine" && fault.replicas.length > 1) {
      // Handle each replica separately.
      // If the fault fails at one replica, `undo` must still know which others to repair.
      await Promise.all(fault.replicas.map((id) => carryOut({ ...fault, replicas: [id] })));
      return;
    }
    await makeFault(cluster, fault);
    const next = after(now, fault);
    // A replica on another host does not stay down, because that machine restarts it.
    now = { ...next, down: next.down.filter((id) => cluster.isHere(id)) };
  }

  return {
    async inject({ text, fault }: TimedFault, elapsedMs: () => number, isLate: () => boolean): Promise<FaultOutcome> {
      let atMs = elapsedMs();
      try {
        const chosen = await whenPossible(cluster, fault, new Set(now.lying), () => isOver || isLate());
        atMs = elapsedMs();
        if (!chosen.ok) return { text, atMs, failed: chosen.error };
        const injection = isOver ? Promise.resolve() : carryOut(chosen.value);
        underWay = Promise.allSettled([underWay, injection]);
        await injection;
        return { text, atMs, failed: null, fault: chosen.value };
      } catch (error) {
        if (error instanceof ClusterError || error instanceof CliError) return { text, atMs, failed: error.message };
        throw error;
      }
    },
    get left() {
      const flag = dirFlag(cluster.dir);
      return [
        ...now.down.map((id) => ({ what: `replica ${id} is down`, undo: `${bft`restart ${id}`}${flag}` })),
        ...now.paused.map((id) => ({ what: `replica ${id} is paused`, undo: `${bft`resume ${id}`}${flag}` })),
        ...now.lying.map((id) => ({ what: `replica ${id} is lying`, undo: `${bft`byzantine ${id} --off`}${flag}` })),
        ...(now.hasLinkFaults ? [{ what: "links are faulty", undo: `${bft`heal`}${flag}` }] : []),
      ];
    },
    async undo(): Promise<void> {
      isOver = true;
      await underWay;
      const repair = (faults: readonly Fault[]) => Promise.allSettled(faults.map(carryOut));
      await repair(
        [...now.down, ...now.paused].map((id) => ({ kind: now.down.includes(id) ? "restart" : "resume", replicas: [id] })),
      );
      await repair(now.lying.map((id) => ({ kind: "byzantine", replicas: [id], behaviour: null })));
      if (now.hasLinkFaults) await repair([{ kind: "heal" }]);
    },
  };
}

export function failIfNoLies(done: readonly FaultOutcome[], before: ClusterModel, after: ClusterModel): readonly FaultOutcome[] {
  const hasNotLied = (id: number) => {
    const [first, last] = [before, after].map(({ replicas }) => replicas[id]?.status);
    return last != null && last.liesTold === (first?.pid === last.pid ? first.liesTold : 0);
  };
  return done.map((each) => {
    const { fault } = each;
    if (each.failed !== null || fault?.kind !== "byzantine" || fault.behaviour === null) return each;
    return fault.replicas.every(hasNotLied) ? { ...each, failed: `${replicasNamed(fault.replicas)} never lied` } : each;
  });
}
