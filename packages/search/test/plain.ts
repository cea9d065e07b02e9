import { getOrCreate } from "@bft/core";
import type { Plan } from "@bft/sim";
import { type Graph, holds } from "../src/complete/graph.ts";
import type { Message, Said } from "../src/complete/messages.ts";
import type { Replicas, State } from "../src/complete/replicas.ts";
import { contentsOf } from "../src/replicas/contents.ts";
import { type Cause, firingOf, RESTART, run, START, saidIn } from "../src/replicas/processes.ts";

/** What others can see of a replica. */
interface Visible {
  readonly executed: string;
  readonly said: readonly Said[];
}

interface Process extends Visible {
  readonly id: number;
  readonly replica: number;
  readonly causes: readonly Cause[];
  readonly timers: readonly string[];
  readonly view: number;
  readonly next: Map<Cause, Process>;
}

/** What a replica has executed, and what it has sent to all. */
function visibleOf({ executed, said }: Visible): string {
  const shown = said.filter(({ receivers }) => receivers < 0).map(({ message }) => message.id);
  return `executed ${executed}, said ${[...new Set(shown)].sort()}`;
}

/** Visits everything that `next` leads to, once for each key. */
function reachable<T>(first: T, keyOf: (each: T) => string, next: (each: T) => readonly T[]): readonly T[] {
  const all = new Map([[keyOf(first), first]]);
  for (const each of all.values()) for (const later of next(each)) getOrCreate(all, keyOf(later), () => later);
  return [...all.values()];
}

/**
 * A search of the first view without any reduction: each message and each timer is a step, a replica restarts only if that is the next step, and
 * everything that it keeps in memory distinguishes its states. Liars say everything that `replicas` knows.
 */
export function searchPlainly({ heal: { core } }: Plan, replicas: Replicas) {
  const contentOf = contentsOf(replicas.protocol, false);
  const known = new Map<string, Process>();
  const firings = new Map<string, Cause>();
  const after = (replica: number, causes: readonly Cause[]): Process => {
    let [live, executed] = [replicas.start(replica), ""];
    const said: Said[] = [];
    for (const cause of causes) {
      if (cause === RESTART) live = replicas.start(replica, live.records);
      for (const effect of run(live, cause)) {
        if (effect.kind === "executed") executed += `${effect.digest} `;
        const words = saidIn(replica, effect);
        if (words !== null && replicas.topicOf(words.signed).topic.startsWith("0 1")) said.push(...replicas.messages.say(words));
      }
    }
    const [timers, { view }] = [[...live.timers].sort(), live.machine.inspect()];
    const content = [replica, visibleOf({ executed, said }), contentOf(live.machine.memory?.()), timers].join(" ");
    const fields = { replica, executed, said, causes, timers, view };
    return getOrCreate(known, content, () => ({ ...fields, id: known.size, next: new Map() }));
  };
  const lies = replicas.messages.all.filter(({ signer, content }) => content.isSent && !core.includes(signer));
  const next = (cluster: readonly Process[]) =>
    cluster.flatMap(({ replica, causes, timers, next: tried }, place) => {
      const said = cluster.flatMap((other) => (other.replica === replica ? [] : other.said));
      const messages: Message[] = said.flatMap(({ message, receivers }) => ((receivers >> replica) & 1 ? message : []));
      return [...messages, ...lies, ...timers.map((timer) => getOrCreate(firings, timer, () => firingOf(timer))), RESTART]
        .map((cause) =>
          getOrCreate(tried, cause, () => after(replica, [...causes, cause, ...(cause === RESTART ? replicas.requests : [])])),
        )
        .flatMap((later) => (later.view === 0 ? [cluster.with(place, later)] : []));
    });
  const first = core.map((replica) => after(replica, [START, ...replicas.requests]));
  const clusters = reachable(first, (cluster) => cluster.map(({ id }) => id).join(), next);
  return { visible: new Set(clusters.map((cluster) => cluster.map(visibleOf).join("\n"))), states: clusters.length };
}

export function classesOf(graph: Graph, states: readonly State[]): string {
  return states.map((state) => graph.classes.get(state)?.id).join();
}

/**
 * Combines the steps of the graph in all ways, and keeps all states apart that differ in a disk or in anything that was said.
 * @param order if given, leaders get the requests only in this order
 */
export function combinePlainly(graph: Graph, order?: readonly Cause[]) {
  type Past = Visible & { readonly state: State; readonly bits: bigint };
  const next = (cluster: readonly Past[]) => {
    const said = cluster.reduce((sum, { bits }) => sum | bits, 0n);
    return cluster.flatMap((past, place) =>
      (graph.moves.get(past.state) ?? [])
        .filter(({ step, needs }) => holds(needs, said) && step.requests === (order ?? step.requests))
        .map(({ step: { after: state, said: more }, says }) =>
          cluster.with(place, { state, executed: state.executed, said: [...past.said, ...more], bits: past.bits | says }),
        ),
    );
  };
  const first = graph.initial.map((state): Past => ({ state, executed: "", said: [], bits: 0n }));
  const keyOf = (cluster: readonly Past[]) => cluster.map((past) => `${past.state.id} ${past.bits} ${visibleOf(past)}`).join();
  const clusters = reachable(first, keyOf, next).filter((cluster) =>
    cluster.every(({ state }) => !graph.initial.includes(state)),
  );
  return {
    visible: new Set(clusters.map((cluster) => cluster.map(visibleOf).join("\n"))),
    classes: new Set(
      clusters.map((cluster) =>
        classesOf(
          graph,
          cluster.map(({ state }) => state),
        ),
      ),
    ),
    states: clusters.length,
  };
}
