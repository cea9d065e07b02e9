import type { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import type { Strategy } from "../../driver/strategy.ts";
import type { DagCluster } from "./cluster.ts";
import type { DagNode, Sent } from "./node.ts";

/** How the network treats one node in one round. */
export interface Treatment {
  readonly node: DagNode;
  /** It hears these senders only if it can't move on without them. */
  readonly late: number[];
  /** Whether it gets no more blocks once it has moved on. */
  readonly stopsListening: boolean;
  /** Whether all messages arrive before any missing parent is fetched. */
  readonly isAtOnce: boolean;
  holds(sent: Sent): boolean;
  /** Lets it fetch the earlier blocks of late senders. Returns false if it already could. */
  allowFetching(): boolean;
  /** Puts messages into the order of their arrival. */
  sorted(due: readonly Sent[]): readonly Sent[];
}

/** Who is kept from whom in one round. */
export interface Obstacles {
  /** The replicas that have committed more than others, if nobody is to hear them. */
  readonly isolated: readonly number[];
  /** A replica that hears all others, while nobody gets its block. It might commit alone. */
  readonly loner: number | null;
  /** One side of a partition, or empty. */
  readonly group: readonly number[];
  readonly victim: number;
  /** The replicas for which the victim's block is late. */
  readonly deprived: readonly number[];
  /** The kind of message that is late, or null for all. Usually, it is the one that completes a block. */
  readonly lateKind: string | null;
  readonly sleeper: number | null;
  /** True if the victim's lateness is all that goes wrong. */
  readonly isOutcast: boolean;
}

/** Nobody hears these replicas, and nothing else goes wrong. */
export function isolating(isolated: readonly number[]): Obstacles {
  const [victim = 0] = isolated;
  return { isolated, loner: null, group: [], victim, deprived: [], lateKind: null, sleeper: null, isOutcast: true };
}

/**
 * One replica's blocks are late for all others, all but one, or only one. That leaves leader after leader with one vote
 * more or less than a threshold, which any further disorder would spoil.
 */
export function outcastIn(
  { correct, loneCommitters: isolated, setting, round, outcast }: DagCluster,
  strategy: Strategy,
): Obstacles {
  const random = strategy.choice("outcast");
  const tuning = strategy.tuning.dag;
  const ids = range(setting.plan.replicas);
  const leader = random.chance(tuning.outcast.isLeader) ? correct[0]?.leaderOf(round) : null;
  const victim = isolated[0] ?? leader ?? (random.chance(tuning.outcast.stays) ? outcast : null) ?? random.pick(ids);
  const others = without(ids, victim);
  const count =
    victim !== leader && random.chance(tuning.outcast.forAll)
      ? others.length
      : random.pick([1, others.length - 1, others.length]);
  const deprived = isolated.length > 0 ? [] : random.sample(others, count);
  const lateKind = random.chance(tuning.network.allKindsLate) ? null : (setting.linked.at(-1) ?? null);
  return { ...isolating(isolated), victim, deprived, lateKind };
}

/** All kinds of disorder at once. */
export function mixtureIn({ correct, ahead, setting, round, gst }: DagCluster, strategy: Strategy): Obstacles {
  const ids = range(setting.plan.replicas);
  const tuning = strategy.tuning.dag;
  const maybe = <T>(name: "loner" | "partition" | "sleeper", draw: (random: Random) => T) => {
    const random = strategy.choice(name);
    return random.chance(tuning.network[name]) ? draw(random) : null;
  };
  const isolated = strategy.choice("isolation").chance(tuning.network.isolation) ? ahead : [];
  // These obstacles aim at a fork. After GST, they would end before they have any effect.
  const isTimely = gst !== null;
  const loner = isolated.length > 0 || isTimely ? null : maybe("loner", (random) => random.pick(correct).id);
  // The others need all remaining replicas for a quorum.
  const isEnough = isolated.length > 0 || loner !== null;
  const delay = strategy.choice("delay");
  const group = (isEnough || isTimely ? null : maybe("partition", (random) => random.sample(correct, correct.length >> 1))) ?? [];
  return {
    isolated,
    loner,
    group: group.map(({ id }) => id),
    victim: (delay.chance(tuning.network.leaderIsLate) ? correct[0]?.leaderOf(round) : null) ?? delay.pick(ids),
    deprived: delay.sample(ids, delay.below(ids.length + 1)),
    lateKind: strategy.choice("late kinds").chance(tuning.network.allKindsLate) ? null : (setting.linked.at(-1) ?? null),
    sleeper: isEnough || group.length > 0 ? null : maybe("sleeper", (random) => random.pick(correct).id),
    isOutcast: false,
  };
}

/** Leaves out a replica that sleeps. Liars come last, so that they have the widest choice of links. */
export function treatmentsOf(cluster: DagCluster, obstacles: Obstacles, strategy: Strategy): readonly Treatment[] {
  const awake = cluster.correct.filter(({ id }) => id !== obstacles.sleeper);
  const liars = cluster.nodes.filter(({ id }) => cluster.lies(id));
  return [...awake, ...liars].map((node) => treatmentOf(node, cluster, obstacles, strategy));
}

function treatmentOf(
  node: DagNode,
  { liars, round, nodes, setting }: DagCluster,
  obstacles: Obstacles,
  strategy: Strategy,
): Treatment {
  const { isolated, loner, group, victim, deprived, lateKind, sleeper, isOutcast } = obstacles;
  const { id, replicas } = node;
  const tuning = strategy.tuning.dag;
  const random = strategy.choice(`network of ${id}`);
  const order = random.sample(range(replicas), replicas);
  const lies = liars.includes(id);
  const isLatestFirst = random.chance(tuning.network.latestFirst) && node.state.round < round && !isOutcast;
  // In a partition, each side has one twin.
  const isInGroup = lies ? nodes.indexOf(node) >= replicas : group.includes(id);
  const strangers = order.filter((other) => !liars.includes(other) && group.includes(other) !== isInGroup);
  const delayed = group.length > 0 ? strangers : [victim].filter(() => (isOutcast || !lies) && deprived.includes(id));
  const late =
    id === loner || (isLatestFirst && isolated.length + group.length === 0)
      ? []
      : [...delayed, ...isolated, ...(loner === null ? [] : [loner])];
  const areLiarsNeeded = isOutcast || isLatestFirst || sleeper !== null || loner !== null || isolated.length + group.length > 0;
  const muted = liars.filter(() => random.chance(tuning.liars.mute) && !areLiarsNeeded);
  const hidesOld = random.chance(tuning.liars.hidesOldBlocks);
  // Of a liar's two blocks, the first to arrive counts.
  const prefersTwin = group.length > 0 ? isInGroup : random.pick([true, false]);
  // Most blocks link to the leader's. If that comes last, they all become complete together.
  const rank = (sent: Sent) => (isLatestFirst && node.leaderOf(sent.round) === sent.from ? replicas : order.indexOf(sent.from));
  let mayFetch = false;
  return {
    node,
    late,
    stopsListening: random.chance(tuning.network.stopsListening) && !lies && id !== loner && !isOutcast,
    isAtOnce: lies || isLatestFirst,
    holds({ from, block, message }) {
      if (late.includes(from) && ((lateKind ?? message.kind) === message.kind || isolated.includes(from))) return true;
      // It would have to fetch what is kept from it.
      if (!mayFetch && block?.links.some((link) => late.includes(link.from) && link.round < round && node.dag.lacks(link)))
        return true;
      if (lies || block === null || message.kind !== setting.linked.at(-1) || !liars.includes(from)) return false;
      return muted.includes(from) || (hidesOld && block.round < node.state.round && block.round < round);
    },
    allowFetching() {
      const isNew = !mayFetch;
      mayFetch = true;
      return isNew;
    },
    sorted: (due) =>
      (prefersTwin ? due.toReversed() : due).toSorted(
        (a, b) => (isLatestFirst ? b.round - a.round : a.round - b.round) || rank(a) - rank(b),
      ),
  };
}
