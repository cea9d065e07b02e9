import { distinct, getOrCreate } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import type { Traits } from "../../driver/rarities.ts";
import { ballotOf, type Count, countOf } from "./ballots.ts";
import { leaderIn, type Snapshot } from "./cluster.ts";
import { Certificate, type Fields } from "./envelopes.ts";
import type { NodeState } from "./node-state.ts";

/** Replicas that are further behind count as this far behind. */
const LAG_MAX = 2;
/** Of a remembered value, only so many levels count. */
const LEVELS_MAX = 2;
/** A shorter string names a step, and no batch or block. */
const DIGEST_LENGTH_MIN = 32;
const [NUMBER, BATCH, LIST, RECORD] = [1, 2, 3, 4];

/** Adds a number to a hash. */
const mix = (hash: number, value: number) =>
  (Math.imul(Math.imul(hash ^ (hash >>> 15), 31) + value, 0x2c1b3c6d) + 0x297a2d39) | 0;
const ascending = (a: number, b: number) => a - b;
const hashOfAll = (hashes: readonly number[], first = 0) => hashes.reduce(mix, first);

function hashOfText(text: string): number {
  let hash = text.length;
  for (let i = 0; i < text.length; i++) hash = mix(hash, text.charCodeAt(i));
  return hash;
}

/**
 * Describes a state in six families of features, from which the search tells whether the state is rare:
 *
 * 1. which batches have had enough votes, and in what order;
 * 2. where the replicas stand: how far each is behind, what it has said last, and whether it runs a timer;
 * 3. what a replica remembers in one field;
 * 4. into which groups one field divides the replicas;
 * 5. which two replicas exist side by side, each with all that it remembers;
 * 6. how far two replicas are apart, and which kind of message each has sent last.
 *
 * No feature names a replica, a batch or a view, because a bug rarely depends on those. A batch is known by how lately
 * it has had votes, and a number by whether it is before or after the replica's view. Two states can therefore have the
 * same features although only one of them fails. That costs tries, but never gives a wrong verdict.
 */
export function featuresOf({ roles: { setting, correct }, nodes }: Snapshot, count: Count, votes: string): Traits["features"] {
  const states = correct.map((id) => nodes[id] as NodeState);
  const batches = distinct([...count.begun, ...count.full].reverse().map(({ batch }) => batch));
  const mostExecuted = Math.max(...states.map(({ executed }) => executed.length));
  const latestView = Math.max(...states.filter(({ executed }) => executed.length === mostExecuted).map(({ view }) => view));

  function abstracted(value: unknown, field: string, state: NodeState, level: number): number {
    if (typeof value === "number") {
      const current = field === setting.seqField ? state.executed.length + 1 : state.view;
      return mix(NUMBER, value < 0 ? -LAG_MAX : Math.sign(value - current));
    }
    if (typeof value === "string")
      return value.length < DIGEST_LENGTH_MIN ? hashOfText(value) : mix(BATCH, batches.indexOf(value));
    if (typeof value !== "object" || value === null) return Number(value === true);
    if (value instanceof Batch) return abstracted(value.digest, field, state, level);
    if (Array.isArray(value)) return mix(LIST, abstracted(value.at(-1), field, state, level));
    let hash = RECORD;
    if (level < LEVELS_MAX)
      for (const part in value)
        if (part !== "votes" || !(value instanceof Certificate))
          hash = mix(hash, abstracted((value as Fields)[part], part, state, level + 1));
    return hash;
  }

  const lastWords = states.map(({ told }) => told.findLast(({ envelope }) => !setting.isRelay(envelope.message.kind))?.envelope);
  const phases = states.map(({ view, executed, timers }, place) => {
    const heightsBehind = Math.min(LAG_MAX, mostExecuted - executed.length);
    const viewsBehind = heightsBehind > 0 ? 0 : Math.min(LAG_MAX, latestView - view);
    const hasTimer = timers.some(({ fired }) => !fired);
    return hashOfAll([heightsBehind, viewsBehind, Number(hasTimer), hashOfText(lastWords[place]?.message.kind ?? "")]);
  });
  const positions = lastWords.map((last, place) => {
    const batch = last && ballotOf(setting, last)?.batch;
    return mix(phases[place] as number, batches.indexOf(batch ?? ""));
  });
  const columns = new Map<string, number[]>();
  const wholes = states.map((state, place) => {
    let whole = positions[place] as number;
    for (const fields of state.memory.values())
      for (const field in fields) {
        const value = abstracted(fields[field], field, state, 1);
        getOrCreate(columns, field, () => []).push(value);
        whole = mix(whole, value);
      }
    return whole;
  });

  const latestQuorum = hashOfText(count.full.at(-1)?.kind ?? "");
  const values: number[] = [];
  const divisions: number[] = [];
  for (const [field, column] of columns) {
    const name = hashOfText(field);
    const different = distinct(column);
    for (const value of different) values.push(mix(mix(name, latestQuorum), value));
    const sizes = different.map((value) => column.filter((each) => each === value).length);
    divisions.push(hashOfAll(sizes.sort(ascending), mix(name, Number(different.includes(0)))));
  }
  return [[hashOfText(votes)], [hashOfAll(positions.sort(ascending))], values, divisions, pairsOf(wholes), pairsOf(phases)];
}

/** The same number for states with the same features, if their faulty replicas are equally far from the leader. */
export function cellOf(state: Snapshot, features = featuresOf(state, countOf(state), "")): number {
  const { liars, setting } = state.roles;
  const { replicas } = setting.plan;
  const distances = [...liars, ...(state.synchrony?.down ?? [])].map((id) => (id - leaderIn(state) + replicas) % replicas);
  return features.reduce((hash, family) => hashOfAll(family, hash), hashOfAll(distances));
}

function pairsOf(hashes: readonly number[]): readonly number[] {
  const sorted = hashes.toSorted(ascending);
  const pairs = new Set<number>();
  for (const [place, one] of sorted.entries()) for (const other of sorted.slice(place + 1)) pairs.add(mix(one, other));
  return [...pairs];
}
