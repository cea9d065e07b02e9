import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import { getOrCreate, groupBy, succeeded } from "@bft/core";
import { Budget, type Watch } from "../budget.ts";
import {
  type CheckLimits,
  checkAgainst,
  type Decided,
  explained,
  type LinearizabilityVerdict,
  listText,
  type Words,
} from "../check.ts";
import { TEXT_LENGTH_MAX } from "../file.ts";
import { answered, clipped, type History, type HistoryOperation } from "../history.ts";
import { HistoryError, itemsIn, NIL, nameIn } from "../notation/values.ts";
import { accessOfStep, accessText, comparable, type RegisterStep, stepsOf } from "./accesses.ts";
import { type Call, callsOf, valueField } from "./calls.ts";
import { isChanged, otherKeys, otherOrders, type Reading, signOfOtherModel } from "./doubts.ts";
import { entriesIn, type Format } from "./entries.ts";
import { type Access, type AccessOf, DONE, factsOfRegisters, registersOf } from "./registers.ts";
import { workloadOf, workloadText } from "./workload.ts";

/** The verdict on a history that Jepsen has written (docs/reference/history-format.md). */
export interface JepsenVerdict {
  readonly result: LinearizabilityVerdict;
  /** The calls that have or might have taken effect. */
  readonly history: History;
  /** The number of the other calls. */
  readonly failed: number;
  /** How the file was understood, in words. */
  readonly readAs: string;
  /** The value with which the registers were taken to begin. */
  readonly initial: string;
  /** Another first value, with which a history that doesn't hold would hold. */
  readonly holdsWith: string | null;
}

/** A reading in the terms of the search. Each `id` in `history` is an index in `calls`. */
interface Registers {
  readonly calls: readonly Call[];
  readonly steps: readonly RegisterStep[];
  readonly history: History;
  readonly accessOf: AccessOf;
}

/**
 * Refuses a file whose verdict would rest on a guess. The text is untrusted. Never throws.
 * @param given the first value of the registers, from `valueText`
 */
export function checkJepsen(
  text: string,
  format: Format,
  given: string | null,
  budget: number,
  watch?: Watch,
): Parsed<JepsenVerdict> {
  if (text.length > TEXT_LENGTH_MAX) return refuse(`it has ${text.length} characters, but can have at most ${TEXT_LENGTH_MAX}`);
  try {
    return accept(verdictOn(callsOf(entriesIn(text, format)), format, given, { budget, watch }));
  } catch (error) {
    if (error instanceof HistoryError) return refuse(error.message);
    throw error;
  }
}

function verdictOn(calls: readonly Call[], format: Format, given: string | null, limits: CheckLimits): JepsenVerdict {
  const reading = { calls, workload: workloadOf(calls) };
  const registers = registersIn(reading);
  const found = checkFromFirstValue(registers, given, limits);
  const { verdict } = found.result;
  const sign =
    verdict === "violated" && found.holdsWith !== ZERO ? signOfOtherModel(registers.steps, format, found.initial) : null;
  if (sign !== null) throw new HistoryError(sign);
  const alternatives =
    verdict === "unknown" ? [] : [...otherOrders(reading), ...(verdict === "violated" ? otherKeys(reading) : [])];
  let { result } = found;
  for (const other of alternatives) {
    const ofOther = check(registersIn(other), found.initial, limits);
    if (ofOther.verdict !== verdict && ofOther.verdict !== "unknown") throw new HistoryError(other.why);
    if (!isCutShort(ofOther)) continue;
    result = ofOther;
    break;
  }
  const failed = calls.filter(({ hasFailed }) => hasFailed).length;
  return {
    ...found,
    result: explained(result),
    history: registers.history,
    failed,
    readAs: readingText(format, reading, registers.steps, found.initial),
  };
}

/** A slow computer must not give a verdict that a fast one would doubt. */
function isCutShort(decided: Decided): boolean {
  return decided.verdict === "unknown" && decided.limit !== null;
}

function registersIn({ calls, workload }: Reading): Registers {
  // A call that has failed also tells of which model the history is.
  const steps = calls.flatMap((call) => stepsOf(call, workload));
  const stepsByCall = groupBy(steps, ({ call }) => call);
  const accesses = new Map<string, Access>();
  const clients = new Map<string, number>();
  const history = calls.flatMap((call, id): HistoryOperation[] => {
    const { invocation, ok } = call;
    const own = stepsByCall.get(call);
    if (call.hasFailed || own === undefined) return [];
    const operations = own.map(accessOfStep).map((access) => {
      accesses.set(accessText(access), access);
      return accessText(access);
    });
    const client = getOrCreate(clients, invocation.process, () => clients.size);
    const results = ok && own.map(({ kind, value }) => (kind === "read" ? succeeded(comparable(value, ok)) : DONE));
    return [{ client, id, operations, readOnly: false, invoked: invocation.position, returned: ok?.position ?? null, results }];
  });
  return { calls, steps, history, accessOf: (operation) => accesses.get(operation) as Access };
}

function check({ calls, history, accessOf }: Registers, initial: string, limits: CheckLimits): Decided {
  const budget = new Budget(limits.budget, limits.watch);
  const model = registersOf(accessOf, initial, [...valuesSeenIn(history, accessOf)].sort(), budget);
  return checkAgainst(history, { model, facts: factsOfRegisters(accessOf, initial), words: wordsFor(calls) }, budget);
}

const EMPTY_TEXT = '""';
const ZERO = "0";

/**
 * Jepsen's files don't say with which value the registers begin. Unless it is `given`, it is nil.
 * If no answer has seen nil, two models have their own beginning: stores of texts begin with "", as in Porcupine, and
 * Knossos's multi-register with 0, as in its test data.
 */
function checkFromFirstValue(registers: Registers, given: string | null, limits: CheckLimits) {
  const { calls, history, accessOf } = registers;
  const from = (initial: string) => ({ result: check(registers, initial, limits), initial, holdsWith: null });
  const first = from(given ?? NIL);
  const seen = valuesSeenIn(history.filter(answered), accessOf);
  const other = [EMPTY_TEXT, ZERO].find((value) => seen.has(value)) ?? [...seen][0];
  if (given !== null || first.result.verdict === "linearizable" || seen.has(NIL) || other === undefined) return first;
  const second = from(other);
  if (other === EMPTY_TEXT || (other === ZERO && calls.some(isOfMultiRegister))) return second;
  if (other === ZERO && isCutShort(second.result)) return { ...first, result: second.result };
  return { ...first, holdsWith: second.result.verdict === "linearizable" ? other : null };
}

/** Knossos writes :read in a transaction. Elle, whose registers begin as nil, writes :r. */
function isOfMultiRegister({ invocation }: Call): boolean {
  return (
    invocation.f === "txn" && itemsIn(valueField(invocation))?.some((part) => nameIn(itemsIn(part)?.[0]) === "read") === true
  );
}

/** The values that calls have read, or that a cas has expected. */
function valuesSeenIn(history: History, accessOf: AccessOf): ReadonlySet<string> {
  const seenBy = ({ operations, results }: HistoryOperation) =>
    operations.map(accessOf).flatMap((access, index) => {
      if (access.kind === "cas") return access.expected;
      return access.kind === "read" ? (results?.[index]?.value ?? []) : [];
    });
  return new Set(history.flatMap(seenBy));
}

const FORMAT_NAMES: Readonly<Record<Format, string>> = { edn: "Jepsen's EDN", json: "Jepsen's JSON", log: "Jepsen's log" };

function readingText(format: Format, { workload }: Reading, steps: readonly RegisterStep[], initial: string): string {
  const changed = steps.find(isChanged)?.call.ok?.where;
  const values = changed === undefined ? "" : `; writes as in their :ok (${changed})`;
  return `${FORMAT_NAMES[format]}: ${workloadText(workload)}, first value ${clipped(initial, 40)}${values}`;
}

function wordsFor(calls: readonly Call[]): Words {
  const short = (text: string | null) => clipped(text ?? NIL, 200);
  return {
    request({ id, operations }) {
      const { process, where } = (calls[id] as Call).invocation;
      return `process ${short(process)}'s ${listText(operations, short)} (${where})`;
    },
    results: (results) => listText(results, ({ value }) => short(value)),
  };
}
