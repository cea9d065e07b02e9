import { dirFlag } from "@bft/basics/errors";
import { exact, idsOf, printable, replicasNamed, replicasThat } from "@bft/basics/format";
import { firstWith, groupBy, type Said, truthy, without } from "@bft/core";
import type { ReplayProgress } from "@bft/replica";
import { heldBy, votersNeeded } from "../folder/stakes.ts";
import { connectedTo } from "./links.ts";
import { absenceOf, type ClusterFacts, type ClusterModel, isHonest, lastExecutedBy, type Observation } from "./model.ts";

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

/** With a comma, "cut off from replica 0, 2 is down" would read as if both replicas were down. */
export function clausesText(clauses: readonly string[]): string {
  return clauses.join(clauses.slice(0, -1).some((clause) => /\d$/.test(clause)) ? "; " : ", ");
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

/** What a user can do about a missing quorum. */
export type Remedy = Readonly<
  | { kind: "start" }
  | { kind: "bring-back"; restart: readonly number[]; resume: readonly number[] }
  /** If fewer than a quorum still have their disks, the others can never rejoin. The user can only save the data. */
  | { kind: "rescue"; replica: number }
  /** The replica has stopped by itself, and a restart shows why. */
  | { kind: "examine"; replica: number }
>;

/** Returns what helps most if voters with the stake `needed` are missing. */
export function remedyFor({ replicas, facts }: ClusterModel, needed: number): Remedy | null {
  const down = replicas.filter(({ process }) => process === "down");
  if (down.length === replicas.length) return { kind: "start" };
  const sound = idsOf(down.filter(({ whyDown }) => whyDown === null));
  const paused = idsOf(replicas.filter(({ process }) => process === "paused"));
  const chosen = firstWith(facts, [...sound, ...paused], needed);
  if (chosen.length > 0) return { kind: "bring-back", restart: without(chosen, ...paused), resume: without(chosen, ...sound) };
  const withDisks = replicas.filter(({ status }) => !status?.machine.abstaining);
  const [furthest] = replicas.filter(isHonest).toSorted((a, b) => lastExecutedBy(b) - lastExecutedBy(a));
  if (heldBy(facts, withDisks) < votersNeeded(facts) && furthest !== undefined) return { kind: "rescue", replica: furthest.id };
  const [broken] = down;
  return broken ? { kind: "examine", replica: broken.id } : null;
}

export function remedyCommand(remedy: Remedy, { dir, isSpread }: ClusterFacts): string {
  const command = (words: string) => `bft ${words}${dirFlag(dir)}`;
  // On several hosts, a replica shows as down only on its own host, where `bft up` and `bft restart` don't work.
  const start = (words: string) => command(isSpread ? "run" : words);
  switch (remedy.kind) {
    case "start":
      return start("up");
    case "bring-back": {
      const { restart, resume } = remedy;
      return truthy([restart.length > 0 && start(`restart ${restart}`), resume.length > 0 && command(`resume ${resume}`)]).join(
        ", then ",
      );
    }
    case "rescue":
      return command(`backup rescued --from ${remedy.replica}`);
    case "examine":
      return start(`restart ${remedy.replica}`);
  }
}

export function remedyText(remedy: Remedy, facts: ClusterFacts): string {
  return `${purposeOf(remedy)}: ${remedyCommand(remedy, facts)}`;
}

function purposeOf(remedy: Remedy): string {
  switch (remedy.kind) {
    case "start":
      return "start the cluster with";
    case "bring-back": {
      const count = remedy.restart.length + remedy.resume.length;
      const some = count === 1 ? "one" : count;
      return remedy.restart.length === 0 ? `resume ${some} with` : `bring ${some} back with`;
    }
    case "rescue":
      return "disks are lost; save the data";
    case "examine":
      return `to see why replica ${remedy.replica} is down`;
  }
}
