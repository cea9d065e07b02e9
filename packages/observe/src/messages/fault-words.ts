import { kindsOf, type LinkImpairment } from "@bft/basics/faults";
import { timeSpan } from "@bft/basics/format";
import { listed, truthy } from "@bft/core";

export function faultWords(fault: LinkImpairment & Readonly<{ cut: boolean }>): string {
  const { cut, delayMs, jitterMs, drop, duplicate, reorder } = fault;
  if (cut) return "cut";
  const latest = timeSpan(delayMs + jitterMs);
  const late = jitterMs === 0 ? `${latest} late` : `${timeSpan(delayMs)} to ${latest} late`;
  const shares = Object.entries({ dropped: drop, duplicated: duplicate, reordered: reorder });
  const others = shares.map(([what, share]) => share > 0 && `${Number((share * 100).toPrecision(3))}% ${what}`);
  const faults = truthy([delayMs + jitterMs > 0 && late, ...others]).join(", ");
  if (faults === "") return "no faults";
  const kinds = kindsOf(fault);
  return kinds === null ? faults : `${listed(kinds)} messages ${faults}`;
}

/** A trace says `delayMs 50, drop 0.1` or `drop 1 of commit`. People read `50 ms late, 10% dropped`. */
export function tracedFaultWords(fault: string): string {
  const fields = [...fault.matchAll(/(\w+) (\d[^, ]*)/g)].map(([, name, value]) => [name, Number(value)]);
  const kind = / of ([^,]+(?:,[^, ][^,]*)*)$/.exec(fault)?.[1];
  const none = { cut: false, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
  return fields.length === 0 ? fault : faultWords({ ...none, ...Object.fromEntries(fields), kind });
}
