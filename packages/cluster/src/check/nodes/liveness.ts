import { counted, idsOf, replicasNamed, replicasThat, timeSpan } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { distinct, type QuorumSystem } from "@bft/core";
import { mainGroup, missingStake, type NodesReading, type NodeView } from "@bft/nodes";
import { missingText, nodeFaults } from "../../model/nodes.ts";
import { type CheckLine, line, orUnknown, violated } from "../report.ts";

/** A request gets one block for each replica, and this many more, which might have been under way when it came. */
const SPARE_BLOCKS = 2;
const SLOW = "might only be slow; allow more time with --within";

/** True if no fault explains an unknown verdict, so that more time decides it. */
export function mightBeSlow({ why }: CheckLine): boolean {
  return why?.endsWith(SLOW) === true;
}

/** Whether nodes get new blocks, and requests get into them. */
export function liveness(reading: NodesReading, honest: readonly NodeView[], system: QuorumSystem): CheckLine {
  const { view, progress, probe } = reading;
  if (progress === null)
    return orUnknown(line("liveness", "nothing"), "the node's file needs submit() and sample() to cause a block");
  const { before, goal, withinMs } = progress;
  const together = mainGroup(view, system);
  const due = honest.filter(({ replica, hasHalted }) => together.includes(replica) || hasHalted);
  const late = due.filter(({ height }) => (height ?? 0) < goal);
  const blocks = due.length > 0 && late.length === 0 ? `new blocks up to height ${goal}` : `whether height ${goal} is reached`;
  const checked = line("liveness", `${probe?.isServed ? "a request, and " : ""}${blocks}`);
  const idles = view.quietMs === null;
  if (due.length === 0) return orUnknown(checked, "no honest replica is running with the others");
  if (late.length === 0) return idles ? checked : inclusion(checked, reading, due, system);
  const within = late.every(({ hasHalted }) => hasHalted) ? "" : ` within ${timeSpan(withinMs)}`;
  const what = `${replicasThat(late, "has", "have")} not reached height ${goal}${within}`;
  const excused = (why: string) => orUnknown(checked, `${what}, but ${why}`);
  // More time would not help nodes that have failed.
  const wasOverloaded = reading.wasOverloaded === true && !late.every(({ hasHalted }) => hasHalted);
  const excuse = excuseIn({ ...reading, wasOverloaded }, system);
  if (excuse !== null) return excused(excuse);
  if (late.every(({ replica, hasHalted }) => !hasHalted && reading.stranded?.includes(replica)))
    return excused("the others have pruned the next block; try bft restart with --wipe --state-sync");
  if (idles && probe?.refusal) return excused(`the check's requests were refused: ${probe.refusal}`);
  const isOnItsWay = ({ replica, height, process, hasHalted }: NodeView) =>
    !hasHalted && (process === "starting" || (height ?? 0) > (before[replica] ?? 0));
  return late.every(isOnItsWay) ? excused(SLOW) : violated(checked, what, { replicas: idsOf(late) });
}

/** Judges a chain whose blocks keep coming. An application may refuse a request, but must not let all of them wait. */
function inclusion(checked: CheckLine, reading: NodesReading, due: readonly NodeView[], system: QuorumSystem): CheckLine {
  const { probe, overdue, requests } = reading;
  if (probe?.isServed) return checked;
  if (!probe || probe.refusal !== null) {
    const next = "and no later request was acknowledged; submit one that the application accepts";
    return orUnknown(checked, overdue ? `blocks come, but "${overdue.operation}" is in none of them, ${next}` : null);
  }
  const what = `the check's requests were not refused, and are still waiting after ${counted(probe.blocks, "block")}`;
  const excused = (why: string) => orUnknown(checked, `${what}, but ${why}`);
  const excuse = excuseIn(reading, system);
  if (excuse !== null) return excused(excuse);
  if (probe.blocks < system.replicas + SPARE_BLOCKS) return excused(`the chain ${SLOW}`);
  if (probe.hasOperations || (requests.length > 0 && !overdue))
    return excused(
      `others have got in; let the application refuse what it leaves out, or change sample() (${manualPage("node-files")})`,
    );
  return violated(checked, `no request gets into a block: ${what}`, { replicas: idsOf(due) });
}

/** The faults that allow a correct system to stand still, or null if there are none. */
function excuseIn(
  { view, haveFaultsChanged, wasOverloaded, stranded = [], denied = [] }: NodesReading,
  system: QuorumSystem,
): string | null {
  const together = mainGroup(view, system);
  // A failure is the system's own fault, so it excuses nothing.
  const faults = new Map([...nodeFaults(view, system)].filter(([, fault]) => fault !== "failed"));
  const areTooMany = (ids: Iterable<number>) => missingStake(system, system.replicas, ids) > system.faults;
  const bound = system.stakes ? ` (the stakes are ${system.stakes}, so f = ${system.faults})` : "";
  if (areTooMany(faults.keys())) return `there are more than f faults: ${missingText(view, system, faults)}${bound}`;
  const accused = distinct([...view.liars, ...idsOf(view.evidence.filter(({ hadForgotten }) => hadForgotten))]);
  if (areTooMany([...faults.keys(), ...accused]))
    return `${replicasNamed(accused)} might have lost the right to vote, which makes more than f faults`;
  if (areTooMany([...faults.keys(), ...stranded]))
    return `the others have pruned the next block of ${replicasNamed(stranded)}, which makes more than f faults`;
  if (haveFaultsChanged) return "the faults have changed during the check; try again";
  if (wasOverloaded) return "this host is too busy for the relays of bft; try again";
  if (denied[0] !== undefined) return `--track-writes denies ${denied[0].call} to ${replicasNamed(denied)}`;
  if (view.isArranging) return "bft byzantine holds back messages";
  const slow = view.nodes.filter(({ replica, slowDiskMs }) => slowDiskMs !== undefined && together.includes(replica));
  if (slow.length > 0) return replicasThat(slow, "has a slow disk", "have slow disks");
  return view.links.some(({ from, to }) => together.includes(from) && together.includes(to)) ? "links have faults" : null;
}
