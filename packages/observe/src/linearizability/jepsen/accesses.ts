import { type Edn, ednText, HistoryError, isAtom, itemsIn, NIL, nameIn, pairIn, shown, typeOf } from "../notation/values.ts";
import { type Call, valueField } from "./calls.ts";
import type { Entry } from "./entries.ts";
import type { Access } from "./registers.ts";
import { KINDS, otherModel, type Workload } from "./workload.ts";

/** What a call does to one register, as the file has it. */
export interface RegisterStep {
  readonly call: Call;
  readonly kind: Access["kind"];
  readonly key: string;
  /** The value of the invocation, without the key. */
  readonly asked: Edn;
  /** The value that counts: that of the :ok if there is one, as in `knossos.history/complete`. */
  readonly value: Edn;
}

/** The key of a history that has only one register. */
const ONLY_KEY = "";

/** @throws HistoryError if the call is of another model */
export function stepsOf(call: Call, workload: Workload): readonly RegisterStep[] {
  const { invocation, ok } = call;
  if (workload.kind === "transactions") return transactionOf(call);
  const kind = KINDS.get(invocation.f) as Access["kind"];
  const [asked, answer] = [valueField(invocation), ok?.fields.get("value")];
  if (kind !== "read" && !invocation.fields.has("value") && answer === undefined)
    throw new HistoryError(`${invocation.where}: this :${invocation.f} has no :value`);
  if (workload.kind !== "pairs") {
    const key = workload.kind === "field" ? comparable(invocation.fields.get(workload.name) ?? NIL, invocation) : ONLY_KEY;
    return [stepOf(call, kind, key, asked, answer)];
  }
  const [key, value] = pairIn(asked) ?? pairIn(answer) ?? [NIL, NIL];
  if (ok === null || (kind !== "read" && (answer ?? NIL) === NIL))
    return [stepOf(call, kind, comparable(key, invocation), value)];
  const [answeredKey, answered] = pairIn(answer) ?? [];
  if (answeredKey === undefined || ednText(answeredKey) !== ednText(key))
    throw new HistoryError(`${ok.where}: expected [${shown(key)} value] as the answer, got ${shown(answer ?? NIL)}`);
  return [stepOf(call, kind, comparable(key, invocation), pairIn(asked) === null ? NIL : value, answered)];
}

/** Such as `[[:read :x nil] [:write :y 1]]`. */
function transactionOf(call: Call): readonly RegisterStep[] {
  const { invocation, ok } = call;
  const asked = partsOf(invocation);
  const answers = ok === null ? null : partsOf(ok);
  const outline = (parts: typeof asked) => parts.map(({ kind, key }) => `${kind} ${key}`).join();
  if (ok !== null && answers !== null && outline(answers) !== outline(asked))
    throw new HistoryError(`${ok.where}: this transaction has other reads or writes than its invocation in ${invocation.where}`);
  return asked.map(({ kind, key, value }, index) => stepOf(call, kind, key, value, answers?.[index]?.value));
}

function partsOf(entry: Entry): readonly Pick<RegisterStep, "kind" | "key" | "value">[] {
  const parts = itemsIn(valueField(entry))?.map(itemsIn);
  if (parts === undefined || parts.some((part) => part?.length !== 3)) {
    const what = entry.fields.has("f") || entry.fields.size === 1 ? "a transaction" : "an :f, or a transaction";
    throw new HistoryError(`${entry.where}: expected ${what} such as [[:r :x nil] [:w :y 1]], got ${shown(valueField(entry))}`);
  }
  return parts.map((part) => {
    const [f, key, value] = part as [Edn, Edn, Edn];
    const kind = KINDS.get(nameIn(f));
    if (kind === "read" || kind === "write") return { kind, key: comparable(key, entry), value };
    throw otherModel(entry, `${shown(f)} in a transaction`, kind === "append" ? "a store of lists" : undefined);
  });
}

function stepOf(call: Call, kind: Access["kind"], key: string, asked: Edn, answer?: Edn): RegisterStep {
  const { invocation, ok } = call;
  if (kind === "read") {
    const isAnswer = answer !== undefined && ednText(answer) === ednText(asked) && !itemsIn(asked)?.includes(NIL);
    // Such as [nil nil] for a version and a value, or the keys to read. Knossos fills the answer in, which is harmless.
    if (!isAtom(asked) && !isAnswer) throw otherModel(invocation, `a read that asks for ${shown(asked)}`);
    return { call, kind, key, asked, value: answer ?? NIL };
  }
  const value = answer === undefined || (kind === "cas" && answer === NIL) ? asked : answer;
  if (ok !== null && asked !== NIL && ednText(value) !== ednText(asked) && !canReplace(call, asked, value))
    throw new HistoryError(
      `${ok.where}: this :${ok.f} of ${shown(asked)} ends with ${shown(value)}, so it is not clear what it has written`,
    );
  if (kind === "append" && !ednText(value).startsWith('"'))
    throw otherModel(invocation, `:append with ${shown(value)}`, "a list");
  if (kind === "cas" && pairIn(value) === null)
    throw new HistoryError(`${invocation.where}: expected [old new] after :cas, got ${shown(value)}`);
  return { call, kind, key, asked, value };
}

/**
 * Whether the value of an :ok is what the call has written, and not a mere reply such as `true` or "OK".
 * Unlike Knossos, Porcupine takes the value of a :put or an :append from the invocation.
 */
function canReplace({ invocation }: Call, asked: Edn, answer: Edn): boolean {
  const isReply = answer === NIL || /^[":]ok"?$/i.test(ednText(answer));
  return invocation.f !== "put" && invocation.f !== "append" && !isReply && typeOf(asked) === typeOf(answer);
}

/** The value as a text that is the same for equal values. @throws HistoryError if there is no such text */
export function comparable(value: Edn, { where }: Entry): string {
  return ednText(value, (text) => {
    throw new HistoryError(`${where} has ${shown(text)}, which can't be compared with other values`);
  });
}

export function accessOfStep({ call, kind, key, value }: RegisterStep): Access {
  const text = (each: Edn) => comparable(each, call.ok ?? call.invocation);
  if (kind === "read") return { kind, key };
  if (kind !== "cas") return { kind, key, value: text(value) };
  const [expected, written] = pairIn(value) as [Edn, Edn];
  return { kind, key, expected: text(expected), value: text(written) };
}

/** Different accesses have different texts, such as `:cas [1 2]` or `:write :x 5`. */
export function accessText(access: Access): string {
  const name = access.key === ONLY_KEY ? `:${access.kind}` : `:${access.kind} ${access.key}`;
  if (access.kind === "read") return name;
  return access.kind === "cas" ? `${name} [${access.expected} ${access.value}]` : `${name} ${access.value}`;
}
