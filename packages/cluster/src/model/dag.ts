import { isProtocol, protocolNamed } from "@bft/core/protocols";
import { type Account, DagPicture, type Finding, findingsOf } from "@bft/observe/account";
import { type ClusterModel, isHonest } from "./model.js";

/** In a DAG, all replicas propose. A round's leader is no role, and nobody replaces it. */
export function isDag(protocol: string): boolean {
  return isProtocol(protocol) && protocolNamed(protocol).hasLinks === true;
}

/** The latest rounds, as the honest replicas that answer report them. */
export function dagOf({ replicas }: ClusterModel): DagPicture {
  const held = replicas
    .filter(isHonest)
    .flatMap(({ id, status: { machine } }) => (machine.dag ? { ...machine.dag, replica: id } : []));
  return new DagPicture(replicas.length, held);
}

/** An account has no blocks. So in a DAG, it means nothing if it shows no lie. */
export function liesShownBy(account: Account): readonly Finding[] {
  const findings = findingsOf(account);
  return isDag(account.rules.protocol) && !findings.some(({ kind }) => kind === "lied" || kind === "broken") ? [] : findings;
}
