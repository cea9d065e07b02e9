import type { Fault } from "@bft/basics/faults";
import { idsOf } from "@bft/basics/format";
import { linkOf } from "@bft/cluster/model/links";
import type { ClusterModel } from "@bft/cluster/model/model";
import { without } from "@bft/core";

/**
 * The fault that cuts one replica off, or reconnects it to the largest group. A partition replaces the one before, so
 * it must name the other groups again.
 */
export function movingOnly(replica: number, isCutOff: boolean, model: ClusterModel): Fault {
  const groups = groupsAmong(without(idsOf(model.replicas), replica), model);
  if (isCutOff) return { kind: "partition", groups: [[replica], ...groups] };
  const [largest = [], ...others] = groups.toSorted((a, b) => b.length - a.length);
  return others.length === 0 ? { kind: "heal" } : { kind: "partition", groups: [[...largest, replica], ...others] };
}

function groupsAmong(ids: readonly number[], model: ClusterModel): readonly (readonly number[])[] {
  const groups: number[][] = [];
  for (const id of ids) {
    const own = groups.find((group) => group.every((other) => !isCut(model, id, other) && !isCut(model, other, id)));
    if (own === undefined) groups.push([id]);
    else own.push(id);
  }
  return groups;
}

function isCut({ nodes, replicas }: ClusterModel, from: number, to: number): boolean {
  if (nodes !== undefined) return nodes.links.some((link) => link.from === from && link.to === to && link.cut);
  const sender = replicas[from];
  return sender !== undefined && linkOf(sender, { id: to })?.fault?.cut === true;
}
