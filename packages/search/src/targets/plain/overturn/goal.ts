import type { Random } from "@bft/basics/random";
import { firstWith, stakeOf } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import type { Tuning } from "../../../tuning/table.ts";
import { countOf } from "../ballots.ts";
import { executedIn, type Snapshot } from "../cluster.ts";
import type { Ballot } from "../envelopes.ts";
import type { NodeState } from "../node-state.ts";
import type { Roles } from "../setting.ts";
import { hasShortWork } from "../short-timers.ts";
import { Stances } from "./stance.ts";

/** What `Overturn` plays against, and with whom. */
export interface Goal {
  readonly stances: Stances;
  /** The correct replicas that take part. */
  readonly present: readonly number[];
  /** The play ends as soon as rivals have had enough votes so many times. Until then, no replica knows of the last. */
  readonly quorums: number;
  /** If true, replicas get every proof, but not the batch itself. The liars offer another one under its name. */
  readonly hidesOnlyBatch: boolean;
  /** If true, replicas restart instead of finishing what a short timer stands for (../short-timers.ts). */
  readonly interrupts?: boolean;
}

/** In the snapshot, some correct replica must have executed more than another. */
export function againstDecision({ roles, nodes }: Snapshot, random: Random, { overturn: tuning, restarts }: Tuning): Goal {
  const executedBy = (id: number) => (nodes[id] as NodeState).executed;
  const [longest = [], second = []] = roles.correct.map(executedBy).sort((a, b) => b.length - a.length);
  const seq = random.pick([longest.length, Math.min(longest.length, second.length + 1)]);
  const interrupts = hasShortWork(roles.setting) && random.chance(restarts.interrupt.tries);
  // The others often include one that knows the decision, so a quorum for a rival can need the decider.
  const deciderStays = random.chance(interrupts ? tuning.deciderStaysIfInterrupting : tuning.deciderStays);
  return {
    interrupts,
    stances: new Stances(roles.setting, longest.slice(0, seq), interrupts ? "for" : "against"),
    present: deciderStays ? roles.correct : roles.correct.filter((id) => executedBy(id).length < seq),
    quorums: Number.POSITIVE_INFINITY,
    hidesOnlyBatch: roles.liars.length > 0 && random.chance(tuning.hideOnlyBatch),
  };
}

/** Against a ballot that follows these batches, with all replicas. Null if its batch is unknown. */
export function againstBallot({ setting, correct }: Roles, { message }: Ballot, executed: readonly Batch[]): Goal | null {
  const stances = setting.batches
    .map((batch) => new Stances(setting, [...executed, batch]))
    .find((side) => side.of(message) === "for");
  return stances === undefined ? null : { stances, present: correct, quorums: Number.POSITIVE_INFINITY, hidesOnlyBatch: false };
}

/**
 * Against the batch that leads the votes for the next number. Several such plays in a row swing the votes between two
 * batches, and leave quorums that only the liars know of. Most wrong rules for locks and commits need such a past.
 * Some plays are against another batch instead, and so bring about a decision with as few voters as possible.
 * Null if a replica is ahead, or if no request is left.
 */
export function againstFavourite(snapshot: Snapshot, random: Random, tuning: Tuning["overturn"], quorums: number): Goal | null {
  const { roles, nodes } = snapshot;
  const { setting, correct, liars } = roles;
  const { least, most } = executedIn(snapshot);
  if (least !== most) return null;
  const executed: readonly Batch[] = nodes[correct[0] as number]?.executed ?? [];
  const favourite = favouriteIn(snapshot, executed);
  const others = setting.batches.slice(0, -1).filter((batch) => batch !== favourite && !executed.includes(batch));
  const opposed = favourite === undefined || random.chance(tuning.swings.support) ? random.pick(others) : favourite;
  if (opposed === undefined) return null;
  const stances = new Stances(setting, [...executed, opposed]);
  const proofAt = (id: number) => stances.proofAt(nodes[id] as NodeState);
  const leastInformedFirst = random.sample(correct, correct.length).sort((a, b) => proofAt(a) - proofAt(b));
  const thresholds = setting.tallies.map(({ needed }) => needed).filter((needed) => needed > setting.plan.faults);
  const needed = random.pick([...thresholds, setting.quorum]) - stakeOf(setting.plan, liars);
  const present = random.chance(tuning.swings.leaveOut)
    ? firstWith(setting.plan, leastInformedFirst, Math.max(1, needed))
    : correct;
  return { stances, present, quorums, hidesOnlyBatch: false };
}

/** The next batch of the latest quorum, or else of the latest vote. */
function favouriteIn(snapshot: Snapshot, executed: readonly Batch[]): Batch | undefined {
  const { setting } = snapshot.roles;
  const { begun, full } = countOf(snapshot);
  const sides = setting.batches.map((batch) => new Stances(setting, [...executed, batch]));
  for (const { message } of [...begun, ...full].reverse()) {
    const side = sides.find((stances) => stances.of(message) === "for");
    if (side !== undefined) return side.batch;
  }
  return undefined;
}
