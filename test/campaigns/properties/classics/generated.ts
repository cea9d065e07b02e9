import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { type Classic, type ClassicMessage, type ClassicReplica, signaturesIn, type Value } from "@bft/core/classics";

// Some of these words have a meaning in transcripts or in JSON.
const VALUES = [
  [0, 1],
  [-1, 9007199254740991],
  ["none", "null"],
  ["true", "a-b"],
];
const KINDS = ["vote", "packet", "from", "pre-vote", "begin", "number"];
const FIELDS = ["from", "to", "is-new", "nth", "instance"];
const PROBLEMS = ["agreement", "broadcast", "reliable broadcast", "consistent broadcast"] as const;

/** A protocol whose table, timing and rules follow from the seed. Most of them break several promises. */
export function generatedClassic(seed: number) {
  const random = new Random(seed);
  const values: readonly Value[] = random.pick<readonly Value[]>(VALUES);
  const timing = random.pick(["synchronous", "asynchronous", "none"]);
  const kinds = [random.pick(KINDS), random.pick(KINDS)];
  const field = random.pick(FIELDS);
  const signs = timing !== "asynchronous" && random.chance(0.5);
  const usesMore = random.chance(0.5);
  const signatures = usesMore ? `signatures for 'a' ${field}` : "signatures";
  const row = { value: "value", [field]: "boolean", ...(signs && { signatures }) };
  const rounds = 1 + random.below(3);
  const size = random.pick([
    { replicas: 2, faults: 1 },
    { replicas: 3, faults: 1 },
    { replicas: 4, faults: 2 },
  ]);
  const awaited = 1 + random.below(size.replicas);

  function start(replica: ClassicReplica) {
    const my = replica.remember({ mark: 0, changes: 0, kept: null as ClassicMessage | null });
    const draws = (...about: readonly unknown[]) => new Random(seed, JSON.stringify([replica.id, replica.input, my.mark, about]));

    function send(round: number): void {
      const draw = draws("send", round);
      for (const _ of range(draw.pick([0, 1, 1, 1, 2, 2]))) {
        const value = timing !== "none" && draw.chance(0.1) ? replica.coin() : draw.pick(values);
        const flag = draw.chance(0.5);
        const signature = replica.sign(value, ...(usesMore ? ["a", flag] : []));
        const message = { kind: draw.pick(kinds), value, [field]: flag, ...(signs && { signatures: [signature] }) };
        replica.tell(message, draw.chance(0.2) ? draw.below(replica.replicas) : undefined);
      }
      if (my.kept !== null) replica.tell(my.kept);
      if (draw.chance(0.05)) replica.stop();
    }

    function receive(round: number): void {
      const question = { kind: draws("kind", round).pick(kinds), value: draws("value", round).pick(values) };
      const heard: (readonly [number, ClassicMessage])[] = [...(usesMore ? replica.heardAll(question) : replica.heard(question))];
      const draw = draws(
        round,
        heard.map(([from, message]) => [from, signaturesIn(message).length]),
      );
      if (draw.chance(0.01)) throw new Error("two\nlines");
      if (draw.chance(0.3)) replica.output(draw.chance(0.8) ? replica.input : draw.pick([...values, null]));
      if (draw.chance(0.05)) replica.stop();
      if (draw.chance(0.5) || my.changes === 2) return;
      Object.assign(my, { mark: draw.below(3), changes: my.changes + 1, kept: signs ? (heard[0]?.[1] ?? null) : null });
    }

    function advance(): void {
      send(0);
      receive(0);
    }
    return timing === "none" ? { advance } : { send, receive };
  }

  const classic = {
    problem: random.pick(PROBLEMS),
    values,
    messages: Object.fromEntries(kinds.map((kind) => [kind, row])),
    ...(timing !== "none" && { rounds: () => rounds }),
    ...(timing === "asynchronous" && { waitsFor: () => awaited }),
    ...(timing === "asynchronous" && usesMore && { waitsForKind: (round: number) => kinds[round % 2] }),
    start,
  };
  return { classic: classic as Classic, size };
}
