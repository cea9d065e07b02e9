import type { BoardMove } from "@bft/counterexamples/board";

// The shortest attack that we know for each level, in the moves of the board.

type Person = "Alice" | "Bob";
type Moves = readonly BoardMove[];

const digestOf = (person: Person) => `<digest of set seat ${person}>`;
const batchOf = (person: Person) => `<batch of set seat ${person}>`;
const about = (view: number, person: Person) => `view: ${view}, seq: 1, digest: ${digestOf(person)}`;

function lose(message: string, view: number, from: number, ...receivers: readonly number[]): Moves {
  return receivers.map((to) => ({ kind: "lose", message, view, seq: 1, from, to }));
}

/** The lies of one liar. */
function liar(from: number) {
  const tell = (view: number, wording: string, ...receivers: readonly number[]): Moves =>
    receivers.map((to) => ({ kind: "lie", view, from, to, wording }));
  const vote =
    (kind: string, more = "") =>
    (view: number, person: Person, ...to: readonly number[]) =>
      tell(view, `${kind} {${about(view, person)}${more}}`, ...to);
  return {
    tell,
    vote,
    propose: (view: number, person: Person, ...to: readonly number[]) =>
      vote("pre-prepare", `, batch: ${batchOf(person)}`)(view, person, ...to),
    prepare: vote("prepare"),
    commit: vote("commit"),
    changeView: (to: number) => tell(1, "view-change {view: 1, stable: null, proofs: []}", to),
  };
}

const [zero, one, three] = [liar(0), liar(1), liar(3)];

/** Replicas 2 and 3 commit Bob in view 0, and replica 2 executes him. Replica 1 hears only of Alice. */
const SPLIT = [...zero.propose(0, "Alice", 1), ...zero.propose(0, "Bob", 2, 3), ...zero.commit(0, "Bob", 2)];

const NEW_VIEW = `new-view {view: 1, viewChanges: {$votes: [{$kind: "view-change", $from: [2, 3], view: 1}, {$kind: "view-change", $from: 1, view: 1, stable: null, proofs: []}]}}`;

const OLD_CERTIFICATE = `{batch: ${batchOf("Alice")}, certificate: {$votes: [{$kind: "response", $from: [0, 1, 3], ${about(0, "Alice")}}]}}`;

export const ATTACKS = {
  "three-replicas": [
    ...zero.propose(0, "Alice", 1),
    ...zero.propose(0, "Bob", 2),
    ...zero.commit(0, "Alice", 1),
    ...zero.commit(0, "Bob", 2),
  ],
  "trust-the-primary": [
    ...zero.tell(0, `decided {seq: 1, batch: ${batchOf("Alice")}, committed: null}`, 1),
    ...zero.tell(0, `decided {seq: 1, batch: ${batchOf("Bob")}, committed: null}`, 2),
  ],
  "no-signatures": [
    ...zero.propose(0, "Alice", 1),
    ...zero.propose(0, "Bob", 2, 3),
    ...zero.vote("commit", ", name: 0")(0, "Bob", 2),
    ...zero.vote("prepare", ", name: 2")(0, "Alice", 1),
    ...zero.vote("commit", ", name: 0")(0, "Alice", 1),
    ...zero.vote("commit", ", name: 2")(0, "Alice", 1),
  ],
  "no-commit-phase": [...lose("pre-prepare", 0, 0, 3), ...lose("prepare", 0, 1, 2), ...lose("prepare", 0, 2, 1)],
  "empty-view-change": [...lose("pre-prepare", 0, 0, 3), ...lose("commit", 0, 0, 1, 2)],
  "few-commits": [
    ...lose("prepare", 0, 1, 2),
    ...lose("prepare", 0, 2, 1),
    ...three.commit(0, "Alice", 0),
    ...three.changeView(1),
    ...three.prepare(1, "Bob", 1),
    ...three.commit(1, "Bob", 1),
  ],
  "few-prepares": [...SPLIT, ...zero.commit(1, "Alice", 1)],
  "primary-counts-twice": [
    ...SPLIT,
    ...zero.prepare(0, "Alice", 1),
    ...zero.prepare(1, "Alice", 1, 3),
    ...zero.commit(1, "Alice", 1),
  ],
  "trust-new-primary": [
    ...lose("commit", 0, 0, 2, 3),
    ...one.tell(1, NEW_VIEW, 2, 3),
    ...one.propose(1, "Bob", 2, 3),
    ...one.commit(1, "Bob", 2),
  ],
  dbft: [...lose("prepare-request", 0, 1, 0), ...lose("prepare-response", 0, 1, 2, 3)],
  zyzzyva: [
    ...one.vote("order-request", `, batch: ${batchOf("Alice")}, changes: null`)(0, "Alice", 0, 3),
    ...one.tell(1, "view-change {seq: 1, view: 1, voted: null, certified: null}", 2),
    ...one.vote("response")(1, "Bob", 2),
    ...lose("response", 1, 2, 0, 3),
    ...one.tell(2, `view-change {seq: 1, view: 2, voted: null, certified: ${OLD_CERTIFICATE}}`, 3),
    ...one.vote("response")(2, "Alice", 0, 3),
    ...one.vote("local-commit")(2, "Alice", 3),
  ],
} satisfies Record<string, Moves>;
