import { readFileSync } from "node:fs";
import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { getOrCreate, type Link, truthy } from "@bft/core";
import type { CustomProtocol } from "@bft/core/protocols";
import type { Evaluation, RuleCall } from "@bft/counterexamples";
import type { Statement } from "@bft/modules";
import { Shortages } from "./shortages.js";

type Replica = Parameters<CustomProtocol["start"]>[0];
type Running = Omit<Evaluation, "value" | "inputs" | "writers" | "fields" | "tests" | "isTimed"> & {
  readonly fields: Map<string, unknown>;
  value: unknown;
  inputs: Running[];
  writers: Running[];
  tests: Running[];
  isTimed: boolean;
  readonly statement: Statement;
};

const CODE_MAX = 200;
const LINES_MAX = 6;

/**
 * Notes what each statement of a protocol uses while it runs: the variables that it reads, the conditions that guard
 * it, and the statements that have written its fields of the memory. Following these notes backwards from a step gives
 * a dynamic slice, and those are the lines that a counterexample quotes.
 */
export class Slicer {
  readonly calls: RuleCall[] = [];
  readonly #statements: readonly Statement[];
  readonly #files = new Map<string, readonly string[] | null>();
  readonly #sources = new Map<Statement, ReturnType<Evaluation["source"]>>();
  /** The statements that have begun, the outermost first. */
  readonly #stack: Running[] = [];
  /** The latest evaluation of each statement by the replica that is running. */
  #latest: (Running | undefined)[] = [];
  #returned: Running | undefined;
  /** The statements that have ended since a rule was last called. */
  #ended: Running[] = [];
  /** The left sides of the comparisons that have begun. */
  readonly #sides: unknown[] = [];
  readonly #shortages = new Shortages(
    () => this.#stack.at(-1),
    (shortage) => this.calls.push({ did: "lack", name: "", stack: this.#stack.toReversed(), shortage }),
  );

  constructor(statements: readonly Statement[]) {
    this.#statements = statements;
  }

  begin(index: number, subject: unknown): number {
    const statement = this.#statements[index] as Statement;
    const latest = (indexes: readonly number[]) => truthy(indexes.map((each) => this.#latest[each]));
    const { role, readers, reads, conditions, guards } = statement;
    const used = { inputs: [...latest(reads)], writers: [], conditions: latest(conditions), guards: latest(guards) };
    return this.#stack.push({
      statement,
      role,
      readers,
      subject,
      fields: new Map(),
      value: undefined,
      tests: [],
      isTimed: false,
      ...used,
      source: () => getOrCreate(this.#sources, statement, () => this.#sourceOf(statement)),
    });
  }

  end<T>(depth: number, value: T): T {
    // An exception leaves the statements inside unfinished.
    const [running] = this.#stack.splice(depth - 1);
    if (running === undefined) return value;
    const { sets, isReturn, skips } = running.statement;
    // The rules can add to a list later.
    running.value = Array.isArray(value) && value.length > 0 ? [...value] : value;
    this.#ended.push(running);
    this.#latest[sets] = running;
    if (isReturn) this.#onReturn(running);
    if (running.role === "condition") this.#stack.at(-1)?.tests.push(running);
    for (const name of skips[value ? "false" : "true"]) this.calls.push({ did: "pass", name, stack: [running] });
    for (const name of skips[value ? "true" : "false"]) this.calls.push({ did: "skip", name, stack: [running] });
    return value;
  }

  /** This and `compared` see a count and its threshold (modules/src/user-module/thresholds.ts). */
  side<T>(left: T): T {
    this.#sides.push(left);
    return left;
  }

  compared<T>(right: T, isCountFirst: boolean, mustExceed: boolean): T {
    const left = this.#sides.pop();
    const [count, threshold] = isCountFirst ? [left, right] : [right, left];
    if (typeof count === "number" && typeof threshold === "number")
      this.#shortages.onCount(count, mustExceed ? Math.floor(threshold) + 1 : Math.ceil(threshold));
    return right;
  }

  #onReturn(running: Running): void {
    const inputs = this.#stack.at(-1)?.inputs;
    this.#returned = running;
    if (inputs === undefined) return;
    // A function that is called for each item of a list counts once.
    const known = inputs.findIndex(({ statement }) => statement === running.statement);
    inputs[known < 0 ? inputs.length : known] = running;
  }

  #sourceOf({ file, line }: Statement): ReturnType<Evaluation["source"]> {
    const lines = getOrCreate(this.#files, file, () => orNull(() => readFileSync(file, "utf8").split(/\r?\n/)));
    return lines && { file: path.basename(file), line, code: codeAt(lines, line - 1) };
  }

  /** @param load evaluates a new copy of the module */
  start(replica: Replica, load: () => CustomProtocol): ReturnType<CustomProtocol["start"]> {
    const own: Running[] = [];
    const enter = () => {
      this.#latest = own;
      this.#stack.length = 0;
      this.#ended = [];
    };
    enter();
    const copy = load();
    const askForDecisions = this.#shortages.overhear(replica, copy);
    let isInRule = false;
    this.#overhear(replica, copy);
    const rules = copy.start(replica);
    for (const [name, rule] of Object.entries(rules ?? {})) {
      if (typeof rule !== "function") continue;
      const traced = (...args: readonly { readonly kind?: string }[]) => {
        // `heard` and `certificate` ask `justifies` in the middle of another rule's statement.
        if (isInRule) return rule(...args);
        enter();
        if (name === "advance" || name === "onMessage") this.calls.push({ did: "run", name, stack: [] });
        isInRule = true;
        let result: unknown;
        try {
          result = rule(...args);
          if (name === "advance") askForDecisions();
        } finally {
          isInRule = false;
        }
        const isAccepted = (name === "accepts" || name === "justifies") && Boolean(result);
        if (isAccepted) this.calls.push({ did: "accept", name: args[0]?.kind ?? "", stack: truthy([this.#returned]) });
        return result;
      };
      Object.assign(rules, { [name]: traced });
    }
    return rules;
  }

  #overhear(replica: Replica, copy: CustomProtocol): void {
    const note = (did: RuleCall["did"], name: string, about?: RuleCall["about"]) =>
      void this.calls.push({ did, name, about, stack: this.#stack.toReversed() });
    const [tell, execute] = [replica.tell.bind(replica), replica.execute.bind(replica)];
    const [certificate, remember] = [replica.certificate.bind(replica), replica.remember.bind(replica)];
    replica.tell = (message, to) => {
      tell(message, to);
      note("tell", message.kind, message);
    };
    replica.execute = (batch, because) => {
      execute(batch, because);
      note("execute", "", { seq: replica.executed });
    };
    const { commit } = replica as Replica & { commit?(leader: Link): void };
    Object.assign(replica, {
      commit: (leader: Link) => {
        commit?.call(replica, leader);
        this.calls.push({ did: "commit", name: String(leader.round), stack: this.#stack.toReversed(), before: [...this.#ended] });
      },
    });
    replica.certificate = (name, ...rest) => {
      // The runtime has asked the original module for the size. This makes that line an input of the statement.
      const votes = copy.certificates?.[name]?.votes;
      if (typeof votes === "function") votes(replica);
      return certificate(name, ...rest);
    };
    const waited = replica.waited.bind(replica);
    const rounds = new Map<string, unknown>();
    replica.waited = (timer, ms, round) => {
      for (const running of this.#stack) running.isTimed = true;
      if (rounds.get(timer) !== round) note("wait", timer, { round, before: rounds.get(timer) });
      rounds.set(timer, round);
      return waited(timer, ms, round);
    };
    const fetch = replica.fetch.bind(replica);
    replica.fetch = (digest, from) => {
      const batch = fetch(digest, from);
      if (batch === null) note("fetch", digest);
      return batch;
    };
    const rememberEach = replica.rememberEach.bind(replica);
    const place = ["view", "seq", ...Object.values(copy.words ?? {})];
    const proxies = new Map<object, object>();
    const watched = <M extends object>(memory: M) => getOrCreate(proxies, memory, () => this.#watched(memory, place, note)) as M;
    replica.remember = (initial) => watched(remember(initial));
    replica.rememberEach = (initial) => {
      const slotAt = rememberEach(initial);
      return (seq) => watched(slotAt(seq));
    };
  }

  /** A statement that reads a field of the memory depends on the one that has written it, perhaps many steps before. */
  #watched<M extends object>(memory: M, place: readonly string[], note: (did: "write", name: string) => void): M {
    const writers = new Map<string | symbol, Running | undefined>();
    return new Proxy(memory, {
      get: (target, field) => {
        const [value, writer, known] = [Reflect.get(target, field), writers.get(field), this.#stack.at(-1)?.writers];
        // Views, heights and flags are read everywhere.
        const isTelling = typeof value === "object" || (typeof value === "number" && !place.includes(String(field)));
        if (writer !== undefined && isTelling && known?.includes(writer) === false) known.push(writer);
        if (!place.includes(String(field))) this.#stack.at(-1)?.fields.set(String(field), value);
        return value;
      },
      set: (target, field, value) => {
        if (Reflect.get(target, field) !== value) {
          note("write", String(field));
          writers.set(field, this.#stack.at(-1));
        }
        return Reflect.set(target, field, value);
      },
    });
  }
}

/** The line at `index`, with the lines into which its expression goes on. What is sent is told elsewhere. */
export function codeAt(lines: readonly string[], index: number): string {
  const rest = lines.slice(index, index + LINES_MAX).map((line) => line.trim());
  const isLast = (line: string, i: number) => {
    const text = rest.slice(0, i + 1).join("");
    const isOpen = text.split(/[([]/).length > text.split(/[)\]]/).length && !line.endsWith("{");
    return !isOpen && !/(=|=>|&&|\|\||[?:]|^if \(.*\))$/.test(line) && !/^(&&|\|\||[.?:])/.test(rest[i + 1] ?? "");
  };
  const code = rest
    .slice(0, rest.findIndex(isLast) + 1 || 1)
    .join(" ")
    .replace(/\.tell\(\{.*/, ".tell(…)")
    .replace(/\.execute\(.*/, ".execute(…)")
    .replace(/ \{$/, " …");
  return code.length > CODE_MAX ? `${code.slice(0, CODE_MAX - 1)}…` : code;
}
