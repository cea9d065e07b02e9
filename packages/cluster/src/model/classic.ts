import { classicNamed, protocolNamed } from "@bft/core/protocols";
import type { ClusterModel } from "./model.ts";

/** Null if the cluster has as many replicas as its classic says that it needs. */
export function tooFewText(protocol: string, replicas: number, faults: number): string | null {
  const { title, replicasFor } = protocolNamed(protocol);
  const needed = replicasFor(faults);
  return replicas >= needed ? null : `${title} needs ${needed} replicas for f = ${faults}, not ${replicas}`;
}

/** Whether a link fault can cost an honest replica's message to another one its round. */
export function hasFaultyLinks({ replicas }: ClusterModel): boolean {
  const honest = replicas.filter(({ answers, status }) => answers && status?.behaviour === null);
  const links = honest.flatMap(({ status }) => status?.links ?? []);
  return links.some(({ replica, fault }) => fault !== null && honest.some(({ id }) => id === replica));
}

export function isOfClassic({ facts }: Pick<ClusterModel, "facts">): boolean {
  return !facts.hasNodes && classicNamed(facts.protocol) !== null;
}
