import { ENTRIES_MAX } from "../file.ts";
import { compareDecimals, type Decimal, decimalIn } from "../notation/decimal.ts";
import { type Edn, ednText, HistoryError, NIL, shown } from "../notation/values.ts";
import type { Entry } from "./entries.ts";

/** An entry with its position in the history. */
interface Placed extends Entry {
  readonly position: number;
}

/** An invocation with its completion. */
export interface Call {
  readonly invocation: Placed;
  /** Null if the call might have taken effect at any later time. */
  readonly ok: Placed | null;
  /** Such a call had no effect. */
  readonly hasFailed: boolean;
  /** The :info, if that is how the call has ended. */
  readonly info?: Entry;
}

export function valueField({ fields }: Entry): Edn {
  return fields.get("value") ?? NIL;
}

/** Pairs the entries as `knossos.history/complete` does. @throws HistoryError */
export function callsOf(entries: Iterable<Entry>): readonly Call[] {
  const calls: Call[] = [];
  /** Each process's call without an :ok or a :fail. After an :info, the process might go on with another one. */
  const running = new Map<string, { readonly index: number; readonly invocation: Placed }>();
  let position = 0;
  for (const each of entries) {
    const entry = { ...each, position: ++position };
    const { where, process, type, f } = entry;
    const call = running.get(process);
    if (type === "invoke") {
      if (call !== undefined && calls[call.index]?.info === undefined)
        throw new HistoryError(`${where}: process ${process} begins a call before that of ${call.invocation.where} has ended`);
      if (calls.length === ENTRIES_MAX) throw new HistoryError(`it has more than ${ENTRIES_MAX} calls; check a part of it`);
      running.set(process, { index: calls.length, invocation: entry });
      calls.push({ invocation: entry, ok: null, hasFailed: false });
    } else if (type === "info") {
      // Clients can also add an :info as a mere note.
      if (call?.invocation.f === f) calls[call.index] = { invocation: call.invocation, ok: null, hasFailed: false, info: entry };
    } else {
      if (call?.invocation.f !== f) {
        const begun = call === undefined ? "" : `; ${call.invocation.where} begins a :${call.invocation.f}`;
        throw new HistoryError(`${where}: process ${process} ends a :${f} that it has not begun${begun}`);
      }
      requireSameKey(call.invocation, entry);
      running.delete(process);
      calls[call.index] = { invocation: call.invocation, ok: type === "ok" ? entry : null, hasFailed: type === "fail" };
    }
  }
  return calls;
}

function requireSameKey(invocation: Entry, completion: Entry): void {
  const [asked = NIL, answered] = [invocation.fields.get("key"), completion.fields.get("key")];
  if (answered === undefined || ednText(answered) === ednText(asked)) return;
  throw new HistoryError(`${completion.where} has the :key ${shown(answered)}, but its invocation has ${shown(asked)}`);
}

/** The calls in another order than that of the file. */
interface Reordered {
  readonly calls: readonly Call[];
  /** The first entry that this order puts before an earlier line. */
  readonly where: string;
}

/** Null if the field gives the same order as the file, or none in which each call begins before it ends. */
export function orderedBy(field: "time" | "index", calls: readonly Call[]): Reordered | null {
  const effective = calls.filter(({ hasFailed }) => !hasFailed);
  const entries: { readonly entry: Placed; readonly at: Decimal }[] = [];
  for (const entry of effective.flatMap(({ invocation, ok }) => (ok === null ? [invocation] : [invocation, ok]))) {
    const at = decimalIn(ednText(entry.fields.get(field) ?? NIL));
    if (at === null) return null;
    entries.push({ entry, at });
  }
  const inFile = entries.sort((a, b) => a.entry.position - b.entry.position);
  const early = inFile.find(({ at }, i) => compareDecimals(at, inFile[i - 1]?.at ?? at) < 0);
  if (early === undefined) return null;
  const positions = new Map(inFile.toSorted((a, b) => compareDecimals(a.at, b.at)).map(({ entry }, i) => [entry, i]));
  const moved = (entry: Placed) => ({ ...entry, position: positions.get(entry) as number });
  const reordered = effective.map((call) => ({ ...call, invocation: moved(call.invocation), ok: call.ok && moved(call.ok) }));
  const isPossible = reordered.every(({ invocation, ok }) => ok === null || invocation.position < ok.position);
  return isPossible ? { calls: reordered, where: early.entry.where } : null;
}
