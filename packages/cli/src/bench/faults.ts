import { CliError, misuse } from "@bft/cluster/base/errors";
import { replicasNamed } from "@bft/cluster/base/text";
import { type Cluster, isHere } from "@bft/cluster/folder/cluster";
import type { ClusterModel } from "@bft/cluster/model/model";
import type { Staked } from "@bft/core";
import { ClusterError, dirFlag } from "@bft/modules";
import type { Fault } from "@bft/sim/faults";
import { parseTimedFault, type TimedFault, withIds } from "@bft/sim/perf";
import { behaviourNamed } from "../faults/behaviours.js";
import { makeFault, refuseElsewhere, whenPossible } from "../faults/faults.js";
import { planPartition } from "../faults/link-faults.js";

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
    if (named.kind === "pause" || named.kind === "resume" || named.kind === "restart")
      for (const id of named.replicas) refuseElsewhere(cluster, id, named.kind);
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

export function faultInjector(cluster: Cluster): FaultInjector {
  const [down, paused, lying] = [new Set<number>(), new Set<number>(), new Set<number>()];
  let linksAreFaulty = false;
  let underWay: Promise<unknown> = Promise.resolve();
  let isOver = false;

  async function carryOut(fault: Fault): Promise<void> {
    if (fault.kind === "partition" || fault.kind === "link") linksAreFaulty = true;
    if ("replicas" in fault && fault.kind !== "byzantine" && fault.replicas.length > 1) {
      // Handle each replica separately.
      // If the fault fails at one replica, `undo` must still know which others to repair.
      await Promise.all(fault.replicas.map((id) => carryOut({ ...fault, replicas: [id] })));
      return;
    }
    await makeFault(cluster, fault);
    if (fault.kind === "heal") linksAreFaulty = false;
    for (const id of "replicas" in fault ? fault.replicas : []) {
      if (fault.kind !== "byzantine") for (const stopped of [down, paused]) stopped.delete(id);
      // Killing or restarting a replica ends its lie too.
      if (fault.kind !== "pause" && fault.kind !== "resume") lying.delete(id);
      if (fault.kind === "byzantine" && fault.behaviour !== null) lying.add(id);
      // A replica on another host does not stay down, because that machine restarts it.
      if (fault.kind === "kill" && isHere(cluster, id)) down.add(id);
      if (fault.kind === "pause") paused.add(id);
    }
  }

  return {
    async inject({ text, fault }: TimedFault, elapsedMs: () => number, isLate: () => boolean): Promise<FaultOutcome> {
      let atMs = elapsedMs();
      try {
        const chosen = await whenPossible(cluster, fault, new Set(lying), () => isOver || isLate());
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
        ...Array.from(down, (id) => ({ what: `replica ${id} is down`, undo: `bft restart ${id}${flag}` })),
        ...Array.from(paused, (id) => ({ what: `replica ${id} is paused`, undo: `bft resume ${id}${flag}` })),
        ...Array.from(lying, (id) => ({ what: `replica ${id} is lying`, undo: `bft byzantine ${id} --off${flag}` })),
        ...(linksAreFaulty ? [{ what: "links are faulty", undo: `bft heal${flag}` }] : []),
      ];
    },
    async undo(): Promise<void> {
      isOver = true;
      await underWay;
      const repair = (faults: readonly Fault[]) => Promise.allSettled(faults.map(carryOut));
      await repair([...down, ...paused].map((id) => ({ kind: down.has(id) ? "restart" : "resume", replicas: [id] })));
      await repair(Array.from(lying, (id) => ({ kind: "byzantine", replicas: [id], behaviour: null })));
      if (linksAreFaulty) await repair([{ kind: "heal" }]);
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
