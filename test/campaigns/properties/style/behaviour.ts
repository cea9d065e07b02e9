import { runInThisContext } from "node:vm";
import { Random } from "@bft/basics/random";
import { getOrCreate, mapFields, range } from "@bft/core";
import { sha256 } from "@bft/lies";

type Fields = Readonly<Record<string, unknown>>;
type Rows = Readonly<Record<string, Readonly<Record<string, string>>>>;
type Rule = Readonly<{ of: string; fewer?: number; forward?: boolean; votes?(cluster: object): number }>;
type Rules = Readonly<Partial<Record<"accepts" | "onMessage" | "advance", (message?: Fields, from?: number) => unknown>>>;

interface Module {
  readonly messages: Readonly<Record<string, Rows[string] | { readonly signed: Rows[string] }>>;
  readonly records?: Rows;
  readonly certificates: Readonly<Record<string, Rule>>;
  start(replica: object): Rules;
}

const CLUSTER = { replicas: 4, totalStake: 4, quorum: 3, faults: 1 };
const STEPS = 90;
const RESTART_EVERY = 3;
const NEW_DISK_EVERY = 6;

/**
 * Tells versions of one protocol apart by what they do, without reading their code. Each gets the same arbitrary
 * answers from its replica. They follow no protocol, so a few steps put far more checks to the test than a real run.
 */
export class Examiner {
  readonly #module: Module;
  readonly #random = new Random(1);
  readonly #answers = new Map<string, unknown>();
  #step = 0;

  /** @param source a protocol in JavaScript, without a DAG */
  constructor(source: string) {
    this.#module = load(source);
  }

  /** A hash of all that this version accepts, sends, executes and remembers. */
  behaviourOf(source: string): string {
    const module = load(source);
    const log: unknown[] = Object.values(module.certificates).map(({ fewer, forward, votes }) => [
      fewer,
      forward,
      votes?.(CLUSTER),
    ]);
    let disk: object[] = [];
    let rules: Rules = {};
    for (this.#step = 0; this.#step < STEPS; this.#step++) {
      if (this.#step % NEW_DISK_EVERY === 0) disk = [];
      if (this.#step % RESTART_EVERY === 0) rules = module.start(this.#replica(disk, log));
      const from = this.#step % CLUSTER.replicas;
      const messages = this.#answer("messages", () => Object.keys(module.messages).map((kind) => this.#message(kind)));
      try {
        log.push(messages.map((message) => Boolean(rules.accepts?.(message, from))));
        rules.onMessage?.(messages[this.#step % messages.length], from);
        rules.advance?.();
      } catch {
        log.push("throws");
      }
      log.push(JSON.stringify(disk));
    }
    return sha256(JSON.stringify(log));
  }

  #answer<T>(question: unknown, draw: () => T): T {
    return getOrCreate(this.#answers, this.#step + JSON.stringify(question), draw) as T;
  }

  #replica(disk: object[], log: unknown[]): object {
    const random = this.#random;
    const maybe = (question: unknown, draw: () => unknown) => this.#answer(question, () => (random.chance(0.4) ? draw() : null));
    let remembered = 0;
    function remember<T extends object>(initial: T): T {
      disk[remembered] ??= { ...initial };
      return disk[remembered++] as T;
    }
    return {
      ...CLUSTER,
      ...{ origin: 0, executed: 0, low: 0, high: 2, view: 0, timeout: 1, stable: null, nothing: { digest: "none" } },
      id: this.#answer("id", () => random.below(3)),
      isBusy: this.#answer("isBusy", () => random.chance(0.5)),
      leaderAt: (turn: number) => turn % CLUSTER.replicas,
      stakeOf: (ids: Iterable<number>) => new Set(ids).size,
      hash: () => "a",
      remember,
      rememberEach(initial: object) {
        const slots = remember<Record<number, object>>({});
        return (seq: number) => Object.assign(slots, { [seq]: slots[seq] ?? { ...initial } })[seq];
      },
      tell: (message: Fields, to?: number) => void log.push(message, to),
      execute: (batch: Fields) => void log.push(batch),
      waited: (name: string) => this.#answer(["waited", name], () => random.chance(0.3)),
      take: () => maybe("take", () => this.#value("batch")),
      fetch: (digest: string) => maybe(["fetch", digest], () => ({ digest })),
      certificate: (name: string, fields: Fields) => maybe([name, fields], () => this.#value(name)),
      certificates: (names: string | readonly string[], fields: Fields) =>
        [names].flat().flatMap((name) => maybe(["all", name, fields], () => this.#value(name)) ?? []),
      heard: (fields: Fields) => this.#answer(fields, () => this.#heard(fields)),
    };
  }

  #heard(fields: Fields): ReadonlyMap<number, Fields> {
    const kind = String(fields["kind"] ?? this.#random.pick(Object.keys(this.#module.messages)));
    // A decision ends a step before the other rules have run.
    const count = this.#random.chance(kind.startsWith("deci") ? 0.9 : 0.2) ? 0 : this.#random.below(5);
    return new Map(range(count).map((from) => [from, { ...this.#message(kind), ...fields }]));
  }

  #message(kind: string): Fields {
    const row = this.#module.messages[kind] ?? {};
    const fields = (typeof row.signed === "object" ? row.signed : row) as Rows[string];
    return { kind, ...mapFields(fields, (type) => this.#value(type)) };
  }

  /** There are few values, so that fields often agree. */
  #value(type: string): unknown {
    const random = this.#random;
    if (type.endsWith(" | null")) return random.chance(0.4) ? null : this.#value(type.replace(" | null", ""));
    if (type.endsWith("]")) return range(random.below(3)).map(() => this.#value(type.replace(/\[.*/, "")));
    const record = this.#module.records?.[type];
    if (record !== undefined) return mapFields(record, (each) => this.#value(each));
    const rule = this.#module.certificates[type];
    if (rule !== undefined) return { ...this.#message(rule.of), votes: [{ from: 0, message: this.#message(rule.of) }] };
    if (type === "batch") return { digest: this.#value("digest") };
    return type === "digest" ? random.pick(["a", "a", "a", "b"]) : random.pick([0, 1, 1, 2]);
  }
}

/** Arbitrary blocks can be their own parents, so each loop ends with an error after some turns. */
function load(source: string): Module {
  const body = source
    .replace("export default", "const exported =")
    .replace(/^export /gm, "")
    .replace(/\bfor \(let (?:(?! of )[^;])*;|\bwhile \(/g, "$& turn(),");
  const turn = "let turns = 0; const turn = () => { if (++turns % 50 === 0) throw new Error(); };";
  return runInThisContext(`(() => { "use strict"; ${turn}\n${body}\nreturn exported; })()`);
}
