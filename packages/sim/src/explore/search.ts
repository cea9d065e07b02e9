import { getOrCreate, type Happening } from "@bft/core";
import { Checks } from "../checkers/checks.js";
import { factsOf } from "../plan/facts.js";
import type { Plan } from "../plan/plan.js";
import { simulate } from "../run/simulate.js";
import { Graph, holds, type Role } from "./graph.js";
import type { Replicas, State, Step } from "./replicas.js";
import { scripted, type Taken } from "./script.js";

export interface Counts {
  states: number;
  /** The number of steps of the longest runs. */
  depth: number;
  /** Runs that looked wrong, but that the ordinary simulator could not repeat. */
  unconfirmed: number;
}

/** The disks of the correct replicas, and what they have said, as bits. */
export interface Cluster {
  readonly states: readonly State[];
  readonly said: bigint;
  readonly from: { readonly cluster: Cluster; readonly step: Step } | null;
}

/** Each sampled state is this many times as far from the beginning as the previous one. */
const SAMPLED_EVERY = 1.5;
/** The search ignores who signed a certificate, so checkers can raise false alarms. After this many, a finding is ignored. */
const REFUTATIONS_MAX = 5;

/** Combines the steps of single replicas into runs of the cluster, shortest first. Returns a run that breaks a rule, or null. */
export function* search<C extends Counts>(plan: Plan, replicas: Replicas, counts: C): Generator<C, Plan | null> {
  const graph = new Graph(replicas, plan.heal.core);
  const judge = judgeOf(plan, replicas, graph);
  let [count, nextSample] = [0, 1];
  let found: Plan | null = null;
  for (const { cluster, depth, isNew } of clustersOf(graph)) {
    counts.depth = Math.max(counts.depth, depth);
    if (isNew) counts.states += 1;
    if (isNew && ++count % 64 === 0) yield counts;
    if (isNew && disagree(cluster.states)) {
      const worst = judge.confirmed(cluster);
      if (worst !== null) return worst;
      counts.unconfirmed += 1;
    }
    found ??= judge.checked(cluster, counts);
    if (found === null && count >= nextSample) {
      nextSample = count * SAMPLED_EVERY;
      found = judge.continued(cluster);
    }
    // With too many liars, rules about votes break early. A run in which replicas execute different things shows more.
    if (found !== null && plan.liars.length <= plan.faults) break;
  }
  return found;
}

/** The ordinary simulator has the last word, because the search ignores who signed a certificate. */
function judgeOf(plan: Plan, replicas: Replicas, graph: Graph) {
  const checkedSteps = new Set<Step | undefined>();
  const refutations = new Map<string, number>();
  return { confirmed, continued, checked };

  /** The run to this state, if it breaks a rule in the simulator. A run without restarts is preferred. */
  function confirmed(cluster: Cluster): Plan | null {
    return failing(cluster, false) ?? failing(cluster, true);
  }

  /** The run to this state, if the cluster then leaves clients unanswered, even without further faults. */
  function continued(cluster: Cluster): Plan | null {
    return failing(cluster, true) && confirmed(cluster);
  }

  /** All checkers see one run to each step of a replica. */
  function checked(cluster: Cluster, counts: Counts): Plan | null {
    if (checkedSteps.has(cluster.from?.step)) return null;
    checkedSteps.add(cluster.from?.step);
    const run = runTo(graph, cluster);
    const checks = new Checks(factsOf(plan));
    for (const event of eventsIn(run)) {
      // The same finding can have other numbers and digests.
      const finding = checks.observe({ at: 0, ...event })?.what.replaceAll(/\w*\d\w*/g, "");
      if (finding === undefined || refutations.get(finding) === REFUTATIONS_MAX) continue;
      const found = confirmed(cluster);
      if (found === null && scripted(plan, replicas, run, true) === null) counts.unconfirmed += 1;
      else refutations.set(finding, (refutations.get(finding) ?? 0) + 1);
      return found;
    }
    return null;
  }

  function* eventsIn(run: readonly Taken[]): Iterable<Happening> {
    for (const { signed } of replicas.requests) yield { ...signed.message, kind: "invoked" } as never;
    for (const { step, causes } of run) {
      for (const cause of causes) yield* replicas.lieIn(plan, step.before.replica, cause);
      yield* step.events;
    }
  }

  function failing(cluster: Cluster, hasRestarts: boolean): Plan | null {
    const script = scripted(plan, replicas, runTo(graph, cluster), hasRestarts);
    return script === null || simulate(script).violation === null ? null : script;
  }
}

/**
 * Yields the result of each possible step, breadth first. A result is not new if an earlier one allows all the same steps:
 * the replicas had the same roles, and each message that was missing then is still missing.
 */
export function* clustersOf(graph: Graph): Generator<{ cluster: Cluster; depth: number; isNew: boolean }> {
  const { unborn } = graph;
  const missingIn = new Map<string, bigint[]>();
  const add = ({ states, said }: Cluster): boolean => {
    const roles = states.map((state) => graph.roles.get(state) as Role);
    const known = getOrCreate(missingIn, roles.map(({ id }) => id).join(), () => []);
    if (known.some((missing) => (missing & said) === 0n)) return false;
    known.push(roles.reduce((sum, role) => sum | graph.missing(role, said), 0n));
    return true;
  };
  let clusters: readonly Cluster[] = [{ states: unborn, said: 0n, from: null }];
  for (let depth = 1 - unborn.length; clusters.length > 0; depth++) {
    const next: Cluster[] = [];
    for (const before of clusters)
      for (const [place, state] of before.states.entries()) {
        // First, the replicas start in turn.
        if (depth <= 0 && place !== depth + unborn.length - 1) continue;
        for (const { step, needs, says } of graph.moves.get(state) ?? []) {
          if (!holds(needs, before.said)) continue;
          const from = { cluster: before, step };
          const cluster = { states: before.states.with(place, step.after), said: before.said | says, from };
          const isNew = add(cluster);
          if (isNew) next.push(cluster);
          if (depth >= 0) yield { cluster, depth, isNew };
        }
      }
    clusters = next;
  }
}

export function runTo(graph: Graph, { from }: Cluster): readonly Taken[] {
  if (from === null) return [];
  return [...runTo(graph, from.cluster), { step: from.step, causes: graph.causesOf(from.step, from.cluster.said) }];
}

/** Two replicas have executed different batches, or one has stopped because of a bug. */
function disagree(states: readonly State[]): boolean {
  const isPrefix = (a: State, b: State) => b.executed.startsWith(a.executed);
  return states.some((a) => a.broke !== null || states.some((b) => !isPrefix(a, b) && !isPrefix(b, a)));
}
