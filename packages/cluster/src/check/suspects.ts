import { idsOf, replicasNamed } from "@bft/basics/format";
import type { Watch } from "@bft/observe";
import type { ClusterModel } from "../model/model.ts";
import { searchLimits } from "./limits.ts";
import { type CheckLine, doubted } from "./report.ts";

/** Replicas without whose reports no rule is broken, or the limit at which the search for them has ended. */
export type Suspects = Readonly<{ hosts: readonly number[] } | { limit: string }>;

/** At most `faults` replicas can lie, including the `faulty` ones. */
type Members = Readonly<{ replicas: number; faults: number; faulty: readonly number[] }>;

/**
 * Tries all groups of replicas whose machines could be lying, smallest first. 31 replicas have 75 million groups.
 * A lying machine can forge its trace.
 * So a violation is certain only if it remains when any one group's traces are left out. The result is then null.
 */
export function suspectsIn(
  members: Members,
  isCleanWithout: (hosts: readonly number[]) => boolean,
  watch: Watch,
): Suspects | null {
  for (let size = 1; size <= members.faults; size++)
    for (const hosts of groupsOf(size, members)) {
      const limit = watch();
      if (limit !== null) return { limit };
      if (isCleanWithout(hosts)) return { hosts };
    }
  return null;
}

function* groupsOf(size: number, members: Members): Generator<readonly number[]> {
  const { replicas, faults, faulty } = members;
  for (const group of size === 1 ? [[]] : groupsOf(size - 1, members))
    for (let id = (group.at(-1) ?? -1) + 1; id < replicas; id++)
      if (new Set([...group, id, ...faulty]).size <= faults) yield [...group, id];
}

/** For a violation that might disappear if the reports of some replicas are left out. */
export function unlessTheyLie(checked: CheckLine, suspects: Suspects | null): CheckLine {
  if (suspects === null) return checked;
  if ("limit" in suspects)
    return doubted(checked, `some reports might be lies, and the search for them gave up after ${suspects.limit}`);
  const { hosts } = suspects;
  const but = `this follows only from the reports of ${replicasNamed(hosts)}, which are a lie or show a fault there`;
  return checked.verdict === "violated" ? { ...doubted(checked, but), replicas: hosts } : checked;
}

export function judgedNow(model: ClusterModel, judge: (model: ClusterModel) => CheckLine, searchMs?: number): CheckLine {
  const checked = judge(model);
  if (checked.verdict !== "violated" || !model.facts.isSpread) return checked;
  const silent = idsOf(model.replicas.filter(({ answers }) => !answers));
  const members = { replicas: model.replicas.length, faults: model.facts.faults, faulty: silent };
  const isCleanWithout = (group: readonly number[]) => {
    const replicas = model.replicas.map((each) => (group.includes(each.id) ? { ...each, answers: false } : each));
    return judge({ ...model, replicas }).verdict !== "violated";
  };
  return unlessTheyLie(checked, suspectsIn(members, isCleanWithout, searchLimits(searchMs).watch));
}
