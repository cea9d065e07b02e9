// A block with a false parent does no harm unless replicas can follow that parent back to a rival of a decided block.
// No correct replica need ever have proposed such a rival, so a change of one message doesn't get there. A graft
// copies the branch from the decided block up to a proposal, with another batch at its root, and with new ids. The
// certificates of correct replicas stay those of the true branch, so a protocol that compares them refuses the graft.
import { type FieldType, objectOf, withoutNull } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { countWork } from "@bft/sim";
import type { Cluster } from "../cluster.ts";
import type { Envelope, Fields, Message } from "../envelopes.ts";
import type { Stances } from "../overturn/stance.ts";
import { hashAfter, isHashOf, refitted } from "./refit.ts";

/** The messages that show the false ancestors, and then the false proposal. Empty if the protocol refuses that. */
export function grafted(cluster: Cluster, { from, message, view }: Envelope, stances: Stances): readonly Envelope[] {
  const { setting } = cluster.roles;
  countWork("forged message");
  const [tip, ...ancestors] = rivalBranch(cluster, message, stances);
  if (tip === undefined || ancestors.length === 0) return [];
  const proposal = setting.envelope(from, tip, view);
  if (!cluster.isAccepted(proposal)) return [];
  const kinds = [...setting.table].filter(([kind]) => !setting.tallies.some(({ of }) => of === kind) || kind === tip.kind);
  const carriers = ancestors.flatMap((block) =>
    kinds.map(([kind, type]) => setting.envelope(from, { ...(filled(type, block, ancestors) as Fields), kind }, view)),
  );
  return [...carriers.filter((carrier) => cluster.isAccepted(carrier)), proposal];
}

/** A false version of the block, and of each ancestor down to the decided one. Empty if one of them is unknown. */
function rivalBranch(cluster: Cluster, block: Message, stances: Stances): readonly Message[] {
  const { roles, overheard } = cluster;
  const { setting } = roles;
  const fields = Object.keys(block);
  const links = fields.filter((field) => stances.of(block[field]) === "for" && !isHashOf(setting, block[field], block));
  for (const link of links) {
    const parent = overheard.ofKind(block.kind).find(({ message }) => isHashOf(setting, block[link], message))?.message;
    if (parent === undefined) continue;
    const branch = rivalBranch(cluster, parent, stances);
    if (branch[0] === undefined) return [];
    return [refitted(roles, block, { [link]: hashAfter(setting, block[link], parent, branch[0]) }), ...branch];
  }
  const payload = links.find((field) => block[field] instanceof Batch);
  const rival = setting.batches.find((batch) => stances.of(batch) === "against");
  return payload === undefined || rival === undefined ? [] : [refitted(roles, block, { [payload]: rival })];
}

/** A value of this type from the fields of the block. A list has the whole branch. What the block lacks is null. */
function filled(declared: FieldType, block: Message, branch: readonly Message[]): unknown {
  const type = withoutNull(declared);
  if (type.is === "list") return branch.map((each) => filled(type.of, each, branch));
  if (type.is !== "record") return null;
  const partFor = (field: string) => (field in block ? block[field] : filled(type.fields.get(field) as FieldType, block, branch));
  return objectOf([...type.fields.keys()], partFor);
}
