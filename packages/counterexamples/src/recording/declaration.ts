import { type Protocol, votesNeeded } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { rulesOf } from "@bft/observe/account";
import type { Plan } from "@bft/sim";

/** The field with which an unsigned vote names its voter. */
export const NAME = "name";

/** A certificate that a protocol declares, with its size in one cluster. */
export interface Threshold {
  readonly name: string;
  /** The kind of its votes. */
  readonly of: string;
  /** The fields in which the votes must agree. */
  readonly same: readonly string[];
  /** An amount of stake, without the proposal. */
  readonly needs: number;
  /** The leader sends no such vote, because its proposal counts as one. */
  readonly countsProposal: boolean;
  /** One vote with a name is a certificate. So the rules count the names themselves, and not the senders. */
  readonly isByName: boolean;
}

export function declaredThresholds(cluster: Pick<Plan, "protocol" | "replicas" | "faults" | "stakes">): readonly Threshold[] {
  const { protocol, replicas, faults, stakes } = cluster;
  const { quorum } = rulesOf(protocol, replicas, faults, "ordered", stakes);
  return Object.entries(protocolNamed(protocol).plain?.certificates ?? {}).map(([name, rule]) => {
    const needs = votesNeeded(rule, { replicas, faults, stakes, quorum });
    const isByName = needs === 1 && rule.same.includes(NAME);
    return { name, of: rule.of, same: rule.same, needs, countsProposal: rule.fewer === 1, isByName };
  });
}

/** The kind of the blocks, if the protocol declares a chain. Such a block has the fields `id` and `parent`. */
export function chainKindOf({ plain }: Protocol): string | null {
  return plain?.module.paths === undefined ? null : (plain.module.chain?.of ?? null);
}

/** Whether a correct replica may send several different messages of this kind in one view. */
export function countsEach({ plain }: Protocol, kind: string): boolean {
  return plain?.module.eachCounts?.includes(kind) === true;
}
