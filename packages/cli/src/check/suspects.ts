import type { ClusterModel } from "../cluster/model/model.js";
import { idsOf, replicasNamed } from "../terminal/text.js";
import { type CheckLine, doubted } from "./lines.js";

/**
 * Returns all groups of replicas whose machines could be lying, smallest first.
 * At most f replicas can lie, including the `faulty` ones.
 * A lying machine can forge its trace.
 * So a violation is certain only if it remains when any one group's traces are left out.
 */
export function suspectsIn(replicas: number, faults: number, faulty: readonly number[]) {
  const groups: number[][] = [[]];
  // The outer loop also visits the groups that the inner loop adds.
  for (const group of groups)
    for (let id = (group.at(-1) ?? -1) + 1; id < replicas; id++)
      if (new Set([...group, id, ...faulty]).size <= faults) groups.push([...group, id]);
  return groups.slice(1);
}

/** For a violation that disappears if the reports of these replicas are left out. */
export function unlessTheyLie(checked: CheckLine, hosts: readonly number[]): CheckLine {
  const but = `this follows only from the reports of ${replicasNamed(hosts)}, which are a lie or show a fault there`;
  return checked.verdict === "violated" ? { ...doubted(checked, but), replicas: hosts } : checked;
}

export function judgedNow(model: ClusterModel, judge: (model: ClusterModel) => CheckLine): CheckLine {
  const checked = judge(model);
  if (checked.verdict !== "violated" || !model.facts.isSpread) return checked;
  const silent = idsOf(model.replicas.filter(({ answers }) => !answers));
  const hosts = suspectsIn(model.replicas.length, model.facts.faults, silent).find((group) => {
    const replicas = model.replicas.map((each) => (group.includes(each.id) ? { ...each, answers: false } : each));
    return judge({ ...model, replicas }).verdict !== "violated";
  });
  return hosts === undefined ? checked : unlessTheyLie(checked, hosts);
}
