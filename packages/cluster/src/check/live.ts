import { bft } from "@bft/basics/commands";
import { idsOf, replicasNamed, timeSpan } from "@bft/basics/format";
import { amountText, groupBy, moreThanFaulty, type Staked, viewName } from "@bft/core";
import { trustsLeader, wordsOf } from "@bft/core/protocols";
import { heldBy, votersNeeded } from "../folder/stakes.ts";
import { excessOf } from "../model/fault-count.ts";
import { stateConflict } from "../model/fork.ts";
import { type ClusterModel, isHonest, isLying, type Machine, machinesOf, votes } from "../model/model.ts";
import { coreOf } from "../model/quorum.ts";
import { type CheckLine, line, orUnknown, unlessEmpty, violated } from "./report.ts";

const REPAIR = `some links are faulty; heal them with: ${bft`heal`}`;

/** Liveness holds if a quorum of honest, connected replicas is in the same view, and no request is stuck. */
export function livenessOf(first: ClusterModel, now: ClusterModel, waitedMs: number): CheckLine {
  const { quorum, faults, protocol } = now.facts;
  const needed = votersNeeded(now.facts);
  const words = wordsOf(protocol);
  const looked = (some: readonly Machine[], at: string) =>
    line("liveness", `${some.length} of ${now.replicas.length} replicas ${at}`);
  const voters = machinesOf(now.replicas.filter(votes));
  const areHidden = now.replicas.some(({ process }) => process === "elsewhere");
  // With budgets, a quorum can be left although the protocol promises nothing.
  const excess = now.facts.crashes === undefined ? null : excessOf(now);
  if (excess !== null && !areHidden) return orUnknown(looked(voters, "take part"), `${excess.count}: ${excess.faults}`);
  if (heldBy(now.facts, voters) < needed)
    return orUnknown(
      looked(voters, areHidden ? "answer here" : "take part"),
      `${now.facts.stakes ? "" : "at least "}${amountText(now.facts, needed, "honest replicas")} must vote; see: ${bft`status`}`,
    );
  const core = machinesOf(coreOf(now));
  const checked = core.length === 0 ? looked(voters, "are up") : looked(core, "take part");
  const late = (what: string, replicas = core) =>
    violated(checked, `after ${timeSpan(waitedMs)}, ${what}`, { replicas: idsOf(replicas) });
  const stuck = (core.length === 0 ? voters : core).filter((machine) => isWaiting(machine, first));
  const isStuck = () => late(`requests are waiting at ${replicasNamed(stuck)}, but nothing is executed`, stuck);
  if (core.length === 0) return stuck.length > 0 ? isStuck() : orUnknown(checked, REPAIR);
  const inView = inOneView(now.facts, core);
  const current = inView[0]?.view ?? 0;
  const view = `${words.view} ${viewName(current)}`;
  // Up to f replicas can't make the others leave their view (§4.5.2).
  // So these few wait in a later view, until a request times out at the others too.
  const later = core.filter((machine) => (machine.viewChange ?? machine).view > current);
  const ahead = heldBy(now.facts, later);
  if (heldBy(now.facts, inView) + (trustsLeader(protocol) || ahead >= moreThanFaulty({ faults }) ? 0 : ahead) < quorum)
    return late(`fewer than ${now.facts.stakes ? "a quorum" : quorum} of ${replicasNamed(core)} are in the same ${words.view}`);
  if (trustsLeader(protocol)) {
    const liar = now.replicas.find((replica) => isLying(replica) && replica.status.machine.isPrimary);
    if (liar !== undefined) return orUnknown(checked, `the leader, replica ${liar.id}, lies, so nothing is guaranteed`);
    if (!inView.some(({ isPrimary }) => isPrimary)) return late(`${view} has no leader`);
  }
  if (stuck.length > 0) return isStuck();
  return { ...checked, looked: `${checked.looked}, ${inView.length} in ${view}, no request is stuck` };
}

/** No protocol promises progress while links are faulty. */
export function unlessLinksFail(checked: CheckLine, { replicas, facts }: ClusterModel): CheckLine {
  const affected = replicas.filter(votes).filter(({ status }) => status.links.some(({ fault }) => fault !== null));
  // If the replicas run on several hosts, up to f of them could lie about having link faults.
  if (checked.verdict !== "violated" || affected.length <= (facts.isSpread ? facts.faults : 0)) return checked;
  return { ...checked, verdict: "unknown", why: `${checked.why}; ${REPAIR}` };
}

/**
 * Replicas at the same checkpoint must have the same state (§4.3). If too few have never lied, former liars are
 * compared too. They can confirm the state, but a difference proves nothing against the protocol.
 */
export function stateLine({ replicas }: ClusterModel, liars: readonly number[]): CheckLine {
  const honest = replicas.filter(isHonest);
  const correct = honest.filter(({ id }) => !liars.includes(id));
  const needsFormerLiars = correct.length < 2 && stateConflict(machinesOf(honest)) === null;
  const judged = needsFormerLiars ? honest : correct;
  const checked = line("state", `the last checkpoints of ${judged.length === 0 ? "no replica" : replicasNamed(judged)}`);
  const conflict = stateConflict(machinesOf(judged));
  const latest = Math.max(0, ...machinesOf(judged).map(({ checkpoint }) => checkpoint.seq));
  if (conflict === null)
    return orUnknown(unlessEmpty(checked, latest), judged.length > 1 ? null : "fewer than two replicas can be compared");
  const why = `${replicasNamed(conflict.replicas)} have different states after sequence number ${conflict.seq}`;
  return violated(checked, why, conflict);
}

function inOneView(facts: Staked, core: readonly Machine[]): readonly Machine[] {
  const settled = core.filter(({ viewChange }) => viewChange === null);
  return [...groupBy(settled, ({ view }) => view).values()].sort((a, b) => heldBy(facts, b) - heldBy(facts, a))[0] ?? [];
}

function isWaiting({ id, queued, lastExecuted }: Machine, first: ClusterModel): boolean {
  return queued > 0 && lastExecuted <= (first.replicas[id]?.status?.machine.lastExecuted ?? lastExecuted);
}
