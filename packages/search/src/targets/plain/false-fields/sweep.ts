// The lies of a sweep (../adversaries/false-fields.ts). The counts decide only which states get a sweep (untried.ts),
// and not what happens in it, because a route must give the same run in a later search.
import type { Random } from "@bft/basics/random";
import { truthy } from "@bft/core";
import type { FieldCounts } from "../../../driver/field-counts.ts";
import type { Tuning } from "../../../tuning/table.ts";
import { Cluster, type Snapshot } from "../cluster.ts";
import type { Envelope } from "../envelopes.ts";
import type { PlainNode } from "../node.ts";
import type { FurtherLies } from "../overturn/overturn.ts";
import { Falsifier } from "./falsifier.ts";
import { grafted } from "./graft.ts";
import { declaredFields } from "./paths.ts";

/** Returns the cluster after some accepted lies, preferably those that change a replica. Null if there is none. */
export function afterSweep(from: Snapshot, random: Random, tuning: Tuning, counts: FieldCounts): Cluster | null {
  const { setting, correct } = from.roles;
  const cluster = new Cluster(from, false);
  const falsifier = new Falsifier(cluster, random, tuning, counts);
  const victims = random.sample(correct, random.pick([1, correct.length]));
  const fields = declaredFields(setting.table, setting.forgeable);
  const accepted = random.sample(fields, fields.length).flatMap((field) => {
    const lie = falsifier.lieAbout(field);
    if (lie === null) return [];
    const lies = falsifier.forger.fromAll(lie);
    return { field, lies, hasEffect: changes(lies, cluster.node(victims[0] as number)) };
  });
  if (accepted.length === 0) return null;
  accepted.sort((a, b) => Number(b.hasEffect) - Number(a.hasEffect));
  for (const { field, lies } of accepted.slice(0, random.pick(tuning.falseFields.told))) {
    if (cluster.ending !== null) break;
    counts.note("received", field);
    for (const envelope of lies) tell(cluster, envelope, victims);
  }
  return cluster;
}

function tell(cluster: Cluster, envelope: Envelope, victims: readonly number[]): void {
  const { length } = cluster.log;
  for (const to of victims) if (cluster.ending === null) cluster.attempt({ kind: "message", envelope, to, at: 0 }, () => true);
  // Later lies can build on one that a replica has answered.
  if (cluster.log.length > length) cluster.log.push({ envelope, to: null, author: envelope.from });
}

function changes(lies: readonly Envelope[], node: PlainNode): boolean {
  return node.tryOut(lies, 0)?.node.hasChangedSince(node.snapshot()) === true;
}

/** For a play against a decision: grafts, and proposals with one false field. */
export function falseProposals(random: Random, tuning: Tuning, counts: FieldCounts): FurtherLies {
  return (cluster, stances) => {
    const { setting } = cluster.roles;
    const [kind = ""] = setting.phases;
    const falsifier = new Falsifier(cluster, random, tuning, counts);
    const recent = falsifier.modelsOf(kind).slice(-tuning.falseFields.grafts);
    const grafts = recent.map((model) => grafted(cluster, model, stances)).filter(({ length }) => length > 0);
    const lies = truthy(declaredFields(setting.table, [kind]).map((field) => falsifier.lieAbout(field)));
    const rivals = lies.filter((lie) => stances.of(lie) === "against");
    return [...grafts.reverse(), ...rivals.map((lie) => falsifier.forger.fromAll(lie))];
  };
}
