import { dirFlag } from "@bft/basics/errors";
import { firstWith, groupBy, type Said } from "@bft/core";
import type { ReplayProgress } from "@bft/replica";
import { exact, idsOf, printable, replicasNamed, replicasThat } from "../base/text.js";
import { heldBy, votersNeeded } from "../folder/stakes.js";
import { connectedTo } from "./links.js";
import { absenceOf, type ClusterModel, isHonest, lastExecutedBy, type Observation } from "./model.js";

export const both = (words: string): Said => ({ one: words, many: words });
export const being = (words: string): Said => ({ one: `is ${words}`, many: `are ${words}` });

/** A replica that only abstains is not absent, because it still executes requests. */
export function whyAbsent(replica: Observation): Said | null {
  const absence = absenceOf(replica);
  if (absence === null || absence === "abstaining") return null;
  if (absence === "busy") return { one: "is busy and does not answer", many: "are busy and do not answer" };
  if (absence !== "lying") return being(absence);
  const how = printable(replica.status?.behaviour ?? "");
  return { one: `lies (${how})`, many: `lie (${how})` };
}

export function whyNotVoting(replica: Observation): Said | null {
  return absenceOf(replica) === "abstaining" ? { one: "abstains from voting", many: "abstain from voting" } : whyAbsent(replica);
}

/** Returns one text per reason, such as `replicas 1 and 2 are down`. */
export function absences(
  replicas: readonly Observation[],
  whyOf: (replica: Observation) => Said | null,
  name: (ids: readonly number[]) => string = replicasNamed,
): string[] {
  const absent = replicas.flatMap((replica) => {
    const why = whyOf(replica);
    return why === null ? [] : { id: replica.id, ...why };
  });
  const groups = [...groupBy(absent, ({ one }) => one).values()];
  return groups.map((group) => `${name(idsOf(group))} ${group.length === 1 ? group[0].one : group[0].many}`);
}

export function absenceDetail({ id, process, replay, whyDown, whyUnknown }: Observation, replicas: readonly Observation[]) {
  if (replay !== null) return replayText(id, replay);
  if (whyDown !== null) return `replica ${id} is down: ${whyDown}`;
  if (process !== "elsewhere") return null;
  const text = `replica ${id} is out of reach: ${whyUnknown}`;
  const connected = connectedTo(id, replicas);
  if (connected.length > 0) return `${text}; ${replicasThat(connected, "has", "have")} a connection to it`;
  const asked = replicas.filter(isHonest);
  return asked.length === 0 ? text : `${text}; ${replicasThat(asked, "has", "have")} no connection to it either`;
}

export function replayText(id: number, { replayed, records }: ReplayProgress): string {
  return `replica ${id} is replaying its log: ${exact(replayed)} of ${exact(records)} records`;
}

/** Returns the command that helps most if voters with the stake `needed` are missing. */
export function remedyFor({ replicas, facts }: ClusterModel, needed: number) {
  const remedy = (purpose: string, command: string) => ({
    purpose,
    command: `bft ${command}${dirFlag(facts.dir)}`,
    isRescue: false,
  });
  // On several hosts, a replica shows as down only on its own host, where `bft up` and `bft restart` don't work.
  const start = (command: string) => (facts.isSpread ? "run" : command);
  const down = replicas.filter(({ process }) => process === "down");
  if (down.length === replicas.length) return remedy("start the cluster with", start("up"));
  const sound = firstWith(facts, idsOf(down.filter(({ whyDown }) => whyDown === null)), needed);
  if (sound.length > 0)
    return remedy(`bring ${sound.length === 1 ? "one" : sound.length} back with`, start(`restart ${sound.join()}`));
  const paused = replicas.find(({ process }) => process === "paused");
  if (paused) return remedy("resume one with", `resume ${paused.id}`);
  // If fewer than a quorum still have their disks, the others can never rejoin. The user can only save the data.
  const withDisks = replicas.filter(({ status }) => !status?.machine.abstaining);
  const [furthest] = replicas.filter(isHonest).toSorted((a, b) => lastExecutedBy(b) - lastExecutedBy(a));
  if (heldBy(facts, withDisks) < votersNeeded(facts) && furthest !== undefined)
    return { ...remedy("disks are lost; save the data", `backup rescued --from ${furthest.id}`), isRescue: true };
  const [broken] = down;
  return broken ? remedy(`to see why replica ${broken.id} is down`, start(`restart ${broken.id}`)) : null;
}
