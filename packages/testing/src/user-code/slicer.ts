import { readFileSync } from "node:fs";
import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { getOrCreate, type Link, truthy } from "@bft/core";
import type { CustomProtocol } from "@bft/core/protocols";
import type { Comparison, Evaluation, RuleCall } from "@bft/counterexamples";
import type { Statement } from "@bft/modules";
import { classOf, isErasure, relationOf } from "./outcomes.ts";
import { Shortages } from "./shortages.ts";
import { TimerAges } from "./timer-ages.ts";

type Replica = Parameters<CustomProtocol["start"]>[0];
/** An evaluation that is still being noted. */
interface Running extends Evaluation {
  readonly statement: Statement;
  readonly fields: Map<string, unknown>;
  readonly writers: Map<string, Evaluation>;
  readonly stale: Map<string, number>;
  readonly oldTimers: Map<string, number>;
  readonly written: Map<string, unknown>;
  readonly outcomes: Set<string>;
  readonly comparisons: Comparison[];
  readonly inputs: Running[];
  readonly tests: Running[];
  value: unknown;
  isTimed: boolean;
  erased: Set<string>;
}

/** The last change of a field. `view` is that of the replica after the step that has made the change. */
type Write = { readonly by: Running; view: number };

const CODE_MAX = 320;
/** Shorter strings name kinds and phases, and longer ones are digests. */
const WORD_MAX = 24;
const LINES_MAX = 6;
/** A statement can compare each item of a long list. */
const COMPARISONS_MAX = 32;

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
  /** The last writes of each replica, by slot and field. Like the memory, they outlast a restart. */
  readonly #writes = new Map<number, Map<string, Write>>();
  /** The writes whose view is not known yet. */
  readonly #fresh: Write[] = [];
  #stepping: Readonly<{ replica: Replica; timers: TimerAges }> | null = null;
  /** The left sides of the comparisons that have begun. */
  readonly #sides: unknown[] = [];
  readonly #shortages = new Shortages(
    () => this.#stack.at(-1),
    (shortage) => this.calls.push({ did: "lack", name: "", stack: this.#stack.toReversed(), shortage }),
  );

  constructor(statements: readonly Statement[]) {
    this.#statements = statements;
  }

  /** Call this after each step. Returns what the rules have done in it. */
  endStep(): readonly RuleCall[] {
    for (const write of this.#fresh.splice(0)) write.view = this.#stepping?.replica.view ?? write.view;
    this.#stepping?.timers.onEventEnded();
    this.#stepping = null;
    return this.calls.splice(0);
  }

  begin(index: number, subject: unknown): number {
    const statement = this.#statements[index] as Statement;
    const latest = (indexes: readonly number[]) => truthy(indexes.map((each) => this.#latest[each]));
    const { role, reads, conditions, guards } = statement;
    return this.#stack.push({
      index,
      statement,
      role,
      subject,
      caller: this.#stack.at(-1),
      inputs: [...latest(reads)],
      conditions: latest(conditions),
      guards: latest(guards),
      fields: new Map(),
      writers: new Map(),
      stale: new Map(),
      oldTimers: new Map(),
      written: new Map(),
      outcomes: new Set(),
      tests: [],
      value: undefined,
      isTimed: false,
      comparisons: [],
      erased: new Set(),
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
    running.outcomes.add(`${running.index} gives ${classOf(value)}`);
    this.calls.push({ did: "evaluate", name: "", stack: [running] });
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

  /** This and `related` see the decisions within a statement (modules/src/user-module/operands.ts). */
  operand<T>(position: number, value: T): T {
    this.#stack.at(-1)?.outcomes.add(`${position} follows ${classOf(value)}`);
    return value;
  }

  related<T>(position: number, leftCode: string, operator: string, rightCode: string, right: T): T {
    const [left, running] = [this.#sides.pop(), this.#stack.at(-1)];
    if (running === undefined) return right;
    const outcome = `${position} is ${relationOf(left, right)}`;
    running.outcomes.add(outcome);
    const isTelling = typeof right === "number" || (typeof right === "string" && right.length > WORD_MAX);
    if (isTelling && running.comparisons.length < COMPARISONS_MAX)
      running.comparisons.push({ position, outcome, leftCode, operator, rightCode, left, right });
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
    if (lines === null) return null;
    const relative = path.relative(".", file);
    const place = { file: path.basename(file), path: relative.startsWith("..") ? path.resolve(file) : relative };
    const [parts, code] = [statementAt(lines, line - 1), codeAt(lines, line - 1)];
    const starts = parts.map((_, index) => parts.slice(0, index).join(" ").length + 1).slice(1);
    const breaks = starts.filter((start) => start < code.length);
    return { ...place, line, lastLine: line + parts.length - 1, code, breaks };
  }

  /** @param load evaluates a new copy of the module */
  start(replica: Replica, load: () => CustomProtocol): ReturnType<CustomProtocol["start"]> {
    const own: Running[] = [];
    const enter = () => {
      this.#latest = own;
      this.#stack.length = 0;
      this.#ended = [];
      this.#returned = undefined;
    };
    enter();
    const earlier = this.calls.length;
    const copy = load();
    const askForDecisions = this.#shortages.overhear(replica, copy);
    let isInRule = false;
    const writes = new Map(this.#writes.get(replica.id));
    const timers = new TimerAges(replica);
    this.#overhear(replica, copy, timers);
    this.#watchMemory(replica, copy, writes);
    const rules = copy.start(replica);
    // The simulator also starts machines only to check a disk. So a start counts only once its rules take a step.
    const atStart = this.calls.splice(earlier);
    const onRun = (name: string) => {
      this.calls.push(...atStart.splice(0), { did: "run", name, stack: [] });
      this.#writes.set(replica.id, writes);
      this.#stepping = { replica, timers };
      if (name === "advance") timers.onRoundBegun();
    };
    for (const [name, rule] of Object.entries(rules ?? {})) {
      if (typeof rule !== "function") continue;
      const traced = (...args: readonly { readonly kind?: string }[]) => {
        // `heard` and `certificate` ask `justifies` in the middle of another rule's statement.
        if (isInRule) return rule(...args);
        enter();
        if (name === "advance" || name === "onMessage") onRun(name);
        isInRule = true;
        let result: unknown;
        try {
          result = rule(...args);
          if (name === "advance") askForDecisions();
        } finally {
          isInRule = false;
        }
        if (name === "accepts" || name === "justifies") {
          const verdict =
            result === false ? ({ did: "refuse", about: { from: args[1] } } as const) : ({ did: "accept" } as const);
          this.calls.push({ ...verdict, name: args[0]?.kind ?? "", stack: truthy([this.#returned]) });
        }
        return result;
      };
      Object.assign(rules, { [name]: traced });
    }
    return rules;
  }

  #overhear(replica: Replica, copy: CustomProtocol, timers: TimerAges): void {
    const note = (did: RuleCall["did"], name: string, about?: RuleCall["about"]) =>
      void this.calls.push({ did, name, about, stack: this.#stack.toReversed() });
    const [tell, execute] = [replica.tell.bind(replica), replica.execute.bind(replica)];
    const certificate = replica.certificate.bind(replica);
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
      const since = timers.onAsked(timer, round);
      if (since < replica.view) this.#stack.at(-1)?.oldTimers.set(timer, since);
      if (!rounds.has(timer) || rounds.get(timer) !== round) note("wait", timer, { round, before: rounds.get(timer) });
      else if (since < replica.view) note("wait", timer, { runsOn: true });
      rounds.set(timer, round);
      return waited(timer, ms, round);
    };
    const fetch = replica.fetch.bind(replica);
    replica.fetch = (digest, from) => {
      const batch = fetch(digest, from);
      if (batch === null) note("fetch", digest);
      return batch;
    };
  }

  /** A statement that reads a field of the memory depends on the one that has written it, perhaps many steps before. */
  #watchMemory(replica: Replica, { words }: CustomProtocol, writes: Map<string, Write>): void {
    const place = ["view", "seq", ...Object.values(words ?? {})];
    const handlerFor = (slot: number | null): ProxyHandler<object> => ({
      get: (target, key) => {
        const [value, field, running] = [Reflect.get(target, key), String(key), this.#stack.at(-1)];
        const write = writes.get(`${slot} ${field}`);
        if (write !== undefined) running?.writers.set(field, write.by);
        if (place.includes(field)) return value;
        running?.fields.set(field, value);
        if (write !== undefined && write.view < replica.view) running?.stale.set(field, write.view);
        return value;
      },
      set: (target, key, value) => {
        const write = this.#onWrite(String(key), Reflect.get(target, key), value);
        if (write !== null) writes.set(`${slot} ${String(key)}`, write);
        return Reflect.set(target, key, value);
      },
    });
    const proxies = new Map<object, object>();
    const watched = <M extends object>(memory: M, slot: number | null) =>
      getOrCreate(proxies, memory, () => new Proxy(memory, handlerFor(slot))) as M;
    const [remember, rememberEach] = [replica.remember.bind(replica), replica.rememberEach.bind(replica)];
    replica.remember = (initial) => watched(remember(initial), null);
    replica.rememberEach = (initial) => {
      const slotAt = rememberEach(initial);
      return (seq) => watched(slotAt(seq), seq);
    };
  }

  #onWrite(field: string, before: unknown, value: unknown): Write | null {
    const by = this.#stack.at(-1);
    if (before === value || by === undefined) return null;
    const erases = isErasure(before, value);
    by.written.set(field, value);
    if (erases) by.erased.add(field);
    by.outcomes.add(`${by.index} ${erases ? "erases" : "sets"} ${field}`);
    this.calls.push({ did: "write", name: field, stack: this.#stack.toReversed() });
    const write = { by, view: Number.POSITIVE_INFINITY };
    this.#fresh.push(write);
    return write;
  }
}

/** The line at `index`, with the lines into which its expression goes on. */
function statementAt(lines: readonly string[], index: number): readonly string[] {
  const rest = lines.slice(index, index + LINES_MAX).map((line) => line.trim());
  const isLast = (line: string, i: number) => {
    const text = rest.slice(0, i + 1).join("");
    const isOpen = text.split(/[([]/).length > text.split(/[)\]]/).length && !line.endsWith("{");
    return !isOpen && !/(=|=>|&&|\|\||[?:]|^if \(.*\))$/.test(line) && !/^(&&|\|\||[.?:])/.test(rest[i + 1] ?? "");
  };
  return rest.slice(0, rest.findIndex(isLast) + 1 || 1);
}

/** The statement at `index` in one line. What is sent is told elsewhere. */
export function codeAt(lines: readonly string[], index: number): string {
  const code = statementAt(lines, index)
    .join(" ")
    .replace(/\.tell\(\{.*/, ".tell(…)")
    .replace(/\.execute\(.*/, ".execute(…)")
    .replace(/ \{$/, " …");
  return code.length > CODE_MAX ? `${code.slice(0, CODE_MAX - 1)}…` : code;
}
